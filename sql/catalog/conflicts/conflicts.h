/* conflicts.h: what the other parts of the catalog need for conflicts between changes of
 * definitions.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

#include <stdbool.h>
#include <stdint.h>

struct sql_context;
struct value;

/* ---- outdated.c ---- */
MUST_CHECK enum status catalog__report_outdated(struct sql_context *cx); /* 40001 */

/* ---- references.c ---- */
/* An array type has no row and no lock of its own: its element type stands for it. */
uint32_t catalog__type_owner_id(struct sql_context *cx, uint32_t oid);

/* ---- type_names.c ---- */
/* 42710 if a new or changed catalog row takes the name of a committed type of another kind. */
MUST_CHECK enum status catalog__check_type_name(struct sql_context *cx, uint32_t table,
                                                const struct value *values,
                                                const struct value *before);
