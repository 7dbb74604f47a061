/* index_method.h: what an index method is, for the catalog and for extensions.
 *
 * A method has no code. It says what a definition may ask for; the operator class of a column
 * says how its keys are derived and which conditions they serve (operator_class.h).
 * Thread:   any; all descriptions are constant.
 * See:      ADR 0122.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

/* What WITH (..) takes. */
struct storage_parameter {
    const char *name;
    enum parameter_type { PARAMETER_BOOL, PARAMETER_INT, PARAMETER_REAL } type;
    double min, max;
    unsigned numbered; /* not 0: the name is followed by a number from 1 up to this */
};

/* What pg_indexam_has_property() and its kin report. */
enum method_property {
    METHOD_CAN_ORDER = 1 << 0, /* also CLUSTER */
    METHOD_CAN_UNIQUE = 1 << 1,
    METHOD_CAN_MULTI_COLUMN = 1 << 2,
    METHOD_CAN_EXCLUDE = 1 << 3,
    METHOD_CAN_INCLUDE = 1 << 4,
    METHOD_INDEX_SCAN = 1 << 5, /* it is used although enable_bitmapscan is off */
    METHOD_BACKWARD_SCAN = 1 << 6,
    METHOD_RETURNS_KEYS = 1 << 7,
    METHOD_SEARCHES_ARRAYS = 1 << 8,
    METHOD_SEARCHES_NULLS = 1 << 9,
};

struct index_method {
    uint32_t oid; /* indexes store it. Those of extensions are numbered as their classes are */
    const char *name;
    uint32_t handler; /* a function of pg_proc; 0: none */
    unsigned properties;
    bool has_only_equality;      /* its classes have "=" as their only operator */
    const struct type *key_type; /* that pg_attribute shows for all its keys; or NULL */
    const struct storage_parameter *parameters;
    unsigned parameter_count;
    uint32_t since; /* the cluster version that it waits for; 0: none */
};

static inline bool
index_method_has(const struct index_method *method, enum method_property property)
{
    return (method->properties & property) != 0;
}

enum { METHOD_COUNT = 4 };
/* The built-in ones. */
extern const struct index_method index_methods[METHOD_COUNT];
#define METHOD_BTREE (&index_methods[0])
#define METHOD_HASH (&index_methods[1])
#define METHOD_GIN (&index_methods[2])
#define METHOD_SPGIST (&index_methods[3])
