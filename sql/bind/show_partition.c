/* show_partition.c: the key of a partitioned table, the bound of a partition, and the condition
 * that its rows meet, as PostgreSQL writes them. The condition is only shown: rows are checked
 * by routing them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/arena_text.h"
#include "base/thread.h"
#include "sql/bind/bind_partition.h"
#include "sql/bind/show.h"
#include "sql/bind/stored_index.h"
#include "sql/catalog/objects/collation.h"
#include "sql/catalog/objects/operator_class.h"

/* ---- keys and bounds ---- */
/* Release 0.6.0 stores the collation of the type, also for a column that has another one. */
static bool
names_collation(const struct table_def *table, const struct partition_key *key)
{
    return key->collation != type_collation(key->type) &&
           key->collation != index_usual_collation(table, key->column_no, key->type);
}

enum status
partition_show_key(struct sql_context *cx, const struct table_def *table, bool pretty,
                   struct buf *out)
{
    const struct partitioning *p = table->partitioning;
    const struct index_def computed = {.expressions = p->expressions};
    for (unsigned i = 0, next = 0; i < p->key_count; i++) {
        buf_append_text(out, i == 0 ? "" : ", ");
        uint32_t implied = 0;
        if (p->keys[i].column_no == COLUMN_COMPUTED) {
            TRY(stored_show_index_key(cx, table, &computed, next++, pretty, out, &implied));
        } else {
            catalog_show_identifier(cx, table->columns[p->keys[i].column_no].name, out);
        }
        if (!pretty && p->keys[i].collation != implied && names_collation(table, &p->keys[i])) {
            TRY(catalog_show_collate_clause(cx, p->keys[i].collation, out));
        }
    }
    return STATUS_OK;
}

static enum status
show_key(struct sql_context *cx, const struct table_def *table, struct buf *out)
{
    const struct partitioning *p = table->partitioning;
    buf_append_text(out, p->strategy == PARTITION_BY_RANGE  ? "RANGE ("
                         : p->strategy == PARTITION_BY_LIST ? "LIST ("
                                                            : "HASH (");
    TRY(partition_show_key(cx, table, false, out));
    buf_append_text(out, ")");
    return STATUS_OK;
}

enum status
partition_show_values(struct sql_context *cx, const struct partitioning *p,
                      const struct bound_value *values, unsigned count, struct buf *out)
{
    for (unsigned i = 0; i < count; i++) {
        const struct expr constant = {.kind = EXPR_CONST,
                                      .type = p->keys[i % p->key_count].type,
                                      .typmod = -1,
                                      .constant = values[i].value};
        buf_append_text(out, i == 0 ? "(" : ", ");
        if (values[i].infinity != 0) {
            buf_append_text(out, values[i].infinity < 0 ? "MINVALUE" : "MAXVALUE");
        } else {
            TRY(constant_show_bare(cx, &constant, out));
        }
    }
    buf_append_text(out, ")");
    return STATUS_OK;
}

static enum status
show_bound(struct sql_context *cx, const struct partitioning *p,
           const struct partition_bound *bound, struct buf *out)
{
    if (bound->is_default) {
        buf_append_text(out, "DEFAULT");
        return STATUS_OK;
    }
    if (p->strategy == PARTITION_BY_HASH) {
        buf_printf(out, "FOR VALUES WITH (modulus %u, remainder %u)", bound->modulus,
                   bound->remainder);
        return STATUS_OK;
    }
    if (p->strategy == PARTITION_BY_LIST) {
        buf_append_text(out, "FOR VALUES IN ");
        return partition_show_values(cx, p, bound->values, bound->count, out);
    }
    buf_append_text(out, "FOR VALUES FROM ");
    TRY(partition_show_values(cx, p, bound->values, p->key_count, out));
    buf_append_text(out, " TO ");
    return partition_show_values(cx, p, bound->values + p->key_count, p->key_count, out);
}

/* ---- the condition ---- */
struct condition_writer {
    struct sql_context *cx;
    const struct table_def *parent;
    const struct partitioning *p;
    struct expr **keys;
    enum status status; /* the first failure */
};

/* The operands of one AND or OR. */
struct terms {
    const char *word;
    struct arena_text text;
    unsigned count;
};

static void
add_term(struct condition_writer *w, struct terms *terms, const char *term)
{
    if (term != NULL) {
        if (terms->count++ > 0) {
            arena_text_add(w->cx->arena, &terms->text, " %s ", terms->word);
        }
        arena_text_add(w->cx->arena, &terms->text, "%s", term);
    }
}

/* NULL without operands. */
static const char *
joined(struct condition_writer *w, const struct terms *terms)
{
    const char *text = terms->text.data;
    return terms->count > 1 ? arena_printf(w->cx->arena, "(%s)", text) : text;
}

static const char *
text_of(struct condition_writer *w, const struct expr *expr)
{
    struct buf text = BUF_EMPTY;
    bool shown;
    if (w->status == STATUS_OK) {
        w->status = expr_show(w->cx, expr, EXPR_TEXT_PLAIN, w->parent, &text, &shown);
    }
    const char *kept = text.size == 0 ? "" : arena_strndup(w->cx->arena, text.data, text.size);
    buf_deinit(&text);
    return kept;
}

static const char *
value_text(struct condition_writer *w, unsigned key_no, const struct bound_value *value)
{
    return text_of(w, &(struct expr){.kind = EXPR_CONST,
                                     .type = w->p->keys[key_no].type,
                                     .typmod = w->keys[key_no]->typmod,
                                     .constant = value->value});
}

static const char *
compared(struct condition_writer *w, unsigned key_no, const char *sign, const char *right)
{
    return arena_printf(w->cx->arena,
                        w->p->keys[key_no].type == TYPE_VARCHAR ? "((%s)::text %s %s)"
                                                                : "(%s %s %s)",
                        text_of(w, w->keys[key_no]), sign, right);
}

static const char *
null_test(struct condition_writer *w, unsigned key_no, const char *test)
{
    return arena_printf(w->cx->arena, "(%s %s)", text_of(w, w->keys[key_no]), test);
}

/* (a > 1) OR ((a = 1) AND (b >= 2)), for the columns from `first` on. */
static const char *
range_side(struct condition_writer *w, const struct bound_value *bound, unsigned first,
           bool is_lower)
{
    struct terms arms = {.word = "OR"};
    for (unsigned last = first; last < w->p->key_count && bound[last].infinity == 0; last++) {
        struct terms arm = {.word = "AND"};
        bool is_end = last + 1 == w->p->key_count;
        int next = is_end ? 0 : bound[last + 1].infinity;
        const char *sign = is_lower ? (is_end || next < 0 ? ">=" : ">") : next > 0 ? "<=" : "<";
        for (unsigned i = first; i <= last; i++) {
            add_term(w, &arm,
                     compared(w, i, i < last ? "=" : sign, value_text(w, i, &bound[i])));
        }
        add_term(w, &arms, joined(w, &arm));
    }
    return joined(w, &arms);
}

static void
add_range(struct condition_writer *w, const struct partition_bound *bound, struct terms *all)
{
    const struct bound_value *lower = bound->values, *upper = lower + w->p->key_count;
    unsigned i = 0;
    for (; i + 1 < w->p->key_count && lower[i].infinity == 0 && upper[i].infinity == 0 &&
           value_compare(w->p->keys[i].type, &lower[i].value, &upper[i].value) == 0;
         i++) {
        add_term(w, all, compared(w, i, "=", value_text(w, i, &lower[i])));
    }
    add_term(w, all, range_side(w, lower, i, true));
    add_term(w, all, range_side(w, upper, i, false));
}

/* Of a default partition it is the condition of all others. */
static void
add_ranges(struct condition_writer *w, const struct partition_bound *bound, struct terms *all)
{
    for (unsigned i = 0; i < w->p->key_count; i++) {
        add_term(w, all, null_test(w, i, "IS NOT NULL"));
    }
    if (!bound->is_default) {
        add_range(w, bound, all);
        return;
    }
    struct terms others = {.word = "OR"};
    for (unsigned i = 0; i + 1 < w->p->count; i++) {
        struct terms other = {.word = "AND"};
        add_range(w, &w->p->partitions[i].bound, &other);
        add_term(w, &others, joined(w, &other));
    }
    add_term(w, all, joined(w, &others));
}

static void
add_list(struct condition_writer *w, const struct partition_bound *bound, struct terms *all)
{
    const struct partitioning *p = w->p;
    struct terms either = {.word = "OR"};
    struct arena_text list = {0};
    unsigned count = 0;
    bool has_null = bound->is_default && p->owners[p->segment_count - 1] != PARTITION_NONE;
    for (unsigned i = 0; i < (bound->is_default ? p->point_count : bound->count); i++) {
        const struct bound_value *value = bound->is_default ? p->points[i] : &bound->values[i];
        has_null |= value->value.is_null;
        if (!value->value.is_null) {
            arena_text_add(w->cx->arena, &list, "%s%s", count++ == 0 ? "" : ", ",
                           value_text(w, 0, value));
        }
    }
    add_term(w, has_null ? &either : all,
             null_test(w, 0, has_null ? "IS NULL" : "IS NOT NULL"));
    const char *values = arena_text_get(&list);
    if (count > 1) {
        values = arena_printf(w->cx->arena, "ANY (ARRAY[%s])", values);
    }
    add_term(w, &either, count == 0 ? NULL : compared(w, 0, "=", values));
    add_term(w, all, joined(w, &either));
}

static void
add_hash(struct condition_writer *w, const struct partition_bound *bound, struct terms *all)
{
    const char *text = arena_printf(w->cx->arena, "satisfies_hash_partition('%u'::oid, %u, %u",
                                    w->parent->id.v, bound->modulus, bound->remainder);
    for (unsigned i = 0; i < w->p->key_count; i++) {
        text = arena_printf(w->cx->arena, "%s, %s", text, text_of(w, w->keys[i]));
    }
    add_term(w, all, arena_printf(w->cx->arena, "%s)", text));
}

static const struct partition_bound *
bound_in(const struct table_def *parent, const struct table_def *table)
{
    int no = partition_no(parent->partitioning, table->id);
    ASSERT(no != PARTITION_NONE);
    return &parent->partitioning->partitions[no].bound;
}

/* The terms of the table's ancestors come first. */
static enum status
add_condition(struct sql_context *cx, const struct table_def *table, struct terms *all)
{
    struct condition_writer w = {.cx = cx};
    if (table->parent.v == 0) {
        return STATUS_OK;
    }
    TRY(thread_check_stack(cx->diag));
    TRY(catalog_table_by_id(cx, table->parent, &w.parent));
    TRY(table_is_parted(w.parent) ? STATUS_OK : add_condition(cx, w.parent, all));
    TRY(stored_bind_shown_partition_key(cx, w.parent, &w.keys));
    w.p = w.parent->partitioning;
    const struct partition_bound *bound = bound_in(w.parent, table);
    struct terms others = {.word = "AND"};
    (w.p->strategy == PARTITION_BY_RANGE ? add_ranges
     : w.p->strategy == PARTITION_BY_LIST
         ? add_list
         : add_hash)(&w, bound, bound->is_default ? &others : all);
    if (bound->is_default && w.p->count > 1) {
        add_term(&w, all, arena_printf(cx->arena, "(NOT %s)", joined(&w, &others)));
    }
    return w.status;
}

enum status
stored_show_partition(struct sql_context *cx, const struct table_def *table,
                      enum partition_text what, struct buf *out)
{
    const struct table_def *parent;
    struct terms all = {.word = "AND"};
    if (what == PARTITION_TEXT_KEY) {
        return table->partitioning == NULL ? STATUS_OK : show_key(cx, table, out);
    }
    if (table->parent.v == 0) {
        return STATUS_OK;
    }
    if (what == PARTITION_TEXT_BOUND) {
        TRY(catalog_table_by_id(cx, table->parent, &parent));
        return show_bound(cx, parent->partitioning, bound_in(parent, table), out);
    }
    TRY(add_condition(cx, table, &all));
    buf_printf(out, all.count > 1 ? "(%s)" : "%s", arena_text_get(&all.text));
    return STATUS_OK;
}
