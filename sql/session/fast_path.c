/* fast_path.c: the protocol's FunctionCall message, with which drivers reach large objects. It
 * becomes the text of a SELECT, and so has the privileges and the transaction of any other.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/session_state.h"

static enum status
append_argument(struct sql_session *session, const struct type *type,
                const struct sql_param *arg, struct buf *out, struct diag *diag)
{
    struct buf text = BUF_EMPTY;
    struct value value;
    struct binary_source source = {type, -1, arg->bytes, sql_client_map(session)};
    if (arg->is_null) {
        buf_append_text(out, "NULL");
    } else if (arg->binary) {
        TRY(value_receive(&source, &session->statement, &value, diag));
        value_to_text(type, &value, &text);
        func_quote_literal(buf_slice(&text), out);
        buf_deinit(&text);
    } else if (arg->bytes.size > 0 && memchr(arg->bytes.data, 0, arg->bytes.size) != NULL) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CHARACTER_NOT_IN_REPERTOIRE,
                         "invalid byte sequence for encoding \"UTF8\": 0x00");
    } else {
        TRY(encoding_decode(source.map, &source.bytes, &session->statement, diag));
        func_quote_literal(source.bytes, out);
    }
    buf_append_text(out, "::pg_catalog.");
    catalog_quote_identifier(type->name, out);
    return STATUS_OK;
}

enum status
sql_function_call_text(struct sql_session *session, uint32_t oid, const struct sql_param *args,
                       unsigned arg_count, struct buf *out, struct diag *diag)
{
    const struct func *func = oid == 0 ? NULL : func_by_oid(oid);
    bool is_plain = func != NULL && !func->variadic;
    for (unsigned i = 0; is_plain && i < func->arg_count; i++) {
        is_plain = func->args[i]->category != 'P';
    }
    if (!is_plain) {
        diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "the FunctionCall message is not supported for function %u", oid);
        diag_hint(diag, "Call the function with SELECT.");
        return STATUS_UNSUPPORTED;
    }
    if (arg_count != func->arg_count) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_PROTOCOL_VIOLATION,
                         "function call message contains %u arguments but function requires %u",
                         arg_count, func->arg_count);
    }
    arena_reset(&session->statement);
    buf_printf(out, "SELECT pg_catalog.\"%s\"(", func->name);
    for (unsigned i = 0; i < arg_count; i++) {
        buf_append_text(out, i == 0 ? "" : ", ");
        TRY(append_argument(session, func->args[i], &args[i], out, diag));
    }
    buf_append_text(out, ")");
    buf_u8(out, 0);
    return STATUS_OK;
}
