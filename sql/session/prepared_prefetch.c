/* prepared_prefetch.c: a Bind asks at once for the memory that its statement will read.
 *
 * Between two runs of a statement, other sessions and the kernel push its plan out of the
 * processor's cache. To wait for one pointer after the other then costs more than the work.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "base/prefetch.h"
#include "base/tally_book.h"
#include "base/working_set.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"

#define FIRST_NOTED_USE 4      /* a statement that runs less often gets no working set */
#define USES_BETWEEN_NOTES 512 /* so a new plan is found */

static void
note(struct working_set *set, const struct sql_prepared *prepared)
{
    const struct compiled *compiled = &prepared->statements[0];
    const struct plan_unit *unit = compiled->unit;
    *set = (struct working_set){0};
    working_set_add(set, prepared, sizeof(*prepared));
    working_set_add(set, compiled, sizeof(*compiled));
    working_set_add(set, compiled->ast, PREFETCH_LINE_BYTES);
    working_set_add(set, compiled->params.types,
                    compiled->params.count * sizeof(struct type *));
    if (unit != NULL) {
        working_set_add(set, unit, sizeof(*unit));
        working_set_add(set, unit->query, sizeof(*unit->query));
        working_set_add(set, unit->columns, sizeof(*unit->columns));
    }
    working_set_add(set, compiled->counters, sizeof(*compiled->counters));
    if (unit != NULL && unit->idle != NULL) {
        execution_add_working_set(unit->idle, set);
    }
}

void
prepared__prefetch(struct named_prepared *named)
{
    if (named->use_count % USES_BETWEEN_NOTES == FIRST_NOTED_USE &&
        named->prepared->count > 0) {
        if (named->working_set == NULL) {
            named->working_set = memory_alloc(sizeof(*named->working_set));
        }
        if (named->working_set != NULL) {
            note(named->working_set, named->prepared);
        }
    }
    if (named->working_set != NULL) {
        working_set_prefetch(named->working_set);
    }
}
