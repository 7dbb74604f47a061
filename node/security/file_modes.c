/* file_modes.c: see file_modes.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/security/file_modes.h"

#include <limits.h>
#include <stdio.h>
#include <sys/stat.h>

/* The mode of `dir`/`name`; 0: there is no such file. */
static mode_t
mode_of(const char *dir, const char *name)
{
    char path[PATH_MAX];
    struct stat file;
    snprintf(path, sizeof(path), "%s/%s", dir, name);
    return stat(path, &file) == 0 ? file.st_mode : 0;
}

/* May the group, or may others, both enter the folder and use the entry? */
static bool
is_exposed(const char *dir, const char *name)
{
    mode_t folder = mode_of(dir, "."), entry = mode_of(dir, name);
    return ((folder & S_IXGRP) != 0 && (entry & S_IRWXG) != 0) ||
           ((folder & S_IXOTH) != 0 && (entry & S_IRWXO) != 0);
}

static void
warn(struct logger *log, const char *dir)
{
    log_warning(log, "node",
                "other users have access to files in \"%s\": run chmod -R go= on it", dir);
}

void
file_modes_check(const struct settings *settings, struct logger *log)
{
    const char *data = settings->paths_data_dir, *logs = settings->paths_logs_dir;
    if (is_exposed(data, "pages") || is_exposed(data, "wal")) {
        warn(log, data);
    }
    if (is_exposed(logs, "rustydb.log") || is_exposed(logs, "audit.log")) {
        warn(log, logs);
    }
}
