/* maintenance_calls.c: starting, reading and cancelling maintenance jobs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/background/jobs.h"
#include "node/rest/rest_internal.h"
#include "node/rest/sql_session.h"

#define TABLES_MAX 1000U

static const struct operation {
    const char *name;
    const char *title; /* in v$maintenance_jobs */
    const char *of_one,
        *of_all;             /* the statement without its table; of_one NULL: it takes none */
    const char *all_objects; /* a query for what `of_all` is to be repeated on; may be NULL */
} operations[] = {
    {"vacuum", "VACUUM", "VACUUM ", "VACUUM", NULL},
    {"analyze", "ANALYZE", "ANALYZE ", "ANALYZE", NULL},
    {"reindex", "REINDEX CONCURRENTLY", "REINDEX TABLE CONCURRENTLY ",
     "REINDEX SCHEMA CONCURRENTLY ",
     "SELECT pg_catalog.quote_ident(nspname) AS name FROM pg_namespace "
     "WHERE nspname OPERATOR(pg_catalog.!~) '^pg_' AND nspname <> 'information_schema' "
     "ORDER BY 1"},
    {"checkpoint", "CHECKPOINT", NULL, "CHECKPOINT", NULL},
};

static enum status
refuse(struct diag *diag, const char *message, const char *hint)
{
    diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE, "%s", message);
    diag_hint(diag, "%s", hint);
    return STATUS_INVALID;
}

/* ---- starting ---- */

struct order_texts {
    struct buf statements, target;
};

/* Adds a statement for each row that the query gives; its column "name" is quoted. The query
 * runs with a superuser's search path, so it must name the schema of each function whose
 * arguments need a cast: any role's function with the exact types would be preferred. */
static enum status
add_for_rows(struct rest_call *call, const char *query, json_t *params, const char *statement,
             struct order_texts *texts, struct diag *diag)
{
    json_t *rows = NULL;
    TRY(rest_sql_rows(call, query, params, &rows, diag));
    for (size_t i = 0; i < json_array_size(rows); i++) {
        buf_printf(&texts->statements, "%s%s%c", statement,
                   json_string_value(json_object_get(json_array_get(rows, i), "name")), 0);
    }
    json_decref(rows);
    return STATUS_OK;
}

/* The name is resolved as in SQL, so only what the catalog has gets into a statement. */
static enum status
add_table(struct rest_call *call, const struct operation *operation, json_t *name,
          struct order_texts *texts, struct diag *diag)
{
    json_t *params = json_pack("[O]", name);
    size_t size_before = texts->statements.size;
    enum status status =
        add_for_rows(call,
                     "SELECT pg_catalog.format('%I.%I', nspname, relname) AS name "
                     "FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace "
                     "WHERE c.oid = to_regclass($1::text)::oid AND relkind IN ('r', 'm', 'p')",
                     params, operation->of_one, texts, diag);
    json_decref(params);
    if (status != STATUS_OK && strncmp(diag->sqlstate, "42", 2) == 0) {
        diag_hint(diag, "Write each of \"tables\" as NAME or SCHEMA.NAME.");
    }
    buf_printf(&texts->target, "%s%s", texts->target.size > 0 ? ", " : "",
               json_string_value(name));
    return status == STATUS_OK && texts->statements.size == size_before
               ? diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_TABLE,
                           "table \"%s\" does not exist", json_string_value(name))
               : status;
}

static enum status
make_texts(struct rest_call *call, const struct operation *operation, struct order_texts *texts,
           struct diag *diag)
{
    json_t *tables = json_object_get(call->fields, "tables");
    size_t count = json_array_size(tables);
    if (count > 0 && operation->of_one == NULL) {
        return refuse(diag, "a checkpoint takes no tables", "Leave \"tables\" out.");
    }
    if (count > TABLES_MAX) {
        return refuse(diag, "too many tables", "Name 1000 at most, or none for all tables.");
    }
    for (size_t i = 0; i < count; i++) {
        TRY(add_table(call, operation, json_array_get(tables, i), texts, diag));
    }
    if (count == 0 && operation->all_objects != NULL) {
        TRY(add_for_rows(call, operation->all_objects, NULL, operation->of_all, texts, diag));
    } else if (count == 0) {
        buf_printf(&texts->statements, "%s%c", operation->of_all, 0);
    }
    buf_printf(&texts->target, "%s%c",
               count == 0 && operation->of_one != NULL ? "all tables" : "", 0);
    return texts->statements.size > 0
               ? STATUS_OK
               : refuse(diag, "the database has no schema", "Create a table first.");
}

enum status
rest__maintenance(struct rest_call *call, struct diag *diag)
{
    const struct operation *operation = operations;
    while (strcmp(operation->name, rest_text(call, "operation", "")) != 0) {
        if (++operation == operations + ARRAY_SIZE(operations)) {
            return refuse(diag, "Invalid maintenance operation",
                          "The operations are vacuum, analyze, reindex and checkpoint.");
        }
    }
    struct order_texts texts = {0};
    uint64_t id = 0;
    enum status status = make_texts(call, operation, &texts, diag);
    if (status == STATUS_OK) {
        const struct job_order order = {operation->title, (const char *)texts.target.data,
                                        call->user, call->database,
                                        buf_slice(&texts.statements)};
        status = jobs_submit(call->rest->of.jobs, &order, &call->waiter, &id, diag);
    }
    buf_deinit(&texts.statements);
    buf_deinit(&texts.target);
    TRY(status);
    call->code = MHD_HTTP_ACCEPTED;
    call->answer = json_pack("{s:I, s:s, s:o, s:s}", "job_id", (json_int_t)id, "operation",
                             operation->name, "database", rest__string(call->database),
                             "status", "queued");
    return STATUS_OK;
}

/* ---- reading and cancelling ---- */

/* A job has the first of these that any of its nodes has. */
static const char *
status_of(const json_t *nodes)
{
    static const char *const statuses[] = {"running", "queued", "failed", "cancelled"};
    for (size_t k = 0; k < ARRAY_SIZE(statuses); k++) {
        for (size_t i = 0; i < json_array_size(nodes); i++) {
            const json_t *status = json_object_get(json_array_get(nodes, i), "status");
            if (strcmp(json_string_value(status), statuses[k]) == 0) {
                return statuses[k];
            }
        }
    }
    return "completed";
}

static json_int_t
job_id_of(const struct rest_call *call)
{
    return json_integer_value(json_object_get(call->fields, "job_id"));
}

enum status
rest__maintenance_job(struct rest_call *call, struct diag *diag)
{
    json_t *params = json_pack("[I]", job_id_of(call)), *nodes = NULL;
    enum status status = rest_sql_rows(
        call, "SELECT * FROM pg_catalog.v_maintenance_jobs WHERE job_id = $1::int8", params,
        &nodes, diag);
    json_decref(params);
    TRY(status);
    if (json_array_size(nodes) == 0) {
        json_decref(nodes);
        diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT, "no such maintenance job");
        diag_hint(diag, "v$maintenance_jobs lists the jobs that the nodes still know.");
        return STATUS_NOT_FOUND;
    }
    call->answer = json_pack("{s:I, s:s, s:o}", "job_id", job_id_of(call), "status",
                             status_of(nodes), "nodes", nodes);
    return STATUS_OK;
}

enum status
rest__maintenance_cancel(struct rest_call *call, struct diag *diag)
{
    enum status status =
        jobs_cancel(call->rest->of.jobs, (uint64_t)job_id_of(call), &call->waiter, diag);
    if (status == STATUS_NOT_FOUND) {
        diag_fail(diag, status, SQLSTATE_UNDEFINED_OBJECT,
                  "no such maintenance job is queued or running");
        diag_hint(diag, "v$maintenance_jobs lists the jobs. AUTO VACUUM and BUILD INDEX cannot "
                        "be cancelled.");
    }
    TRY(status);
    call->code = MHD_HTTP_ACCEPTED;
    call->answer = json_pack("{s:I, s:s}", "job_id", job_id_of(call), "status", "cancelling");
    return STATUS_OK;
}
