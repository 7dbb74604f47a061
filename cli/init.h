/* init.h: `rusty-db-cluster init`: the certificates of a cluster.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* argv[0] is the verb. Returns the exit status. */
int init_main(int argc, char **argv);
