/* show_query.c: a bound SELECT as SQL text, laid out as PostgreSQL's pg_get_viewdef() does.
 *
 * A query begins at the column s->indent; its clauses and what is inside of it stand to the
 * right. What this file does not know it must refuse (s->shown), for a view is kept as its
 * text: whoever adds a field to struct query adds it here, too.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/bind_internal.h"
#include "sql/bind/show_internal.h"
#include "sql/bind/tree_walk.h"
#include "sql/catalog/cache/as_of.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/func/system/sample.h"

#include <limits.h>

/* Where a query's text goes. */
struct place {
    const char *const *names; /* of its columns; NULL: its targets' own */
    bool names_matter;        /* also "?column?": somebody can ask for it */
};

static enum status show_query(struct shower *s, const struct query *query,
                              const struct place *place);

void
show__new_line(struct shower *s, unsigned offset, const char *word)
{
    struct buf *out = s->out;
    if (s->form == EXPR_TEXT_STORED) {
        buf_append_text(out, " ");
    } else if (s->form == EXPR_TEXT_LINE) {
        bool is_joined = word[0] == ')' || strchr(" (", out->data[out->size - 1]) != NULL;
        buf_append_text(out, is_joined ? "" : " ");
    } else {
        while (out->size > 0 && out->data[out->size - 1] == ' ') {
            out->size--;
        }
        buf_printf(out, "\n%*s", (int)(s->indent - QUERY_INDENT + offset), "");
    }
    buf_append_text(out, word);
}

/* ---- names ---- */
bool
show__is_name_used(const struct show_frame *frame, unsigned count, const char *name)
{
    for (; frame != NULL; frame = frame->outer, count = UINT_MAX) {
        for (unsigned i = 0; i < MIN(count, frame->query->range_count); i++) {
            if (strcmp(frame->names[i], name) == 0) {
                return true;
            }
        }
    }
    return false;
}

/* Renaming can give two ranges one name, and a query may name a table that one around it names:
 * the later ones become "t_1", "t_2". */
void
show__name_ranges(struct shower *s, struct show_frame *frame)
{
    const struct query *query = frame->query;
    frame->names = arena_array(s->cx->arena, const char *, query->range_count + 1);
    for (unsigned i = 0; i < query->range_count; i++) {
        const char *name = query->ranges[i].alias;
        for (unsigned no = 1; show__is_name_used(frame, i, name); no++) {
            name = arena_printf(s->cx->arena, "%s_%u", query->ranges[i].alias, no);
        }
        frame->names[i] = name;
    }
}

static unsigned
count_named(const struct range_column *columns, unsigned count, const char *name)
{
    unsigned found = 0;
    for (unsigned i = 0; i < count; i++) {
        found += strcmp(columns[i].name, name) == 0;
    }
    return found;
}

/* Later columns of one name become "a_1", "a_2". Stored texts go by numbers. */
const char *
show__column_name(const struct shower *s, const struct range *range, unsigned no)
{
    const char *name = range_column(range, no)->name;
    unsigned before = s->form == EXPR_TEXT_STORED || column_is_system(no)
                          ? 0
                          : count_named(range->columns, no, name);
    for (unsigned suffix = before; before > 0; suffix += range->column_count) {
        const char *other = arena_printf(s->cx->arena, "%s_%u", name, suffix);
        if (count_named(range->columns, range->column_count, other) == 0) {
            return other;
        }
    }
    return name;
}

/* A wrapper is not in the text, so it is no level there. */
static unsigned
level_in_text(const struct shower *s, const struct show_frame *to)
{
    unsigned level = 0;
    for (const struct show_frame *at = s->frames; at != to; at = at->outer) {
        level += !at->query->is_wrapper;
    }
    return level;
}

void
show__note_need(struct shower *s, struct object_id relation, unsigned attribute_no)
{
    struct column_need need = {relation, attribute_no};
    if (s->needs != NULL && relation.v >= CATALOG_OBJECT_ID_END) {
        buf_append(s->needs, &need, sizeof(need));
    }
}

/* Without its primary key the table's columns could not stand beside GROUP BY. */
static void
note_key(struct shower *s, const struct table_def *table)
{
    for (unsigned i = 0; i < table->index_count; i++) {
        if (table->indexes[i].constraint == CONSTRAINT_PRIMARY) {
            show__note_need(s, table->indexes[i].id, 0);
        }
    }
}

static void
note_column(void *found, struct expr *expr, unsigned depth)
{
    UNUSED(depth);
    *(bool *)found |= expr->kind == EXPR_COLUMN;
}

const struct show_frame *
show__frame_of(const struct shower *s, const struct expr *column)
{
    const struct show_frame *frame = s->frames;
    for (unsigned i = 0; i < column->column.level && frame != NULL; i++) {
        frame = frame->outer;
    }
    return frame;
}

enum status
show__range_column(struct shower *s, const struct expr *expr)
{
    const struct show_frame *frame = show__frame_of(s, expr);
    ASSERT(frame != NULL);
    unsigned range_no = expr->column.range_no, no = expr->column.column_no;
    const struct range *range = &frame->query->ranges[range_no];
    if (no == COLUMN_NO_PARTITION && !show__keeps_tableoid(s, frame)) {
        s->shown = false;
        return STATUS_OK;
    }
    if (range->kind == RANGE_AGGREGATES) {
        bool reads = false; /* else its text would be an aggregate of the inner query */
        expr_walk(range->calls[no], 0, note_column, &reads);
        s->shown &= reads;
        return show__expr(s, expr_move(s->cx->arena, range->calls[no], (int)expr->column.level),
                          true);
    }
    if (s->form == EXPR_TEXT_STORED) {
        if (range->table != NULL) {
            show__note_need(s, range->table->id, column_is_system(no) ? 0 : no + 1);
        }
        buf_printf(s->out, "\"$%u.%u.%u\"", level_in_text(s, frame), range_no, no);
        return STATUS_OK;
    }
    const struct show_frame *written = s->frames->is_of_row ? s->frames->outer : s->frames;
    const bool is_top_of_policy = s->table != NULL && written->outer == NULL;
    if (!is_top_of_policy && !s->is_unqualified) {
        show__name(s, frame->names[range_no]);
        buf_append_text(s->out, ".");
    }
    show__name(s, show__column_name(s, range, no));
    return STATUS_OK;
}

/* ---- FROM ---- */
struct uses {
    bool found;
};

static void
note_level(void *arg, struct expr *expr, unsigned depth)
{
    struct uses *uses = arg;
    uses->found |= expr->kind == EXPR_COLUMN && expr->column.level == depth;
}

/* Does a function take something of the row beside it? */
static bool
is_lateral(const struct range *range)
{
    struct uses uses = {0};
    for (unsigned i = 0; i < range->call_count; i++) {
        expr_walk(range->calls[i], 0, note_level, &uses);
    }
    return range->kind == RANGE_SUBQUERY ? range->lateral : uses.found;
}

static const char *
given_name(const struct range *range, unsigned no)
{
    if (range->table != NULL) {
        return column_is_system(no) ? range_column(range, no)->name
                                    : range->table->columns[no].name;
    }
    switch (range->kind) {
    case RANGE_WITH:
    case RANGE_WORKING:
        return range->with->columns[no].name;
    case RANGE_SUBQUERY:
        return range->subquery->kind == QUERY_VALUES ? ""
               : range->subquery->table != NULL      ? range->subquery->returning[no].name
                                                     : range->subquery->targets[no].name;
    default:
        return "";
    }
}

static bool
renames_columns(const struct shower *s, const struct range *range)
{
    bool differ = false;
    for (unsigned i = 0; i < range->column_count; i++) {
        differ |= strcmp(show__column_name(s, range, i), given_name(range, i)) != 0;
    }
    return differ;
}

static void
show_column_names(struct shower *s, const struct range *range)
{
    bool differ = renames_columns(s, range);
    unsigned count = range->column_count;
    bool shown = false;
    for (unsigned i = 0; differ && i < count; i++) {
        bool dropped = range->kind == RANGE_TABLE ? range->table->columns[i].dropped
                                                  : range_field_is_dropped(range, i);
        if (!dropped || s->form == EXPR_TEXT_STORED) {
            buf_append_text(s->out, shown ? ", " : "(");
            show__name(s, show__column_name(s, range, i));
            shown = true;
        }
    }
    buf_append_text(s->out, shown ? ")" : "");
}

static bool
is_name_of_with(const struct shower *s, const char *name)
{
    bool found = false;
    for (const struct show_frame *frame = s->frames; frame != NULL; frame = frame->outer) {
        for (unsigned i = 0; i < frame->query->with_count; i++) {
            found |= strcmp(frame->query->with[i]->name, name) == 0;
        }
    }
    return found;
}

enum status
show__table(struct shower *s, const struct range *range)
{
    if (range->table->as_of != NULL && s->takes_params) { /* the text is only compared */
        buf_printf(s->out, "%u AS OF %u", range->table->id.v, range->table->as_of->id.v);
        return STATUS_OK;
    }
    if (range->table->as_of != NULL) {
        return diag_fail(s->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "AS OF SNAPSHOT is not supported in views and policies");
    }
    if (range->table->is_transition && s->takes_params) {
        show__name(s, range->table->name);
        return STATUS_OK;
    }
    if (range->table->is_transition) {
        return diag_fail(s->cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "a transition table in a materialized view is not supported");
    }
    buf_append_text(s->out, range->is_only ? "ONLY " : "");
    if (s->form == EXPR_TEXT_STORED) {
        show__note_need(s, range->table->id, 0);
        if (range->by_key) {
            note_key(s, range->table);
        }
        buf_printf(s->out, "\"$\".\"%u\"", range->table->id.v);
        return STATUS_OK;
    }
    if (is_name_of_with(s, range->table->name)) {
        show__name(s, range->table->schema_name);
        buf_append_text(s->out, ".");
        show__name(s, range->table->name);
        return STATUS_OK;
    }
    return value_show(s->cx, TYPE_REGCLASS, &(struct value){.u32 = range->table->id.v}, s->out);
}

/* `plain_name`: what the range is called without one. A stored text leaves that open where
 * nobody gave a name: the relation may get another one. */
static enum status
show_alias(struct shower *s, const struct range *range, const char *name,
           const char *plain_name)
{
    bool is_given = plain_name[0] == '\0' || range->table == NULL;
    if ((strcmp(name, plain_name) != 0 && (s->form != EXPR_TEXT_STORED || is_given)) ||
        renames_columns(s, range)) {
        buf_append_text(s->out, " ");
        show__name(s, s->form == EXPR_TEXT_STORED ? range->alias : name);
    }
    show_column_names(s, range);
    return STATUS_OK;
}

static enum status
show_sample(struct shower *s, const struct expr *sample)
{
    struct expr *const *args = sample->args;
    buf_printf(s->out, " TABLESAMPLE %s (",
               args[SAMPLE_BY_BLOCKS]->constant.b ? "system" : "bernoulli");
    TRY(show__expr(s, args[SAMPLE_PERCENT], false));
    if (args[SAMPLE_IS_REPEATABLE]->constant.b) {
        buf_append_text(s->out, ") REPEATABLE (");
        TRY(show__expr(s, args[SAMPLE_SEED], false));
    }
    buf_append_text(s->out, ")");
    return STATUS_OK;
}

static enum status
show_range(struct shower *s, unsigned range_no)
{
    const struct range *range = &s->frames->query->ranges[range_no];
    const char *name = s->frames->names[range_no], *plain_name = "";
    if (range->table != NULL) {
        plain_name = range->has_alias ? "" : range->table->name;
        TRY(show__table(s, range));
        TRY(show_alias(s, range, name, plain_name));
        return range->sample == NULL ? STATUS_OK : show_sample(s, range->sample);
    }
    buf_append_text(s->out, is_lateral(range) ? "LATERAL " : "");
    switch (range->kind) {
    case RANGE_WITH:
    case RANGE_WORKING:
        plain_name = range->with->name;
        show__name(s, plain_name);
        break;
    case RANGE_SUBQUERY: {
        struct place place = {.names_matter = true};
        buf_append_text(s->out, "(");
        TRY(show_query(s, range->subquery, &place));
        buf_append_text(s->out, ")");
        break;
    }
    case RANGE_FUNCTION: {
        bool has_columns;
        TRY(show__functions(s, range, s->form == EXPR_TEXT_STORED ? range->alias : name,
                            &has_columns));
        if (!has_columns) {
            show_column_names(s, range);
        }
        return STATUS_OK;
    }
    default:
        s->shown = false;
        return STATUS_OK;
    }
    return show_alias(s, range, name, plain_name);
}

enum status
show__from_item(struct shower *s, const struct from_item *item, bool is_right)
{
    static const char *const words[] = {[JOIN_INNER] = "JOIN ",
                                        [JOIN_LEFT] = "LEFT JOIN ",
                                        [JOIN_RIGHT] = "RIGHT JOIN ",
                                        [JOIN_FULL] = "FULL JOIN ",
                                        [JOIN_CROSS] = "CROSS JOIN "};
    bool pretty = s->form == EXPR_TEXT_PRETTY;
    if (!item->is_join) {
        return show_range(s, item->range_no);
    }
    buf_append_text(s->out, !pretty || is_right ? "(" : "");
    TRY(show__from_item(s, item->left, false));
    show__new_line(s, 5, words[item->join]);
    TRY(show__from_item(s, item->right, true));
    TRY(item->join != JOIN_CROSS ? show__join_condition(s, item) : STATUS_OK);
    buf_append_text(s->out, !pretty || is_right ? ")" : "");
    return STATUS_OK;
}

static enum status
show_from(struct shower *s, const struct query *query)
{
    for (unsigned i = 0; i < query->from_count; i++) {
        const struct from_item *item = query->from[i];
        if (i == 0) {
            show__new_line(s, 3, "FROM ");
        } else {
            buf_append_text(s->out, ",");
            show__new_line(s, 4, "");
        }
        TRY(show__from_item(s, item, false));
    }
    return STATUS_OK;
}

/* ---- targets ---- */
/* What the column is called without AS; NULL: nothing. */
static const char *
name_by_itself(const struct shower *s, const struct expr *expr)
{
    expr = show__as_written(s, expr);
    if (s->form == EXPR_TEXT_STORED || expr->written_collation != NULL) {
        return NULL;
    }
    if (expr->kind != EXPR_COLUMN) {
        return show__merged_name(s, expr);
    }
    const struct show_frame *frame = s->frames;
    for (unsigned i = 0; i < expr->column.level; i++) {
        frame = frame->outer;
    }
    return show__column_name(s, &frame->query->ranges[expr->column.range_no],
                             expr->column.column_no);
}

static enum status
show_targets(struct shower *s, const struct query *query, const struct place *place)
{
    unsigned shown = 0;
    for (unsigned i = 0; i < query->target_count; i++) {
        const struct target *target = &query->targets[i];
        if (target->junk) {
            continue;
        }
        if (shown > 0) {
            buf_append_text(s->out, ",");
            show__new_line(s, 4, "");
        } else {
            buf_append_text(s->out, " ");
        }
        const char *name = place->names != NULL ? place->names[shown] : target->name;
        const struct expr *expr = target->is_converted && target->expr->kind == EXPR_CAST
                                      ? target->expr->args[0]
                                      : target->expr;
        const char *own = name_by_itself(s, expr);
        own = own != NULL ? own : place->names_matter ? "" : "?column?";
        const struct collation *collation =
            s->form == EXPR_TEXT_STORED ? NULL : target->collation;
        TRY(collation != NULL ? show__collated(s, expr, collation) : show__item(s, expr, true));
        if (collation != NULL || strcmp(name, own) != 0) {
            buf_append_text(s->out, " AS ");
            show__name(s, name);
        }
        shown++;
    }
    return STATUS_OK;
}

/* Of GROUP BY, DISTINCT ON and ORDER BY. A number means the column whatever it is; an
 * expression reads better, but means the first of equal targets, which grouping sets tell
 * apart. */
static enum status
show_target_again(struct shower *s, const struct query *query, unsigned target_no)
{
    const struct target *target = &query->targets[target_no];
    bool by_number = query->set_operation != SET_NONE || s->form == EXPR_TEXT_STORED;
    for (unsigned i = 0; query->grouping_set_count > 0 && !by_number && i < target_no; i++) {
        by_number = expr_equal(query->targets[i].expr, target->expr);
    }
    if (by_number && !target->junk) {
        buf_printf(s->out, "%u", target_no + 1);
        return STATUS_OK;
    }
    return show__key(s, target->expr);
}

/* ---- the rest of a SELECT ---- */
/* `word` stands before the first item of a list. */
static void
begin_item(struct shower *s, unsigned item_no, const char *word)
{
    if (item_no == 0) {
        show__new_line(s, 2, word);
    } else {
        buf_append_text(s->out, ", ");
    }
}

static enum status
show_clause(struct shower *s, unsigned offset, const char *word, const struct expr *expr)
{
    if (expr != NULL) {
        show__new_line(s, offset, word);
        TRY(show__expr(s, expr, false));
    }
    return STATUS_OK;
}

/* PostgreSQL shows a clause for each range. A stored text joins equal ones, because release
 * 0.6.0 reads only one clause. */
static void
show_locks(struct shower *s, const struct query *query)
{
    static const char *const waits[] = {
        [LOCK_WAIT] = "", [LOCK_NOWAIT] = " NOWAIT", [LOCK_SKIP_LOCKED] = " SKIP LOCKED"};
    if (query->lock.mode == 0) {
        return;
    }
    const bool is_stored = s->form == EXPR_TEXT_STORED;
    const unsigned *order = bind_lock_order(s->cx->arena, query);
    struct row_lock_request open = {0}; /* of the clause that is being written */
    for (unsigned n = 0; n < query->range_count; n++) {
        unsigned i = order[n];
        const struct range *range = &query->ranges[i];
        if ((range->kind != RANGE_TABLE && range->kind != RANGE_SUBQUERY) ||
            range->is_unlocked) {
            continue;
        }
        const struct row_lock_request lock = bind_range_lock(query, range);
        if (is_stored && lock.mode == open.mode && lock.wait == open.wait) {
            buf_append_text(s->out, ", ");
        } else {
            buf_append_text(s->out, waits[open.wait]);
            show__new_line(s, 1, bind_lock_name(lock.mode));
            buf_append_text(s->out, " OF ");
            open = lock;
        }
        show__name(s, is_stored ? arena_printf(s->cx->arena, "%u", i) : s->frames->names[i]);
    }
    if (open.mode == 0) { /* no range can be named */
        open = query->lock;
        show__new_line(s, 1, bind_lock_name(open.mode));
    }
    buf_append_text(s->out, waits[open.wait]);
}

static unsigned
written_sort_count(const struct query *query)
{
    return query->sort_count - query->implied_sort_count;
}

static enum status
show_limit(struct shower *s, const struct query *query)
{
    TRY(show_clause(s, 1, "OFFSET ", query->offset));
    if (!query->with_ties) {
        return show_clause(s, 1, "LIMIT ", query->limit);
    }
    TRY(show_clause(s, 1, "FETCH FIRST (", query->limit));
    buf_append_text(s->out, ") ROWS WITH TIES");
    return STATUS_OK;
}

static enum status
show_order(struct shower *s, const struct query *query)
{
    for (unsigned i = 0; i < written_sort_count(query); i++) {
        const struct sort_key *key = &query->sort_keys[i];
        begin_item(s, i, "ORDER BY ");
        TRY(show_target_again(s, query, key->target_no));
        show__direction(s, key->descending, key->nulls_first);
    }
    TRY(show_limit(s, query));
    show_locks(s, query);
    return STATUS_OK;
}

static enum status
show_value_rows(struct shower *s, const struct range *range)
{
    buf_append_text(s->out, "VALUES ");
    for (unsigned r = 0; r < range->row_count; r++) {
        buf_append_text(s->out, r == 0 ? "(" : ", (");
        for (unsigned c = 0; c < range->column_count; c++) {
            buf_append_text(s->out, c == 0 ? "" : ",");
            TRY(show__item(s, range->rows[r][c], false));
        }
        buf_append_text(s->out, ")");
    }
    return STATUS_OK;
}

/* VALUES cannot name its columns, so a view that has renamed one is shown as a SELECT. */
static enum status
show_values(struct shower *s, const struct query *query, const struct place *place)
{
    const struct range *range = &query->ranges[0];
    bool is_renamed = false;
    for (unsigned i = 0; place->names != NULL && i < range->column_count; i++) {
        is_renamed |= strcmp(place->names[i], range->columns[i].name) != 0;
    }
    buf_append_text(s->out, " ");
    if (!is_renamed) {
        return show_value_rows(s, range);
    }
    buf_append_text(s->out, "SELECT");
    TRY(show_targets(s, query, place));
    show__new_line(s, 3, "FROM (");
    TRY(show_value_rows(s, range));
    buf_append_text(s->out, ") ");
    show__name(s, s->frames->names[0]);
    return STATUS_OK;
}

/* ---- GROUP BY ---- */
static enum status
show_targets_again(struct shower *s, const struct query *query, const unsigned *targets,
                   unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        buf_append_text(s->out, i == 0 ? "" : ", ");
        TRY(show_target_again(s, query, targets[i]));
    }
    return STATUS_OK;
}

/* One expression alone needs parentheses only in GROUPING SETS; sets of sets are one list. */
static enum status
show_grouping(struct shower *s, const struct query *query, const struct grouping *grouping,
              enum grouping_kind inside)
{
    static const char *const words[] = {[GROUPING_ROLLUP] = "ROLLUP(",
                                        [GROUPING_CUBE] = "CUBE(",
                                        [GROUPING_SETS] = "GROUPING SETS ("};
    TRY(thread_check_stack(s->cx->diag));
    if (grouping->kind == GROUPING_SET) {
        bool apart = inside == GROUPING_SETS || grouping->count != 1;
        buf_append_text(s->out, apart ? "(" : "");
        TRY(show_targets_again(s, query, grouping->targets, grouping->count));
        buf_append_text(s->out, apart ? ")" : "");
        return STATUS_OK;
    }
    bool is_continued = grouping->kind == GROUPING_SETS && inside == GROUPING_SETS;
    buf_append_text(s->out, is_continued ? "" : words[grouping->kind]);
    for (unsigned i = 0; i < grouping->count; i++) {
        buf_append_text(s->out, i == 0 ? "" : ", ");
        TRY(show_grouping(s, query, &grouping->items[i], grouping->kind));
    }
    buf_append_text(s->out, is_continued ? "" : ")");
    return STATUS_OK;
}

/* Beside others, () says nothing, and (a, b) is a and b. */
static enum status
show_groups(struct shower *s, const struct query *query)
{
    const char *word = query->group_distinct ? "GROUP BY DISTINCT " : "GROUP BY ";
    unsigned shown = 0;
    if (query->grouping_set_count == 0) {
        for (unsigned i = 0; i < query->group_count; i++) {
            begin_item(s, i, word);
            TRY(show_target_again(s, query, query->group_targets[i]));
        }
        return STATUS_OK;
    }
    for (unsigned i = 0; i < query->grouping_count; i++) {
        const struct grouping *grouping = &query->groupings[i];
        if (grouping->count == 0) {
            continue;
        }
        begin_item(s, shown++, word);
        TRY(grouping->kind == GROUPING_SET
                ? show_targets_again(s, query, grouping->targets, grouping->count)
                : show_grouping(s, query, grouping, GROUPING_SET));
    }
    if (shown == 0) {
        begin_item(s, 0, word);
        buf_append_text(s->out, "()");
    }
    return STATUS_OK;
}

static enum status
show_named_windows(struct shower *s, const struct query *query)
{
    unsigned shown = 0;
    for (unsigned i = 0; i < query->window_count; i++) {
        if (query->windows[i]->name != NULL) {
            begin_item(s, shown++, "WINDOW ");
            TRY(show__named_window(s, query->windows[i]));
        }
    }
    return STATUS_OK;
}

static enum status
show_core(struct shower *s, const struct query *query, const struct place *place)
{
    if (query->kind == QUERY_VALUES) {
        return show_values(s, query, place);
    }
    buf_append_text(s->out, s->form == EXPR_TEXT_LINE ? "" : " ");
    buf_append_text(s->out, query->distinct ? "SELECT DISTINCT" : "SELECT");
    if (query->distinct_on_count > 0) {
        buf_append_text(s->out, " ON (");
        TRY(show_targets_again(s, query, query->distinct_on, query->distinct_on_count));
        buf_append_text(s->out, ")");
    }
    TRY(show_targets(s, query, place));
    TRY(show_from(s, query));
    TRY(show__joined_rows(s));
    TRY(show_clause(s, 2, "WHERE ", query->where));
    TRY(show_groups(s, query));
    TRY(show_clause(s, 1, "HAVING ", query->having));
    return show_named_windows(s, query);
}

/* ---- set operations ---- */
static const struct query *
unwrapped(const struct query *query)
{
    while (query->is_wrapper) {
        query = query->ranges[0].subquery;
    }
    return query;
}

/* What stands for itself: with an order, a limit or a WITH of its own. */
static bool
is_apart(const struct query *query)
{
    query = unwrapped(query);
    return query->with_count > 0 || written_sort_count(query) > 0 || query->limit != NULL ||
           query->offset != NULL || query->lock.mode != 0;
}

static enum status
show_branch(struct shower *s, const struct query *branch, bool nested,
            const struct place *place)
{
    bool apart = is_apart(branch);
    nested &= !apart;
    buf_append_text(s->out, apart || nested ? "(" : "");
    if (nested) {
        show__new_line(s, QUERY_INDENT, "");
    } else {
        s->indent -= QUERY_INDENT; /* as the query that it is a part of */
    }
    TRY(show_query(s, branch, place));
    if (nested) {
        show__new_line(s, 0, "");
    } else {
        s->indent += QUERY_INDENT;
    }
    buf_append_text(s->out, apart || nested ? ")" : "");
    return STATUS_OK;
}

static enum status
show_set_operation(struct shower *s, const struct query *query, const struct place *place)
{
    static const char *const words[] = {
        [SET_UNION] = "UNION",         [SET_UNION_ALL] = "UNION ALL",
        [SET_INTERSECT] = "INTERSECT", [SET_INTERSECT_ALL] = "INTERSECT ALL",
        [SET_EXCEPT] = "EXCEPT",       [SET_EXCEPT_ALL] = "EXCEPT ALL"};
    enum set_operation operation = query->set_operation;
    if (operation == SET_NONE || operation >= ARRAY_SIZE(words)) {
        s->shown = false;
        return STATUS_OK;
    }
    enum set_operation left = unwrapped(query->left)->set_operation;
    bool left_nested = left != SET_NONE && left != operation;
    bool right_nested = unwrapped(query->right)->set_operation != SET_NONE;
    struct place right_place = {.names = place->names};
    TRY(show_branch(s, query->left, left_nested, place));
    if (left_nested && !is_apart(query->left)) {
        buf_append_text(s->out, " ");
        buf_append_text(s->out, words[operation]);
    } else {
        show__new_line(s, 0, words[operation]);
    }
    if (right_nested && !is_apart(query->right)) {
        buf_append_text(s->out, " ");
    } else {
        show__new_line(s, 0, "");
    }
    return show_branch(s, query->right, right_nested, &right_place);
}

/* ---- WITH ---- */
enum status
show__with(struct shower *s, const struct query *query)
{
    static const char *const words[] = {[WITH_ROWS_BY_USE] = "",
                                        [WITH_ROWS_KEPT] = "MATERIALIZED ",
                                        [WITH_ROWS_NOT_KEPT] = "NOT MATERIALIZED "};
    struct place place = {.names_matter = true};
    for (unsigned i = 0; i < query->with_count; i++) {
        const struct with_query *with = query->with[i];
        const struct range named = {.kind = RANGE_SUBQUERY,
                                    .subquery = with->query,
                                    .columns = with->columns,
                                    .column_count = with->column_count};
        s->shown &= !with->changes || s->routine != NULL; /* no view may */
        buf_append_text(s->out, i > 0                ? ", "
                                : query->may_recurse ? " WITH RECURSIVE "
                                                     : " WITH ");
        show__name(s, with->name);
        show_column_names(s, &named);
        buf_printf(s->out, " AS %s(", words[with->rows]);
        show__new_line(s, QUERY_INDENT, "");
        TRY(with->changes && s->routine != NULL ? show__with_change(s, with)
                                                : show_query(s, with->query, &place));
        show__new_line(s, QUERY_INDENT, ")");
    }
    if (query->with_count > 0) {
        show__new_line(s, 0, "");
    }
    return STATUS_OK;
}

static enum status
show_query(struct shower *s, const struct query *query, const struct place *place)
{
    TRY(thread_check_stack(s->cx->diag));
    struct show_frame frame = {
        .outer = s->frames, .query = query, .result_names = place->names};
    const struct show_frame *outer = s->frames;
    show__name_ranges(s, &frame);
    if (outer != NULL && place->names_matter) {
        show__name_joined_rows(s, &frame);
    }
    s->frames = &frame;
    enum status status;
    if (query->is_wrapper) {
        status = show_query(s, query->ranges[0].subquery, place);
    } else {
        s->indent += QUERY_INDENT;
        status = show__with(s, query);
        if (status == STATUS_OK) {
            status = query->set_operation != SET_NONE ? show_set_operation(s, query, place)
                                                      : show_core(s, query, place);
        }
        status = status == STATUS_OK ? show_order(s, query) : status;
        s->indent -= QUERY_INDENT;
    }
    s->frames = outer;
    return status;
}

enum status
show__returning(struct shower *s, const struct query *change, bool names_matter)
{
    if (change->returning_count == 0) {
        return STATUS_OK;
    }
    show__new_line(s, 2, "RETURNING");
    return show_targets(
        s,
        &(struct query){.targets = change->returning, .target_count = change->returning_count},
        &(struct place){.names_matter = names_matter || s->form == EXPR_TEXT_STORED});
}

enum status
show__named_query(struct shower *s, const struct query *query)
{
    return show_query(s, query, &(struct place){.names_matter = true});
}

enum status
show__query(struct shower *s, const struct query *query)
{
    return show_query(s, query, &(struct place){.names_matter = s->form == EXPR_TEXT_STORED});
}

enum status
show__subquery(struct shower *s, const struct query *query)
{
    struct place place = {0};
    buf_append_text(s->out, "(");
    TRY(show_query(s, query, &place));
    buf_append_text(s->out, ")");
    return STATUS_OK;
}

enum status
bind__subquery_text(struct binder *b, const struct scope *scope, const struct query *query,
                    const char **text_out)
{
    struct buf text = BUF_EMPTY;
    struct shower s = {.cx = b->cx,
                       .out = &text,
                       .form = EXPR_TEXT_STORED,
                       .takes_params = true,
                       .shown = true};
    for (const struct show_frame **link = &s.frames; scope != NULL; scope = scope->parent) {
        struct show_frame *frame = arena_new(b->arena, struct show_frame);
        frame->query = scope->query;
        show__name_ranges(&s, frame);
        *link = frame;
        link = &frame->outer;
    }
    enum status status = show__subquery(&s, query);
    *text_out = s.shown ? arena_strndup(b->arena, text.data, text.size) : NULL;
    buf_deinit(&text);
    return status;
}

enum status
query_show(struct sql_context *cx, const struct query *query, enum expr_text form,
           const char *const *names, struct buf *needs, struct buf *out, bool *shown_out)
{
    struct shower shower = {.cx = cx, .out = out, .form = form, .needs = needs, .shown = true};
    struct place place = {.names = names, .names_matter = true};
    TRY(show_query(&shower, query, &place));
    *shown_out = shower.shown;
    return STATUS_OK;
}

enum status
query_show_finalized(struct sql_context *cx, const struct query *query, struct buf *needs,
                     struct buf *out)
{
    struct shower shower = {.cx = cx,
                            .out = out,
                            .form = EXPR_TEXT_STORED,
                            .needs = needs,
                            .assumes_finalize = true};
    return show_query(&shower, query, &(struct place){.names_matter = true});
}

enum status
query_show_condition(struct sql_context *cx, const struct query *query, enum expr_text form,
                     struct buf *out)
{
    const struct table_def *table = query->range_count == 1 ? query->ranges[0].table : NULL;
    struct shower s = {.cx = cx, .out = out, .form = form, .table = table, .shown = true};
    struct show_frame frame = {.query = query};
    show__name_ranges(&s, &frame);
    s.frames = &frame;
    return show__expr(&s, query->where, false);
}
