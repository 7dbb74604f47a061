/* commands.c: the backslash commands of commands.def. SPDX-License-Identifier: Apache-2.0 */
#include "base/macros.h"
#include "cli/console/console_internal.h"

#include <stdlib.h>
#include <string.h>

#define INCLUDE_DEPTH_MAX 16
#define BLANKS " \t\r"

static bool
refuse_argument(const struct command *command)
{
    fprintf(stderr, "Usage: \\%s %s\n", command->name, command->argument);
    return false;
}

/* Without an argument the switch is turned over, and says how it stands. */
static bool
set_switch(bool *value, const struct command *command, const char *argument)
{
    if (argument[0] == '\0') {
        *value = !*value;
        fprintf(stderr, "\\%s is %s.\n", command->name, *value ? "on" : "off");
    } else if (strcmp(argument, "on") == 0 || strcmp(argument, "off") == 0) {
        *value = strcmp(argument, "on") == 0;
    } else {
        return refuse_argument(command);
    }
    return true;
}

static bool
set_expanded(struct console *console, const struct command *command, const char *argument)
{
    return set_switch(&console->style.is_expanded, command, argument);
}

static bool
set_tuples_only(struct console *console, const struct command *command, const char *argument)
{
    return set_switch(&console->style.tuples_only, command, argument);
}

static bool
set_timing(struct console *console, const struct command *command, const char *argument)
{
    return set_switch(&console->shows_timing, command, argument);
}

static bool
set_format(struct console *console, const struct command *command, const char *argument)
{
    UNUSED(command);
    return output_format_by_name(argument, &console->style.format);
}

static bool
include(struct console *console, const struct command *command, const char *path)
{
    if (path[0] == '\0' || strcmp(path, "-") == 0) {
        return refuse_argument(command);
    }
    if (console->include_depth == INCLUDE_DEPTH_MAX) {
        fprintf(stderr, "\\i is nested %d deep: does \"%s\" include itself?\n",
                INCLUDE_DEPTH_MAX, path);
        return false;
    }
    FILE *file = console_open_file(path);
    if (file == NULL) {
        return false;
    }
    console->include_depth++;
    bool good = console_run_file(console, file, path);
    console->include_depth--;
    console->restrict_key[0] = '\0'; /* a dump that failed has not reached its \unrestrict */
    fclose(file);
    return good;
}

void
console_show_connection(const struct console *console, FILE *to)
{
    PGconn *connection = console->connection;
    fprintf(to, "Connected to database \"%s\" as \"%s\" at %s, port %s, %s TLS.\n",
            PQdb(connection), PQuser(connection), PQhost(connection), PQport(connection),
            PQsslInUse(connection) ? "with" : "without");
}

static bool
show_connection(struct console *console, const struct command *command, const char *argument)
{
    UNUSED(command), UNUSED(argument);
    console_show_connection(console, stdout);
    return true;
}

static bool
begin_restricted(struct console *console, const struct command *command, const char *key)
{
    if (key[0] == '\0' || strlen(key) >= sizeof(console->restrict_key)) {
        return refuse_argument(command);
    }
    snprintf(console->restrict_key, sizeof(console->restrict_key), "%s", key);
    return true;
}

static bool
end_restricted(struct console *console, const struct command *command, const char *key)
{
    if (strcmp(key, console->restrict_key) != 0) {
        fprintf(stderr, "\\%s needs the key that \\restrict was given.\n", command->name);
        return false;
    }
    console->restrict_key[0] = '\0';
    return true;
}

static bool
show_help(struct console *console, const struct command *command, const char *argument)
{
    UNUSED(console), UNUSED(argument);
    for (command = console__commands; command->name != NULL; command++) {
        printf("  \\%s %-*s %s\n", command->name, 22 - (int)strlen(command->name),
               command->argument, command->help);
    }
    printf(
        "A statement ends with a semicolon. In a PATTERN, * is any text and ? any character.\n"
        "Tab completes, the arrow keys and Ctrl-R find earlier input, and Ctrl-C cancels.\n");
    return true;
}

static bool
quit(struct console *console, const struct command *command, const char *argument)
{
    UNUSED(command), UNUSED(argument);
    console->has_quit = true;
    return true;
}

const struct command console__commands[] = {
#define COMMAND(name, argument, help, function) {name, argument, help, function, NULL},
#define LIST(name, help, function, query) {name, "[PATTERN]", help, function, query},
#include "cli/console/commands.def"
#undef COMMAND
#undef LIST
    {0}};

static bool
run(struct console *console, const char *name, const char *argument)
{
    const struct command *command = console__commands;
    while (command->name != NULL && strcmp(command->name, name) != 0) {
        command++;
    }
    if (command->name == NULL) {
        fprintf(stderr, "There is no command \\%s. \\? lists the commands.\n", name);
        return false;
    }
    if (console->restrict_key[0] != '\0' && command->run != end_restricted) {
        fprintf(stderr, "\\%s is refused until \\unrestrict.\n", name);
        return false;
    }
    return command->run(console, command, argument);
}

bool
console__run_command(struct console *console, const char *line)
{
    char *copy = strdup(line + 1), *argument = copy;
    ASSERT(copy != NULL);
    /* A semicolon after a command is a habit, and means nothing. */
    for (size_t size = strlen(copy);
         size > 0 && strchr(BLANKS "\n;", copy[size - 1]) != NULL;) {
        copy[--size] = '\0';
    }
    const char *name = strsep(&argument, BLANKS);
    bool good = run(console, name, argument == NULL ? "" : argument + strspn(argument, BLANKS));
    free(copy);
    return good;
}
