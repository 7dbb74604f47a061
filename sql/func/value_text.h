/* value_text.h: texts of values of any type, where an object's name counts.
 *
 * Promises: as value_to_text() and value_from_text() (sql/types), but regclass, regproc,
 *           regrole and regnamespace are read and shown by name, as PostgreSQL does: 42P01,
 *           42883, 42704, 3F000 for a name that there is not. A number of no object is shown
 *           as the number. Without a context or its catalog hooks they are numbers.
 * Thread:   the session's; names need a transaction in cx->txn.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

/* Are the texts of this type names that the catalog knows? */
bool type_is_named(const struct type *type);
/* As in PostgreSQL, an open query reads and shows values with the newest fields and labels. */
MUST_CHECK enum status type_as_present(struct sql_context *cx, const struct type **type_io);
/* Appends the text form; the value is not NULL. `cx` NULL is fine. */
MUST_CHECK enum status value_show(struct sql_context *cx, const struct type *type,
                                  const struct value *value, struct buf *out);
/* The same for the detail of an error, which stays as it is. Numbers stand for names that
 * cannot be had. */
void value_describe(const struct sql_context *cx, const struct type *type,
                    const struct value *value, struct buf *out);
/* format_type(): "numeric(10,2)", "hall.mood[]". */
MUST_CHECK enum status type_show(struct sql_context *cx, const struct type *type,
                                 int32_t typmod, struct buf *out);
/* Its name without a schema, and without a modifier or the mark of its lack. */
void type_show_bare(const struct sql_context *cx, const struct type *type, struct buf *out);
struct value_source {
    const struct type *type;
    int32_t typmod;
    struct slice text;
};
/* Would value_read() send a notice? It does not look into arrays and rows. */
bool value_gives_notice(const struct value_source *source);
/* Memory comes from `arena`, errors go to `diag`. */
MUST_CHECK enum status value_read(struct sql_context *cx, const struct value_source *source,
                                  struct arena *arena, struct value *value_out,
                                  struct diag *diag);
/* A cast through texts (CAST_TEXT), in place; `to->text` is not looked at. Arrays are converted
 * element by element. */
MUST_CHECK enum status value_convert(struct sql_context *cx, const struct type *from,
                                     const struct value_source *to, struct arena *arena,
                                     struct value *value, struct diag *diag);
/* Types that pg_type lists and no value has: those of signature_types.def, and the row types of
 * system relations. *oid_out 0: the name means none. */
MUST_CHECK enum status listed_type_find(struct sql_context *cx, struct slice name,
                                        uint32_t *oid_out);
MUST_CHECK enum status listed_type_show(struct sql_context *cx, uint32_t oid, struct buf *out,
                                        bool *found_out);
