/* services.c: see services.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/services/services.h"

bool
services_are_sound(struct services *services)
{
    struct cluster_state state;
    cluster_state(services->cluster, &state);
    return !state.damaged && !store_damaged(services->store);
}
