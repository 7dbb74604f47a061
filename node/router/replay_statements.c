/* replay_statements.c: see replay_statements.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/router/replay_statements.h"
#include "node/router/replay_internal.h"

#define CHANGE_HEAD_BYTES 32U /* what write_change() adds to the slices, at most */

/* A handover passes these values to another release. */
enum change_kind {
    CHANGE_PARSED = 'P',      /* a statement of Parse, with its whole message as the body */
    CHANGE_PREPARED = 'Q',    /* the body is the text of the PREPARE */
    CHANGE_DEALLOCATED = 'D', /* replay_statements__note_deallocate() */
};

/* After read_change(), the name and the body have a zero byte behind them. */
struct change {
    enum change_kind kind;
    uint64_t made_no;
    struct slice name, body, signature;
};

static void
write_text(struct buf *out, struct slice text)
{
    buf_bytes(out, text);
    buf_u8(out, 0);
}

static void
write_change(struct buf *out, const struct change *change)
{
    buf_u8(out, (uint8_t)change->kind);
    buf_u64(out, change->made_no);
    write_text(out, change->name);
    write_text(out, change->body);
    buf_bytes(out, change->signature);
}

static struct slice
read_text(struct reader *in)
{
    const struct slice text = read_bytes(in);
    UNUSED(read_u8(in));
    return text;
}

static bool
read_change(struct reader *in, struct change *change_out)
{
    change_out->kind = (enum change_kind)read_u8(in);
    change_out->made_no = read_u64(in);
    change_out->name = read_text(in);
    change_out->body = read_text(in);
    change_out->signature = read_bytes(in);
    return !in->failed;
}

static struct reader
changes_from(const struct statement_record *record, size_t at)
{
    struct reader in = reader_make(buf_slice(&record->changes));
    UNUSED(read_slice(&in, at));
    return in;
}

static struct change
change_of(const struct relay_statement *statement)
{
    return (struct change){CHANGE_PARSED, statement->made_no, slice_from_text(statement->name),
                           buf_slice(&statement->message), buf_slice(&statement->signature)};
}

/* The named statement behind `statement`, or the first for NULL, whose number is above
 * `count`. */
static struct relay_statement *
next_made(const struct relay *relay, const struct relay_statement *statement, uint64_t count)
{
    for (struct named *named =
             names_next(&relay->statements, statement == NULL ? NULL : &statement->named);
         named != NULL; named = names_next(&relay->statements, named)) {
        struct relay_statement *next = CONTAINER_OF(named, struct relay_statement, named);
        if (next->made_no > count && next->name[0] != '\0') {
            return next;
        }
    }
    return NULL;
}

/* ---- the record ---- */

void
replay_statements__mark_answered(struct client *client)
{
    struct statement_record *record = &client->replay->statements;
    record->answered = (struct statement_mark){
        client->relay == NULL ? 0 : client->relay->made_count, record->changes.size};
}

void
replay_statements__begin(struct client *client)
{
    struct statement_record *record = &client->replay->statements;
    buf_clear(&record->changes);
    replay_statements__mark_answered(client);
    record->start_count = record->answered.made_count;
}

/* Of a replay only the PREPAREs are needed, which its failure takes back. */
static void
note_change(struct client *client, const struct change *change)
{
    if (client->replay == NULL || client->replay->statements.is_restoring) {
        return;
    }
    struct buf *changes = &client->replay->statements.changes;
    const size_t size =
        CHANGE_HEAD_BYTES + change->name.size + change->body.size + change->signature.size;
    if (replay_is_recording(client) ? replay__make_room(client, changes, size)
                                    : replay_runs(client) && change->kind == CHANGE_PREPARED) {
        write_change(changes, change);
    }
}

void
replay_statements__note_drop(struct client *client, const struct relay_statement *statement)
{
    const struct change change = change_of(statement);
    note_change(client, &change);
}

void
replay_statements__note_prepare(struct client *client, const struct sql_part *part)
{
    note_change(client,
                &(struct change){CHANGE_PREPARED, .name = part->name, .body = part->text});
}

void
replay_statements__note_deallocate(struct client *client, struct slice name)
{
    note_change(client, &(struct change){CHANGE_DEALLOCATED, .name = name});
}

/* Empty: any name. */
static bool
may_be_of_prepare(struct sql_session *session, struct slice name)
{
    struct buf chars = BUF_EMPTY, signature = BUF_EMPTY;
    struct slice text;
    buf_append(&chars, name.data, name.size);
    buf_u8(&chars, 0);
    const bool may_be =
        name.size == 0 ||
        sql_prepared_as_parse(session, (const char *)chars.data, &text, &signature);
    buf_deinit(&chars);
    buf_deinit(&signature);
    return may_be;
}

struct search {
    struct sql_session *session;
    bool has_found;
};

/* sql_part_fn */
static void
search_part(void *arg, const struct sql_part *part)
{
    struct search *search = arg;
    search->has_found |=
        part->own == SQL_OWN_PREPARED && may_be_of_prepare(search->session, part->name);
}

bool
replay_statements__may_record_failed(struct client *client, struct slice unit)
{
    struct search search = {.session = client->session};
    struct unit_walk walk;
    relay__note_unnamed(client);
    for (relay__walk_init(&walk, relay_of(client), unit); relay__walk_next(&walk);) {
        const char type = walk.message.type;
        const char *chars = type == 'B'   ? walk.text
                            : type == 'Q' ? relay__text_in(&walk.message)
                                          : NULL;
        if (type == 'C' && walk.name != NULL && walk.name[0] != '\0') {
            search.has_found |= may_be_of_prepare(client->session, slice_from_text(walk.name));
        } else if (chars != NULL && relay__may_use_names(chars)) {
            struct sql_text text = {.session = client->session, .chars = chars};
            waiter_set_current(NULL); /* a cancel must not hide a statement */
            sql_text_each_part(&text, search_part, &search);
            waiter_set_current(&client->waiter);
            sql_text_deinit(&text);
        }
    }
    relay__walk_deinit(&walk);
    return !search.has_found;
}

void
replay_statements__describe(const struct client *client, struct buf *out)
{
    const struct statement_record *record = &client->replay->statements;
    buf_u64(out, record->start_count);
    buf_bytes(out, buf_slice(&record->changes));
    for (const struct relay_statement *made = NULL;
         client->relay != NULL &&
         (made = next_made(client->relay, made, record->start_count)) != NULL;) {
        wire_cstring(out, made->name);
    }
    wire_cstring(out, "");
}

/* The router has numbered its statements anew, so all numbers are set again: 1 for a statement
 * that the block has found, and 2 for one that it has made. */
void
replay_statements__resume(struct client *client, struct reader *in)
{
    struct statement_record *record = &client->replay->statements;
    struct relay *relay = relay_of(client);
    const uint64_t start_count = read_u64(in);
    struct change change;
    for (struct reader changes = reader_make(read_bytes(in)); read_change(&changes, &change);) {
        change.made_no = change.made_no > start_count ? 2 : 1;
        write_change(&record->changes, &change);
    }
    for (struct relay_statement *one = NULL; (one = next_made(relay, one, 0)) != NULL;) {
        one->made_no = 1;
    }
    for (const char *name; (name = read_cstring(in)) != NULL && name[0] != '\0';) {
        struct relay_statement *made = relay__find_statement(relay, name);
        if (made != NULL) {
            made->made_no = 2;
        }
    }
    record->start_count = 1;
    relay->made_count = 2;
}

/* ---- a replay ---- */

/* False: the messages use an unnamed statement from before them, and then replace it. After
 * an error, only a Parse in the same unit is sure to have run. */
static bool
keeps_unnamed(struct slice messages, bool has_failed)
{
    struct unit_reader reader = {messages};
    struct wire_message message;
    struct slice whole;
    bool uses_earlier = false, is_replaced = false;
    while (relay__next_message(&reader, &message, &whole)) {
        is_replaced = is_replaced && !(has_failed && message.type == 'S');
        bool is_query = message.type == 'Q' || message.type == 'F';
        const char *name = is_query ? "" : relay__statement_named(&message);
        if (name == NULL || name[0] != '\0') {
            continue;
        }
        if (message.type == 'B' || message.type == 'D') {
            uses_earlier |= !is_replaced;
        } else if (uses_earlier) {
            return false;
        } else {
            is_replaced = true;
        }
    }
    return true;
}

/* The unit at hand runs anew without a trace, so its DEALLOCATE needs its statement. */
bool
replay_statements__may_rewind(struct client *client)
{
    const struct replay *replay = client->replay;
    struct change change;
    for (struct reader in =
             changes_from(&replay->statements, replay->statements.answered.changes_bytes);
         read_change(&in, &change);) {
        if (change.kind == CHANGE_DEALLOCATED) {
            return false;
        }
    }
    return keeps_unnamed(buf_slice(&replay->messages), replay->has_failed);
}

/* Closes the statements that were made behind the mark. */
static void
close_made(struct client *client, struct statement_mark mark)
{
    struct relay *relay = relay_of(client);
    struct relay_statement *next = next_made(relay, NULL, mark.made_count);
    for (struct relay_statement *made; (made = next) != NULL;) {
        next = next_made(relay, made, mark.made_count);
        relay__close_statement(relay, made->name);
    }
    struct change change;
    for (struct reader in = changes_from(&client->replay->statements, mark.changes_bytes);
         read_change(&in, &change);) {
        if (change.kind == CHANGE_PREPARED) {
            relay__close_statement(relay, (const char *)change.name.data);
        }
    }
}

/* Both sessions get it as a statement of the client that has run here. */
static void
run_here(struct client *client, const char *text)
{
    sql_repeat_prepare(client->session, ""); /* its tables may be gone with the block */
    if (relay__run_quietly(client, text)) {
        relay__note_statement(client, text, false);
        relay_block_ended(client, false);
    }
    sql_repeat_prepare(client->session, NULL);
}

static void
apply(struct client *client, const struct change *change)
{
    if (change->name.size == 0) {
        run_here(client, "DEALLOCATE ALL");
        return;
    }
    relay__close_statement(client->relay, (const char *)change->name.data);
    if (change->kind == CHANGE_PARSED) {
        relay__put_statement(client->relay, change->body, change->signature)->made_no =
            change->made_no;
    } else if (change->kind == CHANGE_PREPARED) {
        run_here(client, (const char *)change->body.data);
    }
}

static void
rewind_to(struct client *client, struct statement_mark mark)
{
    struct statement_record *record = &client->replay->statements;
    struct change change;
    record->is_restoring = true;
    close_made(client, mark);
    for (struct reader in = changes_from(record, mark.changes_bytes);
         read_change(&in, &change);) {
        if (change.kind == CHANGE_PARSED && change.made_no <= mark.made_count) {
            apply(client, &change);
        }
    }
    record->changes.size = mark.changes_bytes;
    record->is_restoring = false;
}

void
replay_statements__rewind_unit(struct client *client)
{
    rewind_to(client, client->replay->statements.answered);
}

/* A replay that differs may drop any statement of Parse, so `told` has them all. They come
 * last, behind a DEALLOCATE ALL. */
void
replay_statements__rewind_block(struct client *client)
{
    struct statement_record *record = &client->replay->statements;
    struct change change;
    replay_statements__rewind_unit(client);
    for (struct reader in = changes_from(record, 0); read_change(&in, &change);) {
        if (change.kind != CHANGE_PARSED) {
            write_change(&record->told, &change);
        }
    }
    for (const struct relay_statement *one = NULL;
         (one = next_made(client->relay, one, 0)) != NULL;) {
        change = change_of(one);
        write_change(&record->told, &change);
    }
    rewind_to(client, (struct statement_mark){.made_count = record->start_count});
}

void
replay_statements__restore(struct client *client)
{
    struct statement_record *record = &client->replay->statements;
    struct change change;
    record->is_restoring = true;
    close_made(client, (struct statement_mark){0});
    for (struct reader in = reader_make(buf_slice(&record->told)); read_change(&in, &change);) {
        apply(client, &change);
    }
    record->is_restoring = false;
}

/* A Query would drop the unnamed statement. The trace gives the block its real modes. */
void
replay_statements__write_begin(struct buf *unit_out, struct buf *answers_out)
{
    static const char name[] = "rustydb.begin";
    size_t start = wire_begin(unit_out, 'P');
    wire_cstring(unit_out, name);
    wire_cstring(unit_out, "BEGIN READ WRITE");
    buf_be16(unit_out, 0);
    wire_end(unit_out, start);
    start = wire_begin(unit_out, 'B');
    wire_cstring(unit_out, "");
    wire_cstring(unit_out, name);
    buf_append(unit_out, (const uint8_t[6]){0}, 6); /* no formats, no parameters */
    wire_end(unit_out, start);
    start = wire_begin(unit_out, 'E');
    wire_cstring(unit_out, "");
    buf_be32(unit_out, 0);
    wire_end(unit_out, start);
    relay__write_close(unit_out, name, NULL);
    wire_empty(unit_out, 'S');
    wire_empty(answers_out, '1');
    wire_empty(answers_out, '2');
    wire_complete(answers_out, "BEGIN");
    wire_empty(answers_out, '3');
    wire_ready(answers_out, SQL_TXN_BLOCK);
}
