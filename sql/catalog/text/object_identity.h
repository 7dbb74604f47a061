/* object_identity.h: the names of any object, as PostgreSQL's pg_identify_object(),
 * pg_identify_object_as_address() and pg_describe_object() give them.
 * Thread: the session's. Results lie in cx->arena.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/access/securable.h"
#include "sql/func/system/object_address.h"

/* 0A000 for a class whose objects RustyDB cannot name. */
MUST_CHECK enum status catalog_identify(struct sql_context *cx, struct object_address address,
                                        struct object_identity *out);
/* 0 for a kind without one. Operators and casts are ACL_FUNCTION, and get CLASS_ROUTINE. */
uint32_t catalog_class_of(enum acl_kind kind);
/* The default of a column, without the search for its oid. */
MUST_CHECK enum status catalog_identify_default(struct sql_context *cx, uint32_t relation,
                                                int32_t column, struct object_identity *out);
