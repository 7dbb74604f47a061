/* entry_fuzz.c: entries of the log. An input is read as an entry, and then its payload again in
 * an envelope with the right checksum.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "proto/entry.h"
#include "tests/fuzz/decoder.h"

static void
add_entry(struct buf *seeds, enum entry_kind kind, struct buf *payload)
{
    struct buf entry = BUF_EMPTY;
    entry_encode(&entry, kind, buf_slice(payload));
    buf_bytes(seeds, buf_slice(&entry));
    buf_deinit(&entry);
    buf_clear(payload);
}

void
fuzz_seeds(struct buf *seeds_out)
{
    struct buf effects = BUF_EMPTY, payload = BUF_EMPTY;
    const struct gtid gtid = {
        .origin = UINT64_MAX / 3, .incarnation = 2, .term = 300, .number = 4};
    const struct slice tuples[] = {slice_from_text("one"), slice_from_text("another")};
    struct effect effect = {.object = {20000},
                            .table = {20001},
                            .row = {70000},
                            .reason = GENERATION_CREATE,
                            .number = 2,
                            .bytes = tuples[0]};
    for (effect.kind = EFFECT_INSERT; effect.kind <= EFFECT_ROLLBACK; effect.kind++) {
        if (effect.kind == EFFECT_INSERT_ROWS) {
            effect_encode_rows(&effects, effect.object, effect.row, tuples, ARRAY_SIZE(tuples));
        } else {
            effect_encode(&effects, &effect);
        }
    }
    txn_record_encode(&payload, &(struct txn_record){.gtid = gtid, .commit_time_us = 1});
    txn_record_encode(&payload, &(struct txn_record){.gtid = gtid,
                                                     .rolled_back = slice_from_text("\1\2"),
                                                     .parts = slice_from_text("\5\6"),
                                                     .effects = buf_slice(&effects)});
    add_entry(seeds_out, ENTRY_TXNS, &payload);
    txn_part_encode(&payload, gtid, buf_slice(&effects));
    add_entry(seeds_out, ENTRY_TXN_PART, &payload);
    txn_part_encode(&payload, gtid, slice_make(NULL, 0));
    add_entry(seeds_out, ENTRY_TXN_ABORT, &payload);
    sequence_mark_encode(&payload, &(struct sequence_mark){.object = {20002}, .value = -5});
    add_entry(seeds_out, ENTRY_SEQUENCE, &payload);
    upgrade_entry_encode(&payload, this_release.version);
    add_entry(seeds_out, ENTRY_UPGRADE, &payload);
    buf_deinit(&effects);
    buf_deinit(&payload);
}

static enum status
read_effects(struct slice bytes, struct diag *diag)
{
    struct reader in = reader_make(bytes);
    struct effect effect;
    enum status status;
    while ((status = effect_decode(&in, &effect, diag)) == STATUS_OK) {
        ASSERT(effect.bytes.size == 0 || (effect.bytes.data >= bytes.data &&
                                          effect.bytes.data + effect.bytes.size <= in.end));
    }
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

static enum status
read_payload(const struct entry_view *entry, struct diag *diag)
{
    struct reader in = reader_make(entry->payload);
    struct txn_record record;
    struct sequence_mark mark;
    uint32_t version = 0;
    enum status status = STATUS_OK;
    switch (entry->kind) {
    case ENTRY_TXNS:
        while ((status = txn_record_decode(&in, &record, diag)) == STATUS_OK) {
            TRY(read_effects(record.effects, diag));
        }
        break;
    case ENTRY_TXN_PART:
    case ENTRY_TXN_ABORT:
        TRY(txn_part_decode(entry->payload, &record.gtid, &record.effects, diag));
        return read_effects(record.effects, diag);
    case ENTRY_SEQUENCE:
        while (status == STATUS_OK) {
            status = sequence_mark_decode(&in, &mark, diag);
        }
        break;
    case ENTRY_UPGRADE:
        return upgrade_entry_decode(entry->payload, &version, diag);
    case ENTRY_MEMBERSHIP:
    case ENTRY_TERM_START:
        break;
    }
    return status == STATUS_NOT_FOUND ? STATUS_OK : status;
}

bool
fuzz_decode(struct slice input)
{
    struct diag diag = {0};
    struct entry_view view;
    struct reader in = reader_make(input);
    bool is_accepted = false;
    (void)fuzz_accepts(entry_decode(input, &view, &diag), &diag);
    (void)read_slice(&in, read_u8(&in));
    struct slice payload = read_slice(&in, MIN(reader_left(&in), ENTRY_BYTES_MAX));
    for (enum entry_kind kind = ENTRY_TXNS; kind <= ENTRY_UPGRADE; kind++) {
        struct buf entry = BUF_EMPTY;
        diag_clear(&diag);
        entry_encode(&entry, kind, payload);
        ASSERT(entry_decode(buf_slice(&entry), &view, &diag) == STATUS_OK);
        ASSERT(view.kind == kind && slice_equal(view.payload, payload));
        view.payload = payload; /* nothing lies behind this one */
        is_accepted |= fuzz_accepts(read_payload(&view, &diag), &diag) &&
                       kind != ENTRY_MEMBERSHIP && kind != ENTRY_TERM_START;
        buf_deinit(&entry);
    }
    return is_accepted;
}
