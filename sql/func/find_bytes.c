/* find_bytes.c: func__find() of implement.h, the search behind LIKE, strpos() and their kin.
 * It compares the needle's first and last byte with many places at once, by the widest vectors
 * that the processor has.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/implement.h"

#ifdef __x86_64__
#include <immintrin.h>
#endif

#define NEEDLE_SHORT_MAX 32

typedef uint8_t byte_vector __attribute__((vector_size(16)));

/* A byte of all ones for each of the 16 places from `at` on where the text has the needle's
 * first and last byte. */
static inline unsigned __int128
likely_places(const uint8_t *at, struct slice needle)
{
    byte_vector firsts, lasts;
    memcpy(&firsts, at, sizeof(firsts));
    memcpy(&lasts, at + needle.size - 1, sizeof(lasts));
    return (unsigned __int128)((firsts == needle.data[0]) &
                               (lasts == needle.data[needle.size - 1]));
}

/* `place_count` is at least the size of a vector. The last step may overlap the one before. */
static const uint8_t *
find_by_vectors(const uint8_t *text, size_t place_count, struct slice needle)
{
    for (size_t done = 0; done < place_count; done += sizeof(byte_vector)) {
        const uint8_t *at = text + MIN(done, place_count - sizeof(byte_vector));
        for (unsigned __int128 places = likely_places(at, needle); places != 0;
             places >>= 8, at++) {
            if ((uint8_t)places != 0 && memcmp(at, needle.data, needle.size) == 0) {
                return at;
            }
        }
    }
    return NULL;
}

#ifdef __x86_64__
/* As find_by_vectors(), with 32 places in a step. */
__attribute__((target("avx2"))) static const uint8_t *
find_by_avx2(const uint8_t *text, size_t place_count, struct slice needle)
{
    const __m256i first = _mm256_set1_epi8((char)needle.data[0]);
    const __m256i last = _mm256_set1_epi8((char)needle.data[needle.size - 1]);
    for (size_t done = 0; done < place_count; done += sizeof(__m256i)) {
        const uint8_t *step = text + MIN(done, place_count - sizeof(__m256i));
        const __m256i firsts = _mm256_loadu_si256((const void *)step);
        const __m256i lasts = _mm256_loadu_si256((const void *)(step + needle.size - 1));
        uint32_t places = (uint32_t)_mm256_movemask_epi8(
            _mm256_and_si256(_mm256_cmpeq_epi8(firsts, first), _mm256_cmpeq_epi8(lasts, last)));
        for (; places != 0; places &= places - 1) {
            const uint8_t *at = step + __builtin_ctz(places);
            if (memcmp(at, needle.data, needle.size) == 0) {
                return at;
            }
        }
    }
    return NULL;
}
#endif

/* memmem() prepares itself for long needles; people look for short ones, often many times. */
const uint8_t *
func__find(struct slice text, struct slice needle)
{
    if (needle.size == 0 || needle.size > text.size) {
        return needle.size == 0 ? text.data : NULL;
    }
    if (needle.size == 1) {
        return memchr(text.data, needle.data[0], text.size);
    }
    if (needle.size > NEEDLE_SHORT_MAX) {
        return memmem(text.data, text.size, needle.data, needle.size);
    }
    const size_t place_count = text.size - needle.size + 1;
#ifdef __x86_64__
    if (place_count >= sizeof(__m256i) && __builtin_cpu_supports("avx2")) {
        return find_by_avx2(text.data, place_count, needle);
    }
#endif
    if (place_count >= sizeof(byte_vector)) {
        return find_by_vectors(text.data, place_count, needle);
    }
    for (const uint8_t *at = text.data; at < text.data + place_count; at++) {
        if (((at[0] ^ needle.data[0]) | (at[needle.size - 1] ^ needle.data[needle.size - 1])) ==
                0 &&
            memcmp(at, needle.data, needle.size) == 0) {
            return at;
        }
    }
    return NULL;
}
