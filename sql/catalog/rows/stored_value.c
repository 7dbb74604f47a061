/* stored_value.c: see stored_value.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/rows/stored_value.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/rows/change.h"
#include "sql/types/record.h"
#include "sql/types/text_style.h"

enum status
stored_value_load(struct sql_context *cx, struct object_id table, struct column_value *value,
                  struct arena *arena)
{
    if (value->form == COLUMN_PLAIN) {
        return STATUS_OK;
    }
    size_t size = column_value_size(value);
    bool fits =
        cx->memory_limit_bytes == 0 || arena->used_bytes + size <= cx->memory_limit_bytes;
    uint8_t *bytes = fits ? arena_try_alloc(arena, size + 1) : NULL;
    if (bytes == NULL) {
        return sql_out_of_memory(cx);
    }
    TRY(table_read_value(cx->txn, table, value, bytes, size, cx->diag));
    *value = (struct column_value){.bytes = slice_make(bytes, size)};
    return STATUS_OK;
}

enum status
stored_values_load(struct sql_context *cx, struct object_id table, struct column_value *values,
                   unsigned count, struct arena *arena)
{
    for (unsigned i = 0; i < count; i++) {
        if (UNLIKELY(values[i].form != COLUMN_PLAIN)) {
            TRY(stored_value_load(cx, table, &values[i], arena));
        }
    }
    return STATUS_OK;
}

/* A statement can meet an attribute that was added after it began: by one of its functions, or
 * by a transaction that it has waited for. Only the newest definition tells such an attribute
 * from one that was rolled back. */
static enum status
remove_unknown_fields(const struct sql_context *cx, const struct type *type,
                      struct column_value *value, struct arena *arena)
{
    const struct type *newest = NULL;
    struct sql_context now = *cx;
    now.arena = arena;
    now.present = NULL;
    now.catalog = catalogs_present(cx->catalog->catalogs, cx->txn, true, NULL);
    const enum status status = catalog_type_by_oid(&now, type->oid, &newest);
    if (status == STATUS_OK && newest != NULL) {
        record_remove_strays(newest, value, arena);
    }
    catalog_unref(now.catalog);
    return status;
}

enum status
stored_value_fit(const struct sql_context *cx, const struct type *type,
                 struct column_value *value, struct arena *arena)
{
    if (value->form != COLUMN_PLAIN) {
        return STATUS_OK;
    }
    const enum stray_fields strays = record_find_strays(type, value);
    if (strays == STRAY_DROPPED) {
        record_remove_strays(type, value, arena);
    }
    return strays == STRAY_UNKNOWN ? remove_unknown_fields(cx, type, value, arena) : STATUS_OK;
}

static bool
lacks_label(const struct type *type, const struct value *value)
{
    bool lacks = false;
    struct buf text = BUF_EMPTY;
    value_to_styled_text(type, value, &(struct text_style){.lacks_label = &lacks}, &text);
    buf_deinit(&text);
    return lacks;
}

enum status
stored_value_check_labels(struct sql_context *cx, const struct type *type,
                          const struct value *value)
{
    if (!stored_value_may_lack_labels(cx) || value->is_null || !type_can_be_altered(type) ||
        !lacks_label(type, value)) {
        return STATUS_OK;
    }
    TRY(catalog_renew_type(cx, &type)); /* a function of this statement may have added it */
    if (!lacks_label(type, value)) {
        return STATUS_OK;
    }
    struct sql_context now = *cx; /* or another session, while a COPY waited for its client */
    now.present = catalogs_present(cx->catalog->catalogs, cx->txn, true, NULL);
    const enum status status = catalog_renew_type(&now, &type);
    catalog_unref(now.present);
    if (status != STATUS_OK || !lacks_label(type, value)) {
        return status;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNSAFE_NEW_ENUM_VALUE_USAGE,
              "unsafe use of a new enum value in type %s", type->sql_name);
    diag_hint(cx->diag, "Its label was rolled back. Commit a new label before you use it.");
    return STATUS_INVALID;
}
