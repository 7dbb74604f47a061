/* control_group.c: see control_group.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/control_group.h"
#include "base/macros.h"

#include <inttypes.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

/* Versions 2 and 1 of control groups. A line of /proc/self/cgroup is ID:CONTROLLER:GROUP. */
static const struct hierarchy {
    const char *controller, *mount, *limit_file;
} hierarchies[] = {{"::", "/sys/fs/cgroup", "memory.max"},
                   {":memory:", "/sys/fs/cgroup/memory", "memory.limit_in_bytes"}};

/* SIZE_MAX: the file says "max", or is missing. */
static size_t
read_limit(const char *path)
{
    FILE *file = fopen(path, "re");
    uintmax_t bytes = 0;
    bool found = file != NULL && fscanf(file, "%" SCNuMAX, &bytes) == 1;
    if (file != NULL) {
        (void)fclose(file); /* it was only read */
    }
    return found ? (size_t)bytes : SIZE_MAX;
}

/* Shortens `group` step by step. A container may see only the top of the mount. */
static size_t
least_limit_from(const char *root, const struct hierarchy *hierarchy, char *group)
{
    size_t least = SIZE_MAX;
    for (char *end = group + strcspn(group, "\n"); end != NULL; end = strrchr(group, '/')) {
        char path[2 * PATH_MAX];
        *end = '\0';
        snprintf(path, sizeof(path), "%s%s%s/%s", root, hierarchy->mount, group,
                 hierarchy->limit_file);
        size_t limit = read_limit(path);
        least = MIN(least, limit);
    }
    return least;
}

size_t
control_group_memory_limit(const char *root)
{
    char path[PATH_MAX], line[PATH_MAX];
    size_t least = SIZE_MAX;
    snprintf(path, sizeof(path), "%s/proc/self/cgroup", root);
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        return least;
    }
    while (fgets(line, sizeof(line), file) != NULL) {
        char *rest = line + strspn(line, "0123456789");
        for (size_t i = 0; i < ARRAY_SIZE(hierarchies); i++) {
            size_t size = strlen(hierarchies[i].controller);
            if (strncmp(rest, hierarchies[i].controller, size) == 0) {
                size_t limit = least_limit_from(root, &hierarchies[i], rest + size);
                least = MIN(least, limit);
            }
        }
    }
    (void)fclose(file); /* it was only read */
    return least;
}
