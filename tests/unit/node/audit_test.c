/* audit_test.c: node/services/audit.h, on the machine's file system.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/clock.h"
#include "node/services/audit.h"
#include "tests/lib/unit.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define REFUSAL_COUNT 10000

/* Returns the number of lines with `text`, and removes the file. */
static int
take_lines(const char *path, const char *text, int *omitted_out, long *size_out)
{
    char line[1024];
    int count = 0;
    FILE *file = fopen(path, "re");
    assert_non_null(file);
    while (fgets(line, sizeof(line), file) != NULL) {
        const char *omitted = strstr(line, "\"omitted_before\":");
        *omitted_out += omitted != NULL ? (int)strtol(strchr(omitted, ':') + 1, NULL, 10) : 0;
        count += strstr(line, text) != NULL;
    }
    *size_out = ftell(file);
    fclose(file);
    assert_int_equal(unlink(path), 0);
    return count;
}

/* Refusals fill their share of a file and are then counted. A new file takes them again. */
static void
audit_write__many_refusals__bounded_and_counted(void **state)
{
    UNUSED(state);
    char dir[] = "/tmp/rustydb-audit.XXXXXX", path[64];
    assert_non_null(mkdtemp(dir));
    snprintf(path, sizeof(path), "%s/audit.log", dir);
    struct settings settings;
    struct arena arena;
    arena_init(&arena);
    struct settings_text text = {
        .name = "test",
        .bytes = slice_from_text("[logging]\naudit_enabled = true\nmax_file_size_mb = 1")};
    assert_int_equal(settings_parse(dir, &text, 1, &arena, &settings, NULL), STATUS_OK);
    settings.paths_logs_dir = dir;
    struct env env = {.clock = clock_system()};
    struct audit *audit = NULL;
    assert_int_equal(audit_open(&env, &settings, &audit, NULL), STATUS_OK);
    for (int file = 0; file < 2; file++) {
        audit_reopen(audit);
        for (int i = 0; i < REFUSAL_COUNT; i++) {
            audit_write(audit, &(struct audit_event){.action = "knock", .is_refusal = true});
        }
        audit_write(audit, &(struct audit_event){.action = "GRANT"});
        int omitted = 0;
        long size = 0;
        int written = take_lines(path, "knock", &omitted, &size);
        assert_int_equal(written + omitted, REFUSAL_COUNT);
        assert_in_range(size, 1 << 20, (1 << 20) + 2000);
    }
    audit_close(audit);
    arena_deinit(&arena);
    snprintf(path, sizeof(path), "%s/audit.hash", dir);
    assert_int_equal(unlink(path), 0);
    assert_int_equal(rmdir(dir), 0);
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(audit_write__many_refusals__bounded_and_counted),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
