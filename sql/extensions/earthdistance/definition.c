/* definition.c: earthdistance, distances on a sphere: in metres between points of a cube around
 * its centre, and in miles between points of longitude and latitude.
 *
 * PostgreSQL writes most of these functions in SQL. Here they have code, so that they need no
 * search path in an index or during a restore. They round and fail as that SQL does.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/extensions/cube/corners.h"
#include "sql/func/implement.h"

#include <math.h>

#define RADIUS_METRES 6378168.0
#define RADIUS_MILES 3958.747716
#define RADIANS_PER_DEGREE (M_PI / 180)
#define SURFACE_TOLERANCE 10e-7 /* of the radius; the same in `constraints` */

static const struct type EARTH[1] = {{.name = "earth", .base = TYPE_CUBE}};
static const char *const constraints[] = {
    "CONSTRAINT not_3d CHECK (cube_dim(VALUE) <= 3) "
    "CONSTRAINT not_point CHECK (cube_is_point(VALUE)) "
    "CONSTRAINT on_surface CHECK "
    "(abs(cube_distance(VALUE, '(0)'::cube) / earth() - '1'::float8) < '10e-7'::float8)"};

/* ---- arithmetic that notes an underflow, as that of SQL does ---- */

static double
times(double a, double b, bool *underflows_io)
{
    *underflows_io |= a * b == 0 && a != 0 && b != 0;
    return a * b;
}

static double
divided(double a, double b, bool *underflows_io)
{
    *underflows_io |= a / b == 0 && a != 0;
    return a / b;
}

static enum status
check_underflow(struct func_call *call, bool underflows)
{
    return underflows ? func__report_float(call, true) : STATUS_OK;
}

/* ---- chords and arcs. In SQL, NaN is above all numbers. ---- */

static enum status
arc_of_chord(struct func_call *call, double chord, double *arc_out)
{
    bool underflows = false;
    const double sine = chord < 0 ? 0 : divided(chord, 2 * RADIUS_METRES, &underflows);
    *arc_out = sine <= 1 ? 2 * RADIUS_METRES * asin(sine) : M_PI * RADIUS_METRES;
    return check_underflow(call, underflows);
}

static enum status
chord_of_arc(struct func_call *call, double arc, double *chord_out)
{
    bool underflows = false;
    const double half = arc < 0 ? 0 : divided(arc, 2 * RADIUS_METRES, &underflows);
    *chord_out = 2 * RADIUS_METRES * (arc / RADIUS_METRES <= M_PI ? sin(half) : 1);
    return check_underflow(call, underflows);
}

EXTENSION_ROWS(radius)
{
    UNUSED(call);
    UNUSED(v);
    out->f64 = RADIUS_METRES;
    return STATUS_OK;
}

EXTENSION_ROWS(to_arc)
{
    return arc_of_chord(call, v[0].f64, &out->f64);
}

EXTENSION_ROWS(to_chord)
{
    return chord_of_arc(call, v[0].f64, &out->f64);
}

/* ---- places ---- */

EXTENSION_ROWS(place_at)
{
    if (isinf(v[0].f64) || isinf(v[1].f64)) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_NUMERIC_VALUE_OUT_OF_RANGE,
                         "input is out of range");
    }
    bool underflows = false;
    const double north = times(v[0].f64, RADIANS_PER_DEGREE, &underflows),
                 east = times(v[1].f64, RADIANS_PER_DEGREE, &underflows),
                 ring = RADIUS_METRES * cos(north);
    const double x = ring * cos(east), y = times(ring, sin(east), &underflows),
                 z = RADIUS_METRES * sin(north);
    const struct cube place = {3, true, {{x, y, z}, {x, y, z}}};
    TRY(check_underflow(call, underflows));
    if (fabs(cube_distance(&place, &(struct cube){0}) / RADIUS_METRES - 1) >=
        SURFACE_TOLERANCE) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_CHECK_VIOLATION,
                         "value for domain earth violates check constraint \"on_surface\"");
    }
    out->bytes = cube_store(&place, call->arena);
    return STATUS_OK;
}

EXTENSION_ROWS(latitude)
{
    struct cube place;
    bool underflows = false;
    cube_open(v[0].bytes, &place);
    const double sine = divided(cube_edge(&place, 2).low, RADIUS_METRES, &underflows);
    out->f64 = sine < -1 ? -90 : sine <= 1 ? asin(sine) / RADIANS_PER_DEGREE : 90;
    return check_underflow(call, underflows);
}

EXTENSION_ROWS(longitude)
{
    UNUSED(call);
    struct cube place;
    cube_open(v[0].bytes, &place);
    out->f64 = atan2(cube_edge(&place, 1).low, cube_edge(&place, 0).low) / RADIANS_PER_DEGREE;
    return STATUS_OK;
}

EXTENSION_ROWS(metres_between)
{
    struct cube a, b;
    cube_open(v[0].bytes, &a);
    cube_open(v[1].bytes, &b);
    return arc_of_chord(call, cube_distance(&a, &b), &out->f64);
}

EXTENSION_ROWS(box_around)
{
    struct cube box;
    double chord;
    cube_open(v[0].bytes, &box);
    TRY(chord_of_arc(call, v[1].f64, &chord));
    cube_enlarge(&box, chord, 3);
    out->bytes = cube_store_box(&box, call->arena);
    return STATUS_OK;
}

/* ---- points ---- */

static double
angle_of(double degrees)
{
    return degrees / 360 * (2 * M_PI);
}

/* The haversine formula. A point has the longitude first. */
EXTENSION_ROWS(miles_between)
{
    UNUSED(call);
    const double from = angle_of(v[0].point[1]), to = angle_of(v[1].point[1]);
    const double around = fabs(angle_of(v[0].point[0]) - angle_of(v[1].point[0]));
    const double north = sin(fabs(from - to) / 2),
                 east = sin((around > M_PI ? 2 * M_PI - around : around) / 2);
    const double sine = sqrt(north * north + cos(from) * cos(to) * east * east);
    out->f64 = 2 * RADIUS_MILES * asin(sine > 1 ? 1 : sine);
    return STATUS_OK;
}

#define ROW(name, ...) EXTENSION_BATCH(name, name, __VA_ARGS__)
static const struct extension_function functions[] = {
    {ROW("earth", radius, TYPE_FLOAT8, NULL), .takes_nulls = true},
    {ROW("sec_to_gc", to_arc, TYPE_FLOAT8, TYPE_FLOAT8)},
    {ROW("gc_to_sec", to_chord, TYPE_FLOAT8, TYPE_FLOAT8)},
    {ROW("ll_to_earth", place_at, EARTH, TYPE_FLOAT8, TYPE_FLOAT8)},
    {ROW("latitude", latitude, TYPE_FLOAT8, EARTH)},
    {ROW("longitude", longitude, TYPE_FLOAT8, EARTH)},
    {ROW("earth_distance", metres_between, TYPE_FLOAT8, EARTH, EARTH)},
    {ROW("earth_box", box_around, TYPE_CUBE, EARTH, TYPE_FLOAT8)},
    {ROW("geo_distance", miles_between, TYPE_FLOAT8, TYPE_POINT, TYPE_POINT), .signs = {"<@>"}},
};

const struct extension extension_earthdistance = {
    .name = "earthdistance",
    .version = "1.1",
    .comment = "calculate great-circle distances on the surface of the Earth",
    .required = "cube",
    .types = EARTH,
    .type_count = 1,
    .constraints = constraints,
    .functions = functions,
    .function_count = ARRAY_SIZE(functions),
};
