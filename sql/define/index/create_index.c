/* create_index.c: CREATE INDEX. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/bind/collate.h"
#include "sql/bind/stored_index.h"
#include "sql/catalog/objects/collation.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/views/system_attributes.h"
#include "sql/define/common.h"
#include "sql/define/define.h"
#include "sql/define/index/index.h"
#include "sql/define/locked_names.h"
#include "sql/define/partition/partition.h"
#include "sql/define/table/table.h"
#include "sql/define/tablespace.h"
#include "sql/exec/key_program.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/session/maintenance/maintenance.h"
#include "sql/session/notice.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/session/transaction.h"
#include "sql/settings/options.h"

struct index_maker {
    struct sql_session *session;
    const struct ast_create_index *statement;
    const struct table_def *table;
    struct new_index index;
    struct index_program program;
    struct index_exprs exprs, written;        /* see struct bound_key */
    const char *names[2 * INDEX_COLUMNS_MAX]; /* of its columns, each once */
    unsigned name_count;
};

/* What the statement asks for and the method cannot do; NULL: nothing. */
static const char *
lacking_ability(const struct ast_create_index *statement, const struct index_method *method)
{
    if (statement->unique && !index_method_has(method, METHOD_CAN_UNIQUE)) {
        return "unique indexes";
    }
    if (statement->include.count > 0 && !index_method_has(method, METHOD_CAN_INCLUDE)) {
        return "included columns";
    }
    if (statement->column_count > 1 && !index_method_has(method, METHOD_CAN_MULTI_COLUMN)) {
        return "multicolumn indexes";
    }
    for (unsigned i = 0; i < statement->column_count; i++) {
        const struct ast_index_column *column = &statement->columns[i];
        if ((column->order_given || column->nulls_given) &&
            !index_method_has(method, METHOD_CAN_ORDER)) {
            return column->order_given ? "ASC/DESC options" : "NULLS FIRST/LAST options";
        }
    }
    return NULL;
}

static enum status
choose_method(struct sql_context *cx, const struct ast_create_index *statement,
              const struct index_method **method_out)
{
    *method_out = METHOD_BTREE;
    TRY(statement->method == NULL ? STATUS_OK
                                  : index_method_find(cx, statement->method, method_out));
    const struct index_method *method = *method_out;
    const char *what = lacking_ability(statement, method);
    if (what != NULL) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "access method \"%s\" does not support %s", method->name, what);
    }
    return method->since == 0
               ? STATUS_OK
               : catalog_require_release(
                     cx, method->since,
                     arena_printf(cx->arena, "access method \"%s\"", method->name));
}

/* A column's second time counts: "a_a1". */
const char *
ddl__column_names(struct arena *arena, const struct table_def *table,
                  const struct index_column *columns, unsigned count)
{
    char *text = arena_strdup(arena, "");
    for (unsigned i = 0; i < count; i++) {
        unsigned again = 0;
        for (unsigned k = 0; k < i; k++) {
            again += columns[k].column_no == columns[i].column_no;
        }
        text = arena_printf(arena, "%s%s%s", text, i == 0 ? "" : "_",
                            table->columns[columns[i].column_no].name);
        if (again > 0) {
            text = arena_printf(arena, "%s%u", text, again);
        }
    }
    return text;
}

enum status
ddl__check_key_size(struct sql_context *cx, unsigned count)
{
    if (count > INDEX_COLUMNS_MAX) {
        return diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_COLUMNS,
                         "cannot use more than %d columns in an index", INDEX_COLUMNS_MAX);
    }
    return STATUS_OK;
}

/* As PostgreSQL: a name that is there already gets a number. */
static const char *
add_name(struct index_maker *m, const char *wanted)
{
    const char *name = wanted;
    for (unsigned again = 0;; again++) {
        unsigned i = 0;
        if (again > 0) {
            name = arena_printf(session_context(m->session)->arena, "%s%u", wanted, again);
        }
        while (i < m->name_count && strcmp(m->names[i], name) != 0) {
            i++;
        }
        if (i == m->name_count) {
            m->names[m->name_count++] = name;
            return name;
        }
    }
}

static enum status
find_column(struct index_maker *m, const char *name, uint16_t *no_out)
{
    TRY(system_attribute_refuse(m->table, name, "index", session_context(m->session)->diag));
    unsigned no = ddl_column_no(m->table, name);
    *no_out = (uint16_t)no;
    return no < m->table->column_count
               ? STATUS_OK
               : diag_fail(session_context(m->session)->diag, STATUS_NOT_FOUND,
                           SQLSTATE_UNDEFINED_COLUMN, "column \"%s\" does not exist", name);
}

static enum status
add_expression(struct index_maker *m, const struct ast_expr *ast, unsigned no,
               const struct type **type_out)
{
    struct bound_key key;
    struct index_column *column = &m->index.columns[no];
    TRY(bind_index_expr(session_context(m->session), ast, m->table, &key));
    struct expr *expr = key.computed;
    *type_out = expr->type;
    if (type_named(type_without_domain(expr->type))->oid == m->table->id.v) {
        return diag_fail(session_context(m->session)->diag, STATUS_UNSUPPORTED,
                         SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "an index key of its own table's row type is not supported");
    }
    m->index.collations[no] =
        expr->written_collation == NULL ? expr_collation(expr) : expr->written_collation->oid;
    expr->written_collation = NULL; /* it is that of the key, also below a bare cast */
    for (struct expr *at = key.written; at != NULL;
         at = expr_is_bare_cast(at) ? at->args[0] : NULL) {
        at->written_collation = NULL;
    }
    /* A column in parentheses is no expression; for a unique index, see index_def.cast_keys. */
    if ((m->index.unique ? expr : key.written)->kind == EXPR_COLUMN) {
        if (key.written->kind != EXPR_COLUMN &&
            bind_keys_keep_casts(session_context(m->session))) {
            m->index.cast_keys |= 1U << no;
            m->written.exprs[m->written.count++] = key.written;
        }
        column->column_no = (uint16_t)expr->column.column_no;
        (void)add_name(m, m->table->columns[column->column_no].name);
        return STATUS_OK;
    }
    const char *name = bind_column_name(ast);
    column->column_no = COLUMN_COMPUTED;
    m->program.computed[no].name = add_name(m, strcmp(name, "?column?") == 0 ? "expr" : name);
    m->program.computed[no].type = expr->type;
    m->program.computed[no].typmod = key.written->typmod;
    m->exprs.exprs[m->exprs.count++] = expr;
    m->written.exprs[m->written.count++] = key.written;
    return STATUS_OK;
}

/* Checks that the written name leads to the class of an extension, and keeps DROP EXTENSION
 * waiting until it can see the index. */
static enum status
use_member_class(struct index_maker *m, const struct ast_index_column *ast,
                 const struct operator_class *class)
{
    struct sql_context *cx = session_context(m->session);
    struct installed_extension *installed;
    bool is_found = true;
    TRY(catalog_extension_by_name(cx, class->extension, &installed));
    if (ast->class_schema != NULL) {
        uint32_t schema;
        TRY(securable_find(cx, ACL_SCHEMA, ast->class_schema, &schema));
        TRY(access_require(cx, ACL_SCHEMA, schema, RIGHT_USAGE));
        is_found = schema == installed->schema;
    } else if (ast->operator_class != NULL) {
        TRY(operator_class_is_visible(cx, class, &is_found));
    }
    if (!is_found) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                         "operator class \"%s%s%s\" does not exist for access method \"%s\"",
                         ast->class_schema != NULL ? ast->class_schema : "",
                         ast->class_schema != NULL ? "." : "", class->name,
                         class->method->name);
    }
    return ddl_lock_object(m->session, installed->id, TABLE_LOCK_ACCESS_SHARE);
}

static enum status
add_column(struct index_maker *m, unsigned no)
{
    struct sql_context *cx = session_context(m->session);
    const struct ast_index_column *ast = &m->statement->columns[no];
    struct index_column *column = &m->index.columns[no];
    const struct type *type;
    if (ast->name == NULL) {
        TRY(add_expression(m, ast->expr, no, &type));
    } else {
        TRY(find_column(m, ast->name, &column->column_no));
        type = m->table->columns[column->column_no].type;
        (void)add_name(m, ast->name);
    }
    if (ast->collation.name != NULL) {
        TRY(bind_collation_of(cx, type, &ast->collation, &m->index.collations[no]));
    }
    column->descending = ast->descending;
    column->nulls_first = ast->nulls_first;
    const struct operator_class *class;
    TRY(operator_class_resolve(cx, m->index.method, ast->operator_class, type, &class));
    TRY(class->extension == NULL ? STATUS_OK : use_member_class(m, ast, class));
    if (ast->has_class_options) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "operator class %s has no options", class->name);
    }
    if (type->column_kind == 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                         "column \"%s\" has pseudo-type %s", m->names[no], type->sql_name);
    }
    m->index.class_names[no] = ast->operator_class;
    return STATUS_OK;
}

enum status
ddl__check_index_copy(struct sql_context *cx, const struct table_def *table,
                      const struct index_def *index)
{
    for (unsigned i = 0; i < index->storage.column_count; i++) {
        const uint16_t column_no = index->storage.columns[i].column_no;
        const struct type *type =
            column_no == COLUMN_COMPUTED ? index->computed[i] : table->columns[column_no].type;
        const struct collation *collation = NULL;
        if (collation_is_of_user(index->collations[i]) && type != NULL &&
            index->collations[i] != type_collation(type)) {
            TRY(catalog_collation_by_oid(cx, index->collations[i], &collation));
        }
        TRY(collation != NULL ? access_require(cx, ACL_SCHEMA, collation->schema, RIGHT_USAGE)
                              : STATUS_OK);
    }
    return STATUS_OK;
}

static enum status
add_includes(struct index_maker *m)
{
    const struct ast_name_list *names = &m->statement->include;
    for (unsigned i = 0; i < names->count; i++) {
        if (names->items[i].name == NULL) {
            return diag_fail(session_context(m->session)->diag, STATUS_UNSUPPORTED,
                             SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "expressions are not supported in included columns");
        }
        TRY(find_column(m, names->items[i].name, &m->index.includes[i]));
        (void)add_name(m, names->items[i].name);
        m->index.include_count++;
    }
    return STATUS_OK;
}

enum status
ddl_index_context(struct sql_context *cx, const struct table_def *table, bool is_inherited,
                  struct sql_context *out)
{
    *out = index_owner_context(cx, table);
    while (is_inherited && table->parent.v != 0) {
        bool has_more;
        TRY(catalog_table_by_id(cx, table->parent, &table));
        TRY(access_is_member(cx, out->acting.role, MEMBERSHIP_INHERITED, table->owner,
                             &has_more));
        out->acting.role = has_more ? table->owner : out->acting.role;
    }
    return STATUS_OK;
}

static enum status
owner_context(const struct index_maker *m, struct sql_context *out)
{
    return ddl_index_context(session_context(m->session), m->table,
                             m->statement->partition != 0, out);
}

/* The build does not call a function that gives no keys, so a query tries it on the rows. */
static enum status
check_omitted_keys(struct index_maker *m, struct sql_sink *sink)
{
    struct sql_context cx;
    TRY(owner_context(m, &cx));
    const char *why = index_program_omission(&cx, m->table, &m->exprs, m->program.code);
    if (why == NULL) {
        return STATUS_OK;
    }
    bool has_rows;
    TRY(ddl__has_rows(&cx, m->table->id, &has_rows));
    if (has_rows) {
        const char *trial =
            stored_index_trial(cx.arena, m->program.expressions, m->program.condition);
        TRY(ddl__check_rows(m->session, m->table, m->table->owner, trial, m->index.name));
    }
    session_notice_detail(m->session, sink, &(struct notice){"WARNING", SQLSTATE_WARNING, why},
                          "queries will not use index \"%s\"", m->index.name);
    return STATUS_OK;
}

/* What the index computes, in its three forms. */
static enum status
make_program(struct index_maker *m)
{
    struct sql_context *cx = session_context(m->session);
    struct index_exprs *exprs = &m->exprs;
    if (m->statement->where != NULL) {
        struct bound_key condition;
        TRY(bind_index_condition(cx, m->statement->where, m->table, &condition));
        exprs->condition = condition.computed;
        m->written.condition = condition.written;
    }
    if (m->written.count == 0 && exprs->condition == NULL) {
        return STATUS_OK;
    }
    /* Between a change of the type's fields and the rebuild, it would refuse the wrong rows. */
    if (m->index.unique && index_exprs_take_whole_rows(cx, exprs)) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "a unique index that computes with a whole composite value is not supported");
        diag_hint(cx->diag, "Use the value itself as a key, or select its fields.");
        return STATUS_UNSUPPORTED;
    }
    index_exprs_note_reads(cx, exprs);
    struct sql_context of_owner;
    TRY(owner_context(m, &of_owner));
    TRY(exprs->count == 0 && exprs->condition == NULL
            ? STATUS_OK
            : ddl__compile_index(&of_owner, m->table, exprs, &m->program.code));
    m->program.read_count = exprs->read_count;
    m->program.reads = exprs->reads;
    m->index.program = &m->program;
    return stored_make_index(cx, m->table, &m->written, &m->program.expressions,
                             &m->program.condition);
}

enum status
ddl__compile_index(struct sql_context *cx, const struct table_def *table,
                   const struct index_exprs *exprs, struct slice *code_out)
{
    if (exprs->read_count > INDEX_READS_MAX) {
        return diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_COLUMNS,
                         "expressions of an index can read at most %d columns",
                         INDEX_READS_MAX);
    }
    const struct key_program_source source = {.table = table,
                                              .expr_count = exprs->count,
                                              .exprs = exprs->exprs,
                                              .condition = exprs->condition,
                                              .read_count = exprs->read_count,
                                              .reads = exprs->reads,
                                              .may_omit_keys = exprs->may_omit_keys};
    /* Constants are computed now, and kept: quote_ident('a') must not follow this session. */
    struct sql_context of_all = *cx;
    struct text_style style = cx->style != NULL ? *cx->style : (struct text_style){0};
    style.quotes_all_names = false;
    of_all.style = cx->style != NULL ? &style : NULL;
    return key_program_make(&of_all, &source, code_out);
}

static enum status
choose_name(struct index_maker *m)
{
    const char *columns = "";
    for (unsigned i = 0; i < m->name_count; i++) {
        columns = arena_printf(session_context(m->session)->arena, "%s%s%s", columns,
                               i == 0 ? "" : "_", m->names[i]);
    }
    return ddl__make_name(m->session, m->table->schema, m->table->name, columns, "idx",
                          &m->index.name);
}

/* The parent's owner needs no right on a partition. */
static enum status
lock_table(struct sql_session *session, const struct ast_create_index *statement,
           bool concurrently, const struct table_def **table_out)
{
    struct sql_context *cx = session_context(session);
    const struct object_id partition = {statement->partition};
    bool moved = false;
    TRY(partition.v != 0
            ? catalog_table_by_id(cx, partition, table_out)
            : ddl_find_table(session, &statement->table, "CREATE INDEX", table_out));
    if (concurrently && (*table_out)->partitioning != NULL) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "cannot create index on partitioned table \"%s\" concurrently",
                  (*table_out)->name);
        diag_hint(cx->diag, "Create it on each partition first, and then on the table.");
        return STATUS_UNSUPPORTED;
    }
    TRY(access_require(cx, ACL_SCHEMA, (*table_out)->schema, RIGHT_CREATE));
    TRY(ddl_lock(session, (*table_out)->id,
                 concurrently ? TABLE_LOCK_SHARE_UPDATE_EXCLUSIVE : TABLE_LOCK_SHARE));
    TRY(foreign_keys_check_idle(session, *table_out, "CREATE INDEX"));
    if (partition.v != 0) {
        return catalog_table_by_id(cx, partition, table_out);
    }
    TRY(ddl_name_moved(cx, &statement->table, (*table_out)->id, &moved));
    return moved ? lock_table(session, statement, concurrently, table_out)
                 : ddl_find_table(session, &statement->table, "CREATE INDEX", table_out);
}

/* `job` is given for CONCURRENTLY, and gets the work of the other nodes. */
static enum status
create_index(struct sql_session *session, const struct ast_create_index *statement,
             struct sql_sink *sink, struct maintenance *job)
{
    struct sql_context *cx = session_context(session);
    struct index_maker *m = arena_new(cx->arena, struct index_maker);
    *m = (struct index_maker){.session = session, .statement = statement};
    m->index = (struct new_index){.name = statement->name,
                                  .unique = statement->unique,
                                  .concurrently = job != NULL,
                                  .nulls_not_distinct =
                                      statement->unique && statement->nulls_not_distinct,
                                  .column_count = statement->column_count};
    TRY(choose_method(cx, statement, &m->index.method));
    TRY(index_options(cx, &statement->options, m->index.method, &m->index.options));
    TRY(ddl__check_key_size(cx, statement->column_count + statement->include.count));
    TRY(lock_table(session, statement, job != NULL, &m->table));
    TRY(ddl__choose_tablespace(session, statement->tablespace, m->table->schema,
                               &m->index.tablespace));
    m->exprs.may_omit_keys = !statement->unique;
    m->exprs.exprs = arena_array(cx->arena, struct expr *, statement->column_count);
    m->written.exprs = arena_array(cx->arena, struct expr *, statement->column_count);
    for (unsigned i = 0; i < statement->column_count; i++) {
        TRY(add_column(m, i));
    }
    TRY(add_includes(m));
    TRY(make_program(m));
    if (m->index.name == NULL) {
        TRY(choose_name(m));
    }
    bool taken = false;
    TRY(ddl__check_free_name(session, m->table->schema, m->index.name, statement->if_not_exists,
                             sink, &taken));
    if (taken) {
        return STATUS_OK;
    }
    TRY(check_omitted_keys(m, sink));
    struct work work = {.kind = WORK_BUILD_INDEX_CONCURRENTLY, .table = m->table->id};
    if (job == NULL) {
        m->index.spares_table_row = maintenance_defer_facts(session, m->table->id);
        TRY(catalog_add_index(cx, m->table, &m->index, &work.index));
        return maintenance_count_indexed(session, m->table, work.index);
    }
    maintenance_begin_work(job, work);
    TRY(catalog_add_index(cx, m->table, &m->index, &work.index));
    maintenance_add(job, (struct work){WORK_AWAIT_INDEX, work.table, work.index});
    return maintenance_count_indexed(session, m->table, work.index);
}

enum status
ddl__create_index(struct sql_session *session, const struct ast_create_index *statement,
                  struct sql_sink *sink)
{
    return statement->concurrently
               ? diag_fail(session_context(session)->diag, STATUS_INVALID,
                           SQLSTATE_ACTIVE_SQL_TRANSACTION,
                           "CREATE INDEX CONCURRENTLY cannot be part of another statement")
               : create_index(session, statement, sink, NULL);
}

static enum status
create_concurrently(struct maintenance *job, const struct ast_create_index *statement)
{
    struct sql_session *session = job->session;
    struct sql_context *cx = session_context(session);
    TRY(session_forbid_block(session, "CREATE INDEX CONCURRENTLY", cx->diag));
    const struct table_def *table; /* a wrong name makes no job */
    TRY(ddl_find_table(session, &statement->table, "CREATE INDEX", &table));
    TRY(maintenance_begin(job, "CREATE INDEX CONCURRENTLY",
                          maintenance_name(cx->arena, &statement->table), 2));
    maintenance_begin_stage(job, 1);
    TRY(create_index(session, statement, session_sink(session), job));
    TRY(maintenance_commit(job));
    return maintenance_await_nodes(job);
}

enum status
statement_create_index(struct sql_session *session, struct run *run, struct sql_sink *sink,
                       struct sql_result *result)
{
    UNUSED(result);
    const struct ast_create_index *statement = &run->compiled->ast->create_index;
    if (statement->concurrently) {
        struct maintenance job = {.session = session};
        return maintenance_end(&job, create_concurrently(&job, statement));
    }
    const struct table_def *table;
    TRY(create_index(session, statement, sink, NULL));
    TRY(catalog_get_table(session_context(session), statement->table.schema,
                          statement->table.name, &table));
    return partition__pass_down(session, table->id, statement->table.only);
}
