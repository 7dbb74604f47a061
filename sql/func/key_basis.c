/* key_basis.c: see key_basis.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/key_basis.h"
#include "sql/context.h"
#include "sql/func/implement.h"
#include "sql/func/key_step.h"

#include <gnu/libc-version.h>
#include <string.h>

enum { FORMAT_FIRST = 1, FORMAT_WITH_BASIS, FORMAT_WITH_ZONES, FORMAT_WITH_BODIES };

const struct key_basis key_basis_first = {.release = RELEASE_FIRST, .c_library = "2.36"};

static const struct {
    func_fn run;
    uint32_t corrected_in;
    bool uses_c_library;
} dependencies[] = {
#define CORRECTED(run_, major, minor, patch)                                                   \
    {.run = (run_), .corrected_in = RELEASE_NUMBER(major, minor, patch)},
#define USES_C_LIBRARY(run_) {.run = (run_), .uses_c_library = true},
#include "sql/func/key_basis.def"
#undef CORRECTED
#undef USES_C_LIBRARY
};

void
key_basis_add(struct key_basis *basis, const struct func *func)
{
    if (func == &key_step) { /* it may call regexp_matches(), which 0.6.0 had in no index */
        basis->release = MAX(basis->release, KEY_BASIS_SINCE);
    }
    for (size_t i = 0; func != NULL && i < ARRAY_SIZE(dependencies); i++) {
        if (dependencies[i].run == func->run) {
            basis->release = MAX(basis->release, dependencies[i].corrected_in);
            basis->c_library =
                dependencies[i].uses_c_library ? gnu_get_libc_version() : basis->c_library;
        }
    }
}

struct key_basis
key_basis_at(struct key_basis basis, uint32_t cluster_version)
{
    basis.release = MIN(basis.release, cluster_version);
    return cluster_version < KEY_BASIS_SINCE ? key_basis_first : basis;
}

bool
key_basis_equal(const struct key_basis *a, const struct key_basis *b)
{
    return a->release == b->release && strcmp(a->c_library, b->c_library) == 0 &&
           slice_equal(a->zones, b->zones) && slice_equal(a->inlined, b->inlined);
}

void
key_basis_write(const struct key_basis *basis, struct buf *out)
{
    if (key_basis_equal(basis, &key_basis_first)) {
        buf_u8(out, FORMAT_FIRST);
        return;
    }
    uint8_t format = basis->inlined.size > 0 ? FORMAT_WITH_BODIES
                     : basis->zones.size > 0 ? FORMAT_WITH_ZONES
                                             : FORMAT_WITH_BASIS;
    buf_u8(out, format);
    buf_u32(out, basis->release);
    buf_bytes(out, slice_from_text(basis->c_library));
    if (format >= FORMAT_WITH_ZONES) {
        buf_bytes(out, basis->zones);
    }
    if (format >= FORMAT_WITH_BODIES) {
        buf_bytes(out, basis->inlined);
    }
}

bool
key_basis_read(struct reader *in, struct arena *arena, struct key_basis *basis_out)
{
    unsigned format = read_u8(in);
    if (format < FORMAT_WITH_BASIS || format > FORMAT_WITH_BODIES) {
        *basis_out = key_basis_first;
        return format == FORMAT_FIRST;
    }
    basis_out->release = read_u32(in);
    struct slice version = read_bytes(in);
    basis_out->c_library = arena_strndup(arena, version.data, version.size);
    basis_out->zones =
        format >= FORMAT_WITH_ZONES ? arena_copy(arena, read_bytes(in)) : (struct slice){0};
    basis_out->inlined =
        format >= FORMAT_WITH_BODIES ? arena_copy(arena, read_bytes(in)) : (struct slice){0};
    return basis_out->release >= RELEASE_FIRST;
}

bool
func_follows_release(const struct func_call *call, uint32_t release)
{
    return call->cx == NULL || call->cx->key_release == 0 || call->cx->key_release >= release;
}
