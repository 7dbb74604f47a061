/* preference.c: see preference.h. The row holds the entries with a space between them.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/operate/preference.h"
#include "base/errors.h"
#include "node/operate/overrides_internal.h"
#include "node/operate/switchover_internal.h"
#include "node/views/views.h"
#include "sql/catalog/objects/node_keys.h"
#include "sql/sql.h"
#include "storage/page/pages_versions.h"

#include <stdio.h>
#include <strings.h>

#define ROW_NAME "preferred_primaries"
#define SITE_PREFIX "site:"
#define SEPARATORS ", \t\r\n"
#define SECOND_NS ((int64_t)1000 * 1000 * 1000)
#define DRAIN_SECONDS 1.0

static bool
entry_names(const char *entry, const struct member *member)
{
    return strncmp(entry, SITE_PREFIX, strlen(SITE_PREFIX)) == 0
               ? strcmp(entry + strlen(SITE_PREFIX), member_site(member)) == 0
               : strcmp(entry, member->name) == 0;
}

struct ranking {
    unsigned rank;     /* from 1 on; 0: no entry names the member */
    const char *entry; /* the first that does */
};

static struct ranking
ranking_of(const char *list, const struct member *member, struct arena *arena)
{
    char *rest = NULL;
    unsigned rank = 1;
    for (const char *entry = strtok_r(arena_strdup(arena, list), SEPARATORS, &rest);
         entry != NULL; entry = strtok_r(NULL, SEPARATORS, &rest), rank++) {
        if (entry_names(entry, member)) {
            return (struct ranking){rank, entry};
        }
    }
    return (struct ranking){0};
}

static const char *
list_in(const struct node_key *rows)
{
    while (rows != NULL && strcmp(rows->name, ROW_NAME) != 0) {
        rows = rows->next;
    }
    return rows != NULL ? rows->value : "";
}

static bool
is_finalized(const struct services *services)
{
    return pages_versions(store_pages(services->store)).cluster >= KEYS_IN_LOG_SINCE;
}

/* ---- ALTER SYSTEM ---- */

static enum status
read_list(struct services *services, const struct node_key_change *change,
          const char **list_out, struct diag *diag)
{
    struct cluster_state state;
    char *rest = NULL;
    cluster_state(services->cluster, &state);
    for (const char *entry =
             strtok_r(arena_strdup(change->arena, change->lines), SEPARATORS, &rest);
         entry != NULL; entry = strtok_r(NULL, SEPARATORS, &rest)) {
        bool is_known = false;
        for (unsigned i = 0; i < state.member_count; i++) {
            is_known = is_known || entry_names(entry, &state.members[i].member);
        }
        if (!is_known) {
            UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                             "invalid value for parameter \"%s\": \"%s\"", ROW_NAME, entry));
            diag_hint(diag, "Write the name of a member, or \"" SITE_PREFIX
                            "\" and the name of a site. v$preferred_primaries lists both.");
            return STATUS_INVALID;
        }
        *list_out = arena_printf(change->arena, "%s%s%s", *list_out,
                                 (*list_out)[0] != '\0' ? " " : "", entry);
    }
    return STATUS_OK;
}

enum status
preference_alter(struct switchover *switchover, struct waiter *waiter,
                 const struct node_key_change *change, struct diag *diag)
{
    struct services *services = switchover->services;
    struct node_key row = {.name = ROW_NAME, .value = ""}, *rows = NULL;
    if (change->name != NULL && strcasecmp(change->name, ROW_NAME) != 0) {
        return STATUS_NOT_FOUND;
    }
    if (change->value != NULL && !is_finalized(services)) {
        UNUSED(diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "parameter \"%s\" needs cluster version %s", ROW_NAME,
                         release_text(KEYS_IN_LOG_SINCE).text));
        diag_hint(diag, "Run `rusty-db-cluster finalize`.");
        return STATUS_UNSUPPORTED;
    }
    TRY(change->value != NULL ? read_list(services, change, &row.value, diag) : STATUS_OK);
    if (is_finalized(services)) {
        TRY(sql_engine_node_keys(services->engine, waiter, change->arena, &rows, diag));
    }
    if (strcmp(list_in(rows), row.value) != 0) {
        TRY(sql_engine_put_node_keys(services->engine, change, &row, diag));
    }
    if (change->name != NULL) {
        change->tell(change->arg, "all nodes", true,
                     "in force now; no reload or restart is needed");
    }
    return STATUS_OK;
}

/* ---- the task ---- */

/* What the task keeps from one round to the next. */
struct follower {
    struct switchover *switchover;
    struct waiter *waiter;
    struct buf list;      /* with a zero byte */
    uint64_t catalog_csn; /* at which the list was read */
    /* By seat, monotonic: since when this primary has seen the member fit to lead. */
    int64_t fit_since_ns[CLUSTER_MEMBERS_MAX];
};

/* The CSN of the catalog is published before its change is visible. */
static void
refresh_list(struct follower *f, struct arena *arena)
{
    struct services *services = f->switchover->services;
    uint64_t csn = store_catalog_csn(services->store);
    bool is_visible = csn <= store_applied_index(services->store);
    struct node_key *rows = NULL;
    if (csn != f->catalog_csn && is_finalized(services) && sql_engine_ready(services->engine) &&
        sql_engine_node_keys(services->engine, f->waiter, arena, &rows, &(struct diag){0}) ==
            STATUS_OK) {
        buf_clear(&f->list);
        buf_append(&f->list, list_in(rows), strlen(list_in(rows)) + 1);
        f->catalog_csn = is_visible ? csn : 0;
    }
}

/* A rolling upgrade chooses its primaries itself. */
static bool
has_one_version(const struct cluster_state *state)
{
    for (unsigned i = 0; i < state->member_count; i++) {
        const struct member_state *member = &state->members[i];
        if (member->connected && release_parse(member->version) != release_running()->version) {
            return false;
        }
    }
    return true;
}

/* The best member that has been fit for long enough, if it ranks above this node. */
static const struct member_state *
find_wanted(struct follower *f, const struct cluster_state *state)
{
    struct services *services = f->switchover->services;
    int64_t now_ns = clock_monotonic_ns(services->env.clock);
    int64_t wait_ns =
        __atomic_load_n(&services->settings.clustering_failback_interval, __ATOMIC_RELAXED) *
        SECOND_NS;
    bool may_move = role_is_primary(services->role) && has_one_version(state);
    const struct member_state *self = cluster_find(state, services->settings.instance_name);
    const struct member_state *best = self;
    for (unsigned i = 0; self != NULL && i < state->member_count; i++) {
        const struct member_state *member = &state->members[i];
        int64_t *since_ns = &f->fit_since_ns[member->member.seat];
        if (!may_move || member->cut_seats != 0 ||
            !switchover__is_ready_successor(f->switchover, state, member)) {
            *since_ns = 0;
            continue;
        }
        *since_ns = *since_ns == 0 ? now_ns : MAX(*since_ns, member->connected_ns);
        if (now_ns - *since_ns >= wait_ns &&
            switchover__rank(f->switchover, member) < switchover__rank(f->switchover, best)) {
            best = member;
        }
    }
    return best != self ? best : NULL;
}

static void
follow(struct follower *f, struct arena *arena)
{
    struct services *services = f->switchover->services;
    struct cluster_state *state = arena_new(arena, struct cluster_state);
    refresh_list(f, arena);
    cluster_state(services->cluster, state);
    for (unsigned i = 0; i < state->member_count; i++) {
        const struct member *member = &state->members[i].member;
        atomic_store(&f->switchover->ranks[member->seat],
                     ranking_of((const char *)f->list.data, member, arena).rank);
    }
    const struct member_state *wanted = find_wanted(f, state);
    if (wanted == NULL || atomic_load(&f->switchover->is_running)) {
        return;
    }
    struct switchover_request request = {.drain_seconds = DRAIN_SECONDS,
                                         .spares_transactions = true,
                                         .reason = "the new primary is preferred"};
    char report[DIAG_TEXT_MAX];
    snprintf(request.from, sizeof(request.from), "%s", services->settings.instance_name);
    snprintf(request.to, sizeof(request.to), "%s", wanted->member.name);
    STATUS_IGNORED(switchover_run(f->switchover, &request, report, sizeof(report),
                                  &(struct diag){0})); /* logged */
    memset(f->fit_since_ns, 0, sizeof(f->fit_since_ns));
}

void
preference_run(struct switchover *switchover)
{
    struct scheduler *scheduler = switchover->services->scheduler;
    struct follower f = {.switchover = switchover,
                         .waiter = scheduler_waiter(scheduler, TASK_PREFERENCE)};
    struct arena arena;
    arena_init(&arena);
    buf_u8(&f.list, 0);
    while (scheduler_sleep(scheduler, TASK_PREFERENCE, SECOND_NS)) {
        follow(&f, &arena);
        arena_reset(&arena);
    }
    buf_deinit(&f.list);
    arena_deinit(&arena);
}

/* ---- v$preferred_primaries ---- */

static enum status
preferred_rows(void *arg, struct view_writer *out)
{
    struct services *services = arg;
    struct cluster_state *state = arena_new(out->cx->arena, struct cluster_state);
    struct node_key *rows = NULL;
    TRY(is_finalized(services) ? catalog_node_keys(out->cx, &rows) : STATUS_OK);
    cluster_state(services->cluster, state);
    for (unsigned i = 0; i < state->member_count; i++) {
        const struct member *member = &state->members[i].member;
        struct ranking ranking = ranking_of(list_in(rows), member, out->cx->arena);
        view_put_text(out, member->name);
        view_put_text(out, member_site(member));
        if (ranking.rank != 0) {
            view_put_int(out, ranking.rank);
        } else {
            view_put_null(out);
        }
        view_put_text(out, ranking.entry);
    }
    return STATUS_OK;
}

/* The rank of each member in `preferred_primaries`, and the entry that gives it that rank:
 * [more](cluster.md#where-the-primary-should-be). */
const struct view_definition preferred_primaries_view = {
    .columns = "node_name text, site text, rank int4, entry text",
    .rows = preferred_rows,
};
