/* verify_audit.c: rusty-db-cluster verify-audit. SPDX-License-Identifier: Apache-2.0 */
#include "base/line_chain.h"
#include "cli/verb.h"

#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>

struct verification {
    struct line_chain chain; /* at first: the hash that the first line must name */
    bool has_start;          /* that hash was given */
    const char *wanted;      /* a hash that no line has had so far; NULL: none */
    size_t line_count, break_count;
};

/* Says from where the chain is proven. Lines that are missing before are a break. */
static void
begin(struct verification *v, const char *path, struct slice line)
{
    struct line_chain expected = v->chain;
    json_t *event = json_loadb((const char *)line.data, line.size, 0, NULL);
    const char *time = verb_text(event, "timestamp");
    line_chain_start_at(&v->chain, line);
    printf("begins at %.*s after %.*s\n", (int)strspn(time, "0123456789-T:.Z"), time,
           (int)strspn(v->chain.hash, "0123456789abcdef"), v->chain.hash);
    if (strcmp(v->chain.hash, expected.hash) != 0) {
        printf("%s:1: %s\n", path,
               v->has_start ? "does not follow the hash of --after"
               : json_is_true(json_object_get(event, "opens_file"))
                   ? "an earlier file is missing; if it was removed on purpose, give its last "
                     "hash as --after"
                   : "the beginning of the file is cut off");
        v->break_count++;
    }
    json_decref(event);
}

static bool
verify_file(struct verification *v, const char *path)
{
    char *text = NULL;
    size_t capacity = 0, line_no = 1;
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        return false;
    }
    for (ssize_t size; (size = getline(&text, &capacity, file)) > 0; line_no++) {
        struct slice line = slice_make(text, (size_t)size - (text[size - 1] == '\n'));
        if (v->line_count++ == 0) {
            begin(v, path, line);
        }
        if (!line_chain_verify(&v->chain, line)) {
            printf("%s:%zu: does not follow the line before\n", path, line_no);
            v->break_count++;
        }
        if (v->wanted != NULL && strcmp(v->wanted, v->chain.hash) == 0) {
            v->wanted = NULL;
        }
    }
    bool is_read = feof(file) != 0;
    free(text);
    fclose(file);
    return is_read;
}

static void
read_options(struct verification *v, int argc, char **argv)
{
    static const struct option options[] = {{"after", required_argument, NULL, 'a'},
                                            {"contains", required_argument, NULL, 'c'},
                                            {"help", no_argument, NULL, 'H'},
                                            {NULL, 0, NULL, 0}};
    for (int option; (option = getopt_long(argc, argv, "", options, NULL)) != -1;) {
        if (option == 'c') {
            v->wanted = optarg;
        } else if (option == 'a' && line_chain_set_hash(&v->chain, optarg)) {
            v->has_start = true;
        } else if (option == 'a') {
            verb_misused(argv[0], "--after takes a hash of 64 hexadecimal digits");
        } else {
            exit(verb_usage(argv[0], option == 'H' ? stdout : stderr));
        }
    }
    if (optind == argc) {
        verb_misused(argv[0], "name the files of the audit log");
    }
}

int
verify_audit_main(int argc, char **argv)
{
    struct verification v = {0};
    line_chain_init(&v.chain);
    read_options(&v, argc, argv);
    for (int i = optind; i < argc; i++) {
        if (!verify_file(&v, argv[i])) {
            fprintf(stderr, "cannot read \"%s\": %s\n", argv[i], strerror(errno));
            return 2;
        }
    }
    if (v.line_count == 0) {
        printf("the files are empty, which proves nothing; name logs/audit.log\n");
    }
    if (v.wanted != NULL) {
        printf("no line has the hash %s\n", v.wanted);
    }
    printf("%zu lines, %zu breaks, ends with %s\n", v.line_count, v.break_count, v.chain.hash);
    return v.line_count > 0 && v.break_count == 0 && v.wanted == NULL ? 0 : 1;
}
