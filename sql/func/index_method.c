/* index_method.c: the built-in index methods, with PostgreSQL 15's oids and parameters.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/index_method.h"
#include "base/release.h"
#include "sql/func/func.h"

#define MORE_METHODS_SINCE RELEASE_NUMBER(0, 6, 1)
#define PARAMETERS(list) .parameters = (list), .parameter_count = ARRAY_SIZE(list)
#define FILLFACTOR                                                                             \
    {                                                                                          \
        "fillfactor", PARAMETER_INT, 10, 100, 0                                                \
    }

static const struct storage_parameter of_btree[] = {
    FILLFACTOR, {"deduplicate_items", PARAMETER_BOOL, 0, 0, 0}};
static const struct storage_parameter of_gin[] = {
    {"fastupdate", PARAMETER_BOOL, 0, 0, 0},
    {"gin_pending_list_limit", PARAMETER_INT, 64, INT32_MAX, 0}};
static const struct storage_parameter only_fillfactor[] = {FILLFACTOR};

const struct index_method index_methods[METHOD_COUNT] = {
    {403, "btree", 330,
     METHOD_CAN_ORDER | METHOD_CAN_UNIQUE | METHOD_CAN_MULTI_COLUMN | METHOD_CAN_EXCLUDE |
         METHOD_CAN_INCLUDE | METHOD_INDEX_SCAN | METHOD_BACKWARD_SCAN | METHOD_RETURNS_KEYS |
         METHOD_SEARCHES_ARRAYS | METHOD_SEARCHES_NULLS,
     PARAMETERS(of_btree)},
    {405, "hash", 331, METHOD_CAN_EXCLUDE | METHOD_INDEX_SCAN | METHOD_BACKWARD_SCAN,
     .has_only_equality = true, .key_type = TYPE_INT4, PARAMETERS(only_fillfactor),
     .since = MORE_METHODS_SINCE},
    {2742, "gin", 333, METHOD_CAN_MULTI_COLUMN, PARAMETERS(of_gin)},
    {4000, "spgist", 334,
     METHOD_CAN_EXCLUDE | METHOD_CAN_INCLUDE | METHOD_INDEX_SCAN | METHOD_RETURNS_KEYS |
         METHOD_SEARCHES_NULLS,
     PARAMETERS(only_fillfactor), .since = MORE_METHODS_SINCE},
};
