/* control_group_test.c: base/control_group.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/control_group.h"
#include "base/remove_tree.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Makes the folders, too. */
static void
put(const char *root, const char *name, const char *text)
{
    char path[256];
    snprintf(path, sizeof(path), "%s%s", root, name);
    for (char *slash = path; (slash = strchr(slash + 1, '/')) != NULL; *slash = '/') {
        *slash = '\0';
        (void)mkdir(path, 0700);
    }
    FILE *file = fopen(path, "we");
    assert_non_null(file);
    fputs(text, file);
    assert_int_equal(fclose(file), 0);
}

static void
memory_limit__nested_groups__least_counts(void **state)
{
    UNUSED(state);
    char root[] = "/tmp/rustydb-group.XXXXXX";
    assert_non_null(mkdtemp(root));
    assert_int_equal(control_group_memory_limit(root), SIZE_MAX);

    put(root, "/proc/self/cgroup", "0::/db.slice/rustydb.service\n");
    put(root, "/sys/fs/cgroup/other.slice/memory.max", "1\n");
    put(root, "/sys/fs/cgroup/db.slice/memory.max", "max\n");
    assert_int_equal(control_group_memory_limit(root), SIZE_MAX);
    put(root, "/sys/fs/cgroup/db.slice/rustydb.service/memory.max", "500\n");
    assert_int_equal(control_group_memory_limit(root), 500);
    put(root, "/sys/fs/cgroup/db.slice/memory.max", "400\n");
    assert_int_equal(control_group_memory_limit(root), 400);

    /* A container of each version. */
    put(root, "/proc/self/cgroup", "0::/\n");
    put(root, "/sys/fs/cgroup/memory.max", "300\n");
    assert_int_equal(control_group_memory_limit(root), 300);
    put(root, "/proc/self/cgroup", "12:pids:/other.slice\n11:memory:/docker/1\n");
    put(root, "/sys/fs/cgroup/memory/memory.limit_in_bytes", "600\n");
    assert_int_equal(control_group_memory_limit(root), 600);

    assert_int_equal(remove_contents(root, NULL, NULL), STATUS_OK);
    assert_int_equal(rmdir(root), 0);
}

static void
processor_limit__quotas__least_counts_rounded_up(void **state)
{
    UNUSED(state);
    char root[] = "/tmp/rustydb-group.XXXXXX";
    assert_non_null(mkdtemp(root));
    put(root, "/proc/self/cgroup", "0::/db.slice/rustydb.service\n");
    put(root, "/sys/fs/cgroup/db.slice/rustydb.service/cpu.max", "max 100000\n");
    assert_int_equal(control_group_processor_limit(root), SIZE_MAX);
    put(root, "/sys/fs/cgroup/db.slice/cpu.max", "250000 100000\n");
    assert_int_equal(control_group_processor_limit(root), 3);
    put(root, "/sys/fs/cgroup/db.slice/rustydb.service/cpu.max", "5000 100000\n");
    assert_int_equal(control_group_processor_limit(root), 1);

    put(root, "/proc/self/cgroup", "5:cpuset:/other\n4:cpu,cpuacct:/docker/1\n");
    put(root, "/sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000\n");
    put(root, "/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1\n");
    assert_int_equal(control_group_processor_limit(root), SIZE_MAX);
    put(root, "/sys/fs/cgroup/cpu/cpu.cfs_quota_us", "200000\n");
    assert_int_equal(control_group_processor_limit(root), 2);

    assert_int_equal(remove_contents(root, NULL, NULL), STATUS_OK);
    assert_int_equal(rmdir(root), 0);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(memory_limit__nested_groups__least_counts),
        cmocka_unit_test(processor_limit__quotas__least_counts_rounded_up),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
