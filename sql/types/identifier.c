/* identifier.c: see identifier.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/identifier.h"
#include "base/codec.h"

#include <stdlib.h>

/* PostgreSQL's keywords but the unreserved ones, sorted. */
/* clang-format off */
static const char *const keywords[] = {
    "all", "analyse", "analyze", "and", "any", "array", "as", "asc", "asymmetric",
    "authorization", "between", "bigint", "binary", "bit", "boolean", "both", "case", "cast",
    "char", "character", "check", "coalesce", "collate", "collation", "column", "concurrently",
    "constraint", "create", "cross", "current_catalog", "current_date", "current_role",
    "current_schema", "current_time", "current_timestamp", "current_user", "dec", "decimal",
    "default", "deferrable", "desc", "distinct", "do", "else", "end", "except", "exists",
    "extract", "false", "fetch", "float", "for", "foreign", "freeze", "from", "full", "grant",
    "greatest", "group", "grouping", "having", "ilike", "in", "initially", "inner", "inout",
    "int", "integer", "intersect", "interval", "into", "is", "isnull", "join", "lateral",
    "leading", "least", "left", "like", "limit", "localtime", "localtimestamp", "national",
    "natural", "nchar", "none", "normalize", "not", "notnull", "null", "nullif", "numeric",
    "offset", "on", "only", "or", "order", "out", "outer", "overlaps", "overlay", "placing",
    "position", "precision", "primary", "real", "references", "returning", "right", "row",
    "select", "session_user", "setof", "similar", "smallint", "some", "substring", "symmetric",
    "table", "tablesample", "then", "time", "timestamp", "to", "trailing", "treat", "trim",
    "true", "union", "unique", "user", "using", "values", "varchar", "variadic", "verbose",
    "when", "where", "window", "with", "xmlattributes", "xmlconcat", "xmlelement", "xmlexists",
    "xmlforest", "xmlnamespaces", "xmlparse", "xmlpi", "xmlroot", "xmlserialize", "xmltable",
};
/* clang-format on */

static int
compare_to_keyword(const void *name, const void *keyword)
{
    return slice_compare(*(const struct slice *)name,
                         slice_from_text(*(const char *const *)keyword));
}

static bool
is_plain(struct slice name)
{
    bool plain = name.size > 0;
    for (size_t i = 0; plain && i < name.size; i++) {
        uint8_t c = name.data[i];
        plain = (c >= 'a' && c <= 'z') || c == '_' || (i > 0 && c >= '0' && c <= '9');
    }
    return plain && bsearch(&name, keywords, ARRAY_SIZE(keywords), sizeof(keywords[0]),
                            compare_to_keyword) == NULL;
}

void
identifier_quote_always(struct slice name, struct buf *out)
{
    buf_u8(out, '"');
    for (size_t i = 0; i < name.size; i++) {
        if (name.data[i] == '"') {
            buf_u8(out, '"');
        }
        buf_u8(out, name.data[i]);
    }
    buf_u8(out, '"');
}

void
identifier_quote(struct slice name, struct buf *out)
{
    if (is_plain(name)) {
        buf_append(out, name.data, name.size);
    } else {
        identifier_quote_always(name, out);
    }
}
