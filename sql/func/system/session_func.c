/* session_func.c: the session, the server, the cluster: version(), current_user, settings,
 * sequences, gtids.
 * SPDX-License-Identifier: Apache-2.0 */
#include "proto/ids.h"
#include "sql/func/func.h"
#include "sql/func/func_catalog.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"
#include "sql/func/value_text.h"
#include "sql/host.h"
#include "sql/sql.h"
#include "sql/types/array.h"
#include "sql/types/datetime.h"
#include "sql/types/postgres_names.h"
#include "storage/txn/locks/lock_list.h"
#include "storage/txn/serial/serial.h"

#define SLEEP_SECONDS_MAX 1e9 /* 30 years: what nanoseconds hold */

#include <inttypes.h>
#include <stdio.h>

static const struct func_session_hooks *
hooks_of(struct func_call *call)
{
    static const struct func_session_hooks none = {0};
    ASSERT(call->cx != NULL);
    return call->cx->session_hooks != NULL ? call->cx->session_hooks : &none;
}

static void
fill_text(struct func_call *call, const char *text, unsigned count, struct vector *result)
{
    struct slice copy = func__text(call, text);
    for (unsigned i = 0; i < count; i++) {
        ((struct slice *)result->data)[i] = copy;
    }
}

enum status
version(FUNC_PARAMETERS)
{
    UNUSED(args);
    const struct func_session_hooks *hooks = hooks_of(call);
    const char *number = NULL;
    TRY(hooks->setting != NULL ? hooks->setting(call->cx, "server_version", &number)
                               : STATUS_OK);
    /* Clients look for "PostgreSQL " and a number: /^PostgreSQL (.*?)( |$)/ of Knex. */
    const char *text =
        arena_printf(call->arena, "PostgreSQL %s", number != NULL ? number : "15.0");
    fill_text(call, text, count, result);
    return STATUS_OK;
}

static enum status
fill_role(struct func_call *call, uint32_t role, unsigned count, struct vector *result)
{
    struct sql_context *cx = call->cx;
    if (role == BOOTSTRAP_ROLE) {
        fill_text(call, BOOTSTRAP_ROLE_NAME, count, result);
        return STATUS_OK;
    }
    struct buf name = BUF_EMPTY;
    bool found = false;
    enum status status = cx->catalog_hooks->role_name(cx, role, &name, &found);
    fill_text(call, arena_strndup(call->arena, name.data, name.size), count, result);
    buf_deinit(&name);
    return status != STATUS_OK || found
               ? status
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                           "invalid role OID: %u", role);
}

enum status
current_user_name(FUNC_PARAMETERS)
{
    UNUSED(args);
    return fill_role(call, sql_role(call->cx), count, result);
}

enum status
session_user_name(FUNC_PARAMETERS)
{
    UNUSED(args);
    return fill_role(call, sql_session_role(call->cx), count, result);
}

enum status
current_database(FUNC_PARAMETERS)
{
    UNUSED(args);
    fill_text(call, call->cx->database != NULL ? call->cx->database : "", count, result);
    return STATUS_OK;
}
static const struct func_catalog_hooks *
catalog_of(struct func_call *call, const char *function)
{
    const struct func_catalog_hooks *hooks = call->cx->catalog_hooks;
    if (hooks == NULL || hooks->creation_schema == NULL || hooks->schemas_of_path == NULL) {
        STATUS_IGNORED(func__unsupported(call, function));
        return NULL;
    }
    return hooks;
}
DEFINE_ROWS(current_schema, 0)
{
    UNUSED(v);
    const struct func_catalog_hooks *hooks = catalog_of(call, "current_schema()");
    struct buf name = BUF_EMPTY;
    bool found = false;
    enum status status =
        hooks == NULL ? STATUS_UNSUPPORTED : hooks->creation_schema(call->cx, &name, &found);
    out->is_null = !found;
    if (status == STATUS_OK) {
        status = func__keep_text(call, &name, &out->bytes);
    }
    buf_deinit(&name);
    return status;
}
/* Without the temporary schema, which there is not. */
DEFINE_ROWS(current_schemas, 1)
{
    const struct func_catalog_hooks *hooks = catalog_of(call, "current_schemas()");
    struct array_builder names;
    array_begin(&names, TYPE_NAME);
    enum status status = hooks == NULL ? STATUS_UNSUPPORTED
                                       : hooks->schemas_of_path(call->cx, v[0].b != 0, &names);
    if (status != STATUS_OK) {
        array_abandon(&names);
        return status;
    }
    out->bytes = array_finish(&names, call->arena);
    return STATUS_OK;
}
enum status
backend_pid(FUNC_PARAMETERS)
{
    UNUSED(args);
    const struct func_session_hooks *hooks = hooks_of(call);
    uint64_t number = hooks->session_no != NULL ? hooks->session_no(call->cx) : 0;
    for (unsigned i = 0; i < count; i++) {
        ((int32_t *)result->data)[i] = (int32_t)number;
    }
    return STATUS_OK;
}
enum status
func_client_is_pg_dump(struct sql_context *cx, bool *is_out)
{
    const char *program = NULL;
    if (cx->session_hooks != NULL && cx->session_hooks->setting != NULL) {
        TRY(cx->session_hooks->setting(cx, "application_name", &program));
    }
    *is_out = program != NULL && strcmp(program, "pg_dump") == 0;
    return STATUS_OK;
}

/* pg_dump silently leaves out unlogged tables and sequences if it is told that it reads a
 * standby. A replica has them, so pg_dump is never told that. */
enum status
is_in_recovery(FUNC_PARAMETERS)
{
    UNUSED(args);
    const struct func_session_hooks *hooks = hooks_of(call);
    const struct sql_host *host = call->cx->host;
    bool standby = false, is_dump;
    if (hooks->in_recovery != NULL) {
        standby = hooks->in_recovery(call->cx);
    } else if (host != NULL && host->is_primary != NULL) {
        standby = !host->is_primary(call->cx->host_arg);
    }
    TRY(func_client_is_pg_dump(call->cx, &is_dump));
    for (unsigned i = 0; i < count; i++) {
        ((uint8_t *)result->data)[i] = standby && !is_dump;
    }
    return STATUS_OK;
}
static enum status
interrupt_backend(struct func_call *call, int32_t pid, bool terminates, struct value *out)
{
    const struct func_session_hooks *hooks = hooks_of(call);
    if (hooks->interrupt == NULL) {
        return func__unsupported(call, "to interrupt a session");
    }
    bool found = false;
    TRY(hooks->interrupt(call->cx, (uint64_t)pid, terminates, &found));
    out->b = found;
    return STATUS_OK;
}
DEFINE_ROWS(cancel_backend, 1)
{
    return interrupt_backend(call, v[0].i32, false, out);
}
DEFINE_ROWS(terminate_backend, 1)
{
    return interrupt_backend(call, v[0].i32, true, out);
}
DEFINE_ROWS(terminate_and_wait, 2)
{
    const int64_t poll_ms = 100, timeout_ms = v[1].i64;
    if (timeout_ms < 0) {
        return diag_fail(call->cx->diag, STATUS_INVALID, SQLSTATE_NUMERIC_VALUE_OUT_OF_RANGE,
                         "\"timeout\" must not be negative");
    }
    TRY(interrupt_backend(call, v[0].i32, true, out));
    const struct func_session_hooks *hooks = hooks_of(call);
    bool remains = out->b && timeout_ms > 0;
    for (int64_t left_ms = timeout_ms; remains && left_ms > 0; left_ms -= poll_ms) {
        TRY(hooks->sleep(call->cx, MIN(left_ms, poll_ms) * 1000000));
        TRY(hooks->has_session(call->cx, (uint64_t)v[0].i32, &remains));
    }
    if (remains) {
        struct diag warning = {0};
        UNUSED(diag_fail(&warning, STATUS_TIMEOUT, SQLSTATE_WARNING,
                         "backend with PID %d did not terminate within %" PRId64
                         " milliseconds",
                         v[0].i32, timeout_ms));
        hooks->notice(call->cx, "WARNING", &warning);
        out->b = false;
    }
    return STATUS_OK;
}
static bool
is_blocker_of(const struct lock_report *report, uint64_t pid)
{
    return !report->granted && report->owner == pid;
}
DEFINE_ROWS(blocking_pids, 1)
{
    const struct func_session_hooks *hooks = hooks_of(call);
    if (hooks->list_locks == NULL) {
        return func__unsupported(call, "to list locks");
    }
    struct buf locks = BUF_EMPTY;
    struct array_builder pids;
    uint64_t pid = (uint64_t)v[0].i32;
    hooks->list_locks(call->cx->engine, &locks);
    const struct lock_report *reports = (const void *)locks.data;
    array_begin(&pids, TYPE_INT4);
    for (size_t i = 0; i < locks.size / sizeof(*reports); i++) {
        bool is_new = is_blocker_of(&reports[i], pid);
        for (size_t j = i; is_new && j > 0 && is_blocker_of(&reports[j - 1], pid); j--) {
            is_new = reports[j - 1].blocker != reports[i].blocker;
        }
        if (is_new) {
            array_add(&pids, &(struct value){.i32 = (int32_t)reports[i].blocker});
        }
    }
    out->bytes = array_finish(&pids, call->arena);
    buf_deinit(&locks);
    return STATUS_OK;
}
DEFINE_ROWS(safe_snapshot_blocking_pids, 1)
{
    if (call->cx->store == NULL) {
        return func__unsupported(call, "to list transactions");
    }
    struct buf owners = BUF_EMPTY;
    struct array_builder pids;
    serial_list_blockers(call->cx->store, (uint64_t)v[0].i32, &owners);
    array_begin(&pids, TYPE_INT4);
    for (size_t i = 0; i < owners.size / sizeof(uint64_t); i++) {
        const uint64_t *all = (const void *)owners.data;
        array_add(&pids, &(struct value){.i32 = (int32_t)all[i]});
    }
    out->bytes = array_finish(&pids, call->arena);
    buf_deinit(&owners);
    return STATUS_OK;
}

static enum status
sleep_a_while(struct func_call *call, double seconds, struct value *out)
{
    const struct func_session_hooks *hooks = hooks_of(call);
    if (hooks->sleep == NULL) {
        return func__unsupported(call, "pg_sleep()");
    }
    out->bytes = slice_make(NULL, 0);    /* void */
    seconds = seconds > 0 ? seconds : 0; /* NaN: not at all */
    return hooks->sleep(call->cx, (int64_t)(MIN(seconds, SLEEP_SECONDS_MAX) * 1e9));
}

DEFINE_ROWS(sleep_seconds, 1)
{
    return sleep_a_while(call, v[0].f64, out);
}

DEFINE_ROWS(sleep_for, 1)
{
    return sleep_a_while(call, (double)interval_span(&v[0].interval) / 1e6, out);
}

DEFINE_ROWS(sleep_until, 1)
{
    const struct func_session_hooks *hooks = hooks_of(call);
    const int64_t now_us = hooks->now_us != NULL ? hooks->now_us(call->cx) : 0;
    return sleep_a_while(call, ((double)v[0].i64 - (double)now_us) / 1e6, out);
}

/* ---- both ends of the connection ---- */

static const struct sql_end *
end_of(struct func_call *call, bool is_server)
{
    const struct func_session_hooks *hooks = hooks_of(call);
    return hooks->end == NULL ? NULL : hooks->end(call->cx, is_server);
}
static enum status
fill_host(struct func_call *call, bool is_server, unsigned count, struct vector *result)
{
    const struct sql_end *end = end_of(call, is_server);
    struct value address;
    bool is_known = end != NULL && value_from_text(TYPE_INET, -1, slice_from_text(end->host),
                                                   call->arena, &address, NULL) == STATUS_OK;
    for (unsigned i = 0; i < count; i++) {
        if (is_known) {
            ((struct slice *)result->data)[i] = address.bytes;
        } else {
            func__set_null(call, result, i, count);
        }
    }
    return STATUS_OK;
}
static enum status
fill_port(struct func_call *call, bool is_server, unsigned count, struct vector *result)
{
    const struct sql_end *end = end_of(call, is_server);
    for (unsigned i = 0; i < count; i++) {
        if (end == NULL) {
            func__set_null(call, result, i, count);
        } else {
            ((int32_t *)result->data)[i] = end->port;
        }
    }
    return STATUS_OK;
}
enum status
client_address(FUNC_PARAMETERS)
{
    UNUSED(args);
    return fill_host(call, false, count, result);
}
enum status
client_port(FUNC_PARAMETERS)
{
    UNUSED(args);
    return fill_port(call, false, count, result);
}
enum status
server_address(FUNC_PARAMETERS)
{
    UNUSED(args);
    return fill_host(call, true, count, result);
}
enum status
server_port(FUNC_PARAMETERS)
{
    UNUSED(args);
    return fill_port(call, true, count, result);
}

/* ---- settings ---- */

static enum status
setting_of(struct func_call *call, struct slice name, bool missing_ok, struct value *out)
{
    const struct func_session_hooks *hooks = hooks_of(call);
    if (hooks->setting == NULL) {
        return func__unsupported(call, "current_setting()");
    }
    const char *text = arena_strndup(call->arena, name.data, name.size);
    const char *value;
    TRY(hooks->setting(call->cx, text, &value));
    out->is_null = value == NULL;
    if (value == NULL && !missing_ok) {
        return postgres_refuse_setting(text, call->diag);
    }
    if (value != NULL) {
        out->bytes = func__text(call, value);
    }
    return STATUS_OK;
}
DEFINE_ROWS(current_setting, 1)
{
    return setting_of(call, v[0].bytes, false, out);
}
DEFINE_ROWS(current_setting_missing, 2)
{
    return setting_of(call, v[0].bytes, v[1].b != 0, out);
}
DEFINE_ROWS(set_config, 3)
{
    const struct func_session_hooks *hooks = hooks_of(call);
    if (hooks->set_setting == NULL) {
        return func__unsupported(call, "set_config()");
    }
    if (v[0].is_null) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NULL_VALUE_NOT_ALLOWED,
                         "SET requires parameter name");
    }
    const char *name = arena_strndup(call->arena, v[0].bytes.data, v[0].bytes.size);
    const char *value =
        v[1].is_null ? NULL : arena_strndup(call->arena, v[1].bytes.data, v[1].bytes.size);
    TRY(hooks->set_setting(call->cx, name, value, !v[2].is_null && v[2].b != 0));
    return setting_of(call, slice_from_text(name), false, out);
}

/* ---- sequences ---- */

static enum status
sequence_ready(struct func_call *call, const char *what)
{
    if (call->cx == NULL || call->cx->txn == NULL) {
        return func__unsupported(call, what);
    }
    return STATUS_OK;
}

static enum status
check_change(struct func_call *call, const char *what)
{
    const struct func_session_hooks *hooks = hooks_of(call);
    return hooks->sequence_check == NULL ? STATUS_OK : hooks->sequence_check(call->cx, what);
}

static enum status
refuse_by_name(struct func_call *call, const struct value *args, const char *name,
               enum status status)
{
    struct sequence_definition d;
    if (status == STATUS_NOT_FOUND) {
        return diag_fail(call->diag, status, SQLSTATE_WRONG_OBJECT_TYPE,
                         "\"%s\" is not a sequence", name);
    }
    TRY(sequence_describe(call->cx->txn, (struct object_id){args[0].u32}, &d, call->diag));
    if (status == STATUS_LIMIT) {
        bool up = d.increment > 0;
        return diag_fail(call->diag, status, SQLSTATE_SEQUENCE_GENERATOR_LIMIT_EXCEEDED,
                         "nextval: reached %s value of sequence \"%s\" (%" PRId64 ")",
                         up ? "maximum" : "minimum", name, up ? d.max : d.min);
    }
    return diag_fail(call->diag, status, SQLSTATE_NUMERIC_VALUE_OUT_OF_RANGE,
                     "setval: value %" PRId64 " is out of bounds for sequence \"%s\" (%" PRId64
                     "..%" PRId64 ")",
                     args[1].i64, name, d.min, d.max);
}

/* The store knows no names, so its refusals of nextval() and setval() are worded here. */
static enum status
name_sequence(struct func_call *call, const struct value *args, enum status status)
{
    if (status == STATUS_OK ||
        (status != STATUS_NOT_FOUND &&
         strcmp(call->diag->sqlstate, SQLSTATE_SEQUENCE_GENERATOR_LIMIT_EXCEEDED) != 0 &&
         strcmp(call->diag->sqlstate, SQLSTATE_NUMERIC_VALUE_OUT_OF_RANGE) != 0)) {
        return status;
    }
    struct buf name = BUF_EMPTY;
    if (value_show(call->cx, TYPE_REGCLASS, &args[0], &name) == STATUS_OK) {
        buf_u8(&name, 0);
        diag_clear(call->diag);
        status = refuse_by_name(call, args, (const char *)name.data, status);
    }
    buf_deinit(&name);
    return status;
}

static enum status
require_of_sequence(struct func_call *call, uint32_t sequence, uint32_t rights)
{
    struct sql_context *cx = call->cx;
    return sql_role(cx) == BOOTSTRAP_ROLE
               ? STATUS_OK
               : cx->catalog_hooks->require(cx, ACL_SEQUENCE, sequence, rights);
}

/* An identity column needs no privilege on its sequence. */
DEFINE_ROWS(next_identity, 1)
{
    TRY(sequence_ready(call, "nextval() outside a transaction"));
    TRY(check_change(call, "nextval()"));
    struct object_id sequence = {v[0].u32};
    const struct func_session_hooks *hooks = hooks_of(call);
    return name_sequence(call, v,
                         hooks->sequence_draw != NULL
                             ? hooks->sequence_draw(call->cx, sequence.v, &out->i64, call->diag)
                             : sequence_next(call->cx->txn, sequence, &out->i64, call->diag));
}
DEFINE_ROWS(nextval, 1)
{
    TRY(require_of_sequence(call, v[0].u32, RIGHT_USAGE | RIGHT_UPDATE));
    return next_identity_row(call, v, out);
}
static enum status
set_sequence(struct func_call *call, const struct value *v, bool is_called, struct value *out)
{
    TRY(sequence_ready(call, "setval() outside a transaction"));
    TRY(check_change(call, "setval()"));
    TRY(require_of_sequence(call, v[0].u32, RIGHT_UPDATE));
    struct object_id sequence = {v[0].u32};
    const struct func_session_hooks *hooks = hooks_of(call);
    TRY(name_sequence(
        call, v,
        hooks->sequence_set != NULL
            ? hooks->sequence_set(call->cx, sequence.v, v[1].i64, is_called, call->diag)
            : sequence_set(call->cx->txn, sequence, v[1].i64, is_called, call->diag)));
    out->i64 = v[1].i64;
    return STATUS_OK;
}
DEFINE_ROWS(setval, 2)
{
    return set_sequence(call, v, true, out);
}
DEFINE_ROWS(setval_called, 3)
{
    return set_sequence(call, v, v[2].b != 0, out);
}
DEFINE_ROWS(currval, 1)
{
    const struct func_session_hooks *hooks = hooks_of(call);
    if (hooks->sequence_current == NULL) {
        return func__unsupported(call, "currval()");
    }
    TRY(require_of_sequence(call, v[0].u32, RIGHT_USAGE | RIGHT_SELECT));
    if (!hooks->sequence_current(call->cx, v[0].u32, &out->i64)) {
        const struct func_catalog_hooks *catalog = call->cx->catalog_hooks;
        struct buf name = BUF_EMPTY;
        bool found = false;
        enum status status = STATUS_OK;
        if (catalog != NULL && catalog->relation_name != NULL) {
            status = catalog->relation_name(call->cx, v[0].u32, &name, &found);
        }
        if (status == STATUS_OK) {
            status =
                diag_fail(call->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                          "currval of sequence \"%.*s\" is not yet defined in this session",
                          (int)MIN(name.size, 64U), found ? (const char *)name.data : "");
        }
        buf_deinit(&name);
        return status;
    }
    return STATUS_OK;
}
enum status
lastval(FUNC_PARAMETERS)
{
    UNUSED(args);
    const struct func_session_hooks *hooks = hooks_of(call);
    uint32_t sequence = 0;
    int64_t value = 0;
    if (hooks->sequence_last == NULL) {
        return func__unsupported(call, "lastval()");
    }
    bool found = hooks->sequence_last(call->cx, &sequence, &value);
    const struct func_catalog_hooks *catalog = call->cx->catalog_hooks;
    if (sequence != 0 && catalog != NULL && catalog->relation_name != NULL) { /* dropped? */
        struct buf name = BUF_EMPTY;
        enum status status = catalog->relation_name(call->cx, sequence, &name, &found);
        buf_deinit(&name);
        TRY(status);
    }
    if (!found) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "lastval is not yet defined in this session");
    }
    TRY(sequence == 0 ? STATUS_OK
                      : require_of_sequence(call, sequence, RIGHT_USAGE | RIGHT_SELECT));
    for (unsigned i = 0; i < count; i++) {
        ((int64_t *)result->data)[i] = value;
    }
    return STATUS_OK;
}
DEFINE_ROWS(sequence_last_value, 1)
{
    bool is_called = false;
    TRY(sequence_ready(call, "pg_sequence_last_value() outside a transaction"));
    TRY(require_of_sequence(call, v[0].u32, RIGHT_USAGE | RIGHT_SELECT));
    TRY(sequence_read(call->cx->txn, (struct object_id){v[0].u32}, &out->i64, &is_called,
                      call->diag));
    if (is_called && hooks_of(call)->sequence_ask_last != NULL) {
        hooks_of(call)->sequence_ask_last(call->cx, v[0].u32, &out->i64);
    }
    out->is_null = !is_called;
    return STATUS_OK;
}

/* ---- global transaction ids ---- */

enum status
current_gtid(FUNC_PARAMETERS)
{
    UNUSED(args);
    TRY(sequence_ready(call, "rustydb_current_gtid() outside a transaction"));
    if (txn_read_only(call->cx->txn)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_READ_ONLY_SQL_TRANSACTION,
                         "cannot execute rustydb_current_gtid() in a read-only transaction");
    }
    char text[GTID_TEXT_MAX];
    gtid_format(txn_gtid(call->cx->txn), text);
    fill_text(call, text, count, result);
    return STATUS_OK;
}
DEFINE_ROWS(transaction_status, 1)
{
    static const char *const names[] = {[OUTCOME_UNKNOWN] = "unknown",
                                        [OUTCOME_IN_PROGRESS] = "in progress",
                                        [OUTCOME_COMMITTED] = "committed",
                                        [OUTCOME_ABORTED] = "aborted"};
    struct gtid gtid;
    const char *text = arena_strndup(call->arena, v[0].bytes.data, v[0].bytes.size);
    if (!gtid_parse(text, &gtid)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
                         "invalid input syntax for a global transaction id: \"%.100s\"", text);
    }
    const struct sql_host *host = call->cx->host;
    enum txn_outcome outcome = OUTCOME_UNKNOWN;
    if (host != NULL && host->txn_outcome != NULL && call->cx->txn != NULL) {
        TRY(host->txn_outcome(call->cx->host_arg, txn_waiter(call->cx->txn), gtid, &outcome,
                              call->diag));
    } else {
        outcome = store_txn_outcome(call->cx->store, gtid);
    }
    ASSERT((unsigned)outcome < ARRAY_SIZE(names));
    out->bytes = func__text(call, names[outcome]);
    return STATUS_OK;
}
