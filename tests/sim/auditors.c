/* auditors.c: SERIALIZABLE readers that stay on a former primary, and the writers around them.
 *
 * A cashier reads the number of the open batch, and adds a receipt to it. A closer opens the
 * next batch. An auditor waits for a change of the primary, and counts the receipts of the last
 * closed batch. That count must be final. Under snapshot isolation a slow cashier could still
 * add one, which is the anomaly of a read-only transaction.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/sim/simulation_internal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define THINK_NS (200 * NS_PER_MS)

const char auditors_schema[] = "CREATE TABLE open_batch AS SELECT 1 AS batch;"
                               "CREATE TABLE receipt (batch int);"
                               "CREATE INDEX ON receipt (batch)";

struct report {
    int batch, receipt_count;
};

static bool
read_batch(struct simulation *simulation, struct sim_client *client, const char *begin,
           int *batch_out)
{
    const bool has_read = run_or_close(simulation, client, begin) &&
                          run_or_close(simulation, client, "SELECT batch FROM open_batch");
    *batch_out = has_read ? atoi(client->value) : 0;
    return has_read;
}

static void
add_receipt(struct simulation *simulation, struct sim_client *client)
{
    char sql[100];
    int batch = 0;
    if (read_batch(simulation, client, "BEGIN ISOLATION LEVEL SERIALIZABLE", &batch)) {
        snprintf(sql, sizeof(sql), "INSERT INTO receipt VALUES (%d)", batch);
        sleep_ns(draw_ns(simulation, THINK_NS));
        UNUSED(run_or_close(simulation, client, sql) &&
               run_or_close(simulation, client, "COMMIT"));
    }
}

static void
close_batch(struct simulation *simulation, struct sim_client *client)
{
    sleep_ns(draw_ns(simulation, THINK_NS));
    UNUSED(run_or_close(simulation, client,
                        "BEGIN ISOLATION LEVEL SERIALIZABLE; "
                        "UPDATE open_batch SET batch = batch + 1; COMMIT"));
}

static void
count_receipts(struct simulation *simulation, struct sim_client *client)
{
    char sql[120];
    struct report report = {0};
    snprintf(sql, sizeof(sql), "BEGIN ISOLATION LEVEL %s%s",
             simulation->options.canary == CANARY_EARLY_REPORT ? "REPEATABLE READ"
                                                               : "SERIALIZABLE",
             chance(simulation, 2) ? " READ ONLY" : "");
    if (!read_batch(simulation, client, sql, &report.batch)) {
        return;
    }
    switchovers_await(simulation);
    snprintf(sql, sizeof(sql),
             "SELECT count(*) || ' ' || pg_is_in_recovery() FROM receipt WHERE batch = %d",
             --report.batch);
    if (!run_or_close(simulation, client, sql)) {
        return;
    }
    report.receipt_count = atoi(client->value);
    const bool has_stayed = strstr(client->value, "true") != NULL;
    if (run_or_close(simulation, client, "COMMIT")) {
        buf_append(&simulation->switchovers.reports, &report, sizeof(report));
        simulation->result->staying_auditor_count += has_stayed;
    }
}

void
auditors_round(struct simulation *simulation, struct sim_client *client, unsigned number)
{
    (number == 0   ? add_receipt
     : number == 1 ? close_batch
                   : count_receipts)(simulation, client);
}

/* sim_row_fn */
static void
take_batch(void *arg, unsigned count, const char *const *values)
{
    struct simulation *simulation = arg;
    const struct buf *reports = &simulation->switchovers.reports;
    ASSERT(count == 2);
    for (size_t at = 0; at < reports->size; at += sizeof(struct report)) {
        struct report report;
        memcpy(&report, reports->data + at, sizeof(report));
        if (report.batch == atoi(values[0]) && report.receipt_count != atoi(values[1])) {
            violate(simulation, "the closed batch %d had %d receipts, and now has %s",
                    report.batch, report.receipt_count, values[1]);
        }
    }
}

void
auditors_audit(struct simulation *simulation, struct sim_client *client)
{
    read_rows(simulation, client,
              "SELECT g, (SELECT count(*) FROM receipt r WHERE r.batch = g) "
              "FROM open_batch, generate_series(0, batch) g",
              take_batch, simulation);
}
