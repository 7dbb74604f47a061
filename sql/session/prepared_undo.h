/* prepared_undo.h: what PREPARE and DEALLOCATE have changed, for sql_restore_prepared().
 * Thread:   the one that runs the session.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct sql_session;

/* Before a statement gives that name or takes it away; NULL: all names. */
void prepared_undo_note(struct sql_session *session, const char *name);
