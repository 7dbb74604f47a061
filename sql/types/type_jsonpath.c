/* type_jsonpath.c: jsonpath: the normal text of a path. See jsonpath.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/types/json.h"
#include "sql/types/jsonpath.h"
#include "sql/types/numeric.h"
#include "sql/types/type_internal.h"

#define WIRE_VERSION 1

/* How tightly an operator binds; what is not here binds tightest. */
static const struct infix {
    const char *sign;
    int rank;
} infixes[] = {
    [PATH_OR] = {"||", 1},
    [PATH_AND] = {"&&", 2},
    [PATH_EQUAL] = {"==", 3},
    [PATH_NOT_EQUAL] = {"!=", 3},
    [PATH_LESS] = {"<", 3},
    [PATH_LESS_EQUAL] = {"<=", 3},
    [PATH_GREATER] = {">", 3},
    [PATH_GREATER_EQUAL] = {">=", 3},
    [PATH_STARTS_WITH] = {"starts with", 3},
    [PATH_ADD] = {"+", 4},
    [PATH_SUBTRACT] = {"-", 4},
    [PATH_MULTIPLY] = {"*", 5},
    [PATH_DIVIDE] = {"/", 5},
    [PATH_MODULO] = {"%", 5},
    [PATH_PLUS] = {"+", 6},
    [PATH_MINUS] = {"-", 6},
};
#define RANK_VALUE 7

static const struct infix *
infix_of(enum path_kind kind)
{
    return (size_t)kind < ARRAY_SIZE(infixes) && infixes[kind].sign != NULL ? &infixes[kind]
                                                                            : NULL;
}

static int
rank_of(const struct path_item *item)
{
    const struct infix *infix = infix_of(item->kind);
    return infix == NULL ? RANK_VALUE : infix->rank;
}

const char *
path_sign(enum path_kind kind)
{
    const struct infix *infix = infix_of(kind);
    ASSERT(infix != NULL);
    return infix->sign;
}

static void show_item(const struct path_item *item, bool is_key, bool in_brackets,
                      struct buf *out);

static void
show_operand(const struct path_item *operand, const struct path_item *of, struct buf *out)
{
    show_item(operand, false, rank_of(operand) <= rank_of(of), out);
}

static void
show_operation(const struct path_item *item, bool in_brackets, struct buf *out)
{
    bool is_unary = item->right == NULL;
    buf_append_text(out, in_brackets ? "(" : "");
    if (!is_unary) {
        show_operand(item->left, item, out);
        buf_u8(out, ' ');
    }
    buf_append_text(out, path_sign(item->kind));
    buf_append_text(out, is_unary ? "" : " ");
    show_operand(is_unary ? item->left : item->right, item, out);
    buf_append_text(out, in_brackets ? ")" : "");
}

static void
show_level(uint32_t level, struct buf *out)
{
    if (level == PATH_LEVEL_LAST) {
        buf_append_text(out, "last");
    } else {
        buf_printf(out, "%u", level);
    }
}

static void
show_descendants(const struct path_item *item, struct buf *out)
{
    buf_append_text(out, "**");
    if (item->first == 0 && item->last == PATH_LEVEL_LAST) {
        return;
    }
    buf_u8(out, '{');
    show_level(item->first, out);
    if (item->first != item->last) {
        buf_append_text(out, " to ");
        show_level(item->last, out);
    }
    buf_u8(out, '}');
}

static void
show_subscripts(const struct path_item *item, struct buf *out)
{
    for (unsigned i = 0; i < item->subscript_count; i++) {
        buf_u8(out, i == 0 ? '[' : ',');
        show_item(item->subscripts[i].from, false, false, out);
        if (item->subscripts[i].to != NULL) {
            buf_append_text(out, " to ");
            show_item(item->subscripts[i].to, false, false, out);
        }
    }
    buf_u8(out, ']');
}

static void
show_number(struct slice text, bool has_steps, struct buf *out)
{
    struct arena arena;
    struct numeric n;
    arena_init(&arena);
    enum status status = numeric_from_text(text, &arena, &n, NULL);
    buf_append_text(out, has_steps ? "(" : "");
    if (status == STATUS_OK) {
        numeric_to_text(&n, out);
    } else {
        buf_append(out, text.data, text.size);
    }
    buf_append_text(out, has_steps ? ")" : "");
    arena_deinit(&arena);
}

static void
show_wrapped(const char *before, const struct path_item *inner, const char *after,
             struct buf *out)
{
    buf_append_text(out, before);
    show_item(inner, false, false, out);
    buf_append_text(out, after);
}

static void
show_pattern(const struct path_item *item, bool in_brackets, struct buf *out)
{
    buf_append_text(out, in_brackets ? "(" : "");
    show_operand(item->left, item, out);
    buf_append_text(out, " like_regex ");
    json_append_string(item->text, out);
    if (item->flags.size > 0) {
        buf_printf(out, " flag \"%.*s\"", (int)item->flags.size,
                   (const char *)item->flags.data);
    }
    buf_append_text(out, in_brackets ? ")" : "");
}

/* What needs no more than its text. */
static void
show_plain(const struct path_item *item, struct buf *out)
{
    static const char *const words[] = {
        [PATH_NULL] = "null",  [PATH_TRUE] = "true",       [PATH_FALSE] = "false",
        [PATH_ROOT] = "$",     [PATH_CURRENT] = "@",       [PATH_LAST] = "last",
        [PATH_VARIABLE] = "$", [PATH_ANY_ELEMENT] = "[*]", [PATH_ANY_KEY] = "*"};
    if ((size_t)item->kind < ARRAY_SIZE(words) && words[item->kind] != NULL) {
        buf_append_text(out, words[item->kind]);
    }
    if (item->kind == PATH_VARIABLE || item->kind == PATH_STRING || item->kind == PATH_KEY) {
        json_append_string(item->text, out);
    }
}

/* `is_key`: it comes after another step, so that names have a point before them. */
static void
show_one(const struct path_item *item, bool is_key, bool in_brackets, struct buf *out)
{
    bool has_point = item->kind == PATH_KEY || item->kind == PATH_ANY_KEY ||
                     item->kind == PATH_DESCENDANTS || item->kind == PATH_METHOD;
    buf_append_text(out, is_key && has_point ? "." : "");
    switch (item->kind) {
    case PATH_NUMBER:
        show_number(item->text, item->next != NULL, out);
        break;
    case PATH_ELEMENTS:
        show_subscripts(item, out);
        break;
    case PATH_DESCENDANTS:
        show_descendants(item, out);
        break;
    case PATH_FILTER:
        show_wrapped("?(", item->left, ")", out);
        break;
    case PATH_METHOD:
        buf_append(out, item->text.data, item->text.size);
        buf_u8(out, '(');
        if (item->left != NULL) {
            json_append_string(item->left->text, out);
        }
        buf_u8(out, ')');
        break;
    case PATH_NOT:
        show_wrapped("!(", item->left, ")", out);
        break;
    case PATH_IS_UNKNOWN:
        show_wrapped("(", item->left, ") is unknown", out);
        break;
    case PATH_EXISTS:
        show_wrapped("exists (", item->left, ")", out);
        break;
    case PATH_LIKE_REGEX:
        show_pattern(item, in_brackets, out);
        break;
    default:
        if (infix_of(item->kind) != NULL) {
            show_operation(item, in_brackets, out);
        } else {
            show_plain(item, out);
        }
        break;
    }
}

static void
show_item(const struct path_item *item, bool is_key, bool in_brackets, struct buf *out)
{
    show_one(item, is_key, in_brackets || item->next != NULL, out);
    for (item = item->next; item != NULL; item = item->next) {
        show_one(item, true, true, out);
    }
}

void
path_show(const struct path *path, struct buf *out)
{
    buf_append_text(out, path->is_strict ? "strict " : "");
    show_item(path->root, false, true, out);
}

/* ---- the type ---- */

static enum status
jsonpath_read(const struct styled_text *source, struct arena *arena, struct value *out,
              struct diag *diag)
{
    struct path path;
    struct buf text = BUF_EMPTY;
    TRY(path_parse(source->text, arena, &path, diag));
    path_show(&path, &text);
    out->bytes = arena_copy(arena, buf_slice(&text));
    buf_deinit(&text);
    return STATUS_OK;
}

static void
jsonpath_show(const struct type *type, const struct value *value,
              const struct text_style *style, struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    buf_append(out, value->bytes.data, value->bytes.size);
}

static enum status
jsonpath_receive(const struct type *type, int32_t typmod, struct slice bytes,
                 struct arena *arena, struct value *out, struct diag *diag)
{
    if (bytes.size == 0 || bytes.data[0] != WIRE_VERSION) {
        return bytes.size == 0
                   ? type__short_binary(bytes, diag)
                   : diag_fail(diag, STATUS_INVALID, SQLSTATE_INTERNAL_ERROR,
                               "unsupported jsonpath version number: %d", bytes.data[0]);
    }
    const struct styled_text source = {type, typmod, slice_make(bytes.data + 1, bytes.size - 1),
                                       NULL};
    TRY(type__check_utf8(source.text, diag));
    return jsonpath_read(&source, arena, out, diag);
}

static enum status
jsonpath_send(const struct type *type, const struct value *value, struct buf *out,
              struct diag *diag)
{
    UNUSED(type);
    UNUSED(diag);
    buf_u8(out, WIRE_VERSION);
    buf_append(out, value->bytes.data, value->bytes.size);
    return STATUS_OK;
}

const struct type_ops type_jsonpath_ops = {.read = jsonpath_read,
                                           .show = jsonpath_show,
                                           .receive = jsonpath_receive,
                                           .send = jsonpath_send,
                                           .recode = type_recode_text};
