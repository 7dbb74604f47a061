/* verify_audit.c: rusty-db-cluster verify-audit. SPDX-License-Identifier: Apache-2.0 */
#include "base/line_chain.h"
#include "cli/verb.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

struct verification {
    struct line_chain chain;
    const char *wanted; /* a hash that no line has had so far; NULL: none */
    size_t line_count, break_count;
};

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
            line_chain_start_at(&v->chain, line);
            printf("begins after %s\n", v->chain.hash);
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

int
verify_audit_main(int argc, char **argv)
{
    bool has_hash = argc >= 3 && strcmp(argv[1], "--contains") == 0;
    struct verification v = {.wanted = has_hash ? argv[2] : NULL};
    int first = has_hash ? 3 : 1;
    if (first == argc || argv[first][0] == '-') {
        fprintf(stderr, "Usage: rusty-db-cluster verify-audit [--contains HASH] FILE...   "
                        "(oldest first)\n");
        return 2;
    }
    line_chain_init(&v.chain);
    for (int i = first; i < argc; i++) {
        if (!verify_file(&v, argv[i])) {
            fprintf(stderr, "cannot read \"%s\": %s\n", argv[i], strerror(errno));
            return 2;
        }
    }
    if (v.wanted != NULL) {
        printf("no line has the hash %s\n", v.wanted);
    }
    printf("%zu lines, %zu breaks, ends with %s\n", v.line_count, v.break_count, v.chain.hash);
    return v.line_count > 0 && v.break_count == 0 && v.wanted == NULL ? 0 : 1;
}
