/* verb.h: what the verbs of rusty-db-cluster share: their arguments, and calls to nodes.
 *
 * Promises: results go to standard output, reasons to standard error. With -o json the node's
 *           answer or error is printed as it came, on standard output.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "cli/connect.h"

#include <jansson.h>
#include <stdio.h>

enum exit_status { EXIT_DONE = 0, EXIT_FAILED = 1, EXIT_USAGE = 2, EXIT_NO_CONNECTION = 4 };

#define VERB(name, function, arguments) int function(int argc, char **argv);
#include "cli/verbs.def"
#undef VERB

/* --NAME VALUE sets *text; an option without `text` sets *flag. A NULL name ends a list. */
struct verb_option {
    const char *name;
    const char **text;
    bool *flag;
    bool required;
    bool bare; /* the value may also stand alone: `promote n4` for `promote --name n4` */
};

struct verb {
    struct connect_options connect;
    bool json;
    bool is_quiet;   /* verb_print() prints nothing */
    bool is_relayed; /* the node that is connected takes the call, and passes it on */
};

/* Prints the usage of one verb, or with NULL of all. Returns the exit status. */
int verb_usage(const char *name, FILE *to);
/* Reads `options` and those that all verbs have. Ends the program on --help and on a
 * mistake. */
void verb_parse(struct verb *verb_out, int argc, char **argv,
                const struct verb_option *options);
/* The value of --`option` as a number in [min, max]; ends the program otherwise. */
double verb_number(const char *option, const char *text, double min, double max);
int verb_integer(const char *option, const char *text, int min, int max);
/* Ends the program with `why` and the usage of the verb `name`. */
_Noreturn void verb_misused(const char *name, const char *why);
/* As connect_open(). The node answers from what it knows, also while it cannot apply the
 * log. */
PGconn *verb_connect(const struct verb *verb);
/* The rows of `query` as an array of objects, or NULL after an error. */
json_t *verb_rows(PGconn *connection, const char *query);
/* POSTs `request`, which it takes, to the node `name`; NULL is the primary. On EXIT_DONE the
 * caller owns *answer_out; an error is printed. */
int verb_call(const struct verb *verb, const char *name, const char *path, json_t *request,
              json_t **answer_out);
/* The same, and prints the answer: its "message", or with -o json all of it. */
int verb_post(const struct verb *verb, const char *name, const char *path, json_t *request);
/* Prints a node's answer or error: message, details and hint, or with -o json all of it. */
void verb_print(const struct verb *verb, const json_t *answer, FILE *to);
const char *verb_text(const json_t *object, const char *key); /* "" if there is none */
bool verb_has(const json_t *object, const char *key, const char *text);
/* `given`, else $RUSTYDB_HOME, else the default instance. */
const char *verb_home(const char *given);
/* All of a text file, to be freed; NULL if it cannot be read. */
char *verb_read_text(const char *path);
void verb_print_json(const json_t *value);
