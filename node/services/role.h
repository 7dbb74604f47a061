/* role.h: whether this node is the primary, and in which term.
 *
 * Promises: the store admits or refuses writers before the node calls itself primary or
 *           standby.
 * Thread:   role_change() on the apply thread; the others on any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>
#include <stdint.h>

struct node_role;
struct services;

struct node_role *role_new(struct services *services);
void role_delete(struct node_role *role);

void role_change(struct node_role *role, uint64_t term, bool is_leader);
/* After a failed switchover: writers may go on in `term`, unless that term is over. */
void role_admit_writers_again(struct node_role *role, uint64_t term);

bool role_is_primary(const struct node_role *role);
uint64_t role_term(const struct node_role *role); /* the term that this node leads; 0: none */
uint64_t role_elections_won(const struct node_role *role);
