/* database_copy.c: copies the definitions of a template, row by row.
 *
 * Ids are unique in the cluster, so each object of the copy gets a new one; only SCHEMA_PUBLIC
 * stays. They are drawn in the order of the old ones, because the age of an object matters. An
 * id is replaced wherever a row has it: in a column of type oid, in an array of them, and in a
 * stored text.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/database.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/objects/tablespaces.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/types/array.h"
#include "sql/types/record.h"

#include <ctype.h>
#include <stdlib.h>

struct copying {
    struct sql_context *from, *to;
    struct buf rows;    /* struct source_row */
    struct buf old_ids; /* uint32_t, sorted */
    uint32_t *new_ids;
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

/* A value of a composite type has the oid of each field's type. */
static bool
holds_ids(const struct type *type)
{
    bool holds = (type->ops->names != NAMES_NONE && type->ops->names != NAMES_ROLE) ||
                 (type->base != NULL && holds_ids(type->base)) ||
                 (type->element_type != NULL && holds_ids(type->element_type));
    for (unsigned i = 0; !holds && i < type->field_count; i++) {
        const struct type *field = type->fields[i].type;
        holds = field->oid >= CATALOG_OBJECT_ID_END || holds_ids(field);
    }
    return holds;
}

enum status
catalog_check_copyable(struct sql_context *cx, const struct type *type)
{
    if (!holds_ids(type)) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "a template with values of type %s is not supported", type->sql_name);
    diag_hint(cx->diag, "Copy the database with pg_dump.");
    return STATUS_UNSUPPORTED;
}

bool
catalog_type_holds_oids(const struct type *type)
{
    type = type_without_domain(type);
    bool holds = type == TYPE_OID ||
                 (type_is_array(type) && catalog_type_holds_oids(type->element_type));
    for (unsigned i = 0; !holds && i < type->field_count; i++) {
        holds = catalog_type_holds_oids(type->fields[i].type);
    }
    return holds;
}

/* A large object that was restored from a dump may have the number of another object. It keeps
 * its number in the copy, and is what such a value most likely means. */
static enum status
check_oid(struct sql_context *cx, const struct buf *old_ids, uint32_t oid)
{
    const struct value key = value_oid(oid);
    const uint32_t plain = oid & ~ROW_ARRAY_OID_BIT;
    const size_t count = old_ids->size / sizeof(plain);
    struct catalog_scan scan;
    bool is_large = false;
    if (count == 0 ||
        bsearch(&plain, old_ids->data, count, sizeof(plain), catalog__compare_ids) == NULL) {
        return STATUS_OK;
    }
    TRY(catalog__scan(cx, LARGE_OBJECT_INDEX, &key, 1, &scan));
    const enum status status = catalog__scan_next(cx, &scan, &is_large);
    catalog__scan_close(&scan);
    if (status != STATUS_OK || is_large) {
        return status;
    }
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "a template that stores the OID %u of one of its objects is not supported", oid);
    diag_hint(cx->diag,
              "The object would have another OID in the copy. Store its name, or copy "
              "the database with pg_dump.");
    return STATUS_UNSUPPORTED;
}

enum status
catalog_check_oids(struct sql_context *cx, const struct buf *old_ids, const struct type *type,
                   const struct value *value)
{
    type = type_without_domain(type);
    if (value->is_null || !catalog_type_holds_oids(type)) {
        return STATUS_OK;
    }
    if (type == TYPE_OID) {
        return check_oid(cx, old_ids, value->u32);
    }
    if (type_is_array(type)) {
        struct array array = array_open(type, value->bytes);
        for (struct value one; array_next(&array, &one);) {
            TRY(catalog_check_oids(cx, old_ids, array.element, &one));
        }
        return STATUS_OK;
    }
    struct record record = record_open(type, value->bytes);
    for (struct record_field field; record_next(&record, &field);) {
        TRY(catalog_check_oids(cx, old_ids, field.type, &field.value));
    }
    return STATUS_OK;
}

/* ---- ids ---- */

static size_t
id_count(const struct copying *c)
{
    return c->old_ids.size / sizeof(uint32_t);
}

/* How many of the old ids are not above `id`. */
static size_t
rank_of(const struct copying *c, uint32_t id)
{
    size_t low = 0;
    for (size_t high = id_count(c); low < high;) {
        size_t middle = low + (high - low) / 2;
        if (catalog__id_at(&c->old_ids, middle).v <= id) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* An id that is not the template's stays. */
static uint32_t
new_id(const struct copying *c, uint32_t id)
{
    uint32_t plain = id & ~ROW_ARRAY_OID_BIT;
    size_t rank = rank_of(c, plain);
    return rank > 0 && catalog__id_at(&c->old_ids, rank - 1).v == plain
               ? c->new_ids[rank - 1] | (id & ROW_ARRAY_OID_BIT)
               : id;
}

static void
note_id(struct copying *c, uint32_t id)
{
    if (id >= CATALOG_OBJECT_ID_END) {
        buf_append(&c->old_ids, &id, sizeof(id));
    }
}

static enum status
draw_ids(struct copying *c)
{
    if (id_count(c) > 0) {
        qsort(c->old_ids.data, id_count(c), sizeof(uint32_t), catalog__compare_ids);
    }
    c->new_ids = arena_array(c->to->arena, uint32_t, id_count(c) + 1);
    for (size_t i = 0; i < id_count(c); i++) {
        struct object_id id;
        TRY(object_id_next(c->to->txn, &id, c->to->diag));
        c->new_ids[i] = id.v;
    }
    return STATUS_OK;
}

/* ---- stored texts ---- */

/* Appends the text, with a new id for each number in it. */
static void
put_renumbered(const struct copying *c, const char *at, const char *end, struct buf *out)
{
    while (at < end) {
        if (isdigit((unsigned char)*at)) {
            char *behind;
            buf_printf(out, "%u", new_id(c, (uint32_t)strtoul(at, &behind, 10)));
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

/* `cast` follows a literal. That of a user's type is the bytes of its value. */
static enum status
check_literal(const struct copying *c, const char *cast)
{
    static const char prefix[] = "::\"$\".\"";
    const struct type *type = NULL;
    if (begins_with(cast, prefix)) {
        uint32_t oid = (uint32_t)strtoul(cast + strlen(prefix), NULL, 10);
        TRY(catalog_type_by_oid(c->from, oid, &type));
    }
    return type == NULL ? STATUS_OK : catalog_check_copyable(c->from, type);
}

static enum status
put_stored_text(const struct copying *c, const char *at, struct buf *out)
{
    for (const char *end; *at != '\0'; at = end) {
        bool has_ids = false;
        if (begins_with(at, "\"$\".\"") || begins_with(at, "\"$f\".\"")) {
            end = quoted_end(strchr(at, '.') + 1);
            has_ids = true;
        } else if (*at == '\'') {
            end = quoted_end(at);
            has_ids = begins_with(end, "::reg");
            TRY(check_literal(c, end));
        } else {
            end = *at == '"' ? quoted_end(at) : at + strcspn(at, "'\"");
        }
        if (has_ids) {
            put_renumbered(c, at, end, out);
        } else {
            buf_append(out, at, (size_t)(end - at));
        }
    }
    return STATUS_OK;
}

static enum status
renumber_text(const struct copying *c, bool is_bound, struct slice *text_io)
{
    const char *text = arena_strndup(c->to->arena, text_io->data, text_io->size);
    struct buf out = BUF_EMPTY;
    enum status status = STATUS_OK;
    if (is_bound) { /* its first number is the partition */
        const char *rest = text + strcspn(text, "0123456789");
        rest += strspn(rest, "0123456789");
        put_renumbered(c, text, rest, &out);
        buf_append_text(&out, rest);
    } else {
        status = put_stored_text(c, text, &out);
    }
    *text_io = arena_copy(c->to->arena, buf_slice(&out));
    buf_deinit(&out);
    return status;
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
        value->u32 = new_id(c, value->u32);
        return STATUS_OK;
    }
    if (type == TYPE_TEXT) {
        return renumber_text(c, false, &value->bytes);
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
renumber_class_row(const struct copying *c, struct value old_limit, struct value *v)
{
    size_t rank = old_limit.is_null ? 0 : rank_of(c, old_limit.u32);
    v[COL_PG_CLASS_RELDISABLEDKEYS] = rank > 0 ? value_oid(c->new_ids[rank - 1]) : old_limit;
    if (tablespace_of_class(v[COL_PG_CLASS_RELTABLESPACE].u32, c->tablespace) ==
        c->tablespace) {
        v[COL_PG_CLASS_RELTABLESPACE] = value_oid(0);
    }
    return v[COL_PG_CLASS_RELPARTBOUND].is_null
               ? STATUS_OK
               : renumber_text(c, true, &v[COL_PG_CLASS_RELPARTBOUND].bytes);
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
    } else if (table->id.v == PG_CLASS_OID) {
        const struct copied_relation relation = {{old[0].u32}, {v[0].u32}};
        TRY(renumber_class_row(c, old[COL_PG_CLASS_RELDISABLEDKEYS], v));
        buf_append(relations, &relation, catalog__has_storage(old) ? sizeof(relation) : 0);
    }
    return catalog__insert_unheld(c->to, table, v);
}

/* Statistics of built-in objects stay with the database `postgres`. */
static bool
is_copied(const struct copying *c, const struct catalog_scan *scan)
{
    uint32_t id = scan->values[0].u32, table = scan->table->id.v;
    return catalog__scan_database(scan) == c->from->database_id &&
           (table != PG_STATISTIC_OID || id >= CATALOG_OBJECT_ID_END);
}

/* Only the database `postgres` can have other privileges on these than their first. */
static enum status
check_system_acl(const struct copying *c, const struct catalog_scan *scan)
{
    struct sql_context *cx = c->from;
    const struct value *v = scan->values;
    const uint32_t table = scan->table->id.v;
    if (catalog_is_beside_postgres(cx) || catalog__scan_database(scan) != DATABASE_ALL) {
        return STATUS_OK;
    }
    if ((table == PG_CLASS_OID && !v[COL_PG_CLASS_RELACL].is_null &&
         !slice_equal(
             v[COL_PG_CLASS_RELACL].bytes,
             catalog__system_relation_acl(cx->arena, v[COL_PG_CLASS_OID].u32).bytes)) ||
        (table == PG_NAMESPACE_OID &&
         !slice_equal(v[COL_PG_NAMESPACE_NSPACL].bytes,
                      catalog__system_schema_acl(cx->arena).bytes))) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "a template with changed privileges on a system relation or schema is not "
                  "supported");
        diag_hint(cx->diag, "Use another template.");
        return STATUS_UNSUPPORTED;
    }
    return STATUS_OK;
}

static void
note_row(struct copying *c, const struct catalog_scan *scan)
{
    const struct source_row row = {scan->table, catalog__scan_copy(c->from, scan)};
    buf_append(&c->rows, &row, sizeof(row));
    if (strcmp(row.table->columns[0].name, "oid") == 0) {
        note_id(c, row.values[0].u32);
    }
    if (row.table->id.v == RUSTYDB_TYPE_OID) {
        note_id(c, row.values[COL_RUSTYDB_TYPE_TYPARRAY].u32);
    }
}

static enum status
read_rows(struct copying *c, uint32_t table)
{
    struct catalog_scan scan;
    bool found;
    enum status status;
    TRY(catalog__scan_all(c->from, table, &scan));
    while ((status = catalog__scan_next(c->from, &scan, &found)) == STATUS_OK && found &&
           (status = check_system_acl(c, &scan)) == STATUS_OK) {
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
    TRY(draw_ids(c));
    const struct source_row *rows = (const void *)c->rows.data;
    for (size_t i = 0; i < c->rows.size / sizeof(*rows); i++) {
        TRY(write_row(c, &rows[i], relations));
    }
    return catalog__finish_change(c->to);
}

enum status
catalog_copy_definitions(struct sql_context *from, struct sql_context *to,
                         struct buf *relations, struct buf *old_ids)
{
    struct copying c = {.from = from, .to = to};
    TRY(catalog_database_tablespace(to, &c.tablespace));
    enum status status = copy_rows(&c, relations);
    buf_deinit(&c.rows);
    *old_ids = c.old_ids;
    return status;
}
