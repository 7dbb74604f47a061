/* prefix.c: name LIKE 'abc%', name ~ '^abc' and name ^@ 'abc' as a range: all texts from 'abc'
 * up to 'abd', and not that itself. Keys are in the order of their bytes, so this holds for
 * every text.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/planner.h"
#include "sql/plan/premises.h"

#define STARTS_WITH_OID 3696U

enum pattern_kind { PATTERN_NONE, PATTERN_LITERAL, PATTERN_LIKE, PATTERN_REGEX };

/* The pattern is the second argument. */
static enum pattern_kind
kind_of_pattern(const struct expr *expr)
{
    if (expr->kind != EXPR_FUNC || expr->arg_count != 2 || expr->op.func->origin != NULL ||
        !type_is_text(expr->args[0]->type) || expr->args[0]->type == TYPE_BPCHAR) {
        return PATTERN_NONE;
    }
    const char *sign = func_operator_sign(expr->op.func);
    if (sign == NULL) {
        return expr->op.func->oid == STARTS_WITH_OID ? PATTERN_LITERAL : PATTERN_NONE;
    }
    return strcmp(sign, "^@") == 0   ? PATTERN_LITERAL
           : strcmp(sign, "~~") == 0 ? PATTERN_LIKE
           : strcmp(sign, "~") == 0  ? PATTERN_REGEX
                                     : PATTERN_NONE;
}

static struct expr *
text_constant(struct planner *pl, struct slice bytes)
{
    struct expr *expr = arena_new(pl->cx->arena, struct expr);
    *expr = (struct expr){.kind = EXPR_CONST, .type = TYPE_TEXT, .typmod = -1};
    expr->constant.bytes = bytes;
    return expr;
}

/* Writes the bytes with which every match begins, and returns their number. */
static size_t
like_prefix(struct slice from, bool is_literal, uint8_t *prefix)
{
    size_t size = 0;
    for (size_t i = 0;
         i < from.size && (is_literal || (from.data[i] != '%' && from.data[i] != '_')); i++) {
        i += !is_literal && from.data[i] == '\\' && i + 1 < from.size;
        prefix[size++] = from.data[i];
    }
    return size;
}

static bool
is_one_of(const char *characters, uint8_t byte)
{
    return byte != 0 && strchr(characters, byte) != NULL;
}

/* SIMILAR TO makes "^(?:abc.*)$" of its pattern. Returns what follows the "^", without such a
 * group around it. */
static struct slice
regex_body(struct slice from)
{
    const size_t open = strlen("^(?:"), close = strlen(")$");
    if (from.size >= open + close && memcmp(from.data, "^(?:", open) == 0 &&
        memchr(from.data, ')', from.size) == from.data + from.size - close &&
        from.data[from.size - 1] == '$') {
        return slice_make(from.data + open, from.size - open - close);
    }
    return slice_make(from.data + 1, from.size - 1);
}

/* As like_prefix(), for a regular expression. A character is left out if it may be optional,
 * which it also is in "a(?#comment)*". *is_whole_out: nothing but "$" follows. */
static size_t
regex_prefix(struct slice from, uint8_t *prefix, bool *is_whole_out)
{
    static const char special[] = "\\^$.[]()*+?{}";
    size_t size = 0, at = 0;
    if (from.size == 0 || from.data[0] != '^' || memchr(from.data, '|', from.size) != NULL) {
        return 0;
    }
    from = regex_body(from);
    for (; at < from.size; at++) {
        const bool escapes = from.data[at] == '\\' && at + 1 < from.size &&
                             is_one_of(special, from.data[at + 1]);
        if (!escapes && is_one_of(special, from.data[at])) {
            break;
        }
        at += escapes;
        prefix[size++] = from.data[at];
    }
    *is_whole_out = at == from.size || (at + 1 == from.size && from.data[at] == '$');
    if (size > 0 && at < from.size && is_one_of("*?{(", from.data[at])) {
        do {
            size--;
        } while (size > 0 && (prefix[size] & 0xC0) == 0x80);
    }
    return size;
}

/* A range without rows would hide the error of an invalid pattern. */
static bool
is_valid_regex(struct planner *pl, const struct expr *expr, struct slice text)
{
    struct px subject = {.kind = EXPR_CONST, .type = TYPE_TEXT, .typmod = -1};
    struct px pattern = subject, *args[] = {&subject, &pattern};
    struct px match = {.kind = EXPR_FUNC,
                       .type = TYPE_BOOL,
                       .typmod = -1,
                       .func = expr->op.func,
                       .arg_count = 2,
                       .args = args};
    subject.constant.bytes = slice_make("", 0);
    pattern.constant.bytes = text;
    plan__fold(pl->cx, &match);
    return match.kind == EXPR_CONST;
}

/* inquiry_fn */
static struct finding
find_low(struct planner *pl, const struct inquiry *inquiry)
{
    struct prefix_range range;
    return plan__prefix_range(pl, inquiry->exprs[0], &range)
               ? (struct finding){.is_known = true, .value = range.low->constant}
               : (struct finding){0};
}

/* inquiry_fn */
static struct finding
find_high(struct planner *pl, const struct inquiry *inquiry)
{
    struct prefix_range range;
    return plan__prefix_range(pl, inquiry->exprs[0], &range)
               ? (struct finding){.is_known = true, .value = range.high->constant}
               : (struct finding){0};
}

static const struct premise *
ask_bound(struct planner *pl, const struct expr *expr, inquiry_fn find)
{
    return premises__ask(
        pl,
        &(struct inquiry){
            .find = find, .use = FINDING_PARAM, .type = TYPE_TEXT, .count = 1, .exprs = &expr});
}

bool
plan__prefix_range(struct planner *pl, const struct expr *expr, struct prefix_range *out)
{
    const enum pattern_kind kind = kind_of_pattern(expr);
    const struct premise *of_low = kind != PATTERN_NONE ? ask_bound(pl, expr, find_low) : NULL;
    if (of_low != NULL) {
        const struct premise *of_high =
            of_low->expr != NULL ? ask_bound(pl, expr, find_high) : NULL;
        *out = (struct prefix_range){of_low->expr, of_high != NULL ? of_high->expr : NULL};
        return out->high != NULL;
    }
    const struct expr *pattern =
        kind != PATTERN_NONE ? plan__as_constant(pl, expr->args[1]) : NULL;
    if (pattern == NULL || pattern->constant.is_null) {
        return false;
    }
    const struct slice from = pattern->constant.bytes;
    uint8_t *low = arena_alloc(pl->cx->arena, from.size + 1);
    bool is_plain = true;
    const size_t size = kind == PATTERN_REGEX ? regex_prefix(from, low, &is_plain)
                                              : like_prefix(from, kind == PATTERN_LITERAL, low);
    if (size == 0 || (!is_plain && !is_valid_regex(pl, expr, from))) {
        return false;
    }
    uint8_t *high = arena_alloc(pl->cx->arena, size);
    memcpy(high, low, size);
    high[size - 1]++; /* no byte of a text is 255 */
    *out = (struct prefix_range){.low = text_constant(pl, slice_make(low, size)),
                                 .high = text_constant(pl, slice_make(high, size))};
    return true;
}
