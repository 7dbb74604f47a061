/* records.h: the backups that were taken from this node, in data/backup-history.
 *
 * Promises: BACKUP_RECORDS_MAX records outlive restarts and restores: the last completed full
 *           backup, those that the newest one builds on and replaces, and else the newest. A
 *           backup that was running when the node stopped counts as failed. No backup is both a
 *           base and replaced (ADR 0089). Dates follow the steps of the clock (calendar.h).
 * Thread:   any that may block.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "node/backup/head.h"

#define BACKUP_RECORDS_MAX 1000U
#define BACKUP_TEXT_BYTES 256U

struct backup_records;
struct known_backups;
struct services;

enum backup_status { BACKUP_IN_PROGRESS, BACKUP_COMPLETED, BACKUP_FAILED };

/* How a backup ended, as the program that wrote its file reports it. */
struct backup_outcome {
    enum backup_status status;
    bool is_verified;
    uint64_t size_bytes;
    char location[BACKUP_TEXT_BYTES], failure[BACKUP_TEXT_BYTES];
};

struct backup_record {
    uint64_t id, base_id;
    uint64_t replaced_by; /* the last backup that was begun to take its file; 0: none */
    enum backup_type type;
    int64_t start_us, end_us;
    uint64_t era; /* of these times (clock_steps.h) */
    uint64_t position;
    struct hash128 state_hash;
    uint64_t pages_id, epoch; /* which page files it was read from, and which of their roots */
    struct backup_outcome outcome;
};

void backup_record_encode(const struct backup_record *record, struct buf *out);
/* Reads the next record. Returns false at the end, or if it is malformed. */
bool backup_record_decode(struct reader *records, struct backup_record *out);

struct backup_records *backup_records_new(struct services *services,
                                          struct known_backups *known);
void backup_records_delete(struct backup_records *records);
/* Before the first checkpoint of this start. */
void backup_records_open(struct backup_records *records);

/* The time since the newest completed backup of the cluster ended, as far as this node has
 * heard; NAN: it knows of none. Backups with a date in the future do not count. Never
 * blocks. */
double backup_records_age_seconds(struct backup_records *records);
/* Tells that end and the known backups to the other members, and stores what they have told.
 * So the knowledge outlives restarts, and the node that took the backup. One thread calls this
 * periodically, and when the node stops. */
MUST_CHECK enum status backup_records_share(struct backup_records *records, struct diag *diag);

/* Sets record->pages_id and its era. `replaces_id`, unless 0, is the backup whose file the new
 * one will take: from now on it is no base, whatever becomes of the new one. STATUS_CONFLICT:
 * that one must stay, or the base is being replaced. */
MUST_CHECK enum status backup_records_add(struct backup_records *records,
                                          struct backup_record *record, uint64_t replaces_id,
                                          struct diag *diag);
/* STATUS_NOT_FOUND: there is no such backup. */
MUST_CHECK enum status backup_records_end(struct backup_records *records, uint64_t id,
                                          const struct backup_outcome *outcome,
                                          struct diag *diag);
/* The completed backup of today's page files that a backup of `type` can build on: the one with
 * `id`, or with 0 the newest that did not begin while the last full one was written. It is
 * neither `replaces_id` nor replaced already. */
MUST_CHECK enum status backup_records_find_base(struct backup_records *records,
                                                enum backup_type type, uint64_t id,
                                                uint64_t replaces_id,
                                                struct backup_record *base_out,
                                                struct diag *diag);
