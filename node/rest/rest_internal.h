/* rest_internal.h: certificates and logins of HTTP connections.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/node_internal.h"

#include <microhttpd.h>

/* ---- rest_tls.c ---- */
struct rest_certificate; /* counts references: a connection keeps the one it began with */

MUST_CHECK enum status rest__certificate_load(const struct settings *settings,
                                              struct rest_certificate **certificate_out,
                                              struct diag *diag);
void rest__certificate_unref(struct rest_certificate *certificate); /* NULL is fine */
/* Before the handshake. Adds a reference, which the caller drops when the connection ends. */
void rest__certificate_use(struct rest_certificate *certificate,
                           struct MHD_Connection *connection);
/* The daemon's options for TLS, for MHD_OPTION_ARRAY. */
#define REST_TLS_OPTIONS 3
void rest__tls_options(const struct settings *settings,
                       struct MHD_OptionItem options_out[REST_TLS_OPTIONS]);
bool rest__has_certificate_of(struct tls *tls, struct MHD_Connection *connection,
                              const char *user);

/* ---- rest_login.c ---- */
struct address rest__address(struct MHD_Connection *connection);
/* MHD_HTTP_OK if the request comes from a superuser; else the status to answer, and `diag`. */
unsigned rest__admit_superuser(struct node *node, struct MHD_Connection *connection,
                               char user_out[DIAG_NAME_MAX], struct diag *diag);
