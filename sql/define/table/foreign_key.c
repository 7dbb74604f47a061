/* foreign_key.c: FOREIGN KEY constraints are made, and rows that are there already looked
 * at.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/foreign_key/foreign_key.h"
#include "sql/catalog/views/system_attributes.h"
#include "sql/define/common.h"
#include "sql/define/locked_names.h"
#include "sql/define/partition/partition.h"
#include "sql/define/table/table.h"
#include "sql/func/value_text.h"
#include "sql/session/routine/nested.h"
#include "sql/session/session.h"

#include <stdio.h>

/* A foreign key being made. */
struct key_maker {
    struct sql_session *session;
    const struct ast_constraint *ast;
    const struct table_def *child, *parent;
    struct constraint_def key;
};

static enum status
take_columns(struct sql_context *cx, const struct table_def *table,
             const struct ast_name_list *names, uint16_t **columns_out)
{
    *columns_out = arena_array(cx->arena, uint16_t, MAX(names->count, 1U));
    if (names->count > INDEX_COLUMNS_MAX) {
        return diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_COLUMNS,
                         "cannot have more than %d keys in a foreign key", INDEX_COLUMNS_MAX);
    }
    for (unsigned i = 0; i < names->count; i++) {
        TRY(system_attribute_refuse(table, names->items[i].name, "make a foreign key of",
                                    cx->diag));
        unsigned no = ddl_column_no(table, names->items[i].name);
        if (no == table->column_count) {
            return diag_fail(
                cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_COLUMN,
                "column \"%s\" referenced in foreign key constraint does not exist",
                names->items[i].name);
        }
        (*columns_out)[i] = (uint16_t)(no + 1);
    }
    return STATUS_OK;
}

static enum status
refuse_deferrable(struct key_maker *m, const char *what)
{
    return diag_fail(session_context(m->session)->diag, STATUS_INVALID,
                     SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                     "cannot use a deferrable %s for referenced table \"%s\"", what,
                     m->parent->name);
}

/* REFERENCES t: its primary key. */
static enum status
take_primary_key(struct key_maker *m, unsigned *count_out)
{
    struct sql_context *cx = session_context(m->session);
    for (unsigned i = 0; i < m->parent->index_count; i++) {
        const struct index_def *index = &m->parent->indexes[i];
        if (index->constraint != CONSTRAINT_PRIMARY || index->lacks_partitions) {
            continue;
        }
        if (index->storage.deferrable) {
            return refuse_deferrable(m, "primary key");
        }
        *count_out = index->storage.column_count;
        m->key.index = index->id;
        m->key.referenced_columns = arena_array(cx->arena, uint16_t, *count_out);
        for (unsigned k = 0; k < *count_out; k++) {
            m->key.referenced_columns[k] = (uint16_t)(index->storage.columns[k].column_no + 1);
        }
        return STATUS_OK;
    }
    return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                     "there is no primary key for referenced table \"%s\"", m->parent->name);
}

static bool
has_columns(const struct index_def *index, const uint16_t *columns, unsigned count)
{
    bool same = index_is_unique(index) && index_is_plain(index) && !index->lacks_partitions &&
                index->storage.column_count == count;
    for (unsigned i = 0; same && i < count; i++) {
        unsigned k = 0;
        while (k < count && index->storage.columns[k].column_no + 1U != columns[i]) {
            k++;
        }
        same = k < count;
    }
    return same;
}

/* REFERENCES t (a, b): a unique index over just those columns. */
static enum status
find_unique(struct key_maker *m, unsigned count)
{
    struct sql_context *cx = session_context(m->session);
    const uint16_t *columns = m->key.referenced_columns;
    for (unsigned i = 0; i < count; i++) {
        for (unsigned k = 0; k < i; k++) {
            if (columns[i] == columns[k]) {
                return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FOREIGN_KEY,
                                 "foreign key referenced-columns list must not contain "
                                 "duplicates");
            }
        }
    }
    bool has_deferrable = false;
    for (unsigned i = 0; i < m->parent->index_count; i++) {
        const struct index_def *index = &m->parent->indexes[i];
        bool fits = has_columns(index, columns, count);
        if (fits && !index->storage.deferrable) {
            m->key.index = index->id;
            return STATUS_OK;
        }
        has_deferrable |= fits;
    }
    if (has_deferrable) {
        return refuse_deferrable(m, "unique constraint");
    }
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FOREIGN_KEY,
                     "there is no unique constraint matching given keys for referenced table "
                     "\"%s\"",
                     m->parent->name);
}

static enum status
find_referenced(struct key_maker *m)
{
    struct sql_context *cx = session_context(m->session);
    const struct ast_name_list *names = &m->ast->references.columns;
    unsigned count = names->count;
    if (count == 0) {
        TRY(take_primary_key(m, &count));
    } else {
        TRY(take_columns(cx, m->parent, names, &m->key.referenced_columns));
        TRY(find_unique(m, count));
    }
    return count == m->key.column_count
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_FOREIGN_KEY,
                           "number of referencing and referenced columns for foreign key "
                           "disagree");
}

/* Types that one kind of index compares with each other. */
static unsigned
family_of(const struct type *type)
{
    return type_is_integer(type)                                                     ? 1
           : type == TYPE_FLOAT4 || type == TYPE_FLOAT8                              ? 2
           : type == TYPE_DATE || type == TYPE_TIMESTAMP || type == TYPE_TIMESTAMPTZ ? 3
           : type_is_text(type) && type_compares_bytes(type)                         ? 4
                                                                                     : 0;
}

/* No action may write a generated column. */
static enum status
refuse_setting_actions(struct key_maker *m)
{
    bool by_update = m->key.on_update != KEY_NO_ACTION && m->key.on_update != KEY_RESTRICT;
    bool by_delete = m->key.on_delete == KEY_SET_NULL || m->key.on_delete == KEY_SET_DEFAULT;
    return !by_update && !by_delete
               ? STATUS_OK
               : diag_fail(session_context(m->session)->diag, STATUS_INVALID,
                           SQLSTATE_SYNTAX_ERROR,
                           "invalid ON %s action for foreign key constraint containing "
                           "generated column",
                           by_update ? "UPDATE" : "DELETE");
}

static enum status
check_types(struct key_maker *m)
{
    struct sql_context *cx = session_context(m->session);
    for (unsigned i = 0; i < m->key.column_count; i++) {
        const struct column_def *child = &m->child->columns[m->key.columns[i] - 1];
        const struct column_def *parent = &m->parent->columns[m->key.referenced_columns[i] - 1];
        TRY(child->generated ? refuse_setting_actions(m) : STATUS_OK);
        const struct type *from = type_without_domain(child->type),
                          *to = type_without_domain(parent->type);
        if (from == to || (family_of(from) != 0 && family_of(from) == family_of(to)) ||
            cast_find(from, to, CAST_IMPLICIT).method != CAST_NONE) {
            continue;
        }
        struct buf types = BUF_EMPTY;
        type_format(child->type, -1, &types);
        buf_append_text(&types, " and ");
        type_format(parent->type, -1, &types);
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                  "foreign key constraint \"%s\" cannot be implemented", m->key.name);
        diag_detail(cx->diag, "Key columns \"%s\" and \"%s\" are of incompatible types: %.*s.",
                    child->name, parent->name, (int)types.size, (const char *)types.data);
        buf_deinit(&types);
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

static bool
is_among(uint16_t column, const uint16_t *columns, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        if (columns[i] == column) {
            return true;
        }
    }
    return false;
}

/* ON DELETE SET NULL (a) names columns of the key. A repeated column counts once. */
static enum status
take_set_columns(struct key_maker *m)
{
    struct sql_context *cx = session_context(m->session);
    const struct ast_name_list *names = &m->ast->references.set_columns;
    uint16_t *named;
    TRY(take_columns(cx, m->child, names, &named));
    uint16_t *distinct = arena_array(cx->arena, uint16_t, names->count + 1);
    m->key.set_columns = distinct;
    for (unsigned i = 0; i < names->count; i++) {
        if (!is_among(named[i], m->key.columns, m->key.column_count)) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_COLUMN_REFERENCE,
                             "column \"%s\" referenced in ON DELETE SET action must be part of "
                             "foreign key",
                             names->items[i].name);
        }
        if (!is_among(named[i], distinct, m->key.set_count)) {
            distinct[m->key.set_count++] = named[i];
        }
    }
    return STATUS_OK;
}

enum status
ddl__name_foreign_key(struct sql_session *session, const struct table_def *table,
                      struct constraint_def *key)
{
    const char *columns = "";
    for (unsigned i = 0; i < key->column_count; i++) {
        columns = arena_printf(session_context(session)->arena, "%s%s%s", columns,
                               i == 0 ? "" : "_", table->columns[key->columns[i] - 1].name);
    }
    return ddl__make_constraint_name(session, table, columns, "fkey", &key->name);
}

static enum status
choose_name(struct key_maker *m)
{
    m->key.name = m->ast->name;
    return m->key.name == NULL
               ? ddl__name_foreign_key(m->session, m->child, &m->key)
               : ddl__check_constraint_name(session_context(m->session), m->child, m->key.name);
}

/* ---- rows that are there ---- */
struct orphan {
    struct sql_context *cx;
    const struct table_def *child, *parent;
    bool of_detach; /* the search is for a row that would be an orphan without `parent` */
    const struct constraint_def *key;
    struct buf values;
};

/* nested_rows_fn: the first one. */
static enum status
take_orphan(void *arg, const struct batch *batch)
{
    struct orphan *orphan = arg;
    for (unsigned i = 0; i < batch->column_count; i++) {
        struct value value;
        vector_get(&batch->columns[i], 0, &value);
        buf_append_text(&orphan->values, i == 0 ? "" : ", ");
        if (value.is_null) {
            buf_append_text(&orphan->values, "null");
        } else {
            value_describe(orphan->cx, batch->columns[i].type, &value, &orphan->values);
        }
    }
    return STATUS_OK;
}

/* SELECT fk.a FROM ONLY c fk LEFT OUTER JOIN ONLY p pk ON pk.id = fk.a WHERE pk.id IS NULL
 * AND fk.a IS NOT NULL LIMIT 1
 * The operator has its schema, or that of a user could take its place. */
static void
write_query(const struct orphan *orphan, struct buf *out)
{
    const struct table_def *child = orphan->child, *parent = orphan->parent;
    const struct constraint_def *key = orphan->key;
    struct buf columns = BUF_EMPTY, joins = BUF_EMPTY, given = BUF_EMPTY;
    for (unsigned i = 0; i < key->column_count; i++) {
        buf_append_text(&columns, i == 0 ? "fk." : ", fk.");
        catalog_quote_identifier(child->columns[key->columns[i] - 1].name, &columns);
        buf_append_text(&joins, i == 0 ? "pk." : " AND pk.");
        catalog_quote_identifier(parent->columns[key->referenced_columns[i] - 1].name, &joins);
        buf_printf(&joins, " %s fk.",
                   foreign_keys_equals(parent->columns[key->referenced_columns[i] - 1].type));
        catalog_quote_identifier(child->columns[key->columns[i] - 1].name, &joins);
        buf_append_text(
            &joins, foreign_keys_cast(child->columns[key->columns[i] - 1].type,
                                      parent->columns[key->referenced_columns[i] - 1].type));
        buf_append_text(&given, i == 0 ? "fk." : key->match == 'f' ? " OR fk." : " AND fk.");
        catalog_quote_identifier(child->columns[key->columns[i] - 1].name, &given);
        buf_append_text(&given, " IS NOT NULL");
    }
    buf_printf(out, "SELECT %.*s FROM %s", (int)columns.size, (const char *)columns.data,
               orphan->of_detach && child->partitioning != NULL ? "" : "ONLY ");
    ddl__append_table(child, out);
    buf_append_text(out, orphan->of_detach ? " fk JOIN " : " fk LEFT OUTER JOIN ");
    buf_append_text(out, parent->partitioning != NULL ? "" : "ONLY ");
    ddl__append_table(parent, out);
    buf_printf(out, " pk ON %.*s", (int)joins.size, (const char *)joins.data);
    if (!orphan->of_detach) {
        buf_append_text(out, " WHERE pk.");
        catalog_quote_identifier(parent->columns[key->referenced_columns[0] - 1].name, out);
        buf_printf(out, " IS NULL AND (%.*s)", (int)given.size, (const char *)given.data);
    }
    buf_append_text(out, " LIMIT 1");
    buf_deinit(&columns);
    buf_deinit(&joins);
    buf_deinit(&given);
}

static enum status
report_orphan(struct orphan *orphan)
{
    struct diag *diag = orphan->cx->diag;
    const struct constraint_def *key = orphan->key;
    const struct table_def *child = orphan->child, *parent = orphan->parent;
    enum status status =
        diag_fail(diag, STATUS_INVALID, SQLSTATE_FOREIGN_KEY_VIOLATION,
                  "%s \"%s\" violates foreign key constraint \"%s\"",
                  orphan->of_detach ? "removing partition" : "insert or update on table",
                  orphan->of_detach ? parent->name : child->name, key->name);
    struct buf shown = BUF_EMPTY;
    buf_append_text(&shown, "Key");
    if (access_may_show(orphan->cx, child, 0)) {
        for (unsigned i = 0; i < key->column_count; i++) {
            buf_printf(&shown, "%s%s", i == 0 ? " (" : ", ",
                       child->columns[key->columns[i] - 1].name);
        }
        buf_printf(&shown, ")=(%.*s)", (int)orphan->values.size,
                   (const char *)orphan->values.data);
    }
    diag_detail(diag, "%.*s is %s table \"%s\".", (int)shown.size, (const char *)shown.data,
                orphan->of_detach ? "still referenced from" : "not present in",
                orphan->of_detach ? child->name : parent->name);
    buf_deinit(&shown);
    catalog_name_table(diag, child);
    snprintf(diag->constraint_name, sizeof(diag->constraint_name), "%s", key->name);
    return status;
}

static enum status
refuse_orphans(struct sql_session *session, const struct constraint_def *key, bool of_detach)
{
    struct sql_context *cx = session_context(session);
    struct orphan orphan = {.cx = cx, .key = key, .of_detach = of_detach};
    TRY(catalog_table_by_id(cx, key->table, &orphan.child));
    TRY(catalog_table_by_id(cx, key->referenced, &orphan.parent));
    struct buf text = BUF_EMPTY;
    write_query(&orphan, &text);
    struct nested_statement statement = {.text = arena_strndup(cx->arena, text.data, text.size),
                                         .newest = true,
                                         .acting = {of_detach ? orphan.child->owner : 0,
                                                    {key->table.v, key->referenced.v},
                                                    !of_detach}};
    buf_deinit(&text);
    struct nested_reader reader = {.rows = take_orphan, .arg = &orphan};
    uint64_t count = 0;
    enum status status = nested__run(session, &statement, &reader, &count);
    if (status == STATUS_OK && count > 0) {
        status = report_orphan(&orphan);
    }
    buf_deinit(&orphan.values);
    return status;
}

enum status
ddl__check_references(struct sql_session *session, const struct constraint_def *key)
{
    return refuse_orphans(session, key, false);
}

enum status
ddl__check_unreferenced(struct sql_session *session, const struct constraint_def *key)
{
    return refuse_orphans(session, key, true);
}

/* Locks the table referred to: nobody may take a key away while rows are looked at. */
static enum status
find_parent(struct key_maker *m, struct object_id child)
{
    struct sql_context *cx = session_context(m->session);
    const struct ast_relation *name = &m->ast->references.table;
    TRY(catalog_get_table(cx, name->schema, name->name, &m->parent));
    if (m->parent->kind != RELATION_TABLE) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "referenced relation \"%s\" is not a table", m->parent->name);
    }
    if (m->parent->id.v < CATALOG_OBJECT_ID_END) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                         "permission denied: \"%s\" is a system catalog", m->parent->name);
    }
    struct object_id parent = m->parent->id;
    if (parent.v != child.v) {
        TRY(ddl_lock(m->session, parent, TABLE_LOCK_SHARE_ROW_EXCLUSIVE));
        bool moved;
        TRY(ddl_name_moved(cx, name, parent, &moved));
        if (moved) {
            return find_parent(m, child);
        }
    }
    TRY(catalog_table_by_id(cx, parent, &m->parent));
    TRY(catalog_table_by_id(cx, child, &m->child));
    bool is_unlogged = m->child->is_unlogged;
    if (object_is_temporary(parent) == object_is_temporary(child) &&
        (is_unlogged || !m->parent->is_unlogged)) {
        return STATUS_OK;
    }
    const char *kind = object_is_temporary(child) ? "temporary"
                       : is_unlogged              ? "unlogged"
                                                  : "permanent";
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                     "constraints on %s tables may reference only %s%s tables", kind,
                     is_unlogged ? "permanent or " : "", kind);
}

enum status
ddl__restore_foreign_key(struct sql_session *session, const struct constraint_def *key,
                         bool checks)
{
    struct sql_context *cx = session_context(session);
    struct key_maker m = {.session = session, .key = *key};
    TRY(catalog_table_by_id(cx, key->table, &m.child));
    TRY(catalog_table_by_id(cx, key->referenced, &m.parent));
    TRY(find_unique(&m, key->column_count));
    TRY(check_types(&m));
    if (key->validated && checks) {
        TRY(ddl__check_references(session, &m.key));
        TRY(catalog_table_by_id(cx, key->table, &m.child));
    }
    TRY(catalog_add_constraint(cx, m.child, &m.key));
    return partition__derive_keys(session, key->referenced);
}

enum status
ddl__store_foreign_key(struct sql_session *session, struct constraint_def *key)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *child;
    bool has_rows = false;
    TRY(ddl__has_rows(cx, key->table, &has_rows));
    TRY(key->validated && has_rows ? ddl__check_references(session, key) : STATUS_OK);
    TRY(catalog_table_by_id(cx, key->table, &child));
    return catalog_add_constraint(cx, child, key);
}

enum status
ddl__add_foreign_key(struct sql_session *session, struct object_id table,
                     const struct ast_constraint *ast)
{
    struct sql_context *cx = session_context(session);
    struct key_maker m = {.session = session, .ast = ast};
    TRY(find_parent(&m, table));
    m.key = (struct constraint_def){.table = table,
                                    .kind = CONSTRAINT_FOREIGN,
                                    .validated = !ast->not_valid,
                                    .deferrable = ast->deferrable,
                                    .deferred = ast->deferred,
                                    .column_count = ast->columns.count,
                                    .referenced = m.parent->id,
                                    .match = ast->references.match,
                                    .on_update = (enum key_action)ast->references.on_update,
                                    .on_delete = (enum key_action)ast->references.on_delete};
    TRY(take_columns(cx, m.child, &ast->columns, &m.key.columns));
    TRY(take_set_columns(&m));
    TRY(find_referenced(&m));
    for (unsigned i = 0; i < m.key.column_count; i++) {
        TRY(access_require_column(cx, m.parent, m.key.referenced_columns[i], RIGHT_REFERENCES));
    }
    TRY(choose_name(&m));
    TRY(check_types(&m));
    m.key.no_inherit = m.child->partitioning == NULL;
    TRY(ddl__store_foreign_key(session, &m.key));
    return partition__derive_keys(session, m.key.referenced);
}
