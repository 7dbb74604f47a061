/* selection.c: conditions evaluated on selection vectors.
 *
 * A selection lists rows of a batch by number. Each argument of AND narrows it, and each
 * argument of OR is asked about the rows that no earlier one has accepted. Only the columns
 * that an argument reads are gathered for it. See docs/adr/0041-selection-vectors.md.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"

/* Up to this size, intermediate vectors stay in the arena, so that a scratch learns how large a
 * chunk to keep. Beyond it they are freed at once: an OR may have thousands of arguments. */
#define KEPT_BYTES_MAX ((size_t)256 << 10)

struct selection {
    uint16_t *rows; /* ascending */
    unsigned count;
};

struct selector {
    struct execution *ex;
    const struct batch *in;
    struct arena *arena;
};

static enum status narrow(const struct selector *selector, const struct px *px,
                          struct selection *selection);

static enum status
narrow_by_value(const struct selector *selector, const struct px *px,
                struct selection *selection)
{
    struct vector result;
    uint16_t *rows = selection->rows;
    unsigned count = selection->count, kept = 0;
    TRY(px__eval_rows(selector->ex, px, selector->in, rows, count, selector->arena, &result));
    const uint8_t *data = result.data;
    if (result.is_constant) {
        kept = !vector_is_null(&result, 0) && data[0] != 0 ? count : 0;
    } else if (result.nulls == NULL) { /* without a branch that depends on the data */
        for (unsigned i = 0; i < count; i++) {
            rows[kept] = rows[i];
            kept += data[i] != 0;
        }
    } else {
        for (unsigned i = 0; i < count; i++) {
            rows[kept] = rows[i];
            kept += !result.nulls[i] && data[i] != 0;
        }
    }
    selection->count = kept;
    return STATUS_OK;
}

static enum status
narrow_by_all(const struct selector *selector, const struct px *px, struct selection *selection)
{
    for (unsigned a = 0; a < px->arg_count && selection->count > 0; a++) {
        TRY(narrow(selector, px->args[a], selection));
    }
    return STATUS_OK;
}

/* The rows of `from` whose mark is `wanted`. `to` may be `from` itself. */
static void
pick(struct selection from, const bool *marks, bool wanted, struct selection *to)
{
    unsigned kept = 0;
    for (unsigned i = 0; i < from.count; i++) {
        uint16_t row = from.rows[i];
        to->rows[kept] = row;
        kept += marks[row] == wanted;
    }
    to->count = kept;
}

static enum status
narrow_by_any(const struct selector *selector, const struct px *px, struct selection *selection)
{
    bool *accepted = arena_zalloc(selector->arena, selector->in->row_count);
    struct selection asked = {
        .rows = arena_alloc(selector->arena, selection->count * sizeof(uint16_t))};
    for (unsigned a = 0; a < px->arg_count; a++) {
        pick(*selection, accepted, false, &asked);
        if (asked.count == 0) {
            return STATUS_OK;
        }
        TRY(narrow(selector, px->args[a], &asked));
        for (unsigned i = 0; i < asked.count; i++) {
            accepted[asked.rows[i]] = true;
        }
    }
    pick(*selection, accepted, true, selection);
    return STATUS_OK;
}

/* Keeps the rows for which `px` is true. In PostgreSQL only the outermost AND of a condition
 * stops at NULL. An inner one goes on, which shows if a later argument fails or has effects. */
static enum status
narrow(const struct selector *selector, const struct px *px, struct selection *selection)
{
    TRY(thread_check_stack(selector->ex->cx->diag));
    struct arena_mark mark = arena_mark(selector->arena);
    if (px->kind == EXPR_OR) {
        TRY(narrow_by_any(selector, px, selection));
    } else if (px->kind == EXPR_AND && px->is_safe) {
        TRY(narrow_by_all(selector, px, selection));
    } else {
        TRY(narrow_by_value(selector, px, selection));
    }
    if (selector->arena->used_bytes > KEPT_BYTES_MAX) {
        arena_rewind(selector->arena, mark);
    }
    return STATUS_OK;
}

enum status
px__select(struct execution *ex, const struct px *px, const struct batch *in,
           struct arena *arena, uint16_t *rows_out, unsigned *count_out)
{
    const struct selector selector = {ex, in, arena};
    struct selection selection = {rows_out, in->row_count};
    *count_out = 0;
    for (unsigned i = 0; i < selection.count; i++) {
        rows_out[i] = (uint16_t)i;
    }
    TRY(px->kind == EXPR_AND ? narrow_by_all(&selector, px, &selection)
                             : narrow(&selector, px, &selection));
    *count_out = selection.count;
    return STATUS_OK;
}
