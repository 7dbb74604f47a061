/* cli_main.c: rusty-db-cli: SQL from the command line, a file, standard input or a prompt.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/inherited.h"
#include "base/release.h"
#include "cli/connect.h"
#include "cli/console/console.h"
#include "cli/url.h"

#include <getopt.h>
#include <locale.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

struct arguments {
    struct connect_options connect;
    struct output_style style;
    const char *command, *file;
    bool is_verbose;
    struct arena arena;
};

static int
usage(FILE *to)
{
    fprintf(to,
            "Usage: rusty-db-cli [options] [--command SQL | --file FILE | < FILE]\n"
            "At a terminal and without any of these, it shows a prompt; \\? helps there.\n\n"
            "  -c, --command SQL   run these statements, one by one, and exit\n"
            "  -f, --file FILE     the same from a file (- is standard input, the default)\n"
            "  -h, --host HOST     address, or the name of a node of the cluster (127.0.0.1)\n"
            "  -p, --port PORT     SQL port (5432)\n"
            "      --dir DIR       a local cluster's directory (default: $RUSTYDB_DIR)\n"
            "  -U, --user NAME     (postgres)      -d, --database NAME (postgres)\n"
            "  -u, --url URL       rustydb://USER@HOST:PORT/DATABASE in place of those four\n"
            "  -o, --output FORMAT table, csv or json (table)\n"
            "  -t, --tuples-only   rows without header and count\n"
            "  -x, --expanded      each column on a line of its own\n"
            "  -v, --verbose       show the connection, times and SQLSTATEs on standard error\n"
            "      --version, --help\n\n"
            "PGHOST, PGPORT, PGUSER, PGDATABASE, PGPASSWORD, ~/.pgpass and the PGSSL\n"
            "variables count as for psql.\n"
            "Exit status: 0 all statements ran, 1 a statement failed, 2 wrong usage,\n"
            "4 no connection. Write v$name in single quotes, or v_name: in double quotes the\n"
            "shell expands it.\n");
    return to == stdout ? 0 : 2;
}

static void
refuse_argument(const char *word)
{
    fprintf(stderr,
            "rusty-db-cli: unexpected argument \"%s\"\n"
            "HINT: Give SQL in quotes after --command. There are no subcommands: see "
            "rusty-db-cluster, rusty-db-backup and `rusty-db-server --check-config`.\n",
            word);
}

/* False: the value is not valid, and a message has said so. */
static bool
take_option(struct arguments *arguments, int option, const char *value)
{
    switch (option) {
    case 'o':
        return output_format_by_name(value, &arguments->style.format);
    case 'u':
        return url_read(value, &arguments->arena, &arguments->connect);
    case 't':
        arguments->style.tuples_only = true;
        return true;
    case 'x':
        arguments->style.is_expanded = true;
        return true;
    case 'v':
        arguments->is_verbose = true;
        return true;
    default:
        return connect_option(&arguments->connect, option, value);
    }
}

static bool
read_arguments(int argc, char **argv, struct arguments *arguments, int *exit_code)
{
    static const struct option options[] = {
        {"command", required_argument, NULL, 'c'},  {"file", required_argument, NULL, 'f'},
        {"host", required_argument, NULL, 'h'},     {"port", required_argument, NULL, 'p'},
        {"dir", required_argument, NULL, 'D'},      {"user", required_argument, NULL, 'U'},
        {"database", required_argument, NULL, 'd'}, {"url", required_argument, NULL, 'u'},
        {"verbose", no_argument, NULL, 'v'},        {"output", required_argument, NULL, 'o'},
        {"tuples-only", no_argument, NULL, 't'},    {"version", no_argument, NULL, 'V'},
        {"expanded", no_argument, NULL, 'x'},       {"password", optional_argument, NULL, 'W'},
        {"help", no_argument, NULL, 'H'},           {NULL, 0, NULL, 0}};
    int script_count = 0;
    connect_options_init(&arguments->connect);
    for (int option;
         (option = getopt_long(argc, argv, "c:f:h:p:U:d:u:o:txv", options, NULL)) != -1;) {
        switch (option) {
        case 'c':
        case 'f':
            *(option == 'c' ? &arguments->command : &arguments->file) = optarg;
            script_count++;
            break;
        case 'V':
            printf("rusty-db-cli %s\n", release_text(release_running()->version).text);
            *exit_code = 0;
            return false;
        case 'W':
            fprintf(stderr,
                    "rusty-db-cli: --password is not supported, because `ps` would show "
                    "it: use PGPASSWORD or ~/.pgpass\n");
            *exit_code = 2;
            return false;
        case 'H':
        case '?':
            *exit_code = usage(option == 'H' ? stdout : stderr);
            return false;
        default:
            if (!take_option(arguments, option, optarg)) {
                *exit_code = 2;
                return false;
            }
        }
    }
    if (script_count > 1) {
        fprintf(stderr, "rusty-db-cli: give one --command or one --file, not both or several; "
                        "semicolons separate statements, and \\i runs a file\n");
        *exit_code = 2;
        return false;
    }
    if (optind < argc) {
        refuse_argument(argv[optind]);
        *exit_code = 2;
    }
    return optind == argc;
}

/* Returns the exit status. Without a command or a file, the prompt is shown. */
static int
run(const struct arguments *arguments, FILE *file)
{
    struct console console = {.connection = connect_open(&arguments->connect),
                              .style = arguments->style,
                              .shows_timing = arguments->is_verbose,
                              .interrupt_fd = -1};
    if (console.connection == NULL) {
        return 4;
    }
    if (arguments->is_verbose) {
        PQsetErrorVerbosity(console.connection, PQERRORS_VERBOSE);
        console_show_connection(&console, stderr);
    }
    bool good = file != NULL                 ? console_run_file(&console, file, arguments->file)
                : arguments->command != NULL ? console_run(&console, arguments->command)
                                             : console_prompt(&console);
    if (good && PQtransactionStatus(console.connection) == PQTRANS_INTRANS) {
        fprintf(stderr,
                "WARNING: the open transaction is rolled back, because no COMMIT ended it\n");
    }
    PQfinish(console.connection);
    return good ? 0 : console.has_unreadable_file ? 2 : 1;
}

static int
run_input(struct arguments *arguments)
{
    (void)setlocale(LC_CTYPE, "C.UTF-8"); /* the server's one encoding */
    bool is_at_terminal = isatty(STDIN_FILENO) && isatty(STDOUT_FILENO);
    if (arguments->command != NULL || (arguments->file == NULL && is_at_terminal)) {
        return run(arguments, NULL);
    }
    arguments->file = arguments->file != NULL ? arguments->file : "-";
    FILE *file = console_open_file(arguments->file);
    if (file == NULL) {
        return 2;
    }
    int exit_code = run(arguments, file);
    fclose(file);
    return exit_code;
}

int
main(int argc, char **argv)
{
    struct arguments arguments = {0};
    int exit_code = 0;
    inherited_state_reset();
    arena_init(&arguments.arena);
    if (read_arguments(argc, argv, &arguments, &exit_code)) {
        exit_code = run_input(&arguments);
    }
    arena_deinit(&arguments.arena);
    return exit_code;
}
