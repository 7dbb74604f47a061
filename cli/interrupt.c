/* interrupt.c: see interrupt.h. SPDX-License-Identifier: Apache-2.0 */
#include "cli/interrupt.h"
#include "base/macros.h"

#include <signal.h>
#include <unistd.h>

static void
say_and_end(int signal_no)
{
    static const char text[] =
        "\ninterrupted: a step that a node has begun goes on, and no further step is started\n"
        "HINT: `rusty-db-cluster status` shows the outcome. Repeat the command if work is "
        "left.\n";
    ssize_t written = write(STDERR_FILENO, text, sizeof(text) - 1);
    UNUSED(written);
    (void)signal(signal_no, SIG_DFL);
    (void)raise(signal_no);
}

void
interrupt_says_work_goes_on(void)
{
    static const int signals[] = {SIGINT, SIGTERM, SIGHUP};
    for (size_t i = 0; i < ARRAY_SIZE(signals); i++) {
        struct sigaction action;
        if (sigaction(signals[i], NULL, &action) == 0 && action.sa_handler == SIG_DFL) {
            action = (struct sigaction){.sa_handler = say_and_end};
            (void)sigaction(signals[i], &action, NULL);
        }
    }
}
