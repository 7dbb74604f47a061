/* sparse.c: see sparse.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/sparse.h"
#include "base/macros.h"

#include <stdbool.h>
#include <stdlib.h>
#include <sys/mman.h>

/* AddressSanitizer looks for pointers, and checks bounds, only in what malloc() gave out. */
#ifdef __SANITIZE_ADDRESS__
#define USES_MALLOC true
#else
#define USES_MALLOC false
#endif

void *
sparse_new(size_t size_bytes)
{
    void *array = USES_MALLOC ? calloc(1, size_bytes)
                              : mmap(NULL, size_bytes, PROT_READ | PROT_WRITE,
                                     MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    ASSERT(array != NULL && array != MAP_FAILED);
    return array;
}

void
sparse_delete(void *array, size_t size_bytes)
{
    if (USES_MALLOC) {
        free(array);
    } else if (array != NULL) {
        munmap(array, size_bytes);
    }
}
