/* copy_options.c: options of COPY, checked in PostgreSQL's order.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/copy/copy.h"
#include "sql/copy/copy_internal.h"
#include "sql/settings/options.h"
#include "sql/types/byte_text.h"

#include <strings.h>

static enum status
invalid(struct sql_context *cx, const char *message)
{
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE, "%s", message);
}

/* PostgreSQL's word for what a format never has. */
static enum status
unfit(struct sql_context *cx, const char *message)
{
    return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED, "%s",
                     message);
}

static enum status
fail_at(struct sql_context *cx, const struct ast_option *option, const char *sqlstate,
        const char *message)
{
    diag_fail(cx->diag, STATUS_INVALID, sqlstate, "%s", message);
    diag_position(cx->diag, option->position);
    return STATUS_INVALID;
}

static enum status
read_format(struct sql_context *cx, const struct ast_option *option, enum copy_format *out)
{
    static const char *const names[] = {
        [COPY_TEXT] = "text", [COPY_CSV] = "csv", [COPY_BINARY] = "binary"};
    const char *value = option->value == NULL ? "" : option->value;
    for (unsigned i = 0; i < ARRAY_SIZE(names); i++) {
        if (strcmp(value, names[i]) == 0) {
            *out = (enum copy_format)i;
            return STATUS_OK;
        }
    }
    return fail_at(cx, option, SQLSTATE_INVALID_PARAMETER_VALUE,
                   arena_printf(cx->arena, "COPY format \"%s\" not recognized", value));
}

static enum status
read_encoding(struct sql_context *cx, const struct ast_option *option,
              const struct encoding **encoding_out)
{
    const char *value = option->value == NULL ? "" : option->value;
    *encoding_out = encoding_find(slice_from_text(value));
    if (*encoding_out == NULL) {
        return fail_at(cx, option, SQLSTATE_INVALID_PARAMETER_VALUE,
                       "argument to option \"encoding\" must be a valid encoding name");
    }
    if ((*encoding_out)->kind == ENCODING_UNSUPPORTED) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "COPY encoding \"%s\" is not supported", value);
    }
    return STATUS_OK;
}

static enum status
read_header(struct sql_context *cx, const struct ast_option *option, bool from,
            struct copy_options *options)
{
    if (option->value != NULL && strcasecmp(option->value, "match") == 0) {
        options->header = options->header_match = true;
        return from ? STATUS_OK : unfit(cx, "cannot use \"match\" with HEADER in COPY TO");
    }
    struct diag ignored;
    diag_clear(&ignored);
    struct sql_context quiet = *cx;
    quiet.diag = &ignored;
    if (option_bool(&quiet, option, &options->header) == STATUS_OK) {
        return STATUS_OK;
    }
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                     "header requires a Boolean value or \"match\"");
}

/* Texts as they were given; NULL: not given. */
struct found {
    const char *delimiter, *null_text, *quote, *escape;
    const struct encoding *encoding;
};

static enum status
read_columns(struct sql_context *cx, const struct ast_option *option, bool may_be_all,
             struct copy_columns *out)
{
    out->all = may_be_all && option->value != NULL && strcmp(option->value, "*") == 0;
    out->names = option->names;
    return out->all || out->names.count > 0
               ? STATUS_OK
               : fail_at(
                     cx, option, SQLSTATE_INVALID_PARAMETER_VALUE,
                     arena_printf(cx->arena,
                                  "argument to option \"%s\" must be a list of column names",
                                  option->name));
}

static enum status
read_option(struct sql_context *cx, const struct ast_option *option, bool from,
            struct copy_options *options, struct found *found)
{
    const char *name = option->name, *value = option->value == NULL ? "" : option->value;
    const struct {
        const char *name, **text;
    } texts[] = {{"delimiter", &found->delimiter},
                 {"null", &found->null_text},
                 {"quote", &found->quote},
                 {"escape", &found->escape}};
    for (unsigned i = 0; i < ARRAY_SIZE(texts); i++) {
        if (strcmp(name, texts[i].name) == 0) {
            *texts[i].text = value;
            return STATUS_OK;
        }
    }
    if (strcmp(name, "format") == 0) {
        return read_format(cx, option, &options->format);
    }
    if (strcmp(name, "header") == 0) {
        return read_header(cx, option, from, options);
    }
    if (strcmp(name, "freeze") == 0) {
        return option_bool(cx, option, &options->freeze);
    }
    if (strcmp(name, "encoding") == 0) {
        return read_encoding(cx, option, &found->encoding);
    }
    if (strcmp(name, "force_quote") == 0) {
        return read_columns(cx, option, true, &options->force_quote);
    }
    if (strcmp(name, "force_not_null") == 0) {
        return read_columns(cx, option, false, &options->force_not_null);
    }
    if (strcmp(name, "force_null") == 0) {
        return read_columns(cx, option, false, &options->force_null);
    }
    return fail_at(cx, option, SQLSTATE_SYNTAX_ERROR,
                   arena_printf(cx->arena, "option \"%s\" not recognized", name));
}

static enum status
refuse_in_binary(struct sql_context *cx, const struct found *found, bool header)
{
    const char *what = found->delimiter != NULL   ? "DELIMITER"
                       : found->null_text != NULL ? "NULL"
                       : header                   ? "HEADER"
                                                  : NULL;
    if (what == NULL) {
        return STATUS_OK;
    }
    return diag_fail(cx->diag, STATUS_INVALID,
                     strcmp(what, "HEADER") == 0 ? SQLSTATE_FEATURE_NOT_SUPPORTED
                                                 : SQLSTATE_SYNTAX_ERROR,
                     "cannot specify %s in BINARY mode", what);
}

static enum status
take_delimiter(struct sql_context *cx, const struct found *found, struct copy_options *options)
{
    bool is_csv = options->format == COPY_CSV;
    const char *delimiter = found->delimiter != NULL ? found->delimiter : is_csv ? "," : "\t";
    const char *null_text = found->null_text != NULL ? found->null_text : is_csv ? "" : "\\N";
    if (strlen(delimiter) != 1) {
        return unfit(cx, "COPY delimiter must be a single one-byte character");
    }
    if (strpbrk(delimiter, "\r\n") != NULL) {
        return invalid(cx, "COPY delimiter cannot be newline or carriage return");
    }
    if (strpbrk(null_text, "\r\n") != NULL) {
        return invalid(cx, "COPY null representation cannot use newline or carriage return");
    }
    if (!is_csv && strpbrk(delimiter, "\\.abcdefghijklmnopqrstuvwxyz0123456789") != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "COPY delimiter cannot be \"%s\"", delimiter);
    }
    options->delimiter = delimiter[0];
    options->null_text = slice_from_text(null_text);
    return STATUS_OK;
}

/* What only CSV has, and the characters that it lives by. */
static enum status
take_quotes(struct sql_context *cx, const struct found *found, struct copy_options *options)
{
    bool is_csv = options->format == COPY_CSV;
    const char *quote = found->quote == NULL ? "\"" : found->quote;
    const char *escape = found->escape == NULL ? quote : found->escape;
    if (!is_csv && found->quote != NULL) {
        return unfit(cx, "COPY quote available only in CSV mode");
    }
    if (is_csv && strlen(quote) != 1) {
        return unfit(cx, "COPY quote must be a single one-byte character");
    }
    if (is_csv && quote[0] == options->delimiter) {
        return invalid(cx, "COPY delimiter and quote must be different");
    }
    if (!is_csv && found->escape != NULL) {
        return unfit(cx, "COPY escape available only in CSV mode");
    }
    if (is_csv && strlen(escape) != 1) {
        return unfit(cx, "COPY escape must be a single one-byte character");
    }
    options->quote = quote[0];
    options->escape = escape[0];
    return STATUS_OK;
}

static enum status
check_forced(struct sql_context *cx, const struct copy_options *options, bool from)
{
    const struct {
        const struct copy_columns *columns;
        const char *name;
        bool from;
    } all[] = {{&options->force_quote, "force quote", false},
               {&options->force_not_null, "force not null", true},
               {&options->force_null, "force null", true}};
    for (unsigned i = 0; i < ARRAY_SIZE(all); i++) {
        if (!all[i].columns->all && all[i].columns->names.count == 0) {
            continue;
        }
        if (options->format != COPY_CSV) {
            return unfit(
                cx, arena_printf(cx->arena, "COPY %s available only in CSV mode", all[i].name));
        }
        if (all[i].from != from) {
            return unfit(cx, arena_printf(cx->arena, "COPY %s only available using COPY %s",
                                          all[i].name, from ? "TO" : "FROM"));
        }
    }
    return STATUS_OK;
}

static enum status
check_texts(struct sql_context *cx, const struct found *found, struct copy_options *options,
            bool from)
{
    if (options->format == COPY_BINARY) {
        TRY(refuse_in_binary(cx, found, options->header));
    }
    TRY(take_delimiter(cx, found, options));
    TRY(take_quotes(cx, found, options));
    TRY(check_forced(cx, options, from));
    struct slice null_text = options->null_text;
    if (memchr(null_text.data, options->delimiter, null_text.size) != NULL) {
        return unfit(cx, "COPY delimiter must not appear in the NULL specification");
    }
    if (options->format == COPY_CSV &&
        memchr(null_text.data, options->quote, null_text.size) != NULL) {
        return unfit(cx, "CSV quote character must not appear in the NULL specification");
    }
    return STATUS_OK;
}

static enum status
refuse_sources(struct sql_context *cx, const struct ast_copy *statement)
{
    if (statement->program || statement->file != NULL) {
        return unfit(cx, "COPY with a file or program on the server is not supported");
    }
    return STATUS_OK;
}

enum status
copy__read_options(struct sql_context *cx, const struct ast_copy *statement,
                   struct copy_options *options)
{
    *options = (struct copy_options){0};
    TRY(refuse_sources(cx, statement));
    struct found found = {0};
    const struct ast_option_list *list = &statement->options;
    for (unsigned i = 0; i < list->count; i++) {
        for (unsigned k = 0; k < i; k++) {
            if (strcmp(list->items[i].name, list->items[k].name) == 0) {
                return fail_at(cx, &list->items[i], SQLSTATE_SYNTAX_ERROR,
                               "conflicting or redundant options");
            }
        }
        TRY(read_option(cx, &list->items[i], statement->from, options, &found));
    }
    TRY(check_texts(cx, &found, options, statement->from));
    if (!statement->from && options->freeze) {
        return unfit(cx, "COPY freeze cannot be used with COPY TO");
    }
    /* As in PostgreSQL, the binary format has its texts in the client's encoding. */
    if (found.encoding == NULL || options->format == COPY_BINARY) {
        options->map = sql_client_map(cx->session);
        return STATUS_OK;
    }
    if (!encoding_suits_database(found.encoding, cx->encoding)) {
        return byte_text_refuse(
            cx->encoding, arena_printf(cx->arena, "COPY encoding \"%s\"", found.encoding->name),
            cx->diag);
    }
    TRY(encoding_require_map(found.encoding, cx->diag));
    options->map = sql_encoding_map(cx->session, found.encoding);
    return STATUS_OK;
}

enum status
copy_check_options(struct sql_context *cx, const struct ast_option_list *options)
{
    struct copy_options unused;
    return copy__read_options(cx, &(struct ast_copy){.from = true, .options = *options},
                              &unused);
}
