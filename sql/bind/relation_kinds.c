/* relation_kinds.c: see relation_kinds.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/relation_kinds.h"

static const struct relation_words words[] = {
    [AST_OBJECT_TABLE] = {RELATION_TABLE, "table", "a table", "tables", "TABLE"},
    [AST_OBJECT_INDEX] = {RELATION_INDEX, "index", "an index", "indexes", "INDEX"},
    [AST_OBJECT_SEQUENCE] = {RELATION_SEQUENCE, "sequence", "a sequence", "sequences",
                             "SEQUENCE"},
    [AST_OBJECT_VIEW] = {RELATION_VIEW, "view", "a view", "views", "VIEW"},
    [AST_OBJECT_OTHER] = {RELATION_COMPOSITE, "type", "a type", "composite types", "TYPE"},
    [AST_OBJECT_MATERIALIZED] = {RELATION_MATERIALIZED, "materialized view",
                                 "a materialized view", "materialized views",
                                 "MATERIALIZED VIEW"},
    [AST_OBJECT_FOREIGN_TABLE] = {RELATION_FOREIGN, "foreign table", "a foreign table",
                                  "foreign tables", "FOREIGN TABLE"},
};

const struct relation_words *
relation_words_of(enum relation_kind kind)
{
    for (unsigned i = 0; i < ARRAY_SIZE(words); i++) {
        if (words[i].kind == kind) {
            return &words[i];
        }
    }
    return &words[AST_OBJECT_TABLE];
}

const struct relation_words *
relation_words_of_object(enum ast_object_kind object)
{
    ASSERT((unsigned)object < ARRAY_SIZE(words));
    return &words[object];
}

enum status
relation_check_kind(struct sql_context *cx, const char *name, enum relation_kind kind,
                    enum ast_object_kind object)
{
    const struct relation_words *wanted = relation_words_of_object(object);
    return wanted->kind == kind
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                           "\"%s\" is not %s", name, wanted->with_article);
}

enum status
relation_refuse_kind(struct sql_context *cx, enum relation_kind kind)
{
    diag_detail(cx->diag, "This operation is not supported for %s.",
                relation_words_of(kind)->plural);
    return STATUS_INVALID;
}
