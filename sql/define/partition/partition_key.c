/* partition_key.c: PARTITION BY. SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind.h"
#include "sql/bind/bind_partition.h"
#include "sql/bind/collate.h"
#include "sql/bind/stored.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/operator_class.h"
#include "sql/define/partition/partition.h"

#include <strings.h>

static enum status
read_strategy(struct sql_context *cx, const struct ast_partition_key *ast,
              struct partitioning *p)
{
    static const char *const names[] = {"range", "list", "hash"};
    for (unsigned i = 0; i < ARRAY_SIZE(names); i++) {
        if (strcasecmp(ast->strategy, names[i]) == 0) {
            p->strategy = (enum partition_strategy)names[i][0];
        }
    }
    if (ast->column_count > PARTITION_KEYS_MAX) {
        return diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_COLUMNS,
                         "cannot partition using more than %d columns", PARTITION_KEYS_MAX);
    }
    if (p->strategy == 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "unrecognized partitioning strategy \"%s\"", ast->strategy);
    }
    return p->strategy != PARTITION_BY_LIST || ast->column_count == 1
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                           "cannot use \"list\" partition strategy with more than one column");
}

static enum status
bind_column(struct sql_context *cx, const struct table_def *table,
            const struct ast_index_column *ast, struct expr **expr_out)
{
    if (ast->name == NULL) {
        enum status status = bind_partition_expr(cx, ast->expr, table, expr_out);
        cx->diag->position = 0; /* PostgreSQL shows no place here */
        return status;
    }
    unsigned no = ddl_column_no(table, ast->name);
    if (no == table->column_count) {
        diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_COLUMN,
                  "column \"%s\" named in partition key does not exist", ast->name);
        diag_position(cx->diag, ast->position);
        return STATUS_NOT_FOUND;
    }
    *expr_out = arena_new(cx->arena, struct expr);
    **expr_out = (struct expr){
        .kind = EXPR_COLUMN, .type = table->columns[no].type, .column.column_no = no};
    return STATUS_OK;
}

/* A row is routed by what is written into it. */
static enum status
refuse_generated(struct sql_context *cx, const struct table_def *table, struct expr *key,
                 int position)
{
    struct index_exprs exprs = {.count = 1, .exprs = &key};
    index_exprs_note_reads(cx, &exprs);
    for (unsigned i = 0; i < exprs.read_count; i++) {
        const struct column_def *column = &table->columns[exprs.reads[i]];
        if (column->generated) {
            diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                      "cannot use generated column in partition key");
            diag_detail(cx->diag, "Column \"%s\" is a generated column.", column->name);
            diag_position(cx->diag, position);
            return STATUS_INVALID;
        }
    }
    return STATUS_OK;
}

/* Bounds are stored as values, and ALTER TYPE would change what those of a row type mean. */
static enum status
check_type(struct sql_context *cx, const struct partitioning *p, const struct type *type)
{
    const struct operator_class *class;
    bool is_hash = p->strategy == PARTITION_BY_HASH;
    TRY(operator_class_resolve(cx, METHOD_BTREE, NULL, type, &class));
    if (!type_is_row(type_without_domain(type_named(type))) && type->column_kind != 0 &&
        (!is_hash || partition_hash_takes(type))) {
        return STATUS_OK;
    }
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "a %spartition key of type %s is not supported", is_hash ? "hash " : "",
                     type->sql_name);
}

/* Moves a COLLATE around the whole expression to the key. */
static enum status
take_collation(struct sql_context *cx, const struct table_def *table,
               const struct ast_index_column *ast, struct expr *expr, struct partition_key *key)
{
    uint32_t named;
    TRY(bind_collation_of(cx, expr->type, &ast->collation, &named));
    named =
        named == 0 && expr->written_collation != NULL ? expr->written_collation->oid : named;
    const uint32_t implied = expr_collation(expr);
    key->collation = named != 0     ? named
                     : implied != 0 ? implied
                                    : index_usual_collation(table, key->column_no, key->type);
    for (; expr != NULL; expr = expr_is_bare_cast(expr) ? expr->args[0] : NULL) {
        expr->written_collation = NULL;
    }
    return references_hold_securable(cx, (struct object_ref){ACL_COLLATION, key->collation, 0});
}

enum status
partition__set_key(struct sql_context *cx, struct object_id table_id,
                   const struct ast_create_table *statement)
{
    const struct ast_partition_key *ast = statement->partition_by;
    struct partitioning p = {.key_count = ast->column_count};
    struct index_exprs computed = {.exprs = arena_array(cx->arena, struct expr *, p.key_count)};
    const struct table_def *table;
    const char *no_condition;
    if (statement->options.count > 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "unrecognized parameter \"%s\"", statement->options.items[0].name);
    }
    TRY(read_strategy(cx, ast, &p));
    TRY(catalog_table_by_id(cx, table_id, &table));
    for (unsigned i = 0; i < p.key_count; i++) {
        struct expr *key;
        TRY(bind_column(cx, table, &ast->columns[i], &key));
        TRY(refuse_generated(cx, table, key, ast->columns[i].position));
        p.keys[i] = (struct partition_key){.column_no = COLUMN_COMPUTED,
                                           .type = type_without_domain(key->type)};
        TRY(check_type(cx, &p, p.keys[i].type));
        if (key->kind == EXPR_COLUMN) {
            p.keys[i].column_no = (uint16_t)key->column.column_no;
        } else {
            computed.exprs[computed.count++] = key;
        }
        TRY(take_collation(cx, table, &ast->columns[i], key, &p.keys[i]));
    }
    TRY(stored_make_index(cx, table, &computed, &p.expressions, &no_condition));
    return catalog_set_partition_key(cx, table_id, &p);
}

enum status
partition__bind_key(struct sql_context *cx, const struct table_def *table,
                    struct index_exprs *key_out)
{
    *key_out = (struct index_exprs){0};
    if (table->partitioning != NULL) {
        key_out->count = table->partitioning->key_count;
        TRY(stored_bind_partition_key(cx, table, &key_out->exprs));
        index_exprs_note_reads(cx, key_out);
    }
    return STATUS_OK;
}

enum status
partition__check_not_key(struct sql_context *cx, const struct table_def *table,
                         unsigned column_no, const char *verb)
{
    struct index_exprs key;
    TRY(partition__bind_key(cx, table, &key));
    for (unsigned i = 0; i < key.read_count; i++) {
        if (key.reads[i] == column_no) {
            return diag_fail(
                cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TABLE_DEFINITION,
                "cannot %s column \"%s\" because it is part of the partition key of "
                "relation \"%s\"",
                verb, table->columns[column_no].name, table->name);
        }
    }
    return STATUS_OK;
}
