/* row_order.c: kept rows in the order of some of their columns.
 *
 * Row numbers are sorted, not rows. The keys of a row are read as a sequence of words that have
 * the order of the keys: one word for a number, one for each seven bytes of a text. A radix
 * sort goes by the first word, then by the second among rows that tie in the first, and so on.
 * Whole keys are compared only where a word cannot tell. Equal rows stay in the order in which
 * they came.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/exec/exec_internal.h"

#define WORDS_MAX 16U /* rows that tie in so many words are compared whole */
#define TEXT_WORD_BYTES 7U
#define MIDDLE_WORD ((uint64_t)1 << 63)
#define WORD_STEPS 4                      /* of waiter_work(), for a word or a comparison */
#define SORT_BYTES_FREE ((size_t)1 << 20) /* a small sort never fails for its order alone */

/* What it means that two rows have the same word. Equal words have the same meaning. */
enum tie {
    TIE_EQUAL,   /* their keys are equal */
    TIE_GOES_ON, /* the key has another word */
    TIE_UNKNOWN, /* the keys must be compared */
};

/* Which word of a row's keys. */
struct word_place {
    unsigned key_no, word_no; /* the latter counts through all keys */
    size_t offset;            /* within a text */
};

static uint32_t
row_of(const struct sort_item *item)
{
    return (uint32_t)item->payload;
}

static enum tie
tie_of(const struct sort_item *item)
{
    return (enum tie)(item->payload >> 32);
}

/* ---- words ---- */

static uint64_t
word_of_double(double value)
{
    uint64_t bits;
    if (value != value) {
        return UINT64_MAX - 1; /* NaN: above all */
    }
    value = value == 0 ? 0 : value;
    memcpy(&bits, &value, sizeof(bits));
    return (bits >> 63) != 0 ? ~bits : bits | (uint64_t)1 << 63;
}

/* Seven bytes, then how many are left: so "a" comes before "a\0". The 2 keeps the word away
 * from those of NULLs. */
static enum tie
word_of_text(struct slice bytes, size_t offset, uint64_t *word_out)
{
    size_t left = MIN(bytes.size - offset, TEXT_WORD_BYTES + 1);
    *word_out = (word_of_bytes(bytes, offset) & ~UINT64_C(0xff)) | (2 + left);
    return left > TEXT_WORD_BYTES ? TIE_GOES_ON : TIE_EQUAL;
}

static enum tie
word_of_own_order(const struct rows_column *column, uint32_t row, uint64_t *word_out)
{
    const struct type *type = column->type;
    struct value value;
    vector_get(&(struct vector){.type = type, .data = column->data}, row, &value);
    if (type->physical == PHYSICAL_F32 || type->physical == PHYSICAL_F64) {
        *word_out =
            word_of_double(type->physical == PHYSICAL_F32 ? (double)value.f32 : value.f64);
        return TIE_EQUAL;
    }
    *word_out = MIDDLE_WORD;
    return type->ops->abbreviate != NULL && type->ops->abbreviate(&value, word_out)
               ? TIE_EQUAL
               : TIE_UNKNOWN;
}

static enum tie
word_of_integer(int64_t value, uint64_t *word_out)
{
    *word_out = (uint64_t)value ^ MIDDLE_WORD;
    return TIE_EQUAL;
}

static enum tie
word_of(const struct rows_column *column, uint32_t row, size_t offset, uint64_t *word_out)
{
    const uint8_t *at = column->data + (size_t)row * column->size;
    struct slice bytes;
    switch (column->order) {
    case ORDER_U8:
        return word_of_integer(*at, word_out);
    case ORDER_I16:
        return word_of_integer((int16_t)get_u16(at), word_out);
    case ORDER_I32:
        return word_of_integer((int32_t)get_u32(at), word_out);
    case ORDER_U32:
        return word_of_integer(get_u32(at), word_out);
    case ORDER_I64:
        return word_of_integer((int64_t)get_u64(at), word_out);
    case ORDER_WIDE:
        return word_of_text(slice_make(at, column->size), offset, word_out);
    case ORDER_PADDED:
    case ORDER_BYTES:
        memcpy(&bytes, at, sizeof(bytes));
        while (column->order == ORDER_PADDED && bytes.size > 0 &&
               bytes.data[bytes.size - 1] == ' ') {
            bytes.size--;
        }
        return word_of_text(bytes, offset, word_out);
    case ORDER_OWN:
        break;
    }
    return word_of_own_order(column, row, word_out);
}

/* NULLs take the lowest or the highest word. A value that would have one of these shares the
 * word beside it. */
static struct sort_item
make_item(const struct row_order *order, uint32_t row, struct word_place place)
{
    if (order->key_count == 0) {
        return (struct sort_item){.payload = row};
    }
    const struct row_order_key *key = &order->keys[place.key_no];
    const struct rows_column *column = &order->rows->columns[key->column];
    if (column->nulls != NULL && column->nulls[row]) {
        return (struct sort_item){.word = key->nulls_first ? 0 : UINT64_MAX, .payload = row};
    }
    uint64_t word;
    enum tie tie = word_of(column, row, place.offset, &word);
    word = key->descending ? ~word : word;
    if (UNLIKELY(word <= 1 || word >= UINT64_MAX - 1)) {
        word = word <= 1 ? 1 : UINT64_MAX - 1;
        tie = TIE_UNKNOWN;
    }
    return (struct sort_item){.word = word, .payload = (uint64_t)tie << 32 | row};
}

/* ---- comparing ---- */

int
row_order__compare_key(const struct row_order_key *key, const struct rows *x, uint32_t a,
                       const struct rows *y, uint32_t b)
{
    const struct rows_column *x_column = &x->columns[key->column];
    const struct rows_column *y_column = &y->columns[key->column];
    bool a_null = x_column->nulls != NULL && x_column->nulls[a];
    bool b_null = y_column->nulls != NULL && y_column->nulls[b];
    if (a_null || b_null) {
        return a_null == b_null ? 0 : (a_null == key->nulls_first ? -1 : 1);
    }
    int sign = rows__compare_columns(x_column, a, y_column, b);
    return key->descending ? -sign : sign;
}

static int
compare_from_key(unsigned key_no, const struct row_order *x, uint32_t a,
                 const struct row_order *y, uint32_t b)
{
    int sign = 0;
    for (; sign == 0 && key_no < x->key_count; key_no++) {
        sign = row_order__compare_key(&x->keys[key_no], x->rows, a, y->rows, b);
    }
    return sign;
}

void
row_order__note(struct row_order *order, struct sort_item *items)
{
    order->items = items;
    for (uint32_t i = 0; i < order->rows->count; i++) {
        items[i] = make_item(order, i, (struct word_place){0});
    }
}

int
row_order__compare_places(const struct row_order *x, uint32_t x_place,
                          const struct row_order *y, uint32_t y_place)
{
    const struct sort_item *a = &x->items[x_place], *b = &y->items[y_place];
    if (a->word != b->word) {
        return a->word < b->word ? -1 : 1;
    }
    return compare_from_key(tie_of(a) == TIE_EQUAL ? 1 : 0, x, row_of(a), y, row_of(b));
}

/* ---- sorting; false means that the statement was cancelled ---- */

struct sorting {
    const struct row_order *order;
    struct sort_item *spare; /* as many as there are rows */
};

/* A merge sort by whole keys, of rows that tie in the keys before `key_no`. */
static bool
sort_by_comparing(const struct sorting *sorting, struct sort_item *items, size_t count,
                  unsigned key_no)
{
    size_t half = count / 2;
    if (count < 2) {
        return true;
    }
    if (!sort_by_comparing(sorting, items, half, key_no) ||
        !sort_by_comparing(sorting, items + half, count - half, key_no)) {
        return false;
    }
    const struct row_order *order = sorting->order;
    const struct sort_item *lower = memcpy(sorting->spare, items, half * sizeof(*items));
    for (size_t a = 0, b = half, to = 0; a < half; to++) {
        bool upper_first = b < count && compare_from_key(key_no, order, row_of(&items[b]),
                                                         order, row_of(&lower[a])) < 0;
        items[to] = upper_first ? items[b++] : lower[a++];
        if (waiter_work(WORD_STEPS)) {
            return false;
        }
    }
    return true;
}

static bool
set_words(const struct row_order *order, struct sort_item *items, size_t count,
          struct word_place place)
{
    for (size_t from = 0; from < count; from += BATCH_ROWS_MAX) {
        size_t to = MIN(from + BATCH_ROWS_MAX, count);
        for (size_t i = from; i < to; i++) {
            items[i] = make_item(order, row_of(&items[i]), place);
        }
        if (waiter_work((to - from) * WORD_STEPS)) {
            return false;
        }
    }
    return true;
}

static struct word_place
next_place(struct word_place place, enum tie tie)
{
    place.word_no = tie == TIE_UNKNOWN ? WORDS_MAX : place.word_no + 1;
    place.key_no += tie == TIE_EQUAL;
    place.offset = tie == TIE_GOES_ON ? place.offset + TEXT_WORD_BYTES : 0;
    return place;
}

/* Rows that tie in all words before `place`. */
static bool
sort_from(const struct sorting *sorting, struct sort_item *items, size_t count,
          struct word_place place)
{
    if (place.key_no == sorting->order->key_count) {
        return true;
    }
    if (place.word_no == WORDS_MAX) {
        return sort_by_comparing(sorting, items, count, place.key_no);
    }
    if (!set_words(sorting->order, items, count, place) ||
        !word_sort(items, sorting->spare, count, waiter_work)) {
        return false;
    }
    for (size_t from = 0, ties; from < count; from += ties) {
        ties = word_sort_ties(items + from, count - from);
        if (ties > 1 &&
            !sort_from(sorting, items + from, ties, next_place(place, tie_of(&items[from])))) {
            return false;
        }
    }
    return true;
}

enum status
row_order__sort(struct row_order *order)
{
    struct execution *ex = order->rows->ex;
    uint32_t count = order->rows->count;
    size_t bytes = sizeof(*order->items) * MAX(count, 1U);
    uint64_t limit = ex->cx->memory_limit_bytes;
    row_order__forget(order);
    if (limit != 0 && ex->memory_used + bytes > limit + SORT_BYTES_FREE) {
        return sql_out_of_memory(ex->cx);
    }
    struct sorting sorting = {.order = order, .spare = memory_alloc(bytes)};
    order->items = memory_alloc(bytes);
    if (order->items == NULL || sorting.spare == NULL) {
        memory_free(sorting.spare);
        return sql_out_of_memory(ex->cx);
    }
    for (uint32_t i = 0; i < count; i++) {
        order->items[i].payload = i;
    }
    bool sorted = sort_from(&sorting, order->items, count, (struct word_place){0});
    memory_free(sorting.spare);
    return sorted ? STATUS_OK : waiter_report_work(ex->cx->diag);
}

uint32_t
row_order__row(const struct row_order *order, uint32_t place)
{
    return row_of(&order->items[place]);
}

void
row_order__gather(const struct row_order *order, uint32_t first, unsigned count,
                  unsigned first_column, unsigned column_count, struct vector *out,
                  struct arena *arena)
{
    uint32_t numbers[BATCH_ROWS_MAX];
    for (unsigned i = 0; i < count; i++) {
        numbers[i] = row_of(&order->items[first + i]);
    }
    for (unsigned i = 0; i < column_count; i++) {
        rows__gather(order->rows, first_column + i, numbers, count, &out[i], arena);
    }
}

void
row_order__forget(struct row_order *order)
{
    memory_free(order->items);
    order->items = NULL;
}
