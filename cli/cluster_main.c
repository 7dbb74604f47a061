/* cluster_main.c: rusty-db-cluster: finds the verb among the arguments and runs it (verbs.def).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/inherited.h"
#include "base/macros.h"
#include "base/release.h"
#include "cli/verb.h"

#include <string.h>

static const struct verb_row {
    const char *name;
    int (*run)(int argc, char **argv);
} verbs[] = {
#define VERB(name, function, arguments) {name, function},
#include "cli/verbs.def"
};

/* Verbs of other systems, and what does their work here. */
static const struct {
    const char *name, *advice;
} foreign_verbs[] = {
    {"failover",
     "a failover is automatic; `switchover` moves the primary by plan, and `recover` "
     "or `promote-site` goes on without a quorum"},
    {"add-standby", "`add-node` adds a standby"}};

static const char *
advice_for(const char *argument)
{
    for (size_t i = 0; i < ARRAY_SIZE(foreign_verbs); i++) {
        if (strcmp(argument + strspn(argument, "-"), foreign_verbs[i].name) == 0) {
            return foreign_verbs[i].advice;
        }
    }
    return argument[0] == '-' ? "a verb is missing" : "it is none of these verbs";
}

/* The verb that argv[i] is, as a flag or as a word. The word after an option is its value. */
static const struct verb_row *
verb_at(char **argv, int i)
{
    bool is_flag = strncmp(argv[i], "--", 2) == 0;
    const char *before = argv[i - 1];
    if (!is_flag && before[0] == '-' && strcmp(before, "--dry-run") != 0 &&
        (before[1] == '-' ? strchr(before, '=') == NULL : strlen(before) == 2)) {
        return NULL;
    }
    for (size_t k = 0; k < ARRAY_SIZE(verbs); k++) {
        if (strcmp(argv[i] + (is_flag ? 2 : 0), verbs[k].name) == 0) {
            return &verbs[k];
        }
    }
    return NULL;
}

int
main(int argc, char **argv)
{
    inherited_state_reset();
    for (int i = 1; i < argc; i++) {
        const struct verb_row *verb = verb_at(argv, i);
        if (verb != NULL) {
            char *word = argv[i] + strspn(argv[i], "-");
            memmove(&argv[2], &argv[1], sizeof(argv[0]) * (size_t)(i - 1));
            argv[1] = word;
            return verb->run(argc - 1, argv + 1);
        }
    }
    if (argc > 1 && strcmp(argv[1], "--version") == 0) {
        printf("rusty-db-cluster %s\n", release_text(release_running()->version).text);
        return EXIT_DONE;
    }
    bool wants_help = argc > 1 && strcmp(argv[1], "--help") == 0;
    if (argc > 1 && !wants_help) {
        fprintf(stderr, "unexpected argument \"%s\": %s\n", argv[1], advice_for(argv[1]));
    }
    return verb_usage(NULL, wants_help ? stdout : stderr);
}
