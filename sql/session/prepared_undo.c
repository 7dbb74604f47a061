/* prepared_undo.c: see prepared_undo.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/prepared_undo.h"
#include "base/memory.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/sql_move.h"

/* A name at the mark. */
struct former_name {
    struct named named;            /* in cache.former_names */
    struct sql_prepared *prepared; /* a reference; NULL: the name was free */
    char name[];
};

static void
forget(struct sql_session *session, struct former_name *former)
{
    names_remove(&session->cache.former_names, &former->named);
    if (former->prepared != NULL) {
        prepared_unref(former->prepared);
    }
    memory_free(former);
}

/* A name that was free and becomes free again is forgotten, so a loop leaves nothing here. */
static void
note_name(struct sql_session *session, const char *name)
{
    const struct named_prepared *present = prepared__find(session, name);
    struct named *noted = names_find(&session->cache.former_names, name);
    if (noted != NULL) {
        struct former_name *former = CONTAINER_OF(noted, struct former_name, named);
        if (former->prepared == NULL && present != NULL) {
            forget(session, former);
        }
        return;
    }
    struct former_name *former = memory_zalloc_anyway(sizeof(*former) + strlen(name) + 1);
    memcpy(former->name, name, strlen(name) + 1);
    former->named.name = former->name;
    former->prepared = present == NULL ? NULL : prepared_ref(present->prepared);
    names_add(&session->cache.former_names, &former->named);
}

void
prepared_undo_note(struct sql_session *session, const char *name)
{
    if (name != NULL) {
        note_name(session, name);
        return;
    }
    for (struct named *named = NULL;
         (named = names_next(&session->cache.names, named)) != NULL;) {
        if (named->name[0] != '\0') {
            note_name(session, named->name);
        }
    }
}

void
sql_mark_prepared(struct sql_session *session)
{
    struct names *names = &session->cache.former_names;
    struct named *next = names->count == 0 ? NULL : names_next(names, NULL);
    for (struct named *named; (named = next) != NULL;) {
        next = names_next(names, named);
        forget(session, CONTAINER_OF(named, struct former_name, named));
    }
}

enum status
sql_restore_prepared(struct sql_session *session, struct diag *diag)
{
    const struct names *names = &session->cache.former_names;
    enum status status = STATUS_OK;
    for (struct named *named = NULL; (named = names_next(names, named)) != NULL;) {
        sql_prepared_close(session, named->name);
    }
    for (struct named *named = NULL;
         status == STATUS_OK && (named = names_next(names, named)) != NULL;) {
        struct sql_prepared *former = CONTAINER_OF(named, struct former_name, named)->prepared;
        if (former != NULL) {
            status = prepared__add_name(session, named->name, prepared_ref(former), diag);
        }
    }
    sql_mark_prepared(session);
    return status;
}
