/* normalize.c: see normalize.h.
 *
 * A text that is not prepared is fingerprinted at each execution, so words, numbers and signs
 * are read here, in short loops. Quotes and comments are left to parse_next_token().
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/normalize.h"
#include "base/codec.h"
#include "base/hash.h"
#include "sql/parse/parse_limits.h"

#include <strings.h>

#define FNV_PRIME UINT64_C(0x100000001b3)
#define CUT_MARK "..."
#define LIST_DEPTH_MAX 4U   /* deeper lists count with all their elements */
#define LIST_SHAPES_MAX 32U /* of one list; further shapes count each time */

enum token_kind { TOKEN_END, TOKEN_WORD, TOKEN_SIGN, TOKEN_NUMBER, TOKEN_STRING, TOKEN_PARAM };

struct lexer {
    const uint8_t *at, *end;
    const uint8_t *token; /* the newest one; it ends at `at` */
    uint64_t hash;        /* of that token, if it is a word or a sign */
    bool after_operand;   /* a minus here subtracts */
};

static inline bool
is_digit(uint8_t byte)
{
    return (uint8_t)(byte - '0') < 10;
}

static inline bool
is_letter(uint8_t byte)
{
    return (uint8_t)((byte | 0x20) - 'a') < 26 || byte == '_' || byte >= 0x80;
}

static inline uint8_t
peek(const struct lexer *lexer, size_t offset)
{
    return offset < (size_t)(lexer->end - lexer->at) ? lexer->at[offset] : 0;
}

static inline void
read_word(struct lexer *lexer)
{
    const uint8_t *at = lexer->at;
    uint64_t hash = 0;
    do {
        uint8_t byte = *at++; /* only ASCII is folded, as in names */
        hash = (hash ^ (byte < 0x80 ? byte | 0x20 : byte)) * FNV_PRIME;
    } while (at < lexer->end && (is_letter(*at) || is_digit(*at) || *at == '$'));
    lexer->at = at;
    lexer->hash = hash;
}

static inline void
read_number(struct lexer *lexer)
{
    for (lexer->at++; lexer->at < lexer->end; lexer->at++) {
        uint8_t byte = *lexer->at;
        bool in_exponent = (byte == '+' || byte == '-') && (lexer->at[-1] | 0x20) == 'e';
        if (!is_digit(byte) && byte != '.' && (byte | 0x20) != 'e' && !in_exponent) {
            break;
        }
    }
}

/* A string, a quoted name or a parameter. */
static enum token_kind
read_quoted(struct lexer *lexer)
{
    struct slice rest = slice_make(lexer->at, (size_t)(lexer->end - lexer->at));
    struct slice token = parse_next_token(&rest);
    lexer->at = rest.data;
    if (*lexer->token == '"') {
        lexer->hash = hash64(token, 0);
        return TOKEN_WORD;
    }
    return *lexer->token == '$' && token.size > 1 && is_digit(token.data[1]) ? TOKEN_PARAM
                                                                             : TOKEN_STRING;
}

static void
skip_comments(struct lexer *lexer)
{
    struct slice rest = slice_make(lexer->at, (size_t)(lexer->end - lexer->at));
    lexer->at = parse_next_token(&rest).data;
}

static inline enum token_kind
read_token(struct lexer *lexer)
{
    uint8_t first = *lexer->at, second = peek(lexer, 1);
    lexer->token = lexer->at;
    if (is_letter(first) && second != '\'') {
        read_word(lexer);
        return TOKEN_WORD;
    }
    if (is_digit(first) ||
        (is_digit(second) && (first == '.' || (first == '-' && !lexer->after_operand)))) {
        read_number(lexer);
        return TOKEN_NUMBER;
    }
    if (is_letter(first)) { /* E'..' has escapes; B, N and X are prefixes of plain strings */
        lexer->at += (first | 0x20) != 'e';
        return read_quoted(lexer);
    }
    if (first == '\'' || first == '"' || first == '$') {
        return read_quoted(lexer);
    }
    lexer->hash = *lexer->at++;
    return TOKEN_SIGN;
}

static inline enum token_kind
next_token(struct lexer *lexer)
{
    while (lexer->at < lexer->end) {
        uint8_t byte = *lexer->at;
        if (byte <= ' ') {
            lexer->at++;
        } else if (UNLIKELY((byte == '-' && peek(lexer, 1) == '-') ||
                            (byte == '/' && peek(lexer, 1) == '*'))) {
            skip_comments(lexer);
        } else {
            enum token_kind kind = read_token(lexer);
            lexer->after_operand = kind != TOKEN_SIGN || byte == ')' || byte == ']';
            return kind;
        }
    }
    return TOKEN_END;
}

static struct lexer
lexer_of(struct slice text)
{
    return (struct lexer){.at = text.data, .end = text.data + text.size};
}

static struct slice
token_of(const struct lexer *lexer)
{
    return slice_make(lexer->token, (size_t)(lexer->at - lexer->token));
}

/* The numbers of ORDER BY 1, 2 are no constants. *in_list_io: the tokens since BY are these. */
static inline bool
is_constant(const struct normalizing *statement, const struct lexer *lexer,
            enum token_kind kind, bool *in_list_io)
{
    if (kind == TOKEN_WORD) {
        *in_list_io = lexer->hash == (('b' * FNV_PRIME) ^ 'y') * FNV_PRIME;
        return false;
    }
    if (kind == TOKEN_SIGN) {
        *in_list_io = *in_list_io && *lexer->token == ',';
        return false;
    }
    return kind != TOKEN_NUMBER || !(*in_list_io || statement->is_utility);
}

/* The hash after one more token. */
static inline uint64_t
mix(uint64_t hash, uint64_t part)
{
    return ((hash << 23 | hash >> 41) ^ part) * FNV_PRIME;
}

static inline uint64_t
token_hash(const struct normalizing *statement, const struct lexer *lexer, enum token_kind kind,
           bool *in_list_io)
{
    return is_constant(statement, lexer, kind, in_list_io) ? '?'
           : kind == TOKEN_NUMBER                          ? hash64(token_of(lexer), 0)
                                                           : lexer->hash;
}

uint64_t
normalize_fingerprint(const struct normalizing *statement)
{
    struct lexer lexer = lexer_of(statement->text);
    uint64_t hash = 0;
    bool in_list = false;
    for (enum token_kind kind; (kind = next_token(&lexer)) != TOKEN_END;) {
        hash = mix(hash, token_hash(statement, &lexer, kind, &in_list));
    }
    return hash_word(hash);
}

/* ---- shapes ---- */

/* A lexer whose newest token is not hashed yet. */
struct shaper {
    struct lexer lexer;
    enum token_kind kind;
    bool in_order_list; /* for is_constant() */
};

enum shape_end { ENDS_WITH_TEXT, ENDS_BEFORE_COMMA, ENDS_AFTER_ROW };

static bool
at_sign(const struct shaper *s, uint8_t sign)
{
    return s->kind == TOKEN_SIGN && *s->lexer.token == sign;
}

static bool
at_word(const struct shaper *s, const char *word)
{
    struct slice token = token_of(&s->lexer);
    return s->kind == TOKEN_WORD && token.size == strlen(word) &&
           strncasecmp((const char *)token.data, word, token.size) == 0;
}

/* Returns the hash of the token, and goes on to the next one. */
static uint64_t
take_token(struct shaper *s, bool is_in_list)
{
    bool is_value = is_in_list && (at_word(s, "null") || at_word(s, "true") ||
                                   at_word(s, "false") || at_word(s, "default"));
    uint64_t hash = token_hash(&(struct normalizing){0}, &s->lexer, s->kind, &s->in_order_list);
    s->kind = next_token(&s->lexer);
    return is_value ? '?' : hash;
}

/* Takes the comma before another element. One behind VALUES may belong to something else. */
static bool
take_comma(struct shaper *s, enum shape_end end)
{
    if (!at_sign(s, ',')) {
        return false;
    }
    struct shaper next = *s;
    UNUSED(take_token(&next, true));
    if (end == ENDS_AFTER_ROW && !at_sign(&next, '(')) {
        return false;
    }
    *s = next;
    return true;
}

static uint64_t hash_shape(struct shaper *s, unsigned depth, enum shape_end end);

/* Returns the sum of the different shapes that the elements have. */
static uint64_t
hash_list(struct shaper *s, unsigned depth, enum shape_end end)
{
    uint64_t shapes[LIST_SHAPES_MAX], sum = 0;
    unsigned count = 0;
    do {
        uint64_t shape = hash_shape(s, depth + 1, end);
        unsigned no = 0;
        while (no < count && shapes[no] != shape) {
            no++;
        }
        sum += no == count ? shape : 0;
        if (no == count && count < LIST_SHAPES_MAX) {
            shapes[count++] = shape;
        }
    } while (take_comma(s, end));
    return sum;
}

/* `depth`: how many lists lie around the tokens. */
static uint64_t
hash_shape(struct shaper *s, unsigned depth, enum shape_end end)
{
    uint64_t hash = 0;
    size_t open_count = 0;
    bool after_list_word = false;
    while (s->kind != TOKEN_END) {
        bool opens = at_sign(s, '(') || at_sign(s, '[');
        bool closes = at_sign(s, ')') || at_sign(s, ']');
        if (end == ENDS_BEFORE_COMMA && open_count == 0 && (closes || at_sign(s, ','))) {
            break;
        }
        bool opens_list = opens && after_list_word, is_values = at_word(s, "values");
        after_list_word = at_word(s, "in") || at_word(s, "array");
        open_count += opens;
        open_count -= closes && open_count > 0;
        hash = mix(hash, take_token(s, depth > 0));
        if (depth < LIST_DEPTH_MAX && (opens_list || (is_values && at_sign(s, '(')))) {
            hash =
                mix(hash, hash_list(s, depth, is_values ? ENDS_AFTER_ROW : ENDS_BEFORE_COMMA));
        }
        if (end == ENDS_AFTER_ROW && open_count == 0) {
            break;
        }
    }
    return hash_word(hash);
}

uint64_t
normalize_shape(struct slice text)
{
    struct shaper s = {.lexer = lexer_of(text)};
    s.kind = next_token(&s.lexer);
    return hash_shape(&s, 0, ENDS_WITH_TEXT);
}

/* ---- texts ---- */

/* A text that is too long is cut between two characters. */
static void
end_text(struct buf *out, size_t start, size_t size_max)
{
    if (out->size - start >= size_max) {
        out->size = start + size_max - sizeof(CUT_MARK);
        while (out->size > start && (out->data[out->size] & 0xc0) == 0x80) {
            out->size--;
        }
        buf_append_text(out, CUT_MARK);
    }
    buf_u8(out, 0);
}

void
normalize_text(const struct normalizing *statement, size_t size_max, struct buf *out)
{
    struct lexer lexer = lexer_of(statement->text);
    const uint8_t *last_end = NULL;
    size_t start = out->size;
    unsigned param_no = statement->param_count;
    bool in_list = false;
    for (enum token_kind kind;
         out->size - start < size_max && (kind = next_token(&lexer)) != TOKEN_END;
         last_end = lexer.at) {
        struct slice token = token_of(&lexer);
        buf_append_text(out, last_end != NULL && last_end != lexer.token ? " " : "");
        if (!is_constant(statement, &lexer, kind, &in_list) || kind == TOKEN_PARAM) {
            buf_append(out, token.data, MIN(token.size, size_max));
        } else if (statement->is_utility) {
            buf_append_text(out, "'...'");
        } else {
            buf_printf(out, "$%u", ++param_no);
        }
    }
    end_text(out, start, size_max);
}

void
normalize_plan(struct slice plan, size_t size_max, struct buf *out)
{
    struct lexer lexer = lexer_of(plan);
    const uint8_t *last_end = lexer.at;
    size_t start = out->size;
    bool in_detail = false; /* "Filter: ..": numbers elsewhere are costs and row counts */
    for (enum token_kind kind;
         out->size - start < size_max && (kind = next_token(&lexer)) != TOKEN_END;
         last_end = lexer.at) {
        for (; last_end < lexer.token && *last_end <= ' '; last_end++) {
            buf_u8(out, *last_end);
            in_detail = in_detail && *last_end != '\n';
        }
        struct slice token = token_of(&lexer);
        if (kind == TOKEN_STRING || (kind == TOKEN_NUMBER && in_detail)) {
            token = slice_from_text("?");
        }
        buf_append(out, token.data, MIN(token.size, size_max));
        in_detail = in_detail || (kind == TOKEN_SIGN && *lexer.token == ':');
    }
    end_text(out, start, size_max);
}
