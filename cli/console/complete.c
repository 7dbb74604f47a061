/* complete.c: what Tab offers: backslash commands, key words, and the names in the catalogs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "cli/console/console_internal.h"

#include <ctype.h>
#include <stdlib.h>

#define OFFERS_SHOWN_MAX 100

static const char key_words[] =
    "ALTER ANALYZE AND ATTACH BEGIN BETWEEN CASCADE CHECKPOINT COLUMN COMMIT CONCURRENTLY "
    "CONFLICT CONSTRAINT COPY CREATE DEFAULT DELETE DETACH DISTINCT DROP EXISTS EXPLAIN "
    "FOREIGN "
    "FROM FULL FUNCTION GRANT GROUP HAVING INDEX INSERT INTO ISOLATION JOIN LIMIT MATERIALIZED "
    "MERGE NULL OFFSET ORDER PARTITION PRIMARY REFERENCES REINDEX RESET RESTORE RETURNING "
    "REVOKE "
    "ROLE ROLLBACK SAVEPOINT SCHEMA SELECT SEQUENCE SET SHOW SNAPSHOT SYSTEM TABLE TABLESPACE "
    "TRANSACTION TRUNCATE UNION UNIQUE UPDATE VACUUM VALUES VERBOSE VIEW WHERE WITH";

/* In all queries $1 is what was typed of the word. */
#define RELATION_NAMES(condition)                                                              \
    "SELECT name FROM (SELECT CASE WHEN strpos($1, '.') > 0 OR NOT pg_table_is_visible(c.oid)" \
    " THEN pg_catalog.quote_ident(n.nspname) || '.' ELSE '' END"                               \
    " || CASE WHEN c.relname LIKE 'v$%' THEN c.relname::text"                                  \
    " ELSE pg_catalog.quote_ident(c.relname) END"                                              \
    " AS name FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace"                   \
    " WHERE ($1 <> '' OR n.nspname !~ '^(pg_catalog|information_schema)$')"                    \
    " AND " condition ") r WHERE strpos(lower(name), lower($1)) = 1 ORDER BY 1"
#define TABLE_NAMES RELATION_NAMES("c.relkind NOT IN ('i', 'I')")
#define INDEX_NAMES RELATION_NAMES("c.relkind IN ('i', 'I')")
#define ALL_NAMES RELATION_NAMES("true")
#define SYSTEM_NAMES                                                                           \
    "SELECT name FROM pg_settings UNION SELECT name FROM v$configuration ORDER BY 1"

/* The names that may follow a word. */
static const struct {
    const char *words, *query;
} followers[] = {
    {"ANALYZE COPY FROM FULL INTO JOIN PARTITION REFERENCES SEQUENCE TABLE TRUNCATE UPDATE "
     "VACUUM VIEW",
     TABLE_NAMES},
    {"INDEX", INDEX_NAMES},
    {"CONCURRENTLY", ALL_NAMES},
    {"SCHEMA", "SELECT pg_catalog.quote_ident(nspname) FROM pg_namespace ORDER BY 1"},
    {"SHOW RESET", "SELECT name FROM pg_settings ORDER BY 1"},
    {"SNAPSHOT", "SELECT pg_catalog.quote_ident(snapshot_name) FROM v$snapshots ORDER BY 1"},
    {"TABLESPACE", "SELECT pg_catalog.quote_ident(spcname) FROM pg_tablespace ORDER BY 1"}};

#define COLUMN_NAMES(relations)                                                                \
    "SELECT DISTINCT pg_catalog.quote_ident(a.attname) FROM pg_attribute a"                    \
    " JOIN pg_class c ON c.oid = a.attrelid JOIN pg_namespace n ON n.oid = c.relnamespace"     \
    " WHERE " relations " AND a.attnum > 0 AND NOT a.attisdropped"                             \
    " AND strpos(lower(pg_catalog.quote_ident(a.attname)), lower($1)) = 1 ORDER BY 1"

struct offers {
    const char *typed;
    struct buf words; /* each ends with a zero byte */
    unsigned count;
    size_t common_size; /* of the start that all words share */
};

static void
offer(struct offers *offers, const char *word, size_t size)
{
    size_t typed_size = strlen(offers->typed), common = 0;
    if (size < typed_size || strncasecmp(word, offers->typed, typed_size) != 0) {
        return;
    }
    buf_append(&offers->words, word, size);
    buf_u8(&offers->words, '\0');
    size_t limit = offers->count++ == 0 ? size : MIN(size, offers->common_size);
    while (common < limit &&
           tolower((uint8_t)word[common]) == tolower(offers->words.data[common])) {
        common++;
    }
    while (common > 0 && common < size && ((uint8_t)word[common] & 0xC0) == 0x80) {
        common--; /* not a part of a character */
    }
    offers->common_size = common;
}

static void
offer_words(struct offers *offers, const char *words)
{
    for (size_t size; (size = strcspn(words, " ")) > 0; words += size + (words[size] == ' ')) {
        offer(offers, words, size);
    }
}

/* A failed transaction answers no query. */
static void
offer_rows(struct offers *offers, struct console *console, const char *query)
{
    if (PQtransactionStatus(console->connection) == PQTRANS_INERROR) {
        return;
    }
    PGresult *rows = console__query(console, query, offers->typed);
    for (int row = 0; row < PQntuples(rows); row++) {
        offer(offers, PQgetvalue(rows, row, 0), (size_t)PQgetlength(rows, row, 0));
    }
    PQclear(rows);
}

/* The v$ views have hundreds of columns, which would hide key words and the user's own. */
static void
offer_columns(struct offers *offers, struct console *console)
{
    offer_rows(offers, console,
               COLUMN_NAMES("n.nspname !~ '^(pg_catalog|information_schema)$'"));
    if (offers->count == 0) {
        offer_rows(offers, console, COLUMN_NAMES("c.relname LIKE 'v$%'"));
    }
}

static size_t
start_of_word(const char *line, size_t end)
{
    while (end > 0 && (isalnum((uint8_t)line[end - 1]) || (uint8_t)line[end - 1] >= 0x80 ||
                       strchr("_$.\"", line[end - 1]) != NULL)) {
        end--;
    }
    return end;
}

static bool
has_word(const char *words, const char *word, size_t size)
{
    for (const char *at = words; at != NULL; at = strchr(at, ' ')) {
        at += *at == ' ';
        if (strcspn(at, " ") == size && strncasecmp(at, word, size) == 0) {
            return true;
        }
    }
    return false;
}

/* The query for the names that the word before `start` announces; NULL: it announces none. */
static const char *
names_after(const char *line, size_t start)
{
    while (start > 0 && isspace((uint8_t)line[start - 1])) {
        start--;
    }
    size_t before = start_of_word(line, start);
    for (size_t i = 0; i < ARRAY_SIZE(followers); i++) {
        if (has_word(followers[i].words, line + before, start - before)) {
            return followers[i].query;
        }
    }
    return NULL;
}

/* `line` ends at the cursor. */
static void
gather(struct offers *offers, struct console *console, const char *line)
{
    line += strspn(line, " \t");
    size_t start = start_of_word(line, strlen(line));
    const char *dot = strrchr(line + start, '.');
    const char *names = names_after(line, start);
    offers->typed = line + start;
    if (line[0] == '\\' && start == 1) {
        for (const struct command *command = console__commands; command->name; command++) {
            offer(offers, command->name, strlen(command->name));
        }
    } else if (line[0] == '\\') {
        if (line[1] == 'd') {
            offer_rows(offers, console, line[2] == 'i' ? INDEX_NAMES : TABLE_NAMES);
        }
    } else if (start == 0 || strncasecmp(line, "SET ", 4) == 0) {
        offer_words(offers, key_words); /* a query would come before SET TRANSACTION */
    } else if (strncasecmp(line, "ALTER SYSTEM ", 13) == 0 && start > 13) {
        offer_rows(offers, console, SYSTEM_NAMES);
    } else if (names != NULL) {
        offer_rows(offers, console, names);
        if (offers->count == 0 && offers->typed[0] != '\0') {
            offer_words(offers, key_words); /* as in VACUUM FULL */
        }
    } else if (dot != NULL) {
        offers->typed = dot + 1;
        offer_columns(offers, console);
    } else if (offers->typed[0] != '\0') {
        offer_words(offers, key_words);
        offer_columns(offers, console);
    }
}

static void
show_offers(const struct offers *offers)
{
    const char *word = (const char *)offers->words.data;
    putchar('\n');
    for (unsigned i = 0; i < MIN(offers->count, OFFERS_SHOWN_MAX); i++) {
        printf("%s  ", word);
        word += strlen(word) + 1;
    }
    puts(offers->count > OFFERS_SHOWN_MAX ? "..." : "");
    fflush(stdout);
}

unsigned char
console__complete(struct console *console, EditLine *editor)
{
    const LineInfo *info = el_line(editor);
    char *line = strndup(info->buffer, (size_t)(info->cursor - info->buffer));
    struct offers offers = {.words = BUF_EMPTY};
    ASSERT(line != NULL);
    gather(&offers, console, line);
    unsigned char outcome = offers.count == 0 ? CC_REFRESH_BEEP : CC_REFRESH;
    if (offers.count == 1 || offers.common_size > strlen(offers.typed)) {
        offers.words.data[offers.common_size] = '\0';
        el_deletestr(editor, (int)mbstowcs(NULL, offers.typed, 0));
        el_insertstr(editor, (const char *)offers.words.data);
        el_insertstr(editor, offers.count == 1 ? " " : "");
    } else if (offers.count > 1) {
        show_offers(&offers);
        outcome = CC_REDISPLAY;
    }
    buf_deinit(&offers.words);
    free(line);
    return outcome;
}
