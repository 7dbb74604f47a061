/* decoder.h: what a fuzz target of a decoder defines, for decoder_replay.c and libFuzzer.
 *
 * A target corrects the checksums of its input, so that changed bytes reach the code behind
 * them. It ends the process with ASSERT where a promise of the decoder does not hold.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "base/status.h"

/* Appends inputs that the decoder accepts, each by buf_bytes(). */
void fuzz_seeds(struct buf *seeds_out);
/* Did the decoder accept the input? */
bool fuzz_decode(struct slice input);

/* Is the status OK? A refusal must say why. */
static inline bool
fuzz_accepts(enum status status, const struct diag *diag)
{
    ASSERT(status == STATUS_OK || diag->message[0] != '\0');
    return status == STATUS_OK;
}
