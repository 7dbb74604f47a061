/* definition.c: file_fdw, whose tables are files of the server in the formats of COPY.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/context.h"
#include "sql/extensions/extension.h"

#define FDW_DYNAMIC_PARAMETER_VALUE_NEEDED "HV002"
#define FDW_INVALID_OPTION_NAME "HV00D"

static const struct {
    const char *name;
    enum option_holder owner;
} known[] = {{"filename", OF_FOREIGN_TABLE},   {"program", OF_FOREIGN_TABLE},
             {"format", OF_FOREIGN_TABLE},     {"header", OF_FOREIGN_TABLE},
             {"delimiter", OF_FOREIGN_TABLE},  {"quote", OF_FOREIGN_TABLE},
             {"escape", OF_FOREIGN_TABLE},     {"null", OF_FOREIGN_TABLE},
             {"encoding", OF_FOREIGN_TABLE},   {"force_not_null", OF_FOREIGN_COLUMN},
             {"force_null", OF_FOREIGN_COLUMN}};

static enum status
check_name(const struct wrapper_options *options, const char *name)
{
    struct sql_context *cx = options->cx;
    const char *valid = NULL;
    for (size_t i = 0; i < ARRAY_SIZE(known); i++) {
        if (known[i].owner != options->owner) {
            continue;
        }
        if (strcmp(known[i].name, name) == 0) {
            return STATUS_OK;
        }
        valid = valid == NULL ? known[i].name
                              : arena_printf(cx->arena, "%s, %s", valid, known[i].name);
    }
    diag_fail(cx->diag, STATUS_INVALID, FDW_INVALID_OPTION_NAME, "invalid option \"%s\"", name);
    if (valid != NULL) {
        diag_hint(cx->diag, "Valid options in this context are: %s", valid);
    } else {
        diag_hint(cx->diag, "There are no valid options in this context.");
    }
    return STATUS_INVALID;
}

/* It sees the options that stay, too. So only a role that may name a file can change any option
 * of a table, whoever owns it. */
static enum status
validate(const struct wrapper_options *options)
{
    struct diag *diag = options->cx->diag;
    bool has_file = false;
    for (unsigned i = 0; i < options->count; i++) {
        const char *name = options->names[i];
        TRY(check_name(options, name));
        TRY(options->owner == OF_FOREIGN_COLUMN ? options->check_boolean(options, i)
                                                : STATUS_OK);
        if (strcmp(name, "program") == 0) {
            return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                             "the program option of a file_fdw foreign table is not supported");
        }
        has_file |= strcmp(name, "filename") == 0;
        if (has_file && !options->may_name_files) {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_INSUFFICIENT_PRIVILEGE,
                             "only superuser or a role with privileges of the "
                             "pg_read_server_files role may specify the filename option of a "
                             "file_fdw foreign table");
        }
    }
    if (options->owner != OF_FOREIGN_TABLE) {
        return STATUS_OK;
    }
    TRY(options->check_as_copy(options, "filename"));
    return has_file ? STATUS_OK
                    : diag_fail(
                          diag, STATUS_INVALID, FDW_DYNAMIC_PARAMETER_VALUE_NEEDED,
                          "either filename or program is required for file_fdw foreign tables");
}

static const struct extension_wrapper wrapper = {.validate = validate,
                                                 .file_option = "filename"};

const struct extension extension_file_fdw = {
    .name = "file_fdw",
    .version = "1.0",
    .comment = "foreign-data wrapper for flat file access",
    .wrapper = &wrapper,
    .unbuilt_functions = EXTENSION_NAMES("file_fdw_handler", "file_fdw_validator"),
};
