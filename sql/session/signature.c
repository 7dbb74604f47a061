/* signature.c: keeps a statement's parameter types and result columns when a router repeats its
 * Parse or PREPARE on another node.
 *
 * Layout:   a hash of the columns, then the oid of each parameter's type: hexadecimal numbers
 *           with blanks between them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "base/memory.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"

#include <stdlib.h>

uint64_t
prepared__hash_columns(const struct plan_unit *unit)
{
    uint64_t hash = 0;
    for (unsigned i = 0; i < unit->column_count; i++) {
        const struct sql_column *column = &unit->columns[i];
        hash = hash64(slice_from_text(column->name), hash);
        hash = hash_word(hash ^ ((uint64_t)column->type->oid << 32 | (uint32_t)column->typmod));
    }
    return hash;
}

static uint64_t
hash_result(const struct sql_prepared *prepared)
{
    const struct compiled *compiled = prepared->count == 0 ? NULL : &prepared->statements[0];
    if (compiled == NULL || compiled->unit == NULL || !statement_is_query(compiled->ast)) {
        return 0;
    }
    return compiled->awaits_result ? compiled->awaited_hash
                                   : prepared__hash_columns(compiled->unit);
}

static void
append_signature(const struct sql_prepared *prepared, struct buf *out)
{
    buf_printf(out, "%llx", (unsigned long long)hash_result(prepared));
    for (unsigned i = 0; prepared->count > 0 && i < prepared->statements[0].params.count; i++) {
        buf_printf(out, " %x", type_oid(prepared->statements[0].params.types[i]));
    }
}

void
sql_prepared_signature(struct sql_session *session, const char *name, struct buf *out)
{
    const struct named_prepared *named = prepared__find(session, name);
    if (named != NULL) {
        append_signature(named->prepared, out);
    }
    buf_u8(out, 0);
}

void
sql_repeat_prepare(struct sql_session *session, const char *signature)
{
    session->cache.repeated_signature = signature;
}

static bool
has_signature(const struct sql_prepared *prepared, const char *signature)
{
    struct buf own = BUF_EMPTY;
    append_signature(prepared, &own);
    bool has = slice_equal(buf_slice(&own), slice_from_text(signature));
    buf_deinit(&own);
    return has;
}

enum status
prepared__keep_signature(struct sql_session *session, const char *signature,
                         struct sql_prepared **prepared_io, struct diag *diag)
{
    if (signature == NULL || signature[0] == 0 || (*prepared_io)->count == 0 ||
        has_signature(*prepared_io, signature)) {
        return STATUS_OK;
    }
    char *rest = NULL;
    uint64_t result_hash = strtoull(signature, &rest, 16);
    unsigned count = (*prepared_io)->statements[0].params.count;
    uint32_t *types = memory_zalloc_anyway((count + 1) * sizeof(*types));
    for (unsigned i = 0; i < count; i++) {
        types[i] = (uint32_t)strtoul(rest, &rest, 16);
    }
    struct sql_prepared *copy = NULL;
    enum status status =
        prepared__copy_with_types(session, *prepared_io, types, count, &copy, diag);
    memory_free(types);
    prepared_unref(*prepared_io);
    *prepared_io = copy;
    TRY(status);
    copy->statements[0].awaits_result = hash_result(copy) != result_hash;
    copy->statements[0].awaited_hash = result_hash;
    return STATUS_OK;
}
