/* texts.c: parsed texts that a session finds again, by the whole text or by its shape.
 *
 * A text seen before costs a hash and a comparison: drivers that parse anew each time and
 * simple queries like BEGIN profit alike.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/hash.h"
#include "sql/session/plan_shelf.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/session/shapes.h"
#include "sql/sql_text.h"

static bool
is_wanted(struct sql_session *session, const struct sql_prepared *prepared,
          const struct wanted_text *wanted)
{
    bool same = prepared->given_count == wanted->param_count &&
                strcmp(prepared->text, wanted->text) == 0;
    for (unsigned i = 0; same && i < wanted->param_count; i++) {
        same = prepared->given[i] == prepared__type_of(session, wanted->param_types[i]);
    }
    return same;
}

static struct sql_prepared *
find_text(struct sql_session *session, const struct wanted_text *wanted, uint64_t hash)
{
    LIST_EACH(it, &session->cache.texts)
    {
        struct sql_prepared *prepared = LIST_ITEM(it, struct sql_prepared, link);
        if (prepared->text_hash == hash && is_wanted(session, prepared, wanted)) {
            list_remove(it);
            list_push_front(&session->cache.texts, it);
            return prepared;
        }
    }
    return NULL;
}

/* EXECUTE and FETCH are of what has that name then: their description does not keep. */
static bool
may_keep(const struct sql_prepared *prepared)
{
    for (unsigned i = 0; i < prepared->count; i++) {
        enum ast_statement_kind kind = prepared->statements[i].ast->kind;
        if (kind == AST_EXECUTE || kind == AST_FETCH) {
            return false;
        }
    }
    return true;
}

void
prepared__forget_text(struct sql_session *session, struct sql_prepared *prepared)
{
    list_remove(&prepared->link);
    prepared->is_cached = false;
    prepared_unref(prepared);
    session->cache.text_count--;
}

static void
shelve_text(struct sql_session *session, struct sql_prepared *prepared)
{
    const struct shelved text = {.hash = prepared->text_hash,
                                 .prepared = prepared_ref(prepared)};
    prepared__forget_text(session, prepared);
    plan_shelf_put(session, text);
}

/* A text with parameters will come again. One without has mostly had literals for one use. */
static void
keep_text(struct sql_session *session, struct sql_prepared *prepared)
{
    if (session->cache.text_count == TEXT_CACHE_MAX) {
        struct sql_prepared *oldest =
            LIST_ITEM(session->cache.texts.prev, struct sql_prepared, link);
        if (oldest->count == 1 && oldest->statements[0].params.count > 0) {
            shelve_text(session, oldest);
        } else {
            prepared__forget_text(session, oldest);
        }
    }
    list_push_front(&session->cache.texts, &prepared->link);
    prepared_ref(prepared)->is_cached = true;
    session->cache.text_count++;
}

void
prepared__drop_texts(struct sql_session *session)
{
    shapes_drop(session);
    LIST_EACH(it, &session->cache.texts)
    {
        prepared__forget_text(session, LIST_ITEM(it, struct sql_prepared, link));
    }
}

void
prepared__shelve_texts(struct sql_session *session)
{
    shapes_shelve(session);
    LIST_EACH(it, &session->cache.texts)
    {
        shelve_text(session, LIST_ITEM(it, struct sql_prepared, link));
    }
}

/* shelved_fits_fn. The types of parameters are compared later, which needs the catalog. */
static bool
has_text(struct sql_session *session, const struct shelved *text, const void *arg)
{
    const struct wanted_text *wanted = arg;
    UNUSED(session);
    return !text->prepared->is_model && strcmp(text->prepared->text, wanted->text) == 0;
}

/* Returns a reference, or NULL. */
static struct sql_prepared *
take_from_shelf(struct sql_session *session, const struct wanted_text *wanted, uint64_t hash)
{
    struct sql_prepared *prepared = plan_shelf_take(session, hash, has_text, wanted).prepared;
    if (prepared == NULL || !is_wanted(session, prepared, wanted) ||
        !prepared__is_current(session, prepared)) {
        prepared_unref(prepared);
        return NULL;
    }
    keep_text(session, prepared);
    return prepared;
}

enum status
prepared__find_or_parse(struct sql_session *session, const struct wanted_text *wanted,
                        struct sql_prepared **prepared_out, struct diag *diag)
{
    const struct slice text = slice_from_text(wanted->text);
    const uint64_t hash = hash64(text, wanted->param_count);
    const bool keep = text.size <= TEXT_CACHE_BYTES_MAX;
    struct sql_prepared *prepared = keep ? find_text(session, wanted, hash) : NULL;
    if (prepared != NULL && prepared__is_current(session, prepared)) {
        *prepared_out = prepared_ref(prepared);
        return STATUS_OK;
    }
    if (prepared != NULL) {
        prepared__forget_text(session, prepared);
    }
    bool wants_model = false;
    *prepared_out = wanted->is_passing && wanted->param_count == 0
                        ? shapes_find(session, text, keep, &wants_model)
                        : NULL;
    if (*prepared_out == NULL && keep && !wants_model) {
        *prepared_out = take_from_shelf(session, wanted, hash);
    }
    if (*prepared_out != NULL) {
        return STATUS_OK;
    }
    TRY(prepared_read(session, wanted->text, wanted->param_types, wanted->param_count,
                      &prepared, diag));
    prepared->text_hash = hash;
    if (!(wants_model && shapes_keep(session, prepared)) && keep && may_keep(prepared)) {
        keep_text(session, prepared);
    }
    *prepared_out = prepared;
    return STATUS_OK;
}

enum status
prepared__parse(struct sql_session *session, const char *text, const uint32_t *param_types,
                unsigned param_count, struct sql_prepared **prepared_out, struct diag *diag)
{
    const struct wanted_text wanted = {text, param_types, param_count, .is_passing = false};
    return prepared__find_or_parse(session, &wanted, prepared_out, diag);
}

void
sql_text_deinit(struct sql_text *text)
{
    prepared_unref(text->parsed);
    text->parsed = NULL;
}

enum status
prepared__of_text(struct sql_text *text, struct diag *diag)
{
    if (text->parsed != NULL && prepared__is_current(text->session, text->parsed)) {
        return STATUS_OK;
    }
    sql_text_deinit(text);
    const struct wanted_text wanted = {.text = text->chars, .is_passing = true};
    return prepared__find_or_parse(text->session, &wanted, &text->parsed, diag);
}
