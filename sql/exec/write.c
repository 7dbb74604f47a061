/* write.c: rows to tuples, and the errors of PostgreSQL when one is refused.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/access.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/stored_value.h"
#include "sql/exec/exec_internal.h"
#include "sql/exec/key_text.h"
#include "sql/exec/partition_route.h"
#include "sql/exec/triggers.h"
#include "sql/func/value_text.h"
#include "sql/types/byte_text.h"
#include "sql/types/record.h"

#include <stdio.h>

#define DETAIL_VALUE_MAX 64U /* bytes of a value in "Failing row contains" */

void
row_writer__init(struct row_writer *writer, const struct table_def *table, struct arena *arena)
{
    *writer = (struct row_writer){.table = table, .source = table, .target = writer};
    writer->values = arena_array(arena, struct column_value, MAX(table->column_count, 1U));
    for (unsigned i = 0; i < table->column_count; i++) {
        const struct column_def *column = &table->columns[i];
        writer->values[i].is_null = true;
        writer->has_composites |= !column->dropped && type_may_have_strays(column->type);
    }
}

void
row_writer__deinit(struct row_writer *writer)
{
    partition_router__delete(writer->router);
    triggers__close(writer->triggers);
    buf_deinit(&writer->tuple);
    scratch__deinit(&writer->checks.scratch);
    scratch__deinit(&writer->fitted);
}

static enum physical
column_physical(const struct row_writer *writer, unsigned column_no)
{
    return writer->table->columns[column_no].type->physical;
}

/* Values lie in vectors as they lie in tuples: little-endian, of the same size. */
void
row_writer__set(struct row_writer *writer, unsigned column_no, const struct vector *vector,
                unsigned row)
{
    struct column_value *value = &writer->values[column_no];
    enum physical physical = column_physical(writer, column_no);
    *value = (struct column_value){.is_null = vector_is_null(vector, row)};
    if (value->is_null) {
        value->bytes = (struct slice){0};
        return;
    }
    ASSERT(vector->type->physical == physical);
    if (physical == PHYSICAL_BYTES) {
        value->bytes = VECTOR_AT(vector, struct slice, row);
        return;
    }
    unsigned size = physical_size(physical);
    unsigned from = vector->is_constant ? 0 : row;
    value->bytes = slice_make((const uint8_t *)vector->data + (size_t)from * size, size);
}

void
row_writer__set_value(struct row_writer *writer, unsigned column_no, const struct value *value)
{
    struct column_value *to = &writer->values[column_no];
    enum physical physical = column_physical(writer, column_no);
    *to = (struct column_value){.is_null = value->is_null};
    to->bytes = value->is_null ? (struct slice){0}
                : physical == PHYSICAL_BYTES
                    ? value->bytes
                    : slice_make(&value->bytes, physical_size(physical)); /* the union */
}

void
row_writer__load(struct row_writer *writer, struct slice tuple)
{
    const struct table_def *table = writer->table;
    table_decode_row(&table->storage, tuple, table->column_count, writer->values);
    writer->is_of_older_form = tuple_column_count(tuple) < table->column_count;
    for (unsigned i = 0; i < table->column_count; i++) {
        if (table->columns[i].dropped) { /* a dropped column's room comes back */
            writer->is_of_older_form |= !writer->values[i].is_null;
            writer->values[i] = (struct column_value){.is_null = true};
        }
    }
}

enum status
row_writer__load_from(struct row_writer *writer, struct object_id source, struct slice tuple)
{
    writer->loaded = tuple;
    if (source.v != writer->table->id.v) {
        return partition_router__load(writer->router, source, tuple);
    }
    writer->source = writer->table;
    writer->target = writer;
    row_writer__load(writer, tuple);
    writer->source_triggers = writer->triggers;
    return STATUS_OK;
}

enum status
row_writer__value(const struct row_writer *writer, struct sql_context *cx, unsigned column_no,
                  struct arena *arena, struct value *value_out)
{
    struct column_value column = writer->values[column_no];
    *value_out = (struct value){.is_null = true};
    if (!column.is_null) {
        TRY(stored_value_load(cx, writer->source->id, &column, arena));
        value_from_column(writer->table->columns[column_no].type, &column, value_out);
    }
    return STATUS_OK;
}

void
row_writer__lend(const struct row_writer *writer, struct arena *arena, struct batch *row_out)
{
    unsigned count = writer->table->column_count;
    struct value *values = arena_array(arena, struct value, MAX(count, 1U));
    *row_out = (struct batch){
        .row_count = 1,
        .column_count = count,
        .columns = arena_array(arena, struct vector, count + SYSTEM_COLUMN_COUNT)};
    for (unsigned i = 0; i < count; i++) {
        const struct type *type = writer->table->columns[i].type;
        values[i].is_null = writer->values[i].is_null;
        if (!values[i].is_null) {
            value_from_column(type, &writer->values[i], &values[i]);
        }
        row_out->columns[i] = vector__borrow(type, &values[i]);
    }
}

static void
append_value(const struct row_writer *writer, struct sql_context *cx, unsigned column_no,
             struct buf *out)
{
    struct column_value column = writer->values[column_no];
    const struct type *type = writer->table->columns[column_no].type;
    if (column.is_null) {
        buf_append_text(out, "null");
        return;
    }
    struct diag ignored;
    struct sql_context quiet = *cx;
    quiet.diag = &ignored;
    diag_clear(&ignored);
    if (stored_value_load(&quiet, writer->source->id, &column, cx->arena) != STATUS_OK) {
        buf_append_text(out, "...");
        return;
    }
    struct value value;
    value_from_column(type, &column, &value);
    value_describe(cx, type, &value, out);
}

static bool
hides_rows(const struct sql_context *cx, const struct table_def *table)
{
    struct diag ignored;
    struct sql_context quiet = *cx;
    bool hides;
    diag_clear(&ignored);
    quiet.diag = &ignored;
    return policies_apply(&quiet, sql_role(cx), table, &hides) != STATUS_OK || hides;
}

/* "Failing row contains (1, abc, null).", by the columns of the statement's table. */
static void
describe_row(const struct row_writer *writer, struct sql_context *cx)
{
    struct diag *diag = cx->diag;
    const struct table_def *refusing = writer->table;
    writer = writer->routed_from != NULL ? writer->routed_from : writer;
    const struct table_def *table = writer->table;
    struct buf row = BUF_EMPTY, names = BUF_EMPTY;
    bool shows_given = writer->is_given != NULL && !hides_rows(cx, table);
    for (unsigned i = 0; i < table->column_count; i++) {
        bool is_shown =
            (shows_given && writer->is_given[i]) || access_may_show(cx, table, i + 1);
        if (table->columns[i].dropped || !is_shown) {
            continue;
        }
        buf_append_text(&row, names.size > 0 ? ", " : "");
        buf_printf(&names, "%s%s", names.size > 0 ? ", " : "", table->columns[i].name);
        size_t begin = row.size;
        append_value(writer, cx, i, &row);
        const struct slice shown = slice_make(row.data + begin, row.size - begin);
        if (byte_text_size(cx->encoding, shown) > DETAIL_VALUE_MAX) {
            row.size = begin + byte_text_clip(cx->encoding, shown, DETAIL_VALUE_MAX);
            buf_append_text(&row, "...");
        }
    }
    if (access_may_show(cx, table, 0)) {
        diag_detail(diag, "Failing row contains (%.*s).", (int)row.size,
                    (const char *)row.data);
    } else if (names.size > 0) {
        diag_detail(diag, "Failing row contains (%.*s) = (%.*s).", (int)names.size,
                    (const char *)names.data, (int)row.size, (const char *)row.data);
    }
    buf_deinit(&names);
    buf_deinit(&row);
    if (diag != NULL) {
        catalog_name_table(diag, refusing);
    }
}

static enum status
null_violation(const struct row_writer *writer, struct sql_context *cx, unsigned column_no)
{
    struct diag *diag = cx->diag;
    const struct table_def *table = writer->table;
    const struct column_def *column = &table->columns[column_no];
    enum status status =
        diag_fail(diag, STATUS_INVALID, SQLSTATE_NOT_NULL_VIOLATION,
                  "null value in column \"%s\" of relation \"%s\" violates not-null constraint",
                  column->name, table->name);
    describe_row(writer, cx);
    if (diag != NULL) {
        snprintf(diag->column_name, sizeof(diag->column_name), "%s", column->name);
    }
    return status;
}

/* ---- CHECK ---- */
void
row_writer__set_checks(struct row_writer *writer, struct execution *ex,
                       const struct plan_check *checks, unsigned count)
{
    unsigned column_count = MAX(writer->table->column_count, 1U);
    writer->checks.ex = ex;
    writer->checks.checks = checks;
    writer->checks.count = count;
    if ((writer->table->partitioning != NULL || writer->table->parent.v != 0 ||
         (writer->table->child_count > 0 && writer->updates)) &&
        writer->routed_from == NULL) {
        writer->router = partition_router__new(writer, ex);
    }
    if (count > 0 && writer->checks.values == NULL) {
        writer->checks.values = arena_array(&ex->arena, struct value, column_count);
        writer->checks.row =
            (struct batch){.row_count = 1,
                           .column_count = column_count,
                           .columns = arena_array(&ex->arena, struct vector, column_count)};
    }
}

/* Lends the column to the conditions. */
static enum status
set_checked_column(struct row_writer *writer, struct sql_context *cx, unsigned no)
{
    struct row_checks *checks = &writer->checks;
    const struct type *type = writer->table->columns[no].type;
    struct value value; /* after the check of a domain, the column lies in checks->values */
    TRY(row_writer__value(writer, cx, no, &checks->scratch.arena, &value));
    checks->values[no] = value;
    checks->row.columns[no] = vector__borrow(type, &checks->values[no]);
    return STATUS_OK;
}

static enum status
check_violation(const struct row_writer *writer, const struct constraint_def *constraint,
                struct sql_context *cx)
{
    struct diag *diag = cx->diag;
    enum status status =
        diag_fail(diag, STATUS_INVALID, SQLSTATE_CHECK_VIOLATION,
                  "new row for relation \"%s\" violates check constraint \"%s\"",
                  writer->table->name, constraint->name);
    describe_row(writer, cx);
    if (diag != NULL) {
        snprintf(diag->constraint_name, sizeof(diag->constraint_name), "%s", constraint->name);
    }
    return status;
}

static enum status
eval_check(struct row_writer *writer, struct sql_context *cx, const struct px *px,
           struct vector *result_out)
{
    struct row_checks *checks = &writer->checks;
    for (unsigned s = 0; s < px->slot_count; s++) {
        TRY(set_checked_column(writer, cx, px->slots[s]));
    }
    return px__eval(checks->ex, px, &checks->row, &checks->scratch.arena, result_out);
}

/* An update leaves a generated column alone if it sets none of its inputs, and neither a
 * trigger nor a move to another partition makes the row a new one. */
static bool
keeps_generated(const struct row_writer *writer, const struct plan_check *check)
{
    bool keeps =
        writer->is_assigned != NULL && !writer->is_assigned[check->column_no] &&
        (!writer->is_routed || writer->target->table == writer->source) &&
        !table_has_trigger(writer->source, TRIGGER_ROW | TRIGGER_BEFORE | TRIGGER_UPDATE);
    for (unsigned s = 0; keeps && s < check->condition->slot_count; s++) {
        keeps = !writer->is_assigned[check->condition->slots[s]];
    }
    return keeps;
}

/* They come first; *next_out: the first CHECK. Their values lie in the scratch until the next
 * row. */
static enum status
generate_columns(struct row_writer *writer, struct sql_context *cx, unsigned *next_out)
{
    struct row_checks *checks = &writer->checks;
    unsigned i = 0;
    scratch__reset(&checks->scratch);
    for (; i < checks->count && checks->checks[i].constraint == NULL; i++) {
        if (keeps_generated(writer, &checks->checks[i])) {
            continue;
        }
        struct vector *value = arena_new(&checks->scratch.arena, struct vector);
        TRY(eval_check(writer, cx, checks->checks[i].condition, value));
        row_writer__set(writer, checks->checks[i].column_no, value, 0);
    }
    *next_out = i;
    return STATUS_OK;
}

static bool
is_of_view(const struct plan_check *check)
{
    return check->constraint != NULL && check->constraint->kind == CONSTRAINT_VIEW;
}

enum status
row_writer__check_views(struct row_writer *writer, struct sql_context *cx)
{
    for (unsigned i = 0; i < writer->checks.count; i++) {
        const struct plan_check *check = &writer->checks.checks[i];
        struct vector result;
        if (!is_of_view(check)) {
            continue;
        }
        TRY(eval_check(writer, cx, check->condition, &result));
        if (vector_is_null(&result, 0) || VECTOR_AT(&result, uint8_t, 0) == 0) {
            diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WITH_CHECK_OPTION_VIOLATION,
                      "new row violates check option for view \"%s\"", check->constraint->name);
            describe_row(writer, cx);
            return STATUS_INVALID;
        }
    }
    return STATUS_OK;
}

/* The condition of a policy reports a violation itself. */
static enum status
run_policies(struct row_writer *writer, struct sql_context *cx, unsigned first)
{
    enum constraint_kind kind =
        writer->updates ? CONSTRAINT_UPDATE_POLICY : CONSTRAINT_INSERT_POLICY;
    for (unsigned i = first; i < writer->checks.count; i++) {
        const struct plan_check *check = &writer->checks.checks[i];
        struct vector ignored;
        TRY(check->constraint->kind == kind ? eval_check(writer, cx, check->condition, &ignored)
                                            : STATUS_OK);
    }
    return STATUS_OK;
}

/* NULL is no violation. */
static enum status
run_checks(struct row_writer *writer, struct sql_context *cx, unsigned first)
{
    const struct row_checks *checks = &writer->checks;
    for (unsigned i = first;
         i < checks->count && checks->checks[i].constraint->kind == CONSTRAINT_CHECK; i++) {
        struct vector result;
        TRY(eval_check(writer, cx, checks->checks[i].condition, &result));
        if (!vector_is_null(&result, 0) && VECTOR_AT(&result, uint8_t, 0) == 0) {
            return check_violation(writer, checks->checks[i].constraint, cx);
        }
    }
    return STATUS_OK;
}

static const struct row_writer *
statement_writer(const struct row_writer *writer)
{
    return writer->routed_from != NULL ? writer->routed_from : writer;
}

/* Does the row replace one of the same table that has the same values where `px` reads? */
static bool
keeps_inputs(struct row_writer *writer, const struct px *px)
{
    const struct table_def *table = writer->table;
    const struct row_writer *statement = statement_writer(writer);
    if (!statement->updates || statement->source != table) {
        return false;
    }
    struct column_value *old = arena_array(&writer->checks.scratch.arena, struct column_value,
                                           table->column_count + 1);
    table_decode_row(&table->storage, statement->loaded, table->column_count, old);
    bool keeps = true;
    for (unsigned s = 0; keeps && s < px->slot_count; s++) {
        const struct column_value *was = &old[px->slots[s]],
                                  *is = &writer->values[px->slots[s]];
        keeps = was->is_null == is->is_null &&
                (is->is_null || (was->form == is->form && slice_equal(was->bytes, is->bytes)));
    }
    return keeps;
}

enum status
row_writer__try_indexes(struct row_writer *writer, struct sql_context *cx)
{
    for (unsigned i = 0; i < writer->checks.count; i++) {
        const struct plan_check *check = &writer->checks.checks[i];
        struct vector ignored;
        if (check->constraint != NULL && check->constraint->kind == CONSTRAINT_INDEX_TRIAL &&
            !keeps_inputs(writer, check->condition)) {
            TRY(eval_check(writer, cx, check->condition, &ignored));
        }
    }
    return STATUS_OK;
}

bool
row_writer__generates(const struct row_writer *writer)
{
    return writer->checks.count > 0 && writer->checks.checks[0].constraint == NULL;
}

enum status
row_writer__generate(struct row_writer *writer, struct sql_context *cx)
{
    unsigned first_check;
    return generate_columns(writer, cx, &first_check);
}

/* ---- partitions ---- */
static enum status
refuse_move(struct sql_context *cx)
{
    diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "invalid ON UPDATE specification");
    diag_detail(
        cx->diag,
        "The result tuple would appear in a different partition than the original tuple.");
    return STATUS_UNSUPPORTED;
}

static enum status
refuse_bound(struct row_writer *writer, struct sql_context *cx, const struct table_def *table)
{
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_CHECK_VIOLATION,
              "new row for relation \"%s\" violates partition constraint", table->name);
    describe_row(writer, cx);
    return STATUS_INVALID;
}

static enum status
check_bounds(struct row_writer *writer, struct sql_context *cx)
{
    bool admits;
    TRY(partition_router__admits(writer->router, &admits));
    if (admits) {
        return STATUS_OK;
    }
    return writer->is_upsert ? refuse_move(cx) : refuse_bound(writer, cx, writer->table);
}

enum status
row_writer__route(struct row_writer *writer, struct sql_context *cx)
{
    if (writer->table->partitioning == NULL) {
        return STATUS_OK;
    }
    TRY(check_bounds(writer, cx));
    TRY(partition_router__route(writer->router, &writer->target));
    writer->is_routed = true;
    return STATUS_OK;
}

/* The row must still belong in the partition. */
static enum status
check_stays(struct row_writer *writer, struct sql_context *cx,
            const struct table_def *partition)
{
    bool fits;
    TRY(partition_router__fits(writer->router, partition, &fits));
    if (fits) {
        return STATUS_OK;
    }
    return writer->is_upsert ? refuse_move(cx) : refuse_bound(writer, cx, partition);
}

/* The partition has all constraints of the table, and maybe more. A row that moves there cannot
 * refer to the long values of the partition that it leaves. The policies of the table see what
 * the partition has generated. */
static enum status
encode_in_partition(struct row_writer *writer, struct sql_context *cx, unsigned first_check,
                    struct slice *tuple_out)
{
    TRY(writer->is_upsert ? check_stays(writer, cx, writer->source) : STATUS_OK);
    TRY(writer->is_routed ? STATUS_OK : row_writer__route(writer, cx));
    struct row_writer *target = writer->target;
    writer->is_routed = false;
    partition_router__hand_over(target);
    if (row_writer__generates(target)) {
        TRY(row_writer__generate(target, cx));
        partition_router__take_back(target);
    }
    TRY(run_policies(writer, cx, first_check));
    const struct table_def *narrowed;
    TRY(partition_router__find_narrowed(target, &narrowed));
    TRY(narrowed == NULL ? STATUS_OK : refuse_bound(writer, cx, narrowed));
    bool moves = writer->updates && target->table != writer->source;
    if (moves) {
        TRY(stored_values_load(cx, writer->source->id, target->values,
                               target->table->column_count, &writer->checks.scratch.arena));
    }
    TRY(row_writer__encode(target, cx, tuple_out));
    if (row_writer__generates(target)) { /* it has done so again, in new memory */
        partition_router__take_back(target);
    }
    bool may_differ =
        target->triggers != NULL && (moves || !writer->updates) &&
        triggers__fire(target->triggers, cx, TRIGGER_ROW | TRIGGER_BEFORE | TRIGGER_INSERT);
    return may_differ ? check_stays(writer, cx, target->table) : STATUS_OK;
}

static enum status
encode_with_composites(struct row_writer *writer, const struct sql_context *cx)
{
    const struct table_def *table = writer->table;
    struct arena *arena = &writer->fitted.arena;
    scratch__reset(&writer->fitted);
    struct column_value *values = arena_array(arena, struct column_value, table->column_count);
    for (unsigned i = 0; i < table->column_count; i++) {
        values[i] = writer->values[i];
        TRY(values[i].is_null
                ? STATUS_OK
                : stored_value_fit(cx, table->columns[i].type, &values[i], arena));
    }
    tuple_encode(&writer->tuple, table->storage.kinds, values, table->column_count);
    return STATUS_OK;
}

static enum status
check_labels(const struct row_writer *writer, struct sql_context *cx)
{
    for (unsigned i = 0; i < writer->table->column_count; i++) {
        const struct column_def *column = &writer->table->columns[i];
        if (!writer->values[i].is_null && writer->values[i].form == COLUMN_PLAIN &&
            !column->dropped) {
            struct value value;
            value_from_column(column->type, &writer->values[i], &value);
            TRY(stored_value_check_labels(cx, column->type, &value));
        }
    }
    return STATUS_OK;
}

/* NOT NULL, the CHECKs from `first_check` on, and the tuple. */
static inline enum status
check_and_encode(struct row_writer *writer, struct sql_context *cx, unsigned first_check,
                 struct slice *tuple_out)
{
    const struct table_def *table = writer->table;
    for (unsigned i = 0; i < table->column_count; i++) {
        if (UNLIKELY(writer->values[i].is_null && table->columns[i].not_null &&
                     !table->columns[i].dropped)) {
            return null_violation(writer, cx, i);
        }
    }
    if (UNLIKELY(stored_value_may_lack_labels(cx))) {
        TRY(check_labels(writer, cx));
    }
    TRY(run_checks(writer, cx, first_check));
    TRY(writer->router != NULL && !writer->updates ? check_bounds(writer, cx) : STATUS_OK);
    if (writer->checks.count > 0 && !statement_writer(writer)->proposes) {
        TRY(row_writer__try_indexes(writer, cx));
    }
    buf_clear(&writer->tuple);
    if (UNLIKELY(writer->has_composites)) {
        TRY(encode_with_composites(writer, cx));
    } else {
        tuple_encode(&writer->tuple, table->storage.kinds, writer->values, table->column_count);
    }
    *tuple_out = buf_slice(&writer->tuple);
    return STATUS_OK;
}

/* The row of a child stays there, under its generated columns and its constraints. The policies
 * are those of the statement's table. */
static enum status
encode_in_child(struct row_writer *writer, struct sql_context *cx, struct slice *tuple_out)
{
    struct row_writer *child = writer->target;
    unsigned first_check, first_policy = 0;
    partition_router__hand_over(child);
    TRY(generate_columns(child, cx, &first_check));
    partition_router__take_back(child);
    while (first_policy < writer->checks.count &&
           writer->checks.checks[first_policy].constraint == NULL) {
        first_policy++;
    }
    scratch__reset(&writer->checks.scratch);
    TRY(run_policies(writer, cx, first_policy));
    return check_and_encode(child, cx, first_check, tuple_out);
}

/* As in PostgreSQL, the bounds of a partition come before other constraints in an UPDATE, and
 * after them in an INSERT. */
enum status
row_writer__encode(struct row_writer *writer, struct sql_context *cx, struct slice *tuple_out)
{
    const struct table_def *table = writer->table;
    unsigned first_check = 0;
    if (writer->checks.count > 0 || writer->router != NULL) {
        if (table->child_count > 0 && writer->target != writer) {
            return encode_in_child(writer, cx, tuple_out);
        }
        TRY(generate_columns(writer, cx, &first_check));
        if (writer->router != NULL && table->partitioning != NULL) {
            return encode_in_partition(writer, cx, first_check, tuple_out);
        }
        TRY(run_policies(writer, cx, first_check));
        TRY(writer->router != NULL && writer->updates ? check_bounds(writer, cx) : STATUS_OK);
    }
    return check_and_encode(writer, cx, first_check, tuple_out);
}

static const struct index_def *
find_index(const struct table_def *table, struct object_id id)
{
    for (unsigned i = 0; i < table->index_count; i++) {
        if (table->indexes[i].id.v == id.v) {
            return &table->indexes[i];
        }
    }
    return NULL;
}

static enum status
key_too_long(struct diag *diag, const struct index_def *index)
{
    struct diag said = *diag;
    diag_clear(diag);
    enum status status = diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                                   "%s for index \"%s\"", said.message, index->name);
    diag_hint(diag, "Consider an index on an md5() of the value.");
    return status;
}

/* Storage knows numbers only: the names are put in here. */
enum status
row_writer__refused(const struct row_writer *writer, struct sql_context *cx,
                    const struct change_result *result, enum status status)
{
    const struct index_def *index = find_index(writer->table, result->conflicting);
    if (result->conflicting.v == 0 || index == NULL || cx->diag == NULL) {
        return status;
    }
    if (status == STATUS_LIMIT) {
        return key_too_long(cx->diag, index);
    }
    const char *name = index->constraint_name != NULL ? index->constraint_name : index->name;
    struct buf key = BUF_EMPTY;
    index_key_text(cx, writer->table, index, writer->values, &key);
    diag_clear(cx->diag);
    status = diag_fail(cx->diag, STATUS_CONFLICT, SQLSTATE_UNIQUE_VIOLATION,
                       "duplicate key value violates unique constraint \"%s\"", name);
    if (key.size > 0) {
        diag_detail(cx->diag, "%.*s already exists.", (int)key.size, (const char *)key.data);
    }
    catalog_name_table(cx->diag, writer->table);
    snprintf(cx->diag->constraint_name, sizeof(cx->diag->constraint_name), "%s", name);
    buf_deinit(&key);
    return status;
}
