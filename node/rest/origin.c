/* origin.c: requests that a foreign web page may have made.
 *
 * Rules may trust this machine, and a browser may hold credentials, so a foreign page must not
 * be able to make a call that needs a login. The console, which this node serves, must.
 * - Cross-site requests: a body must say application/json, which browsers do not send to
 *   strangers unasked, and Origin and Sec-Fetch-Site must name this very origin. A lenient call
 *   needs that content type only from a browser.
 * - DNS rebinding makes a foreign page the same origin. With TLS the browser refuses the
 *   certificate. Without TLS the Host must be a name that no stranger controls.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/rest/rest_internal.h"

#include <stdio.h>

#define HOST_BYTES_MAX 300

static const char *
header(struct MHD_Connection *connection, const char *name)
{
    return MHD_lookup_connection_value(connection, MHD_HEADER_KIND, name);
}

/* The name in "NAME[:PORT]" or "[ADDRESS][:PORT]". False: the text is malformed. */
static bool
read_host(const char *host, char name_out[HOST_BYTES_MAX])
{
    bool has_brackets = host[0] == '[';
    const char *name = host + has_brackets,
               *end = name + strcspn(name, has_brackets ? "]" : ":");
    const char *rest = end + (*end == ']');
    return snprintf(name_out, HOST_BYTES_MAX, "%.*s", (int)(end - name), name) <
               HOST_BYTES_MAX &&
           (*rest == '\0' || *rest == ':');
}

static bool
is_member_host(const struct services *services, const char *name)
{
    struct cluster_state state;
    bool is = false;
    cluster_state(services->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        is = is ||
             (state.members[i].self && strcasecmp(state.members[i].member.host, name) == 0);
    }
    return is;
}

static bool
is_own_host(const struct services *services, const char *host)
{
    char name[HOST_BYTES_MAX];
    struct address address;
    return host != NULL && read_host(host, name) &&
           (address_parse(name, &address) || strcasecmp(name, "localhost") == 0 ||
            strcasecmp(name, services->settings.server_listen_host) == 0 ||
            strcasecmp(name, services->settings.metrics_listen_host) == 0 ||
            is_member_host(services, name));
}

/* An Origin is "SCHEME://" and the Host. Behind a proxy that ends TLS the scheme is https. */
static bool
is_same_origin(const struct services *services, const char *origin, const char *host)
{
    const char *rest = strncmp(origin, "https://", 8) == 0 ? origin + 8
                       : strncmp(origin, "http://", 7) == 0 && !services->settings.tls_enabled
                           ? origin + 7
                           : NULL;
    return rest != NULL && host != NULL && strcasecmp(rest, host) == 0;
}

/* Old browsers send a form without Origin, but a form cannot change the User-Agent. A script in
 * a page can change it, but its POST always has an Origin. */
static bool
may_be_browser(struct MHD_Connection *connection)
{
    const char *agent = header(connection, "User-Agent");
    return header(connection, "Origin") != NULL || header(connection, "Referer") != NULL ||
           header(connection, "Sec-Fetch-Site") != NULL ||
           (agent != NULL && strncmp(agent, "Mozilla/", 8) == 0);
}

const char *
rest__foreign_page_hint(const struct services *services, struct MHD_Connection *connection,
                        const struct rest_route *route)
{
    bool has_body = rest__has_body(route);
    bool needs_type = has_body && (!rest__is_lenient(route) || may_be_browser(connection));
    const struct settings *settings = &services->settings;
    const char *type = header(connection, "Content-Type"), *host = header(connection, "Host");
    const char *origin = header(connection, "Origin");
    const char *site = header(connection, "Sec-Fetch-Site");
    if (needs_type && (type == NULL || strncasecmp(type, "application/json", 16) != 0)) {
        return "Send Content-Type: application/json.";
    }
    if ((origin != NULL && !is_same_origin(services, origin, host)) ||
        (site != NULL && strcmp(site, "same-origin") != 0 && strcmp(site, "none") != 0)) {
        return "Send no Origin. Of all web pages only the node's own console may call it.";
    }
    /* A browser sends an Origin with every body. Other programs may use any name. */
    bool checks_host =
        !settings->tls_enabled &&
        (origin != NULL || !has_body || settings_is_loopback(settings->server_listen_host));
    return checks_host && !is_own_host(services, host)
               ? "Call the node by its address, as localhost, or by its host name in the "
                 "cluster."
               : NULL;
}
