/* line_chain.c: see line_chain.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/line_chain.h"
#include "base/codec.h"
#include "base/macros.h"

#include <openssl/sha.h>
#include <stdio.h>
#include <unistd.h>

#define OPENING "{\"previous\":\""
#define OPENING_BYTES (sizeof(OPENING) - 1)
#define HASH_DIGITS ((size_t)2 * SHA256_DIGEST_LENGTH)
#define HEAD_BYTES (OPENING_BYTES + HASH_DIGITS + 2)

void
line_chain_init(struct line_chain *chain)
{
    *chain = (struct line_chain){0};
    memset(chain->hash, '0', HASH_DIGITS);
}

bool
line_chain_set_hash(struct line_chain *chain, const char *text)
{
    bool is_hash = strspn(text, "0123456789abcdef") == HASH_DIGITS && text[HASH_DIGITS] == '\0';
    if (is_hash) {
        memcpy(chain->hash, text, HASH_DIGITS);
    }
    return is_hash;
}

static void
hash_line(struct line_chain *chain, struct slice line)
{
    uint8_t digest[SHA256_DIGEST_LENGTH];
    ASSERT(SHA256(line.data, line.size, digest) != NULL);
    for (size_t i = 0; i < sizeof(digest); i++) {
        snprintf(chain->hash + 2 * i, 3, "%02x", digest[i]);
    }
}

static void
format_head(const struct line_chain *chain, char head_out[HEAD_BYTES + 1])
{
    snprintf(head_out, HEAD_BYTES + 1, OPENING "%s\",", chain->hash);
}

/* The file ends with these bytes now. */
static void
note_end(struct line_chain *chain, const uint8_t *bytes, size_t size)
{
    chain->is_cut = bytes[size - 1] != '\n';
    size_t end = chain->is_cut ? size : size - 1, begin = end;
    while (begin > 0 && bytes[begin - 1] != '\n') {
        begin--;
    }
    hash_line(chain, slice_make(bytes + begin, end - begin));
}

bool
line_chain_resume(struct line_chain *chain, int fd)
{
    off_t end = lseek(fd, 0, SEEK_END);
    if (end <= 0) {
        chain->is_cut = chain->is_cut && end < 0;
        return end == 0;
    }
    struct buf tail = BUF_EMPTY;
    size_t size = MIN((size_t)end, CHAIN_LINE_BYTES_MAX);
    bool is_read = pread(fd, buf_extend(&tail, size), size, end - (off_t)size) == (ssize_t)size;
    if (is_read) {
        note_end(chain, tail.data, size);
    }
    buf_deinit(&tail);
    return is_read;
}

/* A line that a full disk has cut within its hash would be a break for good. False: the bytes
 * stay, as in a file that may only be appended to. */
static bool
take_back(int fd, ssize_t size)
{
    off_t end = lseek(fd, 0, SEEK_END);
    return end >= size && ftruncate(fd, end - size) == 0;
}

bool
line_chain_append(struct line_chain *chain, int fd, struct slice members)
{
    if (chain->is_cut && write(fd, "\n", 1) != 1) {
        return false;
    }
    chain->is_cut = false;
    struct buf line = BUF_EMPTY;
    char head[HEAD_BYTES + 1];
    format_head(chain, head);
    buf_append_text(&line, head);
    buf_append(&line, members.data, members.size);
    buf_append_text(&line, "}\n");
    ASSERT(line.size <= CHAIN_LINE_BYTES_MAX);
    ssize_t written = write(fd, line.data, line.size);
    bool is_whole = written == (ssize_t)line.size;
    if (is_whole || (written > 0 && !take_back(fd, written))) {
        note_end(chain, line.data, (size_t)written);
    }
    buf_deinit(&line);
    return is_whole;
}

void
line_chain_start_at(struct line_chain *chain, struct slice line)
{
    if (line.size > OPENING_BYTES) {
        memcpy(chain->hash, line.data + OPENING_BYTES,
               MIN(line.size - OPENING_BYTES, HASH_DIGITS));
    }
}

bool
line_chain_verify(struct line_chain *chain, struct slice line)
{
    char head[HEAD_BYTES + 1];
    format_head(chain, head);
    hash_line(chain, line);
    return line.size >= HEAD_BYTES && memcmp(line.data, head, HEAD_BYTES) == 0;
}
