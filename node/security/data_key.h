/* data_key.h: the key that a data directory is encrypted with.
 *
 *   master keys (a file or a command)  --wrap-->  data/key  --encrypts-->  pages and log
 *
 * Promises: a directory is encrypted from its first byte or never. Its data key is durable
 *           before anything is encrypted with it. After data_key_open() or data_key_rewrap()
 *           the first master key alone opens the directory.
 * Thread:   one at a time, which may block; the caller holds the lock of the directory.
 * Fails:    F0000 for a missing or wrong key; nothing on disk is changed then.
 * See:      docs/ops/encryption.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/cipher.h"
#include "base/env.h"
#include "node/config/settings.h"

/* Gives the cipher of the directory, NULL without encryption. A new directory gets a key. */
MUST_CHECK enum status data_key_open(const struct env *env, const struct settings *settings,
                                     struct cipher **cipher_out, struct diag *diag);
/* Reads the master keys again, while the node runs. The outcome is logged. */
MUST_CHECK enum status data_key_rewrap(const struct env *env, const struct settings *settings,
                                       struct diag *diag);
/* Checks that the master keys can be read, without a look at the data directory. */
MUST_CHECK enum status data_key_check_settings(const struct settings *settings,
                                               struct diag *diag);
/* Fails as data_key_open() would, but writes nothing and needs no lock. */
MUST_CHECK enum status data_key_check_directory(const struct env *env,
                                                const struct settings *settings,
                                                struct diag *diag);
