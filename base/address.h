/* address.h: IP addresses and networks as values, and listening on an address. IPv4 is kept in
 * IPv6's mapped form.
 * Thread: any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

#include <netinet/in.h>

#define ADDRESS_BITS 128U
#define ADDRESS_V4_PREFIX_BITS 96U /* before a mapped IPv4 address */

struct address {
    struct in6_addr ip;
};

/* False: the text is not a numeric address. */
bool address_parse(const char *text, struct address *address_out);
/* Of a stream_peer_name(), "host:port". A simulated host counts as 0.0.0.0. */
struct address address_of_peer(const char *name);
struct address address_of_socket(const struct sockaddr *socket);
void address_format(struct address address, char text_out[INET6_ADDRSTRLEN]);
bool address_is_v4(struct address address);
bool address_is_loopback(struct address address);
/* Clears all but the first `bits` bits. */
struct address address_prefix(struct address address, unsigned bits);
bool address_equal(struct address a, struct address b);
/* What limits count by: an IPv4 address, or the IPv6 /64 network, which one machine may own. */
struct address address_machine(struct address address);
/* The first index of the address that a short list has most often. */
unsigned address_most_frequent(const struct address *list, unsigned count);

/* The first address of a name, as address_listen() takes it. It waits for the name service.
 * False: the name is unknown. */
bool address_resolve(const char *host, struct address *address_out);
/* A non-blocking socket that listens on the first address of a name; "*" is 0.0.0.0. The caller
 * owns it. It waits for the name service. Fails: F0000 (unknown name), 55006 (port in use). */
MUST_CHECK enum status address_listen(const char *host, uint16_t port, int *fd_out,
                                      struct diag *diag);
