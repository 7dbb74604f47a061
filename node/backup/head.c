/* head.c: see head.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/backup/head.h"
#include "base/codec.h"
#include "base/errors.h"
#include "storage/page/page_format.h"

#include <inttypes.h>
#include <openssl/rand.h>
#include <openssl/sha.h>
#include <stdio.h>
#include <stdlib.h>

#define FORMAT_FIRST 1U
#define FORMAT 2U /* adds a restore point or the sites, which older readers skip */
#define SIZE_AT 12U
#define FLAG_COMPRESSED 1U
#define FLAG_ENCRYPTED 2U

/* ---- names and keys ---- */

const char *
backup_type_name(enum backup_type type)
{
    static const char *const names[] = {"unknown", "full", "incremental", "differential",
                                        "log"};
    return names[(size_t)type < ARRAY_SIZE(names) ? type : 0];
}

enum backup_type
backup_type_named(const char *name)
{
    for (enum backup_type type = BACKUP_FULL; type < BACKUP_LOG; type++) {
        if (strcmp(name, backup_type_name(type)) == 0) {
            return type;
        }
    }
    return 0;
}

struct hex_text
backup_id_text(uint64_t id)
{
    struct hex_text hex;
    snprintf(hex.text, sizeof(hex.text), "%016" PRIx64, id);
    return hex;
}

struct hex_text
backup_hash_text(struct hash128 hash)
{
    struct hex_text hex;
    snprintf(hex.text, sizeof(hex.text), "%016" PRIx64 "%016" PRIx64, hash.high, hash.low);
    return hex;
}

uint64_t
backup_id_parse(const char *text)
{
    uint64_t id = strtoull(text, NULL, 16);
    return strcmp(text, backup_id_text(id).text) == 0 ? id : 0;
}

uint64_t
backup_id_draw(void)
{
    uint8_t bytes[sizeof(uint64_t)];
    ASSERT(RAND_bytes(bytes, sizeof(bytes)) == 1);
    return get_u64(bytes) | 1;
}

void
backup_head_encrypt(struct backup_head *head, const struct master_keys *masters,
                    struct backup_key *key_out)
{
    ASSERT(RAND_priv_bytes(key_out->bytes, BACKUP_KEY_BYTES) == 1);
    master_keys_wrap(masters, slice_make(key_out->bytes, BACKUP_KEY_BYTES), head->wrapped_key);
    head->is_encrypted = true;
}

/* ---- bytes ---- */

void
backup_head_encode(const struct backup_head *head, struct buf *out)
{
    size_t start = out->size;
    bool has_point = head->restore_point.cluster_id != 0, has_sites = head->sites[0] != '\0';
    buf_append(out, BACKUP_MAGIC, BACKUP_MAGIC_BYTES);
    buf_u16(out, has_point || has_sites ? FORMAT : FORMAT_FIRST);
    buf_u16(out, FORMAT_FIRST); /* min_reader */
    buf_u32(out, 0);
    buf_bytes(out, slice_from_text(head->version));
    buf_bytes(out, slice_from_text(head->cluster_name));
    buf_bytes(out, slice_from_text(head->node_name));
    buf_u8(out, (uint8_t)head->type);
    buf_u8(out, (uint8_t)((head->is_compressed ? FLAG_COMPRESSED : 0) |
                          (head->is_encrypted ? FLAG_ENCRYPTED : 0)));
    buf_u64(out, head->id);
    buf_u64(out, head->base_id);
    buf_u64(out, (uint64_t)head->created_us);
    buf_u64(out, head->lineage.cluster_id);
    buf_u64(out, head->lineage.timeline);
    buf_u64(out, head->position);
    buf_u64(out, head->term);
    buf_u64(out, (uint64_t)head->commit_time_us);
    buf_append(out, head->wrapped_key, sizeof(head->wrapped_key));
    if (head->type == BACKUP_LOG) {
        buf_u64(out, head->first_position);
        buf_u64(out, head->previous_term);
    } else {
        buf_u64(out, head->state_hash.low);
        buf_u64(out, head->state_hash.high);
        buf_u32(out, head->page_size);
        buf_append(out, head->root, sizeof(head->root));
    }
    if (has_point) {
        restore_point_encode(&head->restore_point, out);
    } else if (has_sites) {
        buf_bytes(out, slice_from_text(head->sites));
    }
    size_t size = out->size - start;
    uint8_t *digest = buf_extend(out, BACKUP_DIGEST_BYTES);
    put_u32(out->data + start + SIZE_AT, (uint32_t)(size + BACKUP_DIGEST_BYTES));
    SHA256(out->data + start, size, digest);
}

static void
read_text(struct reader *in, char *text, size_t size)
{
    struct slice bytes = read_bytes(in);
    snprintf(text, size, "%.*s", (int)bytes.size,
             bytes.size > 0 ? (const char *)bytes.data : "");
}

static void
read_array(struct reader *in, uint8_t *array, size_t size)
{
    struct slice bytes = read_slice(in, size);
    if (bytes.size == size) {
        memcpy(array, bytes.data, size);
    }
}

/* False: they make no sense. A later format may have more fields behind these. */
static bool
read_fields(struct reader *in, unsigned format, struct backup_head *head)
{
    read_text(in, head->cluster_name, sizeof(head->cluster_name));
    read_text(in, head->node_name, sizeof(head->node_name));
    head->type = (enum backup_type)read_u8(in);
    uint8_t flags = read_u8(in);
    head->is_compressed = (flags & FLAG_COMPRESSED) != 0;
    head->is_encrypted = (flags & FLAG_ENCRYPTED) != 0;
    head->id = read_u64(in);
    head->base_id = read_u64(in);
    head->created_us = (int64_t)read_u64(in);
    head->lineage.cluster_id = read_u64(in);
    head->lineage.timeline = read_u64(in);
    head->position = read_u64(in);
    head->term = read_u64(in);
    head->commit_time_us = (int64_t)read_u64(in);
    read_array(in, head->wrapped_key, sizeof(head->wrapped_key));
    if (head->type == BACKUP_LOG) {
        head->first_position = read_u64(in);
        head->previous_term = read_u64(in);
        if (format > FORMAT_FIRST && reader_left(in) > 0) {
            head->restore_point = restore_point_decode(in);
        }
        return !in->failed && head->first_position >= 1 &&
               head->first_position <= head->position && head->position <= INT64_MAX;
    }
    head->state_hash.low = read_u64(in);
    head->state_hash.high = read_u64(in);
    head->page_size = read_u32(in);
    read_array(in, head->root, sizeof(head->root));
    if (format > FORMAT_FIRST && reader_left(in) > 0) {
        read_text(in, head->sites, sizeof(head->sites));
    }
    return !in->failed && head->type >= BACKUP_FULL && head->type < BACKUP_LOG &&
           head->page_size >= PAGE_SIZE_MIN && head->page_size <= PAGE_SIZE_MAX;
}

static enum status
head_is_damaged(struct diag *diag)
{
    diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
              "the head of the file is damaged or truncated");
    diag_hint(diag, "Copy the file again, or use another backup.");
    return STATUS_CORRUPT;
}

enum status
backup_head_decode(struct slice bytes, struct backup_head *head_out, size_t *size_out,
                   struct diag *diag)
{
    uint8_t digest[BACKUP_DIGEST_BYTES];
    struct reader in = reader_make(bytes);
    *head_out = (struct backup_head){0};
    *size_out = 0;
    if (!slice_equal(read_slice(&in, BACKUP_MAGIC_BYTES), slice_from_text(BACKUP_MAGIC))) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                  "the file is not a RustyDB backup");
        diag_hint(diag, "Name a file that rusty-db-backup wrote. psql loads SQL dumps.");
        return STATUS_INVALID;
    }
    unsigned format = read_u16(&in);
    unsigned min_reader = read_u16(&in);
    size_t size = read_u32(&in);
    read_text(&in, head_out->version, sizeof(head_out->version));
    if (in.failed || size > bytes.size ||
        size < (size_t)(in.next - bytes.data) + sizeof(digest)) {
        return head_is_damaged(diag);
    }
    in.end = bytes.data + size - sizeof(digest);
    SHA256(bytes.data, size - sizeof(digest), digest);
    if (memcmp(digest, in.end, sizeof(digest)) != 0) {
        return head_is_damaged(diag);
    }
    if (min_reader > FORMAT) {
        diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "the file has backup format %u, and this version reads format %u", min_reader,
                  FORMAT);
        diag_hint(diag, "Use the programs of RustyDB %s or newer.", head_out->version);
        return STATUS_UNSUPPORTED;
    }
    *size_out = size;
    return read_fields(&in, format, head_out) ? STATUS_OK : head_is_damaged(diag);
}
