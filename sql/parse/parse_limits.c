/* parse_limits.c: see parse_limits.h.
 *
 * A lexer just good enough to skip strings, quoted names and comments as PostgreSQL's does. It
 * keeps a level for the statement and for each open parenthesis, bracket or CASE:
 *
 *   height of an item    (up to a comma, AND, OR)    operators + its tallest inner level
 *   height of a branch   (up to a UNION)              joins + its tallest item
 *   height of a level                                 1 + set operations + its tallest branch
 *
 * AND, OR, WHEN and commas make flat lists in the grammar. Operators, joins and UNIONs lean to
 * the left, so they also add to what was closed before them: (1+1+1)+1+1 has four operators on
 * one path.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/parse_limits.h"

#include "base/errors.h"
#include "base/wait.h"
#include <strings.h>

#define SHOWN_TOKEN_BYTES_MAX ((size_t)256)
#define TOKEN_STEPS 4
#define SELECT_WEIGHT 8U
#define EXCEPT_WEIGHT 2     /* also of INTERSECT */
#define UNIONS_PER_LEVEL 8U /* their stack frames are small, and the planner balances them */
#define RESCANNED_BYTES_MAX ((size_t)4 << 20)

enum byte_class {
    BYTE_OTHER,
    BYTE_SPACE,
    BYTE_WORD, /* letters, digits, _, above ASCII */
    BYTE_OPEN,
    BYTE_CLOSE,
    BYTE_COMMA,
    BYTE_SEMICOLON,
    BYTE_QUOTE,
    BYTE_DOUBLE_QUOTE,
    BYTE_DOLLAR,
    BYTE_OPERATOR,
    BYTE_COLON,
};

struct level {
    unsigned operators; /* until AND, OR or a comma */
    unsigned joins;     /* until UNION */
    unsigned weight;    /* of SELECT and the set operations */
    unsigned unions;
    unsigned tallest_inner, tallest_item, tallest_branch; /* heights of what has ended */
    unsigned betweens;                                    /* whose AND is still to come */
    bool is_case;
};

struct limits_scan {
    const uint8_t *at, *end;
    struct diag *diag;
    unsigned level_no;
    size_t rescanned_bytes; /* see skip_block_comment() */
    bool after_dot;         /* a word here is a name */
    struct level levels[PARSE_DEPTH_MAX + 1];
};

static enum byte_class
classify(uint8_t byte)
{
    if ((byte >= 'a' && byte <= 'z') || (byte >= 'A' && byte <= 'Z') || byte >= 0x80 ||
        byte == '_' || (byte >= '0' && byte <= '9')) {
        return BYTE_WORD;
    }
    switch (byte) {
    case ' ':
    case '\t':
    case '\n':
    case '\r':
    case '\f':
        return BYTE_SPACE;
    case '(':
    case '[':
        return BYTE_OPEN;
    case ')':
    case ']':
        return BYTE_CLOSE;
    case ',':
        return BYTE_COMMA;
    case ';':
        return BYTE_SEMICOLON;
    case '\'':
        return BYTE_QUOTE;
    case '"':
        return BYTE_DOUBLE_QUOTE;
    case '$':
        return BYTE_DOLLAR;
    case ':':
        return BYTE_COLON;
    case '+':
    case '-':
    case '*':
    case '/':
    case '<':
    case '>':
    case '=':
    case '~':
    case '!':
    case '@':
    case '#':
    case '%':
    case '^':
    case '&':
    case '|':
    case '`':
    case '?':
        return BYTE_OPERATOR;
    default:
        return BYTE_OTHER;
    }
}

static enum status
too_deep(struct limits_scan *scan)
{
    (void)diag_fail(scan->diag, STATUS_LIMIT, SQLSTATE_STATEMENT_TOO_COMPLEX,
                    "stack depth limit exceeded");
    diag_hint(scan->diag,
              "Expressions and queries may nest up to %d levels deep; write a long chain of "
              "operators or set operations as several statements.",
              PARSE_DEPTH_MAX);
    return STATUS_LIMIT;
}

static void
end_item(struct level *level)
{
    level->tallest_item = MAX(level->tallest_item, level->operators + level->tallest_inner);
    level->operators = level->tallest_inner = level->betweens = 0;
}

static void
end_branch(struct level *level)
{
    end_item(level);
    level->tallest_branch = MAX(level->tallest_branch, level->joins + level->tallest_item);
    level->joins = level->tallest_item = 0;
}

static enum status
open_level(struct limits_scan *scan, bool is_case)
{
    if (scan->level_no == PARSE_DEPTH_MAX) {
        return too_deep(scan);
    }
    scan->levels[++scan->level_no] = (struct level){.is_case = is_case};
    return STATUS_OK;
}

static void
leave_level(struct limits_scan *scan)
{
    struct level *inner = &scan->levels[scan->level_no--], *outer = inner - 1;
    end_branch(inner);
    outer->tallest_inner = MAX(outer->tallest_inner, 1 + inner->weight + inner->tallest_branch);
}

/* A CASE that is open at `)`, `]` or UNION was a label, or the grammar will complain. */
static struct level *
leave_cases(struct limits_scan *scan)
{
    while (scan->level_no > 0 && scan->levels[scan->level_no].is_case) {
        leave_level(scan);
    }
    return &scan->levels[scan->level_no];
}

static void
close_bracket(struct limits_scan *scan)
{
    if (leave_cases(scan) != scan->levels) {
        leave_level(scan);
    }
}

static enum status
end_statement(struct limits_scan *scan)
{
    struct level *top = &scan->levels[0];
    while (scan->level_no > 0) {
        leave_level(scan);
    }
    end_branch(top);
    unsigned height = top->weight + top->tallest_branch;
    *top = (struct level){0};
    return height > PARSE_DEPTH_MAX ? too_deep(scan) : STATUS_OK;
}

/* ---- words ---- */
enum word_effect {
    WORD_OPERATOR,
    WORD_BETWEEN,
    WORD_AND,
    WORD_OR,
    WORD_CASE,
    WORD_END,
    WORD_SELECT,
    WORD_UNION,
    WORD_EXCEPT,
    WORD_JOIN,
};

static const struct word {
    const char *name;
    enum word_effect effect;
} words[] = {
    {"and", WORD_AND},           {"or", WORD_OR},
    {"case", WORD_CASE},         {"end", WORD_END},
    {"select", WORD_SELECT},     {"values", WORD_SELECT},
    {"table", WORD_SELECT},      {"union", WORD_UNION},
    {"intersect", WORD_EXCEPT},  {"except", WORD_EXCEPT},
    {"join", WORD_JOIN},         {"not", WORD_OPERATOR},
    {"is", WORD_OPERATOR},       {"isnull", WORD_OPERATOR},
    {"notnull", WORD_OPERATOR},  {"in", WORD_OPERATOR},
    {"like", WORD_OPERATOR},     {"ilike", WORD_OPERATOR},
    {"similar", WORD_OPERATOR},  {"between", WORD_BETWEEN},
    {"collate", WORD_OPERATOR},  {"at", WORD_OPERATOR},
    {"operator", WORD_OPERATOR}, {"overlaps", WORD_OPERATOR},
    {"explain", WORD_OPERATOR},  {"when", WORD_OR},
};

static enum status
apply_word(struct limits_scan *scan, enum word_effect effect)
{
    struct level *level = &scan->levels[scan->level_no];
    switch (effect) {
    case WORD_OPERATOR:
        level->operators++;
        return STATUS_OK;
    case WORD_BETWEEN:
        level->betweens++;
        level->operators++;
        return STATUS_OK;
    case WORD_AND:
        if (level->betweens > 0) { /* x BETWEEN 1 AND NOT x BETWEEN 1 AND NOT .. nests */
            level->betweens--;
            return STATUS_OK;
        }
        /* fall through */
    case WORD_OR:
        end_item(level);
        return STATUS_OK;
    case WORD_CASE:
        return open_level(scan, true);
    case WORD_END:
        if (level->is_case) {
            leave_level(scan);
        }
        return STATUS_OK;
    case WORD_SELECT:
        level->weight = MAX(level->weight, SELECT_WEIGHT); /* once for all branches */
        return STATUS_OK;
    case WORD_UNION:
    case WORD_EXCEPT:
        level = leave_cases(scan);
        end_branch(level);
        level->weight +=
            effect == WORD_EXCEPT ? EXCEPT_WEIGHT : ++level->unions % UNIONS_PER_LEVEL == 0;
        return STATUS_OK;
    case WORD_JOIN: /* a JOIN b ON x AND y JOIN c ..: AND does not end it */
        level->joins++;
        return STATUS_OK;
    }
    return STATUS_OK;
}

static enum status
count_word(struct limits_scan *scan, const uint8_t *word, size_t size)
{
    if (scan->after_dot || size < 2 || size > 9) {
        return STATUS_OK;
    }
    for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
        if ((words[i].name[0] | 32) != (word[0] | 32) || strlen(words[i].name) != size ||
            strncasecmp(words[i].name, (const char *)word, size) != 0) {
            continue;
        }
        return apply_word(scan, words[i].effect);
    }
    return STATUS_OK;
}

/* ---- what is skipped ---- */
static void
skip_quoted(struct limits_scan *scan, uint8_t quote, bool has_escapes)
{
    const uint8_t *at = scan->at + 1;
    while (at < scan->end) {
        if (has_escapes && *at == '\\') {
            at += at + 1 < scan->end ? 2 : 1;
        } else if (*at == quote) {
            if (at + 1 < scan->end && at[1] == quote) {
                at += 2;
                continue;
            }
            scan->at = at + 1;
            return;
        } else {
            at++;
        }
    }
    scan->at = scan->end;
}

/* $1, $$..$$ or $tag$..$tag$. */
static void
skip_dollar(struct limits_scan *scan)
{
    const uint8_t *tag = scan->at++;
    const uint8_t *at = scan->at;
    if (at < scan->end && *at >= '0' && *at <= '9') {
        while (scan->at < scan->end && *scan->at >= '0' && *scan->at <= '9') {
            scan->at++;
        }
        return;
    }
    while (at < scan->end && classify(*at) == BYTE_WORD) {
        at++;
    }
    if (at == scan->end || *at != '$') {
        return;
    }
    size_t tag_size = (size_t)(at - tag) + 1;
    const uint8_t *close = memmem(at + 1, (size_t)(scan->end - at - 1), tag, tag_size);
    scan->at = close == NULL ? scan->end : close + tag_size;
}

static void
skip_line_comment(struct limits_scan *scan)
{
    while (scan->at < scan->end && *scan->at != '\n' && *scan->at != '\r') {
        scan->at++;
    }
}

/* At the start of each comment, also of a nested one, the grammar's lexer reads on through all
 * operator characters and then goes back. A long run of such starts would take quadratic
 * time. */
static enum status
skip_block_comment(struct limits_scan *scan)
{
    unsigned open_count = 0;
    while (scan->at + 1 < scan->end) {
        if (scan->at[0] == '/' && scan->at[1] == '*') {
            open_count++;
            scan->at += 2;
            for (const uint8_t *at = scan->at; at < scan->end && classify(*at) == BYTE_OPERATOR;
                 at++) {
                scan->rescanned_bytes++;
            }
            if (scan->rescanned_bytes > RESCANNED_BYTES_MAX) {
                return too_deep(scan);
            }
        } else if (scan->at[0] == '*' && scan->at[1] == '/') {
            scan->at += 2;
            if (--open_count == 0) {
                return STATUS_OK;
            }
        } else {
            scan->at++;
        }
    }
    scan->at = scan->end;
    return STATUS_OK;
}

static bool
starts_with(const struct limits_scan *scan, char first, char second)
{
    return scan->end - scan->at >= 2 && scan->at[0] == (uint8_t)first &&
           scan->at[1] == (uint8_t)second;
}

/* A run of operator bytes is one token for the grammar, or several prefix operators: each byte
 * counts, but for the second of <=, >=, <>, ||, ::, !~ and the like only by being cheap. */
static enum status
read_operator(struct limits_scan *scan)
{
    if (starts_with(scan, '-', '-')) {
        skip_line_comment(scan);
        return STATUS_OK;
    }
    if (starts_with(scan, '/', '*')) {
        return skip_block_comment(scan);
    }
    scan->after_dot = false;
    bool is_long = false; /* a run counts once and each + or - in it, which may stand alone */
    while (scan->at < scan->end && classify(*scan->at) == BYTE_OPERATOR &&
           !starts_with(scan, '-', '-') && !starts_with(scan, '/', '*')) {
        if (!is_long || *scan->at == '+' || *scan->at == '-') {
            scan->levels[scan->level_no].operators++;
        }
        is_long = true;
        scan->at++;
    }
    return STATUS_OK;
}

/* E'..' goes on, with its escapes, in a quoted part on a later line. (On the same line that
 * part is a syntax error.) */
static void
skip_escape_string(struct limits_scan *scan)
{
    const uint8_t *string_end = scan->at;
    while (scan->at < scan->end) {
        if (*scan->at == '\'') {
            skip_quoted(scan, '\'', true);
            string_end = scan->at;
        } else if (starts_with(scan, '-', '-')) {
            skip_line_comment(scan);
        } else if (classify(*scan->at) == BYTE_SPACE) {
            scan->at++;
        } else {
            break;
        }
    }
    scan->at = string_end;
}

static enum status
read_word(struct limits_scan *scan)
{
    const uint8_t *word = scan->at;
    while (scan->at < scan->end &&
           (classify(*scan->at) == BYTE_WORD || *scan->at == '$')) { /* a$b is a name */
        scan->at++;
    }
    size_t size = (size_t)(scan->at - word);
    if (scan->at < scan->end && *scan->at == '\'' && size == 1 && (*word | 32) == 'e') {
        skip_escape_string(scan);
        return STATUS_OK;
    }
    if (scan->at < scan->end && *scan->at == '.' && *word >= '0' && *word <= '9') {
        scan->at++; /* the dot of "1. END" is part of the number */
    }
    return count_word(scan, word, size);
}

static enum status
read_token(struct limits_scan *scan)
{
    enum byte_class class = classify(*scan->at);
    if (class == BYTE_WORD) {
        enum status status = read_word(scan);
        scan->after_dot = false;
        return status;
    }
    if (class != BYTE_SPACE && class != BYTE_OPERATOR) { /* which may begin a comment */
        scan->after_dot = *scan->at == '.';
    }
    switch (class) {
    case BYTE_OPEN:
        scan->at++;
        return open_level(scan, false);
    case BYTE_CLOSE:
        close_bracket(scan);
        break;
    case BYTE_COMMA:
        end_item(&scan->levels[scan->level_no]);
        break;
    case BYTE_SEMICOLON:
        if (scan->level_no == 0) { /* inside parentheses: CREATE RULE, or an error */
            TRY(end_statement(scan));
        }
        break;
    case BYTE_QUOTE:
        skip_quoted(scan, '\'', false);
        return STATUS_OK;
    case BYTE_DOUBLE_QUOTE:
        skip_quoted(scan, '"', false);
        return STATUS_OK;
    case BYTE_DOLLAR:
        skip_dollar(scan);
        return STATUS_OK;
    case BYTE_COLON:
        scan->at++;
        scan->levels[scan->level_no].operators += !starts_with(scan, ':', ':');
        return STATUS_OK;
    case BYTE_OPERATOR:
        return read_operator(scan);
    case BYTE_WORD:
    case BYTE_SPACE:
    case BYTE_OTHER:
        break;
    }
    scan->at++;
    return STATUS_OK;
}

/* ---- encoding ---- */

/* Bytes of the UTF-8 character at `at`; 0: it is none. */
static size_t
character_size(const uint8_t *at, size_t left)
{
    if (at[0] < 0x80) {
        return 1;
    }
    size_t size = at[0] >= 0xf0 ? 4 : at[0] >= 0xe0 ? 3 : 2;
    if (at[0] < 0xc2 || at[0] > 0xf4 || size > left) {
        return 0;
    }
    for (size_t i = 1; i < size; i++) {
        if ((at[i] & 0xc0) != 0x80) {
            return 0;
        }
    }
    bool is_overlong = (at[0] == 0xe0 && at[1] < 0xa0) || (at[0] == 0xf0 && at[1] < 0x90);
    bool is_surrogate = at[0] == 0xed && at[1] >= 0xa0;
    bool is_beyond = at[0] == 0xf4 && at[1] >= 0x90;
    return is_overlong || is_surrogate || is_beyond ? 0 : size;
}

static enum status
bad_encoding(const uint8_t *at, size_t left, struct diag *diag)
{
    size_t wanted = at[0] >= 0xf8   ? 1
                    : at[0] >= 0xf0 ? 4
                    : at[0] >= 0xe0 ? 3
                    : at[0] >= 0xc0 ? 2
                                    : 1;
    char bytes[32] = "";
    size_t used = 0;
    for (size_t i = 0; i < MIN(wanted, left); i++) {
        static const char digits[] = "0123456789abcdef";
        memcpy(bytes + used, i == 0 ? "0x" : " 0x", i == 0 ? 2 : 3);
        used += i == 0 ? 2 : 3;
        bytes[used++] = digits[at[i] >> 4];
        bytes[used++] = digits[at[i] & 15];
    }
    bytes[used] = '\0';
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_CHARACTER_NOT_IN_REPERTOIRE,
                     "invalid byte sequence for encoding \"UTF8\": %s", bytes);
}

static enum status
check_encoding(struct slice text, struct diag *diag)
{
    const uint8_t *at = text.data, *end = text.data + text.size;
    while (at < end) {
        uint64_t word;
        if (end - at >= 8 && (memcpy(&word, at, 8), (word & 0x8080808080808080) == 0)) {
            if (memchr(at, 0, 8) == NULL) {
                at += 8;
                continue;
            }
        }
        size_t size = *at == 0 ? 0 : character_size(at, (size_t)(end - at));
        if (size == 0) {
            return bad_encoding(at, (size_t)(end - at), diag);
        }
        at += size;
    }
    return STATUS_OK;
}

/* ---- a text ---- */

/* Levels are cleared as they open. */
static void
scan_init(struct limits_scan *scan, struct slice text, struct diag *diag)
{
    memset(scan, 0, offsetof(struct limits_scan, levels) + sizeof(scan->levels[0]));
    scan->at = text.data;
    scan->end = text.data + text.size;
    scan->diag = diag;
}

/* White space or a comment. */
static bool
is_at_blank(const struct limits_scan *scan)
{
    return classify(*scan->at) == BYTE_SPACE || starts_with(scan, '-', '-') ||
           starts_with(scan, '/', '*');
}

enum status
parse_limits_check(struct slice text, size_t *token_count_out, struct diag *diag)
{
    TRY(check_encoding(text, diag));
    struct limits_scan scan;
    scan_init(&scan, text, diag);
    size_t token_count = 0;
    while (scan.at < scan.end) {
        token_count += classify(*scan.at) != BYTE_SPACE;
        TRY(read_token(&scan));
        TRY(waiter_progress(TOKEN_STEPS, diag));
    }
    if (token_count_out != NULL) {
        *token_count_out = token_count;
    }
    return end_statement(&scan);
}

struct slice
parse_next_token(struct slice *text_io)
{
    struct limits_scan scan;
    const uint8_t *token;
    bool is_blank;
    scan_init(&scan, *text_io, NULL);
    do {
        token = scan.at;
        is_blank = token < scan.end && is_at_blank(&scan);
        if (token < scan.end && read_token(&scan) != STATUS_OK) {
            token = scan.at = scan.end;
        }
    } while (is_blank);
    *text_io = slice_make(scan.at, (size_t)(scan.end - scan.at));
    return slice_make(token, (size_t)(scan.at - token));
}

void
parse_redact(struct slice text, size_t size_max, struct buf *text_out)
{
    struct limits_scan scan;
    struct diag unused = {0};
    bool after_blank = false;
    scan_init(&scan, text, &unused);
    while (scan.at < scan.end && text_out->size < size_max) {
        const uint8_t *token = scan.at;
        bool is_blank = is_at_blank(&scan);
        if (read_token(&scan) != STATUS_OK) {
            return;
        }
        if (!is_blank) {
            bool is_string = scan.at[-1] == '\'' || (*token == '$' && scan.at[-1] == '$');
            struct slice shown =
                is_string
                    ? slice_from_text("'...'")
                    : slice_make(token, MIN((size_t)(scan.at - token), SHOWN_TOKEN_BYTES_MAX));
            buf_append_text(text_out, after_blank && text_out->size > 0 ? " " : "");
            buf_append(text_out, shown.data, shown.size);
        }
        after_blank = is_blank;
    }
}

/* Of the text between two parts of a string. */
static void
blank_comments(const uint8_t *at, const uint8_t *end, char *copy_at)
{
    for (bool is_comment = false; at < end; at++, copy_at++) {
        is_comment = *at == '-' || (is_comment && *at != '\n' && *at != '\r');
        if (is_comment) {
            *copy_at = ' ';
        }
    }
}

/* Skips white space and comments that begin with --. */
static void
skip_line_blanks(struct limits_scan *scan)
{
    while (scan->at < scan->end &&
           (classify(*scan->at) == BYTE_SPACE || starts_with(scan, '-', '-'))) {
        if (*scan->at == '-') {
            skip_line_comment(scan);
        } else {
            scan->at++;
        }
    }
}

bool
parse_blank_comments_in_strings(struct slice text, char *copy)
{
    struct limits_scan scan;
    struct diag unused = {0};
    scan_init(&scan, text, &unused);
    for (struct slice rest = text, token; (token = parse_next_token(&rest)).size > 0;) {
        const bool has_escapes = token.size > 1 && (token.data[0] | 0x20) == 'e';
        scan.at = token.data + has_escapes;
        while (scan.at < scan.end && *scan.at == '\'') {
            skip_quoted(&scan, '\'', has_escapes);
            const uint8_t *gap = scan.at;
            rest = slice_make(gap, (size_t)(scan.end - gap));
            skip_line_blanks(&scan);
            if (scan.at < scan.end && *scan.at == '\'') {
                blank_comments(gap, scan.at, copy + (gap - text.data));
            }
        }
    }
    return memcmp(copy, text.data, text.size) != 0;
}
