/* complete.c: what Tab offers: backslash commands, key words, and the names in the catalogs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "cli/console/console_internal.h"

#include <ctype.h>
#include <stdlib.h>

#define OFFERS_SHOWN_MAX 100

static const char key_words[] =
    "ALTER ANALYZE AND BEGIN BETWEEN CASCADE CHECKPOINT COLUMN COMMIT CONFLICT CONSTRAINT COPY "
    "CREATE DEFAULT DELETE DISTINCT DROP EXISTS EXPLAIN FOREIGN FROM FUNCTION GRANT GROUP "
    "HAVING "
    "INDEX INSERT INTO ISOLATION JOIN LIMIT MATERIALIZED MERGE NULL OFFSET ORDER PRIMARY "
    "REFERENCES RESET RETURNING REVOKE ROLE ROLLBACK SAVEPOINT SCHEMA SELECT SEQUENCE SET SHOW "
    "SYSTEM TABLE TRANSACTION TRUNCATE UNION UNIQUE UPDATE VACUUM VALUES VIEW WHERE WITH";
static const char words_before_relation[] =
    "ANALYZE COPY FROM INDEX INTO JOIN REFERENCES SEQUENCE TABLE TRUNCATE UPDATE VACUUM VIEW";

/* In both queries $1 is what was typed of the word. */
static const char relation_names[] =
    "SELECT name FROM (SELECT CASE WHEN strpos($1, '.') > 0 OR NOT pg_table_is_visible(c.oid)"
    " THEN pg_catalog.quote_ident(n.nspname) || '.' ELSE '' END"
    " || CASE WHEN c.relname LIKE 'v$%' THEN c.relname::text ELSE "
    "pg_catalog.quote_ident(c.relname) END"
    " AS name FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace"
    " WHERE ($1 <> '' OR n.nspname !~ '^(pg_catalog|information_schema)$')"
    " AND c.relkind <> 'i') r WHERE strpos(lower(name), lower($1)) = 1 ORDER BY 1";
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

/* Does the word before `start` announce the name of a relation? */
static bool
follows_relation_word(const char *line, size_t start)
{
    while (start > 0 && isspace((uint8_t)line[start - 1])) {
        start--;
    }
    size_t before = start_of_word(line, start), size = start - before;
    for (const char *at = words_before_relation; at != NULL; at = strchr(at, ' ')) {
        at += *at == ' ';
        if (strcspn(at, " ") == size && strncasecmp(at, line + before, size) == 0) {
            return true;
        }
    }
    return false;
}

/* `line` ends at the cursor. */
static void
gather(struct offers *offers, struct console *console, const char *line)
{
    line += strspn(line, " \t");
    size_t start = start_of_word(line, strlen(line));
    const char *dot = strrchr(line + start, '.');
    offers->typed = line + start;
    if (line[0] == '\\' && start == 1) {
        for (const struct command *command = console__commands; command->name; command++) {
            offer(offers, command->name, strlen(command->name));
        }
    } else if (line[0] == '\\') {
        if (line[1] == 'd') {
            offer_rows(offers, console, relation_names);
        }
    } else if (start == 0 || strncasecmp(line, "SET ", 4) == 0) {
        offer_words(offers, key_words); /* a query would come before SET TRANSACTION */
    } else if (follows_relation_word(line, start)) {
        offer_rows(offers, console, relation_names);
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
