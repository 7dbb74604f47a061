/* advisory_internal.h: what advisory.c and advisory_move.c share. The caller of each function
 * holds the mutex of the locks.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/advisory.h"

#define KEY_TEXT_BYTES 32

struct advisory_lock {
    struct named named;
    char key[KEY_TEXT_BYTES];
    uint32_t database;
    struct advisory_request request; /* the first one, for its key */
    struct list link;                /* in advisory_locks.all */
    struct list holds, queue;
};

struct advisory_hold {
    struct list lock_link, owner_link;
    struct advisory_lock *lock;
    struct advisory_owner *owner;
    bool shared, of_transaction;
    uint64_t savepoint; /* within which it was first taken */
    uint64_t count;
};

struct advisory_lock *advisory__find_or_add_lock(struct advisory_locks *locks,
                                                 uint32_t database,
                                                 const struct advisory_request *request);
/* Returns the owner's hold of that kind; a new one has the count 0. */
struct advisory_hold *advisory__find_or_add_hold(struct advisory_lock *lock,
                                                 struct advisory_owner *owner,
                                                 const struct advisory_request *request);
/* Deletes those of an owner's `holds` that were taken since the savepoint; 0: all of them. */
void advisory__delete_holds(struct advisory_locks *locks, struct list *holds,
                            uint64_t savepoint);
void advisory__drop_reserved(struct advisory_locks *locks);
/* A session that asks for a lock has claimed those that it holds. What is still reserved for it
 * it has given up behind the freeze, as by DISCARD ALL. The owner queues for the lock. */
void advisory__drop_own_reservation(struct advisory_locks *locks,
                                    const struct advisory_owner *owner,
                                    struct advisory_lock *lock);

/* ---- advisory_retake.c ---- */
void advisory__begin_term(struct advisory_locks *locks, uint64_t term_before, int64_t now_ns);
/* The head of an offer lets the next primary vouch for what this one has. False: no client is
 * waiting for that, and the head says nothing. */
bool advisory__write_grants(const struct advisory_locks *locks, int64_t now_ns,
                            struct buf *out);
void advisory__inherit_grants(struct advisory_locks *locks, struct reader *in);
void advisory__drop_inherited(struct advisory_locks *locks);
/* Locks of that term need grants that were inherited. */
bool advisory__needs_inherited(const struct advisory_locks *locks, uint64_t term);
void advisory__note_grant(struct advisory_locks *locks, const struct advisory_lock *lock,
                          bool shared);
void advisory__note_release(struct advisory_locks *locks, const struct advisory_hold *hold);
/* True: advisory__log_forfeits() must come before anybody gets the lock. */
bool advisory__owes_forfeits(const struct advisory_locks *locks,
                             const struct advisory_lock *lock);
/* It releases the mutex while it waits. */
MUST_CHECK enum status advisory__log_forfeits(struct sql_context *cx);
/* Gives the session all locks of the list. False: none, for somebody may have held one. */
bool advisory__retake(struct sql_session *session, struct slice list);
/* For a replay: nobody else has had the lock since `term`, or in the present term if that is 0.
 * If so, this counts as a grant. */
bool advisory__vouch(struct sql_session *session, const struct advisory_lock *lock, bool shared,
                     uint64_t term);
