/* run_errors.c: RAISE, ASSERT, EXCEPTION and GET DIAGNOSTICS.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/long_texts.h"
#include "sql/plpgsql/frame.h"
#include "sql/types/utf8.h"

#include <stdio.h>

/* ---- RAISE ---- */

static enum status
append_message(struct pl_frame *f, const struct pl_statement *s, struct buf *out)
{
    struct pl_sql *argument = s->arguments;
    for (const char *at = s->raise.format; *at != '\0'; at++) {
        struct slice piece = slice_make(at, 1);
        if (at[0] == '%' && at[1] == '%') {
            at++;
        } else if (at[0] == '%') {
            const char *text;
            TRY(pl__evaluate_text(f, argument, &text));
            piece = slice_from_text(text != NULL ? text : "<NULL>");
            argument = argument->next;
        }
        if (out->size + piece.size > f->cx->memory_limit_bytes / 4 &&
            f->cx->memory_limit_bytes > 0) {
            return diag_fail(f->cx->diag, STATUS_LIMIT, SQLSTATE_OUT_OF_MEMORY,
                             "the message of RAISE is too long for rustydb.statement_memory");
        }
        buf_append(out, piece.data, piece.size);
    }
    return STATUS_OK;
}

static enum status
format_message(struct pl_frame *f, const struct pl_statement *s, const char **message_out)
{
    struct buf message = BUF_EMPTY;
    enum status status = append_message(f, s, &message);
    *message_out = arena_strndup(&f->scratch, message.data, message.size);
    buf_deinit(&message);
    return status;
}

/* The error of a running handler. pl_frame.caught points to its first field. */
struct caught_error {
    struct diag diag;
    const char *context; /* at full length */
    const char *internal_query;
};

static const char *
context_of(const struct diag *caught)
{
    return ((const struct caught_error *)caught)->context;
}

static const char *
internal_query_of(const struct diag *caught)
{
    return ((const struct caught_error *)caught)->internal_query;
}

/* Texts that the diag has cut are copied into the arena, which must outlive its readers. */
static void
lend_texts(struct diag *diag, struct diag_texts texts, struct arena *arena)
{
    const char **const parts[] = {
        &texts.message,         &texts.detail,        &texts.hint,
        &texts.schema_name,     &texts.table_name,    &texts.column_name,
        &texts.constraint_name, &texts.data_type_name};
    bool is_cut = false;
    for (size_t i = 0; i < ARRAY_SIZE(parts); i++) {
        is_cut |= strlen(*parts[i]) >= (i < 3 ? DIAG_TEXT_MAX : DIAG_NAME_MAX);
    }
    diag->whole = NULL;
    if (is_cut) {
        for (size_t i = 0; i < ARRAY_SIZE(parts); i++) {
            *parts[i] = arena_strdup(arena, *parts[i]);
        }
        struct diag_texts *copy = arena_new(arena, struct diag_texts);
        *copy = texts;
        diag->whole = copy;
    }
}

/* An error outlives the call that raises it, so the session keeps its texts. */
static void
lend_error_texts(struct pl_frame *f, struct diag_texts texts)
{
    arena_reset(routine_error_arena(f->call->session));
    lend_texts(f->cx->diag, texts, routine_error_arena(f->call->session));
}

/* `parts` are by pl_item_kind. */
static enum status
read_options(struct pl_frame *f, const struct pl_item *items, const char **parts)
{
    for (const struct pl_item *item = items; item != NULL; item = item->next) {
        const char *text;
        TRY(pl__evaluate_text(f, item->value, &text));
        if (text == NULL) {
            return pl__error(f, "null_value_not_allowed",
                             "RAISE statement option cannot be null");
        }
        if (parts[item->kind] != NULL) {
            return pl__error(f, "syntax_error", "RAISE option already specified: %s",
                             pl__item_names[item->kind].option);
        }
        parts[item->kind] = text;
    }
    return STATUS_OK;
}

/* Turns the name of a condition into its code, and fills in what was left out. */
static enum status
complete_parts(struct pl_frame *f, const struct pl_raise *raise, const char **parts)
{
    const char *condition = parts[ITEM_SQLSTATE], *code = condition;
    if (condition != NULL && !pl__is_sqlstate(condition)) {
        code = pl__condition_code(condition, NULL);
        if (code == NULL) {
            return pl__report_unknown_condition(f->cx->diag, condition);
        }
    }
    if (raise->severity == NULL && (code == NULL || strcmp(code, SQLSTATE_SUCCESS) == 0)) {
        code = pl__condition_code("raise_exception", NULL);
    } else if (code == NULL) {
        code = strcmp(raise->severity, "WARNING") == 0 ? SQLSTATE_WARNING : SQLSTATE_SUCCESS;
    }
    /* The router of another node takes these for a lost primary, and would try again. */
    if (strncmp(code, "RN", 2) == 0 || strcmp(code, SQLSTATE_ADMIN_SHUTDOWN) == 0) {
        return pl__error(f, "feature_not_supported", "RAISE with SQLSTATE %s is not supported",
                         code);
    }
    parts[ITEM_SQLSTATE] = code;
    if (parts[ITEM_MESSAGE] == NULL) {
        parts[ITEM_MESSAGE] = condition != NULL ? condition : code;
    }
    return STATUS_OK;
}

static enum status
raise_again(struct pl_frame *f)
{
    if (f->caught == NULL) {
        return pl__error(
            f, "stacked_diagnostics_accessed_without_active_handler",
            "RAISE without parameters cannot be used outside an exception handler");
    }
    *f->cx->diag = *f->caught;
    lend_error_texts(f, diag_texts(f->caught));
    f->cx->diag->while_chain[0] = '\0'; /* another error may have replaced the long form */
    diag_while(f->cx->diag, "%s", context_of(f->caught));
    diag_set_internal_query(f->cx->diag, internal_query_of(f->caught),
                            f->caught->internal_position);
    f->has_context = true;
    if (f->caught->status == STATUS_CANCELLED) { /* the handler has taken the cancel */
        f->cx->diag->status = STATUS_INVALID;
    }
    return f->cx->diag->status;
}

enum status
pl__run_raise(struct pl_frame *f, const struct pl_statement *s)
{
    const struct pl_raise *raise = &s->raise;
    const char *parts[ITEM_CONTEXT] = {[ITEM_SQLSTATE] = raise->condition};
    if (raise->condition == NULL && raise->format == NULL && s->items == NULL) {
        return raise_again(f);
    }
    TRY(raise->format != NULL ? format_message(f, s, &parts[ITEM_MESSAGE]) : STATUS_OK);
    TRY(read_options(f, s->items, parts));
    TRY(complete_parts(f, raise, parts));
    struct diag *diag = f->cx->diag;
    diag_fail(diag, STATUS_INVALID, parts[ITEM_SQLSTATE], "%s", parts[ITEM_MESSAGE]);
    for (unsigned kind = ITEM_DETAIL; kind < ITEM_CONTEXT; kind++) {
        parts[kind] = parts[kind] != NULL ? parts[kind] : "";
        snprintf((char *)diag + pl__item_names[kind].offset, pl__item_names[kind].size, "%s",
                 parts[kind]);
    }
    const struct diag_texts texts = {
        parts[ITEM_MESSAGE], parts[ITEM_DETAIL], parts[ITEM_HINT],       parts[ITEM_SCHEMA],
        parts[ITEM_TABLE],   parts[ITEM_COLUMN], parts[ITEM_CONSTRAINT], parts[ITEM_DATATYPE]};
    if (raise->severity == NULL) {
        lend_error_texts(f, texts);
        return STATUS_INVALID;
    }
    diag->whole = &texts;
    struct sql_session *session = f->call->session;
    routine__add_context(diag, "PL/pgSQL function %s line %d at RAISE", f->program->signature,
                         s->line);
    session_log_notice(session, raise->severity, diag);
    session_send_notice(session, session_sink(session), raise->severity, diag);
    diag_clear(diag);
    const enum status status = session_check_notices(session, diag);
    f->has_context = status != STATUS_OK; /* PostgreSQL names no place for this */
    return status;
}

enum status
pl__run_assert(struct pl_frame *f, const struct pl_statement *s)
{
    const char *message = NULL;
    bool holds = true;
    TRY(session_settings(f->call->session)->checks_asserts ? pl__test(f, s->sql, &holds)
                                                           : STATUS_OK);
    if (holds) {
        return STATUS_OK;
    }
    TRY(s->arguments != NULL ? pl__evaluate_text(f, s->arguments, &message) : STATUS_OK);
    message = message != NULL ? message : "assertion failed";
    enum status status = pl__error(f, "assert_failure", "%s", message);
    lend_error_texts(f, (struct diag_texts){message, "", "", "", "", "", "", ""});
    return status;
}

/* ---- handlers ---- */

/* A diag may have cut its text in the middle of a character. */
static struct typed_value
text_value(struct pl_frame *f, const char *text)
{
    char *copy = arena_strdup(&f->scratch, text);
    utf8_mend(copy);
    return (struct typed_value){TYPE_TEXT, {.bytes = slice_from_text(copy)}, NULL};
}

static const char *
caught_text(const struct diag *caught, enum pl_item_kind kind)
{
    const struct diag_texts texts = diag_texts(caught);
    const char *const parts[] = {
        [ITEM_SQLSTATE] = caught->sqlstate,     [ITEM_MESSAGE] = texts.message,
        [ITEM_DETAIL] = texts.detail,           [ITEM_HINT] = texts.hint,
        [ITEM_COLUMN] = texts.column_name,      [ITEM_CONSTRAINT] = texts.constraint_name,
        [ITEM_DATATYPE] = texts.data_type_name, [ITEM_TABLE] = texts.table_name,
        [ITEM_SCHEMA] = texts.schema_name,      [ITEM_CONTEXT] = context_of(caught)};
    ASSERT(kind < ARRAY_SIZE(parts));
    return parts[kind];
}

enum status
pl__run_diagnostics(struct pl_frame *f, const struct pl_statement *s)
{
    if (s->kind == PL_GET_STACKED && f->caught == NULL) {
        return pl__error(f, "stacked_diagnostics_accessed_without_active_handler",
                         "GET STACKED DIAGNOSTICS cannot be used outside an exception handler");
    }
    for (const struct pl_item *item = s->items; item != NULL; item = item->next) {
        struct typed_value value = {TYPE_INT8, {.i64 = (int64_t)f->row_count}, NULL};
        if (item->kind == ITEM_CALL_STACK) {
            const char *stack;
            TRY(pl__call_stack(f, &stack));
            value = text_value(f, stack);
        } else if (s->kind == PL_GET_STACKED) {
            value = text_value(f, caught_text(f->caught, item->kind));
        }
        TRY(pl__store(f, item->target, value));
    }
    return STATUS_OK;
}

/* The loss of the primary, damaged data and the end of the session end the statement in any
 * case. */
static const struct pl_handler *
choose_handler(struct pl_frame *f, const struct pl_block *block)
{
    const struct diag *diag = f->cx->diag;
    const struct pl_handler *handler = block->handlers;
    if (diag->status == STATUS_NOT_LEADER || diag->status == STATUS_CORRUPT ||
        diag->status == STATUS_IO) {
        return NULL;
    }
    while (handler != NULL && !pl__condition_matches(handler->conditions, diag->sqlstate)) {
        handler = handler->next;
    }
    if (handler != NULL && diag->status == STATUS_CANCELLED &&
        (strcmp(diag->sqlstate, SQLSTATE_QUERY_CANCELED) != 0 ||
         !routine_take_cancel(f->call->session))) {
        return NULL;
    }
    return handler;
}

static enum status
run_handler(struct pl_frame *f, const struct pl_block *block, const struct pl_handler *handler)
{
    const struct diag *outer = f->caught;
    struct caught_error *error = arena_alloc(&f->scratch, sizeof(*error));
    struct diag *caught = &error->diag;
    *caught = *f->cx->diag;
    error->context = arena_strdup(&f->scratch, diag_context(caught));
    error->internal_query = arena_strdup(&f->scratch, diag_internal_query(caught));
    lend_texts(caught, diag_texts(caught), &f->scratch);
    diag_clear(f->cx->diag);
    f->has_context = false;
    f->leaving = NULL;
    TRY(pl__set(f, block->sqlstate, text_value(f, caught->sqlstate)));
    TRY(pl__set(f, block->sqlerrm, text_value(f, caught_text(caught, ITEM_MESSAGE))));
    f->caught = caught;
    enum status status = pl__run_list(f, handler->body);
    f->caught = outer;
    return status;
}

struct guarded_body {
    struct pl_frame *frame;
    const struct pl_statement *block;
};

static enum status
run_body(void *arg)
{
    const struct guarded_body *guarded = arg;
    return pl__run_list(guarded->frame, guarded->block->body);
}

enum status
pl__run_guarded(struct pl_frame *f, const struct pl_statement *s)
{
    enum status status =
        routine_run_subtransaction(f->call->session, run_body, &(struct guarded_body){f, s});
    const struct pl_handler *handler =
        status == STATUS_OK ? NULL : choose_handler(f, &s->block);
    return handler != NULL ? run_handler(f, &s->block, handler) : status;
}
