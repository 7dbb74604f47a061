/* authority.h: the certificate authority of a cluster, kept in a directory.
 *
 * Promises: an existing authority is never replaced. Files are readable by their owner only.
 *           The directory keeps a copy of each certificate that is issued.
 * Fails:    false; the reason is on standard error.
 * See:      docs/ops/security.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

#define CERTIFICATE_DAYS 365

struct authority {
    const char *dir, *cluster_name;
    uint32_t cluster_id;
    int days;      /* for which the certificates of nodes and users are valid */
    bool is_quiet; /* it does not print where it has written the files */
};

/* Is there a key or a certificate of it? */
bool authority_exists(const struct authority *authority);
/* Can its key be read, and its directory be written? Prints nothing. */
bool authority_can_issue(const struct authority *authority);
bool authority_create(const struct authority *authority);
/* Sets `cluster_id` to `given`; with NULL to that of the last run, or to a random one. */
bool authority_choose_id(struct authority *authority, const char *given);
/* Writes a new key, its certificate and that of the authority to `dir`/node-NAME. `hosts` are
 * names and addresses, separated by commas; with NULL it is a user's, in `dir`/user-NAME. */
bool authority_issue(const struct authority *authority, const char *name, const char *hosts);
/* For a join token: a node's files by their names, the key encrypted with `passphrase`; or
 * NULL. */
json_t *authority_seal(const struct authority *authority, const char *name, const char *hosts,
                       const char *passphrase);
/* Writes these files to `dir`, the key decrypted. */
bool authority_unseal(const json_t *files, const char *passphrase, const char *dir);
/* Any file that only its owner may read; `dir` is made if it is missing. */
bool authority_save(const char *dir, const char *name, const char *text, size_t size);
