/* first_readings.c: see first_readings.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/routine/first_readings.h"
#include "base/memory.h"
#include "sql/session/literals.h"
#include "sql/session/session_state.h"

#include <stdio.h>

/* Those of dropped functions would add up. Beyond this, only those of kept plans stay. */
#define READINGS_MAX 16384U

typedef bool reading_test_fn(const struct first_reading *reading, struct slice ids);

struct first_reading *
first_reading_ref(struct first_reading *reading)
{
    if (reading != NULL) {
        reading->reference_count++;
    }
    return reading;
}

void
first_reading_unref(struct first_reading *reading)
{
    if (reading != NULL && --reading->reference_count == 0) {
        memory_free(reading);
    }
}

/* The one after `reading`, or the first for NULL. */
static struct first_reading *
next_of(const struct sql_session *session, const struct first_reading *reading)
{
    struct named *named =
        names_next(&session->routines.readings, reading != NULL ? &reading->named : NULL);
    return named != NULL ? CONTAINER_OF(named, struct first_reading, named) : NULL;
}

static void
make_void(struct sql_session *session, struct first_reading *reading)
{
    names_remove(&session->routines.readings, &reading->named);
    reading->is_void = true;
    first_reading_unref(reading);
}

static void
void_each(struct sql_session *session, reading_test_fn *is_meant, struct slice ids)
{
    for (struct first_reading *one = next_of(session, NULL), *next; one != NULL; one = next) {
        next = next_of(session, one);
        if (is_meant(one, ids)) {
            make_void(session, one);
        }
    }
}

static void
write_name(struct statement_place place, char name_out[READING_NAME_BYTES])
{
    snprintf(name_out, READING_NAME_BYTES, "%x %llx", place.function,
             (unsigned long long)place.key);
}

struct first_reading *
first_reading_find(struct sql_session *session, struct statement_place place)
{
    char name[READING_NAME_BYTES];
    write_name(place, name);
    struct named *named = names_find(&session->routines.readings, name);
    if (named == NULL) {
        return NULL;
    }
    struct first_reading *reading = CONTAINER_OF(named, struct first_reading, named);
    if (reading->function_csn != store_redefined_csn(session->cx.store, place.function)) {
        make_void(session, reading);
        return NULL;
    }
    return reading;
}

/* reading_test_fn */
static bool
has_no_plan(const struct first_reading *reading, struct slice ids)
{
    UNUSED(ids);
    return reading->reference_count == 1;
}

struct first_reading *
first_reading_put(struct sql_session *session, struct statement_place place,
                  const struct plan_unit *unit)
{
    struct first_reading *reading = first_reading_find(session, place);
    if (reading != NULL) {
        make_void(session, reading);
    }
    if (session->routines.readings.count >= READINGS_MAX) {
        void_each(session, has_no_plan, (struct slice){0});
    }
    reading = memory_alloc_anyway(sizeof(*reading) + unit->objects.size);
    *reading = (struct first_reading){
        .named.name = reading->name,
        .reference_count = 1,
        .function = place.function,
        .function_csn = store_redefined_csn(session->cx.store, place.function),
        .basis = unit->literals,
        .objects = slice_make(reading + 1, unit->objects.size)};
    if (unit->objects.size > 0) {
        memcpy(reading + 1, unit->objects.data, unit->objects.size);
    }
    write_name(place, reading->name);
    names_add(&session->routines.readings, &reading->named);
    return reading;
}

/* reading_test_fn */
static bool
uses_one_of(const struct first_reading *reading, struct slice ids)
{
    return literals_depend_on(reading->objects, ids);
}

void
first_readings_discard(struct sql_session *session, struct slice ids)
{
    void_each(session, uses_one_of, ids);
}

/* reading_test_fn */
static bool
is_in_one_of(const struct first_reading *reading, struct slice ids)
{
    return literals_lists(ids, reading->function);
}

void
first_readings_forget_functions(struct sql_session *session, struct slice ids)
{
    void_each(session, is_in_one_of, ids);
}

void
first_readings_accept_functions(struct sql_session *session, struct slice ids)
{
    for (struct first_reading *one = NULL; (one = next_of(session, one)) != NULL;) {
        if (is_in_one_of(one, ids)) {
            one->function_csn = store_redefined_csn(session->cx.store, one->function);
        }
    }
}
