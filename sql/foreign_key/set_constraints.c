/* set_constraints.c: SET CONSTRAINTS. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/search_path.h"
#include "sql/foreign_key/foreign_key_internal.h"
#include "sql/session/routine/saved_context.h"

static void
say(struct sql_session *session, uint32_t constraint, bool deferred)
{
    struct key_timing timing = {.constraint = constraint, .deferred = deferred};
    buf_append(&session_foreign_keys(session)->timing, &timing, sizeof(timing));
}

void
foreign_keys_write_timing(struct sql_session *session, struct buf *out)
{
    const struct buf *said = &session_foreign_keys(session)->timing;
    struct key_timing timing;
    for (size_t at = 0; at < said->size; at += sizeof(timing)) {
        memcpy(&timing, said->data + at, sizeof(timing));
        buf_be32(out, timing.constraint);
        buf_u8(out, timing.deferred);
    }
}

void
foreign_keys_read_timing(struct sql_session *session, struct reader *in)
{
    while (reader_left(in) > sizeof(uint32_t)) {
        uint32_t constraint = read_be32(in);
        say(session, constraint, read_u8(in) != 0);
    }
}

/* Along the search path, until a schema has some of that name. */
static enum status
find_named(struct sql_context *cx, const struct ast_relation *name, struct buf *found)
{
    if (name->schema != NULL) {
        uint32_t schema;
        TRY(catalog_schema_id(cx, name->schema, &schema));
        return schema == 0 ? diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_INVALID_SCHEMA_NAME,
                                       "schema \"%s\" does not exist", name->schema)
                           : catalog_constraints_named(cx, schema, name->name, found);
    }
    struct search_path_walk walk;
    TRY(search_path_first(cx, &walk));
    while (walk.schema != 0 && found->size == 0) {
        TRY(catalog_constraints_named(cx, walk.schema, name->name, found));
        TRY(search_path_next(cx, &walk));
    }
    return STATUS_OK;
}

static enum status
set_named(struct sql_session *session, const struct ast_relation *name, bool deferred)
{
    struct sql_context *cx = session_context(session);
    struct buf found = BUF_EMPTY;
    enum status status = find_named(cx, name, &found);
    size_t size = found.size;
    struct named_constraint *all = arena_alloc(cx->arena, size + 1);
    memcpy(all, found.data == NULL ? (const uint8_t *)"" : found.data, size);
    buf_deinit(&found);
    TRY(status);
    if (size == 0) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                         "constraint \"%s\" does not exist", name->name);
    }
    for (size_t i = 0; i < size / sizeof(*all); i++) {
        if (deferred && !all[i].deferrable) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                             "constraint \"%s\" is not deferrable", name->name);
        }
        say(session, all[i].id, deferred);
    }
    return STATUS_OK;
}

static enum status
set_timing(struct sql_session *session, const struct ast_set_constraints *set)
{
    if (set->names.count == 0) {
        say(session, 0, set->deferred);
    }
    for (unsigned i = 0; i < set->names.count; i++) {
        TRY(set_named(session, &set->names.items[i], set->deferred));
    }
    return set->deferred ? STATUS_OK
                         : foreign_keys__check_due(session, session_context(session)->diag);
}

enum status
statement_set_constraints(struct sql_session *session, struct run *run, struct sql_sink *sink,
                          struct sql_result *result)
{
    const struct ast_set_constraints *set = &run->compiled->ast->set_constraints;
    UNUSED(result);
    if (!session_in_block(session) && saved_context_innermost(session) == NULL) {
        session_notice(session, sink, "WARNING", SQLSTATE_NO_ACTIVE_SQL_TRANSACTION,
                       "SET CONSTRAINTS can only be used in transaction blocks");
    }
    bool is_first;
    TRY(set->names.count > 0 ? session_await_names(session) : STATUS_OK);
    TRY(session_begin_lookup(session, &is_first));
    enum status status = set_timing(session, set);
    session_end_lookup(session, is_first);
    return status;
}
