/* byte_calls.c: see byte_calls.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/text/byte_calls.h"
#include "base/errors.h"
#include "sql/func/implement.h"
#include "sql/types/byte_text.h"
#include "sql/types/utf8.h"

/* What a function needs of the texts among its arguments. */
enum text_use {
    USES_CHARACTERS,
    USES_BYTES,
    USES_ASCII,   /* its answer for other characters is not built */
    USES_LETTERS, /* the same in SQL_ASCII, where other bytes are no known characters */
    USES_NAME,    /* it cuts them to the size of a name */
    USES_UNICODE,
};

static const struct {
    func_fn run;
    enum text_use use;
} built_in[] = {
    {bit_length, USES_BYTES},           {cast_bpchar_name, USES_NAME},
    {cast_text_char, USES_BYTES},       {cast_text_name, USES_NAME},
    {column_size, USES_BYTES},          {name_subscript, USES_BYTES},
    {octet_length, USES_BYTES},         {send_any, USES_ASCII},
    {stored_column_size, USES_BYTES},   {text_hash, USES_BYTES},
    {text_hash_with_seed, USES_BYTES},  {text_is_nfc, USES_UNICODE},
    {text_is_normalized, USES_UNICODE}, {text_md5, USES_BYTES},
    {text_normalize, USES_UNICODE},     {text_normalize_nfc, USES_UNICODE},
};

/* The first row counts whose prefix begins the function's symbol. */
static const struct {
    const char *extension, *prefix;
    enum text_use use;
} members[] = {
    {"citext", "citext_hash", USES_ASCII},
    {"citext", "textsend", USES_ASCII},
    {"fuzzystrmatch", "levenshtein", USES_CHARACTERS},
    {"fuzzystrmatch", "", USES_ASCII},
    {"pgcrypto", "pg_digest", USES_BYTES},
    {"pgcrypto", "pg_hmac", USES_BYTES},
    {"pgcrypto", "pg_crypt", USES_BYTES},
    {"pgcrypto", "", USES_ASCII},
    {"unaccent", "", USES_LETTERS},
    {"uuid-ossp", "", USES_BYTES},
};

static enum text_use
use_of(const struct func *func)
{
    const struct func_origin *origin = func->origin;
    for (size_t i = 0; i < ARRAY_SIZE(built_in); i++) {
        if (built_in[i].run == func->run) {
            return built_in[i].use;
        }
    }
    for (size_t i = 0; origin != NULL && i < ARRAY_SIZE(members); i++) {
        if (strcmp(members[i].extension, origin->extension) == 0 &&
            strncmp(members[i].prefix, origin->symbol, strlen(members[i].prefix)) == 0) {
            return members[i].use;
        }
    }
    return USES_CHARACTERS;
}

static bool
shows_ascii(const struct type *type, const struct value *value)
{
    struct buf text = BUF_EMPTY;
    value_to_text(type, value, &text);
    const bool is_ascii = utf8_is_ascii(buf_slice(&text));
    buf_deinit(&text);
    return is_ascii;
}

static enum status
adapt(const struct func *func, struct func_call *call, enum text_use use,
      const struct type *type, struct value *value)
{
    if (value->is_null || type->physical != PHYSICAL_BYTES || type == TYPE_BYTEA) {
        return STATUS_OK;
    }
    if (use == USES_UNICODE) {
        return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "Unicode normalization can only be performed if server encoding is "
                         "UTF8");
    }
    if (use == USES_NAME) {
        return byte_text_check_name(func_encoding(call), value->bytes, call->diag);
    }
    if (use == USES_BYTES && type_is_text(type)) {
        TRY(func__check_room(call, call->arena, value->bytes.size));
        value->bytes = byte_text_bytes(value->bytes, call->arena);
        return STATUS_OK;
    }
    return (use == USES_LETTERS && func_encoding(call) == DATABASE_LATIN1) ||
                   shows_ascii(type, value)
               ? STATUS_OK
               : byte_text_refuse(func_encoding(call),
                                  arena_printf(call->arena, "%s() of %s beyond ASCII",
                                               func->name, type->sql_name),
                                  call->diag);
}

static enum status
adapt_vector(const struct func *func, struct func_call *call, enum text_use use,
             const struct vector *result, unsigned count, struct vector *arg)
{
    const struct vector given = *arg;
    if (given.type->physical != PHYSICAL_BYTES) {
        return STATUS_OK;
    }
    count = given.is_constant ? 1 : count;
    struct slice *texts = arena_array(call->arena, struct slice, count + 1);
    arg->data = texts;
    for (unsigned i = 0; i < count; i++) {
        struct value value;
        if (!vector_is_null(&given, i) && (given.is_constant || !vector_is_null(result, i))) {
            vector_get(&given, i, &value);
            TRY(adapt(func, call, use, given.type, &value));
            texts[i] = value.bytes;
        }
    }
    return STATUS_OK;
}

enum status
func_run_on_bytes(const struct func *func, struct func_call *call, const struct vector *args,
                  unsigned count, struct vector *result)
{
    const enum text_use use = use_of(func);
    if (use != USES_CHARACTERS) {
        struct vector *copies = arena_array(call->arena, struct vector, call->arg_count + 1);
        for (unsigned i = 0; i < call->arg_count; i++) {
            copies[i] = args[i];
            TRY(adapt_vector(func, call, use, result, count, &copies[i]));
        }
        args = copies;
    }
    TRY(func->run(call, args, count, result));
    if (call->result_type == NULL || type_without_domain(call->result_type) != TYPE_JSONB) {
        return STATUS_OK;
    }
    TRY(waiter_report_work(call->diag)); /* the function may have left rows out */
    for (unsigned i = 0; i < count; i++) {
        TRY(vector_is_null(result, i)
                ? STATUS_OK
                : byte_text_check_keys(func_encoding(call), VECTOR_AT(result, struct slice, i),
                                       call->diag));
    }
    return STATUS_OK;
}

enum status
func_adapt_values(const struct func *func, struct func_call *call, const struct value **args_io)
{
    const enum text_use use =
        func_encoding(call) == DATABASE_UTF8 ? USES_CHARACTERS : use_of(func);
    if (use == USES_CHARACTERS) {
        return STATUS_OK;
    }
    struct value *copies = arena_array(call->arena, struct value, func->arg_count + 1);
    for (unsigned i = 0; i < func->arg_count; i++) {
        copies[i] = (*args_io)[i];
        TRY(adapt(func, call, use, func->args[i], &copies[i]));
    }
    *args_io = copies;
    return STATUS_OK;
}
