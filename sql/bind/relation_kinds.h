/* relation_kinds.h: what statements and messages call each kind of relation.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "sql/parse/ast.h"

struct relation_words {
    enum relation_kind kind;
    const char *name, *with_article, *plural, *keyword; /* index, an index, indexes, INDEX */
};
const struct relation_words *relation_words_of(enum relation_kind kind);
const struct relation_words *relation_words_of_object(enum ast_object_kind object);
/* 42809 unless the relation `name`, which is of `kind`, is what the statement says. */
MUST_CHECK enum status relation_check_kind(struct sql_context *cx, const char *name,
                                           enum relation_kind kind,
                                           enum ast_object_kind object);
/* Adds PostgreSQL's detail to the error that a kind of relation does not allow something. */
enum status relation_refuse_kind(struct sql_context *cx, enum relation_kind kind);
