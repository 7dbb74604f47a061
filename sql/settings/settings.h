/* settings.h: what SET, SHOW and pg_settings know.
 *
 * Promises: names are found without case; a value is checked before it is taken; a change
 *           inside a transaction goes with it, SET LOCAL always at its end.
 *           Any name with a dot is a custom setting, as in PostgreSQL.
 * Owns:     texts of the values that differ from the default.
 * Thread:   the session's.
 * Fails:    42704 unknown, 22023 bad value, 55P02 not changeable here, 0A000 not built, 54000
 *           too many custom settings.
 * See:      settings.def, settings_value.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/net.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/rows/change.h"
#include "sql/settings/settings_value.h"
#include "sql/types/encoding.h"
#include "sql/types/routine_setting.h"

/* A value of the session. The first SETTING_COUNT are those of settings.def, in its order;
 * custom settings ("myapp.user_id") follow and stay until the session ends. */
struct setting_slot {
    char *name;    /* owned; of a custom setting, else NULL */
    char *value;   /* owned; by SET; NULL: none */
    char *startup; /* owned; of the start-up packet: RESET's value; NULL: the default */
};

struct setting_undo {
    size_t slot;
    bool is_local; /* undone by COMMIT, too */
    char *value;   /* owned; NULL: the default */
};

/* What the settings that are only shown are taken from; texts are borrowed. */
struct settings_facts {
    const char *server_version, *cluster_name, *data_dir;
    /* 0: the setting's default */
    int64_t max_connections, reserved_connections, max_standbys, port, page_size, cache_bytes;
    const bool *vacuums; /* as it is now; NULL: the default */
    bool has_tls;
    char collate[16], ctype[16];     /* of the database; "": the setting's default */
    enum database_encoding encoding; /* of the database */
    struct zones *zones;
    struct store *store; /* has the cluster's version */
};

/* Of the session as it is now: settings that change by themselves. */
struct settings_now {
    bool in_hot_standby, reads_strong;
    const char *isolation, *read_only; /* of the transaction; NULL: as the next one's */
};

/* rustydb.read_consistency as it was set. */
enum settings_reads {
    SETTINGS_READS_OF_NODE,
    SETTINGS_READS_STRONG,
    SETTINGS_READS_BOUNDED,
    SETTINGS_READS_SESSION,
    SETTINGS_READS_LOCAL
};

struct settings {
    struct setting_slot *slots;
    size_t slot_count, slot_capacity;
    struct settings_facts facts;
    struct settings_now now;
    bool in_maintenance; /* maintenance_mode is read_only, as the session last read it */
    /* facts as texts */
    char max_connections[24], reserved_connections[24], max_standbys[24], port[24];
    char page_size[24], cache_size[24];
    struct setting_undo *undo;
    size_t undo_count, undo_capacity;
    /* Counts changes of what a statement's meaning or plan depends on: search_path, the style
     * of texts, and `disabled`. A plan made before such a change is made anew. */
    uint64_t meaning_changes;
    uint64_t serializable_changes; /* of the field `serializable` */
    uint64_t style_changes;        /* those of them that only change how a literal is read */
    uint64_t detour_count;         /* see settings_begin_call() */
    uint64_t role_changes;
    uint64_t change_count;    /* rises when any value may have changed */
    uint64_t lasting_changes; /* rises when a statement sets or undoes one without LOCAL */
    /* read on every statement */
    struct session_roles roles;
    const char *search_path; /* borrowed from its slot */
    struct text_style style;
    const struct encoding *client_encoding; /* NULL: it needs no conversion */
    bool refuses_escaped_quotes, warns_of_escapes;
    struct disabled_methods disabled;
    struct parallel_limits parallel;
    bool read_only, says_uncommitted, serializable;
    bool repeatable_read;                  /* also under SERIALIZABLE */
    bool tracks_plpgsql, tracks_sql;       /* track_functions */
    bool is_replica;                       /* session_replication_role */
    bool plans_generic, plans_custom;      /* plan_cache_mode forces that */
    bool checks_asserts;                   /* plpgsql.check_asserts */
    unsigned extra_errors, extra_warnings; /* of PL/pgSQL: bits of enum extra_check */
    enum settings_reads reads;
    int64_t max_staleness_ns;
    /* 0: none */
    int64_t lock_timeout_ns, statement_timeout_ns, idle_in_transaction_timeout_ns;
    int64_t idle_session_timeout_ns;
    struct keepalive keepalive;
    uint64_t statement_memory_bytes, work_bytes, replay_limit_bytes;
    uint64_t temp_limit_bytes; /* 0: none */
    int64_t slow_statement_ns; /* -1: none is slow */
};

void settings_init(struct settings *settings, const struct settings_facts *facts);
void settings_deinit(struct settings *settings);
/* NULL: unknown. Borrowed until the next change. */
const char *settings_get(const struct settings *settings, const char *name);
/* `value` NULL: back to the default. */
MUST_CHECK enum status settings_set(struct settings *settings, const char *name,
                                    const char *value, bool is_local, bool in_transaction,
                                    struct diag *diag);
/* A start-up packet's: RESET goes back to it. */
MUST_CHECK enum status settings_set_startup(struct settings *settings, const char *name,
                                            const char *value, struct diag *diag);
/* SETTING_ROLE or SETTING_SESSION_AUTHORIZATION; SETTING_COUNT for any other name. */
enum setting_id settings_role_id(const char *name);
/* Is it transaction_isolation, _read_only or _deferrable? settings_begin_call() skips these. */
bool settings_is_transaction_mode(const char *name);
enum setting_scope { SCOPE_SESSION, SCOPE_LOCAL, SCOPE_STARTUP };
/* Only this changes those two settings. `role` NULL: the default; id 0: NONE. */
MUST_CHECK enum status settings_set_role(struct settings *settings, enum setting_id id,
                                         const struct role *role, enum setting_scope scope,
                                         struct diag *diag);
/* All values outside a transaction, with the ids of roles. Names that this release does not
 * know are passed over. */
struct reader;
void settings_pack(const struct settings *settings, struct buf *out);
MUST_CHECK enum status settings_unpack(struct settings *settings, struct reader *in,
                                       struct diag *diag);
/* Leaves the roles as they are. */
void settings_reset_all(struct settings *settings, bool in_transaction);
size_t settings_mark(const struct settings *settings);
void settings_rollback(struct settings *settings, size_t mark);
void settings_commit(struct settings *settings);
/* The SET clauses of a routine, while it runs. */
struct settings_call {
    size_t mark, count;                  /* of their entries in `undo` */
    uint64_t outer_meaning, outer_style; /* the counts of changes before the call */
    uint64_t inner_meaning;
};
/* Gives a clause for one of the two roles its value locally, by settings_set_role(). */
struct settings_role_setter {
    enum status (*set)(void *arg, enum setting_id id, const char *name);
    void *arg;
};
/* SET LOCAL for the clause of a routine. That ends before any commit, so it also takes a value
 * of synchronous_commit whose promise a commit could not keep. */
MUST_CHECK enum status settings_set_clause(struct settings *settings, const char *name,
                                           const char *value, struct diag *diag);
/* Sets the values, all or none. The plans of the caller stay valid after the call. Those of the
 * routine stay valid from call to call, if it keeps *detour_io, which begins as 0, for as long
 * as the caller's `meaning_changes` is the same. */
MUST_CHECK enum status settings_begin_call(struct settings *settings,
                                           const struct routine_setting *list, unsigned count,
                                           struct settings_role_setter roles,
                                           uint64_t *detour_io, struct settings_call *call_out,
                                           struct diag *diag);
/* Brings the former values back, except where the routine has run a SET without LOCAL. */
void settings_end_call(struct settings *settings, const struct settings_call *call);
/* What gives a setting its present value. The texts are borrowed. */
struct setting_change {
    const char *name, *value; /* `value` NULL: the default */
    uint32_t role_id;         /* of the role that `value` names; else 0 */
    bool is_local;
    bool is_superuser; /* that role was one when it was set */
};
struct setting_change settings_as_change(const struct settings *settings, size_t slot);
/* What the login has given SETTING_ROLE or SETTING_SESSION_AUTHORIZATION; id 0: none. */
struct role settings_startup_role(const struct settings *settings, enum setting_id id);
/* Of the transaction, which must have made one. */
struct setting_change settings_newest_change(const struct settings *settings);
/* Only members of pg_read_all_settings may see its value. */
bool settings_is_restricted(const char *name);
/* Calls `each` for all, by name. */
typedef enum status (*settings_each_fn)(void *arg, const char *name, const char *value,
                                        const char *about);
MUST_CHECK enum status settings_each(const struct settings *settings, bool with_restricted,
                                     settings_each_fn each, void *arg);
/* Calls `each` for those that a client is told of. */
void settings_each_reported(const struct settings *settings,
                            void (*each)(void *arg, const char *name, const char *value),
                            void *arg);
/* Calls `each` for those that bear on plans and differ from their defaults. */
void settings_each_of_planner(const struct settings *settings,
                              void (*each)(void *arg, const char *name, const char *value),
                              void *arg);
/* Calls `each` for those that settings_set_startup() brought. */
void settings_each_startup(const struct settings *settings,
                           void (*each)(void *arg, const char *name, const char *value),
                           void *arg);
/* Name as it is written in the table ("TimeZone"); NULL: unknown. */
const char *settings_name(const struct settings *settings, const char *name);
/* The value as a number of its unit, whatever spelling it has. */
double settings_number(const struct settings *settings, enum setting_id id);
/* What RESET goes back to. Borrowed. */
const char *settings_reset_value(const struct settings *settings, enum setting_id id);
/* Rows of pg_settings. */
void settings_view(const struct settings *settings, bool with_restricted,
                   struct view_rows *rows);

/* Checks the value of an extension's setting, and gives it its normal spelling, if the database
 * has created that extension. Elsewhere the name is a custom setting. Needs a snapshot. */
struct sql_context;
MUST_CHECK enum status settings_check_of_extension(struct sql_context *cx, const char *name,
                                                   const char **value_io);
/* Gives such a setting its default, if it has no value. */
MUST_CHECK enum status settings_default_of_extension(struct sql_context *cx, const char *name,
                                                     const char **value_io);

/* Of the values whose changes `meaning_changes` counts. It is comparable between sessions. */
uint64_t settings_hash_meaning(const struct settings *settings);
