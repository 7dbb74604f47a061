/* kept_routines.c: see kept_routines.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/routine/kept_routines.h"
#include "base/memory.h"
#include "sql/catalog/cache/reads.h"
#include "sql/catalog/objects/stamp.h"
#include "sql/func/instance.h"
#include "sql/session/literals.h"
#include "sql/session/routine/first_readings.h"
#include "sql/session/session_state.h"

#define ROUTINES_KEPT_MAX 32u
#define GROWTH_BYTES_MAX ((size_t)64 << 10) /* of a routine that outlives a DDL */

static void
forget(struct sql_session *session, struct routine *routine)
{
    list_remove(&routine->link);
    session->routines.cached_count--;
    routine__unref(routine);
}

bool
routine_has_key(const struct routine *routine, const struct routine_key *key)
{
    const struct user_function *function = routine->function;
    return function->func.oid == key->oid && routine->is_ascii == key->is_ascii &&
           routine->table.v == key->table.v &&
           (key->instance == NULL
                ? function->declared == NULL || routine->is_sample
                : !routine->is_sample && instance_is_like(function, key->instance));
}

/* Its plans keep their generations alive, also those that do not run again. Its records leave
 * a shape for each version of a table. So a DDL is the time to give that memory back. */
static bool
is_worth_keeping(const struct routine *routine)
{
    return memory_is_plentiful() &&
           routine->arena.used_bytes <= routine->first_bytes + GROWTH_BYTES_MAX;
}

/* Makes it hold for the definitions of `cx`, if nothing that it has read differs. */
static bool
outlive(struct routine *routine, const struct sql_context *cx)
{
    if (routine->catalog == catalog_number(cx->catalog)) {
        return true;
    }
    if (!is_worth_keeping(routine) || store_common_catalog_csn(cx->store) > routine->csn ||
        store_redefined_csn(cx->store, routine->function->func.oid) > routine->csn ||
        !catalog_answers_alike(routine->reads, cx)) {
        return false;
    }
    routine->catalog = catalog_number(cx->catalog);
    routine->allowed_role = 0;
    return true;
}

/* As in PostgreSQL, a body in SQL follows the settings, and one in PL/pgSQL does not. */
static bool
suits_settings(const struct routine *routine, const struct settings *settings)
{
    return routine->function->is_plpgsql ||
           routine->meaning_changes == settings->meaning_changes;
}

struct routine *
kept_routines_find(struct sql_context *cx, const struct routine_key *key)
{
    struct sql_session *session = cx->session;
    literals_apply_changes(session);
    LIST_EACH(it, &session->routines.cached)
    {
        struct routine *one = LIST_ITEM(it, struct routine, link);
        if (!routine_has_key(one, key) || one->caller != sql_role(cx) ||
            strcmp(one->search_path, routine__search_path(cx)) != 0) {
            continue;
        }
        if (suits_settings(one, &session->settings) && outlive(one, cx)) {
            list_remove(it);
            list_push_front(&session->routines.cached, it);
            return one;
        }
        forget(session, one);
        break;
    }
    return NULL;
}

void
kept_routines_add(struct sql_session *session, struct routine *routine)
{
    if (session->routines.cached_count == ROUTINES_KEPT_MAX) {
        forget(session, LIST_ITEM(session->routines.cached.prev, struct routine, link));
    }
    list_push_front(&session->routines.cached, &routine->link);
    session->routines.cached_count++;
}

void
kept_routines_forget(struct sql_session *session, struct slice ids)
{
    struct list *all = &session->routines.cached;
    for (struct list *it = all->next, *next; it != all; it = next) {
        struct routine *one = LIST_ITEM(it, struct routine, link);
        next = it->next;
        if (literals_lists(ids, one->function->func.oid)) {
            forget(session, one);
        }
    }
}

void
kept_routines_clear(struct sql_session *session)
{
    static const uint32_t all = CHANGED_ALL;
    while (!list_empty(&session->routines.cached)) {
        forget(session, LIST_FIRST(&session->routines.cached, struct routine, link));
    }
    first_readings_discard(session, slice_make(&all, sizeof(all)));
}
