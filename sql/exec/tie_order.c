/* tie_order.c: see tie_order.h. The quicksort compares the ranks that the real sort has found,
 * so it reads no key.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/tie_order.h"

#define QUICKSORT_ROWS_MIN 7U /* fewer are sorted by insertion, which is stable */
#define MEDIAN_OF_THREE_ROWS_MAX 40U

struct ranked {
    uint16_t rank;  /* the same for equal rows */
    uint16_t place; /* in the stable order */
};

static void
swap_runs(struct ranked *a, struct ranked *b, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        const struct ranked kept = a[i];
        a[i] = b[i];
        b[i] = kept;
    }
}

static unsigned
median(const struct ranked *rows, unsigned a, unsigned b, unsigned c)
{
    const unsigned x = rows[a].rank, y = rows[b].rank, z = rows[c].rank;
    if (x < y ? y < z : y > z) {
        return b;
    }
    return (x < y) == (x < z) ? c : a;
}

static unsigned
choose_pivot(const struct ranked *rows, unsigned count)
{
    const unsigned middle = count / 2, last = count - 1, step = count / 8;
    if (count == QUICKSORT_ROWS_MIN) {
        return middle;
    }
    if (count <= MEDIAN_OF_THREE_ROWS_MAX) {
        return median(rows, 0, middle, last);
    }
    return median(rows, median(rows, 0, step, 2 * step),
                  median(rows, middle - step, middle, middle + step),
                  median(rows, last - 2 * step, last - step, last));
}

/* Splits by the rank of the first row. The lower rows end up in front and the higher ones at
 * the end. Rows of that rank are collected at both ends first, and then moved between them. */
static void
partition(struct ranked *rows, unsigned count, unsigned *lower_out, unsigned *higher_out)
{
    const unsigned pivot = rows[0].rank;
    unsigned front_equal = 1, up = 1, down = count - 1, back_equal = count - 1;
    for (;;) {
        for (; up <= down && rows[up].rank <= pivot; up++) {
            if (rows[up].rank == pivot) {
                swap_runs(&rows[front_equal++], &rows[up], 1);
            }
        }
        for (; up <= down && rows[down].rank >= pivot; down--) {
            if (rows[down].rank == pivot) {
                swap_runs(&rows[back_equal--], &rows[down], 1);
            }
        }
        if (up > down) {
            break;
        }
        swap_runs(&rows[up++], &rows[down--], 1);
    }
    *lower_out = up - front_equal;
    *higher_out = back_equal - down;
    const unsigned front = MIN(front_equal, *lower_out);
    const unsigned back = MIN(count - 1 - back_equal, *higher_out);
    swap_runs(rows, &rows[up - front], front);
    swap_runs(&rows[up], &rows[count - back], back);
}

static bool
is_in_order(const struct ranked *rows, unsigned count)
{
    for (unsigned i = 1; i < count; i++) {
        if (rows[i - 1].rank > rows[i].rank) {
            return false;
        }
    }
    return true;
}

static void
quicksort(struct ranked *rows, unsigned count)
{
    while (count >= QUICKSORT_ROWS_MIN && !is_in_order(rows, count)) {
        unsigned lower, higher;
        swap_runs(rows, &rows[choose_pivot(rows, count)], 1);
        partition(rows, count, &lower, &higher);
        struct ranked *higher_rows = &rows[count - higher];
        const bool is_lower_small = lower <= higher; /* the small part bounds the recursion */
        quicksort(is_lower_small ? rows : higher_rows, MIN(lower, higher));
        rows = is_lower_small ? higher_rows : rows;
        count = MAX(lower, higher);
    }
    for (unsigned i = 1; i < count; i++) {
        for (unsigned at = i; at > 0 && rows[at - 1].rank > rows[at].rank; at--) {
            swap_runs(&rows[at - 1], &rows[at], 1);
        }
    }
}

static bool
are_equal(const struct row_order *order, uint32_t a, uint32_t b)
{
    for (unsigned i = 0; i < order->key_count; i++) {
        if (row_order__compare_key(&order->keys[i], order->rows, a, order->rows, b) != 0) {
            return false;
        }
    }
    return true;
}

void
tie_order__imitate(struct row_order *order)
{
    const unsigned count = order->rows->count;
    if (count < QUICKSORT_ROWS_MIN || count > BATCH_ROWS_MAX) {
        return;
    }
    struct ranked rows[BATCH_ROWS_MAX] = {0}; /* as they came */
    uint16_t rank = 0;
    for (unsigned place = 0; place < count; place++) {
        const uint32_t row = row_order__row(order, place);
        if (place > 0 && !are_equal(order, row_order__row(order, place - 1), row)) {
            rank++;
        }
        rows[row] = (struct ranked){rank, (uint16_t)place};
    }
    if (rank == count - 1) {
        return;
    }
    quicksort(rows, count);
    struct sort_item stable[BATCH_ROWS_MAX];
    memcpy(stable, order->items, count * sizeof(*stable));
    for (unsigned place = 0; place < count; place++) {
        order->items[place] = stable[rows[place].place];
    }
}
