/* key_program.c: making, opening and running programs of indexes. See key_program.h.
 *
 * A run needs memory and what functions keep between calls, such as a compiled pattern. Both
 * are in a machine. The machines of a program that nobody uses wait in a few places, so that a
 * run mostly allocates nothing.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/stored_index.h"
#include "sql/catalog/objects/operator_class.h"
#include "sql/exec/key_program_internal.h"
#include "sql/func/text/ascii_calls.h"
#include "sql/types/record.h"
#include "sql/types/text_style.h"
#include "sql/types/zone.h"
#include "storage/page/pages_versions.h"

#include <stdlib.h>

#define MACHINES_KEPT 16
#define KEPT_BYTES_MAX ((size_t)256 << 10) /* of what functions keep */
/* Memory and steps of one run, and more of both for each byte of the row. No cancel ends a run,
 * and a limit of time would not be the same on every node. */
#define WORK_BYTES_MAX ((uint64_t)8 << 20)
#define WORK_BYTES_A_BYTE 8U
#define WORK_STEPS_MAX ((uint64_t)10 * 1000 * 1000)
#define WORK_STEPS_A_BYTE 32U
#define USED_MACHINE_SHARE 4U /* of these limits */

struct key_program {
    struct arena arena;
    struct key_program_parts parts;
    struct plan plan;        /* of scalars alone */
    struct text_style style; /* has the zones that the program carries, if any */
    bool is_outdated;
    _Atomic(struct key_machine *) idle[MACHINES_KEPT];
};

/* ---- what the keys depend on ---- */
static void
note_functions(const struct px *px, struct key_basis *basis)
{
    key_basis_add(basis, px->func);
    key_basis_add(basis, px->cast.func);
    if (px->is_ascii) {
        basis->release = MAX(basis->release, ASCII_CALLS_SINCE);
    }
    for (unsigned i = 0; i < px->arg_count; i++) {
        note_functions(px->args[i], basis);
    }
}

/* Adds to `basis` what the calls that remain in the program depend on in this process. */
static struct key_basis
with_calls(struct key_basis basis, const struct key_program_parts *parts)
{
    for (unsigned i = 0; i < parts->expr_count; i++) {
        note_functions(parts->exprs[i], &basis);
    }
    if (parts->condition != NULL) {
        note_functions(parts->condition, &basis);
    }
    return basis;
}

/* ---- making ---- */
static bool
has_composite(struct px *const *exprs, unsigned count)
{
    bool found = false;
    for (unsigned i = 0; i < count && exprs[i] != NULL && !found; i++) {
        const struct type *type = type_without_domain(exprs[i]->type);
        found = (type != NULL && type_is_composite(type_named(type))) ||
                has_composite(exprs[i]->args, exprs[i]->arg_count);
    }
    return found;
}

/* For what release 0.6.0 cannot read. */
static enum status
check_release(const struct sql_context *cx, const struct key_program_parts *parts,
              struct slice inlined)
{
    bool has_rows =
        has_composite(parts->exprs, parts->expr_count) || has_composite(&parts->condition, 1);
    if (cx->store == NULL || cx->key_release >= KEY_BASIS_SINCE ||
        (inlined.size == 0 && !has_rows)) {
        return STATUS_OK;
    }
    return release_refuse_until(cx->diag, KEY_BASIS_SINCE,
                                inlined.size > 0 ? "a user-defined function in an index"
                                                 : "a composite type in an index expression");
}

/* `source` calls no function of a user; `inlined` is for its basis. */
static enum status
compile(struct sql_context *cx, const struct key_program_source *source, struct slice inlined,
        struct slice *bytes_out)
{
    struct px_over_columns over = {.count = source->read_count, .columns = source->reads};
    struct key_program_parts parts = {.read_count = source->read_count,
                                      .expr_count = source->expr_count,
                                      .encoding = cx->encoding};
    parts.read_types = arena_array(cx->arena, const struct type *, source->read_count + 1);
    parts.exprs = arena_array(cx->arena, struct px *, source->expr_count + 1);
    for (unsigned i = 0; i < source->read_count; i++) {
        parts.read_types[i] = source->table->columns[source->reads[i]].type;
    }
    /* A binary of the cluster version must find the keys. The version is read once, or a
     * finalize meanwhile would give constants of the earlier release the basis of this one. */
    struct sql_context folding = *cx;
    folding.key_release =
        cx->store == NULL ? 0 : pages_versions(store_pages(cx->store)).cluster;
    for (unsigned i = 0; i < source->expr_count; i++) {
        TRY(plan_over_columns(&folding, &over, source->exprs[i], &parts.exprs[i]));
    }
    if (source->condition != NULL) {
        TRY(plan_over_columns(&folding, &over, source->condition, &parts.condition));
    }
    struct key_basis wanted = with_calls(key_basis_first, &parts);
    TRY(key_program__find_zones(&folding, source, &parts, &wanted.zones));
    for (unsigned i = 0; i < source->expr_count; i++) { /* also the calls that were folded */
        expr_add_key_basis(source->exprs[i], &wanted);
    }
    expr_add_key_basis(source->condition, &wanted);
    parts.basis = cx->store == NULL ? wanted : key_basis_at(wanted, folding.key_release);
    if (strcmp(parts.basis.c_library, wanted.c_library) != 0) {
        return release_refuse_until(cx->diag, KEY_BASIS_SINCE,
                                    "this mathematical function in an index");
    }
    TRY(check_release(&folding, &parts, inlined));
    parts.basis.inlined = inlined;
    struct buf out = BUF_EMPTY;
    struct key_program *opened = NULL;
    struct diag ignored;
    diag_clear(&ignored);
    bool good = key_program__encode(&parts, &out) &&
                sql_key_programs.open(buf_slice(&out), &opened, &ignored) == STATUS_OK;
    sql_key_programs.close(opened);
    *bytes_out = arena_copy(cx->arena, buf_slice(&out));
    buf_deinit(&out);
    if (bytes_out->size > KEY_PROGRAM_BYTES_MAX) {
        return diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "the expressions of an index take %zu bytes, maximum size is %zu",
                         bytes_out->size, KEY_PROGRAM_BYTES_MAX);
    }
    return good ? STATUS_OK
                : diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                            "this expression in an index is not supported");
}

static struct key_program_source
with_exprs(struct key_program_source source, const struct index_exprs *exprs)
{
    source.exprs = exprs->exprs;
    source.condition = exprs->condition;
    return source;
}

enum status
key_program_make(struct sql_context *cx, const struct key_program_source *source,
                 struct slice *bytes_out)
{
    struct sql_context stored = sql_context_of_stored_text(cx);
    struct index_exprs exprs = {.count = source->expr_count,
                                .exprs = (struct expr **)source->exprs,
                                .condition = source->condition,
                                .may_omit_keys = source->may_omit_keys};
    struct index_exprs inlined = exprs;
    struct slice text;
    TRY(index_exprs_inline(&stored, source->table, &inlined, &text));
    struct key_program_source plain = with_exprs(*source, &inlined);
    const enum status status = compile(cx, &plain, text, bytes_out);
    if (status != STATUS_UNSUPPORTED || !source->may_omit_keys || text.size == 0) {
        return status;
    }
    index_exprs_omit(cx, &exprs, &text);
    diag_clear(cx->diag);
    plain = with_exprs(*source, &exprs);
    return compile(cx, &plain, text, bytes_out);
}

/* ---- machines ---- */
static struct key_machine *
machine_new(struct key_program *program)
{
    struct key_machine *machine = calloc(1, sizeof(*machine));
    ASSERT(machine != NULL);
    machine->cx.encoding = program->parts.encoding;
    machine->cx.key_release = program->parts.basis.release;
    machine->cx.style = program->style.zones != NULL ? &program->style : NULL;
    machine->ex = execution__make(&machine->cx, &program->plan);
    machine->columns =
        arena_array(&machine->ex->arena, struct vector, MAX(program->parts.read_count, 1U));
    return machine;
}

static void
machine_delete(struct key_machine *machine)
{
    if (machine != NULL) {
        execution_close(machine->ex);
        scratch__deinit(&machine->scratch);
        free(machine);
    }
}

static struct key_machine *
take_machine(struct key_program *program)
{
    for (unsigned i = 0; i < MACHINES_KEPT; i++) {
        struct key_machine *machine = atomic_load(&program->idle[i]);
        if (machine != NULL &&
            atomic_compare_exchange_strong(&program->idle[i], &machine, NULL)) {
            return machine;
        }
    }
    return machine_new(program);
}

static void
give_machine(struct key_program *program, struct key_machine *machine)
{
    struct execution *ex = machine->ex;
    if (ex->run_arena.used_bytes > KEPT_BYTES_MAX) {
        memset(ex->func_states, 0, sizeof(void *) * MAX(program->plan.state_count, 1U));
        arena_reset(&ex->run_arena);
    }
    for (unsigned i = 0; i < MACHINES_KEPT; i++) {
        struct key_machine *none = NULL;
        if (atomic_compare_exchange_strong(&program->idle[i], &none, machine)) {
            return;
        }
    }
    machine_delete(machine);
}

/* ---- operations ---- */
static void
program_close(struct key_program *program)
{
    if (program == NULL) {
        return;
    }
    for (unsigned i = 0; i < MACHINES_KEPT; i++) {
        machine_delete(atomic_load(&program->idle[i]));
    }
    zones_close(program->style.zones);
    arena_deinit(&program->arena);
    free(program);
}

static enum status
program_open(struct slice bytes, struct key_program **program_out, struct diag *diag)
{
    *program_out = NULL;
    struct key_program *program = calloc(1, sizeof(*program));
    ASSERT(program != NULL);
    arena_init(&program->arena);
    bool is_known = key_program__decode(bytes, &program->arena, &program->parts);
    if (is_known && program->parts.basis.zones.size > 0) {
        program->style.zones = zones_open_written(program->parts.basis.zones);
        is_known = program->style.zones != NULL;
    }
    if (!is_known) {
        program_close(program);
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "an index computes what this version does not know");
    }
    const struct key_basis *stored = &program->parts.basis;
    struct key_basis here = with_calls(*stored, &program->parts);
    if (stored->release > release_running()->version ||
        strcmp(stored->c_library, here.c_library) != 0) {
        enum status status = diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                                       "an index computes as RustyDB %s with glibc %s does",
                                       release_text(stored->release).text, stored->c_library);
        program_close(program);
        return status;
    }
    program->is_outdated = stored->release < here.release;
    program->plan.state_count = program->parts.state_count;
    *program_out = program;
    return STATUS_OK;
}

static bool
program_is_outdated(const struct key_program *program)
{
    return program->is_outdated;
}

/* Gives the number of their bytes. */
static size_t
load_columns(const struct key_program_parts *parts, const struct column_value *values,
             struct key_machine *machine)
{
    struct arena *arena = &machine->scratch.arena;
    size_t bytes = 0;
    for (unsigned i = 0; i < parts->read_count; i++) {
        struct value value = {.is_null = values[i].is_null};
        if (!value.is_null) {
            value_from_column(parts->read_types[i], &values[i], &value);
            bytes += values[i].bytes.size;
        }
        vector_init(&machine->columns[i], parts->read_types[i], 1, arena);
        if (value.is_null) {
            vector_nulls(&machine->columns[i], 1, arena);
        }
        vector_set(&machine->columns[i], 0, &value);
    }
    return bytes;
}

static enum status
compute(const struct key_program_parts *parts, struct key_machine *machine, struct buf *out,
        struct column_value *keys, bool *holds_out)
{
    struct arena *arena = &machine->scratch.arena;
    struct batch row = {
        .row_count = 1, .column_count = parts->read_count, .columns = machine->columns};
    struct vector result;
    struct value value = {.b = 1};
    if (parts->condition != NULL) {
        TRY(px__eval(machine->ex, parts->condition, &row, arena, &result));
        vector_get(&result, 0, &value);
    }
    *holds_out = !value.is_null && value.b != 0;
    for (unsigned i = 0; *holds_out && i < parts->expr_count; i++) {
        uint8_t fixed[16];
        TRY(px__eval(machine->ex, parts->exprs[i], &row, arena, &result));
        vector_get(&result, 0, &value);
        keys[i] = (struct column_value){.is_null = value.is_null};
        if (!value.is_null) {
            const struct type *type = parts->exprs[i]->type;
            value_to_column(type, &value, fixed, &keys[i]);
            /* A field that is newer than the program comes from a stored value, and counts. */
            if (record_find_strays(type, &keys[i]) == STRAY_DROPPED) {
                record_remove_strays(type, &keys[i], arena);
            }
            buf_append(out, keys[i].bytes.data, keys[i].bytes.size);
        }
    }
    size_t at = 0; /* the buffer moved while it grew */
    for (unsigned i = 0; *holds_out && i < parts->expr_count; i++) {
        if (!keys[i].is_null) {
            keys[i].bytes.data = out->data + at;
            at += keys[i].bytes.size;
        }
    }
    return STATUS_OK;
}

static enum status
too_much_work(struct diag *diag)
{
    (void)diag_fail(diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                    "an index expression needs too much memory or time for this row");
    diag_hint(diag, "Texts on the way to the key may be a few times as large as the row.");
    return STATUS_LIMIT;
}

/* Loads the row and sets the limits, divided by `share`. The statement's waiter stays out of a
 * run: half an answer would be a wrong key. */
static void
begin_run(const struct key_program *program, struct key_machine *machine,
          const struct column_value *values, unsigned share, struct bounded_work *work)
{
    scratch__reset(&machine->scratch);
    machine->cx.arena = &machine->scratch.arena;
    size_t bytes = load_columns(&program->parts, values, machine);
    machine->cx.memory_limit_bytes = (WORK_BYTES_MAX + WORK_BYTES_A_BYTE * bytes) / share;
    bounded_work_begin(work, (WORK_STEPS_MAX + WORK_STEPS_A_BYTE * bytes) / share);
}

/* Whether a row has a key must depend on the row alone. So the client's memory account stays
 * out of it, and what comes near the limits is decided in a new machine, which has kept
 * nothing. */
static enum status
program_run(struct key_program *program, const struct column_value *values, struct buf *out,
            struct column_value *keys, bool *holds_out, struct diag *diag)
{
    struct memory_account *account = memory_swap_account(NULL);
    enum status status = STATUS_OK;
    bool fits = false;
    *holds_out = false;
    for (unsigned attempt = 0; attempt < 2 && !fits; attempt++) {
        struct key_machine *machine =
            attempt == 0 ? take_machine(program) : machine_new(program);
        struct bounded_work work;
        machine->cx.diag = diag;
        buf_clear(out);
        begin_run(program, machine, values, attempt == 0 ? USED_MACHINE_SHARE : 1, &work);
        status = compute(&program->parts, machine, out, keys, holds_out);
        fits = bounded_work_end(&work) &&
               (status != STATUS_LIMIT || strcmp(diag->sqlstate, SQLSTATE_OUT_OF_MEMORY) != 0);
        if (fits) {
            give_machine(program, machine);
        } else {
            machine_delete(machine); /* its functions may have kept half a result */
            diag_clear(diag);
        }
    }
    UNUSED(memory_swap_account(account));
    return fits ? status : too_much_work(diag);
}

const struct key_program_ops sql_key_programs = {.open = program_open,
                                                 .close = program_close,
                                                 .run = program_run,
                                                 .is_outdated = program_is_outdated,
                                                 .splitter = operator_class_splitter};
