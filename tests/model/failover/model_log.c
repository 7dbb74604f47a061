/* model_log.c: see model_log.h. SPDX-License-Identifier: Apache-2.0 */
#include "tests/model/failover/model_log.h"
#include "base/macros.h"

uint8_t
model_log_submit(struct model_log *log, struct model_entry entry)
{
    if (entry.term != log->term) {
        return MODEL_NOWHERE;
    }
    ASSERT(log->count < MODEL_ENTRIES_MAX);
    log->entries[log->count] = entry;
    return log->count++;
}

void
model_log_commit(struct model_log *log, struct model_entry entry)
{
    ASSERT(entry.term == log->term);
    log->agreed = (uint8_t)(model_log_submit(log, entry) + 1);
}

void
model_log_elect(struct model_log *log)
{
    while (log->count > log->agreed) {
        log->entries[--log->count] = (struct model_entry){0};
    }
    log->term++;
    model_log_commit(log, (struct model_entry){.kind = MODEL_TERM_START, .term = log->term});
}

uint8_t
model_log_term_at(const struct model_log *log, uint8_t applied)
{
    return applied == 0 ? 1 : log->entries[applied - 1].term;
}

uint8_t
model_log_end_of(const struct model_log *log, uint8_t term)
{
    uint8_t end = log->agreed;
    while (end > 0 && log->entries[end - 1].term > term) {
        end--;
    }
    return end;
}

uint8_t
model_log_version(const struct model_log *log, uint8_t rows, uint8_t applied)
{
    while (applied > 0 && (log->entries[applied - 1].rows & rows) == 0) {
        applied--;
    }
    return applied;
}

unsigned
model_log_count(const struct model_log *log, struct model_entry like, uint8_t applied)
{
    unsigned count = 0;
    for (uint8_t i = 0; i < applied; i++) {
        count += log->entries[i].kind == like.kind && log->entries[i].owner == like.owner;
    }
    return count;
}
