/* inherit_link.c: ALTER TABLE .. INHERIT and NO INHERIT, and the locks on linked tables.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/stored.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/define/common.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/foreign.h"
#include "sql/define/inherit/inherit.h"
#include "sql/define/locked_names.h"
#include "sql/define/partition/partition.h"
#include "sql/define/table/trigger.h"
#include "sql/session/session.h"
#include "sql/session/transaction.h"

/* ---- locks ---- */
static enum status
check_parent(struct sql_context *cx, const struct table_def *parent, uint32_t schema)
{
    const bool is_temporary = object_is_temporary(parent->id);
    TRY(foreign__refuse(cx, parent, "inheritance"));
    if (parent->kind != RELATION_TABLE) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "inherited relation \"%s\" is not a table or foreign table",
                         parent->name);
    }
    if (parent->partitioning != NULL || (is_temporary && !schema_is_temporary(schema))) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "cannot inherit from %s \"%s\"",
                         parent->partitioning != NULL ? "partitioned table"
                                                      : "temporary relation",
                         parent->name);
    }
    return parent->id.v >= CATALOG_OBJECT_ID_END
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "inheritance from a system catalog is not supported");
}

static bool
has_text(const char *stored, const char *text)
{
    return stored != NULL && strstr(stored, text) != NULL;
}

/* Where no scan gives `tableoid`, a stored text has it as a choice between NULL and the table's
 * own number, which would be wrong for the rows of a child. */
static enum status
refuse_constant_tableoid(struct sql_context *cx, const struct table_def *parent)
{
    const char *own = arena_printf(cx->arena, STORED_TABLEOID_FORMAT, parent->id.v);
    const char *user = NULL;
    for (unsigned i = 0; i < parent->constraint_count; i++) {
        const struct constraint_def *check = &parent->constraints[i];
        user = !check->no_inherit && has_text(check->condition, own) ? check->name : user;
    }
    for (unsigned i = 0; i < parent->column_count; i++) {
        user = has_text(parent->columns[i].default_sql, own) ? parent->columns[i].name : user;
    }
    for (const struct policy_def *policy = parent->policies; policy != NULL;
         policy = policy->next) {
        for (unsigned i = 0; i < POLICY_CLAUSE_COUNT; i++) {
            user = has_text(policy->conditions[i], own) ? policy->name : user;
        }
    }
    struct buf views = BUF_EMPTY;
    enum status status = catalog_view_users(cx, parent->id, 0, &views);
    for (size_t at = 0; status == STATUS_OK && at < views.size;
         at += sizeof(struct object_id)) {
        const struct table_def *view;
        status = catalog_table_by_id(cx, (struct object_id){get_u32(views.data + at)}, &view);
        user = status == STATUS_OK && has_text(view->view_query, own) ? view->name : user;
    }
    buf_deinit(&views);
    if (status != STATUS_OK || user == NULL) {
        return status;
    }
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "a child of table \"%s\" is not supported while \"%s\" reads its tableoid",
              parent->name, user);
    diag_hint(cx->diag, "Replace a view. Drop a constraint, a policy or a generated column.");
    return STATUS_UNSUPPORTED;
}

/* Does the stored text read the table, and might it have lost an ONLY? After a cast, the same
 * name stands for the row type. */
static bool
reads_without_only(struct sql_context *cx, const char *stored, const struct table_def *table)
{
    const char *name = arena_printf(cx->arena, "\"$\".\"%u\"", table->id.v);
    if (stored == NULL || stored_keeps_only(stored) ||
        has_text(stored, arena_printf(cx->arena, "ONLY %s", name))) {
        return false;
    }
    for (const char *at = stored; (at = strstr(at + 1, name)) != NULL;) {
        if (at[-1] != ':') {
            return true;
        }
    }
    return false;
}

static enum status
refuse_lost_only(struct sql_context *cx, const struct table_def *parent, const char *reader)
{
    diag_fail(
        cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
        "a child of table \"%s\" is not supported while %s from before the upgrade reads it",
        parent->name, reader);
    diag_detail(cx->diag, "Release 0.6.0 did not store whether a query had ONLY.");
    diag_hint(cx->diag, "Define it again, with ONLY if it is not to read the children.");
    return STATUS_UNSUPPORTED;
}

static enum status
check_old_view(struct sql_context *cx, const struct table_def *parent, struct object_id id)
{
    const struct table_def *view;
    TRY(catalog_table_by_id(cx, id, &view));
    return reads_without_only(cx, view->view_query, parent)
               ? refuse_lost_only(cx, parent,
                                  arena_printf(cx->arena, "view \"%s\"", view->name))
               : STATUS_OK;
}

static enum status
check_old_policy(struct sql_context *cx, const struct table_def *parent,
                 const struct policy_def *policy)
{
    const char *name;
    for (unsigned i = 0; i < POLICY_CLAUSE_COUNT; i++) {
        const char *query = policy->conditions[i]; /* its FROM is the policy's own table */
        if (query != NULL && reads_without_only(cx, strstr(query, "WHERE"), parent)) {
            TRY(dependents__policy_name(cx, policy, &name));
            return refuse_lost_only(cx, parent, name);
        }
    }
    return STATUS_OK;
}

/* Nothing tells whether a query of release 0.6.0 had ONLY, so its owner has to decide. */
static enum status
check_old_readers(struct sql_context *cx, const struct table_def *parent)
{
    struct policy_def *policy;
    TRY(catalog_policies_over(cx, parent->id, 0, &policy));
    for (; policy != NULL; policy = policy->next) {
        TRY(check_old_policy(cx, parent, policy));
    }
    struct buf views = BUF_EMPTY;
    enum status status = catalog_view_users(cx, parent->id, 0, &views);
    for (size_t at = 0; status == STATUS_OK && at < views.size;
         at += sizeof(struct object_id)) {
        status = check_old_view(cx, parent, (struct object_id){get_u32(views.data + at)});
    }
    buf_deinit(&views);
    return status;
}

enum status
inherit__lock_parent(struct sql_session *session, const struct ast_relation *name,
                     uint32_t schema, const struct table_def **parent_out)
{
    struct sql_context *cx = session_context(session);
    TRY(catalog_require_release(cx, INHERITANCE_SINCE, "table inheritance"));
    for (bool moved = true; moved;) {
        TRY(ddl__get_owned(cx, name, parent_out));
        TRY(check_parent(cx, *parent_out, schema));
        const struct object_id id = (*parent_out)->id;
        TRY(ddl__lock_alone(session, id, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE));
        TRY(ddl_name_moved(cx, name, id, &moved));
    }
    TRY(ddl__get_owned(cx, name, parent_out));
    if ((*parent_out)->child_count > 0) {
        return STATUS_OK;
    }
    TRY(refuse_constant_tableoid(cx, *parent_out));
    return check_old_readers(cx, *parent_out);
}

/* Children may come and go until their parent is locked, so the tree is read until all of it is
 * locked. */
enum status
inherit__lock_tree(struct sql_session *session, struct object_id id, enum table_lock_mode mode,
                   struct partition_tree *tree_out)
{
    struct sql_context *cx = session_context(session);
    struct partition_tree locked = {0};
    for (;;) {
        const struct table_def *table;
        TRY(catalog_table_by_id(cx, id, &table));
        TRY(catalog_inheritance_tree(cx, table, tree_out));
        bool is_locked = tree_out->count == MAX(locked.count, 1U);
        for (unsigned i = 1; is_locked && i < locked.count; i++) {
            is_locked = locked.tables[i]->id.v == tree_out->tables[i]->id.v;
        }
        if (is_locked) {
            return STATUS_OK;
        }
        locked = *tree_out;
        for (unsigned i = 1; i < locked.count; i++) {
            TRY(ddl__lock_alone(session, locked.tables[i]->id, mode));
        }
    }
}

enum status
inherit__refuse_twice(struct sql_context *cx, const struct table_def *parent)
{
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_TABLE,
                     "relation \"%s\" would be inherited from more than once", parent->name);
}

/* ---- INHERIT, NO INHERIT ---- */
static enum status
refuse_partitions(struct sql_context *cx, const struct table_def *table, bool adds)
{
    return table->parent.v == 0 && (table->partitioning == NULL || !adds)
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                           "cannot change inheritance of %s",
                           table->parent.v != 0 ? "a partition" : "partitioned table");
}

static enum status
require_check(struct sql_context *cx, const struct table_def *parent,
              const struct constraint_def *wanted, const struct table_def *table)
{
    const struct constraint_def *own = inherit__check_named(table, wanted->name);
    const char *text, *own_text;
    if (own == NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                         "child table is missing constraint \"%s\"", wanted->name);
    }
    TRY(stored_plain_text(cx, parent, wanted->condition, &text));
    TRY(stored_plain_text(cx, table, own->condition, &own_text));
    if (strcmp(text, own_text) != 0) {
        return diag_fail(
            cx->diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
            "child table \"%s\" has different definition for check constraint \"%s\"",
            table->name, wanted->name);
    }
    if (own->no_inherit || (wanted->validated && !own->validated)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                         "constraint \"%s\" conflicts with %s constraint on child table \"%s\"",
                         own->name, own->no_inherit ? "non-inherited" : "NOT VALID",
                         table->name);
    }
    return STATUS_OK;
}

static enum status
check_linkable(struct sql_session *session, const struct table_def *parent,
               const struct table_def *table)
{
    struct sql_context *cx = session_context(session);
    bool is_below;
    if (parent->parent.v != 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "cannot inherit from a partition");
    }
    TRY(catalog_inherits_from(cx, parent, table->id, &is_below));
    if (is_below || parent->id.v == table->id.v) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_TABLE,
                  "circular inheritance not allowed");
        diag_detail(cx->diag, "\"%s\" is already a child of \"%s\".", parent->name,
                    table->name);
        return STATUS_INVALID;
    }
    TRY(ddl__check_triggers_attachable(cx, table, false));
    TRY(table_has_parent(table, parent->id) ? inherit__refuse_twice(cx, parent) : STATUS_OK);
    TRY(partition__require_columns(cx, parent, table));
    for (unsigned i = 0; i < parent->constraint_count; i++) {
        TRY(inherit__passes_down(&parent->constraints[i])
                ? require_check(cx, parent, &parent->constraints[i], table)
                : STATUS_OK);
    }
    return STATUS_OK;
}

/* What has lost its last parent becomes the table's own. */
static struct origin
with_parents(struct origin origin, int32_t change)
{
    origin.parent_count += change;
    origin.is_local |= origin.parent_count == 0;
    return origin;
}

static enum status
count_parent(struct sql_context *cx, const struct table_def *parent,
             const struct table_def *table, int32_t change)
{
    const uint16_t *map = partition_column_map(table, parent, cx->arena);
    for (unsigned i = 0; i < table->column_count; i++) {
        TRY(map[i] == COLUMN_ABSENT
                ? STATUS_OK
                : catalog_set_column_origin(cx, table->id, i + 1,
                                            with_parents(table->columns[i].origin, change)));
    }
    for (unsigned i = 0; i < table->constraint_count; i++) {
        const struct constraint_def *own = &table->constraints[i];
        TRY(inherit__passes_down(own) &&
                    inherit__passes_down(inherit__check_named(parent, own->name))
                ? catalog_set_check_origin(cx, own->id, with_parents(own->origin, change))
                : STATUS_OK);
    }
    return STATUS_OK;
}

enum status
inherit__add_parent(struct sql_session *session, struct object_id id,
                    const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    struct sql_context *cx = session_context(session);
    const struct table_def *table, *parent;
    struct partition_tree tree;
    TRY(catalog_table_by_id(cx, id, &table));
    TRY(refuse_partitions(cx, table, true));
    TRY(inherit__lock_parent(session, &command->parent, table->schema, &parent));
    /* While these are locked, none of them gets the parent as a child. */
    TRY(inherit__lock_tree(session, id, TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE, &tree));
    for (unsigned i = 1; session_is_repeatable_read(session) && i < tree.count; i++) {
        TRY(references_check_seen(cx, tree.tables[i]->id));
    }
    TRY(catalog_table_by_id(cx, parent->id, &parent));
    TRY(check_linkable(session, parent, tree.tables[0]));
    TRY(count_parent(cx, parent, tree.tables[0], 1));
    return catalog_add_parent(cx, id, parent->id);
}

enum status
inherit__drop_parent(struct sql_session *session, struct object_id id,
                     const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    struct sql_context *cx = session_context(session);
    const struct ast_relation *name = &command->parent;
    const struct table_def *table, *parent;
    TRY(catalog_table_by_id(cx, id, &table));
    TRY(refuse_partitions(cx, table, false));
    TRY(catalog_get_table(cx, name->schema, name->name, &parent));
    TRY(ddl__lock_alone(session, parent->id, TABLE_LOCK_ACCESS_SHARE));
    TRY(catalog_get_table(cx, name->schema, name->name, &parent));
    TRY(catalog_table_by_id(cx, id, &table));
    if (!table_has_parent(table, parent->id)) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                         "relation \"%s\" is not a parent of relation \"%s\"", parent->name,
                         table->name);
    }
    TRY(count_parent(cx, parent, table, -1));
    return catalog_drop_parent(cx, id, parent->id);
}
