/* descriptors.c: how many connections the limit of open files allows. A node that cannot open
 * its next log segment because clients hold all descriptors would have to end.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/client/frontend_internal.h"
#include "node/client/lingering_close.h"

#include <limits.h>
#include <sys/resource.h>

#define OTHER_FILES 248U   /* slot files, members, HTTP, logs */
#define FILES_OF_LANE 4U   /* its event loop */
#define FILES_OF_CLIENT 2U /* its connection, and that of its router to the primary */

unsigned
descriptors_for_clients(const struct settings *settings)
{
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur > INT_MAX) {
        return INT_MAX;
    }
    /* Twice: while old segments wait to go, a checkpoint may need as many again. */
    uint64_t segments = (uint64_t)(settings->wal_keep_mb / settings->wal_max_segment_mb) * 2;
    uint64_t loops = (uint64_t)lanes_wanted(settings) * FILES_OF_LANE;
    uint64_t own =
        MIN(OTHER_FILES + loops + LINGERING_MAX + segments, (uint64_t)limit.rlim_cur / 2);
    return (unsigned)((limit.rlim_cur - own) / FILES_OF_CLIENT);
}
