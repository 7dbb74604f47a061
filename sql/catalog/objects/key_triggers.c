/* key_triggers.c: see key_triggers.h.
 *
 * The oid of a trigger is FIRST_OID, plus four times the low bits of its key's oid, plus its
 * slot. So it stays the same, fits a client's signed integer, and leads back to the key.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/key_triggers.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"

#include <stdlib.h>

#define FIRST_OID 0x40000000U
#define KEY_BITS 28U
#define NAME_MIDDLE "_ConstraintTrigger_"

/* The first two are triggers of the referenced table. A unique key has only the third. */
enum slot { ACTS_ON_DELETE, ACTS_ON_UPDATE, CHECKS_INSERT, CHECKS_UPDATE, SLOT_COUNT };

/* Functions of named_functions.def. That of an update follows that of an insert or delete. */
enum { RECHECK_OID = 1250, CHECK_OID = 1644 };

static uint32_t
action_function(enum key_action action)
{
    switch (action) {
    case KEY_CASCADE:
        return 1646;
    case KEY_RESTRICT:
        return 1648;
    case KEY_SET_NULL:
        return 1650;
    case KEY_SET_DEFAULT:
        return 1652;
    case KEY_NO_ACTION:
        break;
    }
    return 1654;
}

static uint32_t
trigger_oid(uint32_t key, enum slot slot)
{
    return FIRST_OID + key % (1U << KEY_BITS) * SLOT_COUNT + slot;
}

/* An oid of a trigger always has ten digits. */
static const char *
trigger_name(struct arena *arena, const char *prefix, uint32_t oid)
{
    enum { DIGITS = 10 };
    const size_t start = strlen(prefix);
    char *name = arena_alloc(arena, start + DIGITS + 1);
    memcpy(name, prefix, start + 1);
    name[start + DIGITS] = '\0';
    for (size_t at = start + DIGITS; at > start; oid /= 10) {
        name[--at] = (char)('0' + oid % 10);
    }
    return name;
}

/* In what follows, `key` is a row of pg_constraint. */
static struct trigger_def *
new_trigger(struct arena *arena, const struct value *key, enum slot slot, const char *prefix)
{
    struct trigger_def *trigger = arena_new(arena, struct trigger_def);
    const uint32_t oid = trigger_oid(key[COL_PG_CONSTRAINT_OID].u32, slot);
    *trigger = (struct trigger_def){.id = {oid},
                                    .table = {key[COL_PG_CONSTRAINT_CONRELID].u32},
                                    .name = trigger_name(arena, prefix, oid),
                                    .mode = TRIGGER_ON_ORIGIN,
                                    .is_constraint = true,
                                    .deferrable = key[COL_PG_CONSTRAINT_CONDEFERRABLE].b != 0,
                                    .deferred = key[COL_PG_CONSTRAINT_CONDEFERRED].b != 0,
                                    .constraint = {key[COL_PG_CONSTRAINT_OID].u32},
                                    .from = {key[COL_PG_CONSTRAINT_CONFRELID].u32},
                                    .index = {key[COL_PG_CONSTRAINT_CONINDID].u32}};
    return trigger;
}

static struct trigger_def *
foreign_trigger(struct arena *arena, const struct value *key, enum slot slot)
{
    const bool checks = slot >= CHECKS_INSERT;
    const bool of_update = slot == ACTS_ON_UPDATE || slot == CHECKS_UPDATE;
    struct trigger_def *trigger =
        new_trigger(arena, key, slot, checks ? "RI" NAME_MIDDLE "c_" : "RI" NAME_MIDDLE "a_");
    trigger->type = TRIGGER_ROW | (of_update ? TRIGGER_UPDATE
                                   : checks  ? TRIGGER_INSERT
                                             : TRIGGER_DELETE);
    trigger->function = CHECK_OID + of_update;
    if (!checks) {
        const enum key_action action =
            key[of_update ? COL_PG_CONSTRAINT_CONFUPDTYPE : COL_PG_CONSTRAINT_CONFDELTYPE].b;
        trigger->function = action_function(action) + of_update;
        trigger->deferrable &= action == KEY_NO_ACTION;
        trigger->deferred &= action == KEY_NO_ACTION;
        trigger->from = trigger->table;
        trigger->table.v = key[COL_PG_CONSTRAINT_CONFRELID].u32;
    }
    return trigger;
}

/* table_def.disabled_keys of the table that was read last. Triggers come table by table. */
struct last_table {
    uint32_t id, disabled_keys;
};

static enum status
read_mode(struct sql_context *cx, struct last_table *last, struct trigger_def *trigger)
{
    if (last->id != trigger->table.v) {
        struct relation_brief table;
        TRY(catalog__relation_brief(cx, trigger->table.v, &table));
        *last = (struct last_table){trigger->table.v, table.disabled_keys};
    }
    if (trigger->constraint.v <= last->disabled_keys) {
        trigger->mode = TRIGGER_DISABLED;
    }
    return STATUS_OK;
}

/* A partition's copy of a key only checks, and a key that is derived for a partition of the
 * referenced table only acts. `parent` is the row of the key's parent, or NULL. */
static enum status
make_foreign(struct sql_context *cx, struct last_table *last, const struct value *key,
             const struct value *parent, enum slot slot, struct trigger_def **trigger_out)
{
    if (parent != NULL && (slot < CHECKS_INSERT) != (parent[COL_PG_CONSTRAINT_CONRELID].u32 ==
                                                     key[COL_PG_CONSTRAINT_CONRELID].u32)) {
        return STATUS_OK;
    }
    *trigger_out = foreign_trigger(cx->arena, key, slot);
    TRY(read_mode(cx, last, *trigger_out));
    if (parent != NULL) {
        struct trigger_def *above = foreign_trigger(cx->arena, parent, slot);
        TRY(read_mode(cx, last, above));
        /* pg_dump would switch a trigger that differs from its parent by a name that no other
         * database has. */
        (*trigger_out)->parent.v = above->mode == (*trigger_out)->mode ? above->id.v : 0;
    }
    return STATUS_OK;
}

static bool
has_triggers(const struct value *key)
{
    return key[COL_PG_CONSTRAINT_CONTYPE].b == CONSTRAINT_FOREIGN ||
           key[COL_PG_CONSTRAINT_CONDEFERRABLE].b != 0;
}

/* *trigger_out is NULL if the key has no trigger in that slot. */
static enum status
make_trigger(struct sql_context *cx, struct last_table *last, const struct value *key,
             enum slot slot, struct trigger_def **trigger_out)
{
    const uint8_t kind = key[COL_PG_CONSTRAINT_CONTYPE].b;
    *trigger_out = NULL;
    if (kind == CONSTRAINT_FOREIGN) {
        const struct value *parent_id = &key[COL_PG_CONSTRAINT_CONPARENTID];
        struct value *parent = NULL;
        TRY(parent_id->u32 == 0
                ? STATUS_OK
                : catalog__read_row(cx, CONSTRAINT_ID_INDEX, parent_id, 1, &parent));
        return make_foreign(cx, last, key, parent, slot, trigger_out);
    }
    if ((kind == CONSTRAINT_PRIMARY || kind == CONSTRAINT_UNIQUE) && slot == CHECKS_INSERT &&
        key[COL_PG_CONSTRAINT_CONDEFERRABLE].b != 0) {
        *trigger_out =
            new_trigger(cx->arena, key, slot,
                        kind == CONSTRAINT_PRIMARY ? "PK" NAME_MIDDLE : "Unique" NAME_MIDDLE);
        (*trigger_out)->type = TRIGGER_ROW | TRIGGER_INSERT | TRIGGER_UPDATE;
        (*trigger_out)->function = RECHECK_OID;
    }
    return STATUS_OK;
}

enum status
catalog__key_triggers(struct sql_context *cx, struct trigger_def **list_out)
{
    struct catalog_scan scan;
    bool found = true;
    enum status status = STATUS_OK;
    struct last_table last = {0};
    *list_out = NULL;
    TRY(catalog__scan_all(cx, PG_CONSTRAINT_OID, &scan));
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        const bool has = status == STATUS_OK && found && has_triggers(scan.values);
        for (unsigned slot = 0; status == STATUS_OK && has && slot < SLOT_COUNT; slot++) {
            status = make_trigger(cx, &last, scan.values, slot, list_out);
            list_out = *list_out != NULL ? &(*list_out)->next : list_out;
        }
    }
    catalog__scan_close(&scan);
    return status;
}

/* The id comes first, for catalog__compare_ids(). */
struct listed_key {
    struct object_id id;
    const struct value *row; /* NULL: it has no triggers */
};

static enum status
list_own_keys(struct sql_context *cx, struct object_id table, struct buf *keys)
{
    const struct value id = value_oid(table.v);
    struct catalog_scan scan;
    enum status status;
    bool found;
    TRY(catalog__scan(cx, CONSTRAINT_TABLE_INDEX, &id, 1, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        const struct listed_key key = {
            .id = {scan.values[COL_PG_CONSTRAINT_OID].u32},
            .row = has_triggers(scan.values) ? catalog__scan_copy(cx, &scan) : NULL};
        buf_append(keys, &key, sizeof(key));
    }
    catalog__scan_close(&scan);
    return status;
}

static size_t
sort_keys(struct buf *keys)
{
    const size_t count = keys->size / sizeof(struct listed_key);
    if (count > 1) {
        qsort(keys->data, count, sizeof(struct listed_key), catalog__compare_ids);
    }
    return count;
}

/* Adds the constraints of other tables that depend on `table`, and maybe one twice. */
static enum status
list_referring_keys(struct sql_context *cx, struct object_id table, struct buf *keys)
{
    const size_t own_count = sort_keys(keys);
    struct buf ids = BUF_EMPTY;
    enum status status = catalog__collect_ids(
        cx, DEPEND_REFERENCE_INDEX, table, COL_RUSTYDB_DEPEND_OBJID, PG_CONSTRAINT_OID, &ids);
    for (size_t i = 0; status == STATUS_OK && i < ids.size / sizeof(table); i++) {
        const struct object_id id = catalog__id_at(&ids, i);
        if (own_count == 0 || bsearch(&id, keys->data, own_count, sizeof(struct listed_key),
                                      catalog__compare_ids) == NULL) {
            struct value wanted = value_oid(id.v), *row;
            status = catalog__read_row(cx, CONSTRAINT_ID_INDEX, &wanted, 1, &row);
            buf_append(keys, &(struct listed_key){id, row}, sizeof(struct listed_key));
        }
    }
    buf_deinit(&ids);
    return status;
}

enum status
catalog__key_triggers_of(struct sql_context *cx, struct object_id table,
                         struct trigger_def **list_out)
{
    struct buf list = BUF_EMPTY;
    enum status status = list_own_keys(cx, table, &list);
    status = status == STATUS_OK ? list_referring_keys(cx, table, &list) : status;
    const size_t count = sort_keys(&list);
    const struct listed_key *keys = (const void *)list.data;
    struct last_table last = {0};
    *list_out = NULL;
    for (size_t i = 0; i < count; i++) {
        const struct value *key =
            i > 0 && keys[i].id.v == keys[i - 1].id.v ? NULL : keys[i].row;
        for (unsigned slot = 0; status == STATUS_OK && key != NULL && slot < SLOT_COUNT;
             slot++) {
            const unsigned table_no =
                slot < CHECKS_INSERT ? COL_PG_CONSTRAINT_CONFRELID : COL_PG_CONSTRAINT_CONRELID;
            if (key[table_no].u32 == table.v) {
                status = make_trigger(cx, &last, key, slot, list_out);
                list_out = *list_out != NULL ? &(*list_out)->next : list_out;
            }
        }
    }
    buf_deinit(&list);
    return status;
}

enum status
catalog__triggers_of_key(struct sql_context *cx, uint32_t constraint,
                         struct trigger_def **list_out)
{
    struct value id = value_oid(constraint), *key;
    struct last_table last = {0};
    *list_out = NULL;
    TRY(catalog__read_row(cx, CONSTRAINT_ID_INDEX, &id, 1, &key));
    for (unsigned slot = 0; key != NULL && slot < SLOT_COUNT; slot++) {
        TRY(make_trigger(cx, &last, key, slot, list_out));
        list_out = *list_out != NULL ? &(*list_out)->next : list_out;
    }
    return STATUS_OK;
}

enum status
catalog__find_key_trigger(struct sql_context *cx, uint32_t oid,
                          struct trigger_def **trigger_out)
{
    const uint32_t low_bits = (oid - FIRST_OID) / SLOT_COUNT;
    *trigger_out = NULL;
    if (low_bits >= 1U << KEY_BITS) {
        return STATUS_OK;
    }
    for (uint64_t id = low_bits; id <= UINT32_MAX && *trigger_out == NULL;
         id += 1U << KEY_BITS) {
        struct value wanted = value_oid((uint32_t)id), *key;
        TRY(catalog__read_row(cx, CONSTRAINT_ID_INDEX, &wanted, 1, &key));
        TRY(key == NULL ? STATUS_OK
                        : make_trigger(cx, &(struct last_table){0}, key, oid % SLOT_COUNT,
                                       trigger_out));
    }
    return STATUS_OK;
}

bool
catalog__names_key_trigger(const char *name)
{
    return strstr(name, NAME_MIDDLE) != NULL;
}
