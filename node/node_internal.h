/* node_internal.h: all modules of a node. Only the wiring includes this file: node.c,
 * modules.c, host.c and reload.c.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/link_locks.h"
#include "node/node.h"
#include "node/services/services.h"

/* Each module's field has the name of its struct, which the tables of tasks, peer calls and
 * views rely on. */
struct node {
    struct services *services;
    struct archiver *archiver;
    struct backup_records *backup_records;
    struct backup_sources *backup_sources;
    struct bootstrap *bootstrap;
    struct certificate *certificate;
    struct checkpointer *checkpointer;
    struct copies *copies;
    struct crash_loop *crash_loop;
    struct crashed_statements *crashed_statements;
    struct disk *disk;
    struct dispatcher *dispatcher;
    struct frontend *frontend;
    struct calendar *calendar;
    struct held_files *held_files;
    struct history *history;
    struct integrity *integrity;
    struct jobs *jobs;
    struct keeper *keeper;
    struct known_backups *known_backups;
    struct log_files *log_files;
    struct login_history *login_history;
    struct logins *logins;
    struct measurements *measurements;
    struct member_admin *member_admin;
    struct overrides *overrides;
    struct recovery *recovery;
    struct rest *rest; /* NULL while it is not open */
    struct state_hashes *state_hashes;
    struct switchover *switchover;
    struct tablespaces *tablespaces;
    struct upgrade *upgrade;

    const struct node_world *world; /* while the node is opened; NULL: the machine's */
    struct vfs_file *data_lock;     /* the data directory */
    struct link_locks link_locks;
    struct sql_host host;
    const char *server_version; /* as SHOW has it */
    bool cluster_runs;
};

/* ---- modules.c ---- */
void node__make_modules(struct node *node);
void node__delete_modules(struct node *node);
MUST_CHECK enum status node__start_tasks(struct node *node, struct diag *diag);
MUST_CHECK enum status node__open_rest(struct node *node, struct diag *diag);

/* ---- host.c: the tables of functions that sql, storage and cluster call ---- */
void node__init_host(struct node *node);
void node__tell_versions(struct node *node); /* of the store, to the cluster */
extern const struct apply_ops node__apply_ops;
void node__store_damaged(void *node, const struct diag *diag); /* store_options.on_damage */
enum status node__propose(void *node, enum entry_kind kind, struct slice payload,
                          struct waiter *waiter, struct diag *diag);
