/* signature.c: statements whose Parse or PREPARE a router has repeated on this node.
 *
 * The definitions may have changed since the client made the statement on another node. Its
 * signature says what the client knows about it: three hashes of the result's columns, the
 * time of its making, then the oid of each parameter's type, as hexadecimal numbers with blanks
 * between them.
 * SIGNATURE_TENTATIVE before it lets this node infer the types anew. SIGNATURE_WITHIN says that
 * the text of a Parse is a PREPARE, and stands for the statement within it.
 *
 * Behind an '@' follows how its dates and times were read: literals_write().
 *
 * A statement that is invalid here keeps its name, and is analysed again at each use. One that
 * has other columns or parameter types runs all the same, as it did in 0.6.0, unless the client
 * would misread its rows or the server its parameters.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "sql/session/acl_rows.h"
#include "sql/session/literals.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"

#include <stdlib.h>

/* ---- signatures ---- */

static struct result_hashes
hash_columns(const struct sql_column *columns, unsigned count)
{
    struct result_hashes hashes = {0};
    for (unsigned i = 0; i < count; i++) {
        const struct sql_column *column = &columns[i];
        uint64_t type = hash_word(column->type->oid);
        uint64_t name = hash64(slice_from_text(column->name), type);
        uint64_t origin = (uint64_t)column->table_id << 32 | (uint32_t)column->attribute_no;
        hashes.exact = hash_word(hash_word(hashes.exact ^ name) ^ (uint32_t)column->typmod);
        hashes.by_name = hash_word(hashes.by_name ^ name);
        hashes.by_origin = hash_word(hashes.by_origin ^ (origin == 0 ? name : origin ^ type));
    }
    return hashes;
}

static struct result_hashes
hash_result(struct sql_prepared *prepared)
{
    const struct type *const *params;
    const struct sql_column *columns;
    unsigned param_count, count;
    sql_prepared_describe(prepared, &params, &param_count, &columns, &count);
    return hash_columns(columns, count);
}

static bool
keeps_types(const struct sql_prepared *prepared)
{
    return prepared->repetition == NULL || prepared->repetition->state == REPETITION_TYPES_KEPT;
}

static void
append_signature(const struct named_prepared *named, struct buf *out)
{
    struct sql_prepared *prepared = named->prepared;
    const struct repetition *repetition = prepared->repetition;
    if (repetition != NULL && !repetition->has_signature) {
        return;
    }
    struct result_hashes hashes =
        repetition != NULL ? repetition->shown : hash_result(prepared);
    buf_printf(out, "%llx %llx %llx %llx", (unsigned long long)hashes.exact,
               (unsigned long long)hashes.by_name, (unsigned long long)hashes.by_origin,
               (unsigned long long)named->made_us);
    for (unsigned i = 0; !keeps_types(prepared) && i < repetition->type_count; i++) {
        buf_printf(out, " %x", repetition->types[i]);
    }
    for (unsigned i = 0; keeps_types(prepared) && prepared->count > 0 &&
                         i < prepared->statements[0].params.count;
         i++) {
        buf_printf(out, " %x", type_oid(compiled_described_types(prepared->statements)[i]));
    }
}

void
sql_prepared_signature(struct sql_session *session, const char *name, struct buf *out)
{
    const struct named_prepared *named = prepared__find(session, name);
    if (named != NULL) {
        if (named->prepared->has_tentative_types) {
            buf_u8(out, SIGNATURE_TENTATIVE);
        }
        append_signature(named, out);
        literals_write(named->prepared, out);
    }
    buf_u8(out, 0);
}

bool
sql_prepared_as_parse(struct sql_session *session, const char *name, struct slice *text_out,
                      struct buf *signature_out)
{
    const struct named_prepared *named = prepared__find(session, name);
    if (named == NULL || named->prepared->owner == NULL) {
        return false;
    }
    *text_out = prepared__statement_text(named->prepared, &named->prepared->statements[0]);
    buf_u8(signature_out, SIGNATURE_WITHIN);
    append_signature(named, signature_out);
    literals_write(named->prepared, signature_out);
    buf_u8(signature_out, 0);
    return true;
}

void
sql_repeat_prepare(struct sql_session *session, const char *signature)
{
    session->cache.repeated_signature = signature;
}

void
prepared__read_signature(const char *signature, struct arena *arena,
                         struct repetition *repetition)
{
    char *rest = NULL;
    repetition->is_tentative = signature[0] == SIGNATURE_TENTATIVE;
    signature += repetition->is_tentative;
    repetition->has_signature = signature[0] != '\0' && signature[0] != '@';
    repetition->first_hash = repetition->shown.exact = strtoull(signature, &rest, 16);
    repetition->shown.by_name = strtoull(rest, &rest, 16);
    repetition->shown.by_origin = strtoull(rest, &rest, 16);
    repetition->made_us = (int64_t)strtoull(rest, &rest, 16);
    for (const char *at = rest; *at != '\0' && *at != '@'; at++) {
        repetition->type_count += *at == ' ';
    }
    repetition->types = arena_array(arena, uint32_t, repetition->type_count + 1);
    for (unsigned i = 0; i < repetition->type_count; i++) {
        repetition->types[i] = (uint32_t)strtoul(rest, &rest, 16);
    }
}

static bool
has_known_type(const struct sql_prepared *prepared, const struct repetition *known, unsigned no)
{
    return no < known->type_count &&
           (type_oid(prepared->statements[0].params.types[no]) == known->types[no] ||
            type_oid(compiled_described_types(prepared->statements)[no]) == known->types[no]);
}

static bool
has_known_types(const struct sql_prepared *prepared, const struct repetition *known)
{
    bool has = prepared->statements[0].params.count == known->type_count;
    for (unsigned i = 0; has && i < known->type_count; i++) {
        has = has_known_type(prepared, known, i);
    }
    return has;
}

/* ---- analysis ---- */

/* With the types that the client has declared. A Parse has given oids, and a PREPARE names. */
static enum status
analyse_as_written(struct sql_session *session, const struct sql_prepared *source,
                   struct sql_prepared **copy_out, struct diag *diag)
{
    const struct ast_prepare *prepare = source->repetition->prepare;
    unsigned count = prepare != NULL ? prepare->type_count : source->given_count;
    uint32_t *types = arena_array(session->cx.arena, uint32_t, count + 1);
    for (unsigned i = 0; prepare == NULL && i < count; i++) {
        types[i] = type_oid(source->given[i]);
    }
    TRY(prepare == NULL ? STATUS_OK : prepared__declared_types(session, prepare, types, diag));
    return prepared__copy_with_types(session, source, types, count, copy_out, diag);
}

/* With the types that the client knows. This node may not have read their definitions yet. */
static enum status
analyse_as_known(struct sql_session *session, const struct sql_prepared *source,
                 struct sql_prepared **copy_out, struct diag *diag)
{
    const struct repetition *known = source->repetition;
    session->cx.diag = diag;
    for (unsigned i = 0; session->transaction.snapshot_taken && i < known->type_count; i++) {
        const struct type *type;
        TRY(catalog_type_by_oid(&session->cx, known->types[i], &type));
    }
    return prepared__copy_with_types(session, source, known->types, known->type_count, copy_out,
                                     diag);
}

/* Gives a new analysis of `source` what the client knows about that statement. */
static struct sql_prepared *
inherit(struct sql_prepared *copy, const struct sql_prepared *source,
        enum repetition_state state, struct sql_prepared *retyped)
{
    const struct repetition *known = source->repetition;
    struct repetition *repetition = arena_new(&copy->arena, struct repetition);
    *repetition = *known;
    repetition->state = state;
    repetition->retyped = retyped;
    repetition->own_hash = hash_result(copy).exact;
    repetition->types = arena_array(&copy->arena, uint32_t, known->type_count + 1);
    memcpy(repetition->types, known->types, known->type_count * sizeof(*known->types));
    copy->repetition = repetition;
    return copy;
}

static enum status
analyse(struct sql_session *session, const struct sql_prepared *source,
        struct sql_prepared **analysed_out, struct diag *diag)
{
    const struct repetition *known = source->repetition;
    struct sql_prepared *written = NULL, *kept = NULL;
    enum status status = analyse_as_written(session, source, &written, diag);
    if (!known->has_signature || status == STATUS_CANCELLED) {
        *analysed_out = written;
        return status;
    }
    if (status == STATUS_OK && has_known_types(written, known)) {
        *analysed_out = hash_result(written).exact == known->shown.exact
                            ? written
                            : inherit(written, source, REPETITION_TYPES_KEPT, NULL);
        return STATUS_OK;
    }
    if (status == STATUS_OK) {
        inherit(written, source, REPETITION_RETYPED, NULL);
    }
    struct diag ignored;
    diag_clear(&ignored);
    if ((status == STATUS_OK && known->is_tentative) ||
        analyse_as_known(session, source, &kept, &ignored) != STATUS_OK) {
        *analysed_out = written;
        return status;
    }
    diag_clear(diag);
    *analysed_out = inherit(kept, source, REPETITION_TYPES_KEPT, written);
    return STATUS_OK;
}

enum status
prepared__settle(struct sql_session *session, struct named_prepared *named, struct diag *diag)
{
    const struct sql_prepared *source = named->prepared;
    if (keeps_types(source) || (source->repetition->state == REPETITION_RETYPED &&
                                prepared__is_current(session, source))) {
        return STATUS_OK;
    }
    struct diag *outer = session->cx.diag;
    struct sql_prepared *analysed = NULL;
    struct arena arena, *outer_arena = session->cx.arena;
    struct aside aside;
    arena_init(&arena);
    session->cx.arena = &arena;
    session__step_aside(session, &aside);
    enum status status = analyse(session, source, &analysed, diag);
    session__step_back(session, &aside);
    session->cx.diag = outer;
    session->cx.arena = outer_arena;
    arena_deinit(&arena);
    if (status != STATUS_OK && session->transaction.block == BLOCK_FAILED) {
        diag_clear(diag);
        return session__refuse_failed_block(diag);
    }
    TRY(status);
    return prepared__replace(session, named, analysed, diag);
}

enum status
prepared__add_repeated(struct sql_session *session, const char *name,
                       struct sql_prepared *prepared, const struct ast_prepare *prepare,
                       const char *signature, struct diag *diag)
{
    if (signature[0] == SIGNATURE_WITHIN && prepared->count == 1 &&
        prepared->statements[0].ast->kind == AST_PREPARE) {
        struct sql_prepared *whole = prepared;
        prepare = &whole->statements[0].ast->prepare;
        prepared = prepared__within(session, whole, prepare->statement, NULL, 0);
        prepared_unref(whole);
        signature++;
    }
    struct repetition *known = arena_new(&prepared->arena, struct repetition);
    known->prepare = prepare;
    prepared__read_signature(signature, &prepared->arena, known);
    prepared->repetition = prepared->count > 0 ? known : NULL;
    TRY(prepared__add_name(session, name, prepared, diag));
    struct named_prepared *named = prepared__find(session, name);
    named->made_us = known->has_signature ? known->made_us : named->made_us;
    struct literal_basis basis;
    const struct literal_basis *told =
        literals_read(session, signature, &basis) ? &basis : NULL;
    prepared->is_named = name[0] != '\0';
    prepared->first_literals = told;
    enum status status = prepared__settle(session, named, diag);
    named->prepared->first_literals = NULL;
    literals_adopt(named->prepared, told);
    if (status == STATUS_CANCELLED) {
        prepared__remove_name(session, named);
        return STATUS_CANCELLED;
    }
    diag_clear(diag);
    return STATUS_OK;
}

bool
prepared__is_invalid(const struct sql_prepared *prepared)
{
    return prepared->repetition != NULL && prepared->repetition->state == REPETITION_INVALID;
}

enum status
prepared__settle_executed(struct sql_session *session, const struct ast_statement *ast,
                          struct diag *diag)
{
    struct named_prepared *named =
        ast->kind == AST_EXECUTE ? prepared__find(session, ast->execute.name) : NULL;
    if (named == NULL || named->prepared->repetition == NULL ||
        !statement_is_query(named->prepared->statements[0].ast)) {
        return STATUS_OK;
    }
    TRY(prepared__settle(session, named, diag));
    prepared__try_renew(session, named->prepared);
    return STATUS_OK;
}

/* ---- uses ---- */

/* asyncpg, JDBC and Rails know this error by its routine, and then prepare anew. */
enum status
prepared__refuse_changed_result(struct diag *diag)
{
    diag->routine = "RevalidateCachedQuery";
    return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "cached plan must not change result type");
}

bool
prepared__allows_result(const struct sql_prepared *prepared, const struct plan_unit *unit)
{
    const struct repetition *repetition = prepared->repetition;
    if (repetition == NULL) {
        return false;
    }
    uint64_t hash = hash_columns(unit->columns, unit->column_count).exact;
    return hash == repetition->first_hash || hash == repetition->own_hash;
}

void
prepared__note_columns(struct sql_prepared *prepared, const struct sql_column *columns,
                       unsigned count)
{
    if (prepared->repetition != NULL) {
        prepared->repetition->shown = hash_columns(columns, count);
    }
}

void
prepared__note_described(struct sql_prepared *prepared)
{
    prepared->has_tentative_types = false;
    if (prepared->repetition != NULL) {
        prepared->repetition->shown = hash_result(prepared);
        prepared->repetition->state = REPETITION_TYPES_KEPT;
    }
}

bool
prepared__fits_description(const struct sql_prepared *prepared,
                           const struct sql_column *columns, unsigned count)
{
    if (prepared->repetition == NULL) {
        return true;
    }
    const struct result_hashes *shown = &prepared->repetition->shown;
    struct result_hashes hashes = hash_columns(columns, count);
    return hashes.by_name == shown->by_name || hashes.by_origin == shown->by_origin;
}

bool
prepared__takes_params(const struct sql_prepared *prepared, const struct sql_param *params,
                       unsigned count)
{
    for (unsigned i = 0; !keeps_types(prepared) && i < count; i++) {
        if (params[i].binary && !params[i].is_null &&
            !has_known_type(prepared, prepared->repetition, i)) {
            return false;
        }
    }
    return true;
}

/* A domain is sent as its base type, and an ACL as texts. */
static uint32_t
sent_form(const struct sql_column *column)
{
    return acl_type_as_text(type_without_domain(column->type))->oid;
}

static bool
are_sent_alike(struct sql_prepared *a, struct sql_prepared *b)
{
    const struct type *const *params;
    const struct sql_column *of_a, *of_b;
    unsigned param_count, count, other_count;
    sql_prepared_describe(a, &params, &param_count, &of_a, &count);
    sql_prepared_describe(b, &params, &param_count, &of_b, &other_count);
    bool same = count == other_count;
    for (unsigned i = 0; same && i < count; i++) {
        same = strcmp(of_a[i].name, of_b[i].name) == 0 && of_a[i].typmod == of_b[i].typmod &&
               sent_form(&of_a[i]) == sent_form(&of_b[i]);
    }
    return same;
}

/* Returns NULL unless the client can read the rows of that copy by its description. */
static struct sql_prepared *
copy_with_former_types(struct sql_session *session, struct sql_prepared *prepared)
{
    const struct compiled *compiled = &prepared->statements[0];
    struct diag ignored, *outer = session->cx.diag;
    struct arena *outer_arena = session->cx.arena;
    struct sql_prepared *copy = NULL;
    struct aside aside;
    diag_clear(&ignored);
    session__step_aside(session, &aside);
    STATUS_IGNORED(prepared__copy_with_types(session, prepared, compiled->former_types,
                                             compiled->params.count, &copy, &ignored));
    session__step_back(session, &aside);
    session->cx.diag = outer;
    session->cx.arena = outer_arena;
    if (copy != NULL && !are_sent_alike(copy, prepared)) {
        prepared_unref(copy);
        return NULL;
    }
    return copy;
}

/* aclitem has no function that reads a binary form. */
bool
prepared__has_other_binary_form(const struct diag *diag)
{
    return strcmp(diag->sqlstate, SQLSTATE_INVALID_BINARY_REPRESENTATION) == 0 ||
           strcmp(diag->sqlstate, SQLSTATE_PROTOCOL_VIOLATION) == 0 ||
           strcmp(diag->sqlstate, SQLSTATE_DATATYPE_MISMATCH) == 0 ||
           strcmp(diag->sqlstate, SQLSTATE_UNDEFINED_FUNCTION) == 0;
}

struct sql_prepared *
prepared__retyped(struct sql_session *session, struct sql_prepared *prepared,
                  const struct diag *diag)
{
    if (strncmp(diag->sqlstate, "22", 2) != 0 && strncmp(diag->sqlstate, "23", 2) != 0 &&
        !prepared__has_other_binary_form(diag) &&
        strcmp(diag->sqlstate, SQLSTATE_UNDEFINED_OBJECT) != 0) {
        return NULL;
    }
    const struct compiled *compiled = &prepared->statements[0];
    struct sql_prepared *retyped =
        prepared->repetition == NULL ? NULL : prepared->repetition->retyped;
    if (retyped != NULL && retyped->statements[0].params.count == compiled->params.count) {
        return prepared_ref(retyped);
    }
    return compiled->former_types == NULL ? NULL : copy_with_former_types(session, prepared);
}

enum status
prepared__check_executed(struct sql_session *session, struct sql_prepared *prepared,
                         struct diag *diag)
{
    const struct repetition *repetition = prepared->repetition;
    if (repetition == NULL || repetition->prepare != NULL || repetition->is_used) {
        return STATUS_OK;
    }
    TRY(prepared__renew(session, prepared, diag));
    return hash_result(prepared).exact == repetition->first_hash
               ? STATUS_OK
               : prepared__refuse_changed_result(diag);
}
