/* relay_move.c: the implicit transaction of a unit that has begun here goes on at the primary.
 *
 * The transaction has only read. The router undoes its changes of settings here, and rebuilds
 * it there in steps, before the rest of the unit: first its start time and modes, then each
 * change of a setting and each portal, in the order in which the client made them.
 *
 * For a portal the router repeats the Parse and the Bind. The primary closes the portal again
 * if the new Bind has another snapshot than the first one. A portal that has begun to run
 * cannot follow, because another node might not give the rest of the same rows.
 *
 * A block that has only read moves in the same way when the primary changes. Its session tells
 * the router the one step that this takes, as rustydb.block.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/memory.h"
#include "base/release.h"
#include "node/router/relay_internal.h"
#include "sql/sql_move.h"
#include "sql/sql_trace.h"

enum step_kind { STEP_TRANSACTION, STEP_SETTING, STEP_PORTAL };

struct step {
    struct list link; /* in relay->steps; a portal is in relay->bound_portals before */
    enum step_kind kind;
    struct buf bytes; /* a record for sql_apply_record(), or the messages that bind a portal */

    /* of a portal */
    struct named named;     /* in relay->portals */
    size_t setting_changes; /* sql_setting_changes() at the Bind */
    char name[];
};

static struct step *
step_new(enum step_kind kind, const char *name)
{
    size_t name_size = strlen(name) + 1;
    struct step *step = memory_zalloc_anyway(sizeof(*step) + name_size);
    step->kind = kind;
    step->named.name = memcpy(step->name, name, name_size);
    list_init(&step->link);
    return step;
}

static void
step_delete(struct step *step)
{
    list_remove(&step->link);
    buf_deinit(&step->bytes);
    memory_free(step);
}

static void
forget_portal(struct relay *relay, struct step *portal)
{
    names_remove(&relay->portals, &portal->named);
    step_delete(portal);
}

void
relay__forget_portals(struct relay *relay)
{
    LIST_EACH(link, &relay->bound_portals)
    {
        forget_portal(relay, LIST_ITEM(link, struct step, link));
    }
}

/* A Parse of the unnamed statement, without types. */
static void
write_parse(struct buf *out, struct slice text)
{
    size_t start = wire_begin(out, 'P');
    wire_cstring(out, "");
    buf_append(out, text.data, text.size);
    buf_u8(out, 0);
    buf_be16(out, 0);
    wire_end(out, start);
}

/* Copies a message without the statement name, which begins `name_at` bytes into its body. */
static void
copy_unnamed(struct buf *out, char type, struct slice body, size_t name_at)
{
    size_t name_end = name_at + strlen((const char *)body.data + name_at);
    size_t start = wire_begin(out, type);
    buf_append(out, body.data, name_at);
    buf_append(out, body.data + name_end, body.size - name_end);
    wire_end(out, start);
}

void
relay__write_portal_close(struct buf *out, const char *name, const uint64_t *snapshot)
{
    size_t start = wire_begin(out, 'C');
    buf_u8(out, 'P');
    wire_cstring(out, name);
    if (snapshot != NULL) {
        buf_be64(out, *snapshot);
    }
    wire_end(out, start);
}

enum status
relay_close_portal(struct client *client, const char *name, struct reader *rest,
                   struct diag *diag)
{
    bool is_routers = client->router_repeats && reader_left(rest) >= sizeof(uint64_t);
    uint64_t snapshot = is_routers ? read_be64(rest) : 0;
    if (is_routers && reader_left(rest) > 0 && rest->next[0] == RECORD_CLAIM) {
        UNUSED(read_u8(rest));
        return relay__take_claim(client, rest, diag);
    }
    if (is_routers && reader_left(rest) > 0 && rest->next[0] == RECORD_BLOCK_CHECK) {
        return sql_txn_status(client->session) == SQL_TXN_BLOCK
                   ? STATUS_OK
                   : diag_fail(diag, STATUS_CONFLICT, SQLSTATE_NO_ACTIVE_SQL_TRANSACTION,
                               "the transaction block has not begun");
    }
    if (is_routers && reader_left(rest) > 0 && rest->next[0] == RECORD_IMAGE) {
        UNUSED(read_u8(rest));
        return sql_unpack(client->session, read_slice(rest, reader_left(rest)), diag);
    }
    if (is_routers && reader_left(rest) > 0) {
        struct slice record = read_slice(rest, reader_left(rest));
        return relay__take_carried(client, record)
                   ? STATUS_OK
                   : sql_apply_record(client->session, record, diag);
    }
    if (!is_routers || snapshot != sql_portal_snapshot(client->session, name)) {
        sql_portal_close(client->session, name);
    }
    return STATUS_OK;
}

void
relay__write_record(struct buf *out, struct slice record)
{
    size_t start = wire_begin(out, 'C');
    buf_u8(out, 'P');
    wire_cstring(out, "");
    buf_be64(out, 0);
    buf_append(out, record.data, record.size);
    wire_end(out, start);
}

void
relay__write_roles(struct relay *relay, struct buf *out)
{
    struct buf first = BUF_EMPTY, second = BUF_EMPTY;
    sql_describe_roles(relay->client->session, &first, &second);
    relay__write_record(out, buf_slice(&first));
    relay__write_record(out, buf_slice(&second));
    wire_empty(out, 'S');
    buf_deinit(&first);
    buf_deinit(&second);
}

/* The messages that make the unnamed statement a copy of what `name` stands for now. */
static bool
write_statement(struct relay *relay, const char *name, struct buf *out)
{
    const struct relay_statement *statement = relay__find_statement(relay, name);
    if (statement != NULL) {
        const struct buf *parse = &statement->message;
        relay__write_close(out, "", &statement->signature);
        copy_unnamed(out, 'P', slice_make(parse->data + 5, parse->size - 5), 0);
        return true;
    }
    struct slice text;
    struct buf signature = BUF_EMPTY;
    if (!sql_prepared_as_parse(relay->client->session, name, &text, &signature)) {
        return false;
    }
    relay__write_close(out, "", &signature);
    write_parse(out, text);
    buf_deinit(&signature);
    return true;
}

void
relay__note_portal_here(struct relay *relay, const struct wire_message *message)
{
    const char *name = relay__portal_named(message);
    if (name == NULL || message->type == 'D') {
        return;
    }
    struct named *former = names_find(&relay->portals, name);
    if (former != NULL) {
        forget_portal(relay, CONTAINER_OF(former, struct step, named));
    }
    struct buf messages = BUF_EMPTY;
    if (message->type != 'B' ||
        !write_statement(relay, relay__statement_named(message), &messages)) {
        return;
    }
    uint64_t snapshot = sql_portal_snapshot(relay->client->session, name);
    copy_unnamed(&messages, 'B', message->body, strlen(name) + 1);
    relay__write_portal_close(&messages, name, &snapshot);
    struct step *portal = step_new(STEP_PORTAL, name);
    portal->bytes = messages;
    portal->setting_changes = sql_setting_changes(relay->client->session);
    names_add(&relay->portals, &portal->named);
    list_push_front(&relay->bound_portals, &portal->link);
}

/* ---- leaving ---- */

/* Changes are undone from the newest one backwards, so each step goes before the others. */
static void
take_settings(struct relay *relay, size_t kept_count)
{
    while (sql_setting_changes(relay->client->session) > kept_count) {
        struct step *step = step_new(STEP_SETTING, "");
        sql_take_setting_change(relay->client->session, &step->bytes);
        list_push_front(&relay->steps, &step->link);
    }
}

static void
take_steps(struct relay *relay)
{
    struct sql_session *session = relay->client->session;
    LIST_EACH(link, &relay->bound_portals)
    {
        struct step *portal = LIST_ITEM(link, struct step, link);
        /* SQL may have closed the portal, or fetched from it. */
        struct sql_prepared *unrun = sql_portal_hold_statement(session, portal->name);
        if (unrun != NULL) {
            take_settings(relay, portal->setting_changes);
            names_remove(&relay->portals, &portal->named);
            list_remove(&portal->link);
            list_push_front(&relay->steps, &portal->link);
        }
        sql_prepared_release(unrun);
    }
    take_settings(relay, 0);
    struct step *first = step_new(STEP_TRANSACTION, "");
    list_push_front(&relay->steps, &first->link);
    if (!sql_describe_transaction(session, &first->bytes)) {
        step_delete(first);
    }
}

/* For the client the transaction goes on, so this commit is no part of its unit's trace. */
static void
commit_here(void *arg)
{
    struct client *client = arg;
    sql_sync(client->session, false, &client->sink, &client->result);
    relay_unit_ended(client, client->result.state == SQL_FAILED);
    relay_block_ended(client, client->result.state != SQL_FAILED);
    relay_pass_configured(client);
}

void
relay__leave_here(struct relay *relay)
{
    take_steps(relay);
    relay__suspend_notes(relay);
    sql_trace_aside(relay->client->session, commit_here, relay->client);
    relay__move_here(relay, HERE_ON_LEAVE);
}

static void
forget_steps(struct relay *relay, bool portals_only)
{
    LIST_EACH(link, &relay->steps)
    {
        struct step *step = LIST_ITEM(link, struct step, link);
        if (!portals_only || step->kind == STEP_PORTAL) {
            step_delete(step);
        }
    }
}

void
relay__end_move(struct relay *relay)
{
    relay->moves_block = false;
    forget_steps(relay, false);
    relay__forget_suspended_notes(relay);
}

/* ---- a block leaves a former primary ---- */

void
relay__tell_bytes(struct client *client, const char *name, struct slice bytes)
{
    size_t start = wire_begin(&client->out, 'S');
    wire_cstring(&client->out, name);
    for (size_t i = 0; i < bytes.size; i++) {
        buf_u8(&client->out, (uint8_t) "0123456789abcdef"[bytes.data[i] >> 4]);
        buf_u8(&client->out, (uint8_t) "0123456789abcdef"[bytes.data[i] & 15]);
    }
    buf_u8(&client->out, 0);
    wire_end(&client->out, start);
}

void
relay__hear_bytes(const char *value, struct buf *bytes_out)
{
    buf_clear(bytes_out);
    for (; value[0] != '\0' && value[1] != '\0'; value += 2) {
        buf_u8(bytes_out,
               (uint8_t)(hex_digit((uint8_t)value[0]) * 16 + hex_digit((uint8_t)value[1])));
    }
}

void
relay__tell_block(struct client *client)
{
    struct buf record = BUF_EMPTY;
    UNUSED(sql_describe_block(client->session, &record));
    if (!slice_equal(buf_slice(&record), buf_slice(&client->block_told))) {
        relay__tell_bytes(client, "rustydb.block", buf_slice(&record));
    }
    buf_deinit(&client->block_told);
    client->block_told = record;
}

struct block_modes
relay__modes_here(const struct client *client)
{
    return (struct block_modes){.after_loss = sql_modes_after_loss(client->session),
                                .chained = sql_block_modes(client->session)};
}

void
relay__leave_block(struct relay *relay)
{
    buf_clear(&relay->block);
    UNUSED(sql_describe_block(relay->client->session, &relay->block));
    relay->modes = relay__modes_here(relay->client);
    sql_leave_block(relay->client->session);
}

void
relay__release_block(struct client *client)
{
    if (!sql_block_may_move(client->session)) {
        return;
    }
    struct relay *relay = relay_of(client);
    if (!relay_is_up(relay)) {
        relay__await_image(relay);
    }
    relay_hang_up(relay); /* a link from an earlier term has no such block */
    relay__leave_block(relay);
    relay_block_ended(client, false);
    relay->txn_status = SQL_TXN_BLOCK;
    relay->idle_timeout_ns = sql_idle_in_transaction_timeout_ns(client->session);
}

bool
relay__take_block(struct relay *relay)
{
    if (relay->moves_block) {
        return true; /* the next primary has refused it, too */
    }
    if (relay->block.size == 0 || !sessions_may_move(relay->client->services)) {
        return false;
    }
    struct step *step = step_new(STEP_TRANSACTION, "");
    buf_append(&step->bytes, relay->block.data, relay->block.size);
    list_push_back(&relay->steps, &step->link);
    relay->moves_block = true;
    relay_block_ended(relay->client, false); /* this keeps what it has prepared */
    return true;
}

/* ---- arriving ---- */

/* `from`: the kinds of steps before it are left out, as portals always are. */
static enum status
resume_here(struct relay *relay, enum step_kind from, struct diag *diag)
{
    LIST_EACH(link, &relay->steps)
    {
        const struct step *step = LIST_ITEM(link, struct step, link);
        if (step->kind >= from && step->kind != STEP_PORTAL) {
            TRY(sql_apply_record(relay->client->session, buf_slice(&step->bytes), diag));
        }
    }
    relay__resume_notes(relay, false);
    return STATUS_OK;
}

enum status
relay__resume_here(struct relay *relay, struct diag *diag)
{
    return resume_here(relay, STEP_TRANSACTION, diag);
}

static void
note_rebind(struct relay *relay, const struct step *portal)
{
    struct unit_reader reader = {buf_slice(&portal->bytes)};
    struct wire_message message;
    struct slice whole;
    const char *text = NULL;
    while (relay__next_message(&reader, &message, &whole)) {
        if (message.type == 'B') {
            relay__note_portal(relay->client, &message, text, false);
        }
        text = relay__text_in(&message);
    }
}

/* The step that has the message with that number, from 0. */
static struct step *
step_of_message(struct relay *relay, unsigned number)
{
    for (struct list *link = relay->steps.next;; link = link->next) {
        ASSERT(link != &relay->steps);
        struct step *step = LIST_ITEM(link, struct step, link);
        unsigned count =
            step->kind == STEP_PORTAL ? relay__answers_due(buf_slice(&step->bytes)) : 1;
        if (number < count) {
            return step;
        }
        number -= count;
    }
}

/* STATUS_INVALID: the primary has refused *refused_out, and its transaction is gone. */
static enum status
send_steps(struct relay *relay, struct step **refused_out, struct diag *diag)
{
    struct buf messages = BUF_EMPTY;
    unsigned succeeded = 0;
    LIST_EACH(link, &relay->steps)
    {
        const struct step *step = LIST_ITEM(link, struct step, link);
        if (step->kind == STEP_PORTAL) {
            relay__note_own_query(relay, true);
            buf_append(&messages, step->bytes.data, step->bytes.size);
        } else {
            relay__write_record(&messages, buf_slice(&step->bytes));
        }
    }
    enum status status = relay__run_own_part(relay, buf_slice(&messages), &succeeded, diag);
    buf_deinit(&messages);
    *refused_out = status == STATUS_INVALID ? step_of_message(relay, succeeded) : NULL;
    return status;
}

/* A primary of 0.6.0 takes no records. The settings are committed here, and reach that primary
 * like those of any earlier transaction. */
static enum status
resume_at_first_release(struct relay *relay, struct diag *diag)
{
    TRY(resume_here(relay, STEP_SETTING, diag));
    commit_here(relay->client);
    relay__end_move(relay);
    return relay_ready_link(relay, relay->patience_end_ns, diag);
}

enum status
relay__resume_there(struct relay *relay, struct diag *diag)
{
    if (relay->primary_release != RELEASE_FIRST && relay__keep_suspended_prepares(relay)) {
        TRY(relay_ready_link(relay, relay->patience_end_ns, diag));
    }
    if (relay->primary_release == RELEASE_FIRST &&
        !(list_empty(&relay->steps) && list_empty(&relay->suspended_notes))) {
        return resume_at_first_release(relay, diag);
    }
    while (!list_empty(&relay->steps)) {
        struct step *refused = NULL;
        enum status status = send_steps(relay, &refused, diag);
        if (status == STATUS_OK) {
            break;
        }
        if (refused == NULL || refused->kind != STEP_PORTAL) {
            forget_steps(relay, true); /* a Bind may be what has ended that server */
            return status;
        }
        diag_clear(diag);
        step_delete(refused);
    }
    LIST_EACH(link, &relay->steps)
    {
        const struct step *step = LIST_ITEM(link, struct step, link);
        if (step->kind == STEP_PORTAL) {
            note_rebind(relay, step);
        }
    }
    if (relay->moves_block) {
        relay->txn_status = SQL_TXN_BLOCK;
        relay->gtid[0] = '\0';
    }
    return STATUS_OK;
}
