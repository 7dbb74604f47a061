/* partition_inherit.c: a partition gets the constraints and indexes of its parent.
 *
 * Columns have the same names in both, so the two are compared by their SQL texts. An equal
 * object that the partition has already is attached. A missing one is made from the text, as
 * like.c does: so it is checked, built and named as any other.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/bind/stored.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/define/common.h"
#include "sql/define/index/index.h"
#include "sql/define/partition/partition.h"
#include "sql/define/rename.h"
#include "sql/define/table/table.h"
#include "sql/define/tablespace.h"
#include "sql/parse/parse.h"
#include "sql/session/session.h"
#include "sql/session/transaction.h"

struct heir {
    struct sql_session *session;
    const struct table_def *parent;
    struct object_id id;
    const struct table_def *table; /* as it is now: see reload() */
    bool is_new;                   /* it gets incomplete indexes, too */
    bool only;                     /* ONLY was written: it must get nothing */
};

static enum status
reload(struct heir *h)
{
    return catalog_table_by_id(session_context(h->session), h->id, &h->table);
}

/* ALTER COLUMN TYPE makes a parent's keys and indexes again, and then those that a partition
 * had of its own. These are younger than the parent's, and stay the partition's own. */
static bool
may_adopt(const struct heir *h, struct object_id own, struct object_id wanted)
{
    return h->is_new || own.v < wanted.v;
}

/* ---- texts ---- */
static const char *
take_text(struct sql_context *cx, struct buf *text)
{
    const char *kept = text->size == 0 ? "" : arena_strndup(cx->arena, text->data, text->size);
    buf_deinit(text);
    return kept;
}

static enum status
constraint_text(struct sql_context *cx, const struct table_def *table,
                const struct constraint_def *constraint, const char **text_out)
{
    struct sql_context exact = sql_context_of_reread_text(cx);
    struct constraint_def valid = *constraint;
    struct buf text = BUF_EMPTY;
    valid.validated = true;
    enum status status = catalog_constraint_definition(&exact, table, &valid, false, &text);
    *text_out = take_text(cx, &text);
    return status;
}

/* CREATE INDEX, with neither its own name nor its table's. Unless it `is_copied`, it is to be
 * compared, and lacks its options. */
static enum status
index_text(struct sql_context *cx, const struct table_def *table, const struct index_def *index,
           bool is_copied, const char **text_out)
{
    struct sql_context exact =
        is_copied ? sql_context_of_reread_text(cx) : sql_context_of_compared_text(cx);
    struct table_def *nameless = arena_new(cx->arena, struct table_def);
    struct index_def bare = *index;
    struct buf text = BUF_EMPTY;
    *nameless = *table;
    nameless->partitioning = NULL;
    nameless->schema_name = nameless->name = bare.name = "x";
    bare.id.v *= is_copied;
    enum status status = catalog_index_definition(&exact, nameless, &bare, false, &text);
    *text_out = take_text(cx, &text);
    return status;
}

static enum status
add_constraint(struct heir *h, const char *name, const char *definition, bool is_valid,
               const char *tablespace)
{
    struct sql_context *cx = session_context(h->session);
    struct ast_statement *statement;
    TRY(parse_copied_statement(arena_printf(cx->arena, "ALTER TABLE x ADD %s", definition),
                               cx->arena, &statement, cx->diag));
    struct ast_constraint *constraint = &statement->alter_table.commands->constraint;
    constraint->name = name;
    constraint->not_valid = !is_valid;
    constraint->tablespace = tablespace;
    TRY(ddl__add_constraint(h->session, h->id, constraint, NULL));
    return reload(h);
}

static enum status
refuse_only(const struct heir *h)
{
    return diag_fail(session_context(h->session)->diag, STATUS_INVALID,
                     SQLSTATE_INVALID_TABLE_DEFINITION,
                     "constraint must be added to child tables too");
}

/* ---- NOT NULL ---- */
static enum status
inherit_not_null(struct heir *h)
{
    const uint16_t *map =
        partition_column_map(h->parent, h->table, session_context(h->session)->arena);
    for (unsigned i = 0; i < h->parent->column_count; i++) {
        if (!h->parent->columns[i].not_null || h->table->columns[map[i]].not_null) {
            continue;
        }
        if (h->only) {
            struct diag *diag = session_context(h->session)->diag;
            (void)refuse_only(h);
            diag_detail(diag, "Column \"%s\" of relation \"%s\" is not already NOT NULL.",
                        h->parent->columns[i].name, h->table->name);
            diag_hint(diag, "Do not specify the ONLY keyword.");
            return STATUS_INVALID;
        }
        TRY(ddl__set_not_null(h->session, h->id, map[i]));
        TRY(reload(h));
    }
    return STATUS_OK;
}

/* ---- CHECK, FOREIGN KEY ---- */
static const struct constraint_def *
constraint_named(const struct table_def *table, const char *name)
{
    for (unsigned i = 0; i < table->constraint_count; i++) {
        if (strcmp(table->constraints[i].name, name) == 0) {
            return &table->constraints[i];
        }
    }
    return NULL;
}

static enum status
is_same_check(struct sql_context *cx, const struct table_def *table,
              const struct constraint_def *own, const struct constraint_def *wanted,
              bool *is_out)
{
    const struct table_def *parent;
    const char *text, *own_text;
    TRY(catalog_table_by_id(cx, wanted->table, &parent));
    TRY(stored_plain_text(cx, parent, wanted->condition, &text));
    TRY(stored_plain_text(cx, table, own->condition, &own_text));
    *is_out = own->no_inherit == wanted->no_inherit && strcmp(own_text, text) == 0;
    return STATUS_OK;
}

/* An own constraint of the table with the definition `text`. A CHECK has the same name, too. */
static enum status
find_constraint(struct sql_context *cx, const struct table_def *table,
                const struct constraint_def *wanted, const char *text,
                const struct constraint_def **found_out)
{
    *found_out = NULL;
    for (unsigned i = 0; *found_out == NULL && i < table->constraint_count; i++) {
        const struct constraint_def *own = &table->constraints[i];
        const char *own_text;
        if (own->kind == wanted->kind && !own->is_inherited && own->derived_from.v == 0 &&
            (own->kind != CONSTRAINT_CHECK || strcmp(own->name, wanted->name) == 0)) {
            TRY(constraint_text(cx, table, own, &own_text));
            bool is_same = strcmp(own_text, text) == 0;
            if (!is_same && own->kind == CONSTRAINT_CHECK) {
                TRY(is_same_check(cx, table, own, wanted, &is_same));
            }
            *found_out = is_same ? own : NULL;
        }
    }
    return STATUS_OK;
}

enum status
partition__require_checks(struct sql_context *cx, const struct table_def *parent,
                          const struct table_def *table)
{
    for (unsigned i = 0; i < parent->constraint_count; i++) {
        const struct constraint_def *wanted = &parent->constraints[i], *own;
        const char *text;
        if (wanted->kind != CONSTRAINT_CHECK) {
            continue;
        }
        if (constraint_named(table, wanted->name) == NULL) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                             "child table is missing constraint \"%s\"", wanted->name);
        }
        TRY(constraint_text(cx, parent, wanted, &text));
        TRY(find_constraint(cx, table, wanted, text, &own));
        if (own == NULL) {
            return diag_fail(
                cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                "child table \"%s\" has different definition for check constraint \"%s\"",
                table->name, wanted->name);
        }
    }
    return STATUS_OK;
}

/* The key is copied, not declared anew: a new partition needs no privilege on the table that
 * the key refers to. */
static enum status
copy_foreign_key(struct heir *h, const struct constraint_def *wanted,
                 const struct constraint_def **copy_out)
{
    struct arena *arena = session_context(h->session)->arena;
    const uint16_t *map = partition_column_map(h->parent, h->table, arena);
    struct constraint_def key = *wanted;
    key.table = h->id;
    key.columns = partition__map_columns(map, wanted->columns, key.column_count, arena);
    key.set_columns = partition__map_columns(map, wanted->set_columns, key.set_count, arena);
    if (constraint_named(h->table, key.name) != NULL) {
        TRY(ddl__name_foreign_key(h->session, h->table, &key));
    }
    TRY(ddl__store_foreign_key(h->session, &key));
    TRY(reload(h));
    *copy_out = constraint_named(h->table, key.name);
    return STATUS_OK;
}

static enum status
link_constraint(struct heir *h, const struct constraint_def *wanted)
{
    struct sql_context *cx = session_context(h->session);
    const struct constraint_def *own;
    const char *text;
    TRY(h->only ? refuse_only(h) : STATUS_OK);
    if (wanted->kind == CONSTRAINT_FOREIGN) {
        /* A writer there may have checked the parent's key already. It would skip the table's
         * own key once that is inherited. */
        TRY(ddl_lock(h->session, wanted->referenced, TABLE_LOCK_SHARE_ROW_EXCLUSIVE));
    }
    TRY(constraint_text(cx, h->parent, wanted, &text));
    TRY(find_constraint(cx, h->table, wanted, text, &own));
    if (wanted->kind == CONSTRAINT_FOREIGN &&
        (own == NULL || !may_adopt(h, own->id, wanted->id))) {
        TRY(copy_foreign_key(h, wanted, &own));
    } else if (wanted->kind == CONSTRAINT_FOREIGN) {
        TRY(partition__check_key_idle(h->session, own));
        TRY(catalog_drop_derived_keys(cx, own));
    } else if (own == NULL) {
        TRY(add_constraint(h, wanted->name, text, wanted->validated || h->is_new, NULL));
        TRY(find_constraint(cx, h->table, wanted, text, &own));
    }
    if (own == NULL) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "constraint \"%s\" is not supported on a partitioned table",
                         wanted->name);
    }
    TRY(catalog_set_constraint_parent(cx, own->id, wanted));
    return reload(h);
}

static enum status
inherit_constraint(struct heir *h, const struct constraint_def *wanted)
{
    TRY(partition_constraint(h->table, wanted) != NULL ? STATUS_OK
                                                       : link_constraint(h, wanted));
    struct constraint_def own = *partition_constraint(h->table, wanted);
    if (wanted->validated && !own.validated) {
        const struct ast_alter_command validate = {.name = own.name};
        TRY(ddl__validate_constraint(h->session, h->id, &validate, NULL));
    }
    if (wanted->deferrable != own.deferrable || wanted->deferred != own.deferred) {
        own.deferrable = wanted->deferrable;
        own.deferred = wanted->deferred;
        TRY(catalog_set_timing(session_context(h->session), &own));
    }
    return reload(h);
}

/* ---- indexes ---- */
static enum status
indexes_match(struct sql_context *cx, const struct table_def *parent,
              const struct index_def *wanted, const struct table_def *table,
              const struct index_def *own, bool *match_out)
{
    const char *wanted_text, *own_text;
    *match_out = own->storage.deferrable == wanted->storage.deferrable &&
                 own->deferred == wanted->deferred &&
                 (wanted->constraint == CONSTRAINT_NONE || own->constraint != CONSTRAINT_NONE);
    if (*match_out) {
        TRY(index_text(cx, parent, wanted, false, &wanted_text));
        TRY(index_text(cx, table, own, false, &own_text));
        *match_out = strcmp(wanted_text, own_text) == 0;
    }
    return STATUS_OK;
}

static enum status
find_index(struct heir *h, const struct index_def *wanted, const struct index_def **found_out)
{
    bool match = false;
    *found_out = NULL;
    for (unsigned i = 0; !match && i < h->table->index_count; i++) {
        const struct index_def *own = &h->table->indexes[i];
        if (own->parent.v == 0 && !own->lacks_partitions && may_adopt(h, own->id, wanted->id)) {
            TRY(indexes_match(session_context(h->session), h->parent, wanted, h->table, own,
                              &match));
            *found_out = match ? own : NULL;
        }
    }
    return STATUS_OK;
}

static enum status
add_index(struct heir *h, const struct index_def *wanted)
{
    struct sql_context *cx = session_context(h->session);
    struct ast_statement *statement;
    const char *text, *tablespace = NULL;
    TRY(h->is_new ? ddl__check_index_copy(cx, h->parent, wanted) : STATUS_OK);
    TRY(ddl__inherit_tablespace(cx, wanted->storage.tablespace, &tablespace));
    if (tablespace == NULL && !h->is_new) { /* default_tablespace is for new partitions */
        TRY(ddl__name_tablespace(cx, wanted->storage.tablespace, &tablespace));
    }
    if (wanted->constraint != CONSTRAINT_NONE) {
        struct buf key = BUF_EMPTY;
        catalog_key_definition(cx, h->parent, wanted, &key);
        return add_constraint(h, NULL, take_text(cx, &key), true, tablespace);
    }
    TRY(index_text(cx, h->parent, wanted, true, &text));
    TRY(parse_copied_statement(text, cx->arena, &statement, cx->diag));
    statement->create_index.name = NULL;
    statement->create_index.partition = h->id.v;
    statement->create_index.tablespace = tablespace;
    TRY(ddl__create_index(h->session, &statement->create_index, NULL));
    return reload(h);
}

static enum status
inherit_index(struct heir *h, const struct index_def *wanted)
{
    struct sql_context *cx = session_context(h->session);
    const struct index_def *own;
    if (partition_index(h->table, wanted->id) != NULL ||
        (wanted->lacks_partitions && !h->is_new)) {
        return STATUS_OK;
    }
    if (h->only) {
        return catalog_set_index_complete(cx, wanted->id, false);
    }
    TRY(find_index(h, wanted, &own));
    if (own == NULL) {
        TRY(add_index(h, wanted));
        own =
            &h->table
                 ->indexes[h->table->index_count - 1]; /* they are in the order of their ids */
        TRY(own->constraint == CONSTRAINT_NONE
                ? STATUS_OK
                : catalog_mark_key_as_copy(cx, own->constraint_id));
    }
    TRY(catalog_set_index_parent(cx, own, wanted));
    return reload(h);
}

/* ---- tables ---- */
static enum status
inherit(struct heir *h)
{
    struct sql_context *cx = session_context(h->session);
    TRY(thread_check_stack(cx->diag));
    TRY(txn_check(cx->txn, cx->diag));
    TRY(reload(h));
    TRY(inherit_not_null(h));
    for (unsigned i = 0; i < h->parent->index_count; i++) {
        TRY(inherit_index(h, &h->parent->indexes[i]));
    }
    for (unsigned i = 0; i < h->parent->constraint_count; i++) {
        const struct constraint_def *wanted = &h->parent->constraints[i];
        TRY(wanted->derived_from.v != 0 ? STATUS_OK : inherit_constraint(h, wanted));
    }
    return h->only ? STATUS_OK : partition__pass_down(h->session, h->id, false);
}

/* A partition that is being detached gets nothing new, but its foreign keys stay alike. */
static enum status
follow_keys(struct heir *h)
{
    TRY(reload(h));
    for (unsigned i = 0; i < h->parent->constraint_count; i++) {
        const struct constraint_def *key = &h->parent->constraints[i];
        TRY(key->kind == CONSTRAINT_FOREIGN && partition_constraint(h->table, key) != NULL
                ? inherit_constraint(h, key)
                : STATUS_OK);
    }
    return STATUS_OK;
}

/* Errors have places in texts that the client has not seen. */
static enum status
without_position(struct sql_context *cx, enum status status)
{
    cx->diag->position = 0;
    return status;
}

enum status
partition__inherit(struct sql_session *session, const struct table_def *parent,
                   struct object_id table)
{
    struct heir h = {.session = session, .parent = parent, .id = table, .is_new = true};
    TRY(without_position(session_context(session), inherit(&h)));
    return partition__derive_keys(session, parent->id);
}

enum status
partition__pass_down(struct sql_session *session, struct object_id table, bool only)
{
    struct sql_context *cx = session_context(session);
    struct heir h = {.session = session, .only = only};
    TRY(catalog_table_by_id(cx, table, &h.parent));
    const struct partitioning *p = h.parent->partitioning;
    if (p != NULL &&
        session_is_repeatable_read(session)) { /* it would miss a newer partition */
        TRY(references_check_seen(cx, table));
    }
    for (unsigned i = 0; p != NULL && i < p->count; i++) {
        h.id = p->partitions[i].table;
        TRY(without_position(cx,
                             p->partitions[i].is_detaching ? follow_keys(&h) : inherit(&h)));
    }
    return partition__derive_keys(session, table);
}

enum status
partition__build_lacking(struct sql_session *session, struct object_id index)
{
    struct sql_context *cx = session_context(session);
    struct heir h = {.session = session};
    const struct index_def *wanted;
    TRY(thread_check_stack(cx->diag));
    TRY(catalog_index_by_id(cx, index.v, &h.parent, &wanted));
    const struct partitioning *p = h.parent->partitioning;
    for (unsigned i = 0; p != NULL && i < p->count; i++) {
        if (p->partitions[i].is_detaching) {
            continue;
        }
        h.id = p->partitions[i].table;
        TRY(reload(&h));
        const struct index_def *own = partition_index(h.table, index);
        if (own == NULL) {
            TRY(without_position(cx, add_index(&h, wanted)));
            own = &h.table->indexes[h.table->index_count - 1];
            TRY(catalog_set_index_parent(cx, own, wanted));
        }
        TRY(partition__build_lacking(session, own->id));
    }
    return wanted->lacks_partitions ? catalog_set_index_complete(cx, index, true) : STATUS_OK;
}

/* "a_lower_b": the middle of an index's name. */
static enum status
name_columns(struct sql_context *cx, const struct table_def *table,
             const struct index_def *index, const char **names_out)
{
    const unsigned count = index->storage.column_count;
    uint16_t columns[2 * INDEX_COLUMNS_MAX];
    *names_out = "";
    for (unsigned i = 0; i < count + index->include_count; i++) {
        const char *name;
        unsigned again = 0;
        columns[i] =
            i < count ? index->storage.columns[i].column_no : index->includes[i - count];
        if (columns[i] == COLUMN_COMPUTED) {
            TRY(catalog_index_column_name(cx, index->id, i, &name));
        } else {
            for (unsigned k = 0; k < i; k++) {
                again += columns[k] == columns[i];
            }
            name = table->columns[columns[i]].name;
            name = again == 0 ? name : arena_printf(cx->arena, "%s%u", name, again);
        }
        *names_out = arena_printf(cx->arena, "%s%s%s", *names_out, i == 0 ? "" : "_", name);
    }
    return STATUS_OK;
}

enum status
partition__rename_attached(struct sql_session *session, struct object_id id)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    const struct index_def *index;
    const char *columns = NULL, *aside, *name;
    TRY(catalog_index_by_id(cx, id.v, &table, &index));
    const bool is_primary = index->constraint == CONSTRAINT_PRIMARY;
    const bool is_key = index->constraint != CONSTRAINT_NONE;
    TRY(is_primary ? STATUS_OK : name_columns(cx, table, index, &columns));
    TRY(ddl__make_name(session, table->schema, table->name, NULL, "aside", &aside));
    TRY(catalog_rename_relation(cx, id, aside)); /* its own name is free for it */
    TRY(ddl__make_name(session, table->schema, table->name, columns,
                       is_primary ? "pkey"
                       : is_key   ? "key"
                                  : "idx",
                       &name));
    if (is_key && strcmp(name, index->constraint_name) != 0) {
        if (constraint_named(table, name) != NULL) {
            name = index->name;
        } else {
            TRY(catalog_rename_constraint(cx, table->id, index->constraint_name, name));
        }
    }
    return catalog_rename_relation(cx, id, name);
}

/* ---- ALTER INDEX .. ATTACH PARTITION ---- */
/* An index is complete when each partition has a complete one that is attached to it. */
static enum status
complete_index(struct sql_session *session, struct object_id id)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table, *partition;
    const struct index_def *index;
    TRY(catalog_index_by_id(cx, id.v, &table, &index));
    TRY(ddl__lock_alone(session, table->id, TABLE_LOCK_SHARE_ROW_EXCLUSIVE));
    TRY(catalog_index_by_id(cx, id.v, &table, &index));
    for (unsigned i = 0; index != NULL && i < table->partitioning->count; i++) {
        TRY(catalog_table_by_id(cx, table->partitioning->partitions[i].table, &partition));
        const struct index_def *attached = partition_index(partition, id);
        if (attached == NULL || attached->lacks_partitions) {
            return STATUS_OK;
        }
    }
    TRY(index == NULL ? STATUS_OK : catalog_set_index_complete(cx, id, true));
    return index == NULL || index->parent.v == 0 ? STATUS_OK
                                                 : complete_index(session, index->parent);
}

static const char *
attach_fault(struct arena *arena, const struct table_def *parent,
             const struct index_def *wanted, const struct table_def *table,
             const struct index_def *own)
{
    return partition_index(table, wanted->id) != NULL
               ? arena_printf(arena, "Another index is already attached for partition \"%s\".",
                              table->name)
           : own->parent.v != 0
               ? arena_printf(arena, "Index \"%s\" is already attached to another index.",
                              own->name)
           : table->parent.v != parent->id.v
               ? arena_printf(arena,
                              "Index \"%s\" is not an index on any partition of table \"%s\".",
                              own->name, parent->name)
               : NULL;
}

enum status
partition__attach_index(struct sql_session *session, struct object_id index,
                        const struct ast_relation *attached)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *parent, *table;
    const struct index_def *wanted, *own;
    bool match = false;
    TRY(catalog_index_by_id(cx, index.v, &parent, &wanted));
    TRY(ddl_lock(session, parent->id, TABLE_LOCK_SHARE_ROW_EXCLUSIVE));
    TRY(catalog_index_by_id(cx, index.v, &parent, &wanted));
    TRY(ddl__find_relation(cx, attached, &table, &own));
    if (wanted == NULL || own == NULL) {
        TRY(catalog_get_table(cx, attached->schema, attached->name, &table));
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                         "\"%s\" is not an index", attached->name);
    }
    if (own->parent.v == index.v) {
        return STATUS_OK;
    }
    const char *fault = attach_fault(cx->arena, parent, wanted, table, own);
    TRY(fault != NULL ? STATUS_OK : indexes_match(cx, parent, wanted, table, own, &match));
    if (!match) {
        diag_fail(cx->diag, STATUS_INVALID,
                  fault != NULL ? SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE
                                : SQLSTATE_INVALID_OBJECT_DEFINITION,
                  "cannot attach index \"%s\" as a partition of index \"%s\"", own->name,
                  wanted->name);
        diag_detail(cx->diag, "%s",
                    fault != NULL ? fault : "The index definitions do not match.");
        return STATUS_INVALID;
    }
    TRY(catalog_set_index_parent(cx, own, wanted));
    return complete_index(session, index);
}
