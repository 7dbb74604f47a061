/* head.h: what a backup or a file of the log archive says about itself.
 *
 * Promises: a head can be read without a key, and holds no user data.
 * Thread:   pure functions.
 * See:      docs/format/backup.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/hash.h"
#include "cluster/archive.h"
#include "node/backup/restore_point.h"
#include "node/security/master_keys.h"
#include "storage/page/root.h"

#define BACKUP_MAGIC "RDBBACKP"
#define BACKUP_MAGIC_BYTES 8U
#define BACKUP_KEY_BYTES 32U
#define BACKUP_HEAD_BYTES_MAX 4096U
#define BACKUP_SITES_BYTES 1024U

enum backup_type { BACKUP_FULL = 1, BACKUP_INCREMENTAL, BACKUP_DIFFERENTIAL, BACKUP_LOG };

struct backup_head {
    enum backup_type type;
    uint64_t id, base_id; /* random; base_id is 0 for a full backup and for log */
    int64_t created_us;
    char version[32], cluster_name[NODE_NAME_MAX], node_name[NODE_NAME_MAX];
    struct log_lineage lineage;
    uint64_t position, term; /* of the last entry that the file contains */
    int64_t commit_time_us;  /* of the newest commit; 0 for log */
    bool is_compressed, is_encrypted;
    uint8_t wrapped_key[BACKUP_KEY_BYTES + KEY_WRAP_BYTES];
    /* pages only */
    struct hash128 state_hash;
    uint32_t page_size;
    uint8_t root[ROOT_RECORD_BYTES];
    char sites[BACKUP_SITES_BYTES]; /* the lines of sites.toml (node/config/sites.h) */
    /* log only */
    uint64_t first_position, previous_term; /* previous_term 0: not known */
    struct restore_point restore_point;     /* of the cluster, if this node knows one */
};

/* Each file has a key of its own. */
struct backup_key {
    uint8_t bytes[BACKUP_KEY_BYTES + KEY_WRAP_BYTES]; /* unwrapping needs the spare room */
};

const char *backup_type_name(enum backup_type type);
/* 0 unless `name` is full, incremental or differential. */
enum backup_type backup_type_named(const char *name);

/* Ids and hashes as users see them. */
struct hex_text {
    char text[33];
};
struct hex_text backup_id_text(uint64_t id);
struct hex_text backup_hash_text(struct hash128 hash);
uint64_t backup_id_parse(const char *text); /* 0: it is not an id */
uint64_t backup_id_draw(void);

/* Draws the file's key, and puts it into the head wrapped with the first master key. */
void backup_head_encrypt(struct backup_head *head, const struct master_keys *masters,
                         struct backup_key *key_out);

void backup_head_encode(const struct backup_head *head, struct buf *out); /* appends */
/* Reads the head at the start of `bytes`, and gives its size. STATUS_INVALID: these are not the
 * bytes of a backup; STATUS_CORRUPT; STATUS_UNSUPPORTED: a newer version wrote them. */
MUST_CHECK enum status backup_head_decode(struct slice bytes, struct backup_head *head_out,
                                          size_t *size_out, struct diag *diag);
#define BACKUP_DIGEST_BYTES 32U /* an encoded head ends with its SHA-256 */
