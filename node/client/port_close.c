/* port_close.c: the SQL port closes so that every client which is logging in gets its 57P03.
 *
 *   refuse new handshakes --> await those of TCP --> close --> await TLS and start-up packets
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/thread.h"
#include "node/client/client.h"
#include "node/client/frontend_internal.h"

#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>

#define HANDSHAKE_US 100000 /* a round trip between sites */
#define LOGIN_POLL_US 1000
#define LOGIN_NS_MIN INT64_C(1000000000)

static int64_t
now_ns(const struct frontend *frontend)
{
    return clock_monotonic_ns(frontend->services->env.clock);
}

/* A line of that table begins "number: local:port remote:port state", in hexadecimal. */
static bool
lists_handshake(const char *path, unsigned long port)
{
    FILE *table = fopen(path, "re");
    bool has = false;
    for (char line[256]; table != NULL && !has && fgets(line, sizeof(line), table) != NULL;) {
        char *at = line;
        unsigned long numbers[3] = {0};
        for (unsigned i = 0; i < ARRAY_SIZE(numbers) && (at = strchr(at, ':')) != NULL; i++) {
            numbers[i] = strtoul(at + 1, &at, 16);
        }
        has = at != NULL && numbers[1] == port && strtoul(at, NULL, 16) == TCP_SYN_RECV;
    }
    if (table != NULL) {
        (void)fclose(table);
    }
    return has;
}

/* The kernel resets a connection whose handshake it completes after the close. */
static void
await_handshakes(struct frontend *frontend, int64_t end_ns)
{
    const unsigned long port = (unsigned long)frontend->services->settings.server_listen_port;
    do {
        thread_sleep_us(HANDSHAKE_US);
    } while (now_ns(frontend) < end_ns && (lists_handshake("/proc/self/net/tcp", port) ||
                                           lists_handshake("/proc/self/net/tcp6", port)));
}

/* `newest_ns`: when the last of those came who are logging in; it stays if there is none. */
static void
note_login(void *newest_ns, const struct client *client)
{
    int64_t *newest = newest_ns, accepted_ns = client->accepted_ns;
    if (client->place == PLACE_UNNAMED) {
        *newest = MAX(*newest, accepted_ns);
    }
}

void
lanes_close_port(struct frontend *frontend, int64_t patience_ns, int64_t end_ns)
{
    struct lane *first = &frontend->lanes[0];
    if (first->listener != NULL && net_system_refuse_new(first->listener)) {
        await_handshakes(frontend, MAX(end_ns, now_ns(frontend) + LOGIN_NS_MIN));
    }
    const int64_t earliest_end_ns = now_ns(frontend) + LOGIN_NS_MIN;
    atomic_store(&first->closes_port, true);
    loop_post(first->loop, &first->wake_call);
    for (;;) {
        const bool is_open = atomic_load(&first->closes_port);
        int64_t newest_ns = -1;
        clients_each(&frontend->clients, note_login, &newest_ns);
        if ((!is_open && newest_ns < 0) ||
            now_ns(frontend) >= MAX(earliest_end_ns, MIN(end_ns, newest_ns + patience_ns))) {
            return;
        }
        thread_sleep_us(LOGIN_POLL_US);
    }
}
