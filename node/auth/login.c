/* login.c: see login.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/auth/login.h"
#include "base/error_routines.h"
#include "base/errors.h"
#include "node/auth/login_history.h"
#include "node/auth/scram.h"
#include "node/services/services.h"
#include "sql/catalog/objects/database.h"
#include "sql/sql_move.h"
#include "sql/types/utf8.h"
#include "storage/page/pages_versions.h"

#include <stdio.h>

#define APPLY_WAIT_NS INT64_C(2000000000)
#define RULES_POLL_NS INT64_C(1000000)
#define FREE_FAILURES 5
/* Failures count for an address and one of so many groups of role names. A program with a stale
 * password rarely delays others on its machine, and trying many roles gains little. */
#define ROLE_GROUPS 16U

/* ---- of the node ---- */

struct logins {
    struct services *services;
    struct login_history *login_history;
    struct mutex mu;
    struct auth_rules *rules; /* guarded by mu */
    atomic_bool awaits_rules;
    struct throttle guesses;
    struct refusals refusals;
    _Atomic(uint64_t) failed_count, refused_count;
};

struct logins *
logins_new(struct services *services, struct login_history *login_history)
{
    struct logins *logins = arena_new(&services->arena, struct logins);
    logins->services = services;
    logins->login_history = login_history;
    mutex_init(&logins->mu, LOCK_RANK_LEAF);
    throttle_init(&logins->guesses, services->env.seed);
    refusals_init(&logins->refusals, services->env.seed);
    return logins;
}

void
logins_count_refused_connection(struct logins *logins)
{
    atomic_fetch_add(&logins->refused_count, 1);
}

struct login_counts
logins_counts(const struct logins *logins)
{
    return (struct login_counts){.failed_logins = atomic_load(&logins->failed_count),
                                 .refused_connections = atomic_load(&logins->refused_count)};
}

void
logins_delete(struct logins *logins)
{
    auth_rules_unref(logins->rules);
    refusals_deinit(&logins->refusals);
    throttle_deinit(&logins->guesses);
    mutex_deinit(&logins->mu);
}

enum status
logins_open(struct logins *logins, struct diag *diag)
{
    struct throttle *guesses = &logins->guesses;
    guesses->interval_ns = logins->services->settings.auth_failure_delay_ms * 1000000;
    guesses->burst = FREE_FAILURES;
    return logins_set_rules(logins, logins->services->settings.auth_rules, diag);
}

enum status
logins_set_rules(struct logins *logins, struct text_list lines, struct diag *diag)
{
    struct auth_rules *fresh = NULL;
    TRY(auth_rules_load(&logins->services->settings, lines, &fresh, diag));
    mutex_lock(&logins->mu);
    struct auth_rules *former = logins->rules;
    logins->rules = fresh;
    mutex_unlock(&logins->mu);
    auth_rules_unref(former);
    return STATUS_OK;
}

void
logins_await_rules(struct logins *logins, bool awaits)
{
    atomic_store(&logins->awaits_rules, awaits);
}

static struct auth_rules *
ref_rules(struct logins *logins)
{
    mutex_lock(&logins->mu);
    struct auth_rules *rules = logins->rules;
    atomic_fetch_add(&rules->references, 1);
    mutex_unlock(&logins->mu);
    return rules;
}

struct text_list
logins_rule_lines(struct logins *logins, struct arena *arena)
{
    struct auth_rules *rules = ref_rules(logins);
    struct text_list lines = {.count = rules->is_default ? 0 : rules->count,
                              .texts = arena_array(arena, const char *, rules->count)};
    for (unsigned i = 0; i < lines.count; i++) {
        lines.texts[i] = arena_strdup(arena, rules->list[i].line);
    }
    auth_rules_unref(rules);
    return lines;
}

struct settings
logins_settings(struct logins *logins, struct arena *arena)
{
    struct settings settings = logins->services->settings;
    settings.auth_rules = logins_rule_lines(logins, arena);
    return settings;
}

bool
logins_have_rules(struct logins *logins)
{
    mutex_lock(&logins->mu);
    bool is_default = logins->rules->is_default;
    mutex_unlock(&logins->mu);
    return !is_default;
}

/* ---- which rule ---- */

/* Until finalize the primary may be of a release in which template1 is another name of
 * `postgres`. That name must not lead around a rule. */
static const char *
content_of(const struct login *login, const char *database)
{
    struct pages *pages = store_pages(login->logins->services->store);
    return strcmp(database, "template1") == 0 && pages_versions(pages).cluster < DATABASES_SINCE
               ? DATABASE_POSTGRES_NAME
               : database;
}

/* `subject` is the login's user or database. */
static enum status
match_names(const struct login *login, const struct auth_name *name, const char *subject,
            bool *matches_out, struct diag *diag)
{
    for (*matches_out = false; name != NULL && !*matches_out; name = name->next) {
        switch (name->kind) {
        case AUTH_NAME_ALL:
            *matches_out = true;
            break;
        case AUTH_NAME_EXACT:
            *matches_out =
                subject == login->database
                    ? strcmp(content_of(login, subject), content_of(login, name->text)) == 0
                    : strcmp(subject, name->text) == 0;
            break;
        case AUTH_NAME_SAME_USER:
            *matches_out = strcmp(subject, login->user) == 0;
            break;
        case AUTH_NAME_GROUP:
        case AUTH_NAME_SAME_ROLE:
            TRY(sql_login_is_member(login->logins->services->engine, login->waiter, login->user,
                                    name->kind == AUTH_NAME_GROUP ? name->text : subject,
                                    matches_out, diag));
            break;
        case AUTH_NAME_REPLICATION:
            break;
        }
    }
    return STATUS_OK;
}

/* Drivers look for these words of PostgreSQL's. */
static enum status
refuse(const struct login *login, const char *words, struct diag *diag)
{
    char host[INET6_ADDRSTRLEN];
    address_format(login->address, host);
    UNUSED(diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_AUTHORIZATION_SPECIFICATION,
                     "%s for host \"%s\", user \"%s\", database \"%s\", %s encryption", words,
                     host, login->user, login->database, login->encrypted ? "SSL" : "no"));
    diag_hint(
        diag,
        "RustyDB has these entries as [auth] rules, in rustydb.toml or from ALTER SYSTEM.");
    return STATUS_INVALID;
}

static enum status
apply_rule(struct login *login, const struct auth_rule *rule, struct diag *diag)
{
    if (rule->method == AUTH_REJECT) {
        return refuse(login, "pg_hba.conf rejects connection", diag);
    }
    if ((rule->needs_certificate && !login->has_certificate) ||
        (rule->needs_any_certificate && !login->has_any_certificate)) {
        diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_AUTHORIZATION_SPECIFICATION,
                  "certificate authentication failed for user \"%s\"", login->user);
        diag_routine(diag, ERROR_ROUTINE_AUTHENTICATION);
        return STATUS_INVALID;
    }
    login->method = rule->method;
    login->allows_md5 = rule->allows_md5;
    return STATUS_OK;
}

static enum status
apply_rules(struct login *login, const struct auth_rules *rules, struct diag *diag)
{
    for (unsigned i = 0; i < rules->count; i++) {
        const struct auth_rule *rule = &rules->list[i];
        bool matches = auth_rule_covers(rule, login->address, login->encrypted);
        if (matches) {
            TRY(match_names(login, rule->databases, login->database, &matches, diag));
        }
        if (matches) {
            TRY(match_names(login, rule->roles, login->user, &matches, diag));
        }
        if (matches) {
            return apply_rule(login, rule, diag);
        }
    }
    return refuse(login, "no pg_hba.conf entry", diag);
}

static bool
must_catch_up(const struct login *login)
{
    return !login->accepts_stale && sql_may_miss_revokes(login->logins->services->engine);
}

enum status
login_find_role(struct login *login, struct diag *diag)
{
    return sql_login_find(login->logins->services->engine, login->waiter, login->user,
                          login->database, &login->role, diag);
}

bool
login_must_wait(const struct login *login)
{
    return atomic_load(&login->logins->awaits_rules) || must_catch_up(login) ||
           store_applied_index(login->logins->services->store) <
               log_waits_seen_index(login->logins->services->log_waits);
}

/* The cluster's rules may have changed while this node was away. Only the first logins after
 * it has caught up come here before it has looked. */
static enum status
await_rules(const struct login *login, struct diag *diag)
{
    struct services *services = login->logins->services;
    int64_t end_ns = clock_monotonic_ns(services->env.clock) + APPLY_WAIT_NS;
    while (atomic_load(&login->logins->awaits_rules)) {
        int64_t now_ns = clock_monotonic_ns(services->env.clock);
        scheduler_wake(services->scheduler, TASK_SETTINGS);
        if (!login->may_wait || now_ns >= end_ns) {
            return diag_fail(diag, STATUS_AGAIN, SQLSTATE_CANNOT_CONNECT_NOW,
                             "the database system is starting up");
        }
        if (waiter_wait(login->waiter, now_ns + RULES_POLL_NS) == STATUS_CANCELLED) {
            end_ns = now_ns;
        }
    }
    return STATUS_OK;
}

enum status
login_begin(struct login *login, struct diag *diag)
{
    if (!login->encrypted && !address_is_loopback(login->address) &&
        settings_guards_network(&login->logins->services->settings)) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_AUTHORIZATION_SPECIFICATION,
                         "a connection from another machine needs TLS");
    }
    struct logins *logins = login->logins;
    login->has_caught_up = login->may_wait && must_catch_up(login) &&
                           log_waits_catch_up(logins->services->log_waits, login->waiter);
    TRY(await_rules(login, diag));
    if (login->may_wait) { /* a node that is cut off goes by what it has */
        STATUS_IGNORED(log_waits_await(
            logins->services->log_waits, log_waits_seen_index(logins->services->log_waits),
            login->waiter, clock_monotonic_ns(logins->services->env.clock) + APPLY_WAIT_NS,
            &(struct diag){0}));
    }
    struct auth_rules *rules = ref_rules(logins);
    enum status status = apply_rules(login, rules, diag);
    auth_rules_unref(rules);
    return status == STATUS_OK ? login_find_role(login, diag) : status;
}

/* ---- passwords ---- */

/* The key is unknown to strangers, and the same on all members and after a restart. */
static struct verifier
decoy_of(const struct login *login)
{
    struct logins *logins = login->logins;
    if (logins->services->secret.size > 0) {
        return scram_decoy(logins->services->secret, login->user);
    }
    struct cluster_state state;
    uint64_t key = 0;
    cluster_state(logins->services->cluster, &state);
    for (unsigned i = 0; i < state.member_count; i++) {
        key += state.members[i].member.id;
    }
    return scram_decoy(slice_make(&key, sizeof(key)), login->user);
}

bool
login_uses_md5(const struct login *login)
{
    return login->allows_md5 && md5_password_is(login->role.verifier);
}

struct verifier
login_verifier(const struct login *login)
{
    struct verifier real, decoy = decoy_of(login); /* always, to take the same time */
    return verifier_parse(login->role.verifier, &real) ? real : decoy;
}

static struct throttle_source
source_of(const struct login *login)
{
    return (struct throttle_source){
        login->address, (unsigned)(hash64(slice_from_text(login->user), 0) % ROLE_GROUPS)};
}

bool
login_may_guess(const struct login *login)
{
    struct logins *logins = login->logins;
    return throttle_allows(&logins->guesses, source_of(login),
                           clock_monotonic_ns(logins->services->env.clock));
}

void
login_count_failure(const struct login *login)
{
    struct logins *logins = login->logins;
    throttle_count(&logins->guesses, source_of(login),
                   clock_monotonic_ns(logins->services->env.clock));
}

enum status
login_judge_password(struct login *login, bool matches, struct diag *diag)
{
    const struct sql_login *role = &login->role;
    if (matches) { /* the client may have taken a minute to answer */
        struct sql_login before = *role;
        TRY(login_find_role(login, diag));
        matches = strcmp(role->verifier, before.verifier) == 0;
    }
    login->hidden_reason = !role->role_exists          ? "the role does not exist"
                           : role->verifier[0] == '\0' ? "the role has no password"
                           : role->password_expired    ? "the password has expired"
                           : !login->allows_md5 && md5_password_is(role->verifier)
                               ? "the rule does not allow an MD5 password"
                           : !matches ? "the password is wrong"
                                      : NULL;
    if (login->hidden_reason == NULL) {
        return STATUS_OK;
    }
    login_count_failure(login);
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_INVALID_PASSWORD,
                     "password authentication failed for user \"%s\"", login->user);
}

/* ---- outcomes ---- */

/* A client's text must not be able to end its field or its line. It must be UTF-8, too, or grep
 * would take the log for a binary file and withhold the line. */
static const char *
printable(const char *text, char *out, size_t size)
{
    snprintf(out, size, "%s", text);
    for (char *at = out; *at != '\0'; at++) {
        *at = *at == '"'                                           ? '\''
              : (uint8_t)*at < ' ' || *at == '\x7f' || *at == '\\' ? '?'
                                                                   : *at;
    }
    return utf8_mend(out);
}

/* The audit log has all outcomes, the server's log only refused credentials. A node that is not
 * ready or is full has not judged them, and psql leaves before it prompts for a password. */
static bool
is_worth_a_line(const struct diag *failure)
{
    return failure != NULL && failure->status != STATUS_AGAIN &&
           failure->status != STATUS_LIMIT && failure->status != STATUS_CANCELLED;
}

static void
log_failure(const struct login *login, const char *host, const char *sqlstate, const char *why)
{
    char user[DIAG_NAME_MAX], database[DIAG_NAME_MAX], reason[DIAG_TEXT_MAX];
    log_warning(&login->logins->services->log, "node",
                "login failed service=%s address=%s user=\"%s\" database=\"%s\" sqlstate=%s "
                "reason=\"%s\"",
                login->service, host, printable(login->user, user, sizeof(user)),
                printable(login->database, database, sizeof(database)), sqlstate,
                printable(why, reason, sizeof(reason)));
}

/* A password that the throttle kept from being checked counts as a failed attempt, too. */
static void
count_outcome(const struct login *login, const char *host, const struct diag *failure)
{
    struct logins *logins = login->logins;
    if (failure == NULL) {
        login_history_note_success(logins->login_history, login->role.role_id);
    } else if (is_worth_a_line(failure) ||
               (failure->status == STATUS_LIMIT &&
                strcmp(failure->sqlstate, SQLSTATE_INVALID_PASSWORD) == 0)) {
        atomic_fetch_add(&logins->failed_count, 1);
        login_history_note_failure(logins->login_history,
                                   &(struct failed_login){.user = login->user,
                                                          .address = host,
                                                          .service = login->service,
                                                          .sqlstate = failure->sqlstate});
    } else if (failure->status == STATUS_LIMIT) {
        atomic_fetch_add(&logins->refused_count, 1);
    }
}

bool
logins_may_record(struct logins *logins, enum refusal_kind kind, struct address address)
{
    bool may = refusals_take(&logins->refusals, kind, address,
                             clock_monotonic_ns(logins->services->env.clock));
    if (!may) {
        audit_omit(logins->services->audit);
    }
    return may;
}

void
logins_record_handshake(struct logins *logins, struct address address,
                        const struct diag *failure)
{
    char host[INET6_ADDRSTRLEN];
    if (!logins_may_record(logins, REFUSAL_OTHER, address)) {
        return;
    }
    address_format(address, host);
    audit_write(logins->services->audit, &(struct audit_event){.action = "login",
                                                               .status = failure->sqlstate,
                                                               .address = host,
                                                               .detail = failure->message,
                                                               .is_refusal = true});
    log_failure(&(struct login){.logins = logins, .service = "sql", .user = "", .database = ""},
                host, failure->sqlstate, failure->message);
}

void
login_record(const struct login *login, const struct diag *failure)
{
    char host[INET6_ADDRSTRLEN], detail[DIAG_TEXT_MAX + 2 * DIAG_NAME_MAX];
    const char *status = failure == NULL ? "ok" : failure->sqlstate;
    const char *why = failure == NULL                ? "admitted"
                      : login->hidden_reason != NULL ? login->hidden_reason
                                                     : failure->message;
    address_format(login->address, host);
    snprintf(detail, sizeof(detail), "%s %s TLS, database \"%s\": %s", login->service,
             login->encrypted ? "with" : "without", login->database, why);
    bool is_judged = is_worth_a_line(failure);
    bool is_recorded =
        failure == NULL ||
        logins_may_record(login->logins, is_judged ? REFUSAL_OF_CREDENTIALS : REFUSAL_OTHER,
                          login->address);
    if (is_recorded) {
        audit_write(login->logins->services->audit,
                    &(struct audit_event){.action = "login",
                                          .status = status,
                                          .user = login->user,
                                          .address = host,
                                          .detail = detail,
                                          .session_no = login->session_no,
                                          .is_refusal = failure != NULL});
    }
    /* Wrong passwords have a throttle of their own, so each of them can have its line. */
    if (is_judged && (is_recorded || login->hidden_reason != NULL)) {
        log_failure(login, host, status, why);
    }
    count_outcome(login, host, failure);
}
