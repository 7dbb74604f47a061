/* tokens.c: see tokens.h. A bracket expression and a quantifier with its bounds are one token
 * each.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/regex/tokens.h"
#include "base/wait.h"

#define BOUND_MAX 255U
#define MEMBER_STEPS 256U /* of a class or a range between brackets */
#define ESCAPED_CODE_MAX 0x7ffffffeU
#define BAD_ESCAPE "invalid escape \\ sequence"
#define BAD_QUANTIFIER "quantifier operand invalid"
#define BAD_BOUNDS "invalid repetition count(s)"
#define BAD_RANGE "invalid character range"
#define OPEN_BRACKET "brackets [] not balanced"

static bool
at_end(const struct tokens *in)
{
    return in->at == in->source.size;
}

static uint32_t
peek(const struct tokens *in)
{
    size_t at = in->at;
    return at_end(in) ? 0 : next_code(in->source, &at);
}

static uint32_t
take(struct tokens *in)
{
    return next_code(in->source, &in->at);
}

static bool
sees(const struct tokens *in, const char *text)
{
    size_t size = strlen(text);
    return in->source.size - in->at >= size &&
           memcmp(in->source.data + in->at, text, size) == 0;
}

static bool
skips(struct tokens *in, const char *text)
{
    bool is_there = sees(in, text);
    in->at += is_there ? strlen(text) : 0;
    return is_there;
}

static bool
is_advanced(const struct tokens *in)
{
    return in->options.syntax == REGEX_ADVANCED;
}

static void
skip_past(struct tokens *in, uint32_t last)
{
    while (!at_end(in) && take(in) != last) {
    }
}

static void
skip_blanks(struct tokens *in)
{
    while (in->options.extended && is_classified(peek(in), in->options.ascii_only) &&
           (unicode_is(UNICODE_SPACE, peek(in)) || peek(in) == '#')) {
        if (take(in) == '#') {
            skip_past(in, '\n');
        }
    }
}

/* Returns how many digits there were. */
static unsigned
take_digits(struct tokens *in, unsigned base, unsigned count_max, uint32_t *value_out)
{
    unsigned count = 0;
    for (*value_out = 0; count < count_max && unicode_is(UNICODE_XDIGIT, peek(in)); count++) {
        uint32_t c = peek(in), digit = c <= '9' ? c - '0' : (c | 0x20) - 'a' + 10;
        if (digit >= base) {
            break;
        }
        *value_out = *value_out * base + digit;
        in->at++;
    }
    return count;
}

/* ---- escapes of advanced expressions ---- */

/* What an escape or a member of a bracket expression stands for. */
struct element {
    enum {
        ELEMENT_CODE,
        ELEMENT_EQUIVALENT, /* [=a=]: a character that cannot bound a range */
        ELEMENT_CLASS,
        ELEMENT_OTHER_CLASS,
        ELEMENT_CONSTRAINT,
        ELEMENT_REFERENCE,
    } kind;
    uint32_t value;
};

/* A single digit, or the number of a group that has begun, refers back. Others are octal. */
static enum status
take_number_escape(struct tokens *in, struct element *out)
{
    size_t begin = in->at;
    bool may_refer = peek(in) != '0';
    unsigned count = take_digits(in, 10, BOUND_MAX, &out->value);
    if (may_refer && (count == 1 || out->value - 1 < in->pattern->group_count)) {
        out->kind = ELEMENT_REFERENCE;
        return STATUS_OK;
    }
    in->at = begin;
    if (take_digits(in, 8, peek(in) < '4' ? 3 : 2, &out->value) == 0) {
        return syntax__fail(in->diag, BAD_ESCAPE);
    }
    return STATUS_OK;
}

/* Stands behind the backslash. */
static enum status
take_escape(struct tokens *in, struct element *out)
{
    static const struct {
        char letter;
        struct element element;
    } letters[] = {
        {'a', {ELEMENT_CODE, '\a'}},
        {'b', {ELEMENT_CODE, '\b'}},
        {'B', {ELEMENT_CODE, '\\'}},
        {'e', {ELEMENT_CODE, 033}},
        {'f', {ELEMENT_CODE, '\f'}},
        {'n', {ELEMENT_CODE, '\n'}},
        {'r', {ELEMENT_CODE, '\r'}},
        {'t', {ELEMENT_CODE, '\t'}},
        {'v', {ELEMENT_CODE, '\v'}},
        {'d', {ELEMENT_CLASS, UNICODE_DIGIT}},
        {'D', {ELEMENT_OTHER_CLASS, UNICODE_DIGIT}},
        {'s', {ELEMENT_CLASS, UNICODE_SPACE}},
        {'S', {ELEMENT_OTHER_CLASS, UNICODE_SPACE}},
        {'w', {ELEMENT_CLASS, UNICODE_WORD}},
        {'W', {ELEMENT_OTHER_CLASS, UNICODE_WORD}},
        {'A', {ELEMENT_CONSTRAINT, AT_TEXT_BEGIN}},
        {'Z', {ELEMENT_CONSTRAINT, AT_TEXT_END}},
        {'m', {ELEMENT_CONSTRAINT, AT_WORD_BEGIN}},
        {'M', {ELEMENT_CONSTRAINT, AT_WORD_END}},
        {'y', {ELEMENT_CONSTRAINT, AT_WORD_EDGE}},
        {'Y', {ELEMENT_CONSTRAINT, AT_NO_WORD_EDGE}},
    };
    *out = (struct element){ELEMENT_CODE, 0};
    TRY(at_end(in) ? syntax__fail(in->diag, BAD_ESCAPE) : STATUS_OK);
    if (unicode_is(UNICODE_DIGIT, peek(in))) {
        return take_number_escape(in, out);
    }
    uint32_t c = out->value = take(in);
    for (size_t i = 0; i < ARRAY_SIZE(letters); i++) {
        if (c == (uint32_t)letters[i].letter) {
            *out = letters[i].element;
            return STATUS_OK;
        }
    }
    bool is_good = c >= ASCII_END || !unicode_is(UNICODE_ALPHA, c);
    if (c == 'c' && !at_end(in)) {
        out->value = take(in) & 0x1f;
        is_good = true;
    } else if (c == 'u' || c == 'U' || c == 'x') {
        unsigned wanted = c == 'u' ? 4 : c == 'U' ? 8 : 1;
        is_good = take_digits(in, 16, c == 'x' ? BOUND_MAX : wanted, &out->value) >= wanted &&
                  out->value <= ESCAPED_CODE_MAX;
    }
    return is_good ? STATUS_OK : syntax__fail(in->diag, BAD_ESCAPE);
}

/* ---- sets ---- */

static void
add_element(struct tokens *in, struct element element)
{
    if (element.kind == ELEMENT_CLASS || element.kind == ELEMENT_OTHER_CLASS) {
        char_set__add_class(&in->builder, (enum unicode_class)element.value,
                            element.kind == ELEMENT_OTHER_CLASS);
    } else {
        char_set__add(&in->builder, element.value);
    }
}

static enum status
give_set(struct tokens *in, bool negated)
{
    if (negated && in->options.dot_excludes_newline) {
        char_set__add(&in->builder, '\n');
    }
    in->now.kind = TOKEN_SET;
    in->now.set = char_set__finish(in->pattern, &in->builder, negated);
    return STATUS_OK;
}

static enum status
give_literal(struct tokens *in, uint32_t code)
{
    in->now.kind = TOKEN_SET;
    in->now.set = code < ASCII_END ? in->literals[code] : NULL;
    if (in->now.set == NULL) {
        char_set__add(&in->builder, code);
        in->now.set = char_set__finish(in->pattern, &in->builder, false);
    }
    if (code < ASCII_END) {
        in->literals[code] = in->now.set;
    }
    return STATUS_OK;
}

static enum status
find_class(struct tokens *in, struct slice name, struct element *out)
{
    static const char *const names[UNICODE_CLASS_COUNT] = {
        [UNICODE_ALNUM] = "alnum", [UNICODE_ALPHA] = "alpha",  [UNICODE_ASCII] = "ascii",
        [UNICODE_BLANK] = "blank", [UNICODE_CNTRL] = "cntrl",  [UNICODE_DIGIT] = "digit",
        [UNICODE_GRAPH] = "graph", [UNICODE_LOWER] = "lower",  [UNICODE_PRINT] = "print",
        [UNICODE_PUNCT] = "punct", [UNICODE_SPACE] = "space",  [UNICODE_UPPER] = "upper",
        [UNICODE_WORD] = "word",   [UNICODE_XDIGIT] = "xdigit"};
    for (uint32_t i = 0; i < ARRAY_SIZE(names); i++) {
        if (slice_equal(name, slice_from_text(names[i]))) {
            *out = (struct element){ELEMENT_CLASS, i};
            return STATUS_OK;
        }
    }
    return syntax__fail(in->diag, "invalid character class");
}

/* [:alpha:], [.a.] or [=a=]; stands behind the inner bracket. */
static enum status
take_named_element(struct tokens *in, struct element *out)
{
    const char closing[] = {(char)take(in), ']', '\0'};
    struct slice name = slice_make(in->source.data + in->at, 0);
    for (; !skips(in, closing); in->at++, name.size++) {
        TRY(at_end(in) ? syntax__fail(in->diag, OPEN_BRACKET) : STATUS_OK);
    }
    TRY(at_end(in) ? syntax__fail(in->diag, OPEN_BRACKET) : STATUS_OK);
    if (closing[0] == ':') {
        return find_class(in, name, out);
    }
    size_t size = 0;
    TRY(name.size == 0 ? syntax__fail(in->diag, "invalid collating element") : STATUS_OK);
    *out = (struct element){closing[0] == '=' ? ELEMENT_EQUIVALENT : ELEMENT_CODE,
                            next_code(name, &size)};
    return size == name.size
               ? STATUS_OK
               : diag_fail(
                     in->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                     "a regular expression with a named collating element is not supported");
}

static enum status
take_member(struct tokens *in, struct element *out)
{
    *out = (struct element){ELEMENT_CODE, 0};
    TRY(at_end(in) ? syntax__fail(in->diag, OPEN_BRACKET) : STATUS_OK);
    out->value = take(in);
    if (out->value == '[' && (sees(in, ":") || sees(in, ".") || sees(in, "="))) {
        return take_named_element(in, out);
    }
    TRY(out->value == '\\' && is_advanced(in) ? take_escape(in, out) : STATUS_OK);
    return out->kind < ELEMENT_CONSTRAINT ? STATUS_OK : syntax__fail(in->diag, BAD_ESCAPE);
}

/* A hyphen directly behind a range, as in [a-z0-9-_], stands for itself. PostgreSQL refuses it,
 * but programs may rely on release 0.6.0, which takes it. */
static enum status
take_brackets(struct tokens *in)
{
    bool negated = skips(in, "^");
    do {
        struct element first, last;
        TRY(waiter_progress(MEMBER_STEPS, in->diag));
        TRY(take_member(in, &first));
        if (sees(in, "-]") || !skips(in, "-")) {
            add_element(in, first);
            continue;
        }
        TRY(first.kind == ELEMENT_CODE ? take_member(in, &last)
                                       : syntax__fail(in->diag, BAD_RANGE));
        if (last.kind != ELEMENT_CODE || last.value < first.value) {
            return syntax__fail(in->diag, BAD_RANGE);
        }
        char_set__add_range(&in->builder, first.value, last.value);
    } while (!skips(in, "]"));
    return give_set(in, negated);
}

/* ---- other tokens ---- */

static enum status
give(struct tokens *in, enum token_kind kind)
{
    in->now.kind = kind;
    return STATUS_OK;
}

static enum status
give_constraint(struct tokens *in, enum constraint constraint)
{
    in->now.constraint = constraint;
    return give(in, TOKEN_CONSTRAINT);
}

static enum status
give_anchor(struct tokens *in, uint32_t sign)
{
    in->now.is_caret = sign == '^';
    return in->options.multiline
               ? give_constraint(in, sign == '^' ? AT_LINE_BEGIN : AT_LINE_END)
               : give_constraint(in, sign == '^' ? AT_TEXT_BEGIN : AT_TEXT_END);
}

static enum status
give_quantifier(struct tokens *in, uint32_t min, uint32_t max)
{
    in->now.min = min;
    in->now.max = max;
    in->now.preference = is_advanced(in) && skips(in, "?") ? PREFERS_SHORTEST : PREFERS_LONGEST;
    return give(in, TOKEN_QUANTIFIER);
}

static uint32_t
take_bound(struct tokens *in, uint32_t absent)
{
    skip_blanks(in);
    uint32_t bound = unicode_is(UNICODE_DIGIT, peek(in)) ? 0 : absent;
    for (; unicode_is(UNICODE_DIGIT, peek(in)); skip_blanks(in)) {
        bound = bound * 10 + (take(in) - '0');
        bound = MIN(bound, BOUND_MAX + 1);
    }
    return bound;
}

/* Stands behind the brace. {m} has no preference of its own, but {m,m} has. */
static enum status
take_bounds(struct tokens *in)
{
    uint32_t min = take_bound(in, 0);
    bool is_range = skips(in, ",");
    uint32_t max = is_range ? take_bound(in, UNBOUNDED) : min;
    if (at_end(in)) {
        in->now.mistake = "braces {} not balanced";
    } else if (!skips(in, in->options.syntax == REGEX_BASIC ? "\\}" : "}") || min > max ||
               min > BOUND_MAX || max == BOUND_MAX + 1) {
        in->now.mistake = BAD_BOUNDS;
    }
    TRY(give_quantifier(in, min, max));
    in->now.preference = is_range ? in->now.preference : PREFERS_NOTHING;
    return STATUS_OK;
}

static enum status
take_opening(struct tokens *in)
{
    if (!is_advanced(in) || !skips(in, "?")) {
        return give(in, TOKEN_OPEN);
    }
    if (skips(in, ":")) {
        return give(in, TOKEN_OPEN_PLAIN);
    }
    in->now.looks_behind = skips(in, "<");
    in->now.negated = skips(in, "!");
    return in->now.negated || skips(in, "=") ? give(in, TOKEN_OPEN_LOOKAROUND)
                                             : syntax__fail(in->diag, BAD_QUANTIFIER);
}

static enum status
take_advanced_escape(struct tokens *in)
{
    struct element element;
    TRY(take_escape(in, &element));
    switch (element.kind) {
    case ELEMENT_CODE:
        return give_literal(in, element.value);
    case ELEMENT_CONSTRAINT:
        return give_constraint(in, (enum constraint)element.value);
    case ELEMENT_REFERENCE:
        in->now.group = element.value;
        return give(in, TOKEN_REFERENCE);
    default:
        add_element(in, element);
        in->now.set = char_set__finish(in->pattern, &in->builder, false);
        return give(in, TOKEN_SET);
    }
}

static enum status
take_extended(struct tokens *in, uint32_t c)
{
    switch (c) {
    case '|':
        return give(in, TOKEN_BAR);
    case '*':
    case '+':
    case '?':
        return give_quantifier(in, c == '+', c == '?' ? 1 : UNBOUNDED);
    case '{':
        skip_blanks(in);
        return unicode_is(UNICODE_DIGIT, peek(in)) ? take_bounds(in) : give_literal(in, c);
    case '(':
        return take_opening(in);
    case ')':
        TRY(give_literal(in, c)); /* what it is in an extended expression, if nothing is open */
        return give(in, TOKEN_CLOSE);
    case '^':
    case '$':
        return give_anchor(in, c);
    case '\\':
        return is_advanced(in) || at_end(in) ? take_advanced_escape(in)
                                             : give_literal(in, take(in));
    default:
        return give_literal(in, c);
    }
}

static enum status
take_basic_escape(struct tokens *in)
{
    TRY(at_end(in) ? syntax__fail(in->diag, BAD_ESCAPE) : STATUS_OK);
    uint32_t c = take(in);
    switch (c) {
    case '{':
        return take_bounds(in);
    case '(':
    case ')':
        return give(in, c == '(' ? TOKEN_OPEN : TOKEN_CLOSE);
    case '<':
    case '>':
        return give_constraint(in, c == '<' ? AT_WORD_BEGIN : AT_WORD_END);
    default:
        in->now.group = c - '0';
        return c >= '1' && c <= '9' ? give(in, TOKEN_REFERENCE) : give_literal(in, c);
    }
}

/* In a basic expression, *, ^ and $ are special only where that makes sense. */
static enum status
take_basic(struct tokens *in, uint32_t c, const struct token *before)
{
    bool is_first = before->kind == TOKEN_NONE || before->kind == TOKEN_OPEN;
    if (c == '*' && !is_first && !before->is_caret) {
        return give_quantifier(in, 0, UNBOUNDED);
    }
    if (c == '\\') {
        return take_basic_escape(in);
    }
    skip_blanks(in);
    bool is_last = at_end(in) || sees(in, "\\)");
    return (c == '^' && is_first) || (c == '$' && is_last) ? give_anchor(in, c)
                                                           : give_literal(in, c);
}

enum status
tokens__next(struct tokens *in)
{
    const struct token before = in->now;
    in->now = (struct token){.kind = TOKEN_END};
    TRY(waiter_progress(ASCII_END, in->diag));
    if (in->options.literal) {
        return at_end(in) ? STATUS_OK : give_literal(in, take(in));
    }
    for (skip_blanks(in); is_advanced(in) && skips(in, "(?#"); skip_blanks(in)) {
        skip_past(in, ')');
    }
    if (at_end(in)) {
        return STATUS_OK;
    }
    if (skips(in, "[[:<:]]")) {
        return give_constraint(in, AT_WORD_BEGIN);
    }
    if (skips(in, "[[:>:]]")) {
        return give_constraint(in, AT_WORD_END);
    }
    uint32_t c = take(in);
    if (c == '[' || c == '.') {
        return c == '[' ? take_brackets(in) : give_set(in, true);
    }
    return in->options.syntax == REGEX_BASIC ? take_basic(in, c, &before)
                                             : take_extended(in, c);
}

/* ---- options ---- */

bool
pattern_option(struct regex_options *options, uint32_t letter)
{
    switch (letter) {
    case 'b':
    case 'e':
        options->syntax = letter == 'b' ? REGEX_BASIC : REGEX_EXTENDED;
        options->literal = false;
        return true;
    case 'c':
    case 'i':
        options->caseless = letter == 'i';
        return true;
    case 'm':
    case 'n':
    case 'p':
    case 's':
    case 'w':
        options->dot_excludes_newline = letter != 's' && letter != 'w';
        options->multiline = letter != 's' && letter != 'p';
        return true;
    case 'q':
        options->literal = true;
        return true;
    case 't':
    case 'x':
        options->extended = letter == 'x';
        return true;
    default:
        return false;
    }
}

static enum status
take_options(struct tokens *in)
{
    if (skips(in, "***=")) {
        in->options.literal = true;
        return STATUS_OK;
    }
    if (skips(in, "***:")) {
        in->options.syntax = REGEX_ADVANCED;
    } else if (sees(in, "***") && in->source.size > 3) {
        return syntax__fail(in->diag, sees(in, "***?") ? "invalid regexp (reg version 0.8)"
                                                       : BAD_QUANTIFIER);
    }
    size_t begin = in->at;
    if (!is_advanced(in) || !skips(in, "(?") || !unicode_is(UNICODE_ALPHA, peek(in))) {
        in->at = begin;
        return STATUS_OK;
    }
    while (!skips(in, ")")) {
        if (at_end(in) || !pattern_option(&in->options, take(in))) {
            return syntax__fail(in->diag, "invalid embedded option");
        }
    }
    return STATUS_OK;
}

enum status
tokens__begin(struct tokens *in)
{
    TRY(in->options.literal ? STATUS_OK : take_options(in));
    in->pattern->caseless = in->builder.caseless = in->options.caseless;
    in->pattern->ascii_only = in->builder.ascii_only = in->options.ascii_only;
    return tokens__next(in);
}
