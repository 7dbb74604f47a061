/* relay_portals.c: portals that were bound here follow their unit to the primary.
 *
 * The router keeps the Parse and the Bind of each portal that has not been executed, and
 * repeats them there before the rest of the unit. A portal that has begun to run cannot follow,
 * because another node might not give the rest of the same rows. Neither can one whose text and
 * parameters would mean something else by now.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "node/router/relay_internal.h"

struct bound_portal {
    struct named named;
    struct buf messages; /* Close and Parse of the unnamed statement, and a Bind; or a Bind */
    uint64_t meaning_changes; /* sql_meaning_changes() at the Bind */
    char name[];
};

static void
forget_portal(struct relay *relay, struct named *named)
{
    struct bound_portal *portal = CONTAINER_OF(named, struct bound_portal, named);
    names_remove(&relay->portals, named);
    buf_deinit(&portal->messages);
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

void
relay__take_portals(struct relay *relay)
{
    for (struct named *named = NULL; (named = names_next(&relay->portals, named)) != NULL;) {
        const struct bound_portal *portal = CONTAINER_OF(named, struct bound_portal, named);
        /* SQL may have closed the portal, or fetched from it. */
        struct sql_prepared *unrun =
            sql_portal_hold_statement(relay->client->session, portal->name);
        if (unrun != NULL &&
            portal->meaning_changes == sql_meaning_changes(relay->client->session)) {
            buf_append(&relay->rebinds, portal->messages.data, portal->messages.size);
        }
        sql_prepared_release(unrun);
    }
    relay__forget_portals(relay);
}
