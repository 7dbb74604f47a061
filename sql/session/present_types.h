/* present_types.h: the present forms of the types of a session's parameters.
 *
 * A statement keeps the types with which it was prepared. Its parameters are read with the
 * labels and fields that these types have at the Bind.
 *
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/context.h"

#define PRESENT_TYPE_COUNT 16U

struct present_type {
    uint64_t catalog_version; /* the type may be used only while this stands */
    uint32_t oid;             /* 0: the place is free */
    const struct type *type;  /* NULL: it was dropped */
};

struct present_types {
    struct present_type places[PRESENT_TYPE_COUNT];
};

/* Reads the catalog once for each version of the definitions. A dropped type stays as it is. */
MUST_CHECK enum status present_types_renew(struct present_types *known, struct sql_context *cx,
                                           const struct type **type_io);
