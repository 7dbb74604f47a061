/* encoding_func.c: convert() and its like, and the names and numbers of encodings.
 *
 * The conversions are STABLE, as in PostgreSQL, so no index key depends on iconv.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/func.h"
#include "sql/func/func_session.h"
#include "sql/func/implement.h"
#include "sql/func/text/byte_calls.h"
#include "sql/types/byte_text.h"
#include "sql/types/encoding_map.h"
#include "sql/types/number_text.h"
#include "sql/types/utf8.h"

/* The names of the two encodings. */
struct conversion {
    struct slice from, to;
};

static enum status
find_encoding(struct func_call *call, struct slice name, const char *role,
              const struct encoding **encoding_out)
{
    *encoding_out = encoding_find(name);
    if (*encoding_out == NULL) {
        diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                  "invalid %s encoding name \"%.*s\"", role, number_text_shown(name),
                  (const char *)name.data);
        return STATUS_INVALID;
    }
    if ((*encoding_out)->kind == ENCODING_UNSUPPORTED) {
        return diag_fail(call->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "encoding \"%s\" is not supported", (*encoding_out)->name);
    }
    return STATUS_OK;
}

static enum status
convert_bytes(struct func_call *call, struct slice text, struct conversion names,
              struct value *out)
{
    const struct encoding *from, *to;
    TRY(find_encoding(call, names.from, "source", &from));
    TRY(find_encoding(call, names.to, "destination", &to));
    bool decodes = to->kind == ENCODING_UNICODE && from->iconv_name != NULL;
    TRY(decodes && !utf8_is_ascii(text) ? STATUS_OK : encoding_check(from, text, call->diag));
    if (from->kind == ENCODING_RAW) {
        TRY(encoding_check(to, text, call->diag));
    }
    if (from == to || from->kind == ENCODING_RAW || to->kind == ENCODING_RAW ||
        utf8_is_ascii(text)) {
        TRY(memory_check_room(text.size, call->diag));
        out->bytes = arena_copy(call->arena, text);
        return STATUS_OK;
    }
    if (from->iconv_name != NULL && to->iconv_name != NULL) {
        diag_fail(call->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "conversion from \"%s\" to \"%s\" is not supported", from->name, to->name);
        diag_hint(call->diag, "Convert to UTF8 first.");
        return STATUS_UNSUPPORTED;
    }
    TRY(encoding_require_map(decodes ? from : to, call->diag));
    struct encoding_map *maps = NULL;
    const struct encoding_map *map =
        encoding_maps_get(&maps, decodes ? from : to, DATABASE_UTF8);
    struct buf result = BUF_EMPTY;
    enum status status = decodes ? encoding_to_utf8(map, text, &result, call->diag)
                                 : encoding_from_utf8(map, text, &result, call->diag);
    encoding_maps_delete(maps);
    return func__take_text(call, status, &result, out);
}

static struct slice
name_of_database_encoding(const struct func_call *call)
{
    return slice_from_text(encoding_of_database(func_encoding(call))->name);
}

DEFINE_ROWS(convert_between, 3)
{
    struct conversion names = {.from = v[1].bytes, .to = v[2].bytes};
    return convert_bytes(call, v[0].bytes, names, out);
}

DEFINE_ROWS(convert_from, 2)
{
    struct conversion names = {.from = v[1].bytes, .to = name_of_database_encoding(call)};
    TRY(convert_bytes(call, v[0].bytes, names, out));
    if (func_encoding(call) != DATABASE_UTF8) {
        TRY(func__check_room(call, call->arena, 2 * out->bytes.size));
        out->bytes = byte_text_of(out->bytes, call->arena);
    }
    return STATUS_OK;
}

DEFINE_ROWS(convert_to, 2)
{
    struct conversion names = {.from = name_of_database_encoding(call), .to = v[1].bytes};
    const bool is_utf8 = func_encoding(call) == DATABASE_UTF8;
    return convert_bytes(call, is_utf8 ? v[0].bytes : byte_text_bytes(v[0].bytes, call->arena),
                         names, out);
}

DEFINE_ROWS(encoding_to_char, 1)
{
    const struct encoding *encoding = encoding_of_number(v[0].i32);
    out->bytes = func__text(call, encoding == NULL ? "" : encoding->name);
    return STATUS_OK;
}

DEFINE_ROWS(char_to_encoding, 1)
{
    UNUSED(call);
    const struct encoding *encoding = encoding_find(v[0].bytes);
    out->i32 = encoding == NULL ? -1 : encoding_number(encoding);
    return STATUS_OK;
}

enum status
client_encoding(FUNC_PARAMETERS)
{
    UNUSED(args);
    const struct func_session_hooks *hooks = call->cx == NULL ? NULL : call->cx->session_hooks;
    const char *name = NULL;
    if (hooks == NULL || hooks->setting == NULL) {
        return func__unsupported(call, "pg_client_encoding()");
    }
    TRY(hooks->setting(call->cx, "client_encoding", &name));
    for (unsigned i = 0; i < count; i++) {
        ((struct slice *)result->data)[i] = func__text(call, name);
    }
    return STATUS_OK;
}
