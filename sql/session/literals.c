/* literals.c: see literals.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/literals.h"
#include "base/hash.h"
#include "sql/bind/tree_walk.h"
#include "sql/catalog/objects/stamp.h"
#include "sql/catalog/rows/change.h"
#include "sql/func/user_function.h"
#include "sql/session/routine/first_readings.h"
#include "sql/session/routine/kept_routines.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/types/zone.h"
#include "storage/heap/table.h"

#include <stdlib.h>

#define UNTOLD_BYTES_MAX 4096 /* of ids; CHANGED_ALL stands for a longer list */

#define VERSION_ADOPTED UINT64_MAX /* plan_unit.directory_version: it has other literals */

/* The flags of literals_write(). The second needs `finalize`, so 0.6.0 never reads it. */
enum { BASIS_IS_EXACT = 1, BASIS_NULL_EQUALS_TESTS = 2 };

static uint32_t
id_at(struct slice ids, size_t offset)
{
    uint32_t id;
    memcpy(&id, ids.data + offset, sizeof(id));
    return id;
}

/* NULL unless the statement is planned and has a literal that depends on the settings. */
static struct plan_unit *
styled_unit(const struct sql_prepared *prepared)
{
    struct plan_unit *unit = prepared->count == 1 ? prepared->statements[0].unit : NULL;
    return unit != NULL && unit->style_was_read ? unit : NULL;
}

/* ---- what a statement depends on ---- */

static void
add_object(struct buf *ids, uint32_t id)
{
    if (id >= CATALOG_OBJECT_ID_END &&
        (ids->size == 0 || id != id_at(buf_slice(ids), ids->size - sizeof(id)))) {
        buf_append(ids, &id, sizeof(id));
    }
}

/* query_visit_fn */
static void
add_relations(void *arg, struct query *query)
{
    for (unsigned i = 0; i < query->range_count; i++) {
        add_object(arg, query->ranges[i].table == NULL ? 0 : query->ranges[i].table->id.v);
    }
    query_each_child(query, add_relations, arg);
}

/* expr_visit_fn */
static void
add_named_by(void *arg, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    if (expr->kind == EXPR_CONST && expr->type == TYPE_REGCLASS && !expr->constant.is_null) {
        add_object(arg, expr->constant.u32);
    } else if ((expr->kind == EXPR_FUNC || expr->kind == EXPR_SET_CALL) &&
               expr->op.user_call != NULL) {
        add_object(arg, expr->op.user_call->function->func.oid);
    } else if (expr->kind == EXPR_FUNC && expr->op.func->origin != NULL) {
        add_object(arg, expr->op.func->oid);
    }
}

static enum status
stamp_exactly(struct sql_context *cx, uint32_t id, uint64_t *stamp_io)
{
    const struct table_def *table = NULL;
    TRY(catalog_find_table_by_id(cx, (struct object_id){id}, &table));
    if (table != NULL && table->row_security) { /* the role chooses the policies */
        *stamp_io = hash_word(*stamp_io ^ sql_role(cx));
    }
    return catalog_stamp_object(cx, id, stamp_io);
}

/* A stamp that is not exact reads no catalog rows. It changes with any definition.
 * Within one node, was_redefined() tells of changed schemas, so that none has to be read. */
static enum status
stamp_of(const struct sql_context *planning, const struct literal_basis *basis,
         struct slice objects, uint64_t *stamp_out)
{
    struct sql_context cx = *planning;
    cx.reads = NULL; /* literals_confirm() asks again */
    *stamp_out = basis->is_exact
                     ? 0
                     : hash64(slice_from_text(cx.session->settings.search_path),
                              MIN(catalog_seen_csn(&cx).v, store_catalog_csn(cx.store)));
    for (size_t at = 0; at < objects.size; at += sizeof(uint32_t)) {
        struct object_id id = {id_at(objects, at)};
        *stamp_out = hash_word(*stamp_out ^ table_generation_no(cx.txn, id));
        TRY(basis->is_exact ? stamp_exactly(&cx, id.v, stamp_out) : STATUS_OK);
    }
    if (!basis->is_exact) {
        return STATUS_OK;
    }
    TRY(basis->is_of_plpgsql ? STATUS_OK : catalog_stamp_schemas(&cx, stamp_out));
    return catalog_stamp_path(&cx, stamp_out);
}

static bool
was_redefined(const struct sql_context *cx, const struct literal_basis *basis,
              struct slice objects)
{
    uint64_t newest = store_redefined_csn(cx->store, CHANGED_ALL);
    for (size_t at = 0; at < objects.size; at += sizeof(uint32_t)) {
        newest = MAX(newest, store_redefined_csn(cx->store, id_at(objects, at)));
    }
    return newest > basis->csn;
}

/* For a partitioned table, VACUUM and REINDEX concern only its partitions. */
static enum status
was_maintained(struct sql_context *cx, const struct literal_basis *basis, struct slice objects,
               bool *was_out)
{
    *was_out = false;
    for (size_t at = 0; !*was_out && at < objects.size; at += sizeof(uint32_t)) {
        struct object_id id = {id_at(objects, at)};
        const struct table_def *table = NULL;
        if (store_upkeep_mark(cx->store, id) > basis->mark) {
            TRY(catalog_find_table_by_id(cx, id, &table));
            *was_out = table != NULL && table->partitioning == NULL;
        }
    }
    return STATUS_OK;
}

/* Sets *basis_io to NULL if the literals that were read under it are to be read anew. */
static enum status
drop_if_stale(struct sql_context *cx, struct slice objects,
              const struct literal_basis **basis_io)
{
    const struct literal_basis *basis = *basis_io;
    uint64_t stamp = 0;
    bool is_stale = false;
    TRY(stamp_of(cx, basis, objects, &stamp));
    TRY(was_maintained(cx, basis, objects, &is_stale));
    if (is_stale || stamp != basis->stamp || was_redefined(cx, basis, objects)) {
        *basis_io = NULL;
    }
    return STATUS_OK;
}

/* ---- planning ---- */

/* *kept_out is NULL if the literals are read anew. */
static enum status
find_kept(struct sql_context *cx, const struct sql_prepared *prepared,
          const struct plan_unit *old, const struct literal_basis **kept_out)
{
    *kept_out = prepared->first_literals;
    if (*kept_out != NULL) {
        return STATUS_OK;
    }
    if (prepared->place.function != 0) {
        const struct first_reading *reading = first_reading_find(cx->session, prepared->place);
        *kept_out = reading != NULL ? &reading->basis : NULL;
        return reading != NULL ? drop_if_stale(cx, reading->objects, kept_out) : STATUS_OK;
    }
    if (old == NULL || old != styled_unit(prepared) || old->is_discarded) {
        return STATUS_OK;
    }
    *kept_out = &old->literals;
    return drop_if_stale(cx, old->objects, kept_out);
}

enum status
literals_choose(struct sql_context *cx, const struct sql_prepared *prepared,
                const struct plan_unit *old, struct literal_basis *basis_out, bool *keeps_out)
{
    const struct settings *settings = &cx->session->settings;
    const bool is_of_plpgsql = prepared->statements[0].params.variables != NULL;
    const struct literal_basis *kept;
    TRY(find_kept(cx, prepared, old, &kept));
    *keeps_out = kept != NULL;
    *basis_out = kept != NULL
                     ? *kept
                     : (struct literal_basis){.style = settings->style,
                                              .now_us = cx->txn_start_us,
                                              .style_changes = settings->style_changes,
                                              .csn = catalog_seen_csn(cx).v,
                                              .mark = store_present_mark(cx->store),
                                              .is_exact = prepared->is_named || is_of_plpgsql,
                                              .is_of_plpgsql = is_of_plpgsql};
    return STATUS_OK;
}

enum status
literals_note_bound(struct sql_context *cx, const struct sql_prepared *prepared,
                    const struct plan_unit *old, bool keeps, struct plan_unit *unit)
{
    /* PL/pgSQL reads a statement with 'now' anew for each run. */
    if (!unit->style_was_read || (unit->literals.is_of_plpgsql && cx->now_was_read)) {
        return STATUS_OK;
    }
    struct buf ids = BUF_EMPTY;
    add_relations(&ids, unit->query);
    query_walk(unit->query, 0, add_named_by, &ids);
    unit->objects = arena_copy(&unit->arena, buf_slice(&ids));
    buf_deinit(&ids);
    unit->literals_untold = old != NULL && (old->literals_untold || !keeps);
    cx->session->changes.has_untold_literals |= unit->literals_untold;
    TRY(keeps ? STATUS_OK
              : stamp_of(cx, &unit->literals, unit->objects, &unit->literals.stamp));
    if (prepared->place.function != 0 && prepared->first_literals == NULL) {
        struct first_reading *kept =
            keeps ? first_reading_find(cx->session, prepared->place) : NULL;
        unit->reading = first_reading_ref(
            kept != NULL ? kept : first_reading_put(cx->session, prepared->place, unit));
    }
    return STATUS_OK;
}

static bool
has_void_reading(const struct plan_unit *unit)
{
    return unit->reading != NULL && unit->reading->is_void;
}

bool
literals_stand(const struct sql_context *cx, const struct plan_unit *unit)
{
    return !unit->style_was_read ||
           (unit->directory_version == store_directory_version(cx->store) &&
            !has_void_reading(unit));
}

bool
literals_confirm(const struct sql_context *cx, struct plan_unit *unit)
{
    if (!unit->style_was_read) {
        return true;
    }
    if (unit->is_discarded || has_void_reading(unit) ||
        unit->directory_version == VERSION_ADOPTED) {
        return false;
    }
    const uint64_t version = store_directory_version(cx->store); /* before it looks */
    const struct literal_basis *kept = &unit->literals;
    bool holds = kept->style_changes == cx->session->settings.style_changes;
    if (kept->is_exact) {
        struct arena arena;
        struct sql_context asking = *cx;
        arena_init(&arena);
        asking.arena = &arena;
        asking.diag = &(struct diag){0};
        holds = drop_if_stale(&asking, unit->objects, &kept) == STATUS_OK && kept != NULL;
        arena_deinit(&arena);
    }
    unit->directory_version = holds ? version : unit->directory_version;
    return holds;
}

/* ---- the session's own changes ---- */

bool
literals_depend_on(struct slice objects, struct slice ids)
{
    bool found = false;
    for (size_t at = 0; !found && at < ids.size; at += sizeof(uint32_t)) {
        found = id_at(ids, at) == CHANGED_ALL || literals_lists(objects, id_at(ids, at));
    }
    return found;
}

bool
literals_lists(struct slice ids, uint32_t id)
{
    bool found = false;
    for (size_t at = 0; !found && at < ids.size; at += sizeof(uint32_t)) {
        found = id == id_at(ids, at);
    }
    return found;
}

static void
discard_dependents(struct sql_session *session, struct slice ids)
{
    first_readings_discard(session, ids);
    for (struct named *named = NULL;
         (named = names_next(&session->cache.names, named)) != NULL;) {
        struct plan_unit *unit =
            styled_unit(CONTAINER_OF(named, struct named_prepared, named)->prepared);
        if (unit != NULL && !unit->is_discarded && literals_depend_on(unit->objects, ids)) {
            unit->is_discarded = unit->literals_untold = true;
            session->changes.has_untold_literals = true;
        }
    }
}

static void
apply(struct sql_session *session, struct slice ids)
{
    static const uint32_t all = CHANGED_ALL;
    struct buf *untold = &session->changes.untold;
    discard_dependents(session, ids);
    if (untold->size + ids.size > UNTOLD_BYTES_MAX) {
        buf_clear(untold);
        ids = slice_make(&all, sizeof(all));
    }
    buf_append(untold, ids.data, ids.size);
}

void
literals_apply_changes(struct sql_session *session)
{
    struct own_changes *changes = &session->changes;
    if (!changes->has_had_temporary && session->temporary.copy_count > 0) {
        static const uint32_t all = CHANGED_ALL;
        changes->has_had_temporary = true;
        apply(session, slice_make(&all, sizeof(all)));
    }
    if (changes->applied_bytes < changes->ids.size) {
        const struct slice ids = slice_make(changes->ids.data + changes->applied_bytes,
                                            changes->ids.size - changes->applied_bytes);
        apply(session, ids);
        kept_routines_forget(session, ids);
        first_readings_forget_functions(session, ids);
        changes->applied_bytes = changes->ids.size;
    }
}

void
literals_before_commit(struct sql_session *session)
{
    struct slice ids = buf_slice(&session->changes.ids);
    for (size_t at = 0; at < ids.size; at += sizeof(uint32_t)) {
        if (!object_is_temporary((struct object_id){id_at(ids, at)})) {
            store_note_redefined(session->cx.store, id_at(ids, at));
        }
    }
}

void
literals_end_transaction(struct sql_session *session)
{
    if (session->changes.ids.size > 0) {
        literals_apply_changes(session);
        apply(session, buf_slice(&session->changes.ids));
        first_readings_accept_functions(session, buf_slice(&session->changes.ids));
        buf_deinit(&session->changes.ids);
        session->changes.applied_bytes = 0;
    }
}

void
prepared__discard_plans(struct sql_session *session)
{
    static const uint32_t all = CHANGED_ALL;
    prepared__drop_texts(session);
    kept_routines_clear(session);
    apply(session, slice_make(&all, sizeof(all)));
    for (struct named *named = NULL;
         (named = names_next(&session->cache.names, named)) != NULL;) {
        struct sql_prepared *prepared =
            CONTAINER_OF(named, struct named_prepared, named)->prepared;
        if (prepared->count == 1 && prepared->statements[0].unit != NULL) {
            prepared->statements[0].unit->is_discarded = true;
        }
    }
}

/* ---- between the sessions of a router ---- */

bool
sql_take_changed_objects(struct sql_session *session, struct buf *text_out)
{
    struct buf *untold = &session->changes.untold;
    literals_apply_changes(session);
    if (untold->size == 0) {
        return false;
    }
    for (size_t at = 0; at < untold->size; at += sizeof(uint32_t)) {
        buf_printf(text_out, " %x", id_at(buf_slice(untold), at));
    }
    buf_u8(text_out, 0);
    buf_clear(untold);
    return true;
}

void
sql_hear_changed_objects(struct sql_session *session, const char *text)
{
    struct buf ids = BUF_EMPTY;
    for (char *rest = NULL; *text == ' '; text = rest) {
        uint32_t id = (uint32_t)strtoul(text + 1, &rest, 16);
        buf_append(&ids, &id, sizeof(id));
    }
    discard_dependents(session, buf_slice(&ids));
    buf_deinit(&ids);
}

void
literals_write(const struct sql_prepared *prepared, struct buf *out)
{
    const struct plan_unit *unit = styled_unit(prepared);
    if (unit == NULL || unit->is_discarded) {
        return;
    }
    const struct literal_basis *basis = &unit->literals;
    const struct text_style *style = &basis->style;
    const unsigned flags = (basis->is_exact ? BASIS_IS_EXACT : 0U) |
                           (style->null_equals_tests ? BASIS_NULL_EQUALS_TESTS : 0U);
    buf_printf(out, "@%llx %llx %llx %x %llx %x %x %x", (unsigned long long)basis->stamp,
               (unsigned long long)basis->csn, (unsigned long long)basis->mark, flags,
               (unsigned long long)basis->now_us, style->date_style, style->date_order,
               style->interval_style);
    for (const char *at = style->zone != NULL ? zone_name(style->zone) : ""; *at != '\0';
         at++) {
        buf_printf(out, " %x", (unsigned char)*at);
    }
}

bool
literals_read(const struct sql_session *session, const char *text,
              struct literal_basis *basis_out)
{
    const struct settings *settings = &session->settings;
    struct text_style *style = &basis_out->style;
    char *rest = strchr(text, '@'), zone[ZONE_NAME_MAX] = "";
    if (rest == NULL) {
        return false;
    }
    *basis_out = (struct literal_basis){settings->style, .style_changes = UINT64_MAX};
    basis_out->stamp = strtoull(rest + 1, &rest, 16);
    basis_out->csn = strtoull(rest, &rest, 16);
    basis_out->mark = strtoull(rest, &rest, 16);
    const unsigned long flags = strtoul(rest, &rest, 16);
    basis_out->is_exact = (flags & BASIS_IS_EXACT) != 0;
    style->null_equals_tests = (flags & BASIS_NULL_EQUALS_TESTS) != 0;
    basis_out->now_us = (int64_t)strtoull(rest, &rest, 16);
    style->differs = true;
    style->date_style = (enum date_style)strtoul(rest, &rest, 16);
    style->date_order = (enum date_order)strtoul(rest, &rest, 16);
    style->interval_style = (enum interval_style)strtoul(rest, &rest, 16);
    for (size_t i = 0; *rest == ' ' && i + 1 < sizeof(zone); i++) {
        zone[i] = (char)strtoul(rest, &rest, 16);
    }
    struct diag ignored = {0};
    style->zone = NULL;
    return zone[0] == '\0' ||
           zones_find(style->zones, zone, &style->zone, &ignored) == STATUS_OK;
}

void
literals_adopt(struct sql_prepared *prepared, const struct literal_basis *told)
{
    struct plan_unit *unit = styled_unit(prepared);
    if (unit == NULL) {
        return;
    }
    unit->literals_untold = false;
    unit->is_discarded = told == NULL;
    if (told != NULL) {
        unit->literals = *told;
        unit->directory_version = VERSION_ADOPTED; /* the next use compares the stamp */
    }
}

void
sql_each_changed_literals(struct sql_session *session, sql_literals_fn each, void *arg)
{
    if (!session->changes.has_untold_literals) {
        return;
    }
    session->changes.has_untold_literals = false;
    for (struct named *named = NULL;
         (named = names_next(&session->cache.names, named)) != NULL;) {
        const struct sql_prepared *prepared =
            CONTAINER_OF(named, struct named_prepared, named)->prepared;
        struct plan_unit *unit = styled_unit(prepared);
        if (unit != NULL && unit->literals_untold) {
            struct buf text = BUF_EMPTY;
            unit->literals_untold = false;
            literals_write(prepared, &text);
            buf_u8(&text, 0);
            each(arg, named->name, (const char *)text.data);
            buf_deinit(&text);
        }
    }
}

void
sql_hear_literals(struct sql_session *session, const char *name, const char *literals)
{
    struct named_prepared *named = prepared__find(session, name);
    struct literal_basis told;
    if (named != NULL) {
        literals_adopt(named->prepared, literals_read(session, literals, &told) ? &told : NULL);
    }
}

void
sql_signature_set_literals(struct buf *signature, const char *literals)
{
    signature->size = signature->size == 0 ? 0 : strcspn((const char *)signature->data, "@");
    buf_append(signature, literals, strlen(literals) + 1);
}
