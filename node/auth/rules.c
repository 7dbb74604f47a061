/* rules.c: see rules.h. The readers return their objection, or NULL.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/auth/rules.h"
#include "base/errors.h"

#include <ifaddrs.h>
#include <netdb.h>
#include <stdatomic.h>
#include <stdlib.h>

#define BLANKS " \t"

struct rule_reader {
    const char *at;
    struct arena *arena;
    struct auth_rule *rule;
};

static bool
is(const char *word, const char *keyword)
{
    return strcmp(word, keyword) == 0;
}

static char *
read_until(struct rule_reader *reader, const char *ends)
{
    size_t size = strcspn(reader->at, ends);
    reader->at += size;
    return arena_strndup(reader->arena, reader->at - size, size);
}

/* "" at the end of the line, and at a comment. */
static char *
read_word(struct rule_reader *reader)
{
    reader->at += strspn(reader->at, BLANKS);
    return read_until(reader, BLANKS "#");
}

/* ---- databases and roles ---- */

static enum auth_name_kind
kind_of(const char *word, bool is_role)
{
    if (is(word, "all")) {
        return AUTH_NAME_ALL;
    }
    if (is_role) {
        return word[0] == '+' ? AUTH_NAME_GROUP : AUTH_NAME_EXACT;
    }
    return is(word, "sameuser")                            ? AUTH_NAME_SAME_USER
           : is(word, "samerole") || is(word, "samegroup") ? AUTH_NAME_SAME_ROLE
           : is(word, "replication")                       ? AUTH_NAME_REPLICATION
                                                           : AUTH_NAME_EXACT;
}

static const char *
read_name(struct rule_reader *reader, bool is_role, struct auth_name *name)
{
    reader->at += strspn(reader->at, BLANKS);
    if (*reader->at == '@' || *reader->at == '/') {
        return "files and patterns of names are not supported";
    }
    if (is_role && strncmp(reader->at, "+\"", 2) == 0) {
        name->kind = AUTH_NAME_GROUP;
        reader->at++;
    }
    if (*reader->at == '"') {
        reader->at++;
        name->text = read_until(reader, "\"");
        if (*reader->at != '"') {
            return "a closing quote is missing";
        }
        reader->at++;
    } else {
        name->text = read_until(reader, BLANKS ",\"#");
        name->kind = kind_of(name->text, is_role);
        name->text += name->kind == AUTH_NAME_GROUP;
    }
    bool good = name->text[0] != '\0' && strlen(name->text) < DIAG_NAME_MAX &&
                strchr(BLANKS ",", *reader->at) != NULL;
    return good ? NULL : "a name of 1 to 63 bytes is expected";
}

static const char *
read_names(struct rule_reader *reader, bool is_role, const struct auth_name **names_io)
{
    for (;; reader->at++) {
        struct auth_name *name = arena_new(reader->arena, struct auth_name);
        name->next = *names_io;
        *names_io = name;
        const char *why = read_name(reader, is_role, name);
        if (why != NULL || *reader->at != ',') {
            return why;
        }
    }
}

/* ---- addresses ---- */

static void
add_network(struct rule_reader *reader, struct address address, unsigned bits)
{
    struct auth_network *network = arena_new(reader->arena, struct auth_network);
    *network =
        (struct auth_network){reader->rule->networks, address_prefix(address, bits), bits};
    reader->rule->networks = network;
}

static const char *
add_host(struct rule_reader *reader, const char *host)
{
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *found = NULL;
    if (host[0] == '.') {
        return "suffixes of host names are not supported";
    }
    if (host[strspn(host, "0123456789.")] == '\0' ||
        getaddrinfo(host, NULL, &hints, &found) != 0) {
        return "an address or a known host name is expected";
    }
    for (const struct addrinfo *one = found; one != NULL; one = one->ai_next) {
        add_network(reader, address_of_socket(one->ai_addr), ADDRESS_BITS);
    }
    freeaddrinfo(found);
    return NULL;
}

static unsigned
leading_bits(struct address mask, bool is_v4)
{
    unsigned bits = is_v4 ? ADDRESS_V4_PREFIX_BITS : 0;
    while (bits < ADDRESS_BITS && (mask.ip.s6_addr[bits / 8] & 0x80U >> bits % 8) != 0) {
        bits++;
    }
    return bits;
}

/* The length of the prefix that a mask such as 255.255.0.0 gives; beyond ADDRESS_BITS: none. */
static unsigned
bits_of_mask(const char *text, bool is_v4)
{
    struct address mask;
    bool good = address_parse(text, &mask) && address_is_v4(mask) == is_v4;
    unsigned bits = good ? leading_bits(mask, is_v4) : 0;
    return good && address_equal(address_prefix(mask, bits), mask) ? bits : ADDRESS_BITS + 1;
}

/* The addresses of this machine, or the networks that they belong to. */
static const char *
add_interfaces(struct rule_reader *reader, bool with_networks)
{
    struct ifaddrs *found = NULL;
    if (getifaddrs(&found) != 0) {
        return "the addresses of this machine cannot be read";
    }
    for (const struct ifaddrs *one = found; one != NULL; one = one->ifa_next) {
        int family = one->ifa_addr != NULL ? one->ifa_addr->sa_family : AF_UNSPEC;
        if (family == AF_INET || family == AF_INET6) {
            add_network(
                reader, address_of_socket(one->ifa_addr),
                with_networks && one->ifa_netmask != NULL
                    ? leading_bits(address_of_socket(one->ifa_netmask), family == AF_INET)
                    : ADDRESS_BITS);
        }
    }
    freeifaddrs(found);
    return reader->rule->networks != NULL ? NULL : "this machine has no address";
}

static const char *
read_address(struct rule_reader *reader)
{
    struct address address;
    char *length = read_word(reader);
    const char *host = strsep(&length, "/");
    if (length == NULL && (is(host, "samehost") || is(host, "samenet"))) {
        return add_interfaces(reader, is(host, "samenet"));
    }
    if (!address_parse(host, &address)) {
        return length != NULL    ? "an address is expected before the slash"
               : is(host, "all") ? NULL
                                 : add_host(reader, host);
    }
    bool is_v4 = strchr(host, ':') == NULL;
    unsigned bits = ADDRESS_BITS + 1;
    if (length == NULL) {
        bits = bits_of_mask(read_word(reader), is_v4);
    } else if (length[0] != '\0' && strlen(length) <= 3 &&
               length[strspn(length, "0123456789")] == '\0') {
        bits = (unsigned)strtoul(length, NULL, 10) + (is_v4 ? ADDRESS_V4_PREFIX_BITS : 0);
    }
    if (bits > ADDRESS_BITS) {
        return "the address needs a valid /length or mask";
    }
    add_network(reader, address, bits);
    return NULL;
}

bool
auth_rule_covers(const struct auth_rule *rule, struct address address, bool encrypted)
{
    bool covers = rule->networks == NULL;
    for (const struct auth_network *n = rule->networks; n != NULL && !covers; n = n->next) {
        covers = address_is_v4(n->prefix) == address_is_v4(address) &&
                 address_equal(address_prefix(address, n->bits), n->prefix);
    }
    return covers && (encrypted ? rule->with_tls : rule->without_tls);
}

/* ---- rules ---- */

static const char *
read_method(struct rule_reader *reader)
{
    struct auth_rule *rule = reader->rule;
    const char *word = read_word(reader);
    if (is(word, "trust") || is(word, "cert")) {
        rule->method = AUTH_TRUST;
    } else if (is(word, "scram-sha-256") || is(word, "md5")) {
        rule->method = AUTH_PASSWORD;
        rule->allows_md5 = is(word, "md5");
    } else if (!is(word, "reject")) {
        return "the method must be scram-sha-256, md5, cert, trust or reject";
    }
    rule->needs_certificate = is(word, "cert");
    while ((word = read_word(reader))[0] != '\0') {
        if (is(word, "clientcert=verify-full")) {
            rule->needs_certificate = true;
        } else if (is(word, "clientcert=verify-ca")) {
            rule->needs_any_certificate = true;
        } else {
            return "the only options are clientcert=verify-full and clientcert=verify-ca";
        }
    }
    return (rule->needs_certificate || rule->needs_any_certificate) && rule->without_tls
               ? "a certificate needs hostssl"
               : NULL;
}

static const char *
read_rule(struct rule_reader *reader)
{
    struct auth_rule *rule = reader->rule;
    const char *type = read_word(reader);
    rule->with_tls = is(type, "host") || is(type, "hostssl");
    rule->without_tls = is(type, "host") || is(type, "hostnossl");
    if (!rule->with_tls && !rule->without_tls) {
        return "it must begin with host, hostssl or hostnossl";
    }
    const char *why = read_names(reader, false, &rule->databases);
    why = why != NULL ? why : read_names(reader, true, &rule->roles);
    why = why != NULL ? why : read_address(reader);
    return why != NULL ? why : read_method(reader);
}

static const char *
check_rule(const struct auth_rule *rule, const struct settings *settings)
{
    /* The prefix of a network that is wider than loopback is not a loopback address. */
    bool is_remote = rule->networks == NULL;
    for (const struct auth_network *n = rule->networks; n != NULL; n = n->next) {
        is_remote = is_remote || !address_is_loopback(n->prefix);
    }
    if (is_remote && rule->method == AUTH_TRUST && !rule->needs_certificate &&
        settings_guards_network(settings)) {
        return "clients beyond loopback need a password or a certificate, unless [server] "
               "insecure = true";
    }
    return rule->without_tls || settings->tls_enabled ? NULL : "hostssl needs [tls] enabled";
}

enum status
auth_rules_load(const struct settings *settings, struct text_list lines,
                struct auth_rules **rules_out, struct diag *diag)
{
    const char *by_default =
        settings->tls_enabled ? "hostssl all all all trust" : "host all all all trust";
    *rules_out = NULL;
    if (lines.count > 0 && !settings->tls_enabled &&
        settings->clustering_secret_file[0] == '\0') {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "[auth] rules need [tls] enabled or a [clustering] secret_file, or "
                         "anybody could come in as a member");
    }
    struct auth_rules *rules = calloc(1, sizeof(*rules));
    ASSERT(rules != NULL);
    atomic_init(&rules->references, 1);
    arena_init(&rules->arena);
    rules->is_default = lines.count == 0;
    rules->count = MAX(lines.count, 1U);
    rules->list = arena_array(&rules->arena, struct auth_rule, rules->count);
    for (unsigned i = 0; i < rules->count; i++) {
        const char *line = rules->is_default ? by_default : lines.texts[i];
        struct auth_rule *rule = &rules->list[i];
        const char *why = read_rule(&(struct rule_reader){line, &rules->arena, rule});
        rule->line = arena_strdup(&rules->arena, line);
        rule->needs_certificate |= settings->tls_require_client_cert;
        why = why != NULL ? why : check_rule(rule, settings);
        if (why != NULL) {
            auth_rules_unref(rules);
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                             "[auth] rules: \"%s\"%s: %s", line,
                             lines.count == 0 ? " (the default)" : "", why);
        }
    }
    *rules_out = rules;
    return STATUS_OK;
}

void
auth_rules_unref(struct auth_rules *rules)
{
    if (rules != NULL && atomic_fetch_sub(&rules->references, 1) == 1) {
        arena_deinit(&rules->arena);
        free(rules);
    }
}
