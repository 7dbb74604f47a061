/* crash_key_fuzz.c: any bytes as the statement that has crashed a node. A signal handler reads
 * it, so its text must fit the room that the handler has.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/status.h"
#include "sql/crash_key.h"

#define TEXT_BYTES_MAX 256U
#define SPARE_BYTES 16U

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct slice statement = slice_make(data, size);
    (void)sql_crash_fingerprint(statement);
    for (size_t size_max = 16; size_max <= TEXT_BYTES_MAX; size_max *= 4) {
        uint8_t room[2 * TEXT_BYTES_MAX + SPARE_BYTES];
        struct buf text = {.data = room, .capacity = 2 * size_max + SPARE_BYTES};
        sql_crash_text(statement, size_max, &text);
        ASSERT(text.data == room && text.size >= 1 && text.size <= size_max);
        ASSERT(room[text.size - 1] == 0);
    }
    return 0;
}
