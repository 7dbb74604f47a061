/* prompt.c: the console at a terminal: line editing, history, and Ctrl-C.
 *
 * SIGINT is blocked and read from a descriptor. Whatever waits, for a key or for the server,
 * waits for that descriptor too, so no Ctrl-C is lost and no handler needs a global.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/codec.h"
#include "base/release.h"
#include "cli/console/console_internal.h"

#include <ctype.h>
#include <limits.h>
#include <signal.h>
#include <stdlib.h>
#include <sys/signalfd.h>
#include <sys/stat.h>
#include <unistd.h>
#include <wchar.h>

#define HISTORY_NAME ".rusty_db_history"
#define HISTORY_ENTRIES_MAX 1000
#define QUOTE_KEY L'\026' /* Ctrl-V: the editor takes the next key as text */
/* What a terminal puts around pasted text. */
#define PASTE_BEGIN "\033[200~"
#define PASTE_END "\033[201~"

struct prompt {
    struct console *console;
    EditLine *editor;
    History *history;
    char history_path[PATH_MAX]; /* empty: the history is not kept */
    struct buf pending;          /* the lines of a statement that has not ended yet */
    struct buf paste;            /* owns console.pasted */
    bool has_quoted;             /* the last key was QUOTE_KEY, for a pasted character */
    char text[16];
    bool can_mark_pastes, marks_pastes; /* the terminal */
};

static struct prompt *
prompt_of(EditLine *editor)
{
    void *prompt = NULL;
    el_get(editor, EL_CLIENTDATA, &prompt);
    return prompt;
}

/* "Bracketed paste". It is off while a statement runs, and so also when the program ends. */
static void
mark_pastes(struct prompt *prompt, bool marks)
{
    if (prompt->can_mark_pastes && prompt->marks_pastes != marks) {
        prompt->marks_pastes = marks;
        fputs(marks ? "\033[?2004h" : "\033[?2004l", stdout);
        fflush(stdout);
    }
}

/* ---- libedit's callbacks ---- */

static char *
prompt_text(EditLine *editor)
{
    struct prompt *prompt = prompt_of(editor);
    PGTransactionStatusType status = PQtransactionStatus(prompt->console->connection);
    snprintf(prompt->text, sizeof(prompt->text), "%s%s> ",
             prompt->pending.size == 0 ? "rusty-db" : "       -",
             status == PQTRANS_INTRANS   ? "*"
             : status == PQTRANS_INERROR ? "!"
                                         : "");
    return prompt->text;
}

/* A pasted tab is text, for example: a completion would change a name or a value. */
static bool
needs_quote(struct slice pasted)
{
    return pasted.size > 0 && iscntrl(pasted.data[0]) && pasted.data[0] != '\n';
}

/* 1, or 0 at the end of input and after Ctrl-C. Bytes that are no UTF-8 are dropped. */
static int
read_key(EditLine *editor, wchar_t *key_out)
{
    struct prompt *prompt = prompt_of(editor);
    mbstate_t state = {0};
    uint8_t byte;
    mark_pastes(prompt, true);
    prompt->has_quoted = !prompt->has_quoted && needs_quote(prompt->console->pasted);
    if (prompt->has_quoted) {
        *key_out = QUOTE_KEY;
        return 1;
    }
    while (console__read_typed(prompt->console, &byte) == 1) {
        size_t size = mbrtowc(key_out, (const char *)&byte, 1, &state);
        if (size == (size_t)-1) {
            state = (mbstate_t){0};
        } else if (size != (size_t)-2) {
            return 1;
        }
    }
    return 0;
}

/* Takes all of the text now. While a statement runs, the terminal would cut its long lines. */
static unsigned char
take_paste(EditLine *editor, int key)
{
    const size_t mark_size = strlen(PASTE_END);
    struct console *console = prompt_of(editor)->console;
    struct buf *paste = &prompt_of(editor)->paste;
    uint8_t byte = 0;
    UNUSED(key);
    console->pasted.size = 0;
    buf_clear(paste);
    for (uint8_t before = 0; console__read_typed(console, &byte) == 1; before = byte) {
        if (before == '\n' && byte == '\r') {
            continue; /* CR LF is one line end; libedit has the terminal swap the two */
        }
        buf_u8(paste, byte == '\r' ? '\n' : byte);
        if (paste->size >= mark_size &&
            memcmp(paste->data + paste->size - mark_size, PASTE_END, mark_size) == 0) {
            console->pasted = slice_make(paste->data, paste->size - mark_size);
            return CC_NORM;
        }
    }
    return CC_EOF;
}

static unsigned char
complete(EditLine *editor, int key)
{
    UNUSED(key);
    struct console *console = prompt_of(editor)->console;
    unsigned char outcome = console__complete(console, editor);
    console->is_interrupted = false; /* a Ctrl-C meanwhile has cancelled the search for names */
    return outcome;
}

/* ---- input ---- */

/* Input with a password never reaches the history. */
static void
remember(struct prompt *prompt, const char *input)
{
    HistEvent event;
    if (input[strspn(input, " \t\n")] != '\0' && strcasestr(input, "password") == NULL) {
        if (access(prompt->history_path, R_OK | W_OK) ==
            0) { /* another prompt may have written */
            history(prompt->history, &event, H_CLEAR);
            history(prompt->history, &event, H_LOAD, prompt->history_path);
        }
        history(prompt->history, &event, H_ENTER, input);
        history(prompt->history, &event, H_SAVE, prompt->history_path);
    }
}

static void
reconnect(struct console *console)
{
    console->pasted.size = 0; /* the rest of a transaction must not run by itself */
    PQreset(console->connection);
    if (PQstatus(console->connection) == CONNECTION_OK) {
        fprintf(stderr, "The connection was lost. This is a new session, without the open "
                        "transaction and the settings of the old one.\n");
    } else {
        fprintf(stderr,
                "The connection is lost. The next statement will fail and try again: %s",
                PQerrorMessage(console->connection));
    }
}

static void
run(struct prompt *prompt, const char *input)
{
    remember(prompt, input);
    console_run(prompt->console, input);
    if (!prompt->console->has_quit && PQstatus(prompt->console->connection) != CONNECTION_OK) {
        reconnect(prompt->console);
    }
}

/* Is the pending text outside of quotes, comments and parentheses? */
static bool
could_end(struct buf *pending)
{
    buf_append(pending, ";", 2);
    bool could = console_text_is_complete((const char *)pending->data);
    pending->size -= 2;
    return could;
}

/* The words that people try first, alone on a line where a statement could begin. */
static const char *
as_command(const char *line)
{
    static const char *const words[][2] = {{"exit", "\\q"}, {"quit", "\\q"}, {"help", "\\?"}};
    size_t size = strcspn(line, " ;\n");
    for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
        if (size == strlen(words[i][0]) && strncasecmp(line, words[i][0], size) == 0 &&
            line[size + strspn(line + size, " ;\n")] == '\0') {
            return words[i][1];
        }
    }
    return line;
}

/* A backslash command may stand between the lines of a statement. */
static void
take_line(struct prompt *prompt, const char *line)
{
    struct buf *pending = &prompt->pending;
    size_t start = line[0] == '\\' && could_end(pending) ? pending->size : 0;
    size_t size = strlen(line);
    buf_append(pending, line, size - (size > 0 && line[size - 1] == '\n'));
    buf_u8(pending, '\0');
    const char *input = (const char *)pending->data + start;
    if (console_text_is_complete(input)) {
        run(prompt, input);
        pending->size = start;
    } else {
        pending->data[pending->size - 1] = '\n';
    }
}

static void
converse(struct prompt *prompt)
{
    struct console *console = prompt->console;
    printf("rusty-db-cli %s. \\? shows help, and \\q quits.\n",
           release_text(release_running()->version).text);
    while (!console->has_quit) {
        int size = 0;
        if (console->is_interrupted) {
            console->pasted.size = 0;
        }
        console->is_interrupted = false;
        const char *line = el_gets(prompt->editor, &size);
        mark_pastes(prompt, false);
        if (console->is_interrupted) {
            puts("^C");
            prompt->pending.size = 0;
        } else if (line == NULL) {
            puts("\\q");
            console->has_quit = true;
        } else {
            take_line(prompt, prompt->pending.size == 0 ? as_command(line) : line);
        }
    }
}

/* ---- set-up ---- */

static void
load_history(struct prompt *prompt)
{
    HistEvent event;
    const char *chosen = getenv("RUSTYDB_HISTORY"), *home = getenv("HOME");
    if (chosen != NULL) {
        snprintf(prompt->history_path, PATH_MAX, "%s", chosen);
    } else if (home != NULL) {
        snprintf(prompt->history_path, PATH_MAX, "%s/%s", home, HISTORY_NAME);
    }
    struct stat file;
    if (stat(prompt->history_path, &file) == 0 && !S_ISREG(file.st_mode)) {
        prompt->history_path[0] = '\0'; /* libedit would set the mode of /dev/null to 0600 */
    }
    history(prompt->history, &event, H_SETSIZE, HISTORY_ENTRIES_MAX);
    history(prompt->history, &event, H_SETUNIQUE, 1);
    history(prompt->history, &event, H_LOAD, prompt->history_path);
}

static void
set_up_editor(struct prompt *prompt)
{
    EditLine *editor = prompt->editor;
    el_set(editor, EL_CLIENTDATA, prompt);
    el_set(editor, EL_EDITOR, "emacs");
    el_set(editor, EL_SIGNAL, 1);
    el_set(editor, EL_PROMPT, prompt_text);
    el_set(editor, EL_GETCFN, read_key);
    el_set(editor, EL_HIST, history, prompt->history);
    el_set(editor, EL_ADDFN, "complete", "Complete the word", complete);
    el_set(editor, EL_BIND, "^I", "complete", NULL);
    el_set(editor, EL_BIND, "^R", "em-inc-search-prev", NULL);
    el_set(editor, EL_BIND, "^W", "ed-delete-prev-word", NULL);
    el_set(editor, EL_BIND, "\\e[3~", "ed-delete-next-char", NULL);
    el_set(editor, EL_ADDFN, "take-paste", "Take pasted text", take_paste);
    const char *terminal = getenv("TERM");
    prompt->can_mark_pastes = terminal != NULL && strcmp(terminal, "dumb") != 0;
    el_source(editor, NULL); /* ~/.editrc; a "bind -v" there undoes all bindings above */
    el_set(editor, EL_BIND, PASTE_BEGIN, "take-paste", NULL);
}

bool
console_prompt(struct console *console)
{
    sigset_t interrupt;
    sigemptyset(&interrupt);
    sigaddset(&interrupt, SIGINT);
    console->interrupt_fd = signalfd(-1, &interrupt, SFD_CLOEXEC);
    if (console->interrupt_fd < 0) {
        perror("rusty-db-cli: signalfd");
        return false;
    }
    sigprocmask(SIG_BLOCK, &interrupt, NULL);
    struct prompt prompt = {.console = console,
                            .editor = el_init("rusty-db-cli", stdin, stdout, stderr),
                            .history = history_init(),
                            .pending = BUF_EMPTY};
    ASSERT(prompt.editor != NULL && prompt.history != NULL);
    load_history(&prompt);
    set_up_editor(&prompt);
    converse(&prompt);
    el_end(prompt.editor);
    history_end(prompt.history);
    buf_deinit(&prompt.pending);
    buf_deinit(&prompt.paste);
    close(console->interrupt_fd);
    return true;
}
