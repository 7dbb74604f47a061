/* trigger.c: see trigger.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/trigger.h"
#include "base/arena_text.h"
#include "base/release.h"
#include "base/thread.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/key_triggers.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/partition/partition.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/view_keys.h"
#include "sql/catalog/views/view_writer.h"
#include "sql/catalog/views/views.h"
#include "sql/types/array.h"
#include "sql/types/byte_text.h"

#define TRIGGERS_SINCE RELEASE_NUMBER(0, 6, 1)

const char *
trigger_event_name(enum trigger_type event)
{
    return event == TRIGGER_INSERT   ? "INSERT"
           : event == TRIGGER_DELETE ? "DELETE"
           : event == TRIGGER_UPDATE ? "UPDATE"
                                     : "TRUNCATE";
}

const char *
trigger_timing_name(const struct trigger_def *trigger)
{
    return (trigger->type & TRIGGER_INSTEAD) != 0  ? "INSTEAD OF"
           : (trigger->type & TRIGGER_BEFORE) != 0 ? "BEFORE"
                                                   : "AFTER";
}

const struct trigger_def *
trigger_by_name(const struct table_def *table, const char *name)
{
    const struct trigger_def *trigger = table->triggers;
    while (trigger != NULL && strcmp(trigger->name, name) != 0) {
        trigger = trigger->next;
    }
    return trigger;
}

const struct trigger_def *
trigger_by_id(const struct table_def *table, struct object_id id)
{
    const struct trigger_def *trigger = table->triggers;
    while (trigger != NULL && trigger->id.v != id.v) {
        trigger = trigger->next;
    }
    return trigger;
}

const struct trigger_def *
trigger_by_constraint(const struct table_def *table, uint32_t id)
{
    const struct trigger_def *trigger = table->triggers;
    while (trigger != NULL && (!trigger->is_constraint || trigger->constraint.v != id)) {
        trigger = trigger->next;
    }
    return trigger;
}

enum status
trigger_refuse_name(struct sql_context *cx, const char *name, const struct table_def *table)
{
    bool exists = trigger_by_name(table, name) != NULL;
    if (!exists && catalog__names_key_trigger(name)) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "a change of the internal trigger \"%s\" is not supported", name);
        diag_hint(cx->diag, "ALTER TABLE .. DISABLE TRIGGER ALL switches off foreign keys.");
        return STATUS_UNSUPPORTED;
    }
    return diag_fail(cx->diag, STATUS_INVALID,
                     exists ? SQLSTATE_DUPLICATE_OBJECT : SQLSTATE_UNDEFINED_OBJECT,
                     exists ? "trigger \"%s\" for relation \"%s\" already exists"
                            : "trigger \"%s\" for table \"%s\" does not exist",
                     name, table->name);
}

/* ---- reading ---- */

static const char *
text_of(struct arena *arena, const struct value *value)
{
    return value->is_null ? NULL : arena_strndup(arena, value->bytes.data, value->bytes.size);
}

static uint32_t
id_of(const struct value *value)
{
    return value->is_null ? 0 : value->u32;
}

static bool
is_true(const struct value *value)
{
    return !value->is_null && value->b != 0;
}

static struct trigger_def *
read_trigger(struct arena *arena, const struct value *v)
{
    struct trigger_def *trigger = arena_new(arena, struct trigger_def);
    struct array columns = array_open(TYPE_INT2VECTOR, v[COL_RUSTYDB_TRIGGER_TGATTR].bytes);
    unsigned argument_count = (unsigned)v[COL_RUSTYDB_TRIGGER_TGNARGS].i16;
    *trigger = (struct trigger_def){
        .id = {v[COL_RUSTYDB_TRIGGER_OID].u32},
        .table = {v[COL_RUSTYDB_TRIGGER_TGRELID].u32},
        .parent = {id_of(&v[COL_RUSTYDB_TRIGGER_TGPARENTID])},
        .name = text_of(arena, &v[COL_RUSTYDB_TRIGGER_TGNAME]),
        .function = v[COL_RUSTYDB_TRIGGER_TGFOID].u32,
        .type = (unsigned)v[COL_RUSTYDB_TRIGGER_TGTYPE].i16,
        .mode = v[COL_RUSTYDB_TRIGGER_TGENABLED].b,
        .columns = arena_array(arena, uint16_t, columns.count + 1),
        .is_constraint = id_of(&v[COL_RUSTYDB_TRIGGER_TGCONSTRAINT]) != 0,
        .deferrable = is_true(&v[COL_RUSTYDB_TRIGGER_TGDEFERRABLE]),
        .deferred = is_true(&v[COL_RUSTYDB_TRIGGER_TGINITDEFERRED]),
        .constraint = {id_of(&v[COL_RUSTYDB_TRIGGER_TGCONSTRAINT])},
        .from = {id_of(&v[COL_RUSTYDB_TRIGGER_TGCONSTRRELID])},
        .argument_count = argument_count,
        .arguments = arena_array(arena, const char *, argument_count + 1),
        .condition = text_of(arena, &v[COL_RUSTYDB_TRIGGER_TGQUAL]),
        .transitions = {text_of(arena, &v[COL_RUSTYDB_TRIGGER_TGOLDTABLE]),
                        text_of(arena, &v[COL_RUSTYDB_TRIGGER_TGNEWTABLE])},
    };
    for (struct value column; array_next(&columns, &column);) {
        trigger->columns[trigger->column_count++] = (uint16_t)column.i16;
    }
    const char *at = (const char *)arena_copy(arena, v[COL_RUSTYDB_TRIGGER_TGARGS].bytes).data;
    for (unsigned i = 0; i < argument_count; i++, at += strlen(at) + 1) {
        trigger->arguments[i] = at;
    }
    return trigger;
}

static enum status
read_triggers(struct sql_context *cx, uint32_t index, uint32_t key, struct arena *arena,
              struct trigger_def **list_out)
{
    struct catalog_scan scan;
    bool found;
    enum status status;
    *list_out = NULL;
    TRY(catalog__has_table(cx, RUSTYDB_TRIGGER_OID, &found));
    if (!found) {
        return STATUS_OK;
    }
    TRY(catalog__scan(cx, index, &(struct value){.u32 = key}, 1, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        struct trigger_def *trigger = read_trigger(arena, scan.values);
        *list_out = trigger;
        list_out = &trigger->next;
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog__load_triggers(struct sql_context *cx, struct cached_table *table)
{
    return read_triggers(cx, TRIGGER_TABLE_INDEX, table->def.id.v, &table->arena,
                         &table->def.triggers);
}

enum status
catalog_trigger_by_id(struct sql_context *cx, uint32_t id, struct trigger_def **trigger_out)
{
    return read_triggers(cx, TRIGGER_OID_INDEX, id, cx->arena, trigger_out);
}

enum status
catalog_triggers_over(struct sql_context *cx, struct object_id relation, unsigned attribute_no,
                      struct trigger_def **list_out)
{
    struct buf ids = BUF_EMPTY;
    uint32_t last = 0;
    *list_out = NULL;
    enum status status = catalog__readers_of(cx, PG_TRIGGER_OID, relation, attribute_no, &ids);
    for (size_t i = 0; status == STATUS_OK && i < ids.size / sizeof(struct object_id); i++) {
        if (catalog__id_at(&ids, i).v != last) {
            last = catalog__id_at(&ids, i).v;
            status = catalog_trigger_by_id(cx, last, list_out);
            list_out = *list_out != NULL ? &(*list_out)->next : list_out;
        }
    }
    buf_deinit(&ids);
    return status;
}

static struct value
column_list(struct arena *arena, const struct trigger_def *trigger)
{
    struct arena_text text = {0};
    for (unsigned i = 0; i < trigger->column_count; i++) {
        arena_text_add(arena, &text, "%s%u", i == 0 ? "" : " ", trigger->columns[i]);
    }
    return value_array(arena, TYPE_INT2VECTOR, arena_text_get(&text));
}

/* Each argument ends with a zero byte. */
static struct value
argument_list(struct arena *arena, const struct trigger_def *trigger)
{
    struct buf bytes = BUF_EMPTY;
    for (unsigned i = 0; i < trigger->argument_count; i++) {
        buf_append(&bytes, trigger->arguments[i], strlen(trigger->arguments[i]) + 1);
    }
    const struct value list = {.bytes = arena_copy(arena, buf_slice(&bytes))};
    buf_deinit(&bytes);
    return list;
}

static void
add_view_row(struct view_rows *rows, struct sql_context *cx, const struct trigger_def *trigger)
{
    struct value *row = view_rows_add(rows);
    row[COL_PG_TRIGGER_OID] = value_oid(trigger->id.v);
    row[COL_PG_TRIGGER_TGRELID] = value_oid(trigger->table.v);
    row[COL_PG_TRIGGER_TGNAME] = value_text(trigger->name);
    row[COL_PG_TRIGGER_TGFOID] = value_oid(trigger->function);
    row[COL_PG_TRIGGER_TGTYPE] = value_i16((int)trigger->type);
    row[COL_PG_TRIGGER_TGENABLED] = value_char((char)trigger->mode);
    row[COL_PG_TRIGGER_TGNARGS] = value_i16((int)trigger->argument_count);
    row[COL_PG_TRIGGER_TGATTR] = column_list(cx->arena, trigger);
    const struct slice arguments = argument_list(cx->arena, trigger).bytes;
    row[COL_PG_TRIGGER_TGARGS] = (struct value){
        .bytes =
            cx->encoding == DATABASE_UTF8 ? arguments : byte_text_bytes(arguments, cx->arena)};
    row[COL_PG_TRIGGER_TGQUAL] = value_text(trigger->condition);
    row[COL_PG_TRIGGER_TGPARENTID] = value_oid(trigger->parent.v);
    row[COL_PG_TRIGGER_TGCONSTRRELID] = value_oid(trigger->from.v);
    row[COL_PG_TRIGGER_TGCONSTRAINT] = value_oid(trigger->constraint.v);
    row[COL_PG_TRIGGER_TGCONSTRINDID] = value_oid(trigger->index.v);
    row[COL_PG_TRIGGER_TGISINTERNAL] = value_bool(trigger->index.v != 0);
    row[COL_PG_TRIGGER_TGDEFERRABLE] = value_bool(trigger->deferrable);
    row[COL_PG_TRIGGER_TGINITDEFERRED] = value_bool(trigger->deferred);
    row[COL_PG_TRIGGER_TGOLDTABLE] = value_text(trigger->transitions[TRANSITION_OLD]);
    row[COL_PG_TRIGGER_TGNEWTABLE] = value_text(trigger->transitions[TRANSITION_NEW]);
}

/* pg_trigger is no query over rustydb_trigger, because that is missing until finalize. */
enum status
view_triggers_of_users(struct sql_context *cx, const struct value *key, struct view_rows *rows)
{
    struct catalog_scan scan;
    enum status status;
    bool found;
    UNUSED(key);
    TRY(catalog__has_table(cx, RUSTYDB_TRIGGER_OID, &found));
    if (!found) {
        return STATUS_OK;
    }
    TRY(catalog__scan_all(cx, RUSTYDB_TRIGGER_OID, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        add_view_row(rows, cx, read_trigger(cx->arena, scan.values));
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
view_triggers(const struct table_def *table, struct sql_context *cx, struct value **values_out,
              unsigned *row_count_out)
{
    struct view_rows rows;
    struct trigger_def *internal;
    view_rows_init(&rows, table, cx);
    TRY(catalog__key_triggers(cx, &internal));
    unsigned count = 0;
    for (const struct trigger_def *one = internal; one != NULL; one = one->next) {
        count++;
    }
    view_rows_reserve(&rows, count);
    for (; internal != NULL; internal = internal->next) {
        add_view_row(&rows, cx, internal);
    }
    TRY(view_triggers_of_users(cx, NULL, &rows));
    return view_rows_give(&rows, values_out, row_count_out);
}

enum status
view_triggers_by_table(struct sql_context *cx, const struct value *key, struct view_rows *rows)
{
    struct trigger_def *lists[2];
    TRY(catalog__key_triggers_of(cx, (struct object_id){key->u32}, &lists[0]));
    TRY(read_triggers(cx, TRIGGER_TABLE_INDEX, key->u32, cx->arena, &lists[1]));
    for (size_t i = 0; i < ARRAY_SIZE(lists); i++) {
        for (const struct trigger_def *one = lists[i]; one != NULL; one = one->next) {
            add_view_row(rows, cx, one);
        }
    }
    return STATUS_OK;
}

/* ---- writing ---- */

enum status
catalog_require_triggers(struct sql_context *cx, const char *what)
{
    return catalog__require_table(cx, RUSTYDB_TRIGGER_OID, TRIGGERS_SINCE, what);
}

static enum status
delete_rows(struct sql_context *cx, struct object_id id, bool with_needs)
{
    struct value key = value_oid(id.v);
    TRY(catalog__delete_where(cx, TRIGGER_OID_INDEX, &key, 1));
    TRY(with_needs ? catalog__delete_where(cx, DEPEND_OBJECT_INDEX, &key, 1) : STATUS_OK);
    return catalog__finish_change(cx);
}

static enum status
drop_copy(struct sql_context *cx, struct object_id partition, struct object_id parent)
{
    struct trigger_def *one;
    TRY(read_triggers(cx, TRIGGER_TABLE_INDEX, partition.v, cx->arena, &one));
    while (one != NULL && one->parent.v != parent.v) {
        one = one->next;
    }
    return one == NULL ? STATUS_OK : catalog_drop_trigger(cx, one->id);
}

enum status
catalog_drop_trigger(struct sql_context *cx, struct object_id id)
{
    struct trigger_def *trigger;
    struct buf partitions = BUF_EMPTY;
    TRY(thread_check_stack(cx->diag));
    TRY(catalog_trigger_by_id(cx, id.v, &trigger));
    if (trigger == NULL) {
        return STATUS_OK; /* it went with its parent */
    }
    enum status status = catalog_partitions_of(cx, trigger->table, &partitions);
    for (size_t i = 0; status == STATUS_OK && i < partitions.size / sizeof(id); i++) {
        status = drop_copy(cx, catalog__id_at(&partitions, i), id);
    }
    buf_deinit(&partitions);
    TRY(status);
    TRY(catalog__drop_comments(cx, id.v));
    TRY(trigger->is_constraint ? catalog__delete_constraint(cx, trigger->constraint)
                               : STATUS_OK);
    return delete_rows(cx, id, true);
}

enum status
catalog_drop_triggers_from(struct sql_context *cx, struct object_id relation)
{
    struct trigger_def *list;
    TRY(catalog_triggers_over(cx, relation, 0, &list));
    for (const struct trigger_def *one = list; one != NULL; one = one->next) {
        TRY(one->from.v == relation.v
                ? table_lock(cx->txn, one->table, TABLE_LOCK_ACCESS_EXCLUSIVE, LOCK_WAIT,
                             cx->diag)
                : STATUS_OK);
    }
    for (const struct trigger_def *one = list; one != NULL; one = one->next) {
        TRY(one->from.v == relation.v ? catalog_drop_trigger(cx, one->id) : STATUS_OK);
    }
    return STATUS_OK;
}

enum status
catalog_put_trigger(struct sql_context *cx, const struct trigger_def *trigger,
                    const struct buf *needs)
{
    struct object_id id = trigger->id, constraint = trigger->constraint;
    TRY(id.v == 0 ? catalog__part_id(cx, trigger->table, &id)
                  : delete_rows(cx, id, needs != NULL));
    TRY(trigger->is_constraint && constraint.v == 0
            ? catalog__add_trigger_constraint(cx, trigger, &constraint)
            : STATUS_OK);
    const struct value row[] = {
        [COL_RUSTYDB_TRIGGER_OID] = value_oid(id.v),
        [COL_RUSTYDB_TRIGGER_TGRELID] = value_oid(trigger->table.v),
        [COL_RUSTYDB_TRIGGER_TGNAME] = value_text(trigger->name),
        [COL_RUSTYDB_TRIGGER_TGFOID] = value_oid(trigger->function),
        [COL_RUSTYDB_TRIGGER_TGTYPE] = value_i16((int)trigger->type),
        [COL_RUSTYDB_TRIGGER_TGENABLED] = value_char((char)trigger->mode),
        [COL_RUSTYDB_TRIGGER_TGNARGS] = value_i16((int)trigger->argument_count),
        [COL_RUSTYDB_TRIGGER_TGATTR] = column_list(cx->arena, trigger),
        [COL_RUSTYDB_TRIGGER_TGARGS] = argument_list(cx->arena, trigger),
        [COL_RUSTYDB_TRIGGER_TGQUAL] = value_text(trigger->condition),
        [COL_RUSTYDB_TRIGGER_TGPARENTID] = value_oid(trigger->parent.v),
        [COL_RUSTYDB_TRIGGER_TGCONSTRAINT] = value_oid(constraint.v),
        [COL_RUSTYDB_TRIGGER_TGCONSTRRELID] = value_oid(trigger->from.v),
        [COL_RUSTYDB_TRIGGER_TGDEFERRABLE] = value_bool(trigger->deferrable),
        [COL_RUSTYDB_TRIGGER_TGINITDEFERRED] = value_bool(trigger->deferred),
        [COL_RUSTYDB_TRIGGER_TGOLDTABLE] = value_text(trigger->transitions[TRANSITION_OLD]),
        [COL_RUSTYDB_TRIGGER_TGNEWTABLE] = value_text(trigger->transitions[TRANSITION_NEW])};
    TRY(catalog__insert(cx, RUSTYDB_TRIGGER_OID, row));
    TRY(needs == NULL ? STATUS_OK : catalog__add_needs(cx, PG_TRIGGER_OID, id.v, needs));
    TRY(catalog__mark_triggers(cx, trigger->table));
    return catalog__finish_change(cx);
}
