/* conditions.c: the names of errors and of their parts. SPDX-License-Identifier: Apache-2.0 */
#include "sql/plpgsql/program.h"

#define PART(member) offsetof(struct diag, member), sizeof(((struct diag *)NULL)->member)

const struct pl_item_name pl__item_names[] = {
    [ITEM_SQLSTATE] = {"ERRCODE", "RETURNED_SQLSTATE", PART(sqlstate)},
    [ITEM_MESSAGE] = {"MESSAGE", "MESSAGE_TEXT", PART(message)},
    [ITEM_DETAIL] = {"DETAIL", "PG_EXCEPTION_DETAIL", PART(detail)},
    [ITEM_HINT] = {"HINT", "PG_EXCEPTION_HINT", PART(hint)},
    [ITEM_COLUMN] = {"COLUMN", "COLUMN_NAME", PART(column_name)},
    [ITEM_CONSTRAINT] = {"CONSTRAINT", "CONSTRAINT_NAME", PART(constraint_name)},
    [ITEM_DATATYPE] = {"DATATYPE", "PG_DATATYPE_NAME", PART(data_type_name)},
    [ITEM_TABLE] = {"TABLE", "TABLE_NAME", PART(table_name)},
    [ITEM_SCHEMA] = {"SCHEMA", "SCHEMA_NAME", PART(schema_name)},
    [ITEM_CONTEXT] = {NULL, "PG_EXCEPTION_CONTEXT", PART(while_chain)},
    [ITEM_CALL_STACK] = {NULL, "PG_CONTEXT", 0, 0},
    [ITEM_ROW_COUNT] = {NULL, "ROW_COUNT", 0, 0},
};

const char *
pl__condition_code(const char *name, const char *previous)
{
    static const struct {
        const char *code, *name;
    } conditions[] = {
#define CONDITION(code, name) {(code), (name)},
#include "sql/plpgsql/conditions.def"
#undef CONDITION
    };
    for (size_t i = 0; i < ARRAY_SIZE(conditions); i++) {
        if (previous == NULL && strcmp(conditions[i].name, name) == 0) {
            return conditions[i].code;
        }
        previous = previous == conditions[i].code ? NULL : previous;
    }
    return NULL;
}

bool
pl__is_sqlstate(const char *text)
{
    return strlen(text) == 5 && strspn(text, "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ") == 5;
}

bool
pl__condition_matches(const struct pl_condition *conditions, const char *sqlstate)
{
    for (const struct pl_condition *one = conditions; one != NULL; one = one->next) {
        const char *code = one->sqlstate;
        if (code == NULL ? strcmp(sqlstate, pl__condition_code("assert_failure", NULL)) != 0 &&
                               strcmp(sqlstate, SQLSTATE_QUERY_CANCELED) != 0
                         : strncmp(code, sqlstate, strcmp(code + 2, "000") == 0 ? 2 : 5) == 0) {
            return true;
        }
    }
    return false;
}

enum status
pl__report_unknown_condition(struct diag *diag, const char *name)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                     "unrecognized exception condition \"%s\"", name);
}
