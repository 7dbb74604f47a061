/* inherited.c: see inherited.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/inherited.h"

#include <fcntl.h>
#include <signal.h>
#include <unistd.h>

void
inherited_state_reset(void)
{
    for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++) {
        if (fcntl(fd, F_GETFD) < 0) {
            (void)open("/dev/null", O_RDONLY); /* it gets the lowest free number, which is fd */
        }
    }
    signal(SIGCHLD, SIG_DFL);
    signal(SIGXFSZ, SIG_IGN);
}
