/* syntax.c: from tokens to the syntax tree. A pattern and the inside of each pair of
 * parentheses are a choice of sequences.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/regex/tokens.h"

struct parser {
    struct tokens in;
    struct arena *arena;
    struct buf items;  /* struct syntax *: a stack of those of the open lists */
    struct buf groups; /* struct syntax *: by number from 1; NULL while it is open */
    unsigned depth;
    unsigned lookaround_depth; /* parentheses inside one capture nothing and get no number */
};

enum status
syntax__fail(struct diag *diag, const char *mistake)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_REGULAR_EXPRESSION,
                     "invalid regular expression: %s", mistake);
}

static struct syntax *
new_node(struct arena *arena, struct syntax fields)
{
    struct syntax *node = arena_new(arena, struct syntax);
    *node = fields;
    node->size = MIN(node->size + 1, (uint64_t)PATTERN_SIZE_MAX + 1);
    return node;
}

struct syntax *
syntax__list(struct arena *arena, enum syntax_kind kind, struct syntax **items, size_t count)
{
    uint64_t size = kind == SYNTAX_CHOICE ? count : 0;
    for (size_t i = 0; i < count; i++) {
        size += items[i]->size;
    }
    return new_node(
        arena,
        (struct syntax){.kind = kind, .size = size, .items = items, .item_count = count});
}

struct syntax *
syntax__repeat(struct arena *arena, struct syntax *child, uint32_t min, uint32_t max)
{
    uint64_t copies = max == UNBOUNDED ? MAX(min, 1U) : max;
    return new_node(arena, (struct syntax){.kind = SYNTAX_REPEAT,
                                           .size = copies * (child->size + 1),
                                           .child = child,
                                           .min = min,
                                           .max = max});
}

static void
push(struct buf *stack, struct syntax *node)
{
    buf_append(stack, (const void *)&node, sizeof(struct syntax *));
}

/* Makes a list of the items that were pushed since the stack had `height` bytes. */
static struct syntax *
pop_list(struct parser *p, enum syntax_kind kind, size_t height)
{
    size_t count = (p->items.size - height) / sizeof(struct syntax *);
    struct syntax **items = arena_array(p->arena, struct syntax *, count + 1);
    if (count > 0) {
        memcpy((void *)items, p->items.data + height, p->items.size - height);
    }
    p->items.size = height;
    return syntax__list(p->arena, kind, items, count);
}

static struct syntax **
group_slot(struct parser *p, unsigned group)
{
    return (struct syntax **)(void *)p->groups.data + (group - 1);
}

static enum status read_choice(struct parser *p, struct syntax **out);

/* Ends on the closing parenthesis. */
static enum status
read_parentheses(struct parser *p, struct syntax **out)
{
    const struct token open = p->in.now;
    bool looks_around = open.kind == TOKEN_OPEN_LOOKAROUND;
    struct syntax fields = {.kind = looks_around ? SYNTAX_LOOKAROUND : SYNTAX_GROUP,
                            .looks_behind = open.looks_behind,
                            .negated = open.negated};
    if (open.kind == TOKEN_OPEN && p->lookaround_depth == 0) {
        fields.group = ++p->in.pattern->group_count;
        push(&p->groups, NULL);
    }
    p->depth++;
    p->lookaround_depth += looks_around;
    TRY(tokens__next(&p->in));
    TRY(read_choice(p, &fields.child));
    p->depth--;
    p->lookaround_depth -= looks_around;
    if (p->in.now.kind != TOKEN_CLOSE) {
        return syntax__fail(p->in.diag, "parentheses () not balanced");
    }
    fields.size = fields.child->size;
    *out = new_node(p->arena, fields);
    if (fields.group != 0) {
        *group_slot(p, fields.group) = *out;
    }
    return STATUS_OK;
}

static enum status
read_reference(struct parser *p, struct syntax **out)
{
    unsigned no = p->in.now.group;
    struct syntax *group = no <= p->in.pattern->group_count ? *group_slot(p, no) : NULL;
    if (group == NULL || p->lookaround_depth > 0) {
        return syntax__fail(p->in.diag, "invalid backreference number");
    }
    *out = new_node(p->arena, (struct syntax){.kind = SYNTAX_REFERENCE,
                                              .size = group->size,
                                              .child = group,
                                              .group = no});
    return STATUS_OK;
}

static enum status
read_atom(struct parser *p, struct syntax **out)
{
    const struct token *now = &p->in.now;
    switch (now->kind) {
    case TOKEN_CLOSE:
    case TOKEN_SET:
        if (now->kind == TOKEN_CLOSE && p->in.options.syntax != REGEX_EXTENDED) {
            return syntax__fail(p->in.diag, "parentheses () not balanced");
        }
        *out = new_node(p->arena, (struct syntax){.kind = SYNTAX_SET, .set = now->set});
        return STATUS_OK;
    case TOKEN_CONSTRAINT:
        p->in.pattern->has_constraints = true;
        *out = new_node(p->arena, (struct syntax){.kind = SYNTAX_CONSTRAINT,
                                                  .constraint = now->constraint});
        return STATUS_OK;
    case TOKEN_REFERENCE:
        return read_reference(p, out);
    case TOKEN_QUANTIFIER:
        return syntax__fail(p->in.diag, "quantifier operand invalid");
    default:
        return read_parentheses(p, out);
    }
}

/* An atom and its quantifier. What matches no text takes none. */
static enum status
read_item(struct parser *p, struct syntax **out)
{
    const struct token *now = &p->in.now;
    bool takes_quantifier = now->kind != TOKEN_CONSTRAINT && now->kind != TOKEN_OPEN_LOOKAROUND;
    TRY(read_atom(p, out));
    TRY(tokens__next(&p->in));
    if (now->kind != TOKEN_QUANTIFIER || !takes_quantifier) {
        return STATUS_OK;
    }
    TRY(now->mistake != NULL ? syntax__fail(p->in.diag, now->mistake) : STATUS_OK);
    *out = syntax__repeat(p->arena, *out, now->min, now->max);
    (*out)->preference = now->preference;
    return tokens__next(&p->in);
}

static bool
ends_sequence(const struct parser *p)
{
    enum token_kind kind = p->in.now.kind;
    return kind == TOKEN_END || kind == TOKEN_BAR || (kind == TOKEN_CLOSE && p->depth > 0);
}

static enum status
read_choice(struct parser *p, struct syntax **out)
{
    size_t choice_height = p->items.size;
    TRY(thread_check_stack(p->in.diag));
    for (;;) {
        size_t height = p->items.size;
        while (!ends_sequence(p)) {
            struct syntax *item = NULL;
            TRY(read_item(p, &item));
            push(&p->items, item);
            if (p->items.size / sizeof(struct syntax *) > PATTERN_SIZE_MAX) {
                return syntax__fail(p->in.diag, TOO_COMPLEX);
            }
        }
        push(&p->items, pop_list(p, SYNTAX_SEQUENCE, height));
        if (p->in.now.kind != TOKEN_BAR) {
            break;
        }
        TRY(tokens__next(&p->in));
    }
    *out = pop_list(p, SYNTAX_CHOICE, choice_height);
    return (*out)->size <= PATTERN_SIZE_MAX ? STATUS_OK : syntax__fail(p->in.diag, TOO_COMPLEX);
}

static bool
is_anchored(const struct syntax *choice)
{
    bool all_are = true;
    for (size_t i = 0; i < choice->item_count && all_are; i++) {
        const struct syntax *first = choice->items[i]->items[0];
        all_are = first != NULL && first->kind == SYNTAX_CONSTRAINT &&
                  first->constraint == AT_TEXT_BEGIN;
    }
    return all_are;
}

enum status
syntax__parse(struct pattern *pattern, struct slice source, struct regex_options options,
              struct diag *diag)
{
    struct parser p = {
        .in = {.pattern = pattern, .source = source, .options = options, .diag = diag},
        .arena = pattern->arena};
    enum status status = tokens__begin(&p.in);
    if (status == STATUS_OK) {
        status = read_choice(&p, &pattern->root);
    }
    pattern->is_anchored = status == STATUS_OK && is_anchored(pattern->root);
    buf_deinit(&p.in.builder.ranges);
    buf_deinit(&p.items);
    buf_deinit(&p.groups);
    return status;
}
