/* definition.c: cube, boxes and points in many dimensions: its type, functions and operators.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/extensions/cube/corners.h"
#include "sql/func/implement.h"
#include "sql/types/array.h"

#define BTREE_CLASS 15090U

static const struct type_extras extras = {
    .io_name = "cube_", .io_symbol = "cube_", .append_form = cube_append_form};
const struct type TYPE_CUBE[1] = {{.name = "cube",
                                   .sql_name = "cube",
                                   .physical = PHYSICAL_BYTES,
                                   .order = ORDER_OWN,
                                   .column_kind = COLUMN_KEYED,
                                   .length = -1,
                                   .align = 'd',
                                   .storage = 'p',
                                   .category = 'U',
                                   .operator_class = BTREE_CLASS,
                                   .acts_as = TYPE_CUBE,
                                   .ops = &cube_type_ops,
                                   .extras = &extras}};

/* ---- making a cube ---- */

static enum status
refuse_size(struct func_call *call, const char *message)
{
    diag_fail(call->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED, "%s", message);
    diag_detail(call->diag, CUBE_TOO_LARGE);
    return STATUS_LIMIT;
}

static enum status
refuse_element(struct func_call *call, const char *message)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_ARRAY_SUBSCRIPT_ERROR, "%s", message);
}

static enum status
open_array(struct func_call *call, const struct type *type, struct slice bytes,
           struct array *array_out)
{
    *array_out = array_open(type, bytes);
    return array_out->nulls == NULL
               ? STATUS_OK
               : refuse_element(call, "cannot work with arrays containing NULLs");
}

/* One array is a point, and two are the corners of a box. */
EXTENSION_ROWS(from_arrays)
{
    struct array arrays[2];
    struct cube cube;
    cube.is_point = call->arg_count == 1;
    TRY(open_array(call, TYPE_FLOAT8_ARRAY, v[0].bytes, &arrays[0]));
    TRY(open_array(call, TYPE_FLOAT8_ARRAY, v[!cube.is_point].bytes, &arrays[1]));
    if (arrays[0].count > CUBE_DIMENSIONS_MAX) {
        return refuse_size(call, cube.is_point ? "array is too long" : "can't extend cube");
    }
    if (arrays[0].count != arrays[1].count) {
        return refuse_element(call, "UR and LL arrays must be of same length");
    }
    struct value first, second;
    for (cube.count = 0; array_next(&arrays[0], &first) && array_next(&arrays[1], &second);
         cube.count++) {
        cube.corners[0][cube.count] = first.f64;
        cube.corners[1][cube.count] = second.f64;
    }
    out->bytes =
        cube.is_point ? cube_store(&cube, call->arena) : cube_store_box(&cube, call->arena);
    return STATUS_OK;
}

/* Adds a dimension that has one number or two. */
static enum status
extend(struct func_call *call, struct cube *cube, const struct value *numbers, unsigned count,
       struct value *out)
{
    if (cube->count == CUBE_DIMENSIONS_MAX) {
        return refuse_size(call, "can't extend cube");
    }
    cube->corners[0][cube->count] = numbers[0].f64;
    cube->corners[1][cube->count++] = numbers[count - 1].f64;
    cube->is_point = cube->is_point && (count == 1 || numbers[0].f64 == numbers[1].f64);
    out->bytes = cube_store(cube, call->arena);
    return STATUS_OK;
}

EXTENSION_ROWS(from_numbers)
{
    return extend(call, &(struct cube){.is_point = true}, v, call->arg_count, out);
}

EXTENSION_ROWS(with_numbers)
{
    struct cube cube;
    cube_open(v[0].bytes, &cube);
    return extend(call, &cube, v + 1, call->arg_count - 1, out);
}

EXTENSION_ROWS(subset)
{
    struct cube whole, part;
    struct array axes;
    cube_open(v[0].bytes, &whole);
    TRY(open_array(call, TYPE_INT4_ARRAY, v[1].bytes, &axes));
    if (axes.count > CUBE_DIMENSIONS_MAX) {
        return refuse_size(call, "array is too long");
    }
    part.is_point = whole.is_point;
    part.count = 0;
    for (struct value axis; array_next(&axes, &axis); part.count++) {
        if (axis.i32 < 1 || (unsigned)axis.i32 > whole.count) {
            return refuse_element(call, "Index out of bounds");
        }
        part.corners[0][part.count] = whole.corners[0][axis.i32 - 1];
        part.corners[1][part.count] = whole.corners[1][axis.i32 - 1];
    }
    out->bytes = cube_store(&part, call->arena);
    return STATUS_OK;
}

/* ---- one cube ---- */

/* Defines a function whose body has the first argument as `cube`. */
#define DEFINE_OF_CUBE(name)                                                                   \
    static enum status name##_of(struct func_call *call, struct cube *cube,                    \
                                 const struct value *v, struct value *out);                    \
    EXTENSION_ROWS(name)                                                                       \
    {                                                                                          \
        struct cube cube;                                                                      \
        cube_open(v[0].bytes, &cube);                                                          \
        return name##_of(call, &cube, v, out);                                                 \
    }                                                                                          \
    static enum status name##_of(struct func_call *call, struct cube *cube,                    \
                                 const struct value *v, struct value *out)

EXTENSION_ROWS(as_binary)
{
    out->bytes = arena_copy(call->arena, cube_binary(v[0].bytes));
    return STATUS_OK;
}

DEFINE_OF_CUBE(dimensions)
{
    UNUSED(call);
    UNUSED(v);
    out->i32 = (int32_t)cube->count;
    return STATUS_OK;
}

DEFINE_OF_CUBE(is_point)
{
    UNUSED(call);
    UNUSED(v);
    out->b = cube_is_point(cube);
    return STATUS_OK;
}

DEFINE_OF_CUBE(volume)
{
    UNUSED(call);
    UNUSED(v);
    out->f64 = cube->is_point || cube->count == 0 ? 0 : 1;
    for (unsigned i = 0; !cube->is_point && i < cube->count; i++) {
        const double side = cube->corners[1][i] - cube->corners[0][i];
        out->f64 *= side < 0 ? -side : side; /* -0 stays, as in PostgreSQL */
    }
    return STATUS_OK;
}

DEFINE_OF_CUBE(lower_bound)
{
    UNUSED(call);
    out->f64 = v[1].i32 < 1 ? 0 : cube_edge(cube, (size_t)v[1].i32 - 1).low;
    return STATUS_OK;
}

DEFINE_OF_CUBE(upper_bound)
{
    UNUSED(call);
    out->f64 = v[1].i32 < 1 ? 0 : cube_edge(cube, (size_t)v[1].i32 - 1).high;
    return STATUS_OK;
}

/* The numbers of the first corner are counted first. */
DEFINE_OF_CUBE(nth_number)
{
    const unsigned no = (unsigned)v[1].i32 - 1;
    if (no >= 2 * cube->count) {
        return refuse_element(
            call, arena_printf(call->arena, "cube index %d is out of bounds", v[1].i32));
    }
    out->f64 = no < cube->count ? cube->corners[0][no] : cube->corners[1][no - cube->count];
    return STATUS_OK;
}

/* Each axis counts with its lower and its upper bound. A negative index negates the bound. */
DEFINE_OF_CUBE(nth_bound)
{
    const int64_t index = v[1].i32;
    if (index == 0) {
        return refuse_element(call, "zero cube index is not defined");
    }
    const size_t no = (size_t)(index < 0 ? -index : index) - 1;
    const struct cube_edge edge = cube_edge(cube, no / 2);
    const double bound = no % 2 == 0 ? edge.low : edge.high;
    out->f64 = index < 0 ? -bound : bound;
    return STATUS_OK;
}

DEFINE_OF_CUBE(enlarged)
{
    cube_enlarge(cube, v[1].f64, v[2].i32);
    out->bytes = cube_store_box(cube, call->arena);
    return STATUS_OK;
}

/* ---- two cubes ---- */

/* Defines a function whose result is an expression of the cubes `a` and `b`. */
#define DEFINE_OF_PAIR(name, field, expression)                                                \
    EXTENSION_ROWS(name)                                                                       \
    {                                                                                          \
        UNUSED(call);                                                                          \
        struct cube a, b;                                                                      \
        cube_open(v[0].bytes, &a);                                                             \
        cube_open(v[1].bytes, &b);                                                             \
        out->field = (expression);                                                             \
        return STATUS_OK;                                                                      \
    }

/* The dimensions that only the outer cube has do not count. */
static bool
contains(const struct cube *outer, const struct cube *inner)
{
    bool fails = false;
    for (unsigned i = 0; !fails && i < inner->count; i++) {
        const struct cube_edge x = cube_edge(outer, i), y = cube_edge(inner, i);
        fails = i < outer->count ? x.low > y.low || x.high < y.high
                                 : inner->corners[0][i] != 0 || inner->corners[1][i] != 0;
    }
    return !fails;
}

static bool
overlaps(const struct cube *a, const struct cube *b)
{
    bool fails = false;
    for (unsigned i = 0; !fails && i < MAX(a->count, b->count); i++) {
        const struct cube_edge x = cube_edge(a, i), y = cube_edge(b, i);
        fails = x.low > y.high || x.high < y.low;
    }
    return !fails;
}

/* The sum of the gaps along all axes, or the largest of them. */
static double
along_axes(const struct cube *a, const struct cube *b, bool adds)
{
    double result = 0;
    for (unsigned i = 0; i < MAX(a->count, b->count); i++) {
        const double gap = cube_gap(a, b, i);
        result = adds ? result + gap : cube_greatest(gap, result);
    }
    return result;
}

/* The union or the intersection. Which number is the second one decides for NaN and -0. */
static struct slice
combine(const struct cube *a, const struct cube *b, bool unites, struct arena *arena)
{
    const struct cube *wide = a->count < b->count ? b : a, *narrow = wide == a ? b : a;
    struct cube result;
    result.count = wide->count;
    for (unsigned i = 0; i < wide->count; i++) {
        const struct cube_edge x = cube_edge(i < narrow->count ? wide : narrow, i),
                               y = cube_edge(i < narrow->count ? narrow : wide, i);
        result.corners[0][i] = (unites ? cube_least : cube_greatest)(x.low, y.low);
        result.corners[1][i] = (unites ? cube_greatest : cube_least)(x.high, y.high);
    }
    return cube_store_box(&result, arena);
}

DEFINE_OF_PAIR(is_around, b, contains(&a, &b))
DEFINE_OF_PAIR(is_inside, b, contains(&b, &a))
DEFINE_OF_PAIR(is_overlapping, b, overlaps(&a, &b))
DEFINE_OF_PAIR(euclidean, f64, cube_distance(&a, &b))
DEFINE_OF_PAIR(taxicab, f64, along_axes(&a, &b, true))
DEFINE_OF_PAIR(chebyshev, f64, along_axes(&a, &b, false))
DEFINE_OF_PAIR(united, bytes, combine(&a, &b, true, call->arena))
DEFINE_OF_PAIR(intersected, bytes, combine(&a, &b, false, call->arena))
DEFINE_OF_PAIR(order_of, i32, cube_compare(&a, &b))
DEFINE_OF_PAIR(cubes_eq, b, cube_compare(&a, &b) == 0)
DEFINE_OF_PAIR(cubes_ne, b, cube_compare(&a, &b) != 0)
DEFINE_OF_PAIR(cubes_lt, b, cube_compare(&a, &b) < 0)
DEFINE_OF_PAIR(cubes_gt, b, cube_compare(&a, &b) > 0)
DEFINE_OF_PAIR(cubes_le, b, cube_compare(&a, &b) <= 0)
DEFINE_OF_PAIR(cubes_ge, b, cube_compare(&a, &b) >= 0)

/* ---- the members ---- */

static const struct operator_class btree_class = {.oid = BTREE_CLASS,
                                                  .family = BTREE_CLASS,
                                                  .name = "cube_ops",
                                                  .family_name = "cube_ops",
                                                  .input = TYPE_CUBE,
                                                  .method = METHOD_BTREE,
                                                  .is_default = true,
                                                  .extension = "cube"};

#define ROW(name, code, result, ...) EXTENSION_BATCH(name, name, code, result, __VA_ARGS__)
#define MAKER(symbol, code, ...) EXTENSION_BATCH("cube", symbol, code, TYPE_CUBE, __VA_ARGS__)
#define PAIR(name, code, result) ROW(name, code, result, TYPE_CUBE, TYPE_CUBE)
#define NTH(name, code) ROW(name, code, TYPE_FLOAT8, TYPE_CUBE, TYPE_INT4)
static const struct extension_function functions[] = {
    {MAKER("cube_a_f8_f8", from_arrays, TYPE_FLOAT8_ARRAY, TYPE_FLOAT8_ARRAY)},
    {MAKER("cube_a_f8", from_arrays, TYPE_FLOAT8_ARRAY)},
    {PAIR("cube_eq", cubes_eq, TYPE_BOOL), .signs = {"="}},
    {PAIR("cube_ne", cubes_ne, TYPE_BOOL), .signs = {"<>"}},
    {PAIR("cube_lt", cubes_lt, TYPE_BOOL), .signs = {"<"}},
    {PAIR("cube_gt", cubes_gt, TYPE_BOOL), .signs = {">"}},
    {PAIR("cube_le", cubes_le, TYPE_BOOL), .signs = {"<="}},
    {PAIR("cube_ge", cubes_ge, TYPE_BOOL), .signs = {">="}},
    {PAIR("cube_cmp", order_of, TYPE_INT4)},
    {PAIR("cube_contains", is_around, TYPE_BOOL), .signs = {"@>"}},
    {PAIR("cube_contained", is_inside, TYPE_BOOL), .signs = {"<@"}},
    {PAIR("cube_overlap", is_overlapping, TYPE_BOOL), .signs = {"&&"}},
    {PAIR("cube_union", united, TYPE_CUBE)},
    {PAIR("cube_inter", intersected, TYPE_CUBE)},
    {ROW("cube_size", volume, TYPE_FLOAT8, TYPE_CUBE)},
    {ROW("cube_subset", subset, TYPE_CUBE, TYPE_CUBE, TYPE_INT4_ARRAY)},
    {PAIR("cube_distance", euclidean, TYPE_FLOAT8), .signs = {"<->"}},
    {PAIR("distance_chebyshev", chebyshev, TYPE_FLOAT8), .signs = {"<=>"}},
    {PAIR("distance_taxicab", taxicab, TYPE_FLOAT8), .signs = {"<#>"}},
    {ROW("cube_dim", dimensions, TYPE_INT4, TYPE_CUBE)},
    {NTH("cube_ll_coord", lower_bound)},
    {NTH("cube_ur_coord", upper_bound)},
    {NTH("cube_coord", nth_number), .signs = {"->"}},
    {NTH("cube_coord_llur", nth_bound), .signs = {"~>"}},
    {MAKER("cube_f8", from_numbers, TYPE_FLOAT8)},
    {MAKER("cube_f8_f8", from_numbers, TYPE_FLOAT8, TYPE_FLOAT8)},
    {MAKER("cube_c_f8", with_numbers, TYPE_CUBE, TYPE_FLOAT8)},
    {MAKER("cube_c_f8_f8", with_numbers, TYPE_CUBE, TYPE_FLOAT8, TYPE_FLOAT8)},
    {ROW("cube_is_point", is_point, TYPE_BOOL, TYPE_CUBE)},
    {ROW("cube_enlarge", enlarged, TYPE_CUBE, TYPE_CUBE, TYPE_FLOAT8, TYPE_INT4)},
    {ROW("cube_send", as_binary, TYPE_BYTEA, TYPE_CUBE)},
};

const struct extension extension_cube = {
    .name = "cube",
    .version = "1.5",
    .older_versions = EXTENSION_VERSIONS("1.2", "1.3", "1.4"),
    .comment = "data type for multidimensional cubes",
    .is_trusted = true,
    .types = TYPE_CUBE,
    .type_count = 1,
    .functions = functions,
    .function_count = ARRAY_SIZE(functions),
    .classes = &btree_class,
    .class_count = 1,
    .unbuilt_functions =
        EXTENSION_NAMES("g_cube_consistent", "g_cube_distance", "g_cube_penalty",
                        "g_cube_picksplit", "g_cube_same", "g_cube_union"),
};
