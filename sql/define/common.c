/* common.c: what definitions share: finding and locking tables, making names.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/common.h"
#include "base/thread.h"
#include "sql/bind/relation_kinds.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/conflicts/outdated.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/catalog/views/system_attributes.h"
#include "sql/define/locked_names.h"
#include "sql/define/partition/partition.h"
#include "sql/define/table/table.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/func/value_text.h"
#include "sql/session/notice.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/settings/options.h"
#include "sql/types/byte_text.h"
#include "sql/types/utf8.h"

#include <stdio.h>

#define NAME_BYTES_MAX 63u /* PostgreSQL's NAMEDATALEN - 1 */

static enum status
check_creation(struct sql_session *session, uint32_t schema, int position)
{
    struct sql_context *cx = session_context(session);
    uint32_t rights;
    if (schema_is_temporary(schema)) { /* it could hide a table from the session's own role */
        TRY(session_require_unrestricted(session, "create temporary table"));
    }
    TRY(access_rights(cx, sql_role(cx), (struct object_ref){ACL_DATABASE, cx->database_id, 0},
                      &rights));
    enum status status =
        schema_is_temporary(schema) && (rights & RIGHT_TEMPORARY) == 0
            ? access_deny(cx, "permission denied to create temporary tables in database \"%s\"",
                          cx->database)
            : access_require(cx, ACL_SCHEMA, schema, RIGHT_CREATE);
    if (status != STATUS_OK) {
        diag_position(cx->diag, position);
    }
    return status;
}

enum status
ddl__schema(struct sql_session *session, const struct ast_relation *relation,
            uint32_t *schema_out)
{
    struct sql_context *cx = session_context(session);
    const char *schema = relation->schema;
    if (relation->is_temporary && schema == NULL) {
        *schema_out = temporary_schema(cx);
        return check_creation(session, *schema_out, relation->position);
    }
    TRY(schema == NULL ? search_path_creation(cx, schema_out)
                       : catalog_schema_id(cx, schema, schema_out));
    if (*schema_out == 0) {
        diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_SCHEMA_NAME,
                  schema == NULL ? "no schema has been selected to create in"
                                 : "schema \"%s\" does not exist",
                  schema);
        diag_position(cx->diag, relation->position);
        return STATUS_NOT_FOUND;
    }
    if (relation->is_temporary && !schema_is_temporary(*schema_out)) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                  "cannot create temporary relation in non-temporary schema");
        diag_position(cx->diag, relation->position);
        return STATUS_INVALID;
    }
    TRY(check_creation(session, *schema_out, relation->position));
    if (*schema_out != SCHEMA_PUBLIC && *schema_out < CATALOG_OBJECT_ID_END) {
        struct value id = {.u32 = *schema_out};
        struct buf name = BUF_EMPTY;
        TRY(value_show(cx, TYPE_REGNAMESPACE, &id, &name));
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                  "permission denied to create \"%.*s.%s\"", (int)name.size,
                  (const char *)name.data, relation->name);
        buf_deinit(&name);
        diag_detail(cx->diag, "System catalog modifications are currently disallowed.");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

enum status
ddl__get_owned(struct sql_context *cx, const struct ast_relation *name,
               const struct table_def **table_out)
{
    TRY(catalog_get_table(cx, name->schema, name->name, table_out));
    return access_require(cx, ACL_RELATION, (*table_out)->id.v, RIGHT_OWNER);
}

enum status
ddl__get_maintained(struct sql_context *cx, const struct ast_relation *name,
                    const struct table_def **table_out)
{
    TRY(catalog_get_table(cx, name->schema, name->name, table_out));
    return access_require(cx, ACL_RELATION, (*table_out)->id.v, MAY_MAINTAIN);
}

enum status
ddl_require_newest_catalog(struct sql_session *session)
{
    struct sql_context *cx = session_context(session);
    if (catalog_may_be_outdated(cx)) {
        return diag_fail(
            cx->diag, STATUS_CONFLICT, SQLSTATE_SERIALIZATION_FAILURE,
            "could not serialize access due to a concurrent change of definitions");
    }
    return STATUS_OK;
}

/* New rows go into partitions, but never into tables that inherit. */
static enum status
check_other_table(struct sql_context *cx, struct object_id written, bool only_inserts,
                  uint32_t object)
{
    const struct table_def *changed;
    struct partition_tree tree;
    TRY(catalog_table_by_id(cx, written, &changed));
    TRY((only_inserts ? catalog_partition_tree : catalog_tree_below)(cx, changed, &tree));
    for (unsigned i = 0; i < tree.count; i++) {
        if (tree.tables[i]->id.v == object) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_IN_USE,
                             "cannot change the definition of \"%s\" because it is being used "
                             "by active queries in this session",
                             tree.tables[i]->name);
        }
    }
    return STATUS_OK;
}

static enum status
check_other_tables(struct sql_context *cx, const struct query *query, uint32_t object)
{
    for (unsigned i = 0; i < query->with_count; i++) {
        TRY(check_other_tables(cx, query->with[i]->query, object));
    }
    for (unsigned i = 0; query->steps != NULL && i < query->steps->count; i++) {
        TRY(check_other_tables(cx, query->steps->queries[i], object));
    }
    return query->table == NULL
               ? STATUS_OK
               : check_other_table(cx, query->table->id, query->kind == QUERY_INSERT, object);
}

/* A statement that called a function goes on writing by the definitions that it began with. Its
 * rows would escape a constraint that the function adds. */
enum status
ddl_check_not_being_changed(struct sql_session *session, uint32_t object)
{
    struct sql_context *cx = session_context(session);
    for (const struct held_tables *held = runs_innermost_held(session); held != NULL;
         held = held->outer) {
        for (unsigned i = 0; held->take_rows && i < held->count; i++) {
            TRY(check_other_table(cx, held->ids[i], true, object));
        }
    }
    for (const struct run *run = NULL; (run = run_next_open(session, run)) != NULL;) {
        TRY(check_other_tables(cx, run->unit->query, object));
    }
    return STATUS_OK;
}

enum status
ddl_lock_object(struct sql_session *session, uint32_t object, enum table_lock_mode mode)
{
    struct sql_context *cx = session_context(session);
    if (routine_is_running(session) && mode >= TABLE_LOCK_SHARE) {
        TRY(ddl_check_not_being_changed(session, object));
    }
    TRY(table_lock(cx->txn, (struct object_id){catalog_cluster_wide_id(cx, object)}, mode,
                   LOCK_WAIT, cx->diag));
    TRY(session_refresh_latest(session, cx->diag));
    if (mode != TABLE_LOCK_ROW_EXCLUSIVE) { /* that is COPY, which only writes rows */
        TRY(catalog_refuse_outdated(cx, object));
    }
    return session_is_repeatable_read(session) && mode >= TABLE_LOCK_EXCLUSIVE
               ? references_check_seen(cx, (struct object_id){object})
               : STATUS_OK;
}

/* Locks and looks again: the definition may have changed while we waited. */
enum status
ddl__lock_alone(struct sql_session *session, struct object_id table, enum table_lock_mode mode)
{
    struct sql_context *cx = session_context(session);
    TRY(table_lock(cx->txn, table, mode, LOCK_WAIT, cx->diag));
    if (session_is_repeatable_read(session) &&
        session_has_snapshot(session)) { /* it looks with what it has */
        const struct table_def *seen = NULL;
        TRY(catalog_table_by_id(cx, table, &seen));
        TRY(catalog_check_unchanged(cx, seen));
    }
    return ddl_lock_object(session, table.v, mode);
}

enum status
ddl__lock_tree(struct sql_session *session, struct object_id id, enum table_lock_mode mode)
{
    struct sql_context *cx = session_context(session);
    struct buf partitions = BUF_EMPTY;
    TRY(thread_check_stack(cx->diag));
    TRY(ddl__lock_alone(session, id, mode));
    enum status status = catalog_partitions_of(cx, id, &partitions);
    for (size_t at = 0; status == STATUS_OK && at < partitions.size; at += sizeof(id)) {
        status =
            ddl__lock_tree(session, (struct object_id){get_u32(partitions.data + at)}, mode);
    }
    buf_deinit(&partitions);
    return status;
}

enum status
ddl_lock(struct sql_session *session, struct object_id id, enum table_lock_mode mode)
{
    return (mode < TABLE_LOCK_SHARE ? ddl__lock_alone : ddl__lock_tree)(session, id, mode);
}

static enum status
refuse_in_use(struct diag *diag, const char *verb, const char *name)
{
    return diag_fail(
        diag, STATUS_INVALID, SQLSTATE_OBJECT_IN_USE,
        "cannot %s \"%s\" because it is being used by active queries in this session", verb,
        name);
}

enum status
ddl__check_index_idle(struct sql_session *session, const struct index_def *index,
                      const char *verb)
{
    return runs_release_index(session, index->id)
               ? STATUS_OK
               : refuse_in_use(session_context(session)->diag, verb, index->name);
}

static enum status
check_released(struct sql_session *session, const struct table_def *table, const char *verb,
               bool (*release)(struct sql_session *session, struct object_id table))
{
    bool is_held;
    TRY(runs_hold_table(session, table, &is_held));
    if (is_held || !release(session, table->id)) {
        return refuse_in_use(session_context(session)->diag, verb, table->name);
    }
    return foreign_keys_check_idle(session, table, verb);
}

enum status
ddl__check_idle(struct sql_session *session, const struct table_def *table, const char *verb)
{
    return check_released(session, table, verb, runs_release_table);
}

enum status
ddl__check_unwritten(struct sql_session *session, const struct table_def *table,
                     const char *verb)
{
    return check_released(session, table, verb, runs_release_writes);
}

enum status
ddl_find_table(struct sql_session *session, const struct ast_relation *relation,
               const char *verb, const struct table_def **table_out)
{
    struct sql_context *cx = session_context(session);
    const struct index_def *index = NULL;
    TRY(catalog_find_table(cx, relation->schema, relation->name, table_out));
    if (*table_out == NULL) {
        TRY(catalog_find_index(cx, relation->schema, relation->name, table_out, &index));
    }
    if (index != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "\"%s\" is an index", index->name);
    }
    TRY(catalog_get_table(cx, relation->schema, relation->name, table_out));
    TRY(access_require(cx, ACL_RELATION, (*table_out)->id.v,
                       strcmp(verb, "TRUNCATE") == 0 ? RIGHT_TRUNCATE : RIGHT_OWNER));
    if ((*table_out)->id.v < CATALOG_OBJECT_ID_END) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                         "permission denied: \"%s\" is a system catalog", (*table_out)->name);
    }
    if ((*table_out)->kind == RELATION_FOREIGN && strcmp(verb, "TRUNCATE") == 0) {
        return catalog_refuse_foreign_change(cx, *table_out, "truncate");
    }
    if (strcmp(verb, "CREATE INDEX") == 0) {
        if (relation_stores_rows(*table_out)) {
            return STATUS_OK;
        }
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "cannot create index on relation \"%s\"", (*table_out)->name);
        return relation_refuse_kind(cx, (*table_out)->kind);
    }
    if ((*table_out)->kind != RELATION_TABLE) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "\"%s\" is not a table", (*table_out)->name);
    }
    return STATUS_OK;
}

void
ddl__append_table(const struct table_def *table, struct buf *out)
{
    catalog_quote_identifier(table->schema_name, out);
    buf_append_text(out, ".");
    catalog_quote_identifier(table->name, out);
}

/* As PostgreSQL's makeObjectName(): the longer of the two names is cut until all fits. */
static enum status
join_name(struct sql_context *cx, const char *name1, const char *name2, const char *label,
          const char **name_out)
{
    size_t size1 = strlen(name1), size2 = name2 == NULL ? 0 : strlen(name2);
    size_t overhead = (name2 == NULL ? 0 : 1) + strlen(label) + 1;
    if (size1 + size2 + overhead > NAME_BYTES_MAX && cx->encoding != DATABASE_UTF8 &&
        !(utf8_is_ascii(slice_make(name1, size1)) && utf8_is_ascii(slice_make(name2, size2)))) {
        (void)byte_text_refuse(cx->encoding,
                               "a long generated name with characters beyond ASCII", cx->diag);
        diag_hint(cx->diag, "Give the constraint, index or sequence a name.");
        return STATUS_UNSUPPORTED;
    }
    while (size1 + size2 + overhead > NAME_BYTES_MAX) {
        if (size1 > size2) {
            size1--;
        } else {
            size2--;
        }
    }
    while (size1 > 0 && ((uint8_t)name1[size1] & 0xc0) == 0x80) {
        size1--; /* not inside a character */
    }
    while (name2 != NULL && size2 > 0 && ((uint8_t)name2[size2] & 0xc0) == 0x80) {
        size2--;
    }
    *name_out =
        arena_printf(cx->arena, "%.*s%s%.*s_%s", (int)size1, name1, name2 == NULL ? "" : "_",
                     (int)size2, name2 == NULL ? "" : name2, label);
    return STATUS_OK;
}

enum status
ddl__make_constraint_name(struct sql_session *session, const struct table_def *table,
                          const char *columns, const char *label, const char **name_out)
{
    struct sql_context *cx = session_context(session);
    const char *try_label = label;
    for (unsigned attempt = 1;; attempt++) {
        TRY(join_name(cx, table->name, columns, try_label, name_out));
        bool taken = false;
        TRY(catalog_constraint_name_taken(cx, table->schema, *name_out, &taken));
        if (!taken) {
            return STATUS_OK;
        }
        try_label = arena_printf(cx->arena, "%s%u", label, attempt);
    }
}

enum status
ddl__make_name(struct sql_session *session, uint32_t schema, const char *name1,
               const char *name2, const char *label, const char **name_out)
{
    struct sql_context *cx = session_context(session);
    const char *try_label = label;
    for (unsigned attempt = 1;; attempt++) {
        TRY(join_name(cx, name1, name2, try_label, name_out));
        bool taken = false;
        TRY(catalog_name_taken(cx, schema, *name_out, &taken));
        if (!taken) {
            return STATUS_OK;
        }
        try_label = arena_printf(cx->arena, "%s%u", label, attempt);
    }
}

/* Skips what may be missing; *taken_out: the name is used. */
enum status
ddl__check_free_name(struct sql_session *session, uint32_t schema, const char *name,
                     bool if_not_exists, struct sql_sink *sink, bool *taken_out)
{
    struct sql_context *cx = session_context(session);
    TRY(catalog_name_taken(cx, schema, name, taken_out));
    if (!*taken_out) {
        return STATUS_OK;
    }
    if (if_not_exists) {
        session_notice(session, sink, "NOTICE", SQLSTATE_DUPLICATE_TABLE,
                       "relation \"%s\" already exists, skipping", name);
        return STATUS_OK;
    }
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_TABLE,
                     "relation \"%s\" already exists", name);
}

/* ---- sequences ---- */
static enum status
sequence_limits(struct sql_context *cx, const struct type *type, int64_t *min_out,
                int64_t *max_out)
{
    if (!type_is_integer(type)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "sequence type must be smallint, integer, or bigint");
    }
    type_integer_range(type, min_out, max_out);
    return STATUS_OK;
}

static enum status
check_sequence(struct sql_context *cx, const struct sequence_definition *d)
{
    if (d->min >= d->max) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "MINVALUE (%lld) must be less than MAXVALUE (%lld)", (long long)d->min,
                         (long long)d->max);
    }
    if (d->start < d->min) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "START value (%lld) cannot be less than MINVALUE (%lld)",
                         (long long)d->start, (long long)d->min);
    }
    if (d->start > d->max) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "START value (%lld) cannot be greater than MAXVALUE (%lld)",
                         (long long)d->start, (long long)d->max);
    }
    if (d->cache <= 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "CACHE (%lld) must be greater than zero", (long long)d->cache);
    }
    return STATUS_OK;
}

static enum status
out_of_type(struct sql_context *cx, const struct type *type, const char *what, int64_t value)
{
    struct buf text = BUF_EMPTY;
    type_format(type, -1, &text);
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
              "%s (%lld) is out of range for sequence data type %.*s", what, (long long)value,
              (int)text.size, (const char *)text.data);
    buf_deinit(&text);
    return STATUS_INVALID;
}

/* A bound that nobody gave follows the type: also where it was the old type's. */
static enum status
sequence_bounds(struct sql_context *cx, const struct ast_create_sequence *options,
                const struct type *old_type, const struct type *type,
                struct sequence_definition *d)
{
    int64_t low = 0, high = 0, old_low = 0, old_high = 0;
    TRY(sequence_limits(cx, type, &low, &high));
    if (old_type != NULL) {
        type_integer_range(old_type, &old_low, &old_high);
    }
    bool up = d->increment > 0;
    bool is_new = old_type == NULL, retyped = old_type != type;
    if (options->has_max) {
        d->max = options->max;
    } else if (is_new || options->no_max || (retyped && d->max == old_high)) {
        d->max = up || (!is_new && retyped && d->max == old_high) ? high : -1;
    }
    if (options->has_min) {
        d->min = options->min;
    } else if (is_new || options->no_min || (retyped && d->min == old_low)) {
        d->min = up && !(!is_new && retyped && d->min == old_low) ? 1 : low;
    }
    return d->max > high || d->max < low   ? out_of_type(cx, type, "MAXVALUE", d->max)
           : d->min < low || d->min > high ? out_of_type(cx, type, "MINVALUE", d->min)
                                           : STATUS_OK;
}

enum status
ddl__sequence_options(struct sql_context *cx, const struct ast_create_sequence *options,
                      const struct type *old_type, const struct type *type,
                      struct sequence_definition *d)
{
    d->increment = options->has_increment ? options->increment : d->increment;
    if (d->increment == 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "INCREMENT must not be zero");
    }
    d->cycle = options->has_cycle ? options->cycle : d->cycle;
    d->cache = options->has_cache ? options->cache : d->cache;
    TRY(sequence_bounds(cx, options, old_type, type, d));
    if (options->has_start || old_type == NULL) {
        d->start = options->has_start ? options->start : d->increment > 0 ? d->min : d->max;
    }
    return check_sequence(cx, d);
}

enum status
ddl__add_sequence(struct sql_session *session, uint32_t schema, const char *name,
                  const struct type *type, const struct ast_create_sequence *options,
                  struct object_id *id_out)
{
    struct sql_context *cx = session_context(session);
    static const struct ast_create_sequence none = {0};
    struct sequence_definition d = {.increment = 1, .cache = 1};
    TRY(access_require(cx, ACL_SCHEMA, schema, RIGHT_CREATE));
    TRY(ddl__sequence_options(cx, options == NULL ? &none : options, NULL, type, &d));
    return catalog_add_sequence(cx, schema, name, type, &d, id_out);
}

enum status
ddl__own_sequence(struct sql_session *session, const struct ast_create_sequence *statement,
                  struct object_id sequence)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    const struct ast_relation name = {.schema = statement->owned_by_schema,
                                      .name = statement->owned_by_table};
    struct object_id id;
    bool moved;
    do {
        TRY(catalog_get_table(cx, name.schema, name.name, &table));
        id = table->id;
        TRY(ddl_lock(session, id, TABLE_LOCK_ACCESS_SHARE));
        TRY(ddl_name_moved(cx, &name, id, &moved));
    } while (moved);
    TRY(catalog_table_by_id(cx, id, &table));
    TRY(relation_refuse_composite(table, cx->diag));
    const struct table_def *owned;
    TRY(catalog_table_by_id(cx, sequence, &owned));
    if (table->owner != 0 && owned->owner != table->owner) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "sequence must have same owner as table it is linked to");
    }
    if (owned->schema != table->schema) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "sequence must be in same schema as table it is linked to");
    }
    for (unsigned i = 0; i < table->column_count; i++) {
        if (!table->columns[i].dropped &&
            strcmp(table->columns[i].name, statement->owned_by_column) == 0) {
            return catalog_own_sequence(cx, sequence, table->id, i + 1, false);
        }
    }
    TRY(system_attribute_refuse(table, statement->owned_by_column, "link a sequence to",
                                cx->diag));
    return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_COLUMN,
                     "column \"%s\" of relation \"%s\" does not exist",
                     statement->owned_by_column, table->name);
}

enum status
statement_create_sequence(struct sql_session *session, struct run *run, struct sql_sink *sink,
                          struct sql_result *result)
{
    UNUSED(result);
    const struct ast_create_sequence *statement = &run->compiled->ast->create_sequence;
    struct sql_context *cx = session_context(session);
    uint32_t schema;
    TRY(ddl__schema(session, &statement->sequence, &schema));
    bool taken = false;
    TRY(ddl__check_free_name(session, schema, statement->sequence.name,
                             statement->if_not_exists, sink, &taken));
    if (taken) {
        return STATUS_OK;
    }
    const struct type *type = TYPE_INT8;
    int32_t typmod = -1;
    if (statement->has_type) {
        TRY(bind_type_name(cx, &statement->type, &type, &typmod));
    }
    struct object_id id;
    TRY(ddl__add_sequence(session, schema, statement->sequence.name, type, statement, &id));
    TRY(ddl__note_unlogged(cx, &statement->sequence, id));
    return statement->owned_by_table == NULL ? STATUS_OK
                                             : ddl__own_sequence(session, statement, id);
}
