/* named_object.h: finds an object of any kind by its written name, for its owner.
 * Thread: the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/rows/change.h"
#include "sql/define/define.h"

struct installed_extension;

/* Also locks it, so that it cannot be dropped (comment.c). */
MUST_CHECK enum status ddl__lock_named_object(struct sql_session *session,
                                              const struct ast_comment *ast,
                                              struct comment_place *place);
/* The same for an extension of any owner (extension/change.c). */
MUST_CHECK enum status ddl__hold_extension(struct sql_session *session, const char *name,
                                           struct installed_extension **extension_out);
/* The same for an event trigger (routine/event_trigger.c). */
MUST_CHECK enum status ddl__lock_event_trigger(struct sql_session *session, const char *name,
                                               uint32_t *id_out);
/* ALTER EXTENSION .. ADD or DROP, for an extension that is locked (extension/member.c). */
MUST_CHECK enum status ddl__alter_membership(struct sql_session *session,
                                             struct installed_extension *extension,
                                             const struct ast_member *ast);
/* Adds the members of a later version to an extension that the caller has locked. 22023 for
 * any other version. */
MUST_CHECK enum status ddl__update_extension(struct sql_session *session,
                                             struct installed_extension *installed,
                                             const char *version);

/* ---- builtin_object.c: languages, collations, access methods, operator classes and families.
 * Users can create only collations. The extension that brings one is locked. ---- */
MUST_CHECK enum status ddl__find_builtin_object(struct sql_session *session,
                                                const struct ast_comment *name,
                                                struct comment_place *place_out);
/* 42501 unless the current role owns it, or is a superuser for an access method. */
MUST_CHECK enum status ddl__require_builtin_owner(struct sql_context *cx,
                                                  const struct comment_place *place,
                                                  const char *name);
/* OWNER TO. Only a language or the collation of a user can get another owner; else 0A000. */
MUST_CHECK enum status ddl__change_builtin_owner(struct sql_session *session,
                                                 const struct ast_comment *name,
                                                 const char *role);
