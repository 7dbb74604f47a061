/* spooled.c: see spooled.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/spooled.h"
#include "sql/exec/spool.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"

#include <inttypes.h>
#include <stdio.h>

enum status
run_spool_rows(struct run *run, const struct batch *batch)
{
    if (run->spool == NULL) {
        run->spool = spool_new(&run->cx, batch);
    }
    return spool_add(run->spool, batch);
}

enum status
run_next_rows(struct run *run, struct batch **batch_out)
{
    TRY(run->execution != NULL ? execution_next(run->execution, batch_out)
                               : spool_next(run->spool, batch_out));
    if (*batch_out == NULL && run->execution != NULL) {
        run_keep_execution(run);
    } else if (*batch_out == NULL) {
        run_stop(run);
    }
    return STATUS_OK;
}

struct spooling_sink {
    struct sql_sink sink;
    struct sql_sink *client;
    struct run *run;
};

static struct spooling_sink *
spooling_of(struct sql_sink *sink)
{
    return CONTAINER_OF(sink, struct spooling_sink, sink);
}

/* The columns of a portal are sent in answer to Describe. */
static void
skip_columns(struct sql_sink *sink, const struct sql_column *columns, unsigned count)
{
    UNUSED(sink);
    UNUSED(columns);
    UNUSED(count);
}

static enum status
keep_rows(struct sql_sink *sink, const struct batch *batch, struct diag *diag)
{
    struct run *run = spooling_of(sink)->run;
    run->cx.diag = diag;
    return run_spool_rows(run, batch);
}

static void
pass_notice(struct sql_sink *sink, const char *severity, const struct diag *diag)
{
    struct sql_sink *client = spooling_of(sink)->client;
    if (client->notice != NULL) {
        client->notice(client, severity, diag);
    }
}

void
spooled__run(struct sql_session *session, struct run *run, struct sql_sink *sink,
             struct sql_result *result)
{
    struct spooling_sink spooling = {
        .sink = {.columns = skip_columns, .rows = keep_rows, .notice = pass_notice},
        .client = sink,
        .run = run};
    run__step(session, run, 0, &spooling.sink, result);
}

/* As in PostgreSQL, the number in a tag counts the rows of the last Execute only. */
static void
make_tag(const char *whole_tag, uint64_t row_count, struct sql_result *result)
{
    const char *number = strrchr(whole_tag, ' ');
    if (number == NULL) {
        snprintf(result->tag, sizeof(result->tag), "%s", whole_tag);
    } else {
        snprintf(result->tag, sizeof(result->tag), "%.*s %" PRIu64, (int)(number - whole_tag),
                 whole_tag, row_count);
    }
}

enum status
spooled__send(struct sql_session *session, struct portal *portal, uint64_t row_limit,
              struct sql_sink *sink, struct sql_result *result)
{
    struct run *run = &portal->run;
    run->cx.diag = session->cx.diag = &result->diag;
    run->row_count = 0;
    while (run->spool != NULL && (row_limit == 0 || run->row_count < row_limit)) {
        if (run->batch == NULL) {
            run->first_row = 0;
            TRY(spool_next(run->spool, &run->batch));
        }
        if (run->batch == NULL) {
            run_stop(run);
        } else {
            TRY(run__send_rows(run, row_limit == 0 ? 0 : row_limit - run->row_count, sink));
        }
    }
    result->state = run->spool != NULL ? SQL_SUSPENDED : SQL_DONE;
    make_tag(portal->tag, run->row_count, result);
    return STATUS_OK;
}
