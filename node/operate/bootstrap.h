/* bootstrap.h: a new primary writes the catalogs that the cluster lacks.
 *
 * Promises: an attempt that fails is repeated in the next round of the checkpoint task.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct bootstrap;
struct services;
struct upgrade;

struct bootstrap *bootstrap_new(struct services *services, struct upgrade *upgrade);
/* This node has become the primary. Never blocks. */
void bootstrap_request(struct bootstrap *bootstrap);
