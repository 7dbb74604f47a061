/* relay_statements.c: the statements that a client has made with Parse, on either node.
 *
 * relay->statements holds what exists for the client. It changes only after a message has run.
 * A session that lacks a statement parses it just before the message that uses it, even in a
 * failed block, where the answer to a Bind or Describe still depends on the statement.
 * A message that needs only the name (DEALLOCATE, PREPARE, a second Parse) gets an empty
 * statement as a placeholder, because the real text may have become invalid.
 * Until a session has a statement, it has a listing of it for pg_prepared_statements.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "base/release.h"
#include "node/router/relay_internal.h"
#include "node/router/replay_statements.h"

#define UNNAMED_KEPT_BYTES ((size_t)16 << 10)

struct relay_statement *
relay__find_statement(struct relay *relay, const char *name)
{
    struct named *named = name == NULL ? NULL : names_find(&relay->statements, name);
    return named == NULL ? NULL : CONTAINER_OF(named, struct relay_statement, named);
}

void
relay__drop_statement(struct relay *relay, struct relay_statement *statement)
{
    names_remove(&relay->statements, &statement->named);
    list_remove(&statement->link);
    buf_deinit(&statement->message);
    buf_deinit(&statement->signature);
    memory_free(statement);
}

void
relay__write_close(struct buf *out, const char *name, const struct buf *signature)
{
    size_t start = wire_begin(out, 'C');
    buf_append(out, "S", 1);
    wire_cstring(out, name);
    if (signature != NULL) {
        buf_u8(out, 'P');
        buf_append(out, signature->data, signature->size);
    }
    wire_end(out, start);
}

/* Only the router may put bytes behind the name in a Close. */
void
relay__add_to_batch(struct relay *relay, const struct wire_message *message, struct slice whole)
{
    const char *closed = message->type == 'C' ? relay__statement_named(message) : NULL;
    const char *portal = message->type == 'C' ? relay__portal_named(message) : NULL;
    if (closed != NULL) {
        relay__write_close(&relay->batch, closed, NULL);
    } else if (portal != NULL) {
        relay__write_portal_close(&relay->batch, portal, NULL);
    } else {
        buf_append(&relay->batch, whole.data, whole.size);
    }
}

const char *
relay__announcement(const struct client *client, const struct wire_message *message)
{
    struct reader body = reader_make(message->body);
    bool announces = client->router_repeats && message->type == 'C' && read_u8(&body) == 'S' &&
                     read_cstring(&body) != NULL && read_u8(&body) == 'P';
    return announces ? read_cstring(&body) : NULL;
}

void
relay_note_announcement(struct client *client, const struct wire_message *message)
{
    const char *signature = relay__announcement(client, message);
    buf_clear(&client->repeated);
    if (signature != NULL) {
        wire_cstring(&client->repeated, signature);
    }
}

void
relay_tell_signature(struct client *client, const char *name)
{
    if (client->router_repeats && client->repeated.size == 0) {
        struct buf signature = BUF_EMPTY;
        sql_prepared_signature(client->session, name, &signature);
        wire_parameter(&client->out, "rustydb.signature", (const char *)signature.data);
        buf_deinit(&signature);
    }
}

/* ---- noting what has run ---- */

/* One session has dropped or replaced the statement: the other one's copy must go. The unnamed
 * statement there is left to supply_statement(), which saves a round trip. */
static void
close_other_copy(struct relay *relay, struct relay_statement *statement, bool ran_there)
{
    if (ran_there) {
        sql_prepared_close(relay->client->session, statement->name);
    } else if ((statement->sent_in != 0 || statement->listed_there) &&
               statement->name[0] != '\0') {
        relay__write_close(&relay->closes, statement->name, NULL);
    }
}

/* The same for a name that Parse has not given, so that PREPARE may have. */
static void
close_other_prepare(struct relay *relay, const char *name, bool ran_there)
{
    bool exists_there = relay__forget_prepare(relay, name);
    if (name[0] != '\0') {
        replay_statements__note_deallocate(relay->client, slice_from_text(name));
    }
    if (ran_there) {
        sql_prepared_close(relay->client->session, name);
    } else if (exists_there) {
        relay__write_close(&relay->closes, name, NULL);
    }
}

static void
forget(struct relay *relay, struct relay_statement *statement, bool ran_there)
{
    if (statement == NULL) {
        return;
    }
    if (statement->name[0] != '\0') {
        replay_statements__note_drop(relay->client, statement);
    }
    close_other_copy(relay, statement, ran_there);
    relay__drop_statement(relay, statement);
}

/* The name may lie in the statement, so that goes last. */
void
relay__close_statement(struct relay *relay, const char *name)
{
    sql_prepared_close(relay->client->session, name);
    close_other_prepare(relay, name, false);
    forget(relay, relay__find_statement(relay, name), false);
}

bool
relay__may_use_names(const char *text)
{
    return strcasestr(text, "deallocate") != NULL || strcasestr(text, "prepare") != NULL ||
           strcasestr(text, "execute") != NULL;
}

/* A primary of 0.6.0 tells no signatures. */
static void
note_signature(struct relay *relay, struct relay_statement *statement, bool ran_there)
{
    buf_clear(&statement->signature);
    if (!ran_there) {
        sql_prepared_signature(relay->client->session, statement->name, &statement->signature);
    } else if (relay->signatures_noted < relay->signatures.size) {
        wire_cstring(&statement->signature,
                     (const char *)relay->signatures.data + relay->signatures_noted);
        relay->signatures_noted += statement->signature.size;
    } else {
        buf_u8(&statement->signature, 0);
    }
}

static void
list_here(struct relay *relay, const struct relay_statement *statement)
{
    if (!statement->known_here && statement->name[0] != '\0') {
        sql_prepared_list(relay->client->session, statement->name, statement->text,
                          (const char *)statement->signature.data);
    }
}

static void
unlist_there(struct relay *relay, struct relay_statement *statement)
{
    statement->listed_there = false;
    list_remove(&statement->link);
    if (!statement->known_there && statement->name[0] != '\0') {
        list_push_back(&relay->unlisted, &statement->link);
    }
}

static struct relay_statement *
add_statement(struct relay *relay, const struct wire_message *message, struct slice whole)
{
    const char *name = relay__statement_named(message), *text = relay__text_in(message);
    struct relay_statement *statement =
        memory_zalloc_anyway(sizeof(*statement) + strlen(name) + 1);
    memcpy(statement->name, name, strlen(name) + 1);
    buf_append(&statement->message, whole.data, whole.size);
    statement->text = (const char *)statement->message.data + (text - (const char *)whole.data);
    statement->may_use_names = relay__may_use_names(statement->text);
    statement->made_no = ++relay->made_count;
    statement->named.name = statement->name;
    list_init(&statement->link);
    names_add(&relay->statements, &statement->named);
    return statement;
}

struct relay_statement *
relay__put_statement(struct relay *relay, struct slice whole, struct slice signature)
{
    const struct wire_message message = {'P', slice_make(whole.data + 5, whole.size - 5)};
    struct relay_statement *statement = add_statement(relay, &message, whole);
    buf_append(&statement->signature, signature.data, signature.size);
    list_here(relay, statement);
    unlist_there(relay, statement);
    return statement;
}

static void
note_parse(struct relay *relay, const struct wire_message *message, bool ran_there)
{
    struct slice whole = slice_make(message->body.data - 5, message->body.size + 5);
    struct relay_statement *statement =
        relay__find_statement(relay, relay__statement_named(message));
    if (statement == NULL || !slice_equal(buf_slice(&statement->message), whole)) {
        forget(relay, statement, ran_there);
        statement = add_statement(relay, message, whole);
    }
    close_other_copy(relay, statement, ran_there);
    note_signature(relay, statement, ran_there);
    statement->known_here = !ran_there;
    statement->known_there = ran_there;
    statement->sent_in = ran_there ? relay->unit_no : 0;
    list_here(relay, statement);
    unlist_there(relay, statement);
}

void
relay__note_message(struct relay *relay, const struct wire_message *message, bool ran_there,
                    bool succeeded)
{
    char type = message->type;
    const char *name = type == 'Q' ? "" : relay__statement_named(message);
    if (name == NULL) {
        return;
    }
    struct relay_statement *statement = relay__find_statement(relay, name);
    if (type == 'B' || type == 'D') {
        if (statement != NULL && ran_there && succeeded) {
            statement->known_there = true;
        }
    } else if (type == 'P' && succeeded && relay__text_in(message) != NULL) {
        note_parse(relay, message, ran_there);
    } else if (type == 'C' && succeeded && statement == NULL) {
        close_other_prepare(relay, name, ran_there);
    } else if (succeeded || name[0] == '\0') { /* a failure drops the unnamed statement, too */
        forget(relay, statement, ran_there);
    }
}

void
relay_note_message(struct client *client, const struct wire_message *message)
{
    char type = message->type;
    if (client->is_relayed || client->repeated.size > 0 ||
        (type != 'P' && type != 'C' && type != 'Q')) {
        return;
    }
    const char *name = relay__statement_named(message);
    bool is_unnamed = name != NULL && name[0] == '\0';
    bool counts = client->state == CLIENT_IDLE && name != NULL;
    if (is_unnamed || type == 'Q') {
        buf_clear(&client->unnamed_parse);
        buf_trim(&client->unnamed_parse, UNNAMED_KEPT_BYTES);
    }
    if (counts && is_unnamed && role_is_primary(client->services->role)) {
        counts = false; /* a primary does not pay for a note of each unnamed statement */
        if (type == 'P') {
            buf_append(&client->unnamed_parse, message->body.data - 5, message->body.size + 5);
        }
    }
    if (counts || client->relay != NULL) {
        relay__note_message(relay_of(client), message, false, counts);
    }
}

void
relay__note_unnamed(struct client *client)
{
    struct unit_reader reader = {buf_slice(&client->unnamed_parse)};
    struct wire_message message;
    struct slice whole;
    if (reader.rest.size > 0 && relay__next_message(&reader, &message, &whole)) {
        relay__note_message(relay_of(client), &message, false, true);
        buf_deinit(&client->unnamed_parse);
    }
}

/* The statement whose name a DEALLOCATE or PREPARE uses; else NULL. */
static struct relay_statement *
named_by(struct relay *relay, const struct sql_part *part)
{
    if (part->own != SQL_OWN_PREPARED || part->name.size == 0) {
        return NULL;
    }
    struct buf name = BUF_EMPTY;
    buf_append(&name, part->name.data, part->name.size);
    buf_append(&name, "", 1);
    struct relay_statement *statement = relay__find_statement(relay, (const char *)name.data);
    buf_deinit(&name);
    return statement;
}

static void
forget_named(struct relay *relay, bool ran_there)
{
    struct named *next = names_next(&relay->statements, NULL);
    for (struct named *named; (named = next) != NULL;) {
        next = names_next(&relay->statements, named);
        if (named->name[0] != '\0') {
            forget(relay, CONTAINER_OF(named, struct relay_statement, named), ran_there);
        }
    }
}

bool
relay__note_deallocate(struct relay *relay, const struct sql_part *part, bool ran_there)
{
    bool of_all =
        part->own == SQL_OWN_ALL || (part->own == SQL_OWN_PREPARED && part->name.size == 0);
    if (of_all) {
        forget_named(relay, ran_there);
    }
    if (of_all || (part->own == SQL_OWN_PREPARED && part->undoes)) {
        relay__drop_prepares(relay, of_all ? slice_make("", 0) : part->name);
    }
    struct relay_statement *statement = part->undoes ? named_by(relay, part) : NULL;
    bool found = statement != NULL;
    forget(relay, statement, ran_there);
    relay->lists_anew |= ran_there && (of_all || (part->own == SQL_OWN_PREPARED && !found));
    if (part->own == SQL_OWN_PREPARED && !of_all && !part->undoes) {
        replay_statements__note_prepare(relay->client, part);
    } else if (part->own == SQL_OWN_PREPARED && !found) {
        replay_statements__note_deallocate(relay->client, part->name);
    }
    return found;
}

void
relay__discard_plans(struct relay *relay)
{
    for (struct named *named = NULL; (named = names_next(&relay->statements, named)) != NULL;) {
        sql_signature_set_literals(
            &CONTAINER_OF(named, struct relay_statement, named)->signature, "");
    }
}

void
relay__note_own_query(struct relay *relay, bool ran_there)
{
    struct relay_statement *unnamed = relay__find_statement(relay, "");
    if (unnamed != NULL) {
        unnamed->known_here &= ran_there;
        unnamed->known_there &= !ran_there;
    }
}

void
relay__unsend_statements(struct relay *relay)
{
    for (struct named *named = NULL; (named = names_next(&relay->statements, named)) != NULL;) {
        struct relay_statement *statement = CONTAINER_OF(named, struct relay_statement, named);
        statement->known_there = false;
        statement->sent_in = 0;
        unlist_there(relay, statement);
    }
    buf_clear(&relay->closes);
}

/* ---- in a handover ---- */

void
relay__describe_statements(struct relay *relay, struct buf *out)
{
    buf_u64(out, relay->statements.count);
    for (struct named *named = NULL; (named = names_next(&relay->statements, named)) != NULL;) {
        const struct relay_statement *one = CONTAINER_OF(named, struct relay_statement, named);
        buf_bytes(out, buf_slice(&one->message));
        buf_bytes(out, buf_slice(&one->signature));
        buf_u8(out, one->known_there);
        buf_u8(out, one->listed_there);
        buf_u64(out, one->sent_in);
    }
}

void
relay__resume_statements(struct relay *relay, struct reader *in)
{
    relay->lists_anew = relay->txn_status != SQL_TXN_IDLE;
    for (uint64_t left = read_u64(in); left > 0; left--) {
        struct slice whole = read_bytes(in), signature = read_bytes(in);
        if (in->failed) {
            return;
        }
        struct relay_statement *statement = relay__put_statement(relay, whole, signature);
        statement->known_there = read_u8(in) != 0;
        statement->listed_there = read_u8(in) != 0;
        statement->sent_in = read_u64(in);
        if (statement->known_there || statement->listed_there) {
            list_remove(&statement->link);
        }
    }
}

/* ---- supplying the session here ---- */

/* The text in which a message may use the names of statements; `statement` is the one that the
 * message itself names, or NULL. */
static const char *
text_to_search(const struct wire_message *message, const struct relay_statement *statement)
{
    return message->type == 'B' && statement != NULL && statement->may_use_names
               ? statement->text
               : relay__text_in(message);
}

/* Expands the statements of `chars` (or NULL) if they may use a statement's name. */
static void
find_name_uses(struct part_expansion expansion, const char *chars)
{
    if (chars != NULL && expansion.relay->statements.count > 0 && relay__may_use_names(chars)) {
        struct sql_text text = {.session = expansion.relay->client->session, .chars = chars};
        sql_text_each_part(&text, relay__expand_part, &expansion);
        sql_text_deinit(&text);
    }
}

/* The client sees the answer only if it is an error. */
static void
parse_here(struct client *client, struct relay_statement *statement)
{
    const struct buf *whole = &statement->message;
    struct wire_message message = {'P', slice_make(whole->data + 5, whole->size - 5)};
    size_t before = client->out.size;
    sql_prepared_close(client->session, statement->name);
    buf_append(&client->repeated, statement->signature.data, statement->signature.size);
    UNUSED(client_step_message(client, &message));
    statement->known_here = client->state == CLIENT_IDLE;
    if (statement->known_here) {
        client->out.size = before;
    }
    list_here(client->relay, statement);
}

static void
put_placeholder_here(struct client *client, const struct relay_statement *statement)
{
    if (statement != NULL && !statement->known_here && statement->name[0] != '\0') {
        struct diag diag = {0};
        sql_prepared_close(client->session, statement->name);
        STATUS_IGNORED(sql_prepare(client->session, statement->name, "", NULL, 0,
                                   &diag)); /* DEALLOCATE fails then */
        list_here(client->relay, statement);
    }
}

/* sql_part_fn */
static void
before_name_use_here(void *arg, const struct sql_part *part)
{
    struct client *client = arg;
    put_placeholder_here(client, named_by(client->relay, part));
    struct relay_statement *statement = relay__find_statement(client->relay, part->executed);
    if (statement != NULL && !statement->known_here && client->state == CLIENT_IDLE) {
        parse_here(client, statement);
    }
}

/* A DEALLOCATE that ran there may be repeated here when its block ends. That also removes the
 * listings of the statements that the block has made behind it. */
static void
list_anew(struct relay *relay)
{
    relay->lists_anew = false;
    for (struct named *named = NULL; (named = names_next(&relay->statements, named)) != NULL;) {
        list_here(relay, CONTAINER_OF(named, struct relay_statement, named));
    }
}

bool
relay_parse_named(struct client *client, const struct wire_message *message)
{
    struct relay *relay = client->relay;
    if (relay == NULL || client->state != CLIENT_IDLE || relay_copies_in(client)) {
        return true;
    }
    if (UNLIKELY(relay->lists_anew)) {
        list_anew(relay);
    }
    struct relay_statement *statement =
        relay__find_statement(relay, relay__statement_named(message));
    find_name_uses(
        (struct part_expansion){.relay = relay, .each = before_name_use_here, .arg = client},
        text_to_search(message, statement));
    if (message->type == 'Q' && client->state == CLIENT_SKIPPING) {
        relay_note_message(client, message);
        UNUSED(client_step_message(client, &(struct wire_message){.type = 'S'}));
        return false;
    }
    if (message->type == 'P') {
        put_placeholder_here(client, statement);
    } else if (statement != NULL && !statement->known_here && client->state == CLIENT_IDLE &&
               message->type != 'C') {
        parse_here(client, statement);
    }
    return true;
}

/* ---- supplying the session there ---- */

struct sending {
    struct relay *relay;
    struct unit_walk *walk;
    struct buf bytes;
    bool deallocates; /* add_placeholders() has come past a DEALLOCATE */
};

static void
count_message(struct sending *sending, bool is_own)
{
    uint8_t flag = is_own;
    buf_append(&sending->relay->sent_own, &flag, 1);
}

static void
add_close(struct sending *sending, const char *name, const struct relay_statement *repeated)
{
    relay__write_close(&sending->bytes, name, repeated == NULL ? NULL : &repeated->signature);
    count_message(sending, true);
}

static void
add_placeholder(struct sending *sending, struct relay_statement *statement)
{
    if (statement == NULL || statement->known_there || statement->name[0] == '\0' ||
        statement->sent_in == sending->relay->unit_no) {
        return;
    }
    static const uint8_t no_text_no_types[3] = {0};
    add_close(sending, statement->name, NULL);
    size_t start = wire_begin(&sending->bytes, 'P');
    wire_cstring(&sending->bytes, statement->name);
    buf_append(&sending->bytes, no_text_no_types, sizeof(no_text_no_types));
    wire_end(&sending->bytes, start);
    count_message(sending, true);
    statement->sent_in = SENT_AS_PLACEHOLDER;
    unlist_there(sending->relay, statement);
}

static void
add_listings(struct sending *sending)
{
    struct relay *relay = sending->relay;
    if (relay->primary_release <= RELEASE_FIRST) {
        return;
    }
    LIST_EACH(link, &relay->unlisted)
    {
        struct relay_statement *statement = LIST_ITEM(link, struct relay_statement, link);
        list_remove(link);
        if (!statement->known_there) {
            relay__write_listing(statement, &sending->bytes);
            count_message(sending, true);
            statement->listed_there = true;
        }
    }
}

/* Before a Bind or Describe of a name that the unit has not parsed or closed. */
static void
supply_statement(struct sending *sending, const char *name, struct relay_statement *statement)
{
    uint64_t unit_no = sending->relay->unit_no;
    if (statement == NULL && name[0] == '\0') {
        add_close(sending, name, NULL);
    } else if (statement != NULL && !statement->known_there && statement->sent_in != unit_no) {
        add_close(sending, name, statement);
        buf_append(&sending->bytes, statement->message.data, statement->message.size);
        count_message(sending, true);
        statement->sent_in = unit_no;
    }
}

/* sql_part_fn */
static void
before_name_use_there(void *arg, const struct sql_part *part)
{
    struct sending *sending = arg;
    sending->deallocates |= part->own == SQL_OWN_PREPARED && part->undoes;
    add_placeholder(sending, named_by(sending->relay, part));
}

/* Placeholders go before the unit, so that a DEALLOCATE in the unit removes them. So does a
 * statement that is used behind a DEALLOCATE. */
static void
add_placeholders(struct sending *sending, struct slice unit)
{
    struct relay *relay = sending->relay;
    struct unit_walk walk;
    for (relay__walk_init(&walk, relay, unit); relay__walk_next(&walk);) {
        char type = walk.message.type;
        if (sending->deallocates && (type == 'B' || type == 'D') && walk.earlier != NULL &&
            walk.name[0] != '\0') {
            supply_statement(sending, walk.name, walk.earlier);
        }
        find_name_uses((struct part_expansion){.relay = relay,
                                               .each = before_name_use_there,
                                               .arg = sending},
                       text_to_search(&walk.message, walk.earlier));
        if (type == 'P') {
            add_placeholder(sending, relay__find_statement(relay, walk.name));
        }
    }
    relay__walk_deinit(&walk);
}

/* sql_part_fn. A primary of 0.6.0 refuses a Parse in a failed block, and would then skip the
 * ROLLBACK before the EXECUTE. It may have the statement, unless it has got a placeholder. */
static void
before_execute_there(void *arg, const struct sql_part *part)
{
    struct sending *sending = arg;
    struct relay *relay = sending->relay;
    if (part->executed == NULL) {
        return;
    }
    struct relay_statement *statement = relay__walk_earlier(sending->walk, part->executed);
    bool is_refused = relay->primary_release == RELEASE_FIRST &&
                      relay->txn_status == SQL_TXN_FAILED && sending->walk->message.type == 'Q';
    if (!is_refused || (statement != NULL && statement->sent_in == SENT_AS_PLACEHOLDER)) {
        supply_statement(sending, part->executed, statement);
    }
}

static void
add_records(struct relay *relay, struct sending *sending, struct slice unit, bool is_cancelled)
{
    if (relay__write_block_check(relay, &sending->bytes)) {
        count_message(sending, true);
    }
    if (relay__write_leave(relay, unit, &sending->bytes)) {
        count_message(sending, true);
    }
    if (relay__write_name(relay, &sending->bytes)) {
        count_message(sending, true);
    }
    if (relay__write_trace(relay, &sending->bytes)) {
        count_message(sending, true);
    }
    if (relay__write_parts(relay, unit, &sending->bytes)) {
        count_message(sending, true);
    }
    if (relay__write_second_run(relay, &sending->bytes)) {
        count_message(sending, true);
    }
    if (is_cancelled) {
        relay__write_record(&sending->bytes, slice_make(&(uint8_t){RECORD_CANCEL}, 1));
        count_message(sending, true);
    }
    if (relay__write_series(relay, &sending->bytes)) {
        count_message(sending, true);
    }
    if (relay__write_channels(relay, &sending->bytes)) {
        count_message(sending, true);
    }
}

void
relay__send_unit(struct relay *relay, struct slice unit, bool is_cancelled)
{
    struct unit_walk walk;
    struct sending sending = {relay, &walk, .bytes = BUF_EMPTY};
    const uint8_t *unsent = unit.data;
    relay->unit_no++;
    buf_clear(&relay->sent_own);
    buf_clear(&relay->signatures);
    buf_clear(&relay->prepared);
    buf_clear(&relay->routine_effects);
    buf_clear(&relay->literals);
    relay->signatures_noted = 0;
    add_records(relay, &sending, unit, is_cancelled);
    add_placeholders(&sending, unit);
    add_listings(&sending);
    for (relay__walk_init(&walk, relay, unit); relay__walk_next(&walk);) {
        char type = walk.message.type;
        if (type == 'P' || walk.earlier == NULL || walk.earlier->may_use_names) {
            find_name_uses((struct part_expansion){relay, &walk, .each = before_execute_there,
                                                   .arg = &sending},
                           type == 'Q' ? relay__text_in(&walk.message) : walk.text);
        }
        if ((type == 'B' || type == 'D') && walk.name != NULL && !walk.is_changed) {
            supply_statement(&sending, walk.name, walk.earlier);
        }
        const char *text = type == 'Q'   ? relay__text_in(&walk.message)
                           : type == 'B' ? walk.text
                                         : NULL;
        if (relay__write_unlock(relay, text, &sending.bytes)) {
            count_message(&sending, true);
        }
        if (type == 'Q' && relay__write_rest_start(relay, &sending.bytes)) {
            count_message(&sending, true);
        }
        if (sending.bytes.size > 0) {
            relay_send(relay, slice_make(unsent, (size_t)(walk.whole.data - unsent)));
            relay_send(relay, buf_slice(&sending.bytes));
            buf_clear(&sending.bytes);
            unsent = walk.whole.data;
        }
        count_message(&sending, false);
    }
    relay_send(relay, slice_make(unsent, (size_t)(unit.data + unit.size - unsent)));
    relay__walk_deinit(&walk);
    buf_deinit(&sending.bytes);
}
