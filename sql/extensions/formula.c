/* formula.c: see formula.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/formula.h"
#include "base/errors.h"
#include "base/wait.h"

/* ---- reading: a tree is built by precedence, and then written ---- */

struct node {
    uint8_t sign; /* 0: an operand; '(' only while it waits */
    bool is_bare; /* an | that needs no parentheses of its own */
    uint8_t visits;
    struct slice operand;
    struct node *left, *right, *parent; /* while a node waits, `parent` waits below it */
};

struct parser {
    struct slice text;
    struct node *waiting; /* signs that lack their right side */
    struct node *done;    /* NULL: an operand comes next */
    struct arena *arena;
};

enum status
formula_refuse(struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR, "syntax error");
}

static void
reduce(struct parser *p, const char *signs)
{
    while (p->waiting != NULL && strchr(signs, p->waiting->sign) != NULL) {
        struct node *node = p->waiting;
        p->waiting = node->parent;
        node->parent = NULL;
        node->right = p->done;
        node->right->parent = node;
        node->right->is_bare = node->sign == '!';
        p->done = node;
    }
}

static void
push(struct parser *p, uint8_t sign)
{
    struct node *node = arena_new(p->arena, struct node);
    *node = (struct node){.sign = sign, .left = p->done, .parent = p->waiting};
    if (node->left != NULL) {
        node->left->parent = node;
    }
    p->waiting = node;
    p->done = NULL;
}

static enum status
read_token(struct parser *p, formula_operand_fn *take, struct diag *diag)
{
    uint8_t c = p->text.size > 0 ? p->text.data[0] : 0;
    if (p->done == NULL && (c == '!' || c == '(')) {
        push(p, c);
    } else if (p->done == NULL && c != ' ') {
        struct slice operand = {0};
        TRY(take(&p->text, p->arena, &operand, diag));
        if (operand.size > 0) {
            p->done = arena_new(p->arena, struct node);
            p->done->operand = operand;
        }
        return STATUS_OK;
    } else if (c == '&' || c == '|') {
        reduce(p, c == '&' ? "!&" : "!&|");
        push(p, c);
    } else if (c != ' ') {
        reduce(p, "!&|");
        if (c != ')' || p->waiting == NULL) {
            return formula_refuse(diag);
        }
        p->waiting = p->waiting->parent;
    }
    p->text = slice_make(p->text.data + 1, p->text.size - 1);
    return STATUS_OK;
}

/* A sign is visited before, between and behind its sides. Returns the node to visit next. */
static struct node *
visit(struct node *node, struct buf *out)
{
    if (node->sign == 0) {
        buf_append(out, node->operand.data, node->operand.size);
        return node->parent;
    }
    bool is_not = node->sign == '!';
    bool is_wrapped = is_not ? node->right->sign != 0 : node->sign == '|' && !node->is_bare;
    if (node->visits++ == 0) {
        buf_append_text(out, is_not ? "!" : "");
        buf_append_text(out, is_wrapped ? "( " : "");
        return is_not ? node->right : node->left;
    }
    if (node->visits == 2 && !is_not) {
        buf_append_text(out, node->sign == '&' ? " & " : " | ");
        return node->right;
    }
    buf_append_text(out, is_wrapped ? " )" : "");
    return node->parent;
}

enum status
formula_read(struct slice text, formula_operand_fn *take, struct arena *arena,
             struct slice *formula_out, struct diag *diag)
{
    struct parser p = {.text = text, .arena = arena};
    const struct arena_mark mark = arena_mark(arena);
    while (p.text.size > 0 || p.done == NULL) {
        TRY(read_token(&p, take, diag));
        TRY(waiter_progress(1, diag));
        if (arena_is_spent(arena)) {
            return diag_fail(diag, STATUS_LIMIT, SQLSTATE_OUT_OF_MEMORY, "out of memory");
        }
    }
    reduce(&p, "!&|");
    if (p.waiting != NULL) {
        return formula_refuse(diag);
    }
    struct buf out = BUF_EMPTY;
    p.done->is_bare = true;
    for (struct node *node = p.done; node != NULL;) {
        node = visit(node, &out);
    }
    arena_rewind(arena, mark);
    *formula_out = arena_copy(arena, buf_slice(&out));
    buf_deinit(&out);
    return STATUS_OK;
}

/* ---- evaluating ---- */

/* The state within one pair of parentheses. */
enum { ONE_HELD = 1, FACTOR_FAILED = 2, NEGATES = 4 };

static bool
state_holds(unsigned state)
{
    return (state & ONE_HELD) != 0 || (state & FACTOR_FAILED) == 0;
}

static unsigned
add_factor(unsigned state, bool holds)
{
    bool fails = holds == ((state & NEGATES) != 0);
    return (state & (ONE_HELD | FACTOR_FAILED)) | (fails ? FACTOR_FAILED : 0U);
}

enum status
formula_holds(struct slice formula, formula_test_fn *test, void *arg, bool *holds_out,
              struct diag *diag)
{
    struct buf outer = BUF_EMPTY;
    unsigned state = 0;
    enum status status = STATUS_OK;
    for (size_t at = 0; status == STATUS_OK && at < formula.size; at++) {
        uint8_t c = formula.data[at];
        if (c == '!') {
            state |= NEGATES;
        } else if (c == '|') {
            state = state_holds(state) ? ONE_HELD : 0U;
        } else if (c == '(') {
            buf_u8(&outer, (uint8_t)state);
            state = 0;
        } else if (c == ')' && outer.size > 0) {
            state = add_factor(outer.data[--outer.size], state_holds(state));
        } else if (c != ' ' && c != '&') {
            size_t begin = at;
            bool holds = false;
            while (at < formula.size && formula.data[at] != ' ') {
                at++;
            }
            status = test(arg, slice_make(formula.data + begin, at - begin), &holds, diag);
            state = add_factor(state, holds);
        }
        status = status == STATUS_OK ? waiter_progress(1, diag) : status;
    }
    buf_deinit(&outer);
    *holds_out = state_holds(state);
    return status;
}
