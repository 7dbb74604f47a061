/* member_role.h: whether this member leads, and what it has published of consensus.
 *
 * Owns:     nothing. struct cluster holds the one value, and its modules read it through a
 *           const pointer. A call into consensus may change the value.
 * Thread:   the cluster loop writes it, and reads it without a lock.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

struct member_role {
    /* Only the cluster loop reads these. */
    uint64_t led_term;         /* the term that this member leads; 0: it does not lead */
    uint64_t term_start_index; /* of the TERM_START entry of led_term */
    bool is_transferring;      /* a call of cluster_transfer() waits for its outcome */

    /* The CLUSTER lock guards these copies of the core's values, for other threads. */
    uint64_t term, leader_id, commit_index;
};
