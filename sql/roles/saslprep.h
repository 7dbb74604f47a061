/* saslprep.h: the form of a password that SCRAM hashes (RFC 4013), as libpq makes it.
 *
 * Does not: copy one deviation of libpq, which applies the rules for right-to-left text before
 *           it normalizes. A few Hebrew and Arabic presentation forms hash differently there.
 * Thread:   any.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stdbool.h>

#define SASLPREP_BYTES_MAX 1024u /* normalization takes quadratic time */

/* Is the password ASCII, which never changes, or at most SASLPREP_BYTES_MAX long? */
bool saslprep_takes(const char *password);
/* The normalized password, from malloc(). NULL: the password is hashed as it is, because it is
 * ASCII, too long or not UTF-8, or because SASLprep prohibits it or leaves nothing of it. */
char *saslprep(const char *password);
