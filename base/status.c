/* status.c: see status.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/status.h"
#include "base/crc.h"
#include "base/errors.h"
#include "base/long_texts.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

_Static_assert(DIAG_WHILE_MAX == DIAG_TEXT_MAX, "completed() takes both kinds of fields");

static _Thread_local struct long_texts *kept;

void
long_texts_begin(struct long_texts *texts)
{
    ASSERT(kept == NULL);
    *texts = (struct long_texts){0};
    kept = texts;
}

void
long_texts_end(struct long_texts *texts)
{
    kept = NULL;
    free(texts->message);
    free(texts->detail);
    free(texts->hint);
    free(texts->context);
    free(texts->internal_query);
}

/* A text that fills the field is also written to *whole_io, unless that is NULL. */
static PRINTF_LIKE(3, 0) void write_text(char field[DIAG_TEXT_MAX], char **whole_io,
                                         const char *format, va_list args)
{
    va_list again;
    va_copy(again, args);
    int length = vsnprintf(field, DIAG_TEXT_MAX, format, args);
    if (whole_io != NULL && length >= DIAG_TEXT_MAX - 1) {
        size_t size = MIN((size_t)length, LONG_TEXT_MAX) + 1;
        char *whole = malloc(size);
        if (whole != NULL) {
            vsnprintf(whole, size, format, again);
        }
        free(*whole_io); /* not earlier: it may be an argument */
        *whole_io = whole;
    }
    va_end(again);
}

static const char *
completed(const char field[DIAG_TEXT_MAX], const char *whole)
{
    return whole != NULL && strncmp(field, whole, DIAG_TEXT_MAX - 1) == 0 ? whole : field;
}

void
diag_clear(struct diag *diag)
{
    if (diag != NULL) {
        /* Ends of texts, not all 2.5 KiB: every statement begins with this. */
        diag->status = STATUS_OK;
        memset(diag->sqlstate, 0, sizeof(diag->sqlstate));
        diag->is_stale = false;
        diag->error_no = diag->position = diag->internal_position = 0;
        diag->message[0] = diag->detail[0] = diag->hint[0] = diag->while_chain[0] = 0;
        diag->schema_name[0] = diag->table_name[0] = diag->column_name[0] = 0;
        diag->constraint_name[0] = diag->data_type_name[0] = 0;
        diag->whole = NULL;
        diag->routine = diag->file = NULL;
        diag->line = 0;
    }
}

struct diag_texts
diag_texts(const struct diag *diag)
{
    if (diag->whole != NULL) {
        return *diag->whole;
    }
    const struct long_texts last = kept != NULL ? *kept : (struct long_texts){0};
    return (struct diag_texts){completed(diag->message, last.message),
                               completed(diag->detail, last.detail),
                               completed(diag->hint, last.hint),
                               diag->schema_name,
                               diag->table_name,
                               diag->column_name,
                               diag->constraint_name,
                               diag->data_type_name};
}

const char *
diag_context(const struct diag *diag)
{
    return completed(diag->while_chain, kept != NULL ? kept->context : NULL);
}

void
diag_set_internal_query(struct diag *diag, const char *query, int position)
{
    diag->position = 0;
    diag->internal_position = position;
    diag->internal_query_crc = crc32c(0, query, strnlen(query, LONG_TEXT_MAX));
    if (position > 0 && kept != NULL) {
        char *copy = strndup(query, LONG_TEXT_MAX);
        free(kept->internal_query); /* not earlier: it may be `query` */
        kept->internal_query = copy;
    }
}

const char *
diag_internal_query(const struct diag *diag)
{
    const char *last =
        kept != NULL && diag->internal_position > 0 ? kept->internal_query : NULL;
    return last != NULL && crc32c(0, last, strlen(last)) == diag->internal_query_crc ? last
                                                                                     : "";
}

void
diag_vfail(struct diag *diag, enum status status, const char *sqlstate, const char *format,
           va_list args)
{
    diag->status = status;
    snprintf(diag->sqlstate, sizeof(diag->sqlstate), "%s", sqlstate);
    diag->whole = NULL;
    write_text(diag->message, kept != NULL ? &kept->message : NULL, format, args);
}

enum status
diag_fail_at(struct diag *diag, enum status status, const char *sqlstate, const char *file,
             int line, const char *format, ...)
{
    ASSERT(status != STATUS_OK);
    if (diag == NULL || diag->status != STATUS_OK) {
        return status;
    }
    diag->file = file;
    diag->line = line;
    va_list args;
    va_start(args, format);
    diag_vfail(diag, status, sqlstate, format, args);
    va_end(args);
    return status;
}

void
diag_detail(struct diag *diag, const char *format, ...)
{
    if (diag == NULL || diag->detail[0] != '\0') {
        return;
    }
    va_list args;
    va_start(args, format);
    write_text(diag->detail, kept != NULL ? &kept->detail : NULL, format, args);
    va_end(args);
}

void
diag_hint(struct diag *diag, const char *format, ...)
{
    if (diag == NULL || diag->hint[0] != '\0') {
        return;
    }
    va_list args;
    va_start(args, format);
    write_text(diag->hint, kept != NULL ? &kept->hint : NULL, format, args);
    va_end(args);
}

void
diag_position(struct diag *diag, int position)
{
    if (diag != NULL && diag->position == 0) {
        diag->position = position;
    }
}

/* Keeps the chain with its new entry whole. Without memory, the diag's own field counts. */
static PRINTF_LIKE(3, 0) void keep_context(const char *chain, const char *separator,
                                           const char *format, va_list args)
{
    va_list again;
    va_copy(again, args);
    size_t used = strlen(chain) + strlen(separator);
    size_t length = used + (size_t)vsnprintf(NULL, 0, format, args);
    if (length >= DIAG_WHILE_MAX - 1 && used < LONG_TEXT_MAX) {
        size_t size = MIN(length, LONG_TEXT_MAX) + 1;
        char *whole = malloc(size);
        if (whole != NULL) {
            snprintf(whole, size, "%s%s", chain, separator);
            vsnprintf(whole + used, size - used, format, again);
        }
        free(kept->context); /* not earlier: it may be `chain` */
        kept->context = whole;
    }
    va_end(again);
}

void
diag_add_context(struct diag *diag, const char *separator, const char *format, va_list args)
{
    char *chain = diag->while_chain;
    size_t used = strlen(chain);
    separator = used > 0 ? separator : "";
    if (kept != NULL) {
        va_list again;
        va_copy(again, args);
        keep_context(diag_context(diag), separator, format, again);
        va_end(again);
    }
    used += (size_t)snprintf(chain + used, DIAG_WHILE_MAX - used, "%s", separator);
    if (used < DIAG_WHILE_MAX) {
        vsnprintf(chain + used, DIAG_WHILE_MAX - used, format, args);
    }
}

void
diag_add_line(struct diag *diag, const char *format, ...)
{
    va_list args;
    va_start(args, format);
    diag_add_context(diag, "\n", format, args);
    va_end(args);
}

void
diag_while(struct diag *diag, const char *format, ...)
{
    if (diag == NULL) {
        return;
    }
    va_list args;
    va_start(args, format);
    diag_add_context(diag, "; while ", format, args);
    va_end(args);
}

const char *
status_name(enum status status)
{
    static const char *const names[] = {
        [STATUS_OK] = "ok",
        [STATUS_NOT_FOUND] = "not found",
        [STATUS_CONFLICT] = "conflict",
        [STATUS_NOT_LEADER] = "not leader",
        [STATUS_TIMEOUT] = "timeout",
        [STATUS_CANCELLED] = "cancelled",
        [STATUS_LIMIT] = "limit",
        [STATUS_IO] = "I/O",
        [STATUS_CORRUPT] = "corrupt",
        [STATUS_OUTCOME_UNKNOWN] = "outcome unknown",
        [STATUS_INVALID] = "invalid",
        [STATUS_AGAIN] = "again",
        [STATUS_UNSUPPORTED] = "unsupported",
    };
    ASSERT((size_t)status < ARRAY_SIZE(names));
    return names[status];
}

/* Of what goes well later without a change of ours, when there is room again or an operator has
 * mended something: the class of insufficient resources. NULL: it may be damage. */
static const char *
sqlstate_of_shortage(int error_no)
{
    switch (error_no) {
    case ENOSPC:
    case EDQUOT:
        return SQLSTATE_DISK_FULL;
    case ENOMEM:
        return SQLSTATE_OUT_OF_MEMORY;
    case EMFILE:
    case ENFILE:
    case EFBIG:
    case EACCES:
    case EPERM:
    case EROFS:
        return SQLSTATE_INSUFFICIENT_RESOURCES;
    default:
        return NULL;
    }
}

enum status
diag_errno(struct diag *diag, int error_no, const char *format, ...)
{
    char what[DIAG_TEXT_MAX / 2];
    va_list args;
    va_start(args, format);
    vsnprintf(what, sizeof(what), format, args);
    va_end(args);
    if (diag != NULL && diag->status == STATUS_OK) {
        diag->error_no = error_no;
    }
    const char *shortage = sqlstate_of_shortage(error_no);
    if (shortage != NULL) {
        return diag_fail(diag, STATUS_LIMIT, shortage, "could not %s: %s", what,
                         strerror(error_no));
    }
    return diag_fail(diag, error_no == ENOENT ? STATUS_NOT_FOUND : STATUS_IO, SQLSTATE_IO_ERROR,
                     "could not %s: %s", what, strerror(error_no));
}

const char *
diag_reason(const struct diag *diag)
{
    return diag->error_no != 0 ? strerror(diag->error_no) : diag->message;
}

void
diag_print(const struct diag *diag, const char *program)
{
    fprintf(stderr, "%s: %s: %s\n", program, diag->sqlstate, diag->message);
    if (diag->detail[0] != '\0') {
        fprintf(stderr, "DETAIL: %s\n", diag->detail);
    }
    if (diag->hint[0] != '\0') {
        fprintf(stderr, "HINT: %s\n", diag->hint);
    }
    if (diag->while_chain[0] != '\0') {
        fprintf(stderr, "while %s\n", diag->while_chain);
    }
}
