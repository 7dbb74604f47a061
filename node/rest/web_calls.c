/* web_calls.c: serves the files of the web console. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/rest/rest_internal.h"
#include "node/rest/web_files.h"

static const char *
type_of(const char *name)
{
    static const char *const types[][2] = {{".html", "text/html; charset=utf-8"},
                                           {".css", "text/css; charset=utf-8"},
                                           {".js", "text/javascript; charset=utf-8"},
                                           {".svg", "image/svg+xml"}};
    for (size_t i = 0; i < ARRAY_SIZE(types); i++) {
        if (strstr(name, types[i][0]) != NULL) {
            return types[i][1];
        }
    }
    return NULL;
}

enum status
rest__web_file(struct rest_call *call, struct diag *diag)
{
    const char *name = rest_text(call, "file", "index.html");
    for (const struct web_file *file = web_files; file->name != NULL; file++) {
        if (strcmp(file->name, name) == 0) {
            buf_append(&call->bytes, file->bytes, file->size);
            call->type = type_of(name);
            return STATUS_OK;
        }
    }
    diag_fail(diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT, "no such resource");
    diag_hint(diag, "The web console is at /.");
    return STATUS_NOT_FOUND;
}
