/* key_basis.h: what the results of immutable functions depend on besides their arguments.
 *
 * An index stores such results, so its key program records this basis. Three things can change
 * under an index: a release corrects a function; the system gets another C library, whose
 * mathematical functions may round differently; or its tz data gives a zone other rules. Text
 * functions need no basis, because they use RustyDB's own tables (base/unicode.h).
 * The body of a user's function is a part of the program, and the basis tells whether it has
 * been replaced since. The same holds for the fields of a row that it takes as a whole.
 *
 * Promises: a corrected function still gives its earlier results to a key program of an earlier
 *           release, and to partition keys until finalize: it asks func_follows_release().
 * Thread:   pure functions.
 * See:      key_basis.def, docs/adr/0017-computed-index-keys.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"
#include "base/release.h"
#include "sql/func/func.h"

#define KEY_BASIS_SINCE RELEASE_NUMBER(0, 6, 1) /* earlier releases store none */

struct key_basis {
    uint32_t release;      /* the newest that has corrected one of the functions */
    const char *c_library; /* the version of glibc; key_basis_first's if no function uses it */
    struct slice zones;   /* by zone_write(): the rules of the zones that a key program names */
    struct slice inlined; /* its expressions with the bodies of users' functions, as text */
};
/* Of every key program that stores no basis. Release 0.6.0 runs on Debian 12 only. */
extern const struct key_basis key_basis_first;

/* Adds what the function depends on in this process. NULL is fine. */
void key_basis_add(struct key_basis *basis, const struct func *func);
/* The nearest basis that all binaries of a cluster of this version know. */
struct key_basis key_basis_at(struct key_basis basis, uint32_t cluster_version);
bool key_basis_equal(const struct key_basis *a, const struct key_basis *b);

/* The head of a key program (docs/format/key_program.md). False: it is none of this version.
 * What is read lies in `arena`. */
void key_basis_write(const struct key_basis *basis, struct buf *out);
bool key_basis_read(struct reader *in, struct arena *arena, struct key_basis *basis_out);

/* Is this call to give the results that `release` has corrected? */
bool func_follows_release(const struct func_call *call, uint32_t release);
