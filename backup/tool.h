/* tool.h: what the three programs share: arguments, messages, keys and folders.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "backup/cleanup.h"
#include "base/env.h"
#include "base/remove_tree.h"
#include "cli/verb.h"
#include "node/backup/file.h"

/* What the value of an option must name. */
enum tool_path { TOOL_ANY_TEXT, TOOL_FILE, TOOL_FOLDER, TOOL_FILE_OR_FOLDER };

/* --NAME VALUE sets *text or *number, or is added to *list; only the last kind may be repeated.
 * --NAME sets *flag. An option with a `refusal` is known from other products and not built; the
 * text says what to do instead. A NULL name ends a list. */
struct tool_option {
    const char *name;
    const char **text;
    uint64_t *number, max; /* a whole number from 1 to max */
    struct text_list *list;
    bool *flag;
    enum tool_path path;
    unsigned modes; /* bits of the program's modes that take it; 0: all */
    const char *refusal;
};

struct tool {
    const char *name, *usage; /* set by the caller */
    bool connects;            /* the same: it takes --host, --port, --user, --database, --dir */
    struct connect_options connect;
    const char *argument; /* the one that stands without an option; NULL: none */
    struct env env;       /* of this machine, without a cipher */
    struct arena arena;
    struct cleanup *cleanup;
    const struct tool_option *options;
    uint32_t given; /* a bit for each of them */
};

/* Ends the program on --help, --version and a mistake. */
void tool_start(struct tool *tool, int argc, char **argv, const struct tool_option *options);
/* Ends the program if an option was given that has no effect in `mode`, which `name` names. */
void tool_check_mode(const struct tool *tool, unsigned mode, const char *name);
/* Ends the program if `value`, of the option `name`, is not there or of another kind. */
void tool_check_path(const struct tool *tool, const char *name, const char *value,
                     enum tool_path kind);
/* Ends the program with EXIT_USAGE. */
_Noreturn void tool_misused(const struct tool *tool, const char *format, ...) PRINTF_LIKE(2, 3);
/* Prints the error, if there is one, frees the tool's memory and returns the exit status. */
int tool_end(struct tool *tool, enum status status, const struct diag *diag);

/* The caller finishes the connection. */
MUST_CHECK enum status tool_connect(struct tool *tool, PGconn **node_out, struct diag *diag);

/* Settings that hold nothing but a file of master keys; with NULL, no keys. */
struct settings settings_of_key_file(const char *key_file);
/* The master keys of `key_file`; with NULL those of the instance in `home`, which may be NULL
 * or have none. */
MUST_CHECK enum status tool_read_keys(struct tool *tool, const char *key_file, const char *home,
                                      struct master_keys *keys_out, struct diag *diag);

/* These lie in the tool's arena. */
const char *tool_join(struct tool *tool, const char *dir, const char *name);
const char *tool_parent(struct tool *tool, const char *path);
/* Opens a file or a folder, and locks it until it is closed. STATUS_CONFLICT without a message:
 * another process has the lock. */
MUST_CHECK enum status open_locked(const char *path, unsigned flags, struct vfs_file **file_out,
                                   struct diag *diag);

/* ---- a file that appears under its name only when it is whole and durable ---- */
struct new_file {
    const char *path, *partial_path;
    struct vfs_file *file;
    uint64_t inode; /* of that file */
    struct cleanup *cleanup;
};
/* Is it the name that such a file has until then? */
bool is_partial_name(const char *name);
enum new_content { NEW_BACKUP, NEW_TEXT };
/* Takes over what a killed program has left. Only an empty file or one of the same kind is
 * replaced. Close it in any case. */
MUST_CHECK enum status new_file_open(struct tool *tool, const char *path,
                                     enum new_content content, struct new_file *new_out,
                                     struct diag *diag);
MUST_CHECK enum status new_file_publish(struct tool *tool, struct new_file *new,
                                        struct diag *diag);
void new_file_close(struct new_file *new); /* removes it unless it was published */

/* ---- a private folder for data that is restored for a moment ---- */
/* Its name for the file `path`: in `dir`, or with NULL beside the file. */
const char *scratch_name(struct tool *tool, const char *dir, const char *path);
/* Makes it, or empties what a killed program has left, and refuses one with other files. It is
 * locked until it is closed. Unless `cleanup` is NULL, a signal removes it. */
MUST_CHECK enum status scratch_open(struct cleanup *cleanup, const char *dir,
                                    struct vfs_file **lock_out, struct diag *diag);
/* Takes `lock`, and removes the folder. */
void scratch_close(struct cleanup *cleanup, const char *dir, struct vfs_file *lock);
/* Removes a folder that this program has open. False: some of it is left. */
bool scratch_remove(const char *dir);
