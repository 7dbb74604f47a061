/* variables.c: the values of variables, and assignments to them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "sql/bind/bind.h"
#include "sql/catalog/cache/former_names.h"
#include "sql/func/value_text.h"
#include "sql/plpgsql/frame.h"
#include "sql/types/record.h"

#define SPARE_BYTES_MAX 4096u /* that a variable keeps beyond twice its value */

static uint64_t
catalog_no(const struct pl_frame *f)
{
    return f->cx->catalog != NULL ? catalog_number(f->cx->catalog) : 0;
}

void
pl__open_variables(struct pl_frame *f)
{
    unsigned count = f->program->variable_count;
    pl__end_stretch(f);
    f->catalog_no = catalog_no(f);
    f->values = arena_array(&f->scratch, struct value, count);
    f->types = arena_array(&f->scratch, const struct type *, count);
    f->shapes = arena_array(&f->scratch, const struct row_shape *, count);
    f->bytes = arena_array(&f->scratch, struct buf, count);
    f->expanded = arena_array(&f->scratch, struct expanded_array *, count);
    f->searched.documents.items = f->bytes;
    f->searched.documents.count = count;
    f->searched.arrays = arena_array(&f->scratch, struct variable_array, count);
    for (const struct pl_variable *one = f->program->variables; one != NULL; one = one->next) {
        f->values[one->no].is_null = true;
        f->types[one->no] = one->declared.type;
    }
    pl__set_found(f, false);
}

void
pl__close_variables(struct pl_frame *f)
{
    json_offsets_deinit(&f->searched.documents.offsets);
    for (unsigned i = 0; i < f->program->variable_count; i++) {
        array_offsets_forget(&f->searched.arrays[i].offsets);
        pl__forget_expanded(f, i);
        buf_deinit(&f->bytes[i]);
    }
}

void
pl__set_found(struct pl_frame *f, bool found)
{
    f->values[f->program->found->no] = (struct value){.b = found};
}

/* ---- conversions ---- */

/* The next field; a row with too few has NULL in the others. */
static struct typed_value
next_field(struct record *row)
{
    struct record_field field;
    return record_next(row, &field) ? (struct typed_value){field.type, field.value, NULL}
                                    : (struct typed_value){TYPE_TEXT, {.is_null = true}, NULL};
}

/* Of two versions of one type, fields match by their attribute numbers. */
static struct typed_value
same_field(struct record *row, const struct type_field *field)
{
    const struct type_field *end = row->type->fields + row->type->field_count;
    while (row->left > 0 && (end - row->left)->attribute_no < field->attribute_no) {
        (void)next_field(row);
    }
    return row->left > 0 && (end - row->left)->attribute_no == field->attribute_no
               ? next_field(row)
               : (struct typed_value){field->type, {.is_null = true}, NULL};
}

static enum status
convert_row(struct pl_frame *f, struct typed_value *row_io, const struct type *type)
{
    struct record row = record_open(type_without_domain(row_io->type), row_io->value.bytes);
    struct record_builder builder;
    enum status status = thread_check_stack(f->cx->diag);
    record_begin(&builder, type);
    for (unsigned i = 0; status == STATUS_OK && i < type->field_count; i++) {
        struct typed_value field =
            row.type->oid == type->oid ? same_field(&row, &type->fields[i]) : next_field(&row);
        status = pl__cast(f, &field, &type->fields[i]);
        if (status == STATUS_OK) {
            record_add(&builder, &(struct record_field){
                                     .type = field.type, .typmod = -1, .value = field.value});
        }
    }
    row_io->type = type;
    return record_finish(&builder, status, &f->scratch, &row_io->value.bytes, f->cx->diag);
}

enum status
pl__renew_type(struct pl_frame *f, const struct type **type_io)
{
    if (f->cx->catalog == NULL ||
        (catalog_no(f) == f->call->routine->catalog && catalog_no(f) == f->catalog_no)) {
        return STATUS_OK;
    }
    struct sql_context cx = *f->cx;
    cx.arena = &f->scratch;
    return bind_renew_type(&cx, type_io);
}

/* A row of another type fits by position to the fields that the type has now. It may have lost
 * some since the body was read. A row of another version of the same type keeps its bytes, and
 * so the attributes that a rollback brings back. */
static enum status
fit_to_type(struct pl_frame *f, struct typed_value *row_io, const struct type *type)
{
    const struct type *given = type_without_domain(row_io->type), *now = type;
    if (given->oid == type->oid && !type_has_retyped_field(given, type)) {
        row_io->type = type;
        return STATUS_OK;
    }
    TRY(given->oid != type->oid ? pl__renew_type(f, &now) : STATUS_OK);
    TRY(now != type ? convert_row(f, row_io, now) : STATUS_OK);
    return convert_row(f, row_io, type);
}

static unsigned
last_attribute_no(const struct type *type)
{
    return type->field_count > 0 ? type->fields[type->field_count - 1].attribute_no : 0;
}

/* Only a field of another type, or a new field that needs room, makes a variable follow its
 * type. Values stay readable under other changes. */
static enum status
follow_type(struct pl_frame *f, const struct type **type_io)
{
    const struct type *now = *type_io;
    if (type_oid(now) >= CATALOG_OBJECT_ID_END && f->cx->catalog != NULL &&
        catalog_no(f) != f->catalog_no) {
        struct sql_context cx = *f->cx;
        cx.arena = &f->scratch;
        TRY(bind_renew_type(&cx, &now));
        if (last_attribute_no(now) > last_attribute_no(*type_io) ||
            type_has_retyped_field(*type_io, now)) {
            *type_io = now;
        }
    }
    return STATUS_OK;
}

enum status
pl__cast(struct pl_frame *f, struct typed_value *value_io, const struct type_field *to)
{
    const struct type *base = type_without_domain(to->type);
    if ((value_io->type == to->type && to->typmod < 0) ||
        (value_io->value.is_null && base == to->type)) {
        value_io->type = to->type;
        return STATUS_OK;
    }
    if (type_is_composite(base) && type_is_row(type_without_domain(value_io->type)) &&
        !value_io->value.is_null) {
        TRY(fit_to_type(f, value_io, base));
        if (base == to->type) {
            return STATUS_OK;
        }
    }
    struct sql_context cx = *f->cx;
    struct expr *cast;
    cx.arena = &f->scratch;
    pl__end_stretch(f);          /* the check of a domain may call any function */
    struct type_field now = *to; /* a text is read by the newest labels */
    TRY(type_can_be_altered(to->type) && !type_is_row(type_without_domain(value_io->type))
            ? pl__renew_type(f, &now.type)
            : STATUS_OK);
    now.type = type_has_retyped_field(to->type, now.type) ? to->type : now.type;
    TRY(bind_variable_cast(&cx, value_io->type, &value_io->value, &now, &cast));
    value_io->type = to->type;
    return expr_evaluate(&cx, cast, &value_io->value);
}

/* ---- the fields of records ---- */

static uint32_t
field_collation(const struct typed_value *record, unsigned no)
{
    const struct row_shape *collated = record->collated;
    return collated != NULL && no < collated->count ? collated->fields[no].collation : 0;
}

static bool
has_shape(const struct typed_value *record, const struct row_shape *shape)
{
    struct record row = record_open(TYPE_RECORD, record->value.bytes);
    struct record_field field;
    bool same = row.left == shape->count;
    for (const struct type_field *one = shape->fields; same && record_next(&row, &field);
         one++) {
        same = field.type == one->type && field.typmod == one->typmod &&
               field_collation(record, (unsigned)(one - shape->fields)) == one->collation &&
               slice_equal(field.name, slice_from_text(one->name));
    }
    return same;
}

/* Equal shapes are one object, so that plans compare them by address. */
static enum status
find_shape(struct pl_frame *f, const struct typed_value *record,
           const struct row_shape **shape_io)
{
    struct arena *arena = &f->call->routine->arena;
    struct row_shape *shape = f->program->shapes;
    if (*shape_io != NULL && has_shape(record, *shape_io)) {
        return STATUS_OK;
    }
    while (shape != NULL && !has_shape(record, shape)) {
        shape = shape->next;
    }
    if (shape == NULL) {
        struct record row = record_open(TYPE_RECORD, record->value.bytes);
        struct record_field field;
        if (arena_is_spent(arena)) {
            return sql_out_of_memory(f->cx);
        }
        shape = arena_new(arena, struct row_shape);
        shape->fields = arena_array(arena, struct type_field, row.left + 1);
        for (; record_next(&row, &field); shape->count++) {
            shape->fields[shape->count] = (struct type_field){
                .name = arena_strndup(arena, field.name.data, field.name.size),
                .type = field.type,
                .typmod = field.typmod,
                .collation = field_collation(record, shape->count)};
        }
        shape->next = f->program->shapes;
        f->program->shapes = shape;
    }
    *shape_io = shape;
    return STATUS_OK;
}

/* Turns a row into a record with these columns, by position. A NULL gives NULL fields. */
static enum status
fit_to_columns(struct pl_frame *f, const struct row_shape *columns, struct typed_value *row_io)
{
    struct record row = {0};
    struct record_builder builder;
    enum status status = STATUS_OK;
    if (!row_io->value.is_null) {
        row = record_open(type_without_domain(row_io->type), row_io->value.bytes);
    }
    record_begin(&builder, TYPE_RECORD);
    for (unsigned i = 0; status == STATUS_OK && i < columns->count; i++) {
        const struct type_field *column = &columns->fields[i];
        struct typed_value field = next_field(&row);
        status = pl__cast(f, &field, column);
        if (status == STATUS_OK) {
            record_add(&builder, &(struct record_field){.name = slice_from_text(column->name),
                                                        .type = column->type,
                                                        .typmod = column->typmod,
                                                        .value = field.value});
        }
    }
    *row_io = (struct typed_value){.type = TYPE_RECORD, .collated = columns};
    return record_finish(&builder, status, &f->scratch, &row_io->value.bytes, f->cx->diag);
}

/* Reads the text of a value as a row of these columns, which have no composite type of their
 * own. fit_to_columns() then checks their domains. */
static enum status
read_as_columns(struct pl_frame *f, const struct row_shape *columns,
                struct typed_value *value_io)
{
    struct type *type = arena_new(&f->scratch, struct type);
    struct type_field *fields = arena_array(&f->scratch, struct type_field, columns->count + 1);
    for (unsigned i = 0; i < columns->count; i++) {
        fields[i] = columns->fields[i];
        fields[i].type = type_without_domain(fields[i].type);
        fields[i].attribute_no = (uint16_t)(i + 1);
    }
    *type = *TYPE_RECORD;
    type->category = 'C';
    type->fields = fields;
    type->field_count = columns->count;
    TRY(pl__cast(f, value_io, &(struct type_field){.type = TYPE_TEXT, .typmod = -1}));
    const struct value_source source = {type, -1, value_io->value.bytes};
    value_io->type = type;
    return value_read(f->cx, &source, &f->scratch, &value_io->value, f->cx->diag);
}

/* ---- assignments ---- */

static void
set_type(struct pl_frame *f, unsigned no, const struct type *type)
{
    if (f->types[no] != type) {
        f->types[no] = type;
        pl__end_stretch(f);
    }
}

/* `value` does not lie in the variable itself. */
static enum status
keep_value(struct pl_frame *f, unsigned no, struct typed_value value)
{
    struct buf *bytes = &f->bytes[no];
    bool has_bytes = !value.value.is_null && value.type->physical == PHYSICAL_BYTES;
    size_t size = has_bytes ? value.value.bytes.size : 0;
    json_offsets_forget(&f->searched.documents.offsets, buf_slice(bytes));
    array_offsets_forget(&f->searched.arrays[no].offsets);
    size_t total = f->byte_count - bytes->size + size;
    if ((f->cx->memory_limit_bytes != 0 && total > f->cx->memory_limit_bytes) ||
        (size > bytes->size && !buf_try_reserve(bytes, size - bytes->size))) {
        return sql_out_of_memory(f->cx);
    }
    f->byte_count = total;
    pl__forget_expanded(f, no);
    buf_clear(bytes);
    buf_trim(bytes, 2 * size + SPARE_BYTES_MAX);
    if (has_bytes) {
        buf_append(bytes, value.value.bytes.data, size);
        value.value.bytes = buf_slice(bytes);
    }
    set_type(f, no, value.type);
    f->values[no] = value.value;
    return STATUS_OK;
}

enum status
pl__convert_variable(struct pl_frame *f, unsigned no, const struct type *type)
{
    pl__flatten(f, no);
    struct typed_value value = {f->types[no], f->values[no], NULL};
    if (value.value.is_null) {
        set_type(f, no, type);
        return STATUS_OK;
    }
    value.value.bytes = arena_copy(&f->scratch, value.value.bytes);
    TRY(pl__cast(f, &value, &(struct type_field){.type = type, .typmod = -1}));
    return keep_value(f, no, value);
}

enum status
pl__renew_variable(struct pl_frame *f, unsigned no)
{
    const struct type *now = f->types[no];
    TRY(follow_type(f, &now));
    return now == f->types[no] ? STATUS_OK : pl__convert_variable(f, no, now);
}

/* Those of the variable that `sql` has just given as `value`, if it only names one. */
static struct pl_system_columns
system_columns_of(const struct pl_frame *f, const struct pl_sql *sql,
                  const struct typed_value *value)
{
    struct pl_system_columns columns = {0};
    const struct plan_unit *unit = sql->prepared->statements[0].unit;
    const struct expr *source = unit != NULL ? unit->query->targets[0].expr : NULL;
    if (source == NULL || source->kind != EXPR_PARAM ||
        f->values[source->param_no - 1].is_null != value->value.is_null) {
        return columns;
    }
    const unsigned first = f->program->system_nos[source->param_no - 1];
    columns.are_known = first != 0 && f->types[first] != TYPE_VOID;
    if (columns.are_known) {
        memcpy(columns.values, &f->values[first], sizeof(columns.values));
    }
    return columns;
}

void
pl__set_system_columns(struct pl_frame *f, unsigned no, const struct pl_system_columns *columns)
{
    const struct type *const types[] = {
        [VARIABLE_CTID] = TYPE_TID, [VARIABLE_XMIN] = TYPE_XID, [VARIABLE_TABLEOID] = TYPE_OID};
    const unsigned first = f->program->system_nos != NULL ? f->program->system_nos[no] : 0;
    for (unsigned i = 0; first != 0 && i < VARIABLE_SYSTEM_COUNT; i++) {
        set_type(f, first + i, columns->are_known ? types[i] : TYPE_VOID);
        f->values[first + i] = columns->values[i];
        f->values[first + i].is_null |= !columns->are_known;
    }
}

/* The variable keeps its system columns. */
static enum status
set_value(struct pl_frame *f, const struct pl_variable *variable, struct typed_value value)
{
    const struct row_shape *shape = f->shapes[variable->no];
    bool is_record = variable->is_dynamic && variable->declared.name[0] != '\0';
    if (value.value.is_null && variable->not_null) {
        return pl__error(f, "null_value_not_allowed",
                         "null value cannot be assigned to variable \"%s\" declared NOT NULL",
                         variable->declared.name);
    }
    if (!variable->is_dynamic) {
        struct type_field declared = variable->declared;
        TRY(follow_type(f, &declared.type));
        TRY(pl__cast(f, &value, &declared));
    } else if (is_record && !type_is_row(type_without_domain(value.type))) {
        if (value.value.is_null) {
            value.type = TYPE_RECORD;
        } else if (variable->columns != NULL) {
            TRY(read_as_columns(f, variable->columns, &value));
        } else {
            return pl__error(f, "feature_not_supported",
                             "input of anonymous composite types is not implemented");
        }
    }
    const bool is_null = value.value.is_null; /* such a record has its columns all the same */
    TRY(variable->columns != NULL ? fit_to_columns(f, variable->columns, &value) : STATUS_OK);
    if (value.type == TYPE_RECORD && !value.value.is_null) {
        TRY(find_shape(f, &value, &shape));
    } else {
        shape = NULL;
    }
    value.value.is_null = is_null;
    TRY(keep_value(f, variable->no, value));
    if (f->shapes[variable->no] != shape) {
        f->shapes[variable->no] = shape;
        pl__end_stretch(f);
    }
    return STATUS_OK;
}

enum status
pl__set(struct pl_frame *f, const struct pl_variable *variable, struct typed_value value)
{
    TRY(set_value(f, variable, value));
    if (f->program->system_nos != NULL) {
        pl__set_system_columns(f, variable->no, &(struct pl_system_columns){0});
    }
    return STATUS_OK;
}

static enum status
set_field(struct pl_frame *f, const struct pl_target *target, struct typed_value value)
{
    const struct pl_variable *variable = target->variable;
    const struct value *old = &f->values[variable->no];
    TRY(pl__renew_variable(f, variable->no));
    struct typed_value new = {.type = type_without_domain(f->types[variable->no]),
                              .collated = f->shapes[variable->no]};
    struct typed_value nulls = {.value.is_null = true};
    if (variable->columns != NULL && old->is_null) {
        TRY(fit_to_columns(f, variable->columns, &nulls));
        old = &nulls.value;
    }
    if (new.type == TYPE_RECORD && old->is_null) {
        return variable_report_unassigned(f->cx->diag, variable->declared.name);
    }
    const char *name = target->field;
    TRY(catalog_follow_missing_field(f->cx, new.type, &name));
    struct record row = record_open(new.type, old->is_null ? (struct slice){0} : old->bytes);
    struct record_builder builder;
    struct record_field field;
    enum status status = STATUS_OK;
    bool found = false;
    record_begin(&builder, new.type);
    while (status == STATUS_OK && record_next(&row, &field)) {
        if (!found && slice_equal(field.name, slice_from_text(name))) {
            found = true;
            status = pl__cast(f, &value,
                              &(struct type_field){.type = field.type, .typmod = field.typmod});
            field.value = status == STATUS_OK ? value.value : field.value;
        }
        record_add(&builder, &field);
    }
    TRY(record_finish(&builder, status, &f->scratch, &new.value.bytes, f->cx->diag));
    if (!found && variable_system_column_named(target->field) >= 0) {
        return pl__error(f, "feature_not_supported", "cannot assign to system column \"%s\"",
                         target->field);
    }
    return found
               ? set_value(f, variable, new)
               : variable_report_no_field(f->cx->diag, variable->declared.name, target->field);
}

enum status
pl__assign(struct pl_frame *f, const struct pl_variable *variable, const struct pl_sql *sql,
           struct typed_value value)
{
    if (f->program->system_nos == NULL || sql == NULL) {
        return pl__set(f, variable, value);
    }
    const struct pl_system_columns columns = system_columns_of(f, sql, &value);
    TRY(set_value(f, variable, value));
    pl__set_system_columns(f, variable->no, &columns);
    return STATUS_OK;
}

enum status
pl__store(struct pl_frame *f, const struct pl_target *target, struct typed_value value)
{
    return target->field != NULL ? set_field(f, target, value)
                                 : pl__set(f, target->variable, value);
}

enum status
pl__store_row(struct pl_frame *f, const struct pl_target *targets, struct typed_value row)
{
    const struct type *type = type_without_domain(targets->variable->declared.type);
    bool is_whole = targets->next == NULL && targets->field == NULL && type_is_row(type);
    struct record fields = {0};
    if (!row.value.is_null && !(is_whole && type == TYPE_RECORD)) {
        unsigned count = 0;
        for (const struct pl_target *target = targets; target != NULL; target = target->next) {
            count++;
        }
        fields = record_open(type_without_domain(row.type), row.value.bytes);
        TRY(pl__check_width(f, fields.left, is_whole ? type->field_count : count));
    }
    if (is_whole) {
        return pl__set(f, targets->variable, row);
    }
    for (const struct pl_target *target = targets; target != NULL; target = target->next) {
        TRY(pl__store(f, target, next_field(&fields)));
    }
    return STATUS_OK;
}
