/* open_runs.c: the runs of a session that are between their first batch and their last.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"

const struct run *
run_next_open(const struct sql_session *session, const struct run *run)
{
    struct list *next = run == NULL ? session->transaction.open_runs.next : run->link.next;
    return next == &session->transaction.open_runs ? NULL : LIST_ITEM(next, struct run, link);
}

static const struct catalog *
own_catalog(const struct sql_session *session)
{
    return session->routines.looks_back ? session->routines.set_aside : session->cx.catalog;
}

struct catalog *
runs_present_catalog(const struct sql_session *session)
{
    return catalogs_present(session->engine->catalogs, session->transaction.txn,
                            catalog_has_changes(own_catalog(session)),
                            session->transaction.long_defaults);
}

void
run__renew_present(struct sql_session *session, struct run *run)
{
    const struct catalog *own = own_catalog(session);
    struct catalog *present = run->cx.present;
    const struct catalog *used = present != NULL ? present : run->unit->catalog;
    const uint64_t seen_csn = MAX(run->snapshot.csn.v, catalog_ahead_csn(used).v),
                   seen_number = present != NULL ? run->present_for : catalog_number(used);
    /* After ROLLBACK TO, `own` may have none of the changes that `present` shows. */
    const bool had_changes = catalog_is_own_present(present);
    if (store_catalog_csn(session->cx.store) > seen_csn ||
        ((had_changes || catalog_has_changes(own)) && catalog_number(own) != seen_number)) {
        catalog_unref(present);
        run->cx.present = runs_present_catalog(session);
        run->present_for = catalog_number(own);
    }
    /* PostgreSQL hears of another session's ALTER TYPE when it takes a new lock. It takes one
     * for nearly every query, and to look up the types of a cursor's first row. The
     * selection of a field looks nothing up. */
    if (run->cx.present != NULL && session->transaction.catalog_heard > run->snapshot.csn.v) {
        catalog_hear(run->cx.present);
    } else if (run->cx.present != NULL &&
               session->transaction.catalog_shown > run->snapshot.csn.v) {
        catalog_show_types(run->cx.present);
    }
}

void
run_renew_present_of(struct sql_session *session, const struct sql_context *cx)
{
    LIST_EACH(it, &session->transaction.open_runs)
    {
        struct run *run = LIST_ITEM(it, struct run, link);
        if (&run->cx == cx) {
            run__renew_present(session, run);
        }
    }
}

enum status
run_renew_types(const struct sql_context *cx, struct batch *batch)
{
    for (unsigned i = 0; i < batch->column_count; i++) {
        const struct type **type = &batch->columns[i].type;
        TRY(type_can_be_altered(*type) ? catalog_renew_type(cx, type) : STATUS_OK);
    }
    return STATUS_OK;
}

static bool
release(struct sql_session *session, struct object_id object,
        bool (*uses)(const struct plan *plan, struct object_id object))
{
    portal__close_superseded(session);
    LIST_EACH(it, &session->transaction.open_runs)
    {
        struct run *run = LIST_ITEM(it, struct run, link);
        if (uses(run->unit->plan, object) && !run__unbind(run)) {
            return false;
        }
    }
    return true;
}

bool
runs_release_table(struct sql_session *session, struct object_id table)
{
    return release(session, table, plan_locks);
}

bool
runs_release_index(struct sql_session *session, struct object_id index)
{
    return release(session, index, plan_scans_index);
}

bool
runs_release_writes(struct sql_session *session, struct object_id table)
{
    return runs_release_table(session, table) || release(session, table, plan_writes);
}

void
runs_note_new_column(struct sql_session *session, const struct table_def *table,
                     const struct type *type, struct slice stored)
{
    struct arena *arena = &session->transaction.arena;
    const bool is_needed = stored.data != NULL && run_next_open(session, NULL) != NULL;
    if (!is_needed && session->transaction.long_defaults == NULL) {
        return;
    }
    struct long_default *one = arena_new(arena, struct long_default);
    *one = (struct long_default){.next = session->transaction.long_defaults,
                                 .table = table->id,
                                 .column_no = table->column_count,
                                 .kind = type->column_kind,
                                 .stored =
                                     is_needed ? arena_copy(arena, stored) : (struct slice){0}};
    session->transaction.long_defaults = one;
}

void
run_hold_tables(struct sql_session *session, struct held_tables *held)
{
    held->outer = session->routines.held;
    held->busy_with = session->routines.busy_with;
    session->routines.held = held;
    session->routines.busy_with = NULL;
}

void
run_release_tables(struct sql_session *session, const struct held_tables *held)
{
    session->routines.held = held->outer;
    session->routines.busy_with = held->busy_with;
}

const struct held_tables *
runs_innermost_held(const struct sql_session *session)
{
    return session->routines.held;
}

enum status
runs_hold_table(struct sql_session *session, const struct table_def *table, bool *holds_out)
{
    *holds_out = false;
    while (session->routines.held != NULL) {
        for (const struct held_tables *held = session->routines.held; held != NULL;
             held = held->outer) {
            for (unsigned i = 0; i < held->count; i++) {
                *holds_out |= held->ids[i].v == table->id.v;
            }
        }
        if (*holds_out || table->parent.v == 0) {
            break;
        }
        TRY(catalog_table_by_id(&session->cx, table->parent, &table));
    }
    return STATUS_OK;
}
