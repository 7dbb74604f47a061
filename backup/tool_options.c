/* tool_options.c: the command line of a program; see tool.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "backup/tool.h"
#include "base/clock.h"
#include "base/inherited.h"
#include "base/release.h"

#include <ctype.h>
#include <errno.h>
#include <getopt.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>

#define OPTIONS_MAX 32 /* the bits of tool.given */
#define OWN_OPTION 256 /* getopt's value for the first option of a program */

static _Noreturn void
end_with_usage(const struct tool *tool)
{
    fprintf(stderr, "HINT: `%s --help` lists the options.\n", tool->name);
    exit(EXIT_USAGE);
}

void
tool_misused(const struct tool *tool, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    fprintf(stderr, "%s: ", tool->name);
    vfprintf(stderr, format, arguments);
    va_end(arguments);
    fputc('\n', stderr);
    end_with_usage(tool);
}

static _Noreturn void
print_help(const struct tool *tool)
{
    printf("%s%s      --version, --help\n", tool->usage,
           !tool->connects
               ? ""
               : "  -h, --host H, -p, --port P  the node (127.0.0.1, 5432)\n"
                 "  -U, --user NAME             (postgres); password and certificates as for "
                 "psql\n"
                 "  -d, --database NAME         (postgres)\n"
                 "      --dir DIR               a local cluster's directory ($RUSTYDB_DIR)\n");
    exit(EXIT_DONE);
}

void
tool_check_path(const struct tool *tool, const char *name, const char *value,
                enum tool_path kind)
{
    static const char *const wanted[] = {[TOOL_FILE] = "a file",
                                         [TOOL_FOLDER] = "a folder",
                                         [TOOL_FILE_OR_FOLDER] = "a file or a folder"};
    struct stat there;
    if (kind == TOOL_ANY_TEXT) {
        return;
    }
    if (stat(value, &there) != 0) {
        tool_misused(tool, "--%s must name %s that this user can read; \"%s\": %s", name,
                     wanted[kind], value, strerror(errno));
    }
    if (!(S_ISREG(there.st_mode) && kind != TOOL_FOLDER) &&
        !(S_ISDIR(there.st_mode) && kind != TOOL_FILE)) {
        tool_misused(tool, "--%s must name %s, and \"%s\" is something else", name,
                     wanted[kind], value);
    }
}

static uint64_t
read_number(const struct tool *tool, const struct tool_option *option, const char *text)
{
    char *end = NULL;
    uint64_t number = strtoull(text, &end, 10);
    if (!isdigit((unsigned char)text[0]) || *end != '\0' || number < 1 ||
        number > option->max) {
        tool_misused(tool, "--%s takes a whole number from 1 to %" PRIu64 ", not \"%s\"",
                     option->name, option->max, text);
    }
    return number;
}

static void
add_text(struct tool *tool, struct text_list *list, const char *text)
{
    const char **texts = arena_array(&tool->arena, const char *, list->count + 1);
    for (unsigned i = 0; i < list->count; i++) {
        texts[i] = list->texts[i];
    }
    texts[list->count++] = text;
    list->texts = texts;
}

static void
take_own_option(struct tool *tool, unsigned no, const char *value)
{
    const struct tool_option *own = &tool->options[no];
    bool is_repeated = (tool->given >> no & 1) != 0;
    tool->given |= 1U << no;
    if (own->refusal != NULL) {
        tool_misused(tool, "--%s is not supported: %s", own->name, own->refusal);
    } else if (own->flag != NULL) {
        *own->flag = true;
    } else if (value[0] == '\0' || strncmp(value, "--", 2) == 0) {
        tool_misused(tool, "--%s needs a value", own->name);
    } else if (strcmp(value, "-") == 0) {
        tool_misused(tool, "--%s does not take \"-\" for a standard stream: give a name",
                     own->name);
    } else if (own->list != NULL) {
        add_text(tool, own->list, value);
    } else if (is_repeated) {
        tool_misused(tool, "give --%s only once", own->name);
    } else if (own->number != NULL) {
        *own->number = read_number(tool, own, value);
    } else {
        tool_check_path(tool, own->name, value, own->path);
        *own->text = value;
    }
}

static void
take_option(struct tool *tool, int option)
{
    if (option == 'H') {
        print_help(tool);
    } else if (option == 'V') {
        printf("%s %s\n", tool->name, release_text(release_running()->version).text);
        exit(EXIT_DONE);
    } else if (option >= OWN_OPTION) {
        take_own_option(tool, (unsigned)(option - OWN_OPTION), optarg);
    } else if (!connect_option(&tool->connect, option, optarg)) {
        end_with_usage(tool); /* getopt or connect_option() has said why */
    }
}

void
tool_start(struct tool *tool, int argc, char **argv, const struct tool_option *options)
{
    static const struct option common[] = {
        {"help", no_argument, NULL, 'H'},          {"version", no_argument, NULL, 'V'},
        {"host", required_argument, NULL, 'h'},    {"port", required_argument, NULL, 'p'},
        {"user", required_argument, NULL, 'U'},    {"dir", required_argument, NULL, 'D'},
        {"database", required_argument, NULL, 'd'}};
    struct option all[OPTIONS_MAX + ARRAY_SIZE(common) + 1] = {0};
    int count = 0;
    for (; options[count].name != NULL; count++) {
        ASSERT(count < OPTIONS_MAX);
        int value =
            options[count].refusal != NULL ? optional_argument : options[count].flag == NULL;
        all[count] = (struct option){options[count].name, value, NULL, OWN_OPTION + count};
    }
    memcpy(&all[count], common, tool->connects ? sizeof(common) : 2 * sizeof(common[0]));
    tool->options = options;
    arena_init(&tool->arena);
    connect_options_init(&tool->connect);
    for (int option; (option = getopt_long(argc, argv, tool->connects ? "h:p:U:d:" : "", all,
                                           NULL)) != -1;) {
        take_option(tool, option);
    }
    if (optind + 1 < argc) {
        tool_misused(tool, "unexpected argument \"%s\"", argv[optind + 1]);
    }
    tool->argument = argv[optind];
    tool->env = (struct env){.vfs = vfs_system(), .clock = clock_system()};
    inherited_state_reset();
    tool->cleanup = cleanup_start();
}

void
tool_check_mode(const struct tool *tool, unsigned mode, const char *name)
{
    for (unsigned i = 0; tool->options[i].name != NULL; i++) {
        const struct tool_option *option = &tool->options[i];
        if ((tool->given >> i & 1) != 0 && option->modes != 0 && (option->modes & mode) == 0) {
            tool_misused(tool, "--%s has no effect with %s: leave it out", option->name, name);
        }
    }
}
