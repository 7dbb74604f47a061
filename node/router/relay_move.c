/* relay_portals.c: portals that were bound here follow their unit to the primary.
 *
 * The router keeps the Parse and the Bind of each portal that has not been executed, and
 * repeats them there before the rest of the unit. A portal that has begun to run cannot follow,
 * because another node might not give the rest of the same rows. If a setting such as
 * search_path has changed since the Bind, it has its former value there during the new Bind.
 * A portal does not follow after a change of the role, because it would get that role's rights.
 * Nor does it after SET LOCAL, whose value ends with the transaction here.
 * The primary closes it again if the new Bind has another snapshot than the first one.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "node/router/relay_internal.h"

#define OWN_PORTAL "rustydb.router"

struct bound_portal {
    struct named named;       /* in relay->portals */
    struct list link;         /* in relay->rebinds, afterwards */
    struct buf messages;      /* Close and Parse of the unnamed statement, Bind, and Close */
    uint64_t meaning_changes; /* sql_meaning_changes() at the Bind */
    uint64_t role_changes;    /* sql_role_changes() at the Bind */
    struct buf settings;      /* sql_meaning_statement() at the Bind */
    char name[];
};

static void
portal_delete(struct bound_portal *portal)
{
    list_remove(&portal->link);
    buf_deinit(&portal->messages);
    buf_deinit(&portal->settings);
    memory_free(portal);
}

static void
forget_portal(struct relay *relay, struct named *named)
{
    names_remove(&relay->portals, named);
    portal_delete(CONTAINER_OF(named, struct bound_portal, named));
}

void
relay__forget_rebinds(struct relay *relay)
{
    LIST_EACH(link, &relay->rebinds)
    {
        portal_delete(LIST_ITEM(link, struct bound_portal, link));
    }
}

void
relay__forget_portals(struct relay *relay)
{
    struct named *next = names_next(&relay->portals, NULL);
    for (struct named *named; (named = next) != NULL;) {
        next = names_next(&relay->portals, named);
        forget_portal(relay, named);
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

bool
relay_spares_portal(struct client *client, const char *name, struct reader *rest)
{
    return client->router_repeats && reader_left(rest) == sizeof(uint64_t) &&
           read_be64(rest) == sql_portal_snapshot(client->session, name);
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
        forget_portal(relay, former);
    }
    struct buf messages = BUF_EMPTY;
    if (message->type != 'B' ||
        !write_statement(relay, relay__statement_named(message), &messages)) {
        return;
    }
    size_t name_size = strlen(name) + 1;
    struct bound_portal *portal = memory_zalloc_anyway(sizeof(*portal) + name_size);
    portal->named.name = memcpy(portal->name, name, name_size);
    portal->meaning_changes = sql_meaning_changes(relay->client->session);
    portal->role_changes = sql_role_changes(relay->client->session);
    sql_meaning_statement(relay->client->session, &portal->settings);
    names_add(&relay->portals, &portal->named);
    list_init(&portal->link);
    uint64_t snapshot = sql_portal_snapshot(relay->client->session, name);
    copy_unnamed(&messages, 'B', message->body, name_size);
    relay__write_portal_close(&messages, name, &snapshot);
    portal->messages = messages;
}

/* The messages that run a statement without parameters in the router's own portal. */
static void
write_run(struct buf *out, const char *text)
{
    static const uint8_t zeros[7] = {0};
    write_parse(out, slice_from_text(text));
    size_t start = wire_begin(out, 'B');
    wire_cstring(out, OWN_PORTAL);
    buf_append(out, zeros, 7); /* the unnamed statement, without formats and values */
    wire_end(out, start);
    start = wire_begin(out, 'E');
    wire_cstring(out, OWN_PORTAL);
    buf_be32(out, 0);
    wire_end(out, start);
    relay__write_portal_close(out, OWN_PORTAL, NULL);
}

/* Puts the settings of the Bind before the portal's messages, and the present ones behind. */
static void
enclose_in_settings(const struct sql_session *session, struct bound_portal *portal)
{
    struct buf messages = BUF_EMPTY, present = BUF_EMPTY;
    sql_meaning_statement(session, &present);
    write_run(&messages, (const char *)portal->settings.data);
    buf_append(&messages, portal->messages.data, portal->messages.size);
    write_run(&messages, (const char *)present.data);
    buf_deinit(&present);
    buf_deinit(&portal->messages);
    portal->messages = messages;
}

void
relay__take_portals(struct relay *relay)
{
    struct sql_session *session = relay->client->session;
    struct named *next = names_next(&relay->portals, NULL);
    for (struct named *named; (named = next) != NULL;) {
        struct bound_portal *portal = CONTAINER_OF(named, struct bound_portal, named);
        next = names_next(&relay->portals, named);
        /* SQL may have closed the portal, or fetched from it. */
        struct sql_prepared *unrun = sql_portal_hold_statement(session, portal->name);
        if (unrun != NULL && portal->role_changes == sql_role_changes(session) &&
            !sql_has_local_settings(session)) {
            /* A Bind without a snapshot plans nothing, and set_config() would take one. */
            if (portal->meaning_changes != sql_meaning_changes(session) &&
                sql_portal_snapshot(session, portal->name) != 0) {
                enclose_in_settings(session, portal);
            }
            names_remove(&relay->portals, named);
            list_push_back(&relay->rebinds, &portal->link);
        }
        sql_prepared_release(unrun);
    }
    relay__forget_portals(relay);
}

static void
note_rebind(struct relay *relay, const struct bound_portal *portal)
{
    struct unit_reader reader = {buf_slice(&portal->messages)};
    struct wire_message message;
    struct slice whole;
    const char *text = NULL;
    while (relay__next_message(&reader, &message, &whole)) {
        if (message.type == 'B' && strcmp(relay__portal_named(&message), portal->name) == 0) {
            relay__note_portal(relay->client, &message, text, false);
        }
        text = relay__text_in(&message);
    }
}

enum status
relay__rebind_portals(struct relay *relay, struct diag *diag)
{
    for (struct list *link = relay->rebinds.next; link != &relay->rebinds;) {
        struct bound_portal *portal = LIST_ITEM(link, struct bound_portal, link);
        bool failed = false;
        relay__note_own_query(relay, true);
        enum status status =
            relay__run_own_part(relay, buf_slice(&portal->messages), &failed, diag);
        if (status != STATUS_OK) {
            relay__forget_rebinds(relay); /* a Bind may be what has ended that server */
            return status;
        }
        if (failed) {
            portal_delete(portal);
            link = relay->rebinds.next; /* the earlier portals have gone with the transaction */
        } else {
            note_rebind(relay, portal);
            link = link->next;
        }
    }
    return STATUS_OK;
}
