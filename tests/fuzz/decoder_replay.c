/* decoder_replay.c: runs a target of decoder.h without libFuzzer, on its seeds and on mutants
 * of them. Equal arguments give equal runs.
 *
 * Usage: TARGET MUTANTS [SEED]     status 0: nothing crashed, and mutants were accepted, too
 *        TARGET --corpus FOLDER    writes the seeds there, for libFuzzer
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/rng.h"
#include "base/vfs.h"
#include "tests/fuzz/decoder.h"

#include <stdio.h>
#include <stdlib.h>

#define SEEDS_MAX 256U
#define RUN_BYTES_MAX 16U

struct seeds {
    struct slice list[SEEDS_MAX];
    unsigned count;
};

/* Mostly a place near bytes that are not zero, for some formats are padded with many zeros. */
static size_t
draw_place(struct rng *rng, struct slice bytes)
{
    size_t at = rng_below(rng, bytes.size);
    for (unsigned i = 0; i < 16 && bytes.data[at] == 0; i++) {
        at = rng_below(rng, bytes.size);
    }
    return rng_below(rng, 4) == 0 ? (at + rng_below(rng, 8)) % bytes.size : at;
}

/* Appends what replaces the start of `rest`, and gives the number of bytes that it replaces. */
static size_t
replace(struct rng *rng, const struct seeds *seeds, struct slice rest, struct buf *out)
{
    static const uint8_t edges[] = {0, 0, 1, 0x7f, 0x80, 0xff, 0xff, '9'};
    size_t size = 1 + rng_below(rng, MIN((size_t)RUN_BYTES_MAX, rest.size));
    size_t width = (size_t)1 << rng_below(rng, 4);
    width = MIN(width, rest.size);
    struct slice other = seeds->list[rng_below(rng, seeds->count)];
    size_t from = draw_place(rng, other);
    switch (rng_below(rng, 9)) {
    case 0:
        buf_u8(out, (uint8_t)(rest.data[0] ^ 1U << rng_below(rng, 8)));
        return 1;
    case 1:
        buf_u8(out, (uint8_t)(rest.data[0] + rng_below(rng, 5) - 2));
        return 1;
    case 2:
        buf_u8(out, other.data[from]);
        return 1;
    case 3:
    case 4:
        memset(buf_extend(out, width), edges[rng_below(rng, sizeof(edges))], width);
        return width;
    case 5: /* a run goes; or all the rest */
        return rng_below(rng, 8) == 0 ? rest.size : size;
    case 6: /* it comes twice */
        buf_append(out, rest.data, size);
        return 0;
    default: /* another seed's run replaces it, or comes before it */
        size = MIN(size, other.size - from);
        buf_append(out, other.data + from, size);
        return rng_below(rng, 2) == 0 ? size : 0;
    }
}

static void
mutate(struct rng *rng, const struct seeds *seeds, struct buf *bytes_io)
{
    struct buf next = BUF_EMPTY;
    size_t at = draw_place(rng, buf_slice(bytes_io));
    buf_append(&next, bytes_io->data, at);
    at += replace(rng, seeds, slice_make(bytes_io->data + at, bytes_io->size - at), &next);
    buf_append(&next, bytes_io->data + at, bytes_io->size - at);
    buf_deinit(bytes_io);
    *bytes_io = next;
}

/* From memory of the exact size, so that a sanitizer sees a read behind it. */
static bool
decode_copy(struct slice input)
{
    uint8_t *copy = malloc(input.size);
    ASSERT(copy != NULL);
    bool is_accepted =
        fuzz_decode(slice_make(memcpy(copy, input.data, input.size), input.size));
    free(copy);
    return is_accepted;
}

static int
replay(const struct seeds *seeds, uint64_t mutant_count, uint64_t seed)
{
    struct rng rng;
    uint64_t accepted_count = 0;
    rng_seed(&rng, seed);
    for (unsigned i = 0; i < seeds->count; i++) {
        if (!decode_copy(seeds->list[i])) {
            fprintf(stderr, "seed %u is refused\n", i);
            return 1;
        }
    }
    for (uint64_t i = 0; i < mutant_count; i++) {
        struct slice origin = seeds->list[i % seeds->count];
        struct buf mutant = BUF_EMPTY;
        buf_append(&mutant, origin.data, origin.size);
        do {
            mutate(&rng, seeds, &mutant);
        } while (mutant.size > 0 && rng_below(&rng, 2) == 0);
        if (mutant.size > 0 && !slice_equal(buf_slice(&mutant), origin)) {
            accepted_count += decode_copy(buf_slice(&mutant));
        }
        buf_deinit(&mutant);
    }
    printf("%u seeds, %llu mutants, %llu accepted\n", seeds->count,
           (unsigned long long)mutant_count, (unsigned long long)accepted_count);
    return accepted_count >= mutant_count / 100 ? 0 : 1; /* else a checksum stops them */
}

static int
write_corpus(const struct seeds *seeds, const char *dir)
{
    struct diag diag = {0};
    enum status status = vfs_make_dir(vfs_system(), dir, &diag);
    for (unsigned i = 0; i < seeds->count && status == STATUS_OK; i++) {
        char name[32];
        snprintf(name, sizeof(name), "seed-%u", i);
        status = vfs_write_file(vfs_system(), dir, name, seeds->list[i].data,
                                seeds->list[i].size, &diag);
    }
    if (status != STATUS_OK) {
        fprintf(stderr, "%s\n", diag.message);
    }
    return status == STATUS_OK ? 0 : 1;
}

int
main(int argc, char **argv)
{
    struct buf bytes = BUF_EMPTY;
    struct seeds seeds = {0};
    bool wants_corpus = argc == 3 && strcmp(argv[1], "--corpus") == 0;
    uint64_t mutant_count = argc > 1 ? strtoull(argv[1], NULL, 10) : 0;
    if (!wants_corpus && (mutant_count == 0 || argc > 3)) {
        fprintf(stderr, "usage: %s MUTANTS [SEED] | --corpus FOLDER\n", argv[0]);
        return 2;
    }
    fuzz_seeds(&bytes);
    for (struct reader in = reader_make(buf_slice(&bytes)); reader_left(&in) > 0;) {
        ASSERT(seeds.count < SEEDS_MAX);
        seeds.list[seeds.count++] = read_bytes(&in);
    }
    ASSERT(seeds.count > 0);
    int status = wants_corpus
                     ? write_corpus(&seeds, argv[2])
                     : replay(&seeds, mutant_count, argc > 2 ? strtoull(argv[2], NULL, 10) : 1);
    buf_deinit(&bytes);
    return status;
}
