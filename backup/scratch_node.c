/* scratch_node.c: see scratch_node.h. SPDX-License-Identifier: Apache-2.0 */
#include "backup/scratch_node.h"
#include "cluster/cluster.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <unistd.h>

#define PORTS_MAX (CLUSTER_MEMBERS_MAX * PORT_COUNT)

/* The system chooses them; all are held at once, so that they differ. */
enum status
scratch_find_ports(unsigned *ports_out, unsigned count, struct diag *diag)
{
    int sockets[PORTS_MAX], error = 0;
    ASSERT(count <= PORTS_MAX);
    for (unsigned i = 0; i < count; i++) {
        struct sockaddr_in at = {.sin_family = AF_INET,
                                 .sin_addr.s_addr = htonl(INADDR_LOOPBACK)};
        socklen_t size = sizeof(at);
        sockets[i] = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
        if (sockets[i] < 0 || bind(sockets[i], (struct sockaddr *)&at, size) != 0 ||
            getsockname(sockets[i], (struct sockaddr *)&at, &size) != 0) {
            error = errno;
        }
        ports_out[i] = ntohs(at.sin_port);
    }
    for (unsigned i = 0; i < count; i++) {
        close(sockets[i]);
    }
    return error == 0 ? STATUS_OK : diag_errno(diag, error, "find free ports on loopback");
}

void
scratch_clear_environment(struct arena *arena)
{
    for (size_t i = 0; environ[i] != NULL;) {
        const char *name = arena_strndup(arena, environ[i], strcspn(environ[i], "="));
        bool is_ours = strncmp(name, "RUSTYDB_", 8) == 0 || strncmp(name, "PG", 2) == 0;
        i += !is_ours || getenv(name) == NULL || unsetenv(name) != 0;
    }
}
