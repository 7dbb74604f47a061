/* verb.c: see verb.h. SPDX-License-Identifier: Apache-2.0 */
#include "cli/verb.h"
#include "base/macros.h"
#include "cli/http.h"
#include "cli/interrupt.h"

#include <getopt.h>
#include <stdlib.h>
#include <string.h>

#define OPTIONS_MAX 24
#define OWN_OPTION 256 /* getopt's value for the first option of a verb */
#define ANSWER_SECONDS_MAX 100

/* ---- arguments ---- */

int
verb_usage(const char *name, FILE *to)
{
    static const char *const verbs[][2] = {
#define VERB(verb_name, function, arguments) {verb_name, arguments},
#include "cli/verbs.def"
    };
    const char *lead = "Usage:";
    for (size_t i = 0; i < ARRAY_SIZE(verbs); i++) {
        if (name == NULL || strcmp(name, verbs[i][0]) == 0) {
            fprintf(to, "%-6s rusty-db-cluster %s %s\n", lead, verbs[i][0], verbs[i][1]);
            lead = "";
        }
    }
    fprintf(
        to,
        "\nEach verb is also a flag, as in --status. Where the cluster is, and more:\n"
        "      --dir DIR               a local cluster's directory (default: $RUSTYDB_DIR)\n"
        "  -h, --host H, -p, --port P  any of its nodes (127.0.0.1, 5432)\n"
        "  -U, --user NAME             (postgres); password and certificates as for psql\n"
        "  -o, --output table|json\n"
        "      --version, --help\n");
    return to == stdout ? EXIT_DONE : EXIT_USAGE;
}

static bool
take_option(struct verb *verb, const struct verb_option *options, int option)
{
    if (option >= OWN_OPTION && options[option - OWN_OPTION].text != NULL) {
        *options[option - OWN_OPTION].text = optarg;
    } else if (option >= OWN_OPTION) {
        *options[option - OWN_OPTION].flag = true;
    } else if (option != 'o') {
        return connect_option(&verb->connect, option, optarg);
    } else if (strcmp(optarg, "json") == 0 || strcmp(optarg, "table") == 0) {
        verb->json = optarg[0] == 'j';
    } else {
        fprintf(stderr, "--output is table or json, not \"%s\"\n", optarg);
        return false;
    }
    return true;
}

void
verb_parse(struct verb *verb_out, int argc, char **argv, const struct verb_option *options)
{
    static const struct option common[] = {
        {"output", required_argument, NULL, 'o'}, {"host", required_argument, NULL, 'h'},
        {"port", required_argument, NULL, 'p'},   {"dir", required_argument, NULL, 'D'},
        {"user", required_argument, NULL, 'U'},   {"help", no_argument, NULL, 'H'}};
    struct option all[OPTIONS_MAX + ARRAY_SIZE(common) + 1] = {0};
    int count = 0;
    for (; options[count].name != NULL; count++) {
        ASSERT(count < OPTIONS_MAX);
        all[count] = (struct option){options[count].name, options[count].text != NULL, NULL,
                                     OWN_OPTION + count};
    }
    memcpy(&all[count], common, sizeof(common));
    *verb_out = (struct verb){0};
    connect_options_init(&verb_out->connect);
    for (int option; (option = getopt_long(argc, argv, "o:h:p:U:", all, NULL)) != -1;) {
        if (!take_option(verb_out, options, option)) {
            exit(verb_usage(argv[0], option == 'H' ? stdout : stderr));
        }
    }
    for (const struct verb_option *own = options; own->name != NULL; own++) {
        if (own->text == NULL || *own->text != NULL) {
            continue;
        }
        if (own->bare && optind < argc) {
            *own->text = argv[optind++];
        } else if (own->required) {
            fprintf(stderr, "%s needs --%s\n", argv[0], own->name);
            exit(verb_usage(argv[0], stderr));
        }
    }
    if (optind < argc) {
        fprintf(stderr, "unexpected argument \"%s\"\n", argv[optind]);
        exit(verb_usage(argv[0], stderr));
    }
}

double
verb_number(const char *option, const char *text, double min, double max)
{
    char *end = NULL;
    double number = strtod(text, &end);
    if (*end != '\0' || end == text || !(number >= min && number <= max)) {
        fprintf(stderr, "--%s takes %.10g to %.10g, not \"%s\"\n", option, min, max, text);
        exit(EXIT_USAGE);
    }
    return number;
}

int
verb_integer(const char *option, const char *text, int min, int max)
{
    double number = verb_number(option, text, min, max);
    if (number != (int)number) {
        fprintf(stderr, "--%s takes a whole number, not \"%s\"\n", option, text);
        exit(EXIT_USAGE);
    }
    return (int)number;
}

void
verb_misused(const char *name, const char *why)
{
    fprintf(stderr, "%s: %s\n", name, why);
    exit(verb_usage(name, stderr));
}

const char *
verb_home(const char *given)
{
    if (given != NULL && given[0] == '\0') { /* as from a variable that is not set */
        fprintf(stderr, "--home is empty; name the instance's directory\n");
        exit(EXIT_USAGE);
    }
    const char *home = given != NULL ? given : getenv("RUSTYDB_HOME");
    return home != NULL && home[0] != '\0' ? home : "/var/lib/rustydb/instances/default";
}

char *
verb_read_text(const char *path)
{
    char *text = NULL;
    size_t size = 0;
    FILE *file = fopen(path, "re");
    if (file != NULL && getdelim(&text, &size, '\0', file) < 0) {
        free(text);
        text = NULL;
    }
    if (file != NULL) {
        fclose(file);
    }
    return text;
}

/* ---- calls ---- */

const char *
verb_text(const json_t *object, const char *key)
{
    const char *text = json_string_value(json_object_get(object, key));
    return text != NULL ? text : "";
}

bool
verb_has(const json_t *object, const char *key, const char *text)
{
    return strcmp(verb_text(object, key), text) == 0;
}

void
verb_print_json(const json_t *value)
{
    /* 15 digits are as exact as microseconds need, and none of them is noise. */
    json_dumpf(value, stdout, JSON_INDENT(2) | JSON_REAL_PRECISION(15));
    putchar('\n');
}

PGconn *
verb_connect(const struct verb *verb)
{
    PGconn *connection = connect_open(&verb->connect);
    if (connection != NULL) {
        PQclear(PQexec(connection, "SET rustydb.read_consistency = local"));
    }
    return connection;
}

json_t *
verb_rows(PGconn *connection, const char *query)
{
    char *text = NULL;
    json_t *rows = NULL;
    if (asprintf(&text, "SELECT coalesce(json_agg(q), '[]') FROM (%s) q", query) < 0) {
        return NULL;
    }
    PGresult *result = PQexec(connection, text);
    if (PQresultStatus(result) == PGRES_TUPLES_OK) {
        rows = json_loads(PQgetvalue(result, 0, 0), 0, NULL);
    }
    fprintf(stderr, "%s", PQerrorMessage(connection));
    PQclear(result);
    free(text);
    return rows;
}

/* Takes `message`. */
static void
print_refusal(const struct verb *verb, json_t *message)
{
    json_t *error =
        json_pack("{s:o?, s:s}", "message", message, "hint",
                  "`rusty-db-cluster status` lists the nodes, and those that a quorum needs.");
    verb_print(verb, error, stderr);
    json_decref(error);
}

/* A connection to the node `name`, or to the primary, and its REST port. */
static PGconn *
reach_node(const struct verb *verb, PGconn *known, const char *name, int *port_out)
{
    PGconn *there = NULL;
    PGresult *node = PQexecParams(known,
                                  "SELECT node_name FROM v$cluster_nodes "
                                  "WHERE coalesce(node_name = $1, role = 'primary')",
                                  1, NULL, &name, NULL, NULL, 0);
    if (PQresultStatus(node) != PGRES_TUPLES_OK) {
        fprintf(stderr, "%s", PQerrorMessage(known));
    } else if (PQntuples(node) > 0) {
        there = connect_member(known, PQgetvalue(node, 0, 0), &verb->connect, port_out);
    } else if (name != NULL) {
        print_refusal(verb, json_sprintf("node \"%s\" is not in the cluster", name));
    } else {
        print_refusal(verb, json_string("the cluster has no primary now"));
    }
    PQclear(node);
    return there;
}

void
verb_print(const struct verb *verb, const json_t *answer, FILE *to)
{
    if (verb->is_quiet) {
        return;
    }
    static const char *const parts[][2] = {
        {"message", ""}, {"details", "DETAIL: "}, {"hint", "HINT: "}};
    if (verb->json) {
        verb_print_json(answer);
        return;
    }
    for (size_t i = 0; i < ARRAY_SIZE(parts); i++) {
        const char *text = json_string_value(json_object_get(answer, parts[i][0]));
        if (text != NULL) {
            fprintf(to, "%s%s\n", parts[i][1], text);
        }
    }
}

static int
exchange(const struct verb *verb, PGconn *there, const struct http_request *post,
         json_t **answer_out)
{
    char *body = NULL;
    interrupt_says_work_goes_on();
    int code = http_post(there, post, &body);
    json_t *answer = json_loads(body == NULL ? "" : body, 0, NULL);
    free(body);
    if (answer == NULL) {
        fprintf(stderr, "the node does not answer on its REST port\n");
        return EXIT_FAILED;
    }
    if (code / 100 != 2) {
        verb_print(verb, answer, stderr);
        json_decref(answer);
        return EXIT_FAILED;
    }
    *answer_out = answer;
    return EXIT_DONE;
}

static int
call_node(const struct verb *verb, PGconn *known, const char *name, struct http_request *post,
          json_t **answer_out)
{
    if (verb->is_relayed && (post->port = connect_api_port(known)) != 0) {
        return exchange(verb, known, post, answer_out);
    }
    PGconn *there = reach_node(verb, known, name, &post->port);
    int status = there == NULL ? EXIT_FAILED : exchange(verb, there, post, answer_out);
    PQfinish(there);
    return status;
}

int
verb_call(const struct verb *verb, const char *name, const char *path, json_t *request,
          json_t **answer_out)
{
    char *text = json_dumps(request, 0);
    json_decref(request);
    *answer_out = NULL;
    if (text == NULL) {
        fprintf(stderr, "an argument is not valid UTF-8\n");
        return EXIT_USAGE;
    }
    struct http_request post = {.patience_s = ANSWER_SECONDS_MAX, .path = path, .json = text};
    PGconn *known = verb_connect(verb);
    int status =
        known == NULL ? EXIT_NO_CONNECTION : call_node(verb, known, name, &post, answer_out);
    PQfinish(known);
    free(text);
    return status;
}

int
verb_post(const struct verb *verb, const char *name, const char *path, json_t *request)
{
    json_t *answer = NULL;
    int status = verb_call(verb, name, path, request, &answer);
    if (status == EXIT_DONE) {
        verb_print(verb, answer, stdout);
        json_decref(answer);
    }
    return status;
}
