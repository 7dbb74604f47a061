/* copied_ids.h: the ids of a template's objects, those that its copy gives them, and the values
 * that hold such ids.
 *
 * Promises: a value of a type such as regclass names in the copy the object that it has named
 *           in the template. An id that is not one of the template's stays as it is.
 * Owns:     `old`, until the caller gives it to buf_deinit().
 * Thread:   the session's.
 * See:      docs/adr/0092-databases.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

struct copied_ids {
    struct buf old;  /* uint32_t; sorted by copied_ids_draw() */
    uint32_t *fresh; /* one for each of them, in the same order */
};

/* Ignores the id of a built-in object. */
void copied_ids_note(struct copied_ids *ids, uint32_t id);
/* Draws a new id for each one that was noted. They lie in cx->arena. */
MUST_CHECK enum status copied_ids_draw(struct sql_context *cx, struct copied_ids *ids);
uint32_t copied_id(const struct copied_ids *ids, uint32_t id);
/* The limit that the same objects lie at or below in the copy. */
uint32_t copied_id_limit(const struct copied_ids *ids, uint32_t limit);

/* Can its values name an object of a database, as those of regclass do? */
bool copied_type_names_objects(const struct type *type);
/* The same, or can their bytes have the oid of a user's type, as those of a composite do? */
bool copied_type_holds_ids(const struct type *type);
/* 0A000 for a type whose values copied_value_renumber() cannot translate. */
MUST_CHECK enum status copied_type_check(struct sql_context *cx, const struct type *type);
/* `type` is the template's. New bytes lie in `arena`. */
MUST_CHECK enum status copied_value_renumber(struct sql_context *cx,
                                             const struct copied_ids *ids,
                                             const struct type *type, struct arena *arena,
                                             struct value *value_io);
/* Replaces only the names of objects, so that `type` still reads the value. */
MUST_CHECK enum status copied_value_rename(struct sql_context *cx, const struct copied_ids *ids,
                                           const struct type *type, struct arena *arena,
                                           struct value *value_io);
/* copied_value_renumber() for the plain bytes that a column of a tuple has. */
MUST_CHECK enum status copied_bytes_renumber(struct sql_context *cx,
                                             const struct copied_ids *ids,
                                             const struct type *type, struct arena *arena,
                                             struct slice *bytes_io);

/* Can its values have a number of the type oid in them? */
bool copied_type_holds_oids(const struct type *type);
/* 0A000 if such a number is one of the old ids: it may mean that object or be just a number. */
MUST_CHECK enum status copied_value_check_oids(struct sql_context *cx,
                                               const struct copied_ids *ids,
                                               const struct type *type,
                                               const struct value *value);
