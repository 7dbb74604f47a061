/* func_session.h: what functions ask of the session: sequences seen, settings, the clock.
 *
 * Promises: sql_context.session_hooks points at one; a hook that is NULL (or no hooks at all,
 *           as while folding constants) makes the function that needs it answer 0A000 or NULL.
 * Owns:     nothing: implemented by sql/, borrowed for the statement.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

struct trigger_call;

struct foreign_rows;
struct foreign_taker;
struct func_call;
struct table_def;

struct advisory_request {
    enum { ADVISORY_LOCK, ADVISORY_TRY, ADVISORY_UNLOCK, ADVISORY_UNLOCK_ALL } verb;
    bool shared, of_transaction;
    bool is_pair; /* keys of two integers are not those of a bigint */
    uint64_t key;
};

#define LARGE_OBJECT_WHOLE INT64_MAX /* as a size */
enum { LARGE_FROM_START, LARGE_FROM_HERE, LARGE_FROM_END };

/* A call of lo_open() or its like. It names an object, or from LARGE_CLOSE on a descriptor. */
struct large_request {
    enum {
        LARGE_CREATE,
        LARGE_UNLINK,
        LARGE_GET,
        LARGE_PUT,
        LARGE_OPEN,
        LARGE_CLOSE,
        LARGE_READ,
        LARGE_WRITE,
        LARGE_SEEK,
        LARGE_TRUNCATE,
    } verb;
    uint32_t object;
    int32_t descriptor;
    int32_t mode; /* of OPEN: libpq's flags; of SEEK: LARGE_FROM_START .. */
    int64_t offset, size;
    struct slice bytes;
};

struct row_taker {
    enum status (*take)(struct row_taker *taker, const struct value *row); /* copies the row */
};

struct user_function;

struct func_session_hooks {
    /* Between two statements that rules have made of one: checks foreign keys, runs AFTER
     * triggers, and lets the same snapshot show the changes so far. */
    enum status (*end_rule_step)(struct sql_context *cx);
    /* A volatile function without FUNC_REPEATS is about to run. */
    void (*note_unrepeatable)(struct sql_context *cx);
    /* A function is about to run that a former primary could not run to its end. */
    void (*note_effect)(struct sql_context *cx);
    /* The id of the transaction is given out, so its commit has to last. */
    void (*note_shown_id)(struct sql_context *cx);
    /* Random values of `size` bytes were drawn. A replay replaces them by the earlier ones. */
    void (*note_chance)(struct sql_context *cx, void *values_io, unsigned size, unsigned count);
    /* 25006 if maintenance mode forbids `call`, such as "nextval()". May be NULL. */
    enum status (*sequence_check)(struct sql_context *cx, const char *call);
    /* nextval(), out of the session's cache of that sequence. */
    enum status (*sequence_draw)(struct sql_context *cx, uint32_t sequence, int64_t *value_out,
                                 struct diag *diag);
    /* setval(). It empties the cache, and sets currval() if `is_called`. */
    enum status (*sequence_set)(struct sql_context *cx, uint32_t sequence, int64_t value,
                                bool is_called, struct diag *diag);
    /* Corrects the last_value of a sequence that was called: a replica only knows the end of
     * the range that the primary has reserved. */
    void (*sequence_ask_last)(struct sql_context *cx, uint32_t sequence, int64_t *value_io);
    /* currval(): false when the session has seen none yet (55000). */
    bool (*sequence_current)(struct sql_context *cx, uint32_t sequence, int64_t *value_out);
    /* lastval(): also the sequence that was used last; 0 if the primary has checked it. */
    bool (*sequence_last)(struct sql_context *cx, uint32_t *sequence_out, int64_t *value_out);
    /* clock_timestamp(): microseconds since 2000-01-01 UTC. */
    int64_t (*now_us)(struct sql_context *cx);
    uint64_t (*session_no)(struct sql_context *cx); /* pg_backend_pid() */
    /* current_query(): borrowed until the statement ends; NULL: none is under way. */
    const char *(*query)(struct sql_context *cx);
    /* current_setting(): borrowed until the statement ends; NULL: unknown. */
    enum status (*setting)(struct sql_context *cx, const char *name, const char **value_out);
    /* `value` NULL: back to the default. */
    enum status (*set_setting)(struct sql_context *cx, const char *name, const char *value,
                               bool is_local);
    /* Records a call in the audit log. A failure is in cx->diag; `detail` may be NULL. */
    void (*audit)(struct sql_context *cx, const char *function, enum status status,
                  const char *detail);
    bool (*in_recovery)(struct sql_context *cx); /* pg_is_in_recovery(): this is no primary */
    /* pg_cancel_backend(), pg_terminate_backend(): is there such a session, and was it told? */
    enum status (*interrupt)(struct sql_context *cx, uint64_t session_no, bool terminates,
                             bool *found_out);
    /* Is there such a session on a node that answers? */
    enum status (*has_session)(struct sql_context *cx, uint64_t session_no, bool *has_out);
    /* pg_blocking_pids(): as sql_list_locks(). */
    void (*list_locks)(struct sql_engine *engine, struct buf *locks_out);
    /* An enum usage_counter of the relation, with what the other nodes have told last; 0 if
     * the database has no such relation. */
    enum status (*table_count)(struct sql_context *cx, uint32_t relation, unsigned counter,
                               int64_t *count_out);
    /* Its live or dead rows on this node; 0 if the database has no such table. */
    enum status (*table_rows)(struct sql_context *cx, uint32_t relation, bool of_dead,
                              int64_t *count_out);
    /* These three are those of sql/session/monitor/kept_statistics.h. */
    enum status (*keep_statistics)(struct sql_context *cx, const struct table_def *view,
                                   struct value *values_io, unsigned row_count);
    void (*clear_statistics)(struct sql_session *session);
    bool (*statistics_time)(const struct sql_session *session, int64_t *at_us_out);
    /* pg_ls_tmpdir(): as temp_files_list(); 42501 without pg_monitor. */
    enum status (*list_temp_files)(struct sql_context *cx, uint32_t tablespace,
                                   struct buf *files_out);
    /* pg_sleep(): without the lane, until a cancel (57014). */
    enum status (*sleep)(struct sql_context *cx, int64_t duration_ns);
    /* *done_out: the lock was taken, or released. */
    enum status (*advisory)(struct sql_context *cx, const struct advisory_request *request,
                            bool *done_out);
    /* pg_export_snapshot(): the identifier lies in `arena`. */
    enum status (*export_snapshot)(struct sql_context *cx, struct arena *arena,
                                   const char **identifier_out);
    enum status (*notify)(struct sql_context *cx, struct slice channel, struct slice payload);
    /* pg_listening_channels(): the one after `channel`, or the first for NULL; NULL: none. */
    const char *(*next_channel)(struct sql_context *cx, const char *channel);
    double (*queue_usage)(struct sql_context *cx); /* pg_notification_queue_usage() */
    /* Runs the body of a user's function for one row of arguments. */
    enum status (*call_function)(struct func_call *call, uint32_t oid, const struct value *args,
                                 struct value *result_out);
    /* The same for a set-returning function, whose rows go to `taker`. */
    enum status (*call_set_function)(struct func_call *call, uint32_t oid,
                                     const struct value *args, struct row_taker *taker);
    /* Appends a body with RETURN or BEGIN ATOMIC as SQL. */
    enum status (*show_body)(struct sql_context *cx, const struct user_function *routine,
                             struct buf *out);
    /* Runs the function of a trigger (sql/catalog/objects/trigger.h). */
    enum status (*call_trigger)(struct sql_context *cx, struct trigger_call *call);
    /* Gives the result of the function, which is zero at first. */
    enum status (*large_object)(struct func_call *call, const struct large_request *request,
                                struct value *result_out);
    /* pg_restore_attribute_stats() or pg_restore_relation_stats(): was all of it stored? */
    enum status (*restore_statistics)(struct func_call *call, bool of_column,
                                      const struct type *const *types, const struct value *args,
                                      bool *is_whole_out);
    /* Sends a NOTICE or a WARNING to the client. */
    void (*notice)(struct sql_context *cx, const char *severity, const struct diag *message);
    /* inet_client_addr() and its like; NULL: unknown. */
    const struct sql_end *(*end)(struct sql_context *cx, bool is_server);
    /* Where a cursor stands in a table; *found_out false: on none of its rows. */
    enum status (*cursor_row)(struct sql_context *cx, const char *cursor,
                              const struct table_def *table, struct row_id *row_out,
                              bool *found_out);
    /* Begins to read a foreign table (sql/exec/foreign_rows.h). It borrows table and taker. */
    enum status (*open_foreign)(struct sql_context *cx, const struct table_def *table,
                                struct foreign_taker *taker, struct foreign_rows **rows_out);
};

static inline void
func_note_chance(struct sql_context *cx, void *values_io, unsigned size, unsigned count)
{
    if (cx != NULL && cx->session_hooks != NULL && cx->session_hooks->note_chance != NULL) {
        cx->session_hooks->note_chance(cx, values_io, size, count);
    }
}

/* By its application_name. */
MUST_CHECK enum status func_client_is_pg_dump(struct sql_context *cx, bool *is_out);
