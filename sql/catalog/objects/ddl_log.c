/* ddl_log.c: see ddl_log.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/ddl_log.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/drop_order.h"
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/text/object_identity.h"
#include "sql/func/user_function.h"
#include "storage/txn/snapshot.h"

#include <stdlib.h>

/* An object that goes with another one, without CASCADE. `whole` 0: it never goes alone. */
struct object_part {
    uint32_t id, whole;
};

/* A "normal" dependency of an object, which would hold `needed` without CASCADE. */
struct object_need {
    uint32_t id, needed;
    uint32_t catalog; /* of the object */
    bool is_of_column;
};

void
ddl_log_init(struct ddl_log *log, bool wants_drops)
{
    *log = (struct ddl_log){.wants_drops = wants_drops};
    arena_init(&log->arena);
}

static void
release_entries(struct ddl_log *log)
{
    buf_deinit(&log->written);
    buf_deinit(&log->named);
    buf_deinit(&log->removed);
    buf_deinit(&log->parts);
    buf_deinit(&log->needs);
    catalog_unref(log->before);
}

void
ddl_log_deinit(struct ddl_log *log)
{
    release_entries(log);
    arena_deinit(&log->arena);
}

void
ddl_log_restart(const struct sql_context *cx)
{
    struct ddl_log *log = cx->ddl_log;
    if (log != NULL) {
        release_entries(log);
        *log = (struct ddl_log){.arena = log->arena, .wants_drops = log->wants_drops};
    }
}

void
ddl_log_target(const struct sql_context *cx, struct object_ref ref)
{
    if (cx->ddl_log != NULL && cx->ddl_log->target.class_id == 0) {
        cx->ddl_log->target = (struct object_address){catalog_class_of(ref.kind), ref.id, 0};
    }
}

void
ddl_log_named(const struct sql_context *cx, uint32_t id)
{
    if (cx->ddl_log != NULL) {
        buf_append(&cx->ddl_log->named, &id, sizeof(id));
    }
}

bool
ddl_log_set_cascading(const struct sql_context *cx, bool is_cascading)
{
    const bool was = cx->ddl_log != NULL && cx->ddl_log->is_cascading;
    if (cx->ddl_log != NULL) {
        cx->ddl_log->is_cascading = is_cascading;
    }
    return was;
}

/* ---- from rows to objects ---- */

static uint32_t
class_of_row(uint32_t table_id, const struct value *v)
{
    switch (table_id) {
    case PG_CLASS_OID:
    case PG_CONSTRAINT_OID:
    case PG_ATTRDEF_OID:
    case PG_REWRITE_OID:
    case PG_NAMESPACE_OID:
        return table_id;
    case RUSTYDB_TYPE_OID:
        return CLASS_TYPE;
    case RUSTYDB_TRIGGER_OID:
        return CLASS_TRIGGER;
    case RUSTYDB_POLICY_OID:
        return CLASS_POLICY;
    case RUSTYDB_EXTENSION_OID:
        return CLASS_EXTENSION;
    case RUSTYDB_EVENT_TRIGGER_OID:
        return CLASS_EVENT_TRIGGER;
    case RUSTYDB_COLLATION_OID:
        return CLASS_COLLATION;
    case DEFAULT_ACL_OID:
        return CLASS_DEFAULT_ACL;
    case RUSTYDB_FOREIGN_OID: /* a foreign table is known by its row of pg_class */
        return v[COL_RUSTYDB_FOREIGN_KIND].b == ACL_RELATION
                   ? 0
                   : catalog_class_of(v[COL_RUSTYDB_FOREIGN_KIND].b);
    case RUSTYDB_FUNCTION_OID:
        return v[COL_RUSTYDB_FUNCTION_PROKIND].is_null                 ? CLASS_ROUTINE
               : v[COL_RUSTYDB_FUNCTION_PROKIND].b == ROUTINE_OPERATOR ? CLASS_OPERATOR
               : v[COL_RUSTYDB_FUNCTION_PROKIND].b == ROUTINE_CAST     ? CLASS_CAST
                                                                       : CLASS_ROUTINE;
    default:
        return 0;
    }
}

static void
add_part(struct ddl_log *log, uint32_t id, uint32_t whole)
{
    buf_append(&log->parts, &(struct object_part){id, whole}, sizeof(struct object_part));
}

/* What a removed row says about objects that belong to others. */
static void
add_parts(struct ddl_log *log, uint32_t table_id, const struct value *v)
{
    static const struct {
        uint32_t table;
        unsigned part_no, whole_no;
    } links[] = {
        {PG_INDEX_OID, COL_PG_INDEX_INDEXRELID, COL_PG_INDEX_INDRELID},
        {PG_CONSTRAINT_OID, COL_PG_CONSTRAINT_OID, COL_PG_CONSTRAINT_CONRELID},
        {PG_CONSTRAINT_OID, COL_PG_CONSTRAINT_OID, COL_PG_CONSTRAINT_CONTYPID},
        {PG_CONSTRAINT_OID, COL_PG_CONSTRAINT_OID, COL_PG_CONSTRAINT_CONPARENTID},
        {PG_ATTRDEF_OID, COL_PG_ATTRDEF_OID, COL_PG_ATTRDEF_ADRELID},
        {PG_REWRITE_OID, COL_PG_REWRITE_OID, COL_PG_REWRITE_EV_CLASS},
        {RUSTYDB_TRIGGER_OID, COL_RUSTYDB_TRIGGER_OID, COL_RUSTYDB_TRIGGER_TGRELID},
        {RUSTYDB_TRIGGER_OID, COL_RUSTYDB_TRIGGER_OID, COL_RUSTYDB_TRIGGER_TGPARENTID},
        {RUSTYDB_POLICY_OID, COL_RUSTYDB_POLICY_OID, COL_RUSTYDB_POLICY_POLRELID},
        {DEFAULT_ACL_OID, COL_RUSTYDB_DEFAULT_ACL_OID, COL_RUSTYDB_DEFAULT_ACL_DEFACLNAMESPACE},
        {INHERIT_OID, COL_RUSTYDB_INHERIT_INHRELID, COL_RUSTYDB_INHERIT_INHPARENT},
    };
    for (size_t i = 0; i < ARRAY_SIZE(links); i++) {
        const struct value *whole = links[i].table == table_id ? &v[links[i].whole_no] : NULL;
        if (whole != NULL && !whole->is_null && whole->u32 != 0) {
            add_part(log, v[links[i].part_no].u32, whole->u32);
        }
    }
    if (table_id == PG_CONSTRAINT_OID && v[COL_PG_CONSTRAINT_CONTYPE].b != 'f') {
        add_part(log, v[COL_PG_CONSTRAINT_CONINDID].u32, v[COL_PG_CONSTRAINT_OID].u32);
    } else if (table_id == PG_DEPEND_OID) {
        const bool is_normal = v[COL_RUSTYDB_DEPEND_DEPTYPE].b == 'n';
        if (v[COL_RUSTYDB_DEPEND_CLASSID].u32 == (is_normal ? PG_ATTRDEF_OID : PG_CLASS_OID)) {
            add_part(log, v[COL_RUSTYDB_DEPEND_OBJID].u32, v[COL_RUSTYDB_DEPEND_REFOBJID].u32);
        }
    } else if (table_id == PG_CLASS_OID && v[COL_PG_CLASS_RELKIND].b == RELATION_TOAST) {
        add_part(log, v[COL_PG_CLASS_OID].u32, 0);
    } else if (table_id == PG_CLASS_OID && v[COL_PG_CLASS_RELTOASTRELID].u32 != 0) {
        add_part(log, v[COL_PG_CLASS_RELTOASTRELID].u32, v[COL_PG_CLASS_OID].u32);
    }
}

static void
add_need(struct ddl_log *log, struct object_need need)
{
    buf_append(&log->needs, &need, sizeof(need));
}

/* The types, functions and collations of users in a stored text. */
static void
add_mentions(struct ddl_log *log, struct object_need need, struct slice stored)
{
    static const char *const prefixes[] = {"::" STORED_TYPE_PREFIX, STORED_FUNCTION_PREFIX,
                                           "COLLATE " STORED_TYPE_PREFIX};
    const char *text = arena_strndup(&log->arena, stored.data, stored.size);
    for (size_t i = 0; i < ARRAY_SIZE(prefixes); i++) {
        for (const char *at = text; (at = strstr(at, prefixes[i])) != NULL;) {
            at += strlen(prefixes[i]);
            need.needed = (uint32_t)strtoul(at, NULL, 10);
            add_need(log, need);
        }
    }
}

/* What a removed row says about the objects that its own one needs. Such a row begins with the
 * id of that object, unless it is a dependency. */
static void
add_needs(struct ddl_log *log, uint32_t table_id, const struct value *v)
{
    static const struct {
        uint32_t table;
        unsigned no;
        bool is_text;
    } columns[] = {
        {PG_ATTRDEF_OID, COL_PG_ATTRDEF_ADBIN, true},
        {PG_CONSTRAINT_OID, COL_PG_CONSTRAINT_CONBIN, true},
        {PG_INDEX_OID, COL_PG_INDEX_INDEXPRS, true},
        {PG_INDEX_OID, COL_PG_INDEX_INDPRED, true},
        {PG_REWRITE_OID, COL_PG_REWRITE_EV_QUAL, true},
        {PG_REWRITE_OID, COL_PG_REWRITE_EV_ACTION, true},
        {PG_REWRITE_OID, COL_PG_REWRITE_EV_CLASS, false},
        {RUSTYDB_POLICY_OID, COL_RUSTYDB_POLICY_POLQUAL, true},
        {RUSTYDB_POLICY_OID, COL_RUSTYDB_POLICY_POLWITHCHECK, true},
        {RUSTYDB_TRIGGER_OID, COL_RUSTYDB_TRIGGER_TGFOID, false},
        {RUSTYDB_TRIGGER_OID, COL_RUSTYDB_TRIGGER_TGQUAL, true},
        {RUSTYDB_TYPE_OID, COL_RUSTYDB_TYPE_TYPBASETYPE, false},
        {RUSTYDB_TYPE_OID, COL_RUSTYDB_TYPE_TYPSUBTYPE, false},
    };
    struct object_need need = {.id = v[0].u32, .catalog = table_id};
    for (size_t i = 0; i < ARRAY_SIZE(columns); i++) {
        const struct value *value = columns[i].table == table_id ? &v[columns[i].no] : NULL;
        if (value != NULL && !value->is_null && columns[i].is_text) {
            add_mentions(log, need, value->bytes);
        } else if (value != NULL && !value->is_null) {
            add_need(log, (struct object_need){need.id, value->u32, table_id, false});
        }
    }
    if (table_id == PG_CONSTRAINT_OID && v[COL_PG_CONSTRAINT_CONTYPE].b == 'c') {
        need.needed = v[COL_PG_CONSTRAINT_CONRELID].u32;
    } else if (table_id == PG_CLASS_OID &&
               strchr("rpvmSf", v[COL_PG_CLASS_RELKIND].b) != NULL) {
        need.needed = v[COL_PG_CLASS_RELNAMESPACE].u32;
    } else if (table_id == PG_DEPEND_OID && v[COL_RUSTYDB_DEPEND_DEPTYPE].b == 'n') {
        need = (struct object_need){
            v[COL_RUSTYDB_DEPEND_OBJID].u32, v[COL_RUSTYDB_DEPEND_REFOBJID].u32,
            v[COL_RUSTYDB_DEPEND_CLASSID].u32, v[COL_RUSTYDB_DEPEND_REFOBJSUBID].i32 != 0};
    }
    if (need.needed != 0) {
        add_need(log, need);
    }
}

/* Names the object as it was before the command removed anything, such as the object's table.
 * `column` is that of a default. */
static enum status
add_removed(struct sql_context *cx, struct object_address address, struct object_address column,
            bool is_internal)
{
    struct ddl_log *log = cx->ddl_log;
    const struct snapshot own = txn_snapshot(cx->txn);
    if (log->before == NULL) {
        log->before = catalogs_private(cx->catalog->catalogs, NULL);
        log->command_before = own.command;
    }
    struct sql_context before = *cx;
    before.catalog = log->before;
    before.arena = &log->arena;
    struct event_object one = {.address = address,
                               .is_original = !is_internal && !log->is_cascading,
                               .is_normal = !is_internal && log->is_cascading};
    txn_look_through(cx->txn, (struct snapshot){{MAX(own.csn.v, cx->catalog->ahead_csn.v)},
                                                MIN(log->command_before, own.command)});
    const enum status status =
        address.class_id == CLASS_DEFAULT
            ? catalog_identify_default(&before, column.id, column.column, &one.identity)
            : catalog_identify(&before, address, &one.identity);
    txn_look_through(cx->txn, own);
    if (status == STATUS_OK && one.identity.identity != NULL) {
        buf_append(&log->removed, &one, sizeof(one));
    }
    return status;
}

/* Row types and array types have no rows of their own. */
static enum status
add_removed_row(struct sql_context *cx, struct object_address at, const struct value *v)
{
    struct object_address column = {0}, type = {CLASS_TYPE, at.id, 0},
                          array = {CLASS_TYPE, 0, 0};
    const bool is_composite =
        at.class_id == CLASS_RELATION && catalog__kind_of(v) == RELATION_COMPOSITE;
    if (at.class_id == CLASS_DEFAULT) {
        column.id = v[COL_PG_ATTRDEF_ADRELID].u32;
        column.column = v[COL_PG_ATTRDEF_ADNUM].i16;
    }
    TRY(add_removed(cx, at, column, is_composite));
    if (at.class_id == CLASS_RELATION && catalog__has_row_type(at.id, catalog__kind_of(v))) {
        TRY(add_removed(cx, type, column, !is_composite));
        array.id = row_array_oid(at.id);
    } else if (at.class_id == CLASS_TYPE) {
        array.id = v[COL_RUSTYDB_TYPE_TYPARRAY].u32;
    }
    if (array.id == 0) {
        return STATUS_OK;
    }
    add_part(cx->ddl_log, array.id, at.id);
    return add_removed(cx, array, column, true);
}

static void
add_written(struct ddl_log *log, struct written_object one, const struct value *v)
{
    if (one.address.class_id == CLASS_CONSTRAINT) {
        one.table = v[COL_PG_CONSTRAINT_CONRELID].u32;
        one.is_foreign_key = v[COL_PG_CONSTRAINT_CONTYPE].b == 'f';
    }
    buf_append(&log->written, &one, sizeof(one));
    if (one.address.class_id == CLASS_RELATION && catalog__kind_of(v) == RELATION_COMPOSITE) {
        one.address.class_id = CLASS_TYPE;
        buf_append(&log->written, &one, sizeof(one));
    }
}

enum status
ddl_log_row(struct sql_context *cx, uint32_t table_id, const struct value *v,
            enum row_change change)
{
    struct ddl_log *log = cx->ddl_log;
    if (log == NULL) {
        return STATUS_OK;
    }
    struct written_object one = {.address = {class_of_row(table_id, v), v[0].u32, 0},
                                 .change = change};
    if (table_id == PG_ATTRIBUTE_OID && change == ROW_EDITED) {
        one.address = (struct object_address){CLASS_RELATION, v[COL_PG_ATTRIBUTE_ATTRELID].u32,
                                              v[COL_PG_ATTRIBUTE_ATTNUM].i16};
        buf_append(&log->written, &one, sizeof(one));
        return log->wants_drops && v[COL_PG_ATTRIBUTE_ATTISDROPPED].b != 0
                   ? add_removed(cx, one.address, one.address, false)
                   : STATUS_OK;
    }
    if (change != ROW_REMOVED) {
        if (one.address.class_id != 0) {
            add_written(log, one, v);
        }
        return STATUS_OK;
    }
    if (!log->wants_drops) {
        return STATUS_OK;
    }
    add_parts(log, table_id, v);
    add_needs(log, table_id, v);
    return one.address.class_id == 0 ? STATUS_OK : add_removed_row(cx, one.address, v);
}

/* ---- the dropped objects ---- */

static bool
has_id(const struct buf *sorted, uint32_t id)
{
    return sorted->size > 0 && bsearch(&id, sorted->data, sorted->size / sizeof(id), sizeof(id),
                                       catalog__compare_ids) != NULL;
}

static void
sort_ids(struct buf *ids)
{
    if (ids->size > 0) {
        qsort(ids->data, ids->size / sizeof(uint32_t), sizeof(uint32_t), catalog__compare_ids);
    }
}

/* A row that is written anew, and an object that is made again under its name, are not dropped:
 * ALTER COLUMN TYPE does so with indexes and constraints, and SET DEFAULT with the default. */
static enum status
list_survivors(struct sql_context *cx, const struct ddl_log *log, struct buf *survivors_out)
{
    const struct written_object *all = (const void *)log->written.data;
    for (size_t i = 0; i < log->written.size / sizeof(*all); i++) {
        struct object_identity now = {0};
        TRY(all[i].change == ROW_ADDED ? catalog_identify(cx, all[i].address, &now)
                                       : STATUS_OK);
        if (now.identity != NULL) {
            const struct event_object one = {.address = all[i].address, .identity = now};
            buf_append(survivors_out, &one, sizeof(one));
        }
    }
    return STATUS_OK;
}

static bool
survives(const struct buf *survivors, const struct event_object *removed)
{
    const struct event_object *all = (const void *)survivors->data;
    for (size_t i = 0; i < survivors->size / sizeof(*all); i++) {
        if (all[i].address.class_id == removed->address.class_id &&
            (all[i].address.id == removed->address.id ||
             strcmp(all[i].identity.identity, removed->identity.identity) == 0)) {
            return true;
        }
    }
    return false;
}

/* Of a rule, policy or trigger, which belongs to one relation. The parts are sorted. */
static uint32_t
relation_of(const struct ddl_log *log, uint32_t id)
{
    const struct object_part *part =
        log->parts.size == 0 ? NULL
                             : bsearch(&id, log->parts.data, log->parts.size / sizeof(*part),
                                       sizeof(*part), catalog__compare_ids);
    return part == NULL ? 0 : part->whole;
}

/* The objects that need one of `wholes`. Types are listed apart, because a row type has the id
 * of its relation. A view needs what its rule does. A policy or trigger is stored as needing
 * its own table, but only needs the columns that it reads. */
static void
list_needing(struct ddl_log *log, const struct buf *wholes, struct buf *needing_out,
             struct buf *types_out)
{
    const struct object_need *needs = (const void *)log->needs.data;
    if (log->parts.size > 0) {
        qsort(log->parts.data, log->parts.size / sizeof(struct object_part),
              sizeof(struct object_part), catalog__compare_ids);
    }
    for (size_t i = 0; i < log->needs.size / sizeof(*needs); i++) {
        const struct object_need *need = &needs[i];
        const uint32_t relation = relation_of(log, need->id);
        const bool is_attached =
            need->catalog == CLASS_POLICY || need->catalog == CLASS_TRIGGER;
        if (!has_id(wholes, need->needed) ||
            (is_attached && need->needed == relation && !need->is_of_column)) {
            continue;
        }
        buf_append(need->catalog == RUSTYDB_TYPE_OID ? types_out : needing_out, &need->id,
                   sizeof(uint32_t));
        if (need->catalog == PG_REWRITE_OID && need->needed != relation) {
            buf_append(needing_out, &relation, sizeof(relation));
        }
    }
    sort_ids(needing_out);
    sort_ids(types_out);
}

/* A part of what is dropped, or of a table that loses a column, goes automatically. */
static void
mark_origins(struct ddl_log *log, struct event_objects objects)
{
    struct buf wholes = BUF_EMPTY, automatic = BUF_EMPTY, needing = BUF_EMPTY,
               types = BUF_EMPTY;
    const struct object_part *parts = (const void *)log->parts.data;
    for (size_t i = 0; i < objects.count; i++) {
        buf_append(&wholes, &objects.items[i].address.id, sizeof(uint32_t));
    }
    sort_ids(&wholes);
    for (size_t i = 0; i < log->parts.size / sizeof(*parts); i++) {
        if (parts[i].whole == 0 || has_id(&wholes, parts[i].whole)) {
            buf_append(&automatic, &parts[i].id, sizeof(uint32_t));
        }
    }
    sort_ids(&automatic);
    list_needing(log, &wholes, &needing, &types);
    sort_ids(&log->named);
    for (struct event_object *one = objects.items; one < objects.items + objects.count; one++) {
        if (one->is_normal && one->address.column == 0 &&
            has_id(&log->named, one->address.id)) {
            one->is_original = true;
            one->is_normal = false;
        } else if (one->address.column == 0 && has_id(&automatic, one->address.id)) {
            one->is_original = false;
            one->is_normal = false;
        }
        one->is_normal |=
            one->address.column == 0 &&
            has_id(one->address.class_id == CLASS_TYPE ? &types : &needing, one->address.id);
    }
    buf_deinit(&wholes);
    buf_deinit(&automatic);
    buf_deinit(&needing);
    buf_deinit(&types);
}

static enum status
put_in_order(struct sql_context *cx, struct ddl_log *log, struct event_objects objects)
{
    const struct object_part *parts = (const void *)log->parts.data;
    const struct object_need *needs = (const void *)log->needs.data;
    const size_t part_count = log->parts.size / sizeof(*parts),
                 count = part_count + log->needs.size / sizeof(*needs);
    struct drop_link *links = arena_array(&log->arena, struct drop_link, count + 1);
    for (size_t i = 0; i < count; i++) {
        links[i] = i < part_count ? (struct drop_link){parts[i].id, parts[i].whole, true}
                                  : (struct drop_link){needs[i - part_count].id,
                                                       needs[i - part_count].needed, false};
    }
    return drop_order_sort(objects, links, count, &log->arena, cx->diag);
}

enum status
ddl_log_dropped(struct sql_context *cx, struct ddl_log *log, struct event_objects *out)
{
    struct buf survivors = BUF_EMPTY;
    struct event_object *all = (void *)log->removed.data;
    const size_t count = log->removed.size / sizeof(*all);
    *out = (struct event_objects){0, all};
    enum status status = count == 0 ? STATUS_OK : list_survivors(cx, log, &survivors);
    for (size_t i = 0; status == STATUS_OK && i < count; i++) {
        if (!survives(&survivors, &all[i])) {
            all[out->count++] = all[i];
        }
    }
    buf_deinit(&survivors);
    if (status == STATUS_OK && out->count > 0) {
        mark_origins(log, *out);
        status = put_in_order(cx, log, *out);
    }
    return status;
}
