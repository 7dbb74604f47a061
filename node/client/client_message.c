/* client_message.c: the protocol of a session: what each message does and what is answered.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/client/client.h"
#include "node/client/hold.h"
#include "node/router/relay.h"
#include "node/router/replay.h"
#include "node/services/services.h"
#include "sql/sql_move.h"
#include "sql/sql_trace.h"

#include <stdio.h>
#include <stdlib.h>

/* The formats that Bind said for the portal: what follows describes it or shows its rows. */
static void
use_formats(struct client *client, const char *portal)
{
    struct slice formats = sql_portal_formats(client->session, portal);
    client->row_format_count = (unsigned)(formats.size / 2);
    for (unsigned i = 0; i < client->row_format_count; i++) {
        client->row_formats[i] = get_be16(formats.data + i * (size_t)2);
    }
}

/* ---- ends of statements ---- */

/* `failed`: the last statement did. */
static void
ready_for_query(struct client *client, bool failed)
{
    if (client_is(client, CLIENT_CLOSING)) {
        return; /* FATAL was the last word */
    }
    client->waits_since_ns = 0;
    client->at_unit_end = true;
    client->has_committed_part = client->has_bound = false;
    atomic_store_explicit(&client->is_behind_commit, false, memory_order_relaxed);
    sql_end_unit(client->session);
    sql_mark_prepared(client->session); /* frees what the unit has deallocated */
    if (client->repeated.size > 0) {
        sql_repeat_prepare(client->session, NULL);
        buf_clear(&client->repeated);
    }
    relay_unit_ended(client, failed);
    if (sql_txn_status(client->session) == SQL_TXN_IDLE) {
        relay_block_ended(client, !failed && !client->rolled_back);
    }
    relay_pass_configured(client);
    waiter_reset_cancel(&client->waiter); /* a cancel that came too late hits nothing */
    client->waiter.limit_ns = WAIT_FOREVER;
    client->rest_start_us = 0;
    relay_tell_position(client);
    client_say_ready(client, sql_txn_status(client->session));
    sql_activity_end(client->session, sql_txn_status(client->session));
}

static void
close_script(struct client *client)
{
    sql_script_close(client->script);
    client->script = NULL;
    client->calls_function = client->may_cut_script = false;
    client->rest = (struct unit_rest){0};
    buf_deinit(&client->call);
    client_move(client, CLIENT_ON_QUERY_END);
}

static void
script_ended(struct client *client)
{
    bool failed = client->result.state == SQL_FAILED;
    unsigned begun_count = sql_script_begun_count(client->script);
    client_note_script(client, failed && begun_count > 0 ? begun_count - 1 : begun_count);
    close_script(client);
    ready_for_query(client, failed);
}

static void
run_anew(struct client *client)
{
    struct diag diag = {0};
    struct buf message = BUF_EMPTY;
    const size_t start = wire_begin(&message, client->calls_function ? 'F' : 'Q');
    if (client->calls_function) {
        buf_append(&message, client->call.data, client->call.size);
    } else {
        wire_cstring(&message, sql_script_text(client->script));
    }
    wire_end(&message, start);
    if (sql_script_is_rest(client->script)) {
        client->rest_start_us = sql_script_start_us(client->script);
    }
    close_script(client);
    client->out.size = client->script_out;
    client->waiter.limit_ns = WAIT_FOREVER; /* the session there has its own */
    if (relay_run_refused(client, buf_slice(&message), &diag) != STATUS_OK) {
        client_fail(client, "ERROR", &diag);
        ready_for_query(client, true);
    }
    buf_deinit(&message);
}

/* What failed because this node does not lead can be tried elsewhere: by a router at once, for
 * outside a block nothing of it is left, and a block may move or be replayed; else by a replay
 * of this node, or by the client. True: the router is to try. */
static bool
note_refusal(struct client *client)
{
    if (!client->is_relayed) {
        replay_note_loss(client, LOSS_HERE);
        return false;
    }
    const bool by_router = (replay_tell_refusal(client) ||
                            (sql_txn_status(client->session) == SQL_TXN_IDLE &&
                             !sql_has_used_held_cursor(client->session)) ||
                            client->block_told.size > 0) &&
                           !sql_trace_sets_sequences(client->session);
    if (!by_router) {
        replay_note_own_fate(client, REPLAY_UNREPEATABLE);
    }
    return by_router;
}

/* A READ ONLY block that cannot leave its replica would fail again, so it asks for no retry. */
static bool
is_refusal(struct client *client, const struct diag *diag)
{
    return diag->status == STATUS_NOT_LEADER &&
           !(strcmp(diag->sqlstate, SQLSTATE_READ_ONLY_SQL_TRANSACTION) == 0 &&
             replay_block_must_stay(client));
}

static void
report_failure(struct client *client, const struct diag *diag)
{
    struct diag refusal;
    const bool is_refused = is_refusal(client, diag);
    const bool is_certain = client->has_committed_part &&
                            sql_commit_count(client->session) != client->commits_before_part;
    const bool may_go_on = is_refused && (!is_certain || client_rest_is_uncommitted(client));
    if (is_refused) {
        sql_fail_by_loss(client->session);
    }
    const bool lacks_primary = diag->status == STATUS_TIMEOUT &&
                               strcmp(diag->sqlstate, SQLSTATE_CANNOT_CONNECT_NOW) == 0 &&
                               cluster_leader_id(client->services->cluster) == 0;
    const bool is_unrepeatable = sql_trace_is_refusal(client->session, diag);
    if (lacks_primary || diag->status == STATUS_OUTCOME_UNKNOWN) {
        replay_note_own_fate(client, REPLAY_NO_PRIMARY);
    } else if ((is_refused && !may_go_on) || is_unrepeatable) {
        replay_note_own_fate(client, REPLAY_UNREPEATABLE);
    }
    const bool by_router = may_go_on && note_refusal(client);
    if (client->has_committed_front && (is_refused || is_unrepeatable || lacks_primary ||
                                        diag->status == STATUS_OUTCOME_UNKNOWN)) {
        diag_clear(&refusal);
        client_describe_part(true, &refusal);
        diag = &refusal;
    } else if ((is_certain && (is_refused || is_unrepeatable) && !by_router) ||
               (client->has_committed_part && diag->status == STATUS_OUTCOME_UNKNOWN)) {
        diag_clear(&refusal);
        client_describe_part(is_certain, &refusal);
        diag = &refusal;
    } else if (is_refused) {
        refusal = *diag;
        memcpy(refusal.sqlstate,
               by_router ? SQLSTATE_NOT_PRIMARY : SQLSTATE_SERIALIZATION_FAILURE,
               sizeof(refusal.sqlstate));
        diag = &refusal;
    } else if (diag->status == STATUS_CANCELLED) {
        replay_note_cancel(client);
        if (client->is_relayed && client->has_committed_part && !is_certain) {
            wire_parameter(&client->out, "rustydb.commits_part", "off");
        }
    }
    if (is_certain) {
        interrupt_note_part(client);
    }
    client_fail(client, "ERROR", diag);
}

/* An error of the simple protocol ends the text; of the extended one, all up to Sync. */
static void
statement_failed(struct client *client, const struct diag *diag)
{
    struct diag refusal;
    diag = interrupt_as_refusal(client, diag, &refusal);
    if (client_may_run_anew(client, diag)) {
        if (client->script != NULL) {
            run_anew(client);
        }
        return;
    }
    UNUSED(relay_tell_locks(client)); /* they outlast the error, which may end a part */
    relay_tell_session(client);       /* so does what a procedure has committed */
    if (client->script == NULL) {
        relay_pass_routines(client);
    }
    relay_tell_sequences(client); /* a part that has failed is not replayed */
    report_failure(client, diag);
    if (client->script != NULL) {
        script_ended(client);
    } else {
        client_move(client, CLIENT_ON_ERROR);
    }
}

/* The client may rely on an answer before its unit has ended. */
static void
tell_router_before_answer(struct client *client)
{
    UNUSED(relay_tell_locks(client));
    relay_tell_session(client);
    if (client->script == NULL) {
        relay_pass_routines(client);
        replay_note_answer(client, false);
        relay_tell_part_end(client);
    }
    /* A router takes no answers back that follow a commit, and a Close may end the part. */
    if (client->script == NULL &&
        (client->has_committed_part || client_next_type(client) == 'C')) {
        relay_tell_sequences(client);
    }
}

static void
statement_done(struct client *client)
{
    tell_router_before_answer(client);
    if (client->script != NULL ? sql_script_count(client->script) == 0
                               : client->result.empty_query) {
        wire_empty(&client->out, 'I');
    } else if (!client->calls_function) {
        client_complete_statement(client);
    }
}

static void
sync_ended(struct client *client)
{
    if (client->result.state == SQL_FAILED) {
        struct diag refusal;
        const struct diag *diag = interrupt_as_refusal(client, &client->result.diag, &refusal);
        if (!client->unit_failed && client_may_run_anew(client, diag)) {
            return;
        }
        report_failure(client, diag);
    }
    ready_for_query(client, client->unit_failed || client->result.state == SQL_FAILED);
}

static void
ask_read(struct client *client)
{
    client_move(client, CLIENT_ON_READ);
    client_note_wait(client);
    client_ask_read(client);
}

void
client_statement_ended(struct client *client)
{
    switch (client->result.state) {
    case SQL_DONE:
        statement_done(client);
        break;
    case SQL_READING:
        ask_read(client);
        break;
    case SQL_SUSPENDED:
        tell_router_before_answer(client);
        wire_empty(&client->out, 's');
        break;
    case SQL_COPY_IN:
        client_note_copy(client);
        client_move(client, CLIENT_ON_COPY);
        break;
    case SQL_COMMITTING:
        client_move(client, CLIENT_ON_COMMIT);
        break;
    case SQL_FAILED:
        statement_failed(client, &client->result.diag);
        break;
    }
}

static void
take_answer(struct client *client)
{
    client->answered = false;
    client_move(client, CLIENT_ON_ANSWER);
}

/* The statement that asked comes again: the next of its script, its Bind or its Execute.
 * Refused, this node does not lead any more, and the statement fails, or goes elsewhere. */
static void
admit_read(struct client *client)
{
    take_answer(client);
    if (client->read.admitted) {
        client->waits_since_ns = 0;
    }
    sql_read_admitted(client->session, client->read.admitted);
}

static void
finish_commit(struct client *client)
{
    bool of_sync = client->state == CLIENT_SYNC_COMMIT;
    take_answer(client);
    sql_commit_finish(client->session, &client->sink, &client->result);
    if (of_sync) {
        sync_ended(client);
    } else {
        client_statement_ended(client);
    }
}

/* ---- simple protocol ---- */

static void
protocol_error(struct client *client, const char *what)
{
    struct diag diag = {0};
    UNUSED(diag_fail(&diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION, "%s", what));
    client_fail(client, "FATAL", &diag);
}

/* What comes between messages of the extended protocol goes on with an ERROR, as those do. */
static void
message_failed(struct client *client, const struct diag *diag)
{
    client_fail(client, "ERROR", diag);
    sql_fail(client->session);
    ready_for_query(client, true);
}

static void
open_script(struct client *client, const char *text)
{
    struct diag diag = {0};
    client->began_in = sql_txn_status(client->session);
    client_mark_start(client);
    enum status status = client->query.chars != NULL
                             ? sql_text_open_script(&client->query, &client->script, &diag)
                             : sql_script_open(client->session, text, &client->script, &diag);
    if (status != STATUS_OK) {
        client->script = NULL;
        client_fail(client, "ERROR", &diag);
        ready_for_query(client, true);
        return;
    }
    client_move(client, CLIENT_ON_QUERY);
    client->script_left =
        MAX(sql_script_count(client->script), 1u); /* an empty one runs, too */
}

static void
simple_query(struct client *client, struct reader *body)
{
    const char *text = read_cstring(body);
    struct diag diag = {0};
    if (text == NULL || !reader_done(body)) {
        UNUSED(
            diag_fail(&diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION, "%s",
                      text == NULL ? "invalid string in message" : "invalid message format"));
        message_failed(client, &diag);
        return;
    }
    if (client_check_text(client, text, &diag) != STATUS_OK) {
        message_failed(client, &diag);
        return;
    }
    client->row_format_count = 0;
    open_script(client, text);
}

static void
next_of_script(struct client *client)
{
    if (client->script_left == 0) {
        script_ended(client);
        return;
    }
    if (relay_cuts_query(client)) {
        relay_note_script(client, sql_script_begun_count(client->script));
        close_script(client);
        relay_pass_configured(client);
        client->at_unit_end = false;
        return;
    }
    if (client->rest_start_us != 0) {
        sql_script_set_rest_of(client->script, client->rest_start_us);
        client->rest_start_us = 0;
    }
    if (UNLIKELY(client->rest.is_at_start)) {
        hold_pause_script(client);
        client->rest.is_at_start = false;
    }
    client->script_left--;
    diag_clear(&client->result.diag);
    client_note_place(client, true);
    sql_script_run_next(client->script, &client->sink, &client->result);
    client->lacks_name = false;
    client->script_left += client->result.state == SQL_READING;
    client_statement_ended(client);
}

/* ---- extended protocol ---- */

void
client_fail_extended(struct client *client, const struct diag *diag)
{
    client_fail(client, "ERROR", diag);
    client_move(client, CLIENT_ON_ERROR);
}

static enum status
message_short(struct diag *diag, const char *name)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION, "invalid %s message",
                     name);
}

static enum status
parse(struct client *client, struct reader *body, struct diag *diag)
{
    const char *name = read_cstring(body), *text = read_cstring(body);
    unsigned count = read_be16(body);
    if (name == NULL || text == NULL || reader_left(body) != count * (size_t)4) {
        return message_short(diag, "Parse");
    }
    if (client_check_text(client, text, diag) != STATUS_OK) {
        sql_fail(client->session);
        return diag->status;
    }
    uint32_t few[16];
    uint32_t *types = count <= ARRAY_SIZE(few) ? few : malloc(count * sizeof(*types));
    ASSERT(types != NULL);
    for (unsigned i = 0; i < count; i++) {
        types[i] = read_be32(body);
    }
    enum status status = client->repeated.size > 0
                             ? sql_prepare_again(client->session, name, text, types, count,
                                                 (const char *)client->repeated.data, diag)
                             : sql_prepare(client->session, name, text, types, count, diag);
    if (types != few) {
        free(types);
    }
    if (status == STATUS_OK) {
        sql_prepare_notices(client->session, name, &client->sink);
        relay_tell_signature(client, name);
        relay_tell_part_end(client);
        wire_empty(&client->out, '1');
    }
    return status;
}

/* Format codes of Bind or FunctionCall, as they lie in the message: each 0 or 1. */
static enum status
read_formats(struct reader *body, const char *message, struct slice *formats_out,
             struct diag *diag)
{
    *formats_out = read_slice(body, read_be16(body) * (size_t)2);
    if (body->failed) {
        return message_short(diag, message);
    }
    for (size_t i = 0; i < formats_out->size; i += 2) {
        if (get_be16(formats_out->data + i) > 1) {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                             "unsupported format code: %u", get_be16(formats_out->data + i));
        }
    }
    return STATUS_OK;
}

static bool
is_binary(struct slice formats, unsigned i)
{
    size_t at = formats.size == 2 ? 0 : i * (size_t)2;
    return at < formats.size && get_be16(formats.data + at) == 1;
}

static void
read_params(struct reader *body, struct sql_param *params, unsigned count, struct slice formats)
{
    for (unsigned i = 0; i < count; i++) {
        uint32_t size = read_be32(body);
        params[i].is_null = size == UINT32_MAX;
        params[i].bytes = read_slice(body, params[i].is_null ? 0 : size);
        params[i].binary = is_binary(formats, i);
    }
}

static enum status
check_result_formats(struct client *client, const char *portal, size_t format_count,
                     struct diag *diag)
{
    const struct sql_column *columns = NULL;
    unsigned count = 0;
    if (format_count <= 1) {
        return STATUS_OK;
    }
    TRY(sql_portal_describe(client->session, portal, &columns, &count, diag));
    return columns == NULL || format_count == count
               ? STATUS_OK
               : diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                           "bind message has %zu result formats but query has %u columns",
                           format_count, count);
}

static enum status
bind_params(struct client *client, struct reader *body, const char *portal,
            const char *prepared, struct arena *arena, struct diag *diag)
{
    struct slice formats, result_formats;
    TRY(read_formats(body, "Bind", &formats, diag));
    unsigned count = read_be16(body);
    struct sql_param *params = arena_array(arena, struct sql_param, MAX(count, 1u));
    if (formats.size / 2 > 1 && formats.size / 2 != count) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                         "bind message has %zu parameter formats but %u parameters",
                         formats.size / 2, count);
    }
    read_params(body, params, count, formats);
    TRY(read_formats(body, "Bind", &result_formats, diag));
    if (!reader_done(body) || result_formats.size / 2 > TARGETS_MAX) {
        return message_short(diag, "Bind");
    }
    TRY(sql_bind(client->session, portal, prepared, params, count, diag));
    TRY(check_result_formats(client, portal, result_formats.size / 2, diag));
    return result_formats.size == 0
               ? STATUS_OK
               : sql_portal_set_formats(client->session, portal, result_formats, diag);
}

static enum status
bind_portal(struct client *client, struct reader *body, struct diag *diag)
{
    const char *portal = read_cstring(body), *prepared = read_cstring(body);
    if (portal == NULL || prepared == NULL) {
        return message_short(diag, "Bind");
    }
    enum status status =
        bind_params(client, body, portal, prepared, &client->message_arena, diag);
    arena_reset(&client->message_arena);
    if (status == STATUS_OK) {
        relay_tell_part_end(client);
        wire_empty(&client->out, '2');
    }
    return status;
}

static enum status
describe_columns(struct client *client, const struct sql_column *columns, unsigned count,
                 struct diag *diag)
{
    if (columns == NULL) {
        wire_empty(&client->out, 'n');
        return STATUS_OK;
    }
    enum status status = client_encode_columns(client, &columns, count, diag);
    if (status == STATUS_OK) {
        wire_row_description(&client->out, columns, count, client->row_formats,
                             client->row_format_count);
    } else {
        sql_fail(client->session);
    }
    arena_reset(&client->message_arena);
    return status;
}

static enum status
describe(struct client *client, struct reader *body, struct diag *diag)
{
    char kind = (char)read_u8(body);
    const char *name = read_cstring(body);
    const struct sql_column *columns = NULL;
    unsigned count = 0;
    if (name == NULL || (kind != 'S' && kind != 'P')) {
        return message_short(diag, "Describe");
    }
    if (kind == 'P') {
        TRY(sql_portal_describe(client->session, name, &columns, &count, diag));
        sql_portal_note_described(client->session, name);
        use_formats(client, name);
    } else {
        struct sql_prepared *prepared = NULL;
        const struct type *const *params = NULL;
        unsigned param_count = 0;
        TRY(sql_prepared_find(client->session, name, &prepared, diag));
        sql_prepared_describe(prepared, &params, &param_count, &columns, &count);
        wire_parameter_description(&client->out, params, param_count);
        client->row_format_count = 0;
    }
    relay_tell_part_end(client);
    return describe_columns(client, columns, count, diag);
}

static enum status
execute(struct client *client, struct reader *body, struct diag *diag)
{
    const char *portal = read_cstring(body);
    uint32_t row_limit = read_be32(body);
    if (portal == NULL || body->failed) {
        return message_short(diag, "Execute");
    }
    use_formats(client, portal);
    diag_clear(&client->result.diag);
    bool began_failed = sql_txn_status(client->session) == SQL_TXN_FAILED;
    struct sql_prepared *statement = sql_portal_hold_statement(client->session, portal);
    client_note_place(client, client_next_type(client) == 'S');
    sql_portal_run(client->session, portal, row_limit, &client->sink, &client->result);
    if (statement != NULL && client->result.state != SQL_FAILED &&
        client->result.state != SQL_READING) {
        relay_note_execute(client, began_failed, statement);
    }
    sql_prepared_release(statement);
    client_statement_ended(client);
    return STATUS_OK;
}

static enum status
close_named(struct client *client, struct reader *body, struct diag *diag)
{
    char kind = (char)read_u8(body);
    const char *name = read_cstring(body);
    if (name == NULL || (kind != 'S' && kind != 'P')) {
        return message_short(diag, "Close");
    }
    if (kind == 'S') {
        sql_prepared_close(client->session, name);
    } else {
        TRY(relay_close_portal(client, name, body, diag));
    }
    wire_empty(&client->out, '3');
    return STATUS_OK;
}

static void
sync(struct client *client)
{
    bool failed = client->state == CLIENT_SKIPPING;
    client_move(client, CLIENT_ON_SYNC);
    client->unit_failed = failed;
    diag_clear(&client->result.diag);
    sql_sync(client->session, failed, &client->sink, &client->result);
    if (client->result.state == SQL_COMMITTING) {
        client_move(client, CLIENT_ON_SYNC_COMMIT);
    } else {
        sync_ended(client);
    }
}

/* ---- FunctionCall ---- */

static enum status
read_function_call(struct client *client, struct reader *body, struct buf *text,
                   struct diag *diag)
{
    struct slice formats;
    uint32_t oid = read_be32(body);
    TRY(read_formats(body, "FunctionCall", &formats, diag));
    unsigned count = read_be16(body);
    struct sql_param *args = arena_array(&client->message_arena, struct sql_param, count + 1);
    read_params(body, args, count, formats);
    client->row_formats[0] = read_be16(body);
    client->row_format_count = 1;
    if (!reader_done(body) || client->row_formats[0] > 1 ||
        (formats.size / 2 > 1 && formats.size / 2 != count)) {
        return message_short(diag, "FunctionCall");
    }
    return sql_function_call_text(client->session, oid, args, count, text, diag);
}

/* The call runs as a simple query whose only answer is its value. */
static void
function_call(struct client *client, struct reader *body)
{
    struct diag diag = {0};
    struct buf text = BUF_EMPTY;
    const struct slice call = slice_make(body->next, reader_left(body));
    enum status status = read_function_call(client, body, &text, &diag);
    arena_reset(&client->message_arena);
    if (status == STATUS_OK) {
        open_script(client, (const char *)text.data);
        client->calls_function = client->script != NULL;
        if (client->calls_function && sql_txn_status(client->session) == SQL_TXN_IDLE) {
            buf_append(&client->call, call.data, call.size);
        }
    } else {
        message_failed(client, &diag);
    }
    buf_deinit(&text);
}

/* ---- dispatch ---- */

static void
copy_message(struct client *client, char type, struct reader *body)
{
    diag_clear(&client->result.diag);
    if (type == 'd' && client->is_relayed && reader_left(body) == 0) {
        wire_empty(&client->out, 'G'); /* the router asks whether the COPY goes on */
        return;
    }
    client->answers_sent = true; /* its data is not kept, so the COPY cannot run anew */
    if (type == 'd') {
        sql_copy_data(client->session, slice_make(body->next, reader_left(body)), &client->sink,
                      &client->result);
        if (client->result.state == SQL_FAILED) {
            client_statement_ended(client);
        }
        return;
    }
    const char *failure = type == 'f' ? read_cstring(body) : NULL;
    if (type == 'f' && failure == NULL) {
        failure = "";
    }
    client_move(client, CLIENT_ON_COPY_END);
    sql_copy_end(client->session, failure, &client->sink, &client->result);
    client_statement_ended(client);
}

void
client_fail_copy(struct client *client, const struct diag *diag)
{
    diag_clear(&client->result.diag);
    client_move(client, CLIENT_ON_COPY_END);
    sql_copy_end(client->session, "", &client->sink, &client->result);
    statement_failed(client, diag);
}

/* During COPY FROM STDIN only its own messages make sense: where the data ends is lost. */
static void
stray_message(struct client *client, char type)
{
    struct diag diag = {0};
    UNUSED(diag_fail(&diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                     "unexpected message type 0x%02X during COPY from stdin",
                     (unsigned)(unsigned char)type));
    client_fail(client, "ERROR", &diag);
    protocol_error(client, "terminating connection because protocol synchronization was lost");
}

static void
extended(struct client *client, char type, struct reader *body)
{
    struct diag *diag = &client->diag;
    enum status status = STATUS_OK;
    diag_clear(diag);
    switch (type) {
    case 'P':
        status = parse(client, body, diag);
        break;
    case 'B':
        status = bind_portal(client, body, diag);
        break;
    case 'D':
        status = describe(client, body, diag);
        break;
    case 'E':
        status = execute(client, body, diag);
        break;
    case 'C':
        status = close_named(client, body, diag);
        break;
    default: /* 'H', Flush: what is ready goes out when the input is used up */
        break;
    }
    if (status == STATUS_AGAIN && diag->sqlstate[0] == '\0') {
        ask_read(client);
    } else if (status != STATUS_OK) {
        statement_failed(client, diag);
    }
}

/* COPY's messages outside of a COPY are left-overs of one that failed: ignored, as PostgreSQL
 * does. */
static bool
is_copy_message(char type)
{
    return type == 'd' || type == 'c' || type == 'f';
}

bool
client_step_message(struct client *client, const struct wire_message *message)
{
    struct reader body = reader_make(message->body);
    char type = message->type;
    client->at_unit_end = false;
    client->at_flush = type == 'H';
    client->rest.is_at_start = false;
    if (client->at_flush) {
        sql_locks_expect_release(client->session, false); /* a router says so for each part */
    }
    if (client_is(client, CLIENT_CLOSING)) {
        return true; /* a Parse that the router put before the message ended with FATAL */
    }
    if (type == 'X') {
        client_move(client, CLIENT_ON_LEAVE);
    } else if (client_is(client, CLIENT_COPYING) || relay_copies_in(client)) {
        if (is_copy_message(type)) {
            copy_message(client, type, &body);
        } else if (type != 'H' && type != 'S') {
            stray_message(client, type);
        }
    } else if (is_copy_message(type)) {
        return true;
    } else if (type == 'S') {
        sync(client);
    } else if (client->state == CLIENT_SKIPPING && strchr("QF", type) != NULL && type != '\0') {
        return true; /* skipped like the messages of the extended protocol */
    } else if (type == 'Q') {
        relay_note_message(client, message);
        if (client->repeated.size > 0) {
            sql_repeat_prepare(client->session, (const char *)client->repeated.data);
        }
        simple_query(client, &body);
    } else if (type == 'F') {
        function_call(client, &body);
    } else if (strchr("PBDECH", type) != NULL && type != '\0') {
        if (client->state != CLIENT_SKIPPING) {
            if (!relay_skips_supply(client, message)) {
                extended(client, type, &body);
            }
            relay_note_message(client, message);
            relay_note_announcement(client, message);
        }
    } else {
        char what[64];
        snprintf(what, sizeof(what), "invalid frontend message type %u", (unsigned char)type);
        protocol_error(client, what);
    }
    return true;
}

/* What is sent from here to the primary is not to be told: the connection ends. */
void
client_step_refused(struct client *client)
{
    struct diag diag = {0};
    char type = client->refused.type;
    client->refused.type = '\0';
    STATUS_IGNORED(memory_report(&diag)); /* the message's only effect */
    if (relay_in_block(client) || relay_copies_in(client)) {
        client_fail(client, "FATAL", &diag);
    } else if (client_is(client, CLIENT_COPYING)) {
        waiter_cancel_for(&client->waiter, CANCEL_MEMORY);
        diag_clear(&client->result.diag);
        sql_copy_data(client->session, slice_make("", 0), &client->sink, &client->result);
        client_statement_ended(client);
    } else if ((type == 'Q' || type == 'F') && client->state != CLIENT_SKIPPING) {
        message_failed(client, &diag);
    } else if (!is_copy_message(type) && client->state != CLIENT_SKIPPING) {
        sql_fail(client->session);
        client_fail_extended(client, &diag);
    }
}

bool
client_is_at_rest(const struct client *client)
{
    return client->state == CLIENT_IDLE && client->at_unit_end &&
           sql_txn_status(client->session) == SQL_TXN_IDLE && !relay_in_block(client);
}

static bool
route_message(struct client *client, const struct wire_message *message, bool *comes_again_out)
{
    if (!relay_follow_primary(client)) {
        return true;
    }
    if (relay_takes(client, message)) {
        client->kept_stage = KEPT_NOT;
        bool go_on = relay_step(client, message);
        client->at_unit_end = !relay_in_block(client);
        return go_on;
    }
    client_keep_message(client, message);
    bool go_on = !relay_parse_named(client, message) || client_step_message(client, message);
    *comes_again_out = client->state == CLIENT_PORTAL_READ;
    client->has_bound |= message->type == 'B';
    return go_on;
}

/* `size`: of the whole message, which is the next one of the input. */
static bool
take_message(struct client *client, struct wire_message *message, size_t size)
{
    const size_t decoded_size = MIN(client->in_decoded, size);
    const size_t rewound_size = decoded_size == 0 ? MIN(client->in_rewound, size) : 0;
    struct buf copy = BUF_EMPTY;
    if (decoded_size == 0 && rewound_size == 0) {
        client_decode_message(client, message, &copy);
    }
    if (decoded_size == 0 && !client->comes_again) {
        replay_note_message(client, message);
    }
    client->in_used += size;
    client->in_decoded -= decoded_size;
    client->in_rewound -= rewound_size;
    client->holds_answers = memchr("PBDEC", message->type, 5) != NULL &&
                            (client->holds_answers || client->out.size == 0);
    bool comes_again = false;
    bool go_on = route_message(client, message, &comes_again);
    client->comes_again = comes_again;
    if (comes_again) { /* it stays in the input until its read is admitted */
        client->in_used -= size;
        client->in_decoded += decoded_size;
        client->in_rewound += rewound_size;
    }
    if (copy.data != NULL) {
        buf_deinit(&copy);
    }
    return go_on;
}

/* The next whole message of the input, if there is one. */
static bool
step_input(struct client *client)
{
    if (client->refused.type != '\0') {
        bool is_over = client->refused.left_bytes == 0;
        client->idle_since_ns = 0;
        if (is_over) {
            client_step_refused(client);
        }
        return is_over;
    }
    if (UNLIKELY(client->is_held)) {
        hold_keep_cancel(client);
    }
    if (UNLIKELY(relay_must_pack(client))) {
        return relay_pack(client);
    }
    struct wire_message message;
    struct diag diag;
    diag_clear(&diag);
    size_t size = 0;
    struct slice bytes =
        slice_make(client->in.data + client->in_used, client->in.size - client->in_used);
    enum status status = wire_read(bytes, false, &message, &size, &diag);
    client->idle_since_ns = bytes.size > 0 ? 0 : client->idle_since_ns;
    if (UNLIKELY(client->is_due_to_claim) && status == STATUS_AGAIN) {
        client->is_due_to_claim = false;
        return !relay_has_unclaimed_locks(client) || !hold_admits_own_work(client) ||
               relay_claim_locks(client);
    }
    if (status == STATUS_AGAIN) {
        return interrupt_completes_unit(client);
    }
    if (status != STATUS_OK) {
        client_fail(client, "FATAL", &diag);
        return false;
    }
    if (UNLIKELY(client->skips_to_sync) && interrupt_skips(client, message.type, size)) {
        return true;
    }
    if (UNLIKELY(hold_drops_message(client, message.type, size))) {
        return true;
    }
    if (message.type != 'X' && !hold_admits(client)) {
        return false; /* hold_release() makes the client ready again */
    }
    return take_message(client, &message, size);
}

bool
client_step(struct client *client)
{
    if (client_is(client, CLIENT_CLOSING)) {
        return false;
    }
    bool go_on = true;
    if (client_is(client, CLIENT_COMMITTING)) {
        finish_commit(client);
    } else if (client_is(client, CLIENT_READING)) {
        admit_read(client);
    } else if (client->state == CLIENT_STARTUP) {
        return client_step_startup(client);
    } else if (client->state == CLIENT_SCRIPT) {
        next_of_script(client);
    } else {
        go_on = step_input(client);
    }
    if (UNLIKELY(client->kept_stage == KEPT_REFUSED)) {
        client_take_unit_back(client);
    }
    if (client->relay != NULL) {
        relay_note_activity(client);
    }
    if (UNLIKELY(atomic_load(&client->interruption) != INTERRUPTION_NONE)) {
        interrupt_explain(client);
    }
    replay_after_step(client);
    hold_note_step(client);
    return go_on && !client_is(client, CLIENT_WAITING);
}
