/* program.c: see program.h. Each node is translated after what follows it, so that only a loop
 * has to be patched.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/regex/program.h"

struct writer {
    struct program *program;
    bool backward;
    unsigned reference_depth;
    struct diag *diag;
};

static uint32_t
add(struct writer *w, struct instruction instruction)
{
    w->program->instructions[w->program->count] = instruction;
    return w->program->count++;
}

static uint32_t
add_fork(struct writer *w, uint32_t one, uint32_t other)
{
    return add(w, (struct instruction){.action = DO_FORK, .next = one, .other = other});
}

/* *at_io is where to go on behind the node, and then where the node begins. */
static enum status write_node(struct writer *w, struct syntax *node, uint32_t *at_io);

static enum status
write_repeat(struct writer *w, const struct syntax *repeat, uint32_t *at_io)
{
    uint32_t behind = *at_io, required = repeat->min;
    if (repeat->max == UNBOUNDED) {
        uint32_t again = *at_io = add_fork(w, 0, behind);
        TRY(write_node(w, repeat->child, at_io));
        w->program->instructions[again].next = *at_io;
        *at_io = required == 0 ? again : *at_io;
        required -= required > 0;
    }
    for (uint32_t i = repeat->min; repeat->max != UNBOUNDED && i < repeat->max; i++) {
        TRY(write_node(w, repeat->child, at_io));
        *at_io = add_fork(w, *at_io, behind);
    }
    for (uint32_t i = 0; i < required; i++) {
        TRY(write_node(w, repeat->child, at_io));
    }
    return STATUS_OK;
}

static enum status
write_list(struct writer *w, const struct syntax *list, uint32_t *at_io)
{
    uint32_t behind = *at_io;
    for (size_t i = 0; i < list->item_count; i++) {
        uint32_t begin = list->kind == SYNTAX_CHOICE ? behind : *at_io;
        TRY(write_node(w, list->items[w->backward ? i : list->item_count - 1 - i], &begin));
        *at_io = list->kind == SYNTAX_CHOICE && i > 0 ? add_fork(w, begin, *at_io) : begin;
    }
    return STATUS_OK;
}

static enum status
write_node(struct writer *w, struct syntax *node, uint32_t *at_io)
{
    TRY(thread_check_stack(w->diag));
    switch (node->kind) {
    case SYNTAX_SEQUENCE:
    case SYNTAX_CHOICE:
        return write_list(w, node, at_io);
    case SYNTAX_REPEAT:
        return write_repeat(w, node, at_io);
    case SYNTAX_GROUP:
        return write_node(w, node->child, at_io);
    case SYNTAX_REFERENCE:
        w->reference_depth++;
        TRY(write_node(w, node->child, at_io));
        w->reference_depth--;
        return STATUS_OK;
    default:
        if (node->kind == SYNTAX_SET || w->reference_depth == 0) {
            *at_io =
                add(w, (struct instruction){.action = DO_TEST, .next = *at_io, .test = node});
            w->program->lookaround_count += node->kind == SYNTAX_LOOKAROUND;
        }
        return STATUS_OK;
    }
}

enum status
program__make(struct arena *arena, struct syntax *syntax, bool backward,
              struct program *program_out, struct diag *diag)
{
    struct writer w = {.program = program_out, .backward = backward, .diag = diag};
    TRY(syntax->size <= PATTERN_SIZE_MAX ? STATUS_OK : syntax__fail(diag, TOO_COMPLEX));
    *program_out = (struct program){
        .instructions = arena_array(arena, struct instruction, syntax->size + 1)};
    program_out->start = add(&w, (struct instruction){.action = DO_ACCEPT});
    return write_node(&w, syntax, &program_out->start);
}
