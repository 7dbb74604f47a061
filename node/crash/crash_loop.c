/* crash_loop.c: see crash_loop.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/crash/crash_loop.h"
#include "node/services/services.h"

#include <limits.h>
#include <stdio.h>

#define FILE_NAME "crashes"
#define CRASHES_IN_LOOP 3U
#define STEADY_NS (INT64_C(60) * 1000 * 1000 * 1000) /* troubles.def states this time */

struct crash_loop {
    struct services *services;
    char path[PATH_MAX]; /* "": not open */
    unsigned count;      /* at most CRASHES_IN_LOOP */
};

struct crash_loop *
crash_loop_new(struct services *services)
{
    struct crash_loop *loop = arena_new(&services->arena, struct crash_loop);
    loop->services = services;
    return loop;
}

static void
set_count(struct crash_loop *loop, unsigned count)
{
    struct services *services = loop->services;
    struct diag diag = {0};
    const char line[] = {(char)('0' + count), '\n'};
    loop->count = count;
    cluster_note_trouble(services->cluster, TROUBLE_CRASHES, count == CRASHES_IN_LOOP);
    STATUS_IGNORED(vfs_write_file(services->env.vfs, services->settings.paths_run_dir,
                                  FILE_NAME, line, sizeof(line), &diag));
}

/* Returns the number of crashes, with the one that has left the file behind. */
static unsigned
read_count(const struct crash_loop *loop)
{
    struct vfs_file *file = NULL;
    struct diag diag = {0};
    uint8_t digit = 0;
    bool has_crashed =
        vfs_open(loop->services->env.vfs, loop->path, VFS_READ, &file, &diag) == STATUS_OK &&
        vfs_read(file, 0, &digit, 1, &diag) == STATUS_OK && digit >= '0';
    vfs_close(file);
    return has_crashed ? MIN(digit + 1U - '0', CRASHES_IN_LOOP) : 0;
}

void
crash_loop_open(struct crash_loop *loop)
{
    if (!loop->services->is_simulated) {
        snprintf(loop->path, sizeof(loop->path), "%s/" FILE_NAME,
                 loop->services->settings.paths_run_dir);
        set_count(loop, read_count(loop));
    }
}

void
crash_loop_watch(struct crash_loop *loop)
{
    const struct services *services = loop->services;
    if (loop->count > 0 &&
        clock_monotonic_ns(services->env.clock) - services->started_ns >= STEADY_NS) {
        set_count(loop, 0);
    }
}

void
crash_loop_close(struct crash_loop *loop)
{
    struct diag diag = {0};
    if (loop->path[0] != '\0') {
        STATUS_IGNORED(vfs_remove(loop->services->env.vfs, loop->path, &diag));
    }
}
