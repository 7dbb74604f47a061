/* copies.h: checkpoints for other members and from them. cluster/ carries the bytes, and
 * storage/ knows what they are.
 *
 * A checkpoint that has arrived cannot be installed while anything is open. So the node asks
 * to be closed and opened again, and cluster_install() puts the checkpoint in place.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cluster/cluster.h"

struct archiver;
struct checkpointer;
struct copies;
struct services;

struct copies *copies_new(struct services *services, struct checkpointer *checkpointer,
                          struct archiver *archiver);
extern const struct checkpoint_ops copies_ops; /* their argument is a struct copies */
