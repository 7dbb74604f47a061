/* decoder_entry.c: the entry of libFuzzer into a target of decoder.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "tests/fuzz/decoder.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    (void)fuzz_decode(slice_make(data, size));
    return 0;
}
