/* line_chain.h: a file of JSON lines in which each line names the SHA-256 of the one before.
 *
 *   {"previous":"<64 hexadecimal digits>",..}        the hash leaves the line feed out
 *
 * Promises: changing, removing or inserting a line breaks the chain at the next line. A line
 *           that the disk takes only in part is taken back. One that a power loss has cut
 *           short stays, and the chain goes on over it.
 * Does not: sync, or protect the end of the chain: keep its last hash elsewhere.
 * Thread:   one at a time.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"

#include <stdbool.h>

#define CHAIN_LINE_BYTES_MAX ((size_t)1 << 20)

struct line_chain {
    char hash[65]; /* of the last line; zeros before the first */
    bool is_cut;   /* the file does not end with a line feed */
};

void line_chain_init(struct line_chain *chain);
/* Goes on after a line with this hash. False: the text is no hash, and nothing changes. */
bool line_chain_set_hash(struct line_chain *chain, const char *text);

/* Goes on from the last line of a file. After an empty file the hash stays, so a chain runs
 * through rotated files. False: see errno. */
bool line_chain_resume(struct line_chain *chain, int fd);
/* `members`: those of a JSON object, without braces. False: the line is missing or cut. */
bool line_chain_append(struct line_chain *chain, int fd, struct slice members);

/* Takes the hash that the first line to be verified names, if it names one. */
void line_chain_start_at(struct line_chain *chain, struct slice line);
/* Moves on by a line without its line feed. False: the line does not name the last one;
 * neither does a line that was cut within its hash. */
bool line_chain_verify(struct line_chain *chain, struct slice line);
