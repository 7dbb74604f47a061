/* backup_calls.c: the calls by which rusty-db-backup reads a backup (node/backup/sources.h),
 * and the one by which the node writes a backup itself.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "node/backup/sources.h"
#include "node/rest/rest_internal.h"

#include <limits.h>
#include <openssl/crypto.h>
#include <stdio.h>

#define RATE_MB_MAX 100000

static enum status
refuse_field(const char *field, const char *wanted, struct diag *diag)
{
    diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE, "\"%s\" must be %s",
              field, wanted);
    diag_hint(diag, REST_HINT);
    return STATUS_INVALID;
}

/* 0 if the field is missing. */
static enum status
read_id(const struct rest_call *call, const char *field, uint64_t *id_out, struct diag *diag)
{
    const char *text = rest_text(call, field, NULL);
    *id_out = text == NULL ? 0 : backup_id_parse(text);
    return text == NULL || *id_out != 0 ? STATUS_OK
                                        : refuse_field(field, "16 hexadecimal digits", diag);
}

/* Cuts a long text between two characters, so that it stays valid UTF-8. */
static void
copy_text(char copy[BACKUP_TEXT_BYTES], const char *text)
{
    size_t size = strnlen(text, BACKUP_TEXT_BYTES - 1);
    while (size > 0 && ((uint8_t)text[size] & 0xc0) == 0x80) {
        size--;
    }
    snprintf(copy, BACKUP_TEXT_BYTES, "%.*s", (int)size, text);
}

static void
audit_backup(const struct rest_call *call, uint64_t id)
{
    audit_write(call->services->audit,
                &(struct audit_event){.action = "backup",
                                      .status = "ok",
                                      .user = call->user,
                                      .detail = backup_id_text(id).text});
}

enum status
rest__backup_begin(struct rest_call *call, struct diag *diag)
{
    struct backup_head head;
    struct backup_key key;
    double rate_mb = rest_number(call, "rate_mb", 0);
    struct backup_request request = {.type = backup_type_named(rest_text(call, "type", "")),
                                     .waiter = &call->waiter};
    if (request.type == 0) {
        return refuse_field("type", "full, incremental or differential", diag);
    }
    if (rate_mb != 0 && (rate_mb < 1 || rate_mb > RATE_MB_MAX)) {
        return refuse_field("rate_mb", "between 1 and 100000", diag);
    }
    request.rate_mb = (int64_t)rate_mb;
    TRY(read_id(call, "base_id", &request.base_id, diag));
    TRY(read_id(call, "replaces_id", &request.replaces_id, diag));
    TRY(backup_source_begin(call->rest->of.backup_sources, &request, &head, &key, diag));
    audit_backup(call, head.id);
    backup_head_encode(&head, &call->bytes);
    buf_append(&call->bytes, key.bytes, BACKUP_KEY_BYTES);
    OPENSSL_cleanse(&key, sizeof(key));
    return STATUS_OK;
}

enum status
rest__backup_read(struct rest_call *call, struct diag *diag)
{
    uint64_t id = 0;
    TRY(read_id(call, "id", &id, diag));
    return backup_source_read(call->rest->of.backup_sources, id, &call->waiter, &call->bytes,
                              diag);
}

enum status
rest__backup_end(struct rest_call *call, struct diag *diag)
{
    uint64_t id = 0;
    double size_bytes = rest_number(call, "size_bytes", 0);
    const char *failure = rest_text(call, "failure", NULL);
    TRY(read_id(call, "id", &id, diag));
    if (size_bytes < 0 || size_bytes > 0x1p62) {
        return refuse_field("size_bytes", "the size of a file", diag);
    }
    struct backup_outcome outcome = {.status =
                                         failure == NULL ? BACKUP_COMPLETED : BACKUP_FAILED,
                                     .is_verified = rest_flag(call, "verified"),
                                     .size_bytes = (uint64_t)size_bytes};
    copy_text(outcome.location, rest_text(call, "location", ""));
    copy_text(outcome.failure, failure != NULL ? failure : "");
    enum status status = backup_source_end(call->rest->of.backup_sources, id, &outcome, diag);
    if (status == STATUS_NOT_FOUND) {
        diag_hint(diag, "Call the node that began the backup; v$backup_history names it.");
    }
    return status;
}

/* ---- into a file of the node ---- */

static enum status
check_backup_options(const struct rest_call *call, struct diag *diag)
{
    if (json_object_get(call->fields, "retention_days") != NULL) {
        diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "\"retention_days\" is not supported: the node deletes no backup");
        diag_hint(diag, "Leave the field out, and delete old files yourself.");
        return STATUS_UNSUPPORTED;
    }
    if (rest_flag(call, "encryption") && !call->services->settings.storage_encryption_enabled) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "\"encryption\" needs a key, and this node is not encrypted");
        diag_hint(diag, "Use `rusty-db-backup --encrypt --key-file FILE`.");
        return STATUS_INVALID;
    }
    return STATUS_OK;
}

enum status
rest__backup(struct rest_call *call, struct diag *diag)
{
    char default_dir[PATH_MAX];
    snprintf(default_dir, sizeof(default_dir), "%s/backup", call->services->settings.home);
    struct local_backup_start start;
    struct local_backup_request request = {
        .type = backup_type_named(rest_text(call, "backup_type", "")),
        .dir = rest_text(call, "destination", default_dir),
        .compresses = rest_flag(call, "compression"),
        .waiter = &call->waiter};
    if (request.type == 0) {
        return refuse_field("backup_type", "full, incremental or differential", diag);
    }
    TRY(check_backup_options(call, diag));
    TRY(local_backup_start(&call->rest->backup, &request, &start, diag));
    audit_backup(call, start.id);
    call->code = MHD_HTTP_ACCEPTED;
    call->answer = json_pack(
        "{s:s, s:s, s:I, s:n, s:n, s:o}", "backup_id", backup_id_text(start.id).text, "status",
        "in_progress", "started_at", (json_int_t)(start.started_us / 1000000), "completed_at",
        "size_bytes", "location", rest__string(start.path));
    return STATUS_OK;
}
