/* crash_warning.c: see crash_warning.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/crash/crash_warning.h"
#include "base/crash_context.h"

#include <errno.h>
#include <linux/sockios.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

/* False: the time is used up. */
static bool
rest(unsigned *left_ms_io)
{
    if (*left_ms_io == 0) {
        return false;
    }
    (*left_ms_io)--;
    (void)poll(NULL, 0, 1);
    return true;
}

static bool
has_undelivered_bytes(int fd)
{
    int size = 0;
    struct pollfd end = {.fd = fd};
    return ioctl(fd, SIOCOUTQ, &size) == 0 && size > 0 && poll(&end, 1, 0) == 0;
}

/* Another thread takes the lane over, and completes a message that is half written. The wait at
 * the end is needed because a process that ends with unread input resets its connection, which
 * drops what the socket has not delivered. */
void
crash_warn_router(void)
{
    static const uint8_t warning[] = {CRASH_WARNING_TYPE, 0, 0, 1, 0};
    unsigned left_ms = CRASH_WARNING_PATIENCE_MS;
    int fd = crash_witness_take();
    while (fd == CRASH_WITNESS_BUSY && rest(&left_ms)) {
        fd = crash_witness_take();
    }
    if (fd < 0) {
        return;
    }
    while (send(fd, warning, sizeof(warning), MSG_NOSIGNAL | MSG_DONTWAIT) < 0 &&
           errno == EAGAIN && rest(&left_ms)) {
    }
    while (has_undelivered_bytes(fd) && rest(&left_ms)) {
    }
    (void)shutdown(fd, SHUT_WR);
}
