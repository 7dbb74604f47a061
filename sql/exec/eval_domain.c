/* eval_domain.c: are these values of the domain? SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"
#include "sql/types/array.h"

#include <stdio.h>

#define ELEMENTS_AT_ONCE 1024U

static enum status
refuse(struct execution *ex, const struct px_domain *domain, const char *constraint)
{
    struct diag *diag = ex->cx->diag;
    if (constraint == NULL) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_NOT_NULL_VIOLATION,
                  "domain %s does not allow null values", domain->domain->sql_name);
    } else {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_CHECK_VIOLATION,
                  "value for domain %s violates check constraint \"%s\"",
                  domain->domain->sql_name, constraint);
        snprintf(diag->constraint_name, sizeof(diag->constraint_name), "%s", constraint);
    }
    snprintf(diag->schema_name, sizeof(diag->schema_name), "%s", domain->schema_name);
    snprintf(diag->data_type_name, sizeof(diag->data_type_name), "%s", domain->domain->name);
    return STATUS_INVALID;
}

/* NULL is no violation of a CHECK. */
static enum status
check_values(struct execution *ex, const struct px_domain *domain, struct vector *values,
             unsigned count, struct arena *arena)
{
    const struct batch rows = {.row_count = count, .column_count = 1, .columns = values};
    for (unsigned i = 0; domain->not_null && i < count; i++) {
        if (vector_is_null(values, i)) {
            return refuse(ex, domain, NULL);
        }
    }
    for (unsigned c = 0; c < domain->count; c++) {
        struct vector fits;
        TRY(px__eval(ex, domain->conditions[c], &rows, arena, &fits));
        for (unsigned i = 0; i < (fits.is_constant ? 1 : count); i++) {
            struct value one;
            vector_get(&fits, i, &one);
            if (!one.is_null && one.b == 0) {
                return refuse(ex, domain, domain->names[c]);
            }
        }
    }
    return STATUS_OK;
}

static enum status
check_elements(struct execution *ex, const struct px_domain *domain, const struct type *type,
               struct slice bytes, struct arena *arena)
{
    struct array array = array_open(type, bytes);
    for (uint32_t left = array.count; left > 0;) {
        unsigned count = MIN(left, ELEMENTS_AT_ONCE);
        struct vector values;
        struct value one;
        vector_init(&values, type->element_type, count, arena);
        for (unsigned i = 0; i < count && array_next(&array, &one); i++) {
            vector__set_any(&values, i, &one, count, arena);
        }
        TRY(check_values(ex, domain, &values, count, arena));
        left -= count;
    }
    return STATUS_OK;
}

enum status
px__check_domain(struct execution *ex, const struct px *px, struct vector *values,
                 unsigned row_count, struct arena *arena)
{
    unsigned count = values->is_constant ? MIN(row_count, 1U) : row_count;
    if (type_named(px->type) == px->type) {
        return count == 0 ? STATUS_OK : check_values(ex, px->domain, values, count, arena);
    }
    for (unsigned i = 0; i < count; i++) { /* an array of values */
        struct value array;
        vector_get(values, i, &array);
        if (!array.is_null) {
            TRY(check_elements(ex, px->domain, type_without_domain(px->type), array.bytes,
                               arena));
        }
    }
    return STATUS_OK;
}
