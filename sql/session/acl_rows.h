/* acl_rows.h: the ACLs in rows that go to a client.
 *
 * aclitem has no binary form. Release 0.6.0 has ACLs as text[], so a driver that asks for all
 * columns in binary can read the catalogs there. It goes on getting the form of text[].
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

struct batch;
struct sql_sink;

/* Returns text for aclitem, text[] for aclitem[], and any other type as it is. */
const struct type *acl_type_as_text(const struct type *type);
/* Replaces a batch with ACLs, also inside a `record`, by a copy in `arena` with texts. */
MUST_CHECK enum status acl_rows_make_texts(struct sql_context *cx, struct arena *arena,
                                           const struct batch **batch_io);
/* sink->rows(), with those texts if the sink is the client's. */
MUST_CHECK enum status acl_rows_send(struct sql_context *cx, struct sql_sink *sink,
                                     const struct batch *batch);
