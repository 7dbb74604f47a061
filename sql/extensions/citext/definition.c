/* definition.c: citext, a text that is compared in lower case.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "base/unicode.h"
#include "sql/extensions/extension.h"
#include "sql/func/implement.h"
#include "sql/types/lookup3.h"

#define DEFAULT_CLASS 15000U
#define PATTERN_CLASS 15001U
#define HASH_CLASS 15002U

/* ---- the type ---- */

static enum status
citext_read(const struct styled_text *source, struct arena *arena, struct value *out,
            struct diag *diag)
{
    return value_from_text(TYPE_TEXT, -1, source->text, arena, out, diag);
}

static void
citext_show(const struct type *type, const struct value *value, const struct text_style *style,
            struct buf *out)
{
    UNUSED(type);
    value_to_styled_text(TYPE_TEXT, value, style, out);
}

static enum status
citext_receive(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
               struct value *out, struct diag *diag)
{
    UNUSED(type);
    return value_from_binary(TYPE_TEXT, typmod, bytes, arena, out, diag);
}

static enum status
citext_send(const struct type *type, const struct value *value, struct buf *out,
            struct diag *diag)
{
    UNUSED(type);
    return value_to_binary(TYPE_TEXT, value, out, diag);
}

static bool
knows_ascii_only(const struct type *type)
{
    return type->column_kind == COLUMN_ASCII_CASELESS;
}

/* UTF-8 has the order of code points, so this is the order of the type's column kind. */
static int
citext_compare(const struct type *type, const struct value *a, const struct value *b)
{
    const bool ascii_only = knows_ascii_only(type);
    const struct slice x = a->bytes, y = b->bytes;
    size_t i = 0, k = 0;
    if (waiter_pass(MIN(x.size, y.size))) {
        return 0;
    }
    for (; i < x.size && k < y.size; i += utf8_size(x.data[i]), k += utf8_size(y.data[k])) {
        uint32_t left = unicode_lower_of(utf8_decode(x.data + i), ascii_only),
                 right = unicode_lower_of(utf8_decode(y.data + k), ascii_only);
        if (left != right) {
            return left < right ? -1 : 1;
        }
    }
    return (i < x.size) - (k < y.size);
}

static uint64_t
hash_lower(const struct type *type, struct slice text, uint64_t (*hash)(struct slice, uint64_t),
           uint64_t seed)
{
    struct buf lower = BUF_EMPTY;
    unicode_append_lower(text, knows_ascii_only(type), &lower);
    uint64_t result = hash(text.size > 0 ? buf_slice(&lower) : text, seed);
    buf_deinit(&lower);
    return result;
}

static uint64_t
citext_hash(const struct type *type, const struct value *value)
{
    return hash_lower(type, value->bytes, hash64, 0);
}

static const struct type_ops ops = {.read = citext_read,
                                    .show = citext_show,
                                    .receive = citext_receive,
                                    .send = citext_send,
                                    .recode = type_recode_text,
                                    .compare = citext_compare,
                                    .hash = citext_hash};
static const struct type_extras extras;
#define MODEL(stored_name, kind)                                                               \
    {                                                                                          \
        .name = (stored_name), .sql_name = "citext", .physical = PHYSICAL_BYTES,               \
        .order = ORDER_OWN, .column_kind = (kind), .length = -1, .align = 'i', .storage = 'x', \
        .category = 'S', .operator_class = DEFAULT_CLASS, .acts_as = CITEXT, .ops = &ops,      \
        .extras = &extras                                                                      \
    }
static const struct type CITEXT[1] = {MODEL("citext", COLUMN_CASELESS)};
static const struct type ascii_citext = MODEL("citext_ascii", COLUMN_ASCII_CASELESS);

static const struct cast_entry casts[] = {
    {.from = CITEXT, .to = TYPE_TEXT, .context = CAST_IMPLICIT, .method = CAST_RELABEL},
    {.from = CITEXT, .to = TYPE_VARCHAR, .context = CAST_IMPLICIT, .method = CAST_RELABEL},
    {.from = CITEXT, .to = TYPE_BPCHAR, .context = CAST_ASSIGNMENT, .method = CAST_RELABEL},
    {.from = TYPE_TEXT, .to = CITEXT, .context = CAST_ASSIGNMENT, .method = CAST_RELABEL},
    {.from = TYPE_VARCHAR, .to = CITEXT, .context = CAST_ASSIGNMENT, .method = CAST_RELABEL},
    EXTENSION_CAST(TYPE_BPCHAR, CITEXT, ASSIGNMENT, "citext", "rtrim1", cast_bpchar_text),
    EXTENSION_CAST(TYPE_BOOL, CITEXT, ASSIGNMENT, "citext", "booltext", cast_bool_text),
    EXTENSION_CAST(TYPE_INET, CITEXT, ASSIGNMENT, "citext", "network_show", network_show),
};
static const struct type_extras extras = {.casts = casts,
                                          .cast_count = ARRAY_SIZE(casts),
                                          .io_name = "citext",
                                          .io_symbol = "text",
                                          .ascii_model = &ascii_citext};

/* ---- functions ---- */

EXTENSION_ROWS(as_bytes)
{
    UNUSED(call);
    *out = v[0];
    return STATUS_OK;
}

/* DEFINE_ROWS_OF() for a static function. The type of its first argument knows the letters. */
#define TYPED_ROWS(name)                                                                       \
    static PROTOTYPE(name);                                                                    \
    DEFINE_ROWS_OF(name, call->arg_count)

TYPED_ROWS(order_of)
{
    UNUSED(call);
    out->i32 = citext_compare(types[0], &v[0], &v[1]);
    return STATUS_OK;
}

TYPED_ROWS(smaller)
{
    UNUSED(call);
    *out = v[citext_compare(types[0], &v[0], &v[1]) >= 0];
    return STATUS_OK;
}

TYPED_ROWS(larger)
{
    UNUSED(call);
    *out = v[citext_compare(types[0], &v[0], &v[1]) <= 0];
    return STATUS_OK;
}

TYPED_ROWS(hash_short)
{
    UNUSED(call);
    out->i32 = (int32_t)hash_lower(types[0], v[0].bytes, lookup3, 0);
    return STATUS_OK;
}

TYPED_ROWS(hash_seeded)
{
    UNUSED(call);
    out->i64 = (int64_t)hash_lower(types[0], v[0].bytes, lookup3, (uint64_t)v[1].i64);
    return STATUS_OK;
}

#define OF_TWO(name, code, result) EXTENSION_BATCH(name, name, code, result, CITEXT, CITEXT)
#define TEST(name, code, sign)                                                                 \
    {                                                                                          \
        OF_TWO(name, code, TYPE_BOOL), .signs = { sign }                                       \
    }
#define MATCH(name, code, sign)                                                                \
    {OF_TWO(name, code, TYPE_BOOL), .signs = {sign, sign "*"}},                                \
    {                                                                                          \
        EXTENSION_BATCH(name, name, code, TYPE_BOOL, CITEXT, TYPE_TEXT), .signs = {            \
            sign,                                                                              \
            sign "*"                                                                           \
        }                                                                                      \
    }

/* The bodies name pg_catalog, so that no search path changes them. The last of the flags "c"
 * and "i" counts, and a "c" anywhere is to win. */
#define TEXT(no) "$" #no "::pg_catalog.text"
#define FLAGS(no)                                                                              \
    "pg_catalog.concat($" #no ", CASE WHEN pg_catalog.strpos($" #no                            \
    ", 'c') OPERATOR(pg_catalog.=) 0 THEN 'i' END)"
#define CALL(name, rest) "SELECT pg_catalog." name "(" TEXT(1) ", " TEXT(2) ", " rest ")"
#define REGEXP(name, result, is_set)                                                           \
    {EXTENSION_SQL(name, CALL(name, "'i'"), result, CITEXT, CITEXT), .returns_set = (is_set)}, \
    {                                                                                          \
        EXTENSION_SQL(name, CALL(name, FLAGS(3)), result, CITEXT, CITEXT, TYPE_TEXT),          \
            .returns_set = (is_set)                                                            \
    }
#define LITERALLY(no) "pg_catalog.concat('***=', $" #no ")"
#define IN_CASE(which, no) "pg_catalog." which "(" TEXT(no) ")"

static const struct extension_function functions[] = {
    {EXTENSION_FUNCTION("citextsend", "textsend", NULL, STABLE, TYPE_BYTEA, CITEXT),
     .batch = as_bytes, .is_pure = true},
    {EXTENSION_BATCH("citext", "rtrim1", cast_bpchar_text, CITEXT, TYPE_BPCHAR)},
    {EXTENSION_BATCH("citext", "booltext", cast_bool_text, CITEXT, TYPE_BOOL)},
    {EXTENSION_BATCH("citext", "network_show", network_show, CITEXT, TYPE_INET)},
    TEST("citext_eq", any_eq, "="),
    TEST("citext_ne", any_ne, "<>"),
    TEST("citext_lt", any_lt, "<"),
    TEST("citext_le", any_le, "<="),
    TEST("citext_gt", any_gt, ">"),
    TEST("citext_ge", any_ge, ">="),
    {OF_TWO("citext_pattern_lt", any_lt, TYPE_BOOL), .signs = {"~<~"}, .since = "1.5"},
    {OF_TWO("citext_pattern_le", any_le, TYPE_BOOL), .signs = {"~<=~"}, .since = "1.5"},
    {OF_TWO("citext_pattern_gt", any_gt, TYPE_BOOL), .signs = {"~>~"}, .since = "1.5"},
    {OF_TWO("citext_pattern_ge", any_ge, TYPE_BOOL), .signs = {"~>=~"}, .since = "1.5"},
    {OF_TWO("citext_cmp", order_of, TYPE_INT4)},
    {OF_TWO("citext_pattern_cmp", order_of, TYPE_INT4), .since = "1.5"},
    {OF_TWO("citext_smaller", smaller, CITEXT), .aggregate = "min"},
    {OF_TWO("citext_larger", larger, CITEXT), .aggregate = "max"},
    {EXTENSION_BATCH("citext_hash", "citext_hash", hash_short, TYPE_INT4, CITEXT)},
    {EXTENSION_BATCH("citext_hash_extended", "citext_hash_extended", hash_seeded, TYPE_INT8,
                     CITEXT, TYPE_INT8),
     .since = "1.6"},
    MATCH("texticlike", text_ilike, "~~"),
    MATCH("texticnlike", text_not_ilike, "!~~"),
    MATCH("texticregexeq", text_iregex, "~"),
    MATCH("texticregexne", text_not_iregex, "!~"),
    REGEXP("regexp_match", TYPE_TEXT_ARRAY, false),
    REGEXP("regexp_matches", TYPE_TEXT_ARRAY, true),
    REGEXP("regexp_split_to_array", TYPE_TEXT_ARRAY, false),
    REGEXP("regexp_split_to_table", TYPE_TEXT, true),
    {EXTENSION_SQL("regexp_replace", CALL("regexp_replace", "$3, 'i'"), TYPE_TEXT, CITEXT,
                   CITEXT, TYPE_TEXT)},
    {EXTENSION_SQL("regexp_replace", CALL("regexp_replace", "$3, " FLAGS(4)), TYPE_TEXT, CITEXT,
                   CITEXT, TYPE_TEXT, TYPE_TEXT)},
    {EXTENSION_SQL("strpos",
                   "SELECT pg_catalog.strpos(" IN_CASE("lower", 1) ", " IN_CASE("lower", 2) ")",
                   TYPE_INT4, CITEXT, CITEXT)},
    {EXTENSION_SQL(
        "replace",
        "SELECT pg_catalog.regexp_replace(" TEXT(1) ", " LITERALLY(2) ", " TEXT(3) ", 'gi')",
        TYPE_TEXT, CITEXT, CITEXT, CITEXT)},
    {EXTENSION_SQL(
        "split_part",
        "SELECT (pg_catalog.regexp_split_to_array(" TEXT(1) ", " LITERALLY(2) ", 'i'))[$3]",
        TYPE_TEXT, CITEXT, CITEXT, TYPE_INT4)},
    {EXTENSION_SQL("translate",
                   "SELECT pg_catalog.translate(pg_catalog.translate(" TEXT(1) ", " IN_CASE(
                       "lower", 2) ", $3), " IN_CASE("upper", 2) ", $3)",
                   TYPE_TEXT, CITEXT, CITEXT, TYPE_TEXT)},
};

#define CLASS(oid, name, method, terms, is_default, version)                                   \
    {                                                                                          \
        oid, oid, name, name, CITEXT, NULL, method, terms, is_default, .extension = "citext",  \
                                                                       .since = (version)      \
    }
static const struct operator_class classes[] = {
    CLASS(DEFAULT_CLASS, "citext_ops", METHOD_BTREE, TERMS_NONE, true, NULL),
    CLASS(PATTERN_CLASS, "citext_pattern_ops", METHOD_BTREE, TERMS_NONE, false, "1.5"),
    CLASS(HASH_CLASS, "citext_ops", METHOD_HASH, TERMS_VALUE, true, NULL)};

const struct extension extension_citext = {
    .name = "citext",
    .version = "1.6",
    .older_versions = EXTENSION_VERSIONS("1.4", "1.5"),
    .has_older_members = true,
    .comment = "data type for case-insensitive character strings",
    .is_trusted = true,
    .types = CITEXT,
    .type_count = 1,
    .functions = functions,
    .function_count = ARRAY_SIZE(functions),
    .classes = classes,
    .class_count = ARRAY_SIZE(classes),
};
