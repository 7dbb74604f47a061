/* operator_class.h: access methods of indexes, and their operator classes.
 *
 * Promises: names, oids and errors are PostgreSQL 15's; what is not built is 0A000.
 * Thread:   any, as the tables are constant; with a context, the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/catalog.h"
#include "sql/func/operator_class.h"

/* The only access method of tables. */
#define HEAP_METHOD_OID 2U
#define HEAP_METHOD_NAME "heap"

/* One that is built in, or of an extension that the database has. 42704, 0A000. */
MUST_CHECK enum status index_method_find(struct sql_context *cx, const char *name,
                                         const struct index_method **method_out);
/* The same by its oid; NULL: there is none. */
MUST_CHECK enum status index_method_by_oid(struct sql_context *cx, uint32_t oid,
                                           const struct index_method **method_out);
/* All of them, in cx->arena; the list ends with NULL. */
MUST_CHECK enum status index_method_list(struct sql_context *cx,
                                         const struct index_method ***list_out);

static inline const struct index_method *
index_method_of(const struct index_def *index)
{
    return index->classes[0] == NULL ? METHOD_BTREE : index->classes[0]->method;
}

/* The built-in ones. */
const struct operator_class *operator_class_table(unsigned *count_out);
/* Those of an extension, with the type that it has in this database. They lie in cx->arena. */
struct installed_extension;
MUST_CHECK enum status operator_classes_of(struct sql_context *cx,
                                           const struct installed_extension *extension,
                                           const struct operator_class **classes_out,
                                           unsigned *count_out);
/* The class with this oid, or one of the family with it; NULL: the database has none. */
MUST_CHECK enum status operator_class_find(struct sql_context *cx, uint32_t oid, bool is_family,
                                           const struct operator_class **class_out);
/* Both give NULL if there is none. */
const struct operator_class *operator_class_by_oid(uint32_t oid);
const struct operator_class *operator_class_default(const struct index_method *method,
                                                    const struct type *type);
/* The class for an index column of `type`; `name` NULL: the default one. 42704, 42804,
 * 42883. */
MUST_CHECK enum status operator_class_resolve(struct sql_context *cx,
                                              const struct index_method *method,
                                              const char *name, const struct type *type,
                                              const struct operator_class **class_out);
/* For key_program_ops. */
term_split_fn *operator_class_splitter(unsigned kind);
/* The schema that has the class; 0: the database lacks its extension, or has an older one. */
MUST_CHECK enum status operator_class_schema(struct sql_context *cx,
                                             const struct operator_class *class,
                                             uint32_t *schema_out);
/* Does the search path lead to the class? */
MUST_CHECK enum status operator_class_is_visible(struct sql_context *cx,
                                                 const struct operator_class *class,
                                                 bool *visible_out);
/* The name that the definition of an index shows for a column; NULL: it has the default
 * class. */
const char *index_class_name(const struct index_def *index, unsigned no);
/* The oid of the collation that a key of that column and type has without COLLATE. */
uint32_t index_usual_collation(const struct table_def *table, uint16_t column_no,
                               const struct type *type);
/* Has key `no` another collation than the usual one? */
bool index_names_collation(const struct table_def *table, const struct index_def *index,
                           unsigned no);

/* The type that pg_attribute has for an index column over values of `type`, and the reverse.
 * If the key `is_computed`, the catalog has no other record of the type of its values. */
const struct type *operator_class_key_type(const struct operator_class *class,
                                           const struct type *type, bool is_computed);
const struct type *operator_class_value_type(const struct operator_class *class,
                                             const struct type *key_type);
/* False if B-tree keys of the type would have another order than its values. */
bool type_sorts_as_key(const struct type *type);
