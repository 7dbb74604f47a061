/* join.c: rusty-db-cluster add-node and replace make a join token; join turns it into a home.
 *
 * A token is JSON in base64: the node's name, a secret, where the members are, and with TLS the
 * node's certificate and key. The key is encrypted, and the primary tells its passphrase once,
 * in exchange for the secret. So a token that is used or has expired is worth nothing.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/arena.h"
#include "base/owner.h"
#include "base/rng.h"
#include "base/tls.h"
#include "cli/authority.h"
#include "cli/http.h"
#include "cli/interrupt.h"
#include "cli/local.h"
#include "cli/members.h"

#include <limits.h>
#include <openssl/evp.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#define TOKEN_PREFIX "rustydb1."
#define TOKEN_BYTES_MAX 65536
#define LIST_BYTES_MAX (TOKEN_BYTES_MAX / 2 - 8192) /* of a revocation list in a token */
#define MASTER_KEY_BYTES 32

/* ---- tokens ---- */

/* Takes `content`. */
static json_t *
token_encode(json_t *content)
{
    char *text = json_dumps(content, JSON_COMPACT);
    uint8_t encoded[TOKEN_BYTES_MAX] = "";
    if (text != NULL && strlen(text) < TOKEN_BYTES_MAX / 2) {
        EVP_EncodeBlock(encoded, (const uint8_t *)text, (int)strlen(text));
    }
    free(text);
    json_decref(content);
    return json_sprintf(TOKEN_PREFIX "%s", (const char *)encoded);
}

/* NULL: it is no token. "-" is read from standard input, where `ps` does not show it. */
static json_t *
token_decode(const char *token)
{
    char line[TOKEN_BYTES_MAX], text[TOKEN_BYTES_MAX] = "";
    size_t prefix = strlen(TOKEN_PREFIX);
    if (token == NULL) {
        return NULL;
    }
    if (strcmp(token, "-") == 0 && fgets(line, sizeof(line), stdin) != NULL) {
        token = line;
    }
    bool is_sound = strlen(token) < sizeof(text) && strncmp(token, TOKEN_PREFIX, prefix) == 0 &&
                    EVP_DecodeBlock((uint8_t *)text, (const uint8_t *)token + prefix,
                                    (int)strlen(token + prefix)) > 0;
    return is_sound ? json_loads(text, 0, NULL) : NULL;
}

/* The authority's revocation list, so that `join` does not call the thief of a node's key.
 * NULL: there is none. */
static json_t *
list_for_token(const char *authority_dir)
{
    char path[PATH_MAX];
    snprintf(path, sizeof(path), "%s/" TLS_CRL_NAME, authority_dir);
    char *text = verb_read_text(path);
    json_t *list = text != NULL && strlen(text) <= LIST_BYTES_MAX ? json_string(text) : NULL;
    if (text != NULL && list == NULL) {
        fprintf(stderr, "\"%s\" does not fit into the token, so `join` will not heed it\n",
                path);
    }
    free(text);
    return list;
}

/* Puts the token in the place of the answer's invitation. False: no certificate could be
 * made. */
static bool
make_token(json_t *answer, const char *authority_dir)
{
    const json_t *invitation = json_object_get(answer, "invitation");
    struct authority authority = {
        .dir = authority_dir,
        .cluster_name = verb_text(invitation, "cluster_name"),
        .cluster_id = (uint32_t)json_integer_value(json_object_get(invitation, "cluster_id")),
        .days = CERTIFICATE_DAYS};
    bool has_tls = json_is_true(json_object_get(invitation, "tls"));
    bool is_real = json_is_false(json_object_get(answer, "dry_run"));
    bool can_issue = has_tls && authority_dir != NULL && authority_can_issue(&authority);
    json_t *files = can_issue && is_real ? authority_seal(&authority, verb_text(answer, "name"),
                                                          verb_text(answer, "host"),
                                                          verb_text(invitation, "key"))
                                         : NULL;
    if (has_tls && (is_real ? files == NULL : !can_issue)) {
        fprintf(stderr, "the cluster has TLS, and the node's certificate cannot be made\n"
                        "HINT: Add --authority DIR, with the --out of `rusty-db-cluster init`. "
                        "It must be writable.\n");
        return false;
    }
    if (!has_tls && authority_dir != NULL) {
        fprintf(stderr, "the cluster has no TLS, so the node needs no certificate\n"
                        "HINT: Leave --authority out, or set [tls] enabled first.\n");
        return false;
    }
    if (is_real) {
        json_object_set(answer, "expires", json_object_get(invitation, "expires"));
        json_object_set_new(
            answer, "token",
            token_encode(json_pack("{s:s, s:O, s:s, s:O, s:O*, s:o*}", "name",
                                   verb_text(answer, "name"), "peer_port",
                                   json_object_get(answer, "peer_port"), "secret",
                                   verb_text(invitation, "secret"), "members",
                                   json_object_get(invitation, "members"), "tls", files,
                                   "revoked", has_tls ? list_for_token(authority_dir) : NULL)));
    }
    json_decref(files);
    json_object_del(answer, "invitation");
    return true;
}

/* A dry run comes first, so that a missing authority changes nothing. */
int
members_invite(const struct verb *verb, const char *action, json_t *request,
               const char *authority_dir)
{
    json_t *answer = NULL;
    int status = EXIT_DONE, runs = json_is_true(json_object_get(request, "dry_run")) ? 1 : 2;
    for (int run = 0; run < runs && status == EXIT_DONE; run++) {
        json_decref(answer);
        json_object_set_new(request, "dry_run", json_boolean(run == 0));
        status = members_call(verb, action, json_incref(request), &answer);
        status =
            status == EXIT_DONE && !make_token(answer, authority_dir) ? EXIT_FAILED : status;
    }
    if (status == EXIT_DONE) {
        verb_print(verb, answer, stdout);
    }
    if (status == EXIT_DONE && runs == 2 && !verb->json) {
        printf("Run this on its machine before %s, then start the server:\n  rusty-db-cluster "
               "join --token %s\n",
               verb_text(answer, "expires"), verb_text(answer, "token"));
    }
    json_decref(answer);
    json_decref(request);
    return status;
}

int
invite_main(int argc, char **argv)
{
    struct verb verb;
    const char *name = NULL, *address = NULL, *site = NULL, *authority = NULL, *seconds = NULL;
    bool dry_run = false, learner = false, adds = strcmp(argv[0], "add-node") == 0;
    const struct verb_option options[] = {
        {"name", .text = &name, .required = true, .bare = true},
        {"address", .text = &address, .required = adds},
        {"site", .text = &site},
        {"authority", .text = &authority},
        {"token-seconds", .text = &seconds},
        {"dry-run", .flag = &dry_run},
        {adds ? "learner" : NULL, .flag = &learner},
        {0}};
    verb_parse(&verb, argc, argv, options);
    return members_invite(
        &verb, argv[0],
        json_pack("{s:s, s:s*, s:s*, s:o*, s:o*, s:b}", "name", name, "address", address,
                  "site", site, "learner", learner ? json_true() : NULL, "token_seconds",
                  seconds != NULL
                      ? json_integer(verb_integer("token-seconds", seconds, 1, INT32_MAX))
                      : NULL,
                  "dry_run", dry_run),
        authority);
}

/* ---- join ---- */

struct joining {
    struct verb verb;
    struct arena arena;
    json_t *token;
    const char *home, *listen_host;
    struct local_node node;
    bool is_local, dry_run;
};

static const char *
in_home(struct joining *joining, const char *path)
{
    return arena_printf(&joining->arena, "%s/%s", joining->home, path);
}

/* Tries the members until the primary answers. NULL: the reason is printed. */
static json_t *
redeem(const struct joining *joining, bool dry_run)
{
    const json_t *members = json_object_get(joining->token, "members"),
                 *files = json_object_get(joining->token, "tls");
    json_t *answer = NULL;
    json_t *request = json_pack("{s:s, s:s, s:i, s:i, s:s*, s:b}", "name", joining->node.name,
                                "secret", verb_text(joining->token, "secret"), "sql_port",
                                joining->node.sql_port, "api_port", joining->node.rest_port,
                                "listen_host", joining->listen_host, "dry_run", dry_run);
    int code = 0;
    for (size_t i = 0; i < json_array_size(members) && answer == NULL; i++) {
        struct http_server server = {
            .authority = files != NULL ? verb_text(files, "ca.crt") : NULL,
            .revoked = json_string_value(json_object_get(joining->token, "revoked"))};
        if (json_unpack(json_array_get(members, i), "[s, i]", &server.host, &server.port) ==
            0) {
            interrupt_says_work_goes_on();
            answer = http_post_to(&server, "/api/v1/cluster/join", request, &code);
        }
        if (code == 503) {
            json_decref(answer);
            answer = NULL;
        }
    }
    json_decref(request);
    if (answer == NULL) {
        fprintf(stderr, "none of the token's members answers as primary on its REST port%s\n",
                files != NULL ? ", with a valid certificate of the token's authority" : "");
    } else if (code != 200) {
        verb_print(&joining->verb, answer, stderr);
        json_decref(answer);
        answer = NULL;
    }
    return answer;
}

static bool
write_master_key(const char *dir)
{
    uint8_t key[MASTER_KEY_BYTES];
    char text[2 * MASTER_KEY_BYTES + 1];
    rng_system_bytes(key, sizeof(key));
    OPENSSL_buf2hexstr_ex(text, sizeof(text), NULL, key, sizeof(key), '\0');
    fprintf(stderr,
            "the cluster is encrypted at rest: move the new %s/master.key to another device "
            "than the data\n",
            dir);
    return authority_save(dir, "master.key", text, strlen(text));
}

/* Without the cluster's revocation lists, the new node would accept stolen certificates. */
static bool
write_certificate(struct joining *joining, const json_t *files, const json_t *answer)
{
    const char *dir = in_home(joining, "conf/secrets/tls"),
               *lists = verb_text(answer, "revocation_lists");
    unlink(in_home(joining, "conf/secrets/tls/" TLS_CRL_NAME));
    return authority_unseal(files, verb_text(answer, "key"), dir) &&
           (lists[0] == '\0' || authority_save(dir, TLS_CRL_NAME, lists, strlen(lists)));
}

/* With the cluster's values at its first start, the node needs no restart for them. A file that
 * the home has already stays, and the node brings it up to date. */
static bool
write_overrides(struct joining *joining, const char *text)
{
    return text[0] == '\0' || access(in_home(joining, "conf/rustydb.auto.toml"), F_OK) == 0 ||
           authority_save(in_home(joining, "conf"), "rustydb.auto.toml", text, strlen(text));
}

static bool
write_home(struct joining *joining, const json_t *answer)
{
    const char *secrets = in_home(joining, "conf/secrets"),
               *configuration = verb_text(answer, "configuration");
    const char *path = in_home(joining, "conf/rustydb.toml");
    const json_t *files = json_object_get(joining->token, "tls");
    long size = 0;
    uint8_t *secret = OPENSSL_hexstr2buf(verb_text(answer, "cluster_secret"), &size);
    if (rename(path, arena_printf(&joining->arena, "%s.bak", path)) == 0) {
        fprintf(stderr, "the former configuration is %s.bak\n", path);
    }
    unlink(in_home(joining, "members.toml"));
    bool good = (size == 0 || authority_save(secrets, "cluster.secret", (const char *)secret,
                                             (size_t)size)) &&
                (files == NULL || write_certificate(joining, files, answer)) &&
                (!json_is_true(json_object_get(answer, "encrypted")) ||
                 access(in_home(joining, "conf/secrets/master.key"), F_OK) == 0 ||
                 write_master_key(secrets)) &&
                write_overrides(joining, verb_text(answer, "overrides")) &&
                authority_save(in_home(joining, "conf"), "rustydb.toml", configuration,
                               strlen(configuration));
    OPENSSL_free(secret);
    return good && (!joining->is_local || local_list_node(joining->verb.connect.dir,
                                                          joining->node.name, &joining->node));
}

/* The token is not used up for a home that cannot be written. */
static bool
prepare_home(struct joining *joining)
{
    static const char *const folders[] = {".", "conf", "conf/secrets", "logs"};
    struct diag diag = {0};
    if (owner_become(joining->home, &diag) != STATUS_OK) {
        fprintf(stderr, "%s\n", diag.message);
        return false;
    }
    for (const char *slash = joining->home; (slash = strchr(slash + 1, '/')) != NULL;) {
        mkdir(arena_strndup(&joining->arena, joining->home, (size_t)(slash - joining->home)),
              0755);
    }
    mkdir(joining->home, 0700); /* a failure shows below */
    for (size_t i = 0; i < ARRAY_SIZE(folders); i++) {
        const char *dir = in_home(joining, folders[i]);
        if (!authority_save(dir, ".join", "\n", 1)) {
            return false;
        }
        unlink(arena_printf(&joining->arena, "%s/.join", dir));
    }
    return true;
}

static bool
join(struct joining *joining)
{
    json_t *answer = redeem(joining, true);
    bool good = answer != NULL;
    if (good && access(in_home(joining, "data/raft"), F_OK) == 0) {
        fprintf(stderr,
                "\"%s\" has a data directory\nHINT: Move it away, or name another --home.\n",
                joining->home);
        good = false;
    }
    if (good && !joining->dry_run) {
        json_decref(answer);
        answer = prepare_home(joining) ? redeem(joining, false) : NULL;
        good = answer != NULL && write_home(joining, answer);
        json_decref(answer);
        answer = json_pack("{s:o, s:s}", "message",
                           json_sprintf("the home of node \"%s\" is ready; start its server",
                                        joining->node.name),
                           "home", joining->home);
    }
    if (good) {
        verb_print(&joining->verb, answer, stdout);
    }
    json_decref(answer);
    return good;
}

int
join_main(int argc, char **argv)
{
    struct joining joining = {0};
    struct local_node *node = &joining.node;
    const char *token = NULL, *sql_port = NULL, *rest_port = NULL;
    const struct verb_option options[] = {
        {"token", .text = &token, .required = true, .bare = true},
        {"home", .text = &joining.home},
        {"listen-host", .text = &joining.listen_host},
        {"sql-port", .text = &sql_port},
        {"rest-port", .text = &rest_port},
        {"dry-run", .flag = &joining.dry_run},
        {0}};
    verb_parse(&joining.verb, argc, argv, options);
    node->sql_port =
        verb_integer("sql-port", sql_port != NULL ? sql_port : "5432", 1, UINT16_MAX);
    node->rest_port =
        verb_integer("rest-port", rest_port != NULL ? rest_port : "8080", 1, UINT16_MAX);
    joining.token = token_decode(token);
    if (joining.token == NULL) {
        fprintf(
            stderr,
            "this is not a whole join token\nHINT: `rusty-db-cluster add-node` prints one.\n");
        return EXIT_USAGE;
    }
    snprintf(node->name, sizeof(node->name), "%s", verb_text(joining.token, "name"));
    node->peer_port = (uint16_t)json_integer_value(json_object_get(joining.token, "peer_port"));
    arena_init(&joining.arena);
    joining.is_local = joining.home == NULL && members_are_local(&joining.verb);
    joining.home = verb_home(joining.home);
    if (joining.is_local) { /* as `local up` lays nodes out */
        joining.home =
            arena_printf(&joining.arena, "%s/%s", joining.verb.connect.dir, node->name);
        node->sql_port = sql_port != NULL ? node->sql_port : node->peer_port - 2000;
        node->rest_port = rest_port != NULL ? node->rest_port : node->peer_port - 1000;
    }
    bool good = join(&joining);
    arena_deinit(&joining.arena);
    json_decref(joining.token);
    return good ? EXIT_DONE : EXIT_FAILED;
}
