/* acl_rows.h: the ACLs in rows that go to a client.
 *
 * aclitem has no binary form. Release 0.6.0 has ACLs as text[], so a driver that asks for all
 * columns in binary can read the catalogs there. It goes on getting the form of text[].
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

struct batch;

bool acl_rows_have_items(const struct batch *batch);
/* Turns aclitem into text and aclitem[] into text[]. The batch is a copy in cx->arena. */
MUST_CHECK enum status acl_rows_make_texts(struct sql_context *cx, struct batch *batch);
