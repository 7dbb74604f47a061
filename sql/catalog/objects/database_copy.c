/* database_copy.c: copies the definitions of a template, row by row.
 *
 * Ids are unique in the cluster, so each object of the copy gets a new one; only SCHEMA_PUBLIC
 * stays. They are drawn in the order of the old ones, because the age of an object matters. An
 * id is replaced wherever a row has it: in a column of type oid, in an array of them, in a
 * stored text, and in a value of a user's type: a literal, a bound, a default or a statistic.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/copied_ids.h"
#include "sql/catalog/objects/database.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/partition/partition_rows.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/func/system/label_numbers.h"
#include "sql/types/array.h"

#include <ctype.h>
#include <stdlib.h>

struct copying {
    struct sql_context *from, *to;
    struct buf rows; /* struct source_row */
    struct copied_ids *ids;
    uint32_t tablespace; /* of the copy */
};

struct source_row {
    const struct table_def *table;
    struct value *values;
};

/* The columns that hold stored expressions or queries. */
static const char *const stored_columns[] = {
    "adbin",   "conbin",       "indexprs",  "indpred",       "ev_action",      "ev_qual",
    "polqual", "polwithcheck", "partexprs", "typdefaultbin", "proargdefaults", "tgqual"};

/* ---- stored texts ---- */

/* Appends the text, with a new id for each number in it. */
static void
put_renumbered(const struct copying *c, const char *at, const char *end, struct buf *out)
{
    while (at < end) {
        if (isdigit((unsigned char)*at)) {
            char *behind;
            buf_printf(out, "%u", copied_id(c->ids, (uint32_t)strtoul(at, &behind, 10)));
            at = behind;
        } else {
            buf_append(out, at++, 1);
        }
    }
}

/* Behind the literal or the name that begins with the quote at `at`. */
static const char *
quoted_end(const char *at)
{
    const char *end = at;
    do {
        end = strchr(end + 1, *at);
        end = end != NULL ? end + 1 : at + strlen(at);
    } while (*end == *at);
    return end;
}

static bool
begins_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* Does the literal between these two stand for `tableoid`? */
static bool
is_tableoid(const struct buf *before, const char *after)
{
    const size_t size = strlen(STORED_TABLEOID_BEFORE);
    return begins_with(after, STORED_TABLEOID_AFTER) && before->size >= size &&
           memcmp(before->data + before->size - size, STORED_TABLEOID_BEFORE, size) == 0;
}

/* Appends the literal between the quotes at `at` and before `end`. That of a user's type is the
 * bytes of its value in hexadecimal digits. */
static enum status
put_literal(const struct copying *c, const char *at, const char *end, struct buf *out)
{
    static const char cast[] = "::" STORED_TYPE_PREFIX;
    const struct type *type = NULL;
    if (begins_with(end, "::reg") || is_tableoid(out, end)) {
        put_renumbered(c, at, end, out);
        return STATUS_OK;
    }
    if (begins_with(end, cast)) {
        TRY(catalog_type_by_oid(c->from, (uint32_t)strtoul(end + strlen(cast), NULL, 10),
                                &type));
    }
    if (type == NULL || !copied_type_holds_ids(type)) {
        buf_append(out, at, (size_t)(end - at));
        return STATUS_OK;
    }
    const size_t size = (size_t)(end - at - 2) / 2;
    uint8_t *old = arena_alloc(c->to->arena, size + 1);
    for (size_t i = 0; i < size; i++) {
        old[i] = (uint8_t)(hex_digit((uint8_t)at[2 * i + 1]) * 16 +
                           hex_digit((uint8_t)at[2 * i + 2]));
    }
    struct slice bytes = slice_make(old, size);
    TRY(copied_bytes_renumber(c->from, c->ids, type, c->to->arena, &bytes));
    buf_append_text(out, "'");
    for (size_t i = 0; i < bytes.size; i++) {
        buf_printf(out, "%02x", bytes.data[i]);
    }
    buf_append_text(out, "'");
    return STATUS_OK;
}

static enum status
put_stored_text(const struct copying *c, const char *at, struct buf *out)
{
    for (const char *end; *at != '\0'; at = end) {
        if (begins_with(at, STORED_TYPE_PREFIX) || begins_with(at, STORED_FUNCTION_PREFIX)) {
            end = quoted_end(strchr(at, '.') + 1);
            put_renumbered(c, at, end, out);
        } else if (*at == '\'') {
            end = quoted_end(at);
            TRY(put_literal(c, at, end, out));
        } else {
            end = *at == '"' ? quoted_end(at) : at + strcspn(at, "'\"");
            buf_append(out, at, (size_t)(end - at));
        }
    }
    return STATUS_OK;
}

static enum status
renumber_text(const struct copying *c, struct slice *text_io)
{
    const char *text = arena_strndup(c->to->arena, text_io->data, text_io->size);
    struct buf out = BUF_EMPTY;
    const enum status status = put_stored_text(c, text, &out);
    *text_io = arena_copy(c->to->arena, buf_slice(&out));
    buf_deinit(&out);
    return status;
}

/* ---- values of users' columns ---- */

/* The words behind the brace of a bound stay. */
static enum status
renumber_bound(const struct copying *c, struct object_id table, struct slice *text_io)
{
    struct arena *arena = c->to->arena;
    const struct table_def *parent;
    struct object_id parent_id;
    TRY(catalog__parent_of(c->from, table, &parent_id));
    TRY(catalog_table_by_id(c->from, parent_id, &parent));
    const struct partitioning *p = parent->partitioning;
    struct partition partition = p->partitions[partition_no(p, table)];
    struct bound_value *values =
        arena_array(arena, struct bound_value, partition.bound.count + 1);
    for (unsigned i = 0; i < partition.bound.count; i++) {
        values[i] = partition.bound.values[i];
        TRY(values[i].infinity != 0
                ? STATUS_OK
                : copied_value_renumber(c->from, c->ids, p->keys[i % p->key_count].type, arena,
                                        &values[i].value));
    }
    partition.table.v = copied_id(c->ids, table.v);
    partition.bound.values = values;
    const char *marks = strchr(arena_strndup(arena, text_io->data, text_io->size), '}') + 1;
    *text_io = slice_from_text(
        arena_printf(arena, "%s%s", catalog__bound_text(arena, p, &partition), marks));
    return STATUS_OK;
}

/* A dropped column has no type any more. */
static enum status
renumber_missing(const struct copying *c, const struct value *old, struct value *v)
{
    struct slice missing = catalog__read_missing(c->to->arena, old);
    const struct type *type = NULL;
    TRY(missing.data == NULL
            ? STATUS_OK
            : catalog_type_by_oid(c->from, old[COL_PG_ATTRIBUTE_ATTTYPID].u32, &type));
    if (type != NULL && copied_type_holds_ids(type)) {
        TRY(copied_bytes_renumber(c->from, c->ids, type, c->to->arena, &missing));
        catalog__write_missing(c->to->arena, missing, v);
    }
    return STATUS_OK;
}

/* A text that cannot be read any more stays: an enum may have lost a label. A NULL in front
 * says that the texts have numbers for labels (statistics.c). */
static struct slice
renumbered_samples(const struct copying *c, const struct type *type, struct slice texts)
{
    struct arena *arena = c->to->arena;
    struct array array = array_open(TYPE_TEXT_ARRAY, texts);
    struct array_builder builder;
    struct buf shown = BUF_EMPTY;
    struct diag ignored = {0};
    struct sql_context quiet = *c->from;
    quiet.diag = &ignored;
    array_begin(&builder, TYPE_TEXT);
    for (struct value text, value; array_next(&array, &text);) {
        if (text.is_null) {
            type = type_with_numbers(type, arena);
        } else if (value_from_text(type, -1, arena_copy(arena, text.bytes), arena, &value,
                                   &ignored) == STATUS_OK &&
                   copied_value_rename(&quiet, c->ids, type, arena, &value) == STATUS_OK) {
            buf_clear(&shown);
            value_to_text(type, &value, &shown);
            text.bytes = buf_slice(&shown);
        }
        array_add(&builder, &text);
    }
    buf_deinit(&shown);
    return array_finish(&builder, arena);
}

static enum status
renumber_statistic(const struct copying *c, const struct value *old, struct value *v)
{
    const struct table_def *table;
    const unsigned no = (unsigned)old[COL_PG_STATISTIC_STAATTNUM].i16 - 1;
    TRY(catalog_find_table_by_id(
        c->from, (struct object_id){old[COL_PG_STATISTIC_STARELID].u32}, &table));
    if (table == NULL || no >= table->column_count || table->columns[no].dropped ||
        !copied_type_names_objects(table->columns[no].type)) {
        return STATUS_OK;
    }
    for (unsigned i = COL_PG_STATISTIC_STAVALUES1; i <= COL_PG_STATISTIC_STAVALUES5; i++) {
        if (!v[i].is_null) {
            v[i].bytes = renumbered_samples(c, table->columns[no].type, v[i].bytes);
        }
    }
    return STATUS_OK;
}

/* ---- rows ---- */

/* `type` is oid or the text of a stored expression, or an array of these. */
static enum status
renumber_value(const struct copying *c, const struct type *type, struct value *value)
{
    if (value->is_null) {
        return STATUS_OK;
    }
    if (type == TYPE_OID) {
        value->u32 = copied_id(c->ids, value->u32);
        return STATUS_OK;
    }
    if (type == TYPE_TEXT) {
        return renumber_text(c, &value->bytes);
    }
    struct array array = array_open(type, value->bytes);
    struct array_builder builder;
    enum status status = STATUS_OK;
    array_begin(&builder, array.element);
    for (struct value one; status == STATUS_OK && array_next(&array, &one);) {
        status = renumber_value(c, array.element, &one);
        array_add(&builder, &one);
    }
    value->bytes = array_finish_shaped(&builder, &array.shape, c->to->arena);
    return status;
}

static bool
has_ids(const struct column_def *column)
{
    bool has = column->type == TYPE_OID || column->type == TYPE_OID_ARRAY ||
               column->type == TYPE_OIDVECTOR;
    for (size_t i = 0; !has && column->type->length < 0 && i < ARRAY_SIZE(stored_columns);
         i++) {
        has = strcmp(column->name, stored_columns[i]) == 0;
    }
    return has;
}

/* reldisabledkeys is no id of an object but a limit to them. */
static enum status
renumber_class_row(const struct copying *c, const struct value *old, struct value *v)
{
    const struct value limit = old[COL_PG_CLASS_RELDISABLEDKEYS];
    v[COL_PG_CLASS_RELDISABLEDKEYS] =
        limit.is_null ? limit : value_oid(copied_id_limit(c->ids, limit.u32));
    if (tablespace_of_class(v[COL_PG_CLASS_RELTABLESPACE].u32, c->tablespace) ==
        c->tablespace) {
        v[COL_PG_CLASS_RELTABLESPACE] = value_oid(0);
    }
    return v[COL_PG_CLASS_RELPARTBOUND].is_null
               ? STATUS_OK
               : renumber_bound(c, (struct object_id){old[COL_PG_CLASS_OID].u32},
                                &v[COL_PG_CLASS_RELPARTBOUND].bytes);
}

/* A type that is no domain has no default. Its column has the labels of an enum, or the name of
 * a model with the ids of functions behind it (struct type_row in type.c). */
static struct value
renumbered_code(const struct copying *c, struct value code)
{
    const char *text =
        code.is_null ? "" : arena_strndup(c->to->arena, code.bytes.data, code.bytes.size);
    const char *ids = text[0] == '{' ? NULL : strchr(text, ':');
    if (ids != NULL) {
        struct buf out = BUF_EMPTY;
        buf_append(&out, text, (size_t)(ids - text));
        put_renumbered(c, ids, ids + strlen(ids), &out);
        code.bytes = arena_copy(c->to->arena, buf_slice(&out));
        buf_deinit(&out);
    }
    return code;
}

/* Its row has the id of the database, and the OID of the object, which stays (comment.c). */
static bool
is_large_comment(const struct table_def *table, const struct value *v)
{
    return table->id.v == RUSTYDB_COMMENT_OID &&
           v[COL_RUSTYDB_COMMENT_CLASSOID].u32 == COMMENT_ON_LARGE_OBJECT;
}

static enum status
write_row(const struct copying *c, const struct source_row *row, struct buf *relations)
{
    const struct table_def *table = row->table;
    const struct value *old = row->values;
    struct value v[CATALOG_COLUMNS_MAX] = {0};
    TRY(txn_check(c->to->txn, c->to->diag));
    for (unsigned i = 0; i < table->column_count; i++) {
        v[i] = old[i];
        TRY(has_ids(&table->columns[i]) ? renumber_value(c, table->columns[i].type, &v[i])
                                        : STATUS_OK);
    }
    if (table->id.v == PG_NAMESPACE_OID) {
        v[COL_PG_NAMESPACE_NSPDATABASE] = value_oid(c->to->database_id);
    } else if (is_large_comment(table, old)) {
        v[COL_RUSTYDB_COMMENT_OBJOID] = value_oid(c->to->database_id);
    } else if (table->id.v == RUSTYDB_FUNCTION_OID) {
        TRY(catalog__body_form(old) != BODY_QUOTED
                ? renumber_value(c, TYPE_TEXT, &v[COL_RUSTYDB_FUNCTION_PROSRC])
                : STATUS_OK);
    } else if (table->id.v == RUSTYDB_TYPE_OID && old[COL_RUSTYDB_TYPE_TYPBASETYPE].u32 == 0) {
        v[COL_RUSTYDB_TYPE_TYPDEFAULTBIN] =
            renumbered_code(c, old[COL_RUSTYDB_TYPE_TYPDEFAULTBIN]);
    } else if (table->id.v == PG_ATTRIBUTE_OID) {
        TRY(renumber_missing(c, old, v));
    } else if (table->id.v == PG_STATISTIC_OID) {
        TRY(renumber_statistic(c, old, v));
    } else if (table->id.v == PG_CLASS_OID) {
        const struct copied_relation relation = {{old[0].u32}, {v[0].u32}};
        TRY(renumber_class_row(c, old, v));
        buf_append(relations, &relation, catalog__has_storage(old) ? sizeof(relation) : 0);
    }
    return catalog__insert_unheld(c->to, table, v);
}

/* Statistics of built-in objects stay with the database `postgres`. The ACL of a system schema
 * may belong elsewhere in the copy, so catalog__copy_system_acls() writes it. */
static bool
is_copied(const struct copying *c, const struct catalog_scan *scan)
{
    uint32_t id = scan->values[0].u32, table = scan->table->id.v;
    return catalog__scan_database(scan) == c->from->database_id &&
           (table != PG_STATISTIC_OID || id >= CATALOG_OBJECT_ID_END) &&
           (table != RUSTYDB_ACL_OID || scan->values[COL_RUSTYDB_ACL_KIND].b != ACL_SCHEMA);
}

static void
note_row(struct copying *c, const struct catalog_scan *scan)
{
    const struct source_row row = {scan->table, catalog__scan_copy(c->from, scan)};
    buf_append(&c->rows, &row, sizeof(row));
    if (strcmp(row.table->columns[0].name, "oid") == 0) {
        copied_ids_note(c->ids, row.values[0].u32);
    }
    if (row.table->id.v == RUSTYDB_TYPE_OID) {
        copied_ids_note(c->ids, row.values[COL_RUSTYDB_TYPE_TYPARRAY].u32);
    }
}

static enum status
read_rows(struct copying *c, uint32_t table)
{
    struct catalog_scan scan;
    bool found;
    enum status status;
    TRY(catalog__scan_all(c->from, table, &scan));
    while ((status = catalog__scan_next(c->from, &scan, &found)) == STATUS_OK && found) {
        if (is_copied(c, &scan)) {
            note_row(c, &scan);
        }
    }
    catalog__scan_close(&scan);
    return status;
}

/* Large objects keep their OIDs, which the rows of users hold. They may not fit into memory, so
 * each row is written as it is read, and the scan does not see the new ones. */
static enum status
copy_as_they_are(struct copying *c, uint32_t table)
{
    struct catalog_scan scan;
    struct arena_mark mark = arena_mark(c->from->arena);
    bool found = true;
    enum status status = STATUS_OK;
    TRY(catalog__scan_all(c->from, table, &scan));
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(c->from, &scan, &found);
        if (status == STATUS_OK && found) {
            status =
                catalog__insert_unheld(c->to, scan.table, catalog__scan_copy(c->to, &scan));
        }
        status = status == STATUS_OK ? txn_check(c->to->txn, c->to->diag) : status;
        arena_rewind(c->from->arena, mark);
    }
    catalog__scan_close(&scan);
    return status;
}

static enum status
copy_rows(struct copying *c, struct buf *relations)
{
    unsigned count;
    const uint32_t *tables = catalog_database_tables(&count);
    for (unsigned i = 0; i < count; i++) {
        bool is_large = tables[i] == LARGE_OBJECT_OID || tables[i] == PG_LARGEOBJECT_OID;
        TRY(is_large ? copy_as_they_are(c, tables[i]) : read_rows(c, tables[i]));
    }
    TRY(copied_ids_draw(c->to, c->ids));
    const struct source_row *rows = (const void *)c->rows.data;
    for (size_t i = 0; i < c->rows.size / sizeof(*rows); i++) {
        TRY(write_row(c, &rows[i], relations));
    }
    TRY(catalog__copy_system_acls(c->from, c->to));
    return catalog__finish_change(c->to);
}

enum status
catalog_copy_definitions(struct sql_context *from, struct sql_context *to,
                         struct buf *relations, struct copied_ids *ids)
{
    struct copying c = {.from = from, .to = to, .ids = ids};
    TRY(catalog_database_tablespace(to, &c.tablespace));
    enum status status = copy_rows(&c, relations);
    buf_deinit(&c.rows);
    return status;
}
