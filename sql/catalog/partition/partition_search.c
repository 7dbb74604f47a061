/* partition_search.c: the segments of a partitioned table's key, and searches in them. See
 * partition.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/partition/partition.h"
#include "sql/types/cross_type.h"

#include <stdlib.h>

int
partition_compare_bounds(const struct partitioning *p, const struct bound_value *a,
                         const struct bound_value *b)
{
    for (unsigned i = 0; i < p->key_count; i++) {
        if (a[i].infinity != 0 || b[i].infinity != 0) {
            return a[i].infinity - b[i].infinity; /* the columns behind it do not count */
        }
        int order = value_compare(p->keys[i].type, &a[i].value, &b[i].value);
        if (order != 0) {
            return order;
        }
    }
    return 0;
}

/* How many points are below the first `count` columns of a key; with `or_equal`, not above. */
static unsigned
points_below(const struct partitioning *p, const struct value *key, unsigned count,
             bool or_equal)
{
    unsigned low = 0, high = p->point_count;
    while (low < high) {
        unsigned middle = low + (high - low) / 2;
        const struct bound_value *point = p->points[middle];
        int order = 0;
        for (unsigned i = 0; order == 0 && i < count; i++) {
            order = point[i].infinity != 0
                        ? point[i].infinity
                        : value_compare(p->keys[i].type, &point[i].value, &key[i]);
        }
        if (order < 0 || (order == 0 && or_equal)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* ---- the index ---- */
/* The lowest value of a list; NULL if it has none but NULL. */
static const struct bound_value *
first_point(const struct partitioning *p, const struct partition_bound *bound)
{
    const struct bound_value *first = NULL;
    for (unsigned i = 0; i < bound->count; i++) {
        const struct bound_value *value = &bound->values[i];
        if (!value->value.is_null &&
            (first == NULL || partition_compare_bounds(p, value, first) < 0)) {
            first = value;
        }
    }
    return first;
}

static int
compare_partitions(const void *left, const void *right, void *arg)
{
    const struct partitioning *p = arg;
    const struct partition_bound *a = &((const struct partition *)left)->bound;
    const struct partition_bound *b = &((const struct partition *)right)->bound;
    if (a->is_default || b->is_default) {
        return a->is_default - b->is_default;
    }
    if (p->strategy == PARTITION_BY_HASH) {
        return a->modulus != b->modulus ? (int)a->modulus - (int)b->modulus
                                        : (int)a->remainder - (int)b->remainder;
    }
    bool is_list = p->strategy == PARTITION_BY_LIST;
    const struct bound_value *x = is_list ? first_point(p, a) : a->values;
    const struct bound_value *y = is_list ? first_point(p, b) : b->values;
    return x == NULL || y == NULL ? (x == NULL) - (y == NULL)
                                  : partition_compare_bounds(p, x, y);
}

static int
compare_points(const void *left, const void *right, void *p)
{
    return partition_compare_bounds(p, *(const struct bound_value *const *)left,
                                    *(const struct bound_value *const *)right);
}

static void
make_segments(struct partitioning *p, unsigned count, struct arena *arena)
{
    p->segment_count = count;
    p->owners = arena_array(arena, int, count);
    for (unsigned i = 0; i < count; i++) {
        p->owners[i] = PARTITION_NONE;
    }
}

/* Segment n lies between the points n - 1 and n. */
static void
index_ranges(struct partitioning *p, unsigned count, struct arena *arena)
{
    p->points = arena_array(arena, const struct bound_value *, 2 * count + 1);
    make_segments(p, 2 * count + 2, arena);
    for (unsigned i = 0; i < count; i++) {
        const struct bound_value *lower = p->partitions[i].bound.values;
        if (i == 0 || partition_compare_bounds(p, p->points[p->point_count - 1], lower) != 0) {
            p->points[p->point_count++] = lower;
        }
        p->owners[p->point_count] = (int)i;
        p->points[p->point_count++] = lower + p->key_count;
    }
    p->segment_count = p->point_count + 2;
}

/* Segment 2n + 1 is point n. */
static unsigned
list_segment(const struct partitioning *p, const struct value *value)
{
    if (value->is_null) {
        return p->segment_count - 1;
    }
    unsigned below = points_below(p, value, 1, false);
    bool is_point = below < p->point_count &&
                    value_compare(p->keys[0].type, &p->points[below]->value, value) == 0;
    return 2 * below + is_point;
}

static void
index_lists(struct partitioning *p, unsigned count, struct arena *arena)
{
    unsigned room = 1;
    for (unsigned i = 0; i < count; i++) {
        room += p->partitions[i].bound.count;
    }
    p->points = arena_array(arena, const struct bound_value *, room);
    for (unsigned i = 0; i < count; i++) {
        const struct partition_bound *bound = &p->partitions[i].bound;
        for (unsigned k = 0; k < bound->count; k++) {
            p->points[p->point_count] = &bound->values[k];
            p->point_count += !bound->values[k].value.is_null;
        }
    }
    qsort_r(p->points, p->point_count, sizeof(*p->points), compare_points, p);
    make_segments(p, 2 * p->point_count + 2, arena);
    for (unsigned i = 0; i < count; i++) {
        const struct partition_bound *bound = &p->partitions[i].bound;
        for (unsigned k = 0; k < bound->count; k++) {
            p->owners[list_segment(p, &bound->values[k].value)] = (int)i;
        }
    }
}

/* Each modulus divides the greatest one. */
static void
index_hashes(struct partitioning *p, struct arena *arena)
{
    make_segments(p, p->count == 0 ? 1 : p->partitions[p->count - 1].bound.modulus, arena);
    for (unsigned i = 0; i < p->count; i++) {
        const struct partition_bound *bound = &p->partitions[i].bound;
        for (unsigned at = bound->remainder; at < p->segment_count; at += bound->modulus) {
            p->owners[at] = (int)i;
        }
    }
}

void
partitioning_index(struct partitioning *p, struct arena *arena)
{
    qsort_r(p->partitions, p->count, sizeof(*p->partitions), compare_partitions, p);
    bool has_default = p->count > 0 && p->partitions[p->count - 1].bound.is_default;
    p->default_no = has_default ? (int)p->count - 1 : PARTITION_NONE;
    if (p->strategy == PARTITION_BY_RANGE) {
        index_ranges(p, p->count - has_default, arena);
    } else if (p->strategy == PARTITION_BY_LIST) {
        index_lists(p, p->count - has_default, arena);
    } else {
        index_hashes(p, arena);
    }
}

/* ---- searches ---- */
static unsigned
segment_of(const struct partitioning *p, const struct value *key)
{
    if (p->strategy == PARTITION_BY_HASH) {
        return (unsigned)(partition_hash(p, key) % p->segment_count);
    }
    if (p->strategy == PARTITION_BY_LIST) {
        return list_segment(p, key);
    }
    for (unsigned i = 0; i < p->key_count; i++) {
        if (key[i].is_null) {
            return p->segment_count - 1;
        }
    }
    return points_below(p, key, p->key_count, true);
}

int
partition_find(const struct partitioning *p, const struct value *key)
{
    int owner = p->owners[segment_of(p, key)];
    return owner != PARTITION_NONE ? owner : p->default_no;
}

unsigned
partition_null_segment(const struct partitioning *p)
{
    ASSERT(p->key_count == 1);
    return segment_of(p, &(struct value){.is_null = true});
}

/* The values of a condition in the types of the key. Keys that equal them lie from `low` to
 * `high`. */
struct placed_key {
    struct value low[PARTITION_KEYS_MAX], high[PARTITION_KEYS_MAX];
    unsigned count; /* it ends with the first value that the key's type cannot hold exactly */
    bool is_exact;
};

static void
place_key(const struct partitioning *p, const struct key_condition *c, struct placed_key *out)
{
    out->is_exact = true;
    for (out->count = 0; out->is_exact && out->count < c->count; out->count++) {
        unsigned i = out->count;
        const struct type *type = p->keys[i].type;
        struct value_place place = {c->values[i], c->values[i], true};
        if (c->types[i] != type && cross_type_common(type, c->types[i]) != NULL) {
            place = cross_type_place(c->types[i], &c->values[i], type, c->zone);
        }
        out->low[i] = place.low;
        out->high[i] = place.high;
        out->is_exact = place.is_exact;
    }
}

/* The segments of the keys whose first `count` columns are above `low` or below `high`. */
static unsigned
first_segment(const struct partitioning *p, const struct value *low, unsigned count,
              bool inclusive)
{
    if (p->strategy == PARTITION_BY_LIST) {
        unsigned segment = list_segment(p, low);
        return segment + (!inclusive && segment % 2 == 1);
    }
    if (count == 0) { /* no key lies below MINVALUE */
        return p->point_count > 0 && p->points[0]->infinity < 0;
    }
    unsigned first = points_below(p, low, count, !inclusive || count == p->key_count);
    bool starts_there = first < p->point_count && count < p->key_count &&
                        p->points[first][count].infinity < 0 &&
                        points_below(p, low, count, true) > first;
    return first + starts_there;
}

static unsigned
last_segment(const struct partitioning *p, const struct value *high, unsigned count,
             bool inclusive)
{
    if (p->strategy == PARTITION_BY_LIST) {
        unsigned segment = list_segment(p, high);
        return segment - (!inclusive && segment % 2 == 1);
    }
    if (count == 0) {
        return p->point_count -
               (p->point_count > 0 && p->points[p->point_count - 1]->infinity > 0);
    }
    return points_below(p, high, count, inclusive);
}

static void
mark_between(bool *segments, unsigned first, unsigned last)
{
    if (first <= last) {
        memset(segments + first, true, last - first + 1);
    }
}

void
partition_mark_segments(const struct partitioning *p, const struct key_condition *c,
                        bool *segments)
{
    struct placed_key key;
    place_key(p, c, &key);
    if (p->strategy == PARTITION_BY_HASH) {
        bool is_one = c->sign == '=' && c->count == p->key_count && key.is_exact;
        unsigned first = is_one ? segment_of(p, key.low) : 0;
        mark_between(segments, first, is_one ? first : p->segment_count - 1);
        return;
    }
    char sign = key.count < c->count ? '=' : c->sign;
    bool inclusive = sign == '=' || c->inclusive || !key.is_exact;
    bool is_list = p->strategy == PARTITION_BY_LIST;
    unsigned first = sign != '<' ? first_segment(p, key.low, key.count, inclusive)
                     : is_list   ? 0
                                 : first_segment(p, key.low, key.count - 1, true);
    unsigned last = sign != '>' ? last_segment(p, key.high, key.count, inclusive)
                    : is_list   ? p->segment_count - 2
                                : last_segment(p, key.high, key.count - 1, true);
    mark_between(segments, first, last);
    segments[p->segment_count - 1] |= c->count < p->key_count; /* a later column may be NULL */
}
