/* partition_bound.c: FOR VALUES and VALUES LESS THAN: the bound of a new partition, and whether
 * it overlaps those of the others.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_partition.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/define/partition/partition.h"
#include "sql/exec/exec.h"

struct bound_maker {
    struct sql_context *cx;
    const struct table_def *parent;
    const struct partitioning *p;
    struct expr **keys;
    const char *name;
    const struct ast_partition_bound *ast;
    struct partition_bound *bound;
};

static enum status
fail_at(const struct bound_maker *m, int position, const char *sqlstate, const char *message)
{
    diag_fail(m->cx->diag, STATUS_INVALID, sqlstate, "%s", message);
    diag_position(m->cx->diag, position);
    return STATUS_INVALID;
}

static enum status
name_of(const struct bound_maker *m, unsigned no, const char **name_out)
{
    const struct table_def *partition;
    TRY(catalog_table_by_id(m->cx, m->p->partitions[no].table, &partition));
    *name_out = partition->name;
    return STATUS_OK;
}

static enum status
refuse_overlap(const struct bound_maker *m, unsigned no, int position)
{
    const char *other;
    TRY(name_of(m, no, &other));
    return fail_at(
        m, position, SQLSTATE_INVALID_OBJECT_DEFINITION,
        arena_printf(m->cx->arena,
                     m->bound->is_default
                         ? "partition \"%s\" conflicts with existing default partition \"%s\""
                         : "partition \"%s\" would overlap partition \"%s\"",
                     m->name, other));
}

static enum status
compute_value(const struct bound_maker *m, const struct ast_expr *ast, unsigned key_no,
              struct value *value_out)
{
    uint16_t no = m->p->keys[key_no].column_no;
    const char *name = no == COLUMN_COMPUTED ? "?column?" : m->parent->columns[no].name;
    struct expr *expr;
    TRY(bind_partition_value(m->cx, ast, m->keys[key_no], name, &expr));
    TRY(expr_evaluate(m->cx, expr, value_out));
    return stored_value_check_labels(m->cx, expr->type, value_out);
}

/* ---- RANGE ---- */
static int
infinity_of(const struct ast_expr *ast)
{
    bool is_word = ast->kind == AST_COLUMN && ast->column.name_count == 1 && !ast->column.star;
    return !is_word ? 0
                    : (strcmp(ast->column.names[0], "maxvalue") == 0) -
                          (strcmp(ast->column.names[0], "minvalue") == 0);
}

static enum status
compute_side(const struct bound_maker *m, const struct ast_expr_list *list, const char *word,
             struct bound_value *values)
{
    struct arena *arena = m->cx->arena;
    if (list->count != m->p->key_count) {
        return fail_at(m, 0, SQLSTATE_INVALID_TABLE_DEFINITION,
                       arena_printf(arena,
                                    "%s must specify exactly one value per partitioning column",
                                    word));
    }
    for (unsigned i = 0; i < list->count; i++) {
        const struct ast_expr *ast = list->items[i];
        int before = i == 0 ? 0 : values[i - 1].infinity;
        values[i].infinity = infinity_of(ast);
        TRY(values[i].infinity != 0 ? STATUS_OK : compute_value(m, ast, i, &values[i].value));
        if (values[i].value.is_null) {
            return fail_at(m, 0, SQLSTATE_INVALID_OBJECT_DEFINITION,
                           "cannot specify NULL in range bound");
        }
        if (before != 0 && values[i].infinity != before) {
            return fail_at(m, ast->position, SQLSTATE_DATATYPE_MISMATCH,
                           before < 0 ? "every bound following MINVALUE must also be MINVALUE"
                                      : "every bound following MAXVALUE must also be MAXVALUE");
        }
    }
    return STATUS_OK;
}

static enum status
refuse_empty(const struct bound_maker *m)
{
    const struct bound_value *lower = m->bound->values;
    unsigned count = m->p->key_count;
    struct buf text = BUF_EMPTY;
    buf_append_text(&text,
                    m->ast->follows ? "The highest bound so far " : "Specified lower bound ");
    enum status status = partition_show_values(m->cx, m->p, lower, count, &text);
    buf_append_text(&text, " is greater than or equal to upper bound ");
    if (status == STATUS_OK) {
        status = partition_show_values(m->cx, m->p, lower + count, count, &text);
    }
    if (status == STATUS_OK) {
        status =
            fail_at(m, m->ast->follows ? 0 : m->ast->lower.items[0]->position,
                    SQLSTATE_INVALID_OBJECT_DEFINITION,
                    arena_printf(m->cx->arena,
                                 "empty range bound specified for partition \"%s\"", m->name));
        diag_detail(m->cx->diag, "%.*s.", (int)text.size, (const char *)text.data);
    }
    if (m->ast->follows) {
        diag_hint(m->cx->diag,
                  "VALUES LESS THAN adds a partition above all others. For another "
                  "place use CREATE TABLE .. PARTITION OF .. FOR VALUES FROM .. TO.");
    }
    buf_deinit(&text);
    return status;
}

static enum status
make_range(const struct bound_maker *m)
{
    const struct partitioning *p = m->p;
    unsigned count = p->key_count;
    struct bound_value *lower =
        arena_array(m->cx->arena, struct bound_value, 2 * (size_t)count);
    struct bound_value *upper = lower + count;
    *m->bound = (struct partition_bound){.count = 2 * count, .values = lower};
    for (unsigned i = 0; m->ast->follows && i < count; i++) {
        lower[i] = p->point_count > 0 ? p->points[p->point_count - 1][i]
                                      : (struct bound_value){.infinity = -1};
    }
    TRY(m->ast->follows ? STATUS_OK : compute_side(m, &m->ast->lower, "FROM", lower));
    TRY(compute_side(m, &m->ast->upper, m->ast->follows ? "VALUES LESS THAN" : "TO", upper));
    if (partition_compare_bounds(p, lower, upper) >= 0) {
        return refuse_empty(m);
    }
    for (unsigned i = 0; i < p->count && (int)i != p->default_no; i++) {
        const struct bound_value *other = p->partitions[i].bound.values;
        if (partition_compare_bounds(p, lower, other + count) < 0 &&
            partition_compare_bounds(p, other, upper) < 0) {
            bool begins_in_it = partition_compare_bounds(p, lower, other) >= 0;
            return refuse_overlap(
                m, i, (begins_in_it ? m->ast->lower : m->ast->upper).items[0]->position);
        }
    }
    return STATUS_OK;
}

/* ---- LIST ---- */
static bool
is_listed(const struct bound_maker *m, const struct value *value)
{
    for (unsigned i = 0; i < m->bound->count; i++) {
        const struct value *other = &m->bound->values[i].value;
        if (other->is_null || value->is_null
                ? other->is_null == value->is_null
                : value_compare(m->p->keys[0].type, other, value) == 0) {
            return true;
        }
    }
    return false;
}

static enum status
make_list(const struct bound_maker *m)
{
    const struct ast_expr_list *list = &m->ast->values;
    m->bound->values = arena_array(m->cx->arena, struct bound_value, list->count);
    for (unsigned i = 0; i < list->count; i++) {
        struct value value;
        TRY(waiter_progress(m->bound->count, m->cx->diag));
        TRY(compute_value(m, list->items[i], 0, &value));
        int owner = partition_find(m->p, &value);
        if (owner != m->p->default_no) {
            return refuse_overlap(m, (unsigned)owner, list->items[i]->position);
        }
        if (!is_listed(m, &value)) {
            m->bound->values[m->bound->count++].value = value;
        }
    }
    return STATUS_OK;
}

/* ---- HASH ---- */
static enum status
refuse_modulus(const struct bound_maker *m, unsigned no)
{
    uint32_t own = m->bound->modulus, other = m->p->partitions[no].bound.modulus;
    const char *name;
    TRY(name_of(m, no, &name));
    (void)fail_at(m, 0, SQLSTATE_INVALID_OBJECT_DEFINITION,
                  "every hash partition modulus must be a factor of the next larger modulus");
    diag_detail(m->cx->diag,
                "The new modulus %u is not %s %u, the modulus of existing partition \"%s\".",
                own, own < other ? "a factor of" : "divisible by", other, name);
    return STATUS_INVALID;
}

static enum status
make_hash(const struct bound_maker *m)
{
    const struct partitioning *p = m->p;
    if (m->ast->modulus <= 0 || m->ast->remainder >= m->ast->modulus) {
        return fail_at(
            m, 0, SQLSTATE_INVALID_TABLE_DEFINITION,
            m->ast->modulus <= 0
                ? "modulus for hash partition must be an integer value greater than zero"
                : "remainder for hash partition must be less than modulus");
    }
    if (m->ast->modulus > PARTITION_MODULUS_MAX) {
        return diag_fail(m->cx->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "modulus for hash partition can be at most %d", PARTITION_MODULUS_MAX);
    }
    uint32_t modulus = m->bound->modulus = (uint32_t)m->ast->modulus;
    uint32_t remainder = m->bound->remainder = (uint32_t)m->ast->remainder;
    unsigned above = 0; /* the others divide these two neighbours, or are their multiples */
    while (above < p->count && p->partitions[above].bound.modulus <= modulus) {
        above++;
    }
    if (above > 0 && modulus % p->partitions[above - 1].bound.modulus != 0) {
        return refuse_modulus(m, above - 1);
    }
    if (above < p->count && p->partitions[above].bound.modulus % modulus != 0) {
        return refuse_modulus(m, above);
    }
    for (unsigned at = remainder % p->segment_count; at < p->segment_count; at += modulus) {
        if (p->owners[at] != PARTITION_NONE) {
            return refuse_overlap(m, (unsigned)p->owners[at], m->ast->position);
        }
    }
    return STATUS_OK;
}

/* ---- all ---- */
static enum status
make_bound(const struct bound_maker *m)
{
    const struct partitioning *p = m->p;
    bool is_hash = p->strategy == PARTITION_BY_HASH, is_list = p->strategy == PARTITION_BY_LIST;
    if (m->bound->is_default && is_hash) {
        return fail_at(m, 0, SQLSTATE_INVALID_TABLE_DEFINITION,
                       "a hash-partitioned table may not have a default partition");
    }
    if (m->bound->is_default) {
        return p->default_no == PARTITION_NONE
                   ? STATUS_OK
                   : refuse_overlap(m, (unsigned)p->default_no, m->ast->position);
    }
    if (m->ast->strategy != (char)p->strategy) {
        return fail_at(m, m->ast->position, SQLSTATE_INVALID_TABLE_DEFINITION,
                       arena_printf(m->cx->arena,
                                    "invalid bound specification for a %s partition",
                                    is_hash   ? "hash"
                                    : is_list ? "list"
                                              : "range"));
    }
    return is_hash ? make_hash(m) : is_list ? make_list(m) : make_range(m);
}

enum status
partition__make_bound(struct sql_context *cx, const struct table_def *parent, const char *name,
                      const struct ast_partition_bound *ast, struct partition_bound *bound_out)
{
    struct bound_maker m = {cx, parent, parent->partitioning, NULL, name, ast, bound_out};
    *bound_out = (struct partition_bound){.is_default = ast->strategy == 0};
    TRY(stored_bind_shown_partition_key(cx, parent, &m.keys));
    enum status status = make_bound(&m);
    if (ast->follows) {
        cx->diag->position = 0; /* its values were read as a text of their own */
    }
    return status;
}
