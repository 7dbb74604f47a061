/* definition.c: bloom, an index method for "=" on any of its columns. A row has the hash of
 * each column as a term, so there is no signature whose size the parameters could change.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/extension.h"

static const struct storage_parameter parameters[] = {
    {"length", PARAMETER_INT, 1, 4096, 0}, {"col", PARAMETER_INT, 1, 4095, INDEX_COLUMNS_MAX}};

static const struct index_method method = {.oid = 15080,
                                           .name = "bloom",
                                           .properties = METHOD_CAN_MULTI_COLUMN,
                                           .has_only_equality = true,
                                           .parameters = parameters,
                                           .parameter_count = ARRAY_SIZE(parameters)};

#define CLASS(id, text, type)                                                                  \
    {                                                                                          \
        .oid = (id), .family = (id), .name = (text), .family_name = (text), .input = (type),   \
        .method = &method, .terms = TERMS_VALUE, .is_default = true, .extension = "bloom"      \
    }
static const struct operator_class classes[] = {CLASS(15081, "int4_ops", TYPE_INT4),
                                                CLASS(15082, "text_ops", TYPE_TEXT)};

const struct extension extension_bloom = {
    .name = "bloom",
    .version = "1.0",
    .comment = "bloom access method - signature file based index",
    .method = &method,
    .classes = classes,
    .class_count = ARRAY_SIZE(classes),
    .unbuilt_functions = EXTENSION_NAMES("blhandler"),
};
