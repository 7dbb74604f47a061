/* control_group.c: see control_group.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/control_group.h"
#include "base/macros.h"

#include <inttypes.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

/* Versions 2 and 1 of control groups. A line of /proc/self/cgroup is ID:CONTROLLERS:GROUP, and
 * names no controller in version 2. */
struct hierarchy {
    const char *controller, *mount;
    size_t (*limit_of)(const char *group_dir); /* SIZE_MAX: none */
};

/* How many of two numbers the file has: none if it says "max" or -1, or is missing. */
static int
read_numbers(const char *dir, const char *name, intmax_t numbers_out[2])
{
    char path[3 * PATH_MAX];
    snprintf(path, sizeof(path), "%s/%s", dir, name);
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        return 0;
    }
    int count = fscanf(file, "%" SCNdMAX " %" SCNdMAX, &numbers_out[0], &numbers_out[1]);
    (void)fclose(file); /* it was only read */
    return count > 0 && numbers_out[0] >= 0 ? count : 0;
}

static size_t
read_limit(const char *dir, const char *name)
{
    intmax_t numbers[2];
    return read_numbers(dir, name, numbers) > 0 ? (size_t)numbers[0] : SIZE_MAX;
}

static size_t
memory_of_version_2(const char *dir)
{
    return read_limit(dir, "memory.max");
}

static size_t
memory_of_version_1(const char *dir)
{
    return read_limit(dir, "memory.limit_in_bytes");
}

static size_t
processors_for(size_t quota_us, size_t period_us)
{
    return quota_us == SIZE_MAX || period_us == SIZE_MAX || period_us == 0
               ? SIZE_MAX
               : MAX((quota_us + period_us - 1) / period_us, (size_t)1);
}

static size_t
processors_of_version_2(const char *dir)
{
    intmax_t numbers[2];
    return read_numbers(dir, "cpu.max", numbers) == 2
               ? processors_for((size_t)numbers[0], (size_t)numbers[1])
               : SIZE_MAX;
}

static size_t
processors_of_version_1(const char *dir)
{
    return processors_for(read_limit(dir, "cpu.cfs_quota_us"),
                          read_limit(dir, "cpu.cfs_period_us"));
}

/* Shortens `group` step by step. A container may see only the top of the mount. */
static size_t
least_limit_from(const char *root, const struct hierarchy *hierarchy, char *group)
{
    size_t least = SIZE_MAX;
    for (char *end = group + strcspn(group, "\n"); end != NULL; end = strrchr(group, '/')) {
        char dir[2 * PATH_MAX];
        *end = '\0';
        snprintf(dir, sizeof(dir), "%s%s%s", root, hierarchy->mount, group);
        size_t limit = hierarchy->limit_of(dir);
        least = MIN(least, limit);
    }
    return least;
}

/* `controllers` has commas between its names, and is taken apart. */
static const struct hierarchy *
find_hierarchy(const struct hierarchy hierarchies[2], char *controllers)
{
    for (const char *name; (name = strsep(&controllers, ",")) != NULL;) {
        for (size_t i = 0; i < 2; i++) {
            if (strcmp(name, hierarchies[i].controller) == 0) {
                return &hierarchies[i];
            }
        }
    }
    return NULL;
}

static size_t
least_limit(const char *root, const struct hierarchy hierarchies[2])
{
    char path[PATH_MAX], line[PATH_MAX];
    size_t least = SIZE_MAX;
    snprintf(path, sizeof(path), "%s/proc/self/cgroup", root);
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        return least;
    }
    while (fgets(line, sizeof(line), file) != NULL) {
        char *group = line;
        (void)strsep(&group, ":");
        const struct hierarchy *hierarchy = find_hierarchy(hierarchies, strsep(&group, ":"));
        if (hierarchy != NULL && group != NULL) {
            size_t limit = least_limit_from(root, hierarchy, group);
            least = MIN(least, limit);
        }
    }
    (void)fclose(file); /* it was only read */
    return least;
}

size_t
control_group_memory_limit(const char *root)
{
    static const struct hierarchy hierarchies[] = {
        {"", "/sys/fs/cgroup", memory_of_version_2},
        {"memory", "/sys/fs/cgroup/memory", memory_of_version_1}};
    return least_limit(root, hierarchies);
}

size_t
control_group_processor_limit(const char *root)
{
    static const struct hierarchy hierarchies[] = {
        {"", "/sys/fs/cgroup", processors_of_version_2},
        {"cpu", "/sys/fs/cgroup/cpu", processors_of_version_1}};
    return least_limit(root, hierarchies);
}
