/* carry_sql.c: see carry_sql.h. pg_dump cannot read the old catalogs, so the old server
 * composes the statements itself. It has one schema of users, and no ORDER BY in an aggregate.
 * SPDX-License-Identifier: Apache-2.0 */
#include "backup/carry_sql.h"
#include "base/errors.h"
#include "base/hash.h"
#include "base/slice.h"

#include <stdio.h>

#define OF_USERS ".oid >= 16384" /* below are the ids of the catalogs */
#define C_NAME "'public.' || quote_ident(c.relname)"
#define IS_ARRAY "format_type(atttypid, NULL) LIKE '%[]'"
#define SEQUENCES " FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid ORDER BY c.oid"

/* Later builds of the same format may have more than commit f8acc5d. */
static const char foreign_objects[] =
    "SELECT 'relation ' || relname FROM pg_class c"
    " WHERE c" OF_USERS " AND relkind NOT IN ('r', 'i', 'S')"
    " UNION ALL SELECT 'constraint ' || conname FROM pg_constraint"
    " WHERE contype NOT IN ('p', 'u')"
    " UNION ALL SELECT 'schema ' || nspname FROM pg_namespace n WHERE n" OF_USERS
    " UNION ALL SELECT 'role ' || rolname FROM pg_authid r WHERE r" OF_USERS
    " UNION ALL SELECT 'function ' || proname FROM pg_proc p WHERE p" OF_USERS;

/* The last column says whether the rows name relations, which must then be there first. */
static const char tables[] =
    "SELECT c.oid, " C_NAME
    ", coalesce(' WITH (' || nullif(array_to_string(reloptions, ','), '')"
    " || ')', ''), EXISTS (SELECT 1 FROM pg_attribute WHERE attrelid = c.oid AND"
    " format_type(atttypid, NULL) IN ('regclass', 'regclass[]'))"
    " FROM pg_class c WHERE relkind = 'r' AND c" OF_USERS " ORDER BY c.oid";
enum { TABLE_ID, TABLE_NAME, TABLE_PARAMETERS, TABLE_NAMES_RELATIONS };

/* The old server ignored the modifier of an array, as in numeric(4,1)[]. Today's would round
 * or refuse the elements. So such a column gets its modifier later, if its values fit. */
static const char modified_arrays[] =
    "SELECT " C_NAME ", quote_ident(attname), format_type(atttypid, atttypmod)"
    " FROM pg_attribute JOIN pg_class c ON c.oid = attrelid"
    " WHERE c" OF_USERS " AND atttypmod >= 0 AND " IS_ARRAY " ORDER BY c.oid, attnum";

/* This and column_values are asked for the columns of each table. */
static const char column_definitions[] =
    "SELECT quote_ident(attname) || ' ' ||"
    " format_type(atttypid, CASE WHEN " IS_ARRAY " THEN -1 ELSE atttypmod END)"
    " || CASE WHEN attnotnull THEN ' NOT NULL' ELSE '' END";
/* The name of an overloaded function cannot be read back. Nor can a "char" beyond ASCII, which
 * the old server prints as a bare byte. The same expressions serve the new server. */
#define OCTAL_CHAR(value)                                                                      \
    "CASE WHEN " value "::int < 0 THEN chr(92) || ((" value "::int + 256) / 64) || ((" value   \
    "::int + 256) / 8 & 7) || (" value "::int & 7) ELSE " value "::text END"
#define CHAR_VALUE "'" OCTAL_CHAR("%1$I") "'"
#define CHAR_ARRAY_VALUE                                                                       \
    "'CASE WHEN %1$I IS NOT NULL THEN ARRAY(SELECT " OCTAL_CHAR(                               \
        "e") " FROM unnest(%1$I) u (e)) END'"
static const char column_values[] =
    "SELECT format(CASE format_type(atttypid, NULL) WHEN 'regproc' THEN '%I::oid'"
    " WHEN '\"char\"' THEN " CHAR_VALUE " WHEN '\"char\"[]' THEN " CHAR_ARRAY_VALUE
    " ELSE '%I' END, attname)";

/* Each of these queries gives statements. */
static const char sequences[] =
    "SELECT 'CREATE SEQUENCE ' || " C_NAME " || ' AS ' || format_type(seqtypid, NULL)"
    " || ' START ' || seqstart || ' INCREMENT ' || seqincrement || ' MINVALUE ' || seqmin"
    " || ' MAXVALUE ' || seqmax || ' CACHE ' || seqcache"
    " || CASE WHEN seqcycle THEN ' CYCLE' ELSE '' END" SEQUENCES;
/* Only nextval() shows the position of a sequence that was not called since it was set. */
static const char positions[] =
    "SELECT 'SELECT setval(' || quote_literal(" C_NAME ") || ', ''' ||"
    " CASE WHEN pg_sequence_last_value(c.oid::regclass) IS NULL"
    " THEN nextval(c.oid::regclass) || ''', false)'"
    " ELSE pg_sequence_last_value(c.oid::regclass) || ''', true)' END" SEQUENCES;
static const char owners[] =
    "SELECT 'ALTER SEQUENCE public.' || quote_ident(s.relname)"
    " || ' OWNED BY ' || " C_NAME
    " || '.' || quote_ident(attname) FROM pg_depend JOIN pg_class s ON s.oid = objid"
    " JOIN pg_class c ON c.oid = refobjid"
    " JOIN pg_attribute ON attrelid = refobjid AND attnum = refobjsubid"
    " WHERE deptype = 'a' AND s.relkind = 'S' ORDER BY s.oid";
static const char indexes[] =
    "SELECT CASE WHEN k.oid IS NULL THEN pg_get_indexdef(indexrelid)"
    " ELSE 'ALTER TABLE ' || " C_NAME " || ' ADD CONSTRAINT ' || quote_ident(conname) || ' '"
    " || pg_get_constraintdef(k.oid) END FROM pg_index JOIN pg_class c ON c.oid = indrelid"
    " LEFT JOIN pg_constraint k ON conindid = indexrelid"
    " WHERE c" OF_USERS " ORDER BY indexrelid";
static const char defaults[] =
    "SELECT 'ALTER TABLE ' || " C_NAME " || ' ALTER COLUMN ' || quote_ident(attname)"
    " || ' SET DEFAULT ' || pg_get_expr(adbin, adrelid) FROM pg_attrdef"
    " JOIN pg_class c ON c.oid = adrelid"
    " JOIN pg_attribute ON attrelid = adrelid AND attnum = adnum ORDER BY c.oid, adnum";

/* ---- statements ---- */

PGconn *
carry_connect(const char *host, unsigned port)
{
    char port_text[16];
    snprintf(port_text, sizeof(port_text), "%u", port);
    const char *const keys[] = {"host",    "port",       "user", "dbname",
                                "sslmode", "gssencmode", NULL};
    const char *const values[] = {host,      port_text, "postgres", "postgres",
                                  "disable", "disable", NULL};
    PGconn *session = PQconnectdbParams(keys, values, 0);
    if (PQstatus(session) != CONNECTION_OK) {
        PQfinish(session);
        return NULL;
    }
    return session;
}

/* Takes `result`, and gives it to *result_out if it is as wanted; that may be NULL. */
static enum status
expect(const struct carry_transfer *transfer, PGconn *session, PGresult *result,
       const char *statement, PGresult **result_out, struct diag *diag)
{
    ExecStatusType outcome = PQresultStatus(result);
    bool is_failure = outcome == PGRES_FATAL_ERROR || outcome == PGRES_BAD_RESPONSE;
    if (is_failure) {
        const char *sqlstate = PQresultErrorField(result, PG_DIAG_SQLSTATE);
        const char *message = PQresultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
        diag_fail(diag, STATUS_INVALID, sqlstate != NULL ? sqlstate : SQLSTATE_IO_ERROR,
                  "the %s server has refused a statement: %s",
                  session == transfer->old ? "old" : "new",
                  message != NULL ? message : PQerrorMessage(session));
        diag_detail(diag, "The statement was: %s", statement);
        diag_hint(diag, "Nothing was changed. Remove the cause, with the old server if it lies "
                        "in the database, and run the command again.");
    }
    if (is_failure || result_out == NULL) {
        PQclear(result);
    } else {
        *result_out = result;
    }
    return is_failure ? STATUS_INVALID : STATUS_OK;
}

static enum status
ask_old(const struct carry_transfer *transfer, const char *query, PGresult **rows_out,
        struct diag *diag)
{
    return expect(transfer, transfer->old, PQexec(transfer->old, query), query, rows_out, diag);
}

static enum status
tell_new(const struct carry_transfer *transfer, const char *statement, struct diag *diag)
{
    return expect(transfer, transfer->new, PQexec(transfer->new, statement), statement, NULL,
                  diag);
}

static enum status
run_answers(const struct carry_transfer *transfer, const char *query, struct diag *diag)
{
    PGresult *statements = NULL;
    enum status status = ask_old(transfer, query, &statements, diag);
    for (int i = 0; status == STATUS_OK && i < PQntuples(statements); i++) {
        status = tell_new(transfer, PQgetvalue(statements, i, 0), diag);
    }
    PQclear(statements);
    return status;
}

static enum status
refuse_foreign_objects(const struct carry_transfer *transfer, struct diag *diag)
{
    PGresult *found = NULL;
    enum status status = ask_old(transfer, foreign_objects, &found, diag);
    if (status == STATUS_OK && PQntuples(found) > 0) {
        status = diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "%s cannot be carried over", PQgetvalue(found, 0, 0));
        diag_hint(diag, "Drop it with the old server, and create it again afterwards.");
    }
    PQclear(found);
    return status;
}

/* ---- tables ---- */

/* A row of the query `tables`. */
struct table {
    const char *id, *name, *parameters;
};

static struct table
table_at(const PGresult *list, int row)
{
    return (struct table){.id = PQgetvalue(list, row, TABLE_ID),
                          .name = PQgetvalue(list, row, TABLE_NAME),
                          .parameters = PQgetvalue(list, row, TABLE_PARAMETERS)};
}

static const char *
end_text(struct buf *text)
{
    buf_append(text, "", 1);
    return (const char *)text->data;
}

/* Appends what `select` gives for each column, with commas between. */
static enum status
append_columns(const struct carry_transfer *transfer, struct table table, const char *select,
               struct buf *out, struct diag *diag)
{
    struct buf query = BUF_EMPTY;
    PGresult *columns = NULL;
    buf_printf(&query, "%s FROM pg_attribute WHERE attrelid = %s", select, table.id);
    buf_append_text(&query, " AND attnum > 0 AND NOT attisdropped ORDER BY attnum");
    enum status status = ask_old(transfer, end_text(&query), &columns, diag);
    for (int i = 0; status == STATUS_OK && i < PQntuples(columns); i++) {
        buf_printf(out, "%s%s", i > 0 ? ", " : "", PQgetvalue(columns, i, 0));
    }
    PQclear(columns);
    buf_deinit(&query);
    return status;
}

static enum status
create_table(const struct carry_transfer *transfer, struct table table, struct diag *diag)
{
    struct buf text = BUF_EMPTY;
    buf_printf(&text, "CREATE TABLE %s (", table.name);
    enum status status = append_columns(transfer, table, column_definitions, &text, diag);
    buf_printf(&text, ")%s", table.parameters);
    status = status == STATUS_OK ? tell_new(transfer, end_text(&text), diag) : status;
    buf_deinit(&text);
    return status;
}

/* Of the rows of a table as text, in any order. */
struct digest {
    uint64_t row_count, hash_sum;
};

static enum status
end_copy(const struct carry_transfer *transfer, PGconn *session, const char *statement,
         struct diag *diag)
{
    TRY(expect(transfer, session, PQgetResult(session), statement, NULL, diag));
    PQclear(PQgetResult(session)); /* the end of the results */
    return STATUS_OK;
}

/* Rows of the old server go on to the new one. A row that it refuses shows at the end. */
static enum status
read_rows(const struct carry_transfer *transfer, PGconn *session, const char *copy_out,
          struct digest *digest_io, struct diag *diag)
{
    char *row = NULL;
    TRY(expect(transfer, session, PQexec(session, copy_out), copy_out, NULL, diag));
    for (int size = 0; (size = PQgetCopyData(session, &row, 0)) > 0;) {
        digest_io->row_count++;
        digest_io->hash_sum += hash64(slice_make(row, (size_t)size), 0);
        if (session == transfer->old) {
            (void)PQputCopyData(transfer->new, row, size);
        }
        PQfreemem(row);
    }
    return end_copy(transfer, session, copy_out, diag);
}

static enum status
pass_rows(struct carry_transfer *transfer, struct table table, const char *copy_out,
          const char *copy_in, struct diag *diag)
{
    struct digest old = {0}, new = {0};
    TRY(tell_new(transfer, copy_in, diag));
    TRY(read_rows(transfer, transfer->old, copy_out, &old, diag));
    (void)PQputCopyEnd(transfer->new, NULL);
    TRY(end_copy(transfer, transfer->new, copy_in, diag));
    TRY(read_rows(transfer, transfer->new, copy_out, &new, diag));
    transfer->table_count++;
    transfer->row_count += new.row_count;
    if (old.row_count == new.row_count && old.hash_sum == new.hash_sum) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_DATA_EXCEPTION,
              "the rows of %s would not be the same in the new server", table.name);
    diag_hint(diag, "Nothing was changed. A regclass value of a dropped relation may name "
                    "another relation there: remove such values with the old server.");
    return STATUS_INVALID;
}

static enum status
copy_table(struct carry_transfer *transfer, struct table table, struct diag *diag)
{
    struct buf out = BUF_EMPTY, in = BUF_EMPTY;
    buf_append_text(&out, "COPY (SELECT ");
    enum status status = append_columns(transfer, table, column_values, &out, diag);
    buf_printf(&out, " FROM %s) TO STDOUT", table.name);
    buf_printf(&in, "COPY %s FROM STDIN", table.name);
    if (status == STATUS_OK) {
        status = pass_rows(transfer, table, end_text(&out), end_text(&in), diag);
    }
    buf_deinit(&out);
    buf_deinit(&in);
    return status;
}

static enum status
copy_tables(struct carry_transfer *transfer, const PGresult *list, bool name_relations,
            struct diag *diag)
{
    for (int i = 0; i < PQntuples(list); i++) {
        if ((PQgetvalue(list, i, TABLE_NAMES_RELATIONS)[0] == 't') == name_relations) {
            TRY(copy_table(transfer, table_at(list, i), diag));
        }
    }
    return STATUS_OK;
}

/* The cast fails for a number that is too large, and changes other values that do not fit. */
static enum status
add_modifier(const struct carry_transfer *transfer, const PGresult *columns, int row,
             struct diag *diag)
{
    const char *table = PQgetvalue(columns, row, 0), *column = PQgetvalue(columns, row, 1),
               *type = PQgetvalue(columns, row, 2);
    struct buf text = BUF_EMPTY;
    enum status status = STATUS_OK;
    buf_printf(&text, "SELECT FROM %s WHERE %s::text <> %s::%s::text LIMIT 1", table, column,
               column, type);
    PGresult *misfits = PQexec(transfer->new, end_text(&text));
    if (PQresultStatus(misfits) == PGRES_TUPLES_OK && PQntuples(misfits) == 0) {
        buf_clear(&text);
        buf_printf(&text, "ALTER TABLE %s ALTER COLUMN %s TYPE %s", table, column, type);
        status = tell_new(transfer, end_text(&text), diag);
    } else {
        fprintf(stderr,
                "WARNING: column %s of %s has values that do not fit %s: it keeps them, and "
                "loses the modifier of its type\n",
                column, table, type);
    }
    PQclear(misfits);
    buf_deinit(&text);
    return status;
}

static enum status
add_modifiers(const struct carry_transfer *transfer, struct diag *diag)
{
    PGresult *columns = NULL;
    enum status status = ask_old(transfer, modified_arrays, &columns, diag);
    for (int i = 0; status == STATUS_OK && i < PQntuples(columns); i++) {
        status = add_modifier(transfer, columns, i, diag);
    }
    PQclear(columns);
    return status;
}

/* ---- all of it ---- */

/* Defaults come late, because a default may name any relation. */
static enum status
carry_objects(struct carry_transfer *transfer, const PGresult *list, struct diag *diag)
{
    TRY(run_answers(transfer, sequences, diag));
    for (int i = 0; i < PQntuples(list); i++) {
        TRY(create_table(transfer, table_at(list, i), diag));
    }
    TRY(copy_tables(transfer, list, false, diag));
    TRY(run_answers(transfer, indexes, diag));
    TRY(copy_tables(transfer, list, true, diag));
    TRY(add_modifiers(transfer, diag));
    TRY(run_answers(transfer, defaults, diag));
    TRY(run_answers(transfer, owners, diag));
    TRY(run_answers(transfer, positions, diag));
    TRY(tell_new(transfer, "ANALYZE", diag));
    return tell_new(transfer, "CHECKPOINT", diag);
}

enum status
carry_database(struct carry_transfer *transfer, struct diag *diag)
{
    PGresult *list = NULL;
    TRY(refuse_foreign_objects(transfer, diag));
    TRY(ask_old(transfer, tables, &list, diag));
    enum status status = carry_objects(transfer, list, diag);
    PQclear(list);
    return status;
}
