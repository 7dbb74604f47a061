/* tls.h: a node's certificate, key and authority, and streams that are encrypted with them.
 *
 * Promises: a TLS stream passes no byte to or from its owner before the handshake has
 *           succeeded. Until then reads and writes answer STATUS_AGAIN, and nothing is reported
 *           as ready. A failed handshake is STATUS_IO from the next read or write.
 *           The certificate of a member has the subject O=<cluster>, OU=node, CN=<node>,
 *           serialNumber=<cluster id>.
 *           A client that asks for a host of the public certificate (SNI) is shown that one.
 *           Members ask for no host.
 *           A revoked certificate fails the handshake. A stream that is open when the other
 *           end's certificate is revoked fails at its next read or write.
 * Does not: time out. The owner's deadline for the first message also covers the handshake.
 * Owns:     a TLS stream owns the stream below it, and keeps the certificate it began with.
 * Thread:   struct tls any; a stream that of its loop, which is not a simulated one.
 * See:      docs/ops/security.md, docs/adr/0051-tls-as-a-stream.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/net.h"

#define TLS_MEMBER_UNIT "node"
#define TLS_CLUSTER_ID_DIGITS 8
#define TLS_CLUSTER_ID_FORMAT "%08x"
#define TLS_BINDING_BYTES_MAX 64
#define TLS_DESCRIPTION_BYTES 288U
#define TLS_CRL_NAME "ca.crl" /* the usual file of revocation lists, beside the authority */
/* The optional public certificate and its key, beside the node's own certificate. */
#define TLS_PUBLIC_CERT_NAME "public.crt"
#define TLS_PUBLIC_KEY_NAME "public.key"

struct tls;
struct x509_st;

/* The texts must outlive the struct tls, which must outlive its streams. */
struct tls_options {
    const char *cert_path, *key_path, *ca_path; /* PEM */
    /* PEM: revocation lists of those authorities. "" stands for TLS_CRL_NAME beside `ca_path`,
     * which may be missing until it has been read once. */
    const char *crl_path;
    const char *cluster_name, *node_name; /* which the certificate must name */
    bool only_1_3;                        /* else TLS 1.2 is accepted, too */
};

/* Fails with F0000 unless the files give a valid certificate of this member, or one of a server
 * that does not claim to be a member. The latter serves clients only. */
MUST_CHECK enum status tls_open(const struct tls_options *options, struct tls **tls_out,
                                struct diag *diag);
void tls_close(struct tls *tls); /* takes tls; NULL is fine */
/* Reads certificates, keys and authorities again, for new streams. A failure changes
 * nothing. */
MUST_CHECK enum status tls_reload(struct tls *tls, struct diag *diag);
/* Reads the revocation lists again, for all streams. A failure changes nothing. */
MUST_CHECK enum status tls_reload_lists(struct tls *tls, struct diag *diag);
unsigned tls_revoked_count(struct tls *tls);
/* Appends the revocation lists that are in force, as PEM. */
void tls_print_lists(struct tls *tls, struct buf *out);
/* Why others would refuse our certificate now, as a static text; NULL: they would not. */
const char *tls_own_objection(struct tls *tls);
/* Has the subject this field (a NID of OpenSSL) exactly once, and with this value? */
bool tls_subject_has(const struct x509_st *certificate, int field, const char *wanted);
/* Is the node's certificate that of a member? A reload cannot change it. */
bool tls_is_for_members(const struct tls *tls);
/* Fails with F0000 if the certificate serves clients only and there are several members. `tls`
 * may be NULL. */
MUST_CHECK enum status tls_check_member_count(const struct tls *tls, unsigned member_count,
                                              struct diag *diag);
/* The files of the public certificate, which live as long as `tls`. False: none is loaded. */
bool tls_public_paths(struct tls *tls, const char **cert_path_out, const char **key_path_out);
/* Is a client that asks for this host shown the public certificate? */
bool tls_is_public_host(struct tls *tls, const char *host);
/* The cluster id that the node's certificate names. A reload cannot change it. */
uint32_t tls_cluster_id(const struct tls *tls);
/* False: the text is not in TLS_CLUSTER_ID_FORMAT. */
bool tls_parse_cluster_id(const char *text, uint32_t *id_out);
/* For a handshake of another library: is this chain (DER, the peer's own first) a valid
 * certificate of the user? If so, `expiry_s_out` is when it expires. */
bool tls_chain_is_user(struct tls *tls, const struct slice *chain, unsigned count,
                       const char *user, int64_t *expiry_s_out);
/* When the node's chain or its public certificate first expires, in seconds since 1970. */
int64_t tls_expiry_s(struct tls *tls);

/* Which side of the handshake a stream takes, and what precedes the handshake in plain text. */
struct tls_start {
    const char *callee;    /* the member that we have called; NULL: we were called */
    struct slice greeting; /* a few bytes that we send first */
    uint8_t consent;       /* the byte that the other end must answer; 0: none */
};

/* Takes `plain`; gives a stream that is not attached. If `tls` is NULL, it gives `plain` back.
 * After STATUS_AGAIN the next write must begin with the same bytes, at any address.
 * A caller need not show a certificate: the two functions below say who it is. */
struct stream *tls_wrap(struct tls *tls, struct stream *plain, const struct tls_start *start);

/* These take any kind of stream; once bytes have been read from it, on any thread. */
bool tls_encrypts(const struct stream *stream);
/* True: the handshake or a record was refused, and `diag` says why. The stream's thread. */
bool tls_has_failed(struct stream *stream, struct diag *diag);
/* The same reason as a static text; NULL: the stream is sound, or has only ended. */
const char *tls_refusal(struct stream *stream);
/* Of a stream that has no more to read. True: only a part of its last record has come. */
bool tls_ends_in_record(struct stream *stream);
/* Has the other end shown the certificate of this member of our cluster? */
bool tls_peer_is_member(struct stream *stream, const char *node_name);
/* Has the other end shown a certificate with this common name that is not a member's? A NULL
 * `user` stands for any, here and in tls_chain_is_user(). */
bool tls_peer_is_user(struct stream *stream, const char *user);
/* When the certificate that the other end has shown expires, in seconds since 1970. */
int64_t tls_peer_expiry_s(struct stream *stream);
/* Fields with tabs between them: "on" or "off"; with TLS its version, cipher and key bits; with
 * a certificate of the other end its subject, serial number and issuer, of 63 bytes at most. */
void tls_describe(struct stream *stream, char description_out[TLS_DESCRIPTION_BYTES]);
/* The digest of our certificate (tls-server-end-point, RFC 5929). Returns its size; 0: none. */
size_t tls_channel_binding(struct stream *stream, uint8_t digest_out[TLS_BINDING_BYTES_MAX]);
