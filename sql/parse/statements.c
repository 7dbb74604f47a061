/* statements.c: the rows of statements.def as a table. SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/ast.h"

#define QUERY STATEMENT_QUERY
#define SNAPSHOT STATEMENT_SNAPSHOT
#define WRITES STATEMENT_WRITES
#define PRIMARY STATEMENT_PRIMARY
#define ANY_ROLE STATEMENT_ANY_ROLE
#define UNLOCKED STATEMENT_UNLOCKED
#define YIELDS STATEMENT_YIELDS

const struct statement_kind *
statement_kind(enum ast_statement_kind kind)
{
    static const struct statement_kind kinds[] = {
#define STATEMENT(kind, tag, flags, run) [AST_##kind] = {(tag), (flags)},
#define STATEMENT_CORE(kind, tag, flags) [AST_##kind] = {(tag), (flags)},
#include "sql/parse/statements.def"
#undef STATEMENT
#undef STATEMENT_CORE
    };
    return &kinds[kind];
}
