/* invite.c: the secrets of a join token, and the configuration that its holder gets.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/address.h"
#include "base/rng.h"
#include "node/config/override_file.h"
#include "node/config/seeds.h"
#include "node/operate/operate.h"
#include "node/services/services.h"

#include <inttypes.h>
#include <openssl/sha.h>
#include <stdio.h>

static void
to_hex(const uint8_t *bytes, char text_out[INVITATION_TEXT_SIZE])
{
    snprintf(text_out, INVITATION_TEXT_SIZE, "%016" PRIx64 "%016" PRIx64, get_be64(bytes),
             get_be64(bytes + 8));
}

void
invite_draw(char text_out[INVITATION_TEXT_SIZE])
{
    uint8_t bytes[INVITATION_TEXT_SIZE / 2];
    rng_system_bytes(bytes, sizeof(bytes));
    to_hex(bytes, text_out);
}

void
invite_digest(const char *secret, char digest_out[INVITATION_TEXT_SIZE])
{
    uint8_t digest[SHA256_DIGEST_LENGTH];
    SHA256((const uint8_t *)secret, strlen(secret), digest);
    to_hex(digest, digest_out);
}

/* ---- the configuration ---- */

static const char *
truth(bool value)
{
    return value ? "true" : "false";
}

/* What must be alike on all members, or the new one would be the way in. */
static void
print_protection(const struct settings *settings, struct arena *arena, struct buf *out)
{
    struct text_list rules = settings->auth_rules;
    buf_printf(out, "\n[storage]\npage_size = %" PRId64 "\n", settings->storage_page_size);
    if (settings->storage_encryption_enabled) {
        buf_append_text(
            out,
            "encryption_enabled = true\nencryption_key_file = \"conf/secrets/master.key\"\n");
    }
    if (settings->logging_audit_enabled) {
        buf_append_text(out, "\n[logging]\naudit_enabled = true\n");
    }
    if (settings->tls_enabled) {
        buf_printf(out, "\n[tls]\nenabled = true\nmin_version = %s\nrequire_client_cert = %s\n",
                   override_quote(settings->tls_min_version, arena),
                   truth(settings->tls_require_client_cert));
    }
    buf_printf(out, "\n[auth]\nfailure_delay_ms = %" PRId64 "\nrules = [",
               settings->auth_failure_delay_ms);
    for (unsigned i = 0; i < rules.count; i++) {
        buf_printf(out, "%s%s", i == 0 ? "" : ", ", override_quote(rules.texts[i], arena));
    }
    buf_append_text(out, "]\n");
}

/* A node that listens on all addresses is reached by the members, whatever its name stands for
 * on its own machine, and by the tools of that machine. A cluster on loopback stays there, and
 * an insecure one is not opened wider than its primary is. */
static const char *
listen_host_for(const struct settings *settings, const char *host)
{
    struct address address;
    const char *own = settings->server_listen_host;
    bool is_open =
        strcmp(own, "*") == 0 || strcmp(own, "0.0.0.0") == 0 || strcmp(own, "::") == 0;
    if (!is_open && (settings->server_insecure || settings_is_loopback(own))) {
        return host;
    }
    if (!address_resolve(host, &address)) {
        return strcmp(own, "::") == 0 ? "::" : "*";
    }
    return address_is_loopback(address) ? host : address_is_v4(address) ? "*" : "::";
}

const char *
invite_configuration(struct services *services, const struct settings *settings,
                     const struct member *member, const char *listen_host, struct arena *arena)
{
    struct cluster_state state;
    struct buf out = BUF_EMPTY;
    cluster_state(services->cluster, &state);
    listen_host = listen_host != NULL ? listen_host : listen_host_for(settings, member->host);
    buf_printf(&out,
               "# Written by rusty-db-cluster join; edit it freely.\n[instance]\nname = %s\n\n"
               "[server]\nlisten_host = %s\nlisten_port = %u\napi_port = %u\ninsecure = %s\n\n",
               override_quote(member->name, arena), override_quote(listen_host, arena),
               member->sql_port, member->api_port, truth(settings->server_insecure));
    buf_printf(&out,
               "[clustering]\ncluster_name = %s\nlisten_port = %u\nheartbeat_ms = %" PRId64
               "\nelection_timeout_ms = %" PRId64 "\n",
               override_quote(settings->clustering_cluster_name, arena), member->peer_port,
               settings->clustering_heartbeat_ms, settings->clustering_election_timeout_ms);
    seeds_print(&state, member->name, &out);
    if (services->secret.size > 0) {
        buf_append_text(&out, "secret_file = \"conf/secrets/cluster.secret\"\n");
    }
    print_protection(settings, arena, &out);
    const char *text = arena_strndup(arena, out.data, out.size);
    buf_deinit(&out);
    return text;
}
