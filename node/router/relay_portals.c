/* relay_portals.c: portals that were bound here follow their unit to the primary.
 *
 * The router keeps the Parse and the Bind of each portal that has not been executed, and
 * repeats them there before the rest of the unit. A portal that has begun to run cannot follow,
 * because another node might not give the rest of the same rows. If a setting such as
 * search_path has changed since the Bind, it has its former value there during the new Bind.
 * A portal does not follow after a change of the role, because it would get that role's rights.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "node/router/relay_internal.h"

struct bound_portal {
    struct named named;
    struct buf messages; /* Close and Parse of the unnamed statement, and a Bind; or a Bind */
    uint64_t meaning_changes; /* sql_meaning_changes() at the Bind */
    uint64_t role_changes;    /* sql_role_changes() at the Bind */
    struct buf settings;      /* sql_meaning_statement() at the Bind */
    char name[];
};

static void
forget_portal(struct relay *relay, struct named *named)
{
    struct bound_portal *portal = CONTAINER_OF(named, struct bound_portal, named);
    names_remove(&relay->portals, named);
    buf_deinit(&portal->messages);
    buf_deinit(&portal->settings);
    memory_free(portal);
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
    if (message->type != 'B') {
        return;
    }
    size_t name_size = strlen(name) + 1;
    struct bound_portal *portal = memory_zalloc_anyway(sizeof(*portal) + name_size);
    portal->named.name = memcpy(portal->name, name, name_size);
    portal->meaning_changes = sql_meaning_changes(relay->client->session);
    portal->role_changes = sql_role_changes(relay->client->session);
    sql_meaning_statement(relay->client->session, &portal->settings);
    names_add(&relay->portals, &portal->named);
    const struct relay_statement *statement =
        relay__find_statement(relay, relay__statement_named(message));
    if (statement == NULL) { /* PREPARE has made it, which both sessions have run */
        buf_append(&portal->messages, message->body.data - 5, message->body.size + 5);
        return;
    }
    const struct buf *parse = &statement->message;
    relay__write_close(&portal->messages, "", &statement->signature);
    copy_unnamed(&portal->messages, 'P', slice_make(parse->data + 5, parse->size - 5), 0);
    copy_unnamed(&portal->messages, 'B', message->body, name_size);
}

/* The messages that run a statement without parameters in the router's own portal. */
static void
write_run(struct buf *out, const char *text)
{
    static const uint8_t zeros[7] = {0};
    size_t start = wire_begin(out, 'P');
    wire_cstring(out, "");
    wire_cstring(out, text);
    buf_append(out, zeros, 2); /* no types */
    wire_end(out, start);
    start = wire_begin(out, 'B');
    wire_cstring(out, RELAY_OWN_PORTAL);
    buf_append(out, zeros, 7); /* the unnamed statement, without formats and values */
    wire_end(out, start);
    start = wire_begin(out, 'E');
    wire_cstring(out, RELAY_OWN_PORTAL);
    buf_be32(out, 0);
    wire_end(out, start);
    start = wire_begin(out, 'C');
    buf_u8(out, 'P');
    wire_cstring(out, RELAY_OWN_PORTAL);
    wire_end(out, start);
}

static void
add_rebind(struct relay *relay, const struct bound_portal *portal)
{
    const struct sql_session *session = relay->client->session;
    bool has_changed = portal->meaning_changes != sql_meaning_changes(session);
    if (has_changed) {
        write_run(&relay->rebinds, (const char *)portal->settings.data);
    }
    buf_append(&relay->rebinds, portal->messages.data, portal->messages.size);
    if (has_changed) {
        struct buf present = BUF_EMPTY;
        sql_meaning_statement(session, &present);
        write_run(&relay->rebinds, (const char *)present.data);
        buf_deinit(&present);
    }
}

void
relay__take_portals(struct relay *relay)
{
    for (struct named *named = NULL; (named = names_next(&relay->portals, named)) != NULL;) {
        const struct bound_portal *portal = CONTAINER_OF(named, struct bound_portal, named);
        /* SQL may have closed the portal, or fetched from it. */
        struct sql_prepared *unrun =
            sql_portal_hold_statement(relay->client->session, portal->name);
        if (unrun != NULL && portal->role_changes == sql_role_changes(relay->client->session)) {
            add_rebind(relay, portal);
        }
        sql_prepared_release(unrun);
    }
    relay__forget_portals(relay);
}
