/* set_func.h: functions that give rows: what they share.
 * Thread: a call's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "base/status.h"
#include "sql/func/func.h"

#define SET_PARAMETERS struct set_func_call *call, struct vector *result, unsigned *count_out

/* The elements of an array, one a row: `bytes` lie in the arena of the call's state. */
void set__start_elements(struct set_func_call *call, const struct type *type,
                         struct slice bytes);
MUST_CHECK enum status set__next_elements(SET_PARAMETERS);

enum status regexp_matches(SET_PARAMETERS);
enum status regexp_split_to_table(SET_PARAMETERS);

enum status partition_tree(SET_PARAMETERS);
enum status partition_ancestors(SET_PARAMETERS);
enum status list_temp_files(SET_PARAMETERS);
enum status snapshot_running(SET_PARAMETERS);
enum status list_channels(SET_PARAMETERS);
enum status list_keywords(SET_PARAMETERS);
enum status list_extensions(SET_PARAMETERS);
enum status control_system(SET_PARAMETERS);
enum status identify_object(SET_PARAMETERS);
enum status identify_object_as_address(SET_PARAMETERS);
enum status event_trigger_commands(SET_PARAMETERS);
enum status event_trigger_dropped(SET_PARAMETERS);

enum status string_to_table(SET_PARAMETERS);
MUST_CHECK enum status acl_explode(struct set_func_call *call, struct vector *result,
                                   unsigned *count_out);
