/* replay_statements.c: see replay_statements.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/router/replay_statements.h"
#include "node/router/replay_internal.h"

#define CHANGE_HEAD_BYTES 32U /* what write_change() adds to the slices, at most */

/* A handover passes these values to another release. */
enum change_kind {
    CHANGE_PARSED = 'P',      /* a statement of Parse, with its whole message as the body */
    CHANGE_PREPARED = 'Q',    /* the body is the text of the PREPARE */
    CHANGE_DEALLOCATED = 'D', /* replay_statements__note_deallocate() */
    CHANGE_UNPREPARED = 'U',  /* the body is the PREPARE of a statement that is dropped */
    CHANGE_UNNAMED = 'N',     /* the body is the Parse that is replaced; empty: there is none */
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
    record->has_unnamed = false;
}

static bool
is_of_prepare(const struct change *change)
{
    return change->kind == CHANGE_PREPARED || change->kind == CHANGE_UNPREPARED;
}

/* The failure of a replay takes back its changes, but sets all statements of Parse anew. */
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
                                    : replay_runs(client) && is_of_prepare(change)) {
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

void
replay_statements__note_unprepare(struct client *client, struct slice name, struct slice text)
{
    note_change(client, &(struct change){CHANGE_UNPREPARED, .name = name, .body = text});
}

static bool
replaces_unnamed(const struct wire_message *message)
{
    const char *name =
        message->type == 'P' || message->type == 'C' ? relay__statement_named(message) : NULL;
    return message->type == 'Q' || message->type == 'F' || (name != NULL && name[0] == '\0');
}

/* Only a Bind or Describe can have needed the earlier statement, so a record that begins by
 * replacing it keeps none. */
void
replay_statements__note_message(struct client *client, const struct wire_message *message)
{
    struct statement_record *record = &client->replay->statements;
    if (record->has_unnamed || !replaces_unnamed(message)) {
        return;
    }
    record->has_unnamed = true;
    if (client->replay->messages.size == 0) {
        return;
    }
    const struct relay_statement *unnamed =
        client->relay == NULL ? NULL : relay__find_statement(client->relay, "");
    struct change change = {.body = buf_slice(&client->unnamed_parse),
                            .signature = slice_make("", 1)};
    if (change.body.size == 0 && unnamed != NULL) {
        change = change_of(unnamed);
    }
    change.kind = CHANGE_UNNAMED;
    note_change(client, &change);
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

static bool
has_replaced_unnamed(struct slice messages)
{
    struct wire_message message;
    struct slice whole;
    for (struct unit_reader reader = {messages};
         relay__next_message(&reader, &message, &whole);) {
        if (replaces_unnamed(&message)) {
            return true;
        }
    }
    return false;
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
    record->has_unnamed = has_replaced_unnamed(buf_slice(&client->replay->messages));
    relay->made_count = 2;
}

/* ---- a replay ---- */

/* Closes the statements of Parse whose numbers are above `count`. */
static void
close_made(struct client *client, uint64_t count)
{
    struct relay *relay = relay_of(client);
    struct relay_statement *next = next_made(relay, NULL, count);
    for (struct relay_statement *made; (made = next) != NULL;) {
        next = next_made(relay, made, count);
        relay__close_statement(relay, made->name);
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
take_back(struct client *client, struct change change, uint64_t made_count)
{
    if (change.kind == CHANGE_UNNAMED) {
        client->replay->statements.has_unnamed = false;
        relay__close_statement(client->relay, "");
        if (change.body.size > 0) {
            UNUSED(relay__put_statement(client->relay, change.body, change.signature));
        }
    } else if (is_of_prepare(&change)) {
        change.kind = change.kind == CHANGE_PREPARED ? CHANGE_DEALLOCATED : CHANGE_PREPARED;
        apply(client, &change);
    } else if (change.kind == CHANGE_PARSED && change.made_no <= made_count) {
        apply(client, &change);
    }
}

/* The newest change goes first, because a name may have been used several times. */
static void
rewind_to(struct client *client, struct statement_mark mark)
{
    struct statement_record *record = &client->replay->statements;
    struct buf stack = BUF_EMPTY;
    struct change change;
    record->is_restoring = true;
    close_made(client, mark.made_count);
    for (struct reader in = changes_from(record, mark.changes_bytes);
         read_change(&in, &change);) {
        buf_append(&stack, &change, sizeof(change));
    }
    while (stack.size > 0) {
        stack.size -= sizeof(change);
        memcpy(&change, stack.data + stack.size, sizeof(change));
        take_back(client, change, mark.made_count);
    }
    buf_deinit(&stack);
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
        if (change.kind == CHANGE_PREPARED || change.kind == CHANGE_DEALLOCATED) {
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
    rewind_to(client, (struct statement_mark){0});
    record->is_restoring = true;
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
