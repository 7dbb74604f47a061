/* operator_class.h: access methods of indexes, and their operator classes.
 *
 * Promises: names, oids and errors are PostgreSQL 15's; what is not built is 0A000.
 * Thread:   any: the tables are constant.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"

enum index_method { METHOD_BTREE, METHOD_GIN, METHOD_COUNT };

struct access_method {
    uint32_t oid;
    const char *name;
    uint32_t handler; /* a function of pg_proc */
};
extern const struct access_method index_methods[METHOD_COUNT];

MUST_CHECK enum status index_method_find(const char *name, enum index_method *method_out,
                                         struct diag *diag);

static inline enum index_method
index_method_of(const struct index_def *index)
{
    return index_is_inverted(&index->storage) ? METHOD_GIN : METHOD_BTREE;
}

/* A row of operator_classes.def. */
struct operator_class {
    uint32_t oid, family;
    const char *name, *family_name;
    const struct type *input, *key_type; /* key_type NULL: the column's */
    enum index_method method;
    enum term_kind terms;
    bool is_default;
};

const struct operator_class *operator_class_table(unsigned *count_out);
/* Both give NULL if there is none. */
const struct operator_class *operator_class_by_oid(uint32_t oid);
const struct operator_class *operator_class_default(enum index_method method,
                                                    const struct type *type);
/* The class for an index column of `type`; `name` NULL: the default one. 42704, 42804,
 * 42883. */
MUST_CHECK enum status operator_class_resolve(enum index_method method, const char *name,
                                              const struct type *type,
                                              const struct operator_class **class_out,
                                              struct diag *diag);
/* The name that the definition of an index shows for a column; NULL: it has the default
 * class. */
const char *index_class_name(const struct index_def *index, unsigned no);
/* The oid of the collation that a key of that column and type has without COLLATE. */
uint32_t index_usual_collation(const struct table_def *table, uint16_t column_no,
                               const struct type *type);
/* The collation of key `no` if it is not the usual one; else NULL. */
const char *index_collation_name(const struct table_def *table, const struct index_def *index,
                                 unsigned no);

/* The type that pg_attribute has for an index column over values of `type`, and the reverse. */
const struct type *operator_class_key_type(const struct operator_class *class,
                                           const struct type *type);
const struct type *operator_class_value_type(const struct operator_class *class,
                                             const struct type *key_type);
/* False if B-tree keys of the type would have another order than its values. */
bool type_sorts_as_key(const struct type *type);
