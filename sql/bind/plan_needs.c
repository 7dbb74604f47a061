/* plan_needs.c: see plan_needs.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/plan_needs.h"
#include "sql/bind/authorize.h"
#include "sql/func/func_catalog.h"

struct needed_call {
    const struct needed_call *next;
    uint32_t function;
};

struct plan_needs {
    struct arena *arena;
    uint32_t role; /* that it was planned for */
    const struct relation_need *relations;
    const struct needed_call *calls;
};

struct plan_needs *
plan_needs_new(const struct sql_context *cx)
{
    struct plan_needs *needs = arena_new(cx->arena, struct plan_needs);
    *needs = (struct plan_needs){.arena = cx->arena, .role = sql_role(cx)};
    return needs;
}

/* A privilege that no column needs in particular, as in count(*), may be held on any column. */
enum status
bind__need_is_met(struct sql_context *cx, const struct relation_need *need, bool *is_met_out)
{
    const struct object_ref ref = {ACL_RELATION, need->table->id.v, 0};
    uint32_t held;
    *is_met_out = false;
    TRY(access_rights(cx, need->role, ref, &held));
    uint32_t missing = need->reads_system_column ? RIGHT_SELECT & ~held : 0;
    if (missing == 0 && (need->rights & ~held) == 0) {
        *is_met_out = true;
        return STATUS_OK;
    }
    TRY(access_any_column(cx, need->role, need->table, &held));
    missing |= need->rights & ~held;
    for (unsigned i = 0; missing == 0 && i < need->table->column_count; i++) {
        if (need->columns[i] != 0) {
            TRY(access_rights(cx, need->role, (struct object_ref){ACL_COLUMN, ref.id, i + 1},
                              &held));
            missing = need->columns[i] & need->rights & ~held;
        }
    }
    *is_met_out = missing == 0;
    return STATUS_OK;
}

void
bind__note_need(const struct sql_context *cx, const struct relation_need *need)
{
    struct plan_needs *needs = cx->needs;
    if (needs == NULL) {
        return;
    }
    const unsigned count = need->table->column_count;
    struct relation_need *copy = arena_new(needs->arena, struct relation_need);
    *copy = *need;
    copy->columns = arena_array(needs->arena, uint32_t, count + 1);
    memcpy(copy->columns, need->columns, count * sizeof(uint32_t));
    copy->next = needs->relations;
    needs->relations = copy;
}

void
plan_needs_note_call(const struct sql_context *cx, uint32_t function)
{
    struct plan_needs *needs = cx->needs;
    if (needs == NULL || needs->role != sql_role(cx)) {
        return;
    }
    for (const struct needed_call *one = needs->calls; one != NULL; one = one->next) {
        if (one->function == function) {
            return;
        }
    }
    struct needed_call *call = arena_new(needs->arena, struct needed_call);
    *call = (struct needed_call){needs->calls, function};
    needs->calls = call;
}

bool
plan_needs_column(const struct plan_needs *needs, struct object_id table, unsigned column_no)
{
    for (const struct relation_need *one = needs->relations; one != NULL; one = one->next) {
        if (one->table->id.v == table.v && one->columns[column_no] != 0) {
            return true;
        }
    }
    return false;
}

bool
plan_needs_whole_row(const struct plan_needs *needs, struct object_id table)
{
    for (const struct relation_need *one = needs->relations; one != NULL; one = one->next) {
        if (one->table->id.v == table.v && one->reads_whole_row) {
            return true;
        }
    }
    return false;
}

enum status
plan_needs_require(struct sql_context *cx, const struct plan_needs *needs)
{
    struct object_ref refused = {0}; /* the first of the statement is the last of the list */
    for (const struct relation_need *one = needs->relations; one != NULL; one = one->next) {
        struct relation_need need = *one;
        bool is_met;
        need.role = need.is_of_view ? need.role : sql_role(cx);
        TRY(catalog_table_by_id(cx, one->table->id, &need.table)); /* for its columns' ACLs */
        const unsigned count = MIN(one->table->column_count, need.table->column_count);
        need.columns = arena_array(cx->arena, uint32_t, need.table->column_count + 1);
        memcpy(need.columns, one->columns, count * sizeof(uint32_t));
        TRY(bind__need_is_met(cx, &need, &is_met));
        refused = is_met ? refused : (struct object_ref){ACL_RELATION, need.table->id.v, 0};
    }
    if (refused.id != 0) {
        return access_refuse(cx, refused, ALL_PRIVILEGES);
    }
    for (const struct needed_call *one = needs->calls; one != NULL; one = one->next) {
        TRY(cx->catalog_hooks->require(cx, ACL_FUNCTION, one->function, RIGHT_EXECUTE));
    }
    return STATUS_OK;
}
