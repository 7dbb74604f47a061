/* overrides_internal.h: what the statement (overrides.c) and the view (overrides_view.c) use of
 * one node's part (overrides_node.c).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/release.h"
#include "cluster/cluster.h"
#include "node/config/override_file.h"
#include "node/operate/overrides.h"

#include <stdatomic.h>

#define KEYS_IN_LOG_SINCE RELEASE_NUMBER(0, 6, 1)
/* In the catalog, a key's row holds its value as in TOML, or this after RESET. */
#define KEY_IS_RESET ""
/* The row with the id of the cluster that has set the archive command, in hexadecimal. A
 * space and the position of the log at that time follow. */
#define ARCHIVE_CLUSTER_ROW "archive_cluster_id"

struct overrides {
    struct services *services;
    struct logins *logins;
    struct archiver *archiver;
    unsigned max_connections;    /* the setting, or what the limit of open files allows */
    atomic_bool is_asking;       /* a session of this node runs the statement */
    atomic_bool is_taken;        /* a thread has the turn, which guards the rest */
    _Atomic(uint64_t) archivers; /* see overrides_archivers.c; it needs no turn */
    uint64_t saved_archivers;
    struct heard_summary {
        _Atomic(uint64_t) id, summary;
    } heard[CLUSTER_MEMBERS_MAX]; /* by seat; see overrides_troubles.c; it needs no turn */

    struct arena arena;            /* of the next two */
    struct override_values stored; /* the rows of the catalog */
    const char *archive_command;   /* its row, without quotes; NULL: none, or reset */
    uint64_t archive_cluster_id;
    uint64_t archive_epoch; /* a hash of its row; 0 without one */
    uint64_t catalog_csn;   /* at which the rows were read; 0: read them again */
    int64_t due_ns;         /* when the file is compared with them again; monotonic */

    char problems[KEY_COUNT][DIAG_TEXT_MAX]; /* why a stored value is not taken; "": it is */
    bool awaits_restart[KEY_COUNT];
    bool overrules_edit[KEY_COUNT]; /* a statement has just named the key */
};

void overrides__take_turn(struct overrides *overrides);
void overrides__end_turn(struct overrides *overrides);
bool overrides__are_in_log(const struct overrides *overrides);

/* Returns what to say if too few of the former archivers are left, or else NULL. */
const char *overrides__archive_loss(struct overrides *overrides, unsigned archiver_count,
                                    unsigned member_count);

/* ---- with the turn ---- */
void overrides__read_archivers(struct overrides *overrides);
void overrides__share_archivers(struct overrides *overrides, struct arena *arena);
/* Returns why the cluster's value of the key is not in force here, or "". */
const char *overrides__note_on(const struct overrides *overrides, int no, struct arena *arena);
void overrides__note_troubles(struct overrides *overrides, struct arena *arena);

/* The values of a `change` are like the rows of the catalog. With `mends_file`, a file that
 * cannot be read counts as empty. */
struct override_change {
    struct override_values values;
    bool mends_file;
};
/* Would this node start with the change? */
MUST_CHECK enum status overrides__check(struct overrides *overrides,
                                        const struct override_change *change,
                                        struct arena *arena, struct diag *diag);
/* Makes the change on this node alone. `changed_out` marks the keys that it has touched. */
MUST_CHECK enum status overrides__write(struct overrides *overrides,
                                        const struct override_change *change,
                                        bool changed_out[KEY_COUNT], struct arena *arena,
                                        struct diag *diag);
/* Takes over what the catalog has. Fails only if that cannot be read. */
MUST_CHECK enum status overrides__follow(struct overrides *overrides, struct waiter *waiter,
                                         bool mends_file, struct diag *diag);
