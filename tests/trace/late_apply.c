/* late_apply.c: a library for LD_PRELOAD that makes the apply thread wake up late, as it does
 * on a busy machine. late_apply.sh builds and uses it.
 * SPDX-License-Identifier: Apache-2.0 */
#include <pthread.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>

#define DELAY_US 150000 /* longer than the pause of wait_for in tests/cluster/lib.sh */

int
pthread_cond_wait(pthread_cond_t *cond, pthread_mutex_t *mutex)
{
    const struct timespec never = {.tv_sec = INT32_MAX};
    int rc = pthread_cond_timedwait(cond, mutex, &never);
    char name[16] = "";
    pthread_getname_np(pthread_self(), name, sizeof(name));
    if (strcmp(name, "apply") == 0) {
        pthread_mutex_unlock(mutex);
        usleep(DELAY_US);
        pthread_mutex_lock(mutex);
    }
    return rc;
}
