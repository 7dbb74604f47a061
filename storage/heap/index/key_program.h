/* key_program.h: index keys and conditions that are computed, as sql gives them to storage.
 *
 * Promises: a program is a pure function of a row: the same on every node and at any time. Its
 *           bytes are part of the index's definition (docs/adr/0017-computed-index-keys.md).
 *           A node that would compute other keys with it does not open it.
 * Owns:     open() gives a program to the definition, close() takes it back.
 * Thread:   run() from any thread, also many at once and under latches: it neither sleeps nor
 *           reads pages, and no cancel ends it.
 * Fails:    open(): bytes of a newer version, or a program for another version of a system
 *           library. run(): what the expression says, 22012 ...
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "base/status.h"
#include "storage/value/tuple.h"

struct key_program;
struct term_sink; /* storage/btree/terms.h */
/* Gives each part of a value that an inverted index has an entry for to term_sink_add(). It is
 * a pure function, like a program. */
typedef void term_split_fn(struct slice value, struct term_sink *sink);

struct key_program_ops {
    enum status (*open)(struct slice bytes, struct key_program **program_out,
                        struct diag *diag);
    void (*close)(struct key_program *program); /* NULL is fine */
    /* `values`: the columns that the program reads, in the order of the definition, all plain.
     * *holds_out false: the row is not in the index, and `out` gets nothing. Else the bytes of
     * each computed column are appended to `out` behind one another, and `keys` tells them:
     * their slices are good until `out` changes. */
    enum status (*run)(struct key_program *program, const struct column_value *values,
                       struct buf *out, struct column_value *keys, bool *holds_out,
                       struct diag *diag);
    /* Does it call a function as an earlier release did, where queries now get corrected
     * results? Its index is kept up and enforces uniqueness, but it must not be searched. */
    bool (*is_outdated)(const struct key_program *program);
    /* For a kind of terms from TERMS_SPLIT_FIRST on; NULL: it is unknown. */
    term_split_fn *(*splitter)(unsigned kind);
};
