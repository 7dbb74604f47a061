/* prepared_view.c: see prepared_view.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/prepared_view.h"
#include "base/memory.h"
#include "sql/catalog/columns.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/types/array.h"

struct listing {
    struct named named;
    char *text, *signature;
    char name[];
};

static void
listing_delete(struct sql_session *session, struct named *named)
{
    struct listing *listing = CONTAINER_OF(named, struct listing, named);
    names_remove(&session->cache.listings, named);
    memory_free(listing->text);
    memory_free(listing->signature);
    memory_free(listing);
}

void
prepared_view_unlist(struct sql_session *session, const char *name)
{
    struct named *named = names_find(&session->cache.listings, name);
    if (named != NULL) {
        listing_delete(session, named);
    }
}

void
prepared_view_unlist_all(struct sql_session *session)
{
    struct named *next = names_next(&session->cache.listings, NULL);
    for (struct named *named; (named = next) != NULL;) {
        next = names_next(&session->cache.listings, named);
        listing_delete(session, named);
    }
}

void
sql_prepared_list(struct sql_session *session, const char *name, const char *text,
                  const char *signature)
{
    struct listing *listing = memory_zalloc_anyway(sizeof(*listing) + strlen(name) + 1);
    memcpy(listing->name, name, strlen(name) + 1);
    listing->named.name = listing->name;
    listing->text = memory_strdup_anyway(text);
    listing->signature = memory_strdup_anyway(signature);
    prepared_view_unlist(session, name);
    names_add(&session->cache.listings, &listing->named);
}

enum status
prepared_view_realize(struct sql_session *session, const char *name, struct diag *diag)
{
    struct named *named = names_find(&session->cache.listings, name);
    const struct named_prepared *own = prepared__find(session, name);
    if (named == NULL || (own != NULL && own->prepared->count > 0)) {
        return STATUS_OK;
    }
    const struct listing *listing = CONTAINER_OF(named, struct listing, named);
    struct sql_prepared *prepared;
    TRY(prepared_read(session, listing->text, NULL, 0, &prepared, diag));
    const char *signature = arena_strdup(&prepared->arena, listing->signature);
    sql_prepared_close(session, name); /* the router's placeholder */
    sql_prepared_list(session, name, prepared->text, signature);
    return prepared__add_repeated(session, name, prepared, NULL, signature, diag);
}

/* The texts are copied, because the query that reads the view may deallocate a statement. */
static struct value *
add_row(struct view_rows *rows, const char *name, const char *text, const char *signature)
{
    struct repetition known = {0};
    struct array_builder types;
    prepared__read_signature(signature, rows->arena, &known);
    array_begin(&types, TYPE_REGTYPE);
    for (unsigned i = 0; i < known.type_count; i++) {
        array_add(&types, &(struct value){.u32 = known.types[i]});
    }
    struct value *v = view_rows_add(rows);
    v[COL_PG_PREPARED_STATEMENTS_NAME] =
        (struct value){.bytes = arena_copy(rows->arena, slice_from_text(name))};
    v[COL_PG_PREPARED_STATEMENTS_STATEMENT] =
        (struct value){.bytes = arena_copy(rows->arena, slice_from_text(text))};
    v[COL_PG_PREPARED_STATEMENTS_PREPARE_TIME] =
        (struct value){.i64 = known.made_us, .is_null = !known.has_signature};
    v[COL_PG_PREPARED_STATEMENTS_PARAMETER_TYPES] = (struct value){
        .bytes = array_finish(&types, rows->arena), .is_null = !known.has_signature};
    v[COL_PG_PREPARED_STATEMENTS_FROM_SQL] = (struct value){.b = false};
    v[COL_PG_PREPARED_STATEMENTS_GENERIC_PLANS] = (struct value){.i64 = 0};
    v[COL_PG_PREPARED_STATEMENTS_CUSTOM_PLANS] = (struct value){.i64 = 0};
    return v;
}

static void
add_own_row(struct sql_session *session, const struct named_prepared *own,
            struct view_rows *rows)
{
    struct buf signature = BUF_EMPTY;
    sql_prepared_signature(session, own->named.name, &signature);
    struct value *v =
        add_row(rows, own->named.name, own->prepared->text, (const char *)signature.data);
    v[COL_PG_PREPARED_STATEMENTS_FROM_SQL].b = own->prepared->owner != NULL;
    v[COL_PG_PREPARED_STATEMENTS_GENERIC_PLANS].i64 = own->use_count - own->custom_count;
    v[COL_PG_PREPARED_STATEMENTS_CUSTOM_PLANS].i64 = own->custom_count;
    buf_deinit(&signature);
}

enum status
prepared_view_rows(struct sql_context *cx, struct view_rows *rows)
{
    struct statement_cache *cache = &cx->session->cache;
    for (struct named *named = NULL; (named = names_next(&cache->names, named)) != NULL;) {
        if (named->name[0] != '\0' && names_find(&cache->listings, named->name) == NULL) {
            add_own_row(cx->session, CONTAINER_OF(named, struct named_prepared, named), rows);
        }
    }
    for (struct named *named = NULL; (named = names_next(&cache->listings, named)) != NULL;) {
        const struct listing *listing = CONTAINER_OF(named, struct listing, named);
        UNUSED(add_row(rows, listing->name, listing->text, listing->signature));
    }
    return STATUS_OK;
}
