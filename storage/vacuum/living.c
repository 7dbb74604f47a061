/* living.c: the versions of a row that may still need an index entry.
 *
 * Rule 8 wants all of them known under the latch of the entry's leaf, where neither a long
 * chain nor a long value can be read. So a walk outside the gate marks the head that it began
 * with, and later walks end at that mark. They miss nothing, because a chain grows only at its
 * head. The mark is recognized by the address of its tuple, which a pin keeps unique. If it has
 * left the chain, a walk goes on to the end.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/heap/index/row_keys.h"
#include "storage/heap/version.h"
#include "storage/heap/walk.h"
#include "storage/vacuum/vacuum_internal.h"

/* A version and a pin on its page. */
static void
hold(struct version *version, struct page **page, const struct walk *walk)
{
    page_ref(walk->page);
    page_unpin(*page);
    *page = walk->page;
    *version = walk->version;
}

/* Has `tuple` the keys of a version that was walked over? One that is dead proves nothing: it
 * was not visited, or its long values may have been unreadable. */
static bool
repeats(const struct living *living, const struct version *earlier, struct slice tuple)
{
    return earlier->tuple.data != NULL && !vacuum__is_dead(living->vacuum, earlier) &&
           keys_equal(&living->vacuum->heap, living->definition, earlier->tuple, tuple);
}

/* The walk is at the head. */
static enum status
visit_chain(struct living *living, struct walk *walk, struct diag *diag)
{
    const struct version *version = &walk->version;
    struct version last = {0};
    struct page *last_page = NULL;
    bool there = true, in_gate = walk->warm != NULL;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && there && version->tuple.data != living->mark.tuple.data &&
           !vacuum__has_ended(living->vacuum, version)) {
        if (!vacuum__is_dead(living->vacuum, version) &&
            !repeats(living, &living->mark, version->tuple) &&
            !repeats(living, &last, version->tuple)) {
            status = living->visit(living->arg, version->tuple, in_gate, diag);
            if (status != STATUS_OK || living->answered) {
                break;
            }
            hold(&last, &last_page, walk);
        }
        status = in_gate ? STATUS_OK : vacuum__check_cancel(living->vacuum, diag);
        if (status == STATUS_OK) {
            status = walk_is_too_long(walk) ? VISIT_OUTSIDE : walk_step(walk, &there, diag);
        }
    }
    page_unpin(last_page);
    return status;
}

enum status
vacuum__visit_living(struct living *living, bool in_gate, struct diag *diag)
{
    struct vacuum *vacuum = living->vacuum;
    struct walk walk;
    bool there = false;
    walk_init(&walk, &vacuum->heap, living->row, in_gate ? &vacuum->warm : NULL);
    enum status status = walk_step(&walk, &there, diag);
    if (status == STATUS_OK && there) {
        struct walk head = walk;
        page_ref(head.page);
        status = visit_chain(living, &walk, diag);
        if (status == STATUS_OK && !in_gate && !living->answered) {
            hold(&living->mark, &living->mark_page, &head);
        }
        walk_end(&head);
    }
    walk_end(&walk);
    return status;
}

void
vacuum__forget_living(struct living *living)
{
    page_unpin(living->mark_page);
    living->mark_page = NULL;
    living->mark = (struct version){0};
    living->answered = false;
}
