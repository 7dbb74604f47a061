/* merge_cursor.h: the inner side of a merge join (sql/exec only; sql/plan/merge_join.c).
 *
 * That side gives its rows in the order of the key, from the value of a parameter on. The
 * cursor reads on while the keys that it is asked for follow closely. Otherwise it starts the
 * side again at the key.
 *
 * Promises: it finds all rows of a key, in whatever order the keys come.
 * Owns:     copies of two keys.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/exec/exec_internal.h"

struct merge_cursor {
    struct node *join;
    struct value key, first_key; /* the last one that was asked for; the parameter's */
    struct scratch key_room, first_key_room;
    struct batch *batch; /* of the inner side; NULL: the next one is due */
    unsigned row;
    unsigned passed_count; /* batches that lay wholly before the key */
    bool is_started, has_ended;
    bool is_null;        /* the key that was asked for last, which `key` then is not */
    bool started_at_key; /* the side was started for this key */
    bool starts_in_vain; /* the side does not begin at the parameter */
};

void merge_cursor__deinit(struct merge_cursor *cursor);
/* Goes to the key in this row. */
void merge_cursor__move(struct merge_cursor *cursor, const struct vector *keys, unsigned row);
/* Lends the next rows with that key until the next call; *count_out is 0 at their end. */
MUST_CHECK enum status merge_cursor__next(struct merge_cursor *cursor,
                                          struct vector *columns_out, unsigned *count_out);
