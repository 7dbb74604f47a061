/* address.c: see address.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/address.h"
#include "base/errors.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define V4_AT (ADDRESS_V4_PREFIX_BITS / 8)
#define LISTEN_BACKLOG 1024

static const struct address v4_prefix = {.ip.s6_addr = {[10] = 0xff, [11] = 0xff}};

bool
address_parse(const char *text, struct address *address_out)
{
    *address_out = v4_prefix;
    return inet_pton(AF_INET, text, address_out->ip.s6_addr + V4_AT) == 1 ||
           inet_pton(AF_INET6, text, &address_out->ip) == 1;
}

struct address
address_of_peer(const char *name)
{
    char host[INET6_ADDRSTRLEN];
    const char *colon = strrchr(name, ':');
    struct address address;
    snprintf(host, sizeof(host), "%.*s", colon != NULL ? (int)(colon - name) : 0, name);
    return address_parse(host, &address) ? address : v4_prefix;
}

struct address
address_of_socket(const struct sockaddr *socket)
{
    struct address address = v4_prefix;
    const char *bytes = (const char *)socket;
    if (socket->sa_family == AF_INET6) {
        memcpy(&address.ip, bytes + offsetof(struct sockaddr_in6, sin6_addr),
               sizeof(address.ip));
    } else {
        memcpy(address.ip.s6_addr + V4_AT, bytes + offsetof(struct sockaddr_in, sin_addr),
               sizeof(struct in_addr));
    }
    return address;
}

void
address_format(struct address address, char text_out[INET6_ADDRSTRLEN])
{
    bool is_v4 = address_is_v4(address);
    inet_ntop(is_v4 ? AF_INET : AF_INET6, address.ip.s6_addr + (is_v4 ? V4_AT : 0), text_out,
              INET6_ADDRSTRLEN);
}

bool
address_is_v4(struct address address)
{
    return IN6_IS_ADDR_V4MAPPED(&address.ip);
}

bool
address_is_loopback(struct address address)
{
    return address_is_v4(address) ? address.ip.s6_addr[V4_AT] == IN_LOOPBACKNET
                                  : IN6_IS_ADDR_LOOPBACK(&address.ip);
}

struct address
address_prefix(struct address address, unsigned bits)
{
    for (unsigned bit = bits; bit < ADDRESS_BITS; bit++) {
        address.ip.s6_addr[bit / 8] &= (uint8_t) ~(0x80U >> bit % 8);
    }
    return address;
}

bool
address_equal(struct address a, struct address b)
{
    return IN6_ARE_ADDR_EQUAL(&a.ip, &b.ip);
}

struct address
address_machine(struct address address)
{
    return address_prefix(address, address_is_v4(address) ? ADDRESS_BITS : 64);
}

unsigned
address_most_frequent(const struct address *list, unsigned count)
{
    unsigned best = 0, best_count = 0;
    ASSERT(count > 0);
    for (unsigned i = 0; i + best_count < count; i++) {
        unsigned same_count = 0;
        for (unsigned k = i; k < count; k++) {
            same_count += address_equal(list[i], list[k]);
        }
        if (same_count > best_count) {
            best = i;
            best_count = same_count;
        }
    }
    return best;
}

static enum status
first_address(const char *host, uint16_t port, struct sockaddr_storage *socket_out,
              struct diag *diag)
{
    char service[8];
    snprintf(service, sizeof(service), "%u", port);
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM}, *found = NULL;
    int rc = getaddrinfo(strcmp(host, "*") == 0 ? "0.0.0.0" : host, service, &hints, &found);
    *socket_out = (struct sockaddr_storage){0};
    if (rc != 0) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR,
                         "cannot find the address of \"%s\": %s", host, gai_strerror(rc));
    }
    memcpy(socket_out, found->ai_addr, found->ai_addrlen);
    freeaddrinfo(found);
    return STATUS_OK;
}

bool
address_resolve(const char *host, struct address *address_out)
{
    struct sockaddr_storage found;
    if (first_address(host, 0, &found, NULL) != STATUS_OK) {
        return false;
    }
    *address_out = address_of_socket((const struct sockaddr *)&found);
    return true;
}

/* A bound, listening socket, or -1 and errno. */
static int
listening_socket(const struct sockaddr_storage *address)
{
    int fd = socket(address->ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    int on = 1, off = 0;
    if (fd < 0) {
        return -1;
    }
    if (address->ss_family == AF_INET6) { /* "::" takes IPv4 as well */
        (void)setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof(off));
    }
    if (setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof(on)) != 0 ||
        bind(fd, (const struct sockaddr *)address, sizeof(*address)) != 0 ||
        listen(fd, LISTEN_BACKLOG) != 0) {
        int error_no = errno;
        close(fd);
        errno = error_no;
        return -1;
    }
    return fd;
}

enum status
address_listen(const char *host, uint16_t port, int *fd_out, struct diag *diag)
{
    struct sockaddr_storage address;
    *fd_out = -1;
    TRY(first_address(host, port, &address, diag));
    *fd_out = listening_socket(&address);
    if (*fd_out < 0 && errno == EADDRINUSE) {
        return diag_fail(diag, STATUS_CONFLICT, SQLSTATE_OBJECT_IN_USE,
                         "port %u of \"%s\" is in use", port, host);
    }
    return *fd_out < 0 ? diag_errno(diag, errno, "listen on %s port %u", host, port)
                       : STATUS_OK;
}
