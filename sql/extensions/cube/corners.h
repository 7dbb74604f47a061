/* corners.h: a cube, which is a box between two corners in up to 100 dimensions.
 *
 * Layout:   a value has the kind KEYED. Its rest is PostgreSQL's binary form: a u32 with the
 *           number of dimensions and, for a point, the highest bit; then the float8 numbers of
 *           the first corner and, unless it is a point, of the second. All are big-endian.
 * Promises: values are ordered by their lower bounds, then by their upper bounds, and then by
 *           the number of dimensions. A missing dimension counts as 0, and NaN is above all.
 * Thread:   pure functions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/extensions/extension.h"

#define CUBE_DIMENSIONS_MAX 100U
#define CUBE_TOO_LARGE "A cube cannot have more than 100 dimensions."

extern const struct type TYPE_CUBE[1];

/* The corners are kept as they were given, so either may have the lower bound of an axis. */
struct cube {
    unsigned count; /* of dimensions */
    bool is_point;  /* only the first corner is stored. It differs from equal corners by NaN. */
    double corners[2][CUBE_DIMENSIONS_MAX];
};

/* One dimension of a cube. */
struct cube_edge {
    double low, high;
};

void cube_open(struct slice value, struct cube *cube_out);
struct slice cube_store(const struct cube *cube, struct arena *arena);
/* As cube_store(), and as a point if the corners are equal. */
struct slice cube_store_box(struct cube *cube, struct arena *arena);
bool cube_is_point(const struct cube *cube);

/* Of two numbers that do not compare, these two give the second, as in PostgreSQL. */
static inline double
cube_least(double a, double b)
{
    return a < b ? a : b;
}

static inline double
cube_greatest(double a, double b)
{
    return a > b ? a : b;
}

/* An axis that the cube does not have runs from 0 to 0. */
struct cube_edge cube_edge(const struct cube *cube, size_t axis);
/* Returns -1, 0 or 1, as PostgreSQL's operators compare. That is not transitive: NaN equals
 * every number, and the common dimensions come first. So values are sorted by their keys. */
int cube_compare(const struct cube *a, const struct cube *b);
/* The distance between the cubes along one axis. */
double cube_gap(const struct cube *a, const struct cube *b, unsigned axis);
double cube_distance(const struct cube *a, const struct cube *b);
/* Moves each side outwards. A positive radius also adds dimensions, up to `count`. */
void cube_enlarge(struct cube *cube, double radius, int32_t count);

/* ---- forms.c ---- */
extern const struct type_ops cube_type_ops;
/* type_extras.append_form */
void cube_append_form(struct slice value, struct buf *out);
/* The binary form, which lies in the value. */
struct slice cube_binary(struct slice value);
