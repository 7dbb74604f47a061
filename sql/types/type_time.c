/* type_time.c: time, and time with time zone. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/hash.h"
#include "sql/types/datetime.h"
#include "sql/types/type_internal.h"

#define ZONE_SECONDS_END (16 * 3600) /* a zone is less than this from Greenwich */

static enum status
time_read(const struct styled_text *source, struct arena *arena, struct value *out,
          struct diag *diag)
{
    UNUSED(arena);
    TRY(time_from_text(source->text, source->style, NULL, &out->i64, diag));
    out->i64 = timestamp_round(out->i64, source->typmod);
    return STATUS_OK;
}

static void
time_show(const struct type *type, const struct value *value, const struct text_style *style,
          struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    time_to_text(value->i64, NULL, out);
}

static enum status
check_time(int64_t time, struct diag *diag)
{
    return time >= 0 && time <= DAY_US
               ? STATUS_OK
               : diag_fail(diag, STATUS_INVALID, SQLSTATE_DATETIME_FIELD_OVERFLOW,
                           "time out of range");
}

static enum status
time_receive(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
             struct value *out, struct diag *diag)
{
    UNUSED(arena);
    TRY(type__receive_fixed(type->physical, bytes, out, diag));
    TRY(check_time(out->i64, diag));
    out->i64 = timestamp_round(out->i64, typmod);
    return STATUS_OK;
}

static enum status
time_apply(const struct type *type, int32_t typmod, bool is_explicit, struct value *value,
           struct arena *arena, struct diag *diag)
{
    UNUSED(type);
    UNUSED(is_explicit);
    UNUSED(arena);
    UNUSED(diag);
    value->i64 = timestamp_round(value->i64, typmod); /* time with zone begins with it, too */
    return STATUS_OK;
}

static enum status
time_read_typmod(const int32_t *modifiers, unsigned count, int32_t *typmod_out,
                 struct diag *diag)
{
    if (count != 1) {
        return type__bad_typmod(diag, "invalid type modifier");
    }
    if (modifiers[0] < 0) {
        return type__bad_typmod(diag, "TIME precision must not be negative");
    }
    *typmod_out = MIN(modifiers[0], SECOND_DIGITS_MAX);
    return STATUS_OK;
}

/* "time(3) without time zone" */
static void
time_format(const struct type *type, int32_t typmod, struct buf *out)
{
    if (typmod < 0) {
        buf_append_text(out, type->sql_name);
    } else {
        buf_printf(out, "time(%d)%s", typmod, type->sql_name + strlen("time"));
    }
}

const struct type_ops type_time_ops = {.read = time_read,
                                       .show = time_show,
                                       .receive = time_receive,
                                       .read_typmod = time_read_typmod,
                                       .apply_typmod = time_apply,
                                       .format = time_format};

/* ---- with time zone ---- */

static enum status
timetz_read(const struct styled_text *source, struct arena *arena, struct value *out,
            struct diag *diag)
{
    UNUSED(arena);
    out->timetz = (struct timetz){0};
    TRY(time_from_text(source->text, source->style, &out->timetz.zone, &out->timetz.time,
                       diag));
    out->timetz.time = timestamp_round(out->timetz.time, source->typmod);
    return STATUS_OK;
}

static void
timetz_show(const struct type *type, const struct value *value, const struct text_style *style,
            struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    time_to_text(value->timetz.time, &value->timetz.zone, out);
}

static enum status
timetz_receive(const struct type *type, int32_t typmod, struct slice bytes, struct arena *arena,
               struct value *out, struct diag *diag)
{
    UNUSED(type);
    UNUSED(arena);
    if (bytes.size != 12) {
        return bytes.size < 12 ? type__short_binary(bytes, diag) : type__bad_binary(diag);
    }
    out->timetz = (struct timetz){.time = (int64_t)get_be64(bytes.data),
                                  .zone = (int32_t)get_be32(bytes.data + 8)};
    TRY(check_time(out->timetz.time, diag));
    if (out->timetz.zone <= -ZONE_SECONDS_END || out->timetz.zone >= ZONE_SECONDS_END) {
        return diag_fail(diag, STATUS_INVALID, "22009", "time zone displacement out of range");
    }
    out->timetz.time = timestamp_round(out->timetz.time, typmod);
    return STATUS_OK;
}

static enum status
timetz_send(const struct type *type, const struct value *value, struct buf *out,
            struct diag *diag)
{
    UNUSED(type);
    UNUSED(diag);
    type__put_big(out, (uint64_t)value->timetz.time, 8);
    type__put_big(out, (uint32_t)value->timetz.zone, 4);
    return STATUS_OK;
}

/* By the moment in UTC, then by the zone. */
static int
timetz_compare(const struct type *type, const struct value *a, const struct value *b)
{
    UNUSED(type);
    int64_t x = a->timetz.time + a->timetz.zone * SECOND_US;
    int64_t y = b->timetz.time + b->timetz.zone * SECOND_US;
    return x != y ? (x > y) - (x < y)
                  : (a->timetz.zone > b->timetz.zone) - (a->timetz.zone < b->timetz.zone);
}

static uint64_t
timetz_hash(const struct type *type, const struct value *value)
{
    UNUSED(type);
    return hash_word((uint64_t)value->timetz.time ^ hash_word((uint32_t)value->timetz.zone));
}

const struct type_ops type_timetz_ops = {.read = timetz_read,
                                         .show = timetz_show,
                                         .receive = timetz_receive,
                                         .send = timetz_send,
                                         .compare = timetz_compare,
                                         .hash = timetz_hash,
                                         .read_typmod = time_read_typmod,
                                         .apply_typmod = time_apply,
                                         .format = time_format};
