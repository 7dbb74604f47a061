/* type_datetime.c: date, timestamp, timestamptz. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/types/datetime.h"
#include "sql/types/type_internal.h"

static enum status
out_of_range(const char *what, struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW, "%s out of range",
                     what);
}

/* ---- date ---- */

static enum status
date_read(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    UNUSED(arena);
    return date_from_text(source->text, source->style, &out->i32, diag);
}

static void
date_show(const struct type *type, const struct value *value, const struct text_style *style,
          struct buf *out)
{
    UNUSED(type);
    date_to_text(value->i32, style, out);
}

/* Bits that no text gives: beyond the calendar. */
static enum status
date_receive(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
             struct value *out, struct diag *diag)
{
    UNUSED(typmod);
    UNUSED(arena);
    TRY(type__receive_fixed(type->physical, bytes, out, diag));
    bool is_there = out->i32 >= DATE_MIN && out->i32 < DATE_END;
    return is_there || !date_is_finite(out->i32) ? STATUS_OK : out_of_range("date", diag);
}

const struct type_ops type_date_ops = {
    .read = date_read, .show = date_show, .receive = date_receive};

/* ---- timestamps ---- */

static enum status
timestamp_read(const struct styled_text *source, struct arena *arena, struct value *out,
               struct diag *diag)
{
    UNUSED(arena);
    TRY(timestamp_from_text(source->text, source->style, &out->i64, diag));
    out->i64 = timestamp_round(out->i64, source->typmod);
    return STATUS_OK;
}

static enum status
timestamptz_read(const struct styled_text *source, struct arena *arena, struct value *out,
                 struct diag *diag)
{
    UNUSED(arena);
    TRY(timestamptz_from_text(source->text, source->style, &out->i64, diag));
    out->i64 = timestamp_round(out->i64, source->typmod);
    return STATUS_OK;
}

static void
timestamp_show(const struct type *type, const struct value *value,
               const struct text_style *style, struct buf *out)
{
    UNUSED(type);
    timestamp_to_text(value->i64, style, out);
}

static void
timestamptz_show(const struct type *type, const struct value *value,
                 const struct text_style *style, struct buf *out)
{
    UNUSED(type);
    timestamptz_to_text(value->i64, style, out);
}

static enum status
timestamp_receive(const struct type *type, int32_t typmod, struct slice bytes,
                  struct arena *arena, struct value *out, struct diag *diag)
{
    UNUSED(arena);
    TRY(type__receive_fixed(type->physical, bytes, out, diag));
    bool is_there = out->i64 >= TIMESTAMP_MIN && out->i64 < TIMESTAMP_END;
    if (!is_there && timestamp_is_finite(out->i64)) {
        return out_of_range("timestamp", diag);
    }
    out->i64 = timestamp_round(out->i64, typmod);
    return STATUS_OK;
}

static enum status
timestamp_read_typmod(const int32_t *modifiers, unsigned count, int32_t *typmod_out,
                      struct diag *diag)
{
    if (count != 1) {
        return type__bad_typmod(diag, "invalid type modifier");
    }
    if (modifiers[0] < 0) {
        return type__bad_typmod(diag, "TIMESTAMP precision must not be negative");
    }
    *typmod_out = MIN(modifiers[0], SECOND_DIGITS_MAX);
    return STATUS_OK;
}

static enum status
timestamp_apply(const struct type *type, int32_t typmod, bool is_explicit, struct value *value,
                struct arena *arena, struct diag *diag)
{
    UNUSED(type);
    UNUSED(is_explicit);
    UNUSED(arena);
    UNUSED(diag);
    value->i64 = timestamp_round(value->i64, typmod);
    return STATUS_OK;
}

/* "timestamp(3) with time zone" */
static void
timestamp_format(const struct type *type, int32_t typmod, struct buf *out)
{
    if (typmod < 0) {
        buf_append_text(out, type->sql_name);
        return;
    }
    const char *rest = strchr(type->sql_name, ' ');
    buf_printf(out, "%.*s(%d)%s", (int)(rest - type->sql_name), type->sql_name, typmod, rest);
}

const struct type_ops type_timestamp_ops = {.read = timestamp_read,
                                            .show = timestamp_show,
                                            .receive = timestamp_receive,
                                            .read_typmod = timestamp_read_typmod,
                                            .apply_typmod = timestamp_apply,
                                            .format = timestamp_format};
const struct type_ops type_timestamptz_ops = {.read = timestamptz_read,
                                              .show = timestamptz_show,
                                              .receive = timestamp_receive,
                                              .read_typmod = timestamp_read_typmod,
                                              .apply_typmod = timestamp_apply,
                                              .format = timestamp_format};
