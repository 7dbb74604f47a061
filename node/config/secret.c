/* secret.c: see secret.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/config/secret.h"
#include "base/child.h"
#include "base/errors.h"

#include <errno.h>
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#define SECRET_BYTES_MIN 16U
#define SECRET_BYTES_MAX 1024U

static enum status
refuse(struct secret_source source, const char *why, struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR, "%s: \"%s\" %s",
                     source.setting, source.value, why);
}

static struct slice
without_blanks(const char *text, size_t size)
{
    while (size > 0 && strchr(" \t\r\n", text[size - 1]) != NULL) {
        size--;
    }
    while (size > 0 && strchr(" \t\r\n", text[0]) != NULL) {
        text++;
        size--;
    }
    return slice_make(text, size);
}

static enum status
read_secret(struct secret_source source, int fd, struct arena *arena, struct slice *secret_out,
            struct diag *diag)
{
    char *text = arena_alloc(arena, SECRET_BYTES_MAX + 1);
    ssize_t size = read(fd, text, SECRET_BYTES_MAX + 1);
    struct slice secret = size < 0 ? slice_make(NULL, 0) : without_blanks(text, (size_t)size);
    if (secret.size < SECRET_BYTES_MIN || size > (ssize_t)SECRET_BYTES_MAX) {
        return refuse(source, "does not hold 16 to 1024 bytes", diag);
    }
    *secret_out = secret;
    return STATUS_OK;
}

/* ---- a file ---- */

enum status
secret_from_file(struct secret_source source, struct arena *arena, struct slice *secret_out,
                 struct diag *diag)
{
    struct stat stat;
    enum status status;
    *secret_out = slice_make(NULL, 0);
    int fd = open(source.value, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
    if (fd < 0) {
        status = refuse(source, strerror(errno), diag);
        diag_hint(diag, "Put the file there for this user, or change %s.", source.setting);
        return status;
    }
    if (fstat(fd, &stat) != 0 || !S_ISREG(stat.st_mode)) {
        status = refuse(source, "is not a file", diag);
    } else if ((stat.st_mode & 077) != 0) {
        status = refuse(source, "may be read by others than its owner", diag);
        diag_hint(diag, "chmod 600 %s", source.value);
    } else {
        status = read_secret(source, fd, arena, secret_out, diag);
    }
    close(fd);
    return status;
}

enum status
secret_read(const struct settings *settings, struct arena *arena, struct slice *secret_out,
            struct diag *diag)
{
    struct secret_source source = {"[clustering] secret_file",
                                   settings->clustering_secret_file};
    *secret_out = slice_make(NULL, 0);
    return source.value[0] == '\0' ? STATUS_OK
                                   : secret_from_file(source, arena, secret_out, diag);
}

/* ---- a command ---- */

enum status
secret_from_command(struct secret_source source, const char *dir, struct arena *arena,
                    struct slice *secret_out, struct diag *diag)
{
    const char *argv[] = {"/bin/sh", "-c", source.value, NULL};
    int output = -1;
    source.value = "..."; /* a command line may contain a token */
    *secret_out = slice_make(NULL, 0);
    const char *why = child_run((struct child){.argv = argv, .dir = dir}, &output);
    enum status status = why != NULL ? refuse(source, why, diag)
                                     : read_secret(source, output, arena, secret_out, diag);
    if (output >= 0) {
        close(output);
    }
    return status;
}
