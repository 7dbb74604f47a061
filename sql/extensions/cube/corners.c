/* corners.c: the geometry of corners.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/cube/corners.h"

#include <math.h>

bool
cube_is_point(const struct cube *cube)
{
    bool is_equal = true;
    for (unsigned i = 0; is_equal && i < cube->count; i++) {
        is_equal = cube->corners[0][i] == cube->corners[1][i];
    }
    return is_equal || cube->is_point;
}

struct slice
cube_store_box(struct cube *cube, struct arena *arena)
{
    cube->is_point = false;
    cube->is_point = cube_is_point(cube);
    return cube_store(cube, arena);
}

static double
coordinate(const struct cube *cube, unsigned corner, size_t axis)
{
    return axis < cube->count ? cube->corners[corner][axis] : 0;
}

struct cube_edge
cube_edge(const struct cube *cube, size_t axis)
{
    const double first = coordinate(cube, 0, axis), second = coordinate(cube, 1, axis);
    return (struct cube_edge){cube_least(first, second), cube_greatest(first, second)};
}

/* Compares all lower bounds of the axes from `begin` to before `end`, then the upper ones. */
static int
compare_axes(const struct cube *a, const struct cube *b, unsigned begin, unsigned end)
{
    int by_low = 0, by_high = 0;
    for (unsigned i = begin; by_low == 0 && i < end; i++) {
        const struct cube_edge x = cube_edge(a, i), y = cube_edge(b, i);
        by_low = (x.low > y.low) - (x.low < y.low);
        by_high = by_high != 0 ? by_high : (x.high > y.high) - (x.high < y.high);
    }
    return by_low != 0 ? by_low : by_high;
}

int
cube_compare(const struct cube *a, const struct cube *b)
{
    const unsigned common = MIN(a->count, b->count);
    int order = compare_axes(a, b, 0, common);
    order = order != 0 ? order : compare_axes(a, b, common, MAX(a->count, b->count));
    return order != 0 ? order : (a->count > b->count) - (a->count < b->count);
}

/* The order of the cubes matters only between equal infinities, and for the sign of a zero. */
double
cube_gap(const struct cube *a, const struct cube *b, unsigned axis)
{
    if (isunordered(coordinate(a, 0, axis), coordinate(a, 1, axis)) ||
        isunordered(coordinate(b, 0, axis), coordinate(b, 1, axis))) {
        return 0;
    }
    const bool is_turned = a->count < b->count;
    const struct cube_edge x = cube_edge(is_turned ? b : a, axis),
                           y = cube_edge(is_turned ? a : b, axis);
    return fabs(x.high <= y.low ? y.low - x.high : x.low > y.high ? x.low - y.high : 0);
}

double
cube_distance(const struct cube *a, const struct cube *b)
{
    double sum = 0;
    for (unsigned i = 0; i < MAX(a->count, b->count); i++) {
        const double gap = cube_gap(a, b, i);
        sum += gap * gap;
    }
    return sqrt(sum);
}

void
cube_enlarge(struct cube *cube, double radius, int32_t count)
{
    const unsigned added = radius > 0 && count > 0 ? (unsigned)count : 0;
    const unsigned total = MAX(cube->count, MIN(added, CUBE_DIMENSIONS_MAX));
    for (unsigned i = 0; i < total; i++) {
        const bool is_turned = coordinate(cube, 0, i) >= coordinate(cube, 1, i);
        const double low = coordinate(cube, is_turned, i) - radius,
                     high = coordinate(cube, !is_turned, i) + radius;
        cube->corners[0][i] = low > high ? (low + high) / 2 : low;
        cube->corners[1][i] = low > high ? (low + high) / 2 : high;
    }
    cube->count = total;
}
