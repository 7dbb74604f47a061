/* relay_session.c: what of a session lives in its own statements (SET, PREPARE ..): kept as
 * texts, to be told to the session that it has, or will have, on the primary.
 *
 *   ran, here or there --> block_notes --its transaction commits--> notes, told later
 *                                      \--rolls back--> forgotten, unless outlasts_rollback()
 *
 * What ran there is told already, and is run here, too. A later statement takes the place of an
 * earlier one about the same thing, and one that only undoes (RESET, DEALLOCATE) is kept until
 * the session there knows: there are as many as there are names.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "base/release.h"
#include "node/router/relay_note.h"
#include "node/router/replay.h"
#include "sql/sql_move.h"
#include "sql/sql_trace.h"

#include <stdlib.h>
#include <strings.h>

static struct relay_note *
note_new(const struct sql_part *part, bool there)
{
    size_t size = sizeof(struct relay_note) + part->text.size + 1 + part->name.size + 1;
    struct relay_note *note = memory_zalloc_anyway(size);
    *note = (struct relay_note){.own = part->own,
                                .savepoint = part->savepoint,
                                .says = part->says,
                                .undoes = part->undoes,
                                .ran_there = there,
                                .told = there,
                                .name_size = part->name.size};
    list_init(&note->link);
    memcpy(note->text, part->text.data, part->text.size);
    note->name = note->text + part->text.size + 1;
    if (part->name.size > 0) {
        memcpy(note->name, part->name.data, part->name.size);
    }
    return note;
}

void
relay_note__delete(struct relay_note *note)
{
    list_remove(&note->link);
    buf_deinit(&note->signature);
    memory_free(note);
}

static void
forget_notes(struct list *notes)
{
    LIST_EACH(link, notes)
    {
        relay_note__delete(LIST_ITEM(link, struct relay_note, link));
    }
}

static void
forget_executed(struct relay *relay)
{
    memory_free(relay->executed);
    relay->executed = NULL;
}

static bool
outlasts_rollback(const struct relay_note *note)
{
    return note->own == SQL_OWN_PREPARED || note->own == SQL_OWN_PLANS ||
           note->own == SQL_OWN_SEQUENCES;
}

/* A PREPARE does not replace a DEALLOCATE: the session there needs both, or it would refuse the
 * PREPARE and keep the former statement under that name. */
static bool
replaces(const struct relay_note *note, const struct relay_note *old)
{
    if (note->own == SQL_OWN_PREPARED && !note->undoes && old->undoes) {
        return false;
    }
    return note->own == SQL_OWN_ALL ||
           (note->own == old->own &&
            (note->name_size == 0 || slice_equal(slice_make(note->name, note->name_size),
                                                 slice_make(old->name, old->name_size))));
}

/* Takes `note`. */
static void
keep(struct relay *relay, struct relay_note *note)
{
    list_remove(&note->link);
    LIST_EACH(link, &relay->notes)
    {
        struct relay_note *old = LIST_ITEM(link, struct relay_note, link);
        if (replaces(note, old) || (old->undoes && old->told)) {
            relay_note__delete(old);
        }
    }
    if (note->undoes && (note->told || relay_is_down(relay))) {
        relay_note__delete(note);
    } else {
        list_push_back(&relay->notes, &note->link);
    }
}

/* Settings go first, because a PREPARE needs the present search_path to find its tables. */
static struct relay_note *
next_untold(struct relay *relay)
{
    struct relay_note *prepared = NULL;
    LIST_EACH(link, &relay->notes)
    {
        struct relay_note *note = LIST_ITEM(link, struct relay_note, link);
        if (!note->told && note->own != SQL_OWN_PREPARED) {
            return note;
        }
        if (!note->told && prepared == NULL) {
            prepared = note;
        }
    }
    return prepared;
}

const char *
relay__untold(struct relay *relay, struct buf *before)
{
    struct relay_note *note = next_untold(relay);
    if (note == NULL) {
        return NULL;
    }
    if (note->own == SQL_OWN_PREPARED && !note->undoes) {
        struct buf signature = BUF_EMPTY;
        sql_prepared_signature(relay->client->session, note->name, &signature);
        relay__write_close(before, note->name, &signature);
        buf_deinit(&signature);
    }
    note->told = true;
    relay->roles[0] = '\0'; /* the statement may change them */
    return note->text;
}

/* A DEALLOCATE may fail: a later Close or Parse has freed its name already. */
static bool
repeat_here(struct client *client, struct relay_note *note)
{
    sql_repeat_prepare(client->session,
                       note->signature.size == 0 ? "" : (const char *)note->signature.data);
    const bool has_run = relay__run_quietly(client, note->text);
    sql_repeat_prepare(client->session, NULL);
    note->ran_there = false;
    return has_run || (note->own == SQL_OWN_PREPARED && note->undoes);
}

/* The loss of a block is a rollback, which does not undo its PREPARE and DEALLOCATE. */
static void
lose_block_notes(void *arg)
{
    struct relay *relay = arg;
    LIST_EACH(link, &relay->block_notes)
    {
        struct relay_note *note = LIST_ITEM(link, struct relay_note, link);
        if (note->ran_there && outlasts_rollback(note)) {
            UNUSED(repeat_here(relay->client, note));
            keep(relay, note);
        } else if (note->ran_there) {
            relay_note__delete(note);
        }
    }
}

void
relay__untell(struct relay *relay)
{
    relay->roles[0] = '\0';
    relay->customs_told = 0;
    relay->client->series_there = (struct sql_series){0};
    relay->client->channels_there = 0;
    relay->changes_session = relay->has_new_roles = false;
    forget_notes(&relay->configured);
    relay->lock_stamp_there = 0;
    if (relay->may_unlock) {
        buf_clear(&relay->lock_list);
    }
    relay->has_changed_locks = relay->may_unlock = false;
    buf_clear(&relay->block);
    buf_clear(&relay->sequences);
    sql_untell_sequences(relay->client->session);
    sql_untell_superuser_settings(relay->client->session);
    parameters_deinit(&relay->parameters);
    forget_notes(&relay->bound_texts);
    if (relay->executed != NULL && relay->executed->ran_there) {
        forget_executed(relay);
    }
    if (!list_empty(&relay->block_notes)) {
        sql_trace_aside(relay->client->session, lose_block_notes, relay);
    }
    LIST_EACH(link, &relay->notes)
    {
        struct relay_note *note = LIST_ITEM(link, struct relay_note, link);
        note->told = false;
        if (note->undoes) {
            relay_note__delete(note);
        }
    }
}

void
relay__suspend_notes(struct relay *relay)
{
    list_move_all(&relay->suspended_notes, &relay->block_notes);
}

bool
relay__keep_suspended_prepares(struct relay *relay)
{
    bool has_kept = false;
    LIST_EACH(link, &relay->suspended_notes)
    {
        struct relay_note *note = LIST_ITEM(link, struct relay_note, link);
        if (outlasts_rollback(note)) {
            keep(relay, note);
            has_kept = true;
        }
    }
    return has_kept;
}

void
relay__resume_notes(struct relay *relay, bool there)
{
    LIST_EACH(link, &relay->suspended_notes)
    {
        struct relay_note *note = LIST_ITEM(link, struct relay_note, link);
        note->ran_there = note->told = there;
    }
    list_move_all(&relay->block_notes, &relay->suspended_notes);
}

void
relay__forget_suspended_notes(struct relay *relay)
{
    UNUSED(relay__keep_suspended_prepares(relay));
    forget_notes(&relay->suspended_notes);
}

void
relay__forget_session(struct relay *relay)
{
    forget_notes(&relay->block_notes);
    forget_notes(&relay->bound_texts);
    forget_notes(&relay->configured);
    forget_notes(&relay->notes);
    forget_executed(relay);
    buf_deinit(&relay->early_begin);
    parameters_deinit(&relay->parameters);
}

bool
relay_is_option(const char *name)
{
    return strcmp(name, ROUTER_OPTION) == 0 || strcmp(name, ROUTER_REPEATS_OPTION) == 0 ||
           strcmp(name, ROUTER_DATABASE_OPTION) == 0 || strcmp(name, ROUTER_TLS_OPTION) == 0 ||
           strcmp(name, ROUTER_SUPERUSER_OPTION) == 0;
}

/* A primary of 0.6.0 refuses the client encoding SQL_ASCII. Its session stays in UTF8, which
 * takes and gives the same bytes. */
bool
relay__shares_setting(const struct relay *relay, const char *name)
{
    return relay->primary_release != RELEASE_FIRST || strcmp(name, "client_encoding") != 0;
}

void
relay__note_parameter(struct relay *relay, struct slice body)
{
    struct reader reader = reader_make(body);
    const char *name = read_cstring(&reader), *value = read_cstring(&reader);
    if (value != NULL && strcmp(name, "rustydb.block") == 0) {
        relay__hear_bytes(value, &relay->block); /* also behind a BEGIN of the router */
    }
    if (value != NULL && strcmp(name, STAYS_PARAMETER) == 0) {
        relay->stays = strcmp(value, "on") == 0;
    }
    if (value != NULL && strcmp(name, "rustydb.lock_list") == 0) {
        relay__hear_lock_list(relay, value); /* also behind a claim */
    }
    if (value != NULL && strcmp(name, "rustydb.superuser_settings") == 0) {
        struct buf values = BUF_EMPTY; /* also behind a SET that the router repeats */
        relay__hear_bytes(value, &values);
        sql_hear_superuser_settings(relay->client->session, buf_slice(&values));
        buf_deinit(&values);
    }
    if (name == NULL || value == NULL || strncmp(name, "rustydb.", 8) == 0 ||
        !relay__shares_setting(relay, name)) {
        return;
    }
    /* These two describe the node, and the client is connected to this one. */
    if (strcmp(name, "in_hot_standby") != 0 && strcmp(name, "server_version") != 0) {
        UNUSED(parameters_put(&relay->parameters, name, value));
    }
}

/* ---- running here what ran there ---- */

static void
no_columns(struct sql_sink *sink, const struct sql_column *columns, unsigned count)
{
    UNUSED(sink);
    UNUSED(columns);
    UNUSED(count);
}

static enum status
no_rows(struct sql_sink *sink, const struct batch *batch, struct diag *diag)
{
    UNUSED(sink);
    UNUSED(batch);
    UNUSED(diag);
    return STATUS_OK;
}

void
relay__run_for_result(struct client *client, const char *text, struct sql_result *result_out)
{
    struct sql_sink quiet = {.columns = no_columns, .rows = no_rows};
    struct sql_script *script = NULL;
    struct diag diag = {0};
    *result_out = (struct sql_result){.state = SQL_FAILED};
    relay__note_own_query(client->relay, false);
    if (sql_script_open(client->session, text, &script, &diag) == STATUS_OK) {
        unsigned left = sql_script_count(script);
        do {
            sql_read_admitted(client->session, true); /* SELECT set_config() reads no rows */
            sql_script_run_next(script, &quiet, result_out);
        } while (left-- > 1 && result_out->state == SQL_DONE);
        sql_script_close(script);
    }
    sql_each_configured(client->session, NULL, NULL); /* the session there has it */
}

bool
relay__run_quietly(struct client *client, const char *text)
{
    struct sql_result result;
    relay__run_for_result(client, text, &result);
    return result.state != SQL_FAILED;
}

/* As the primary would tell them. */
static const char *
roles_here(const struct relay *relay, char roles_out[SQL_ROLE_TEXT_MAX])
{
    sql_role_statements(relay->client->session, roles_out);
    if (relay->primary_release > RELEASE_FIRST) {
        sql_append_role_ids(relay->client->session, roles_out);
    }
    return roles_out;
}

const char *
relay__untold_roles(struct relay *relay)
{
    char roles[SQL_ROLE_TEXT_MAX];
    if (sql_role_changes(relay->client->session) == 0 || relay->lacks_role ||
        relay->txn_status != SQL_TXN_IDLE) {
        return NULL;
    }
    return strcmp(roles_here(relay, roles), relay->roles) == 0
               ? NULL
               : memcpy(relay->roles, roles, sizeof(roles));
}

/* The second of the two statements of sql_role_statements(). */
static const char *
set_role_in(const char *text)
{
    for (bool is_quoted = false; *text != '\0' && (is_quoted || *text != ';'); text++) {
        is_quoted ^= *text == '"';
    }
    return text + (*text == ';');
}

/* True: the session here has the roles of the session there, after `text` at the latest. */
static bool
gets_roles_by(struct relay *relay, const char *text)
{
    char roles[SQL_ROLE_TEXT_MAX];
    return strcmp(roles_here(relay, roles), relay->roles) == 0 ||
           (relay__run_quietly(relay->client, text) &&
            strcmp(roles_here(relay, roles), relay->roles) == 0);
}

/* SET ROLE is tried alone first, because the session's user may have been renamed. */
static void
adopt_roles(void *arg)
{
    struct relay *relay = arg;
    relay->has_new_roles = false;
    if (relay->roles[0] == '\0' || relay->lacks_role) {
        return;
    }
    /* This node may not know the role yet. Nothing must run here under the former one. */
    if (!gets_roles_by(relay, set_role_in(relay->roles)) &&
        !gets_roles_by(relay, relay->roles)) {
        relay->keeps = relay->lacks_role = true;
    } else {
        sql_confirm_roles(relay->client->session);
    }
}

/* Their commits here are not those of the client's unit, which may still be replayed. */
static void
repeat_lasting_notes(void *arg)
{
    struct relay *relay = arg;
    LIST_EACH(link, &relay->block_notes)
    {
        struct relay_note *note = LIST_ITEM(link, struct relay_note, link);
        if (note->ran_there && outlasts_rollback(note)) {
            UNUSED(repeat_here(relay->client, note));
        }
    }
}

bool
relay_block_ended(struct client *client, bool committed)
{
    relay__note_routines(client);
    replay_note_block_end(client, committed);
    struct relay *relay = client->relay;
    bool has_all = true;
    if (relay == NULL) {
        return has_all;
    }
    forget_notes(&relay->bound_texts);
    relay__forget_portals(relay);
    if (!committed && !list_empty(&relay->block_notes)) {
        sql_trace_aside(client->session, repeat_lasting_notes, relay);
    }
    LIST_EACH(link, &relay->block_notes)
    {
        struct relay_note *note = LIST_ITEM(link, struct relay_note, link);
        if (note->own == SQL_OWN_NOT || !(committed || outlasts_rollback(note))) {
            relay_note__delete(note);
            continue;
        }
        if (note->ran_there) {
            has_all &= repeat_here(client, note);
        }
        keep(relay, note);
    }
    return has_all;
}

/* ---- noting ---- */

struct noting {
    struct client *client;
    bool there;
    bool failed;          /* the block that goes on is failed: its COMMIT is a ROLLBACK */
    bool is_executed;     /* the statement at hand is an EXECUTE, or is run by one */
    unsigned parts_noted; /* the first statements of the text, which are passed over */
    unsigned parts_left;  /* the statements of the text behind these have not succeeded */
};

static bool
has_block_notes(const struct client *client)
{
    return client->relay != NULL && !list_empty(&client->relay->block_notes);
}

/* ROLLBACK TO undoes the settings made since its savepoint. A savepoint that is older than all
 * notes has no mark. */
static void
note_savepoint(struct list *notes, const struct sql_part *part)
{
    if (part->savepoint == SQL_SAVEPOINT_SET) {
        list_push_back(notes, &note_new(part, false)->link);
        return;
    }
    bool undoes = part->savepoint == SQL_SAVEPOINT_ROLLBACK, found = false;
    for (struct list *link = notes->prev; link != notes && !found;) {
        struct relay_note *note = LIST_ITEM(link, struct relay_note, link);
        link = link->prev;
        bool is_mark = note->own == SQL_OWN_NOT;
        found = is_mark && slice_equal(slice_make(note->name, note->name_size), part->name);
        if (undoes ? !found && !outlasts_rollback(note) : is_mark) {
            relay_note__delete(note);
        }
    }
}

/* A transaction statement that EXECUTE runs is complete only at relay_unit_ended(). Returns
 * true if it has no effect before that. */
static bool
note_executed(const struct noting *noting, const struct sql_part *part)
{
    struct relay *relay = noting->client->relay;
    bool ends = (part->says & (SQL_SAYS_COMMIT | SQL_SAYS_ROLLBACK)) != 0;
    bool is_deferred = ends || part->savepoint == SQL_SAVEPOINT_ROLLBACK;
    if (relay != NULL && (ends || (part->says & SQL_SAYS_BEGIN) != 0)) {
        forget_executed(relay); /* a COMMIT outside a block has left nothing to complete */
    }
    if (!noting->is_executed || !(is_deferred || part->savepoint == SQL_SAVEPOINT_SET)) {
        return false;
    }
    forget_executed(relay);
    relay->executed = note_new(part, noting->there);
    return is_deferred;
}

unsigned
relay__executed_says(const struct relay *relay)
{
    return relay->executed == NULL ? 0 : relay->executed->says;
}

void
relay_unit_ended(struct client *client, bool failed)
{
    relay__note_routines(client);
    struct relay *relay = client->relay;
    const struct relay_note *note = relay == NULL ? NULL : relay->executed;
    if (relay != NULL) {
        relay__end_unlock(relay, failed);
    }
    if (note == NULL) {
        return;
    }
    if (note->savepoint == SQL_SAVEPOINT_NOT) {
        relay_block_ended(client, !failed && (note->says & SQL_SAYS_COMMIT) != 0);
    } else if (failed || note->savepoint == SQL_SAVEPOINT_ROLLBACK) {
        const struct sql_part part = {.savepoint = failed ? SQL_SAVEPOINT_RELEASE
                                                          : SQL_SAVEPOINT_ROLLBACK,
                                      .name = slice_make(note->name, note->name_size)};
        note_savepoint(&relay->block_notes, &part);
    }
    forget_executed(relay);
}

static bool
is_prepare(const struct sql_part *part)
{
    return part->own == SQL_OWN_PREPARED && !part->undoes;
}

/* sql_part_fn, on the primary */
static void
tell_prepared(void *client, const struct sql_part *part)
{
    if (is_prepare(part)) {
        relay__tell_prepared(client, part->name);
    }
}

/* sql_part_fn */
static void
note_effect(void *arg, const struct sql_part *part)
{
    struct noting *noting = arg;
    if (note_executed(noting, part)) {
        return;
    }
    if (part->own != SQL_OWN_NOT) {
        struct relay *relay = relay_of(noting->client);
        if (part->own == SQL_OWN_PLANS && noting->there &&
            relay->primary_release != RELEASE_FIRST) {
            return; /* rustydb.changed has told it */
        }
        if (part->own == SQL_OWN_SEQUENCES && noting->there) {
            /* Not at the end of the block, by which newer values have been adopted. */
            sql_discard_sequences(noting->client->session);
            return;
        }
        if (!relay__note_deallocate(relay, part, noting->there)) {
            struct relay_note *note = note_new(part, noting->there);
            if (noting->there && is_prepare(part)) {
                relay_note__take_signature(relay, note);
            }
            list_push_back(&relay->block_notes, &note->link);
        }
        if (part->own == SQL_OWN_PLANS) {
            relay__discard_plans(relay);
        } else if (part->own == SQL_OWN_ALL) {
            relay_block_ended(noting->client, true); /* no later error undoes it */
        }
    } else if (part->savepoint != SQL_SAVEPOINT_NOT) {
        if (has_block_notes(noting->client)) {
            note_savepoint(&noting->client->relay->block_notes, part);
        }
        noting->failed = false;
    } else if ((part->says & (SQL_SAYS_COMMIT | SQL_SAYS_ROLLBACK)) != 0) {
        relay_block_ended(noting->client,
                          (part->says & SQL_SAYS_COMMIT) != 0 && !noting->failed);
        noting->failed = false;
    }
}

/* sql_part_fn */
static void
note_part(void *arg, const struct sql_part *part)
{
    struct noting *noting = arg;
    struct part_expansion expansion = {
        .relay = noting->client->relay, .each = note_effect, .arg = noting};
    if (noting->parts_noted > 0) {
        noting->parts_noted--;
    } else if (noting->parts_left > 0) {
        noting->parts_left--;
        noting->is_executed = part->executed != NULL && expansion.relay != NULL;
        relay__expand_part(&expansion, part);
    }
}

/* The text has had its effect, so a cancel request must not keep it from being parsed. */
static void
each_part_to_note(struct sql_text *text, sql_part_fn each, void *arg)
{
    struct bounded_work work;
    bounded_work_begin(&work, UINT64_MAX);
    UNUSED(sql_text_says(text)); /* parses it */
    const bool is_within_bound = bounded_work_end(&work);
    ASSERT(is_within_bound);
    sql_text_each_part(text, each, arg);
}

void
relay__note_statement(struct client *client, const char *text, bool there)
{
    struct sql_text parsed = {.session = client->session, .chars = text};
    each_part_to_note(&parsed, note_effect, &(struct noting){client, .there = there});
    sql_text_deinit(&parsed);
}

/* A single statement shows by its first word; most are not of the kind, and need not be parsed
 * again to see it. */
static bool
may_be_noted(const char *text)
{
    static const char *const words[] = {"set",     "reset",      "discard",
                                        "prepare", "deallocate", "execute"};
    text += strspn(text, " \n\t\r;");
    for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
        if (strncasecmp(text, words[i], strlen(words[i])) == 0) {
            return true;
        }
    }
    const char *semicolon = strchr(text, ';');
    bool has_more =
        semicolon != NULL && semicolon[1 + strspn(semicolon + 1, " \n\t\r;")] != '\0';
    return has_more || text[0] == '/' || text[0] == '-' || /* a comment before it */
           strcasestr(text, "set_config") != NULL;
}

static bool
may_control_transaction(const char *text)
{
    static const char *const words[] = {"savepoint", "release", "rollback",
                                        "abort",     "commit",  "end"};
    for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
        if (strcasestr(text, words[i]) != NULL) {
            return true;
        }
    }
    return false;
}

void
relay_note_there(struct client *client, struct sql_text *text, bool failed,
                 unsigned noted_count, unsigned done_count)
{
    struct noting noting = {client, .there = true, .failed = failed, .parts_noted = noted_count,
                            .parts_left = done_count};
    if ((has_block_notes(client) && may_control_transaction(text->chars)) ||
        may_be_noted(text->chars)) {
        each_part_to_note(text, note_part, &noting);
    }
}

void
relay_note_script(struct client *client, unsigned done_count)
{
    const unsigned first_no = client->rest.first_no; /* those before it are noted */
    struct noting noting = {client,
                            .failed = first_no == 0 && client->began_in == SQL_TXN_FAILED,
                            .parts_left = done_count};
    if (!client->is_relayed) {
        sql_script_some_parts(client->script, first_no, done_count, note_part, &noting);
    } else if (client->router_repeats) {
        sql_script_each_part(client->script, tell_prepared, client);
    }
}

void
relay_note_execute(struct client *client, bool failed, const struct sql_prepared *prepared)
{
    struct noting noting = {client, .failed = failed, .parts_left = 1};
    if (!client->is_relayed) {
        sql_prepared_each_part(prepared, note_part, &noting);
    } else if (client->router_repeats) {
        sql_prepared_each_part(prepared, tell_prepared, client);
    }
}

static struct relay_note *
find_bound_text(struct relay *relay, const char *portal)
{
    LIST_EACH(link, &relay->bound_texts)
    {
        struct relay_note *note = LIST_ITEM(link, struct relay_note, link);
        if (slice_equal(slice_make(note->name, note->name_size), slice_from_text(portal))) {
            return note;
        }
    }
    return NULL;
}

const char *
relay__bound_text(struct relay *relay, const char *portal)
{
    const struct relay_note *bound = portal == NULL ? NULL : find_bound_text(relay, portal);
    return bound == NULL ? NULL : bound->text;
}

void
relay__note_portal(struct client *client, const struct wire_message *message, const char *text,
                   bool failed)
{
    struct relay *relay = client->relay;
    const char *name = relay__portal_named(message);
    if (name == NULL || message->type == 'D') {
        return;
    }
    struct relay_note *bound = find_bound_text(relay, name);
    if (bound != NULL) {
        list_remove(&bound->link); /* the end of a block empties the list */
    }
    if (bound != NULL && message->type == 'E') {
        relay_note_there(client, relay__set_text(client, &relay->bound, bound->text), failed, 0,
                         1);
        relay__set_text(client, &relay->bound, NULL);
    }
    memory_free(bound);
    if (text != NULL && (may_be_noted(text) || may_control_transaction(text))) {
        const struct sql_part part = {.text = slice_from_text(text),
                                      .name = slice_from_text(name)};
        list_push_back(&relay->bound_texts, &note_new(&part, true)->link);
    }
}

bool
relay_is_session_text(struct client *client, const char *text)
{
    struct sql_text parsed = {.session = client->session, .chars = text};
    bool is = may_be_noted(text) && sql_text_is_of_session(&parsed);
    sql_text_deinit(&parsed);
    return is;
}

/* ---- what set_config() has set ---- */

/* sql_part_fn */
static void
note_configured_part(void *arg, const struct sql_part *part)
{
    struct noting *noting = arg;
    struct relay *relay = relay_of(noting->client);
    struct relay_note *note = note_new(part, noting->there);
    if (noting->there) {
        list_push_back(&relay->configured, &note->link);
    } else {
        keep(relay, note);
    }
}

static void
note_configured(struct client *client, const char *text, bool there)
{
    struct noting noting = {client, .there = there};
    struct sql_text parsed = {.session = client->session, .chars = text};
    each_part_to_note(&parsed, note_configured_part, &noting);
    sql_text_deinit(&parsed);
}

void
relay__note_configured(struct client *client, const char *text)
{
    note_configured(client, text, true);
}

/* A note that only makes a custom setting exist is not kept: the session here lists those. */
static void
adopt_configured(void *arg)
{
    struct relay *relay = arg;
    LIST_EACH(link, &relay->configured)
    {
        struct relay_note *note = LIST_ITEM(link, struct relay_note, link);
        if (relay__run_quietly(relay->client, note->text) && note->own == SQL_OWN_NOT) {
            relay_note__delete(note);
        } else {
            keep(relay, note);
        }
    }
}

/* A primary of 0.6.0 reports only at the end of a unit outside a block. Until then,
 * relay->roles may be older than the notes. A later one also reports behind a ROLLBACK TO, and
 * the commits that this takes here are not those of the client's block. */
void
relay__adopt_session(struct relay *relay)
{
    if (!list_empty(&relay->configured)) {
        sql_trace_aside(relay->client->session, adopt_configured, relay);
    }
    if (relay->has_new_roles) {
        sql_trace_aside(relay->client->session, adopt_roles, relay);
    } else if (relay->there == THERE_NOTHING && relay->txn_status == SQL_TXN_IDLE) {
        adopt_roles(relay);
    }
    relay__adopt_channels(relay);
    sql_follow_superuser_settings(relay->client->session);
}

static void
pass_configured(void *arg, const char *text)
{
    struct client *client = arg;
    if (client->is_relayed) {
        wire_parameter(&client->out, "rustydb.configured", text);
    } else {
        note_configured(client, text, false);
    }
}

void
relay_tell_custom_settings(struct client *client)
{
    struct buf text = BUF_EMPTY;
    while (client->is_relayed &&
           sql_custom_setting_statement(client->session, client->customs_told, &text)) {
        client->customs_told++;
        pass_configured(client, (const char *)text.data);
        buf_deinit(&text);
    }
}

void
relay__tell_configured(struct client *client)
{
    relay_tell_custom_settings(client);
    sql_report_configured(client->session, pass_configured, client);
}

/* A router of 0.6.0 would run the statements behind those of the open block. */
void
relay_pass_configured(struct client *client)
{
    const bool is_too_early = client->is_relayed && !client->router_repeats &&
                              sql_txn_status(client->session) != SQL_TXN_IDLE;
    if (!is_too_early && sql_setting_changes(client->session) == 0) {
        relay_tell_custom_settings(client);
        sql_each_configured(client->session, pass_configured, client);
    }
}

/* ---- in a handover ---- */

static void
describe_list(struct relay *relay, struct list *notes, struct buf *out)
{
    LIST_EACH(link, notes)
    {
        struct relay_note *note = LIST_ITEM(link, struct relay_note, link);
        if (notes == &relay->notes && relay_note__prepares(note, slice_make("", 0))) {
            buf_clear(&note->signature);
            sql_prepared_signature(relay->client->session, note->name, &note->signature);
        }
        buf_u8(out, 1);
        wire_cstring(out, note->text);
        wire_cstring(out, note->name);
        buf_bytes(out, buf_slice(&note->signature));
        buf_u8(out, note->ran_there);
        buf_u8(out, note->told);
    }
    buf_u8(out, 0);
}

void
relay__describe_notes(struct relay *relay, struct buf *out)
{
    describe_list(relay, &relay->notes, out);
    describe_list(relay, &relay->block_notes, out);
    describe_list(relay, &relay->bound_texts, out);
}

/* sql_part_fn */
static void
classify_note(void *arg, const struct sql_part *part)
{
    struct relay_note *note = arg;
    note->own = part->own;
    note->savepoint = part->savepoint;
    note->says = part->says;
    note->undoes = part->undoes;
}

/* The kinds are found anew, because their numbers may differ between releases. */
static void
resume_list(struct relay *relay, struct list *notes, struct reader *in)
{
    while (read_u8(in) != 0) {
        const char *text = read_cstring(in), *name = read_cstring(in);
        struct slice signature = read_bytes(in);
        if (in->failed) {
            return;
        }
        const struct sql_part part = {.text = slice_from_text(text),
                                      .name = slice_from_text(name)};
        struct relay_note *note = note_new(&part, read_u8(in) != 0);
        note->told = read_u8(in) != 0;
        buf_append(&note->signature, signature.data, signature.size);
        struct sql_text parsed = {.session = relay->client->session, .chars = text};
        each_part_to_note(&parsed, classify_note, note);
        sql_text_deinit(&parsed);
        list_push_back(notes, &note->link);
    }
}

/* The session has its settings already. */
void
relay__resume_described_notes(struct relay *relay, struct reader *in)
{
    resume_list(relay, &relay->notes, in);
    resume_list(relay, &relay->block_notes, in);
    resume_list(relay, &relay->bound_texts, in);
    LIST_EACH(link, &relay->notes)
    {
        struct relay_note *note = LIST_ITEM(link, struct relay_note, link);
        if (note->own == SQL_OWN_PREPARED) {
            repeat_here(relay->client, note);
        }
    }
}
