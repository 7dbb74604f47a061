/* trigger.c: CREATE, ALTER and DROP TRIGGER. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/trigger.h"
#include "base/thread.h"
#include "sql/bind/stored.h"
#include "sql/bind/tree_walk.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/functions.h"
#include "sql/catalog/partition/partition.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/foreign.h"
#include "sql/define/locked_names.h"
#include "sql/define/table/table.h"
#include "sql/define/table/table_part.h"
#include "sql/define/table/trigger.h"
#include "sql/func/func_catalog.h"
#include "sql/parse/parse.h"
#include "sql/session/notice.h"
#include "sql/session/statements.h"
#include "sql/types/postgres_names.h"

#define ROW_TRANSITIONS_REFUSED "ROW triggers with transition tables are not supported on"

static enum status
unsupported(struct sql_context *cx, const char *message)
{
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED, "%s",
                     message);
}

static enum status
invalid(struct sql_context *cx, const char *message)
{
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION, "%s",
                     message);
}

static enum status
refuse_kind(struct sql_context *cx, const struct table_def *table, const char *triggers)
{
    bool is_view = table->kind == RELATION_VIEW;
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE, "\"%s\" is a %s",
              table->name, is_view ? "view" : "table");
    diag_detail(cx->diag, "%s cannot have %s triggers.", is_view ? "Views" : "Tables",
                triggers);
    return STATUS_INVALID;
}

static enum status
check_kind(struct sql_context *cx, const struct table_def *table, const struct ast_trigger *ast)
{
    bool is_view = table->kind == RELATION_VIEW, for_rows = (ast->type & TRIGGER_ROW) != 0;
    bool is_instead = (ast->type & TRIGGER_INSTEAD) != 0;
    bool truncates = (ast->type & TRIGGER_TRUNCATE) != 0;
    TRY(foreign__refuse(cx, table, "CREATE TRIGGER"));
    if (!is_view && table->kind != RELATION_TABLE) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "relation \"%s\" cannot have triggers", table->name);
    }
    TRY(!is_view && is_instead ? refuse_kind(cx, table, "INSTEAD OF") : STATUS_OK);
    if (table->partitioning != NULL && for_rows && ast->transition_count > 0) {
        unsupported(cx, arena_printf(cx->arena, "\"%s\" is a partitioned table", table->name));
        diag_detail(cx->diag, ROW_TRANSITIONS_REFUSED " partitioned tables.");
        return STATUS_UNSUPPORTED;
    }
    TRY(is_view && for_rows && !is_instead ? refuse_kind(cx, table, "row-level BEFORE or AFTER")
                                           : STATUS_OK);
    TRY(is_view && truncates ? refuse_kind(cx, table, "TRUNCATE") : STATUS_OK);
    const char *fault =
        for_rows && truncates    ? "TRUNCATE FOR EACH ROW triggers are not supported"
        : !is_instead            ? NULL
        : !for_rows              ? "INSTEAD OF triggers must be FOR EACH ROW"
        : ast->condition != NULL ? "INSTEAD OF triggers cannot have WHEN conditions"
        : ast->columns.count > 0 ? "INSTEAD OF triggers cannot have column lists"
                                 : NULL;
    return fault != NULL ? unsupported(cx, fault) : STATUS_OK;
}

/* ---- REFERENCING ---- */

static enum status
check_may_have_transitions(struct sql_context *cx, const struct table_def *table,
                           const struct ast_trigger *ast)
{
    unsigned events = ast->type & (TRIGGER_INSERT | TRIGGER_UPDATE | TRIGGER_DELETE);
    if (table->kind == RELATION_VIEW) {
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE, "\"%s\" is a view",
                  table->name);
        diag_detail(cx->diag, "Triggers on views cannot have transition tables.");
        return STATUS_INVALID;
    }
    if ((ast->type & TRIGGER_ROW) != 0 && table->parent.v != 0) {
        return unsupported(cx, ROW_TRANSITIONS_REFUSED " partitions");
    }
    if ((ast->type & TRIGGER_ROW) != 0 && table->parent_count > 0) {
        return unsupported(cx, ROW_TRANSITIONS_REFUSED " inheritance children");
    }
    if ((ast->type & TRIGGER_BEFORE) != 0) {
        return invalid(cx, "transition table name can only be specified for an AFTER trigger");
    }
    const char *fault =
        (ast->type & TRIGGER_TRUNCATE) != 0
            ? "TRUNCATE triggers with transition tables are not supported"
        : (events & (events - 1)) != 0
            ? "transition tables cannot be specified for triggers with more than one event"
        : ast->columns.count > 0
            ? "transition tables cannot be specified for triggers with column lists"
            : NULL;
    return fault != NULL ? unsupported(cx, fault) : STATUS_OK;
}

static enum status
read_transitions(struct sql_context *cx, const struct table_def *table,
                 const struct ast_trigger *ast, struct trigger_def *trigger)
{
    for (unsigned i = 0; i < ast->transition_count; i++) {
        const struct ast_transition *one = &ast->transitions[i];
        const char **name =
            &trigger->transitions[one->is_new ? TRANSITION_NEW : TRANSITION_OLD];
        if (!one->is_table) {
            unsupported(cx, "ROW variable naming in the REFERENCING clause is not supported");
            diag_hint(cx->diag, "Use OLD TABLE or NEW TABLE for naming transition tables.");
            return STATUS_UNSUPPORTED;
        }
        TRY(check_may_have_transitions(cx, table, ast));
        if ((ast->type & (one->is_new ? TRIGGER_DELETE : TRIGGER_INSERT)) != 0) {
            return invalid(
                cx, one->is_new
                        ? "NEW TABLE can only be specified for an INSERT or UPDATE trigger"
                        : "OLD TABLE can only be specified for a DELETE or UPDATE trigger");
        }
        if (*name != NULL) {
            return invalid(cx, one->is_new ? "NEW TABLE cannot be specified multiple times"
                                           : "OLD TABLE cannot be specified multiple times");
        }
        *name = one->name;
    }
    const char *const *names = trigger->transitions;
    return ast->transition_count == 2 &&
                   strcmp(names[TRANSITION_OLD], names[TRANSITION_NEW]) == 0
               ? invalid(cx, "OLD TABLE name and NEW TABLE name cannot be the same")
               : STATUS_OK;
}

enum status
ddl__check_triggers_attachable(struct sql_context *cx, const struct table_def *table,
                               bool as_partition)
{
    for (const struct trigger_def *one = table->triggers; one != NULL; one = one->next) {
        if ((one->type & TRIGGER_ROW) != 0 && trigger_has_transitions(one)) {
            diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                      "trigger \"%s\" prevents table \"%s\" from becoming %s", one->name,
                      table->name, as_partition ? "a partition" : "an inheritance child");
            diag_detail(cx->diag, as_partition ? ROW_TRANSITIONS_REFUSED " partitions."
                                               : "ROW triggers with transition tables are not "
                                                 "supported in inheritance hierarchies.");
            return STATUS_UNSUPPORTED;
        }
    }
    return STATUS_OK;
}

/* ---- WHEN ---- */

struct condition_check {
    const struct table_def *table;
    unsigned type;
    const char *fault;   /* the first; NULL: none */
    bool is_unsupported; /* the fault has the SQLSTATE 0A000 */
    bool has_subquery;
};

/* expr_visit_fn. Range 0 is OLD, and range 1 is NEW. */
static void
check_column(void *arg, struct expr *expr, unsigned depth)
{
    struct condition_check *check = arg;
    UNUSED(depth);
    if (expr->kind != EXPR_COLUMN || check->fault != NULL) {
        return;
    }
    bool is_new = expr->column.range_no == 1;
    unsigned no = expr->column.column_no;
    if ((check->type & TRIGGER_ROW) == 0) {
        check->fault = "statement trigger's WHEN condition cannot reference column values";
    } else if (!is_new && (check->type & TRIGGER_INSERT) != 0) {
        check->fault = "INSERT trigger's WHEN condition cannot reference OLD values";
    } else if (is_new && (check->type & TRIGGER_DELETE) != 0) {
        check->fault = "DELETE trigger's WHEN condition cannot reference NEW values";
    } else if (is_new && (check->type & TRIGGER_BEFORE) != 0 && column_is_system(no)) {
        check->fault = "BEFORE trigger's WHEN condition cannot reference NEW system columns";
        check->is_unsupported = true;
    } else if (is_new && (check->type & TRIGGER_BEFORE) != 0 &&
               no < check->table->column_count && check->table->columns[no].generated) {
        check->fault = "BEFORE trigger's WHEN condition cannot reference NEW generated columns";
    }
}

/* query_visit_fn */
static void
note_subquery(void *check, struct query *query)
{
    UNUSED(query);
    ((struct condition_check *)check)->has_subquery = true;
}

static enum status
store_condition(struct sql_context *cx, const struct ast_trigger *ast,
                const struct table_def *table, struct trigger_def *trigger, struct buf *needs)
{
    struct ast_from old = {.kind = AST_FROM_TABLE, .table = ast->table}, new = old;
    struct ast_from *from[] = {&old, &new};
    struct condition_check check = {.table = table, .type = trigger->type};
    struct query *query;
    old.alias = old.table.alias = "old";
    new.alias = new.table.alias = "new";
    const struct ast_statement select = {
        .kind = AST_SELECT, .select = {.from = {2, from}, .where = ast->condition}};
    TRY(bind_query(cx, &select, &(struct bind_params){.is_closed = true, .is_stored = true},
                   &query));
    expr_each_query(query->where, note_subquery, &check);
    if (check.has_subquery) {
        return unsupported(cx, "cannot use subquery in trigger WHEN condition");
    }
    expr_walk(query->where, 0, check_column, &check);
    if (check.fault != NULL) {
        return check.is_unsupported ? unsupported(cx, check.fault) : invalid(cx, check.fault);
    }
    return stored_make_query(cx, query, &trigger->condition, needs);
}

/* ---- CREATE ---- */

static enum status
find_function(struct sql_context *cx, const struct ast_relation *name, uint32_t *oid_out)
{
    const struct function_search search = {.schema = name->schema, .name = name->name};
    struct user_function *function;
    if (strcmp(name->name, func_by_oid(SUPPRESS_REDUNDANT_OID)->name) == 0 &&
        (name->schema == NULL || strcmp(name->schema, "pg_catalog") == 0)) {
        *oid_out = SUPPRESS_REDUNDANT_OID;
        return access_require(cx, ACL_FUNCTION, *oid_out, RIGHT_EXECUTE);
    }
    TRY(catalog_find_functions(cx, &search, &function));
    function = user_function_like(function, &(struct func){0});
    const char *written = name->schema == NULL
                              ? name->name
                              : arena_printf(cx->arena, "%s.%s", name->schema, name->name);
    if (function == NULL && postgres_has(POSTGRES_FUNCTION, name->schema, name->name)) {
        return unsupported(
            cx,
            arena_printf(cx->arena, "%s() as a trigger function is not supported", written));
    }
    if (function == NULL) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_FUNCTION,
                         "function %s() does not exist", written);
    }
    *oid_out = function->func.oid;
    TRY(access_require(cx, ACL_FUNCTION, *oid_out, RIGHT_EXECUTE));
    return function->func.result == TYPE_TRIGGER
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                           "function %s must return type trigger", written);
}

/* *id_out stays as it is without FROM. */
static enum status
lock_from(struct sql_session *session, const struct ast_relation *name,
          const struct table_def *table, struct object_id *id_out)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *from;
    bool is_temporary = object_is_temporary(table->id);
    if (name == NULL) {
        return STATUS_OK;
    }
    TRY(catalog_get_table(cx, name->schema, name->name, &from));
    if (from->id.v >= CATALOG_OBJECT_ID_END) {
        TRY(ddl__lock_for_part(session, name, RIGHT_TRIGGER, TABLE_LOCK_ACCESS_SHARE, &from));
    }
    if (from->id.v < CATALOG_OBJECT_ID_END || from->kind == RELATION_INDEX ||
        from->kind == RELATION_COMPOSITE) {
        return unsupported(
            cx,
            "a constraint trigger FROM a system catalog, an index or a type is not supported");
    }
    *id_out = from->id;
    return object_is_temporary(from->id) == is_temporary
               ? STATUS_OK
               : unsupported(cx, "a constraint trigger between a temporary and a permanent "
                                 "relation is not supported");
}

static enum status
read_columns(struct sql_context *cx, const struct ast_name_list *names,
             const struct table_def *table, struct trigger_def *trigger, struct buf *needs)
{
    bool *is_named = arena_array(cx->arena, bool, table->column_count + 1);
    trigger->columns = arena_array(cx->arena, uint16_t, names->count + 1);
    for (unsigned i = 0; i < names->count; i++) {
        const char *name = names->items[i].name;
        unsigned no = ddl_column_no(table, name);
        if (no == table->column_count) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_COLUMN,
                             "column \"%s\" of relation \"%s\" does not exist", name,
                             table->name);
        }
        if (is_named[no]) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_COLUMN,
                             "column \"%s\" specified more than once", name);
        }
        is_named[no] = true;
        trigger->columns[trigger->column_count++] = (uint16_t)(no + 1);
        buf_append(needs, &(struct column_need){table->id, no + 1}, sizeof(struct column_need));
    }
    return STATUS_OK;
}

/* `trigger` has its function, mode, parent, FROM and transition tables,
 * and gets the rest from `ast`. */
static enum status
store_trigger(struct sql_context *cx, const struct ast_trigger *ast,
              const struct table_def *table, struct trigger_def trigger, struct buf *needs)
{
    const struct trigger_def *old = trigger_by_name(table, ast->name);
    trigger.id = old != NULL ? old->id : (struct object_id){0};
    trigger.table = table->id;
    trigger.name = ast->name;
    trigger.type = ast->type;
    trigger.is_constraint = ast->is_constraint;
    trigger.deferrable = ast->deferrable;
    trigger.deferred = ast->deferred;
    trigger.argument_count = ast->arguments.count;
    trigger.arguments = arena_array(cx->arena, const char *, ast->arguments.count + 1);
    if (trigger.argument_count > INT16_MAX) {
        return diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "a trigger cannot have more than %d arguments", INT16_MAX);
    }
    for (unsigned i = 0; i < trigger.argument_count; i++) {
        const char *argument = ast->arguments.items[i].name;
        trigger.arguments[i] = argument != NULL ? argument : "";
    }
    TRY(ast->condition == NULL ? STATUS_OK : store_condition(cx, ast, table, &trigger, needs));
    if (old != NULL && !ast->or_replace) {
        return trigger_refuse_name(cx, ast->name, table);
    }
    if (old != NULL && old->parent.v != 0 && trigger.parent.v == 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                         "trigger \"%s\" for relation \"%s\" is an internal or a child trigger",
                         ast->name, table->name);
    }
    if (old != NULL && old->is_constraint) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                         "trigger \"%s\" for relation \"%s\" is a constraint trigger",
                         ast->name, table->name);
    }
    if (trigger.from.v != 0) {
        buf_append(needs, &(struct column_need){trigger.from, 0}, sizeof(struct column_need));
    }
    TRY(read_columns(cx, &ast->columns, table, &trigger, needs));
    if (old != NULL && (old->type & ~trigger.type & TRIGGER_ROW) != 0 &&
        table->partitioning != NULL) {
        TRY(catalog_drop_trigger(cx, old->id)); /* a statement trigger has no copies */
        trigger.id.v = 0;
    }
    return catalog_put_trigger(cx, &trigger, needs);
}

/* Makes the trigger, and for a row trigger a copy in each partition, which is locked. */
static enum status
create_trigger(struct sql_context *cx, struct ast_trigger ast, struct object_id id,
               struct trigger_def trigger)
{
    const struct table_def *table;
    struct buf needs = BUF_EMPTY;
    TRY(thread_check_stack(cx->diag));
    TRY(catalog_table_by_id(cx, id, &table));
    if (trigger.parent.v != 0) {
        ast.table = (struct ast_relation){.schema = table->schema_name, .name = table->name};
    }
    enum status status = store_trigger(cx, &ast, table, trigger, &needs);
    buf_deinit(&needs);
    TRY(status);
    if (table->partitioning == NULL || (ast.type & TRIGGER_ROW) == 0) {
        return STATUS_OK;
    }
    TRY(catalog_table_by_id(cx, id, &table));
    trigger.parent = trigger_by_name(table, ast.name)->id;
    for (unsigned i = 0; i < table->partitioning->count; i++) {
        struct object_id partition = table->partitioning->partitions[i].table;
        if (table->partitioning->partitions[i].is_detaching) {
            continue;
        }
        TRY(access_require(cx, ACL_RELATION, partition.v, RIGHT_TRIGGER));
        TRY(create_trigger(cx, ast, partition, trigger));
    }
    return STATUS_OK;
}

enum status
statement_create_trigger(struct sql_session *session, struct run *run, struct sql_sink *sink,
                         struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    struct sql_context *cx = session_context(session);
    const struct ast_trigger *ast = &run->compiled->ast->trigger;
    const struct table_def *table;
    struct trigger_def trigger = {.mode = TRIGGER_ON_ORIGIN};
    TRY(catalog_require_triggers(cx, "CREATE TRIGGER"));
    TRY(ddl__lock_for_part(session, &ast->table, RIGHT_TRIGGER, TABLE_LOCK_SHARE_ROW_EXCLUSIVE,
                           &table));
    TRY(check_kind(cx, table, ast));
    TRY(read_transitions(cx, table, ast, &trigger));
    struct object_id id = table->id;
    TRY(lock_from(session, ast->from, table, &trigger.from));
    TRY(catalog_table_by_id(cx, id, &table));
    /* An older snapshot would miss a newer partition. */
    TRY(table->partitioning != NULL && session_is_repeatable_read(session)
            ? references_check_seen(cx, table->id)
            : STATUS_OK);
    TRY(find_function(cx, &ast->function, &trigger.function));
    return create_trigger(cx, *ast, table->id, trigger);
}

/* The text of the trigger is read again, because a partition numbers its columns otherwise. */
static enum status
inherit_trigger(struct sql_context *cx, const struct trigger_def *of_parent,
                struct object_id partition)
{
    struct sql_context exact = sql_context_of_reread_text(cx);
    struct buf text = BUF_EMPTY;
    struct parsed_script script;
    bool found;
    TRY(access_require(cx, ACL_FUNCTION, of_parent->function, RIGHT_EXECUTE));
    if (of_parent->from.v != 0) {
        TRY(access_require(cx, ACL_RELATION, of_parent->from.v, RIGHT_TRIGGER));
        TRY(table_lock(cx->txn, of_parent->from, TABLE_LOCK_ACCESS_SHARE, LOCK_WAIT, cx->diag));
    }
    enum status status =
        cx->catalog_hooks->trigger_definition(&exact, of_parent->id.v, false, &text, &found);
    const char *statement = arena_strndup(cx->arena, text.data, text.size);
    buf_deinit(&text);
    TRY(status);
    TRY(parse_script(statement, cx->arena, &script, cx->diag));
    return create_trigger(cx, script.statements[0]->trigger, partition,
                          (struct trigger_def){.parent = of_parent->id,
                                               .function = of_parent->function,
                                               .from = of_parent->from,
                                               .mode = of_parent->mode});
}

enum status
ddl__inherit_triggers(struct sql_context *cx, struct object_id parent,
                      struct object_id partition)
{
    const struct table_def *table;
    TRY(catalog_table_by_id(cx, parent, &table));
    for (const struct trigger_def *one = table->triggers; one != NULL; one = one->next) {
        TRY((one->type & TRIGGER_ROW) != 0 ? inherit_trigger(cx, one, partition) : STATUS_OK);
    }
    return STATUS_OK;
}

/* ---- the constraint of a trigger ---- */

enum status
ddl__find_constraint_trigger(struct sql_context *cx, const struct table_def *table,
                             const char *name, const struct trigger_def **trigger_out)
{
    uint32_t id = 0;
    TRY(table->triggers != NULL ? catalog_constraint_id(cx, table->id, name, &id) : STATUS_OK);
    *trigger_out = trigger_by_constraint(table, id);
    return STATUS_OK;
}

enum status
ddl__keep_trigger_constraint(struct sql_context *cx, const struct table_def *table,
                             const char *name)
{
    const struct trigger_def *trigger;
    const char *owner;
    TRY(ddl__find_constraint_trigger(cx, table, name, &trigger));
    if (trigger == NULL) {
        return STATUS_OK;
    }
    TRY(dependents__trigger_name(cx, trigger, &owner));
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop constraint %s on table %s because %s requires it", name,
              dependents__name(cx, table), owner);
    diag_hint(cx->diag, "You can drop %s instead.", owner);
    return STATUS_INVALID;
}

/* ---- ALTER and DROP ---- */

/* With its copies in partitions. */
static enum status
rename_trigger(struct sql_context *cx, const struct table_def *table,
               const struct ast_trigger *ast)
{
    struct trigger_def trigger = *trigger_by_name(table, ast->name);
    const struct partitioning *p =
        (trigger.type & TRIGGER_ROW) != 0 ? table->partitioning : NULL;
    TRY(thread_check_stack(cx->diag));
    if (trigger_by_name(table, ast->new_name) != NULL) {
        return trigger_refuse_name(cx, ast->new_name, table);
    }
    trigger.name = ast->new_name;
    TRY(catalog_put_trigger(cx, &trigger, NULL));
    for (unsigned i = 0; p != NULL && i < p->count; i++) {
        TRY(catalog_table_by_id(cx, p->partitions[i].table, &table));
        TRY(trigger_by_name(table, ast->name) != NULL ? rename_trigger(cx, table, ast)
                                                      : STATUS_OK);
    }
    return STATUS_OK;
}

static enum status
refuse_drop_of_copy(struct sql_context *cx, const struct table_def *table,
                    const struct trigger_def *trigger)
{
    const struct table_def *parent;
    TRY(catalog_table_by_id(cx, table->parent, &parent));
    const char *own = dependents__name(cx, table), *above = dependents__name(cx, parent);
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop trigger %s on table %s because trigger %s on table %s requires it",
              trigger->name, own, trigger->name, above);
    diag_hint(cx->diag, "You can drop trigger %s on table %s instead.", trigger->name, above);
    return STATUS_INVALID;
}

enum status
statement_alter_trigger(struct sql_session *session, struct run *run, struct sql_sink *sink,
                        struct sql_result *result)
{
    UNUSED(sink);
    UNUSED(result);
    struct sql_context *cx = session_context(session);
    const struct ast_trigger *ast = &run->compiled->ast->trigger;
    const struct table_def *table;
    TRY(ddl__lock_for_part(session, &ast->table, RIGHT_OWNER, TABLE_LOCK_ACCESS_EXCLUSIVE,
                           &table));
    const struct trigger_def *old = trigger_by_name(table, ast->name);
    if (old == NULL) {
        return trigger_refuse_name(cx, ast->name, table);
    }
    if (old->parent.v != 0) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "cannot rename trigger \"%s\" on table \"%s\"", ast->name, table->name);
        diag_hint(cx->diag, "Rename the trigger on the partitioned table instead.");
        return STATUS_UNSUPPORTED;
    }
    return strcmp(ast->name, ast->new_name) == 0 ? STATUS_OK : rename_trigger(cx, table, ast);
}

static bool
has_trigger(const struct table_def *table, const char *name)
{
    return trigger_by_name(table, name) != NULL;
}

enum status
statement_drop_trigger(struct sql_session *session, struct run *run, struct sql_sink *sink,
                       struct sql_result *result)
{
    UNUSED(result);
    struct sql_context *cx = session_context(session);
    const struct ast_trigger *ast = &run->compiled->ast->trigger;
    const struct table_def *table;
    const struct named_part part = {"trigger", ast->name, &ast->table, has_trigger};
    bool is_skipped = false;
    TRY(ast->if_exists ? ddl__skip_missing_part(session, &part, sink, &is_skipped) : STATUS_OK);
    if (is_skipped) {
        return STATUS_OK;
    }
    TRY(ddl__lock_for_part(session, &ast->table, RIGHT_OWNER, TABLE_LOCK_ACCESS_EXCLUSIVE,
                           &table));
    const struct trigger_def *trigger = trigger_by_name(table, ast->name);
    if (trigger != NULL) {
        return trigger->parent.v != 0 ? refuse_drop_of_copy(cx, table, trigger)
                                      : catalog_drop_trigger(cx, trigger->id);
    }
    return ast->if_exists ? statement_drop_trigger(session, run, sink, result)
                          : trigger_refuse_name(cx, ast->name, table);
}
