/* copy_fuzz.c: the data of COPY FROM in each format, into columns of many types. Rows that it
 * takes can be written out again, and no error is an internal one.
 *
 * Input: a byte that chooses table and format, a byte for the size of the messages, the data.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/fuzz/decoder.h"
#include "tests/unit/sql/lab.h"

#include <stdio.h>

#define INPUTS_OF_A_LAB 2000U /* their rows are rolled back, and stay as garbage */
#define TABLE_COUNT 6U

static const char *const formats[] = {
    "FORMAT text", "FORMAT binary", "FORMAT csv",
    "FORMAT csv, HEADER, DELIMITER ';', QUOTE '''', ESCAPE '\\', NULL 'nil'"};

static const char schema[] =
    "CREATE TYPE mood AS ENUM ('sad', 'glad'); CREATE TYPE pair AS (n int, t text);"
    "CREATE TABLE t0 AS SELECT true a, -7::int2 b, 70000 c, 1e10::int8 d, 1.5::float4 e,"
    "  -2e-30::float8 f, 12345.678 g, 1.5::numeric(5, 2) h, '1.25'::money i, NULL::int j;"
    "CREATE TABLE t1 AS SELECT E'a\\t\"b'';\\n\\\\.\xc3\xa4' a, 'ab'::char(3) b, "
    "''::varchar(2) c,"
    "  '\\x00ff'::bytea d, B'101'::varbit e, 'glad'::mood f, md5('')::uuid g, 'n'::name h;"
    "CREATE TABLE t2 AS SELECT date '2024-02-29' a, time '23:59:59.5' b, timetz '01:02+03' c,"
    "  timestamp '0044-03-15 12:00 BC' d, timestamptz '2024-06-01 10:00+02' e,"
    "  interval '1 year -2 days 03:04:05.6' f;"
    "CREATE TABLE t3 AS SELECT '[0:1][1:2]={{1,NULL},{3,4}}'::int[] a, ARRAY['x y', ''] b,"
    "  ARRAY[ROW(1, 'a\"b')::pair] c, '{1.5,NaN}'::numeric[] d, '1 2'::int2vector e;"
    "CREATE TABLE t4 AS SELECT int4range(1, 5) a, '(1.5,]'::numrange b, "
    "'{[1,3),[7,9)}'::int8multirange c,"
    "  '[2024-01-01,2024-02-01)'::daterange d, inet '10.0.0.1/8' e, cidr 'fd00::/64' f,"
    "  macaddr '08:00:2b:01:02:03' g, point(1, 2) h;"
    "CREATE TABLE t5 AS SELECT '{\"a\": [1, \"\\n\"]}'::json a, '{\"b\": [2.5, null]}'::jsonb "
    "b,"
    "  '$.a ? (@ > 1)'::jsonpath c, 'a:1A,3 bc:2'::tsvector d, '!a:*B & (b & c | "
    "d)'::tsquery e";

struct rig {
    struct lab lab;
    struct lab_session session;
    unsigned input_count;
};

/* To open a lab takes far longer than to run an input. */
static struct lab_session *
shared_session(void)
{
    static struct rig rig;
    if (rig.input_count++ % INPUTS_OF_A_LAB == 0) {
        if (rig.input_count > 1) {
            lab_disconnect(&rig.session);
            lab_close(&rig.lab);
        }
        lab_open(&rig.lab);
        lab_connect(&rig.lab, &rig.session);
        rig.session.brief = true;
        ASSERT(strcmp(lab_run(&rig.session, schema), "") == 0);
    }
    return &rig.session;
}

/* PostgreSQL, too, answers XX000 for an unknown version of a binary jsonb or jsonpath. */
static bool
blames_input(const struct diag *diag)
{
    return diag->message[0] != '\0' && (strncmp(diag->sqlstate, "XX", 2) != 0 ||
                                        strstr(diag->message, "version number") != NULL);
}

/* Runs COPY with `data` in messages of `piece` bytes. What it writes out is in session->out. */
static bool
copy(struct lab_session *session, unsigned choice, const struct slice *data, size_t piece)
{
    char text[160];
    struct sql_script *script = NULL;
    struct sql_result result = {0};
    snprintf(text, sizeof(text), "COPY t%u %s (%s)", choice % TABLE_COUNT,
             data != NULL ? "FROM STDIN" : "TO STDOUT",
             formats[choice / TABLE_COUNT % ARRAY_SIZE(formats)]);
    buf_clear(&session->out);
    ASSERT(sql_script_open(session->session, text, &script, &result.diag) == STATUS_OK);
    sql_script_run_next(script, &session->sink, &result);
    if (result.state == SQL_READING) {
        sql_read_admitted(session->session, true);
        sql_script_run_next(script, &session->sink, &result);
    }
    for (size_t at = 0; data != NULL && result.state == SQL_COPY_IN && at < data->size;
         at += piece) {
        sql_copy_data(session->session,
                      slice_make(data->data + at, MIN(piece, data->size - at)), &session->sink,
                      &result);
    }
    if (result.state == SQL_COPY_IN) {
        sql_copy_end(session->session, NULL, &session->sink, &result);
    }
    sql_script_close(script);
    ASSERT(result.state == SQL_DONE ||
           (result.state == SQL_FAILED && blames_input(&result.diag)));
    return result.state == SQL_DONE;
}

void
fuzz_seeds(struct buf *seeds_out)
{
    struct lab_session *session = shared_session();
    lab_run(session, "BEGIN");
    for (unsigned choice = 0; choice < TABLE_COUNT * ARRAY_SIZE(formats); choice++) {
        ASSERT(copy(session, choice, NULL, 0));
        struct reader in = reader_make(buf_slice(&session->out));
        while (read_u8(&in) != '\n') { /* the lab's line about the columns */
            ASSERT(!in.failed);
        }
        buf_varint(seeds_out, 2 + reader_left(&in));
        buf_u8(seeds_out, (uint8_t)choice);
        buf_u8(seeds_out, (uint8_t)(choice * choice));
        buf_append(seeds_out, in.next, reader_left(&in));
    }
    lab_run(session, "ROLLBACK");
}

bool
fuzz_decode(struct slice input)
{
    struct lab_session *session = shared_session();
    struct reader in = reader_make(input);
    unsigned choice = read_u8(&in);
    size_t piece = (size_t)read_u8(&in) + 1;
    struct slice data = read_slice(&in, reader_left(&in));
    lab_run(session, "BEGIN");
    bool is_accepted = copy(session, choice, &data, piece);
    for (unsigned format = 0; is_accepted && format < 2; format++) {
        ASSERT(copy(session, choice % TABLE_COUNT + format * TABLE_COUNT, NULL, 0));
    }
    lab_run(session, "ROLLBACK");
    return is_accepted;
}
