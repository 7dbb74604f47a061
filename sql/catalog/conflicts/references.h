/* references.h: keeps definitions from naming objects that are gone.
 *
 * Promises: a transaction that writes a catalog row holds each schema, type and relation that
 *           the row names: it has the object's ACCESS SHARE lock, and has seen after taking it
 *           that the object still exists. So a statement that takes the ACCESS EXCLUSIVE lock
 *           before it looks for dependents finds all of them. Two kinds of dependents are
 *           hidden from its snapshot and are asked for here: those of a later commit under
 *           REPEATABLE READ, and temporary objects of other sessions.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/access/securable.h"
#include "sql/catalog/catalog.h"

/* Holds what a new row of a catalog table names; of a changed row, what `before` did not name.
 * 3F000, 42704, 42P01: the object was dropped meanwhile. 40001: the column was changed, or
 * the object is outdated (outdated.h). */
MUST_CHECK enum status references_hold(struct sql_context *cx, uint32_t table,
                                       const struct value *values, const struct value *before);
/* Once that row is written: waits for a transaction that gives its name to a type of another
 * kind, and fails with 23505 if that commits. Of two writers, at least one sees the other. */
MUST_CHECK enum status references_claim_name(struct sql_context *cx, uint32_t table,
                                             const struct value *values,
                                             const struct value *before);
/* 40001 if others have added or removed a reference to the object since the snapshot. */
MUST_CHECK enum status references_check_seen(struct sql_context *cx, struct object_id object);

/* Tells other sessions what the temporary objects of this one name. To be called before a
 * commit, while the locks are held; it costs nothing if they name nothing. */
MUST_CHECK enum status references_publish(struct sql_context *cx);
/* Visits the types that this session has published, some perhaps twice. */
MUST_CHECK enum status
references_each_type(struct sql_context *cx,
                     enum status (*visit)(void *arg, const struct type *type), void *arg);
struct catalogs;
void references_withdraw(struct catalogs *catalogs,
                         struct temporary *temporary); /* at the session's end */
/* A digest of the types within a type. Values of one shape cannot be read as of another. */
uint64_t references_shape(const struct type *type);
/* What is published follows its session to the next primary, which has not guarded it so far.
 * references_unpack() publishes and locks the objects. With a snapshot that is newer than these
 * locks, references_check_unpacked() fails with 42704 if one was dropped or changed. */
void references_pack(const struct temporary *temporary, struct buf *image);
MUST_CHECK enum status references_unpack(struct sql_context *cx, struct reader *image);
MUST_CHECK enum status references_check_unpacked(struct sql_context *cx);
/* 2BP01 if a temporary object of another session names the object, or that column of it
 * (`attribute_no` not 0). Only its own session can drop it, so CASCADE does not help. */
MUST_CHECK enum status references_check_others(struct sql_context *cx, uint32_t object,
                                               unsigned attribute_no, const char *name);
/* The same for a regclass or regnamespace constant. A DROP with CASCADE need not ask: the other
 * session learns of it by references_find_lost().
 * `what` is "table t" or the like. */
MUST_CHECK enum status references_check_constants(struct sql_context *cx, uint32_t object,
                                                  const char *what);
/* The same for a role that owns such an object, or that its privileges or policies name. */
MUST_CHECK enum status references_check_role(struct sql_context *cx, uint32_t role,
                                             const char *name);
struct lost_constant {
    struct lost_constant *next;
    uint32_t object;
    bool is_schema; /* else a relation */
};
/* Lists, in cx->arena, the dropped objects that constants in the session's committed temporary
 * objects name. It looks again only after a change of definitions, or if it found some. */
MUST_CHECK enum status references_find_lost(struct sql_context *cx,
                                            struct lost_constant **lost_out);
/* Does a temporary table of another session inherit from the table? */
bool references_has_hidden_child(struct sql_context *cx, struct object_id table);
/* Does a temporary object of any session need a permanent object of a user? */
bool references_are_published(struct sql_context *cx);
/* Before a change of a type that concerns its stored values: 2BP01 or 40001 if a hidden
 * dependent may have some, also inside other types. */
MUST_CHECK enum status references_check_values(struct sql_context *cx, uint32_t type,
                                               const char *name);
/* references_hold() for what no column names by itself: the type of a function's parameter, and
 * a function, a type or a field (`attribute_no` not 0) in a stored text. */
MUST_CHECK enum status references_hold_type(struct sql_context *cx, const struct type *type,
                                            unsigned attribute_no);
MUST_CHECK enum status references_hold_function(struct sql_context *cx, uint32_t oid);
/* references_hold() for an object whose owner is not in its own row. */
MUST_CHECK enum status references_hold_securable(struct sql_context *cx, struct object_ref ref);
/* references_hold() for the object of a comment. A role is left to catalog_hold_role(). */
MUST_CHECK enum status references_hold_commented(struct sql_context *cx, uint32_t class_id,
                                                 uint32_t object);
/* After an object's comments were deleted: 40001 if a later commit has added one. */
MUST_CHECK enum status references_check_uncommented(struct sql_context *cx, uint32_t object);
