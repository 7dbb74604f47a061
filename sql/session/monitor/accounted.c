/* accounted.c: see accounted.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/env.h"
#include "sql/accounting/counters.h"
#include "sql/parse/normalize.h"
#include "sql/session/monitor/activity.h"
#include "sql/session/session_control.h"
#include "sql/session/session_state.h"

#define TEXT_BYTES_MAX 2048U
#define SAMPLED_FIRST_CALLS 2U
#define SAMPLED_EVERY 256U
#define SAMPLED_OFTEN_EVERY 16U
#define SAMPLED_OFTEN_NS 500000U /* from this mean on */
/* The CPU time of a step that takes this long is always taken, if need be from a mark that is
 * as old. So a rare wait for a lock or a page does not count as work. */
#define LONG_STEP_NS 10000000

static struct clock *
clock_of(const struct sql_session *session)
{
    return session->engine->options.env->clock;
}

static struct tally_slot *
database_slot(struct sql_session *session)
{
    return tally_slot(&session->accounts.writers[BOOK_DATABASE],
                      session->accounts.database_key);
}

/* ---- sessions and transactions ---- */

void
accounted_session_open(struct sql_session *session)
{
    for (unsigned i = 0; i < BOOK_COUNT; i++) {
        tally_writer_init(&session->accounts.writers[i],
                          accounting_book(session->engine->accounting, (enum book)i));
    }
    usage_init(&session->accounts.usage, &session->accounts.writers[BOOK_RELATIONS]);
    session->accounts.calls.layout = &function_layout;
    session->accounts.opened_ns = clock_monotonic_ns(clock_of(session));
    session->accounts.database_key = database_tally_key(DATABASE_POSTGRES_OID);
}

void
accounted_login(struct sql_session *session)
{
    session->accounts.database_key = database_tally_key(session->cx.database_id);
    for (unsigned i = 0; i < BOOK_COUNT; i++) {
        session->accounts.writers[i].owner = database_tally_owner(session->cx.database_id);
    }
    tally_add(database_slot(session), DATABASE_SESSIONS, 1);
}

void
accounted_session_close(struct sql_session *session)
{
    int64_t lived_ns = clock_monotonic_ns(clock_of(session)) - session->accounts.opened_ns;
    tally_add(database_slot(session), DATABASE_SESSION_US, (uint64_t)lived_ns / 1000);
    for (unsigned i = 0; i < BOOK_COUNT; i++) {
        tally_writer_deinit(&session->accounts.writers[i]);
    }
    usage_deinit(&session->accounts.usage);
    tally_set_clear(&session->accounts.calls);
}

void
accounted_transaction_begin(struct sql_session *session, int64_t start_us)
{
    usage_begin_transaction(&session->accounts.usage, start_us);
    if (UNLIKELY(session->accounts.calls.count != 0)) {
        tally_set_clear(&session->accounts.calls);
    }
}

void
accounted_transaction_end(struct sql_session *session, bool committed)
{
    tally_add(database_slot(session), committed ? DATABASE_COMMITS : DATABASE_ROLLBACKS,
              session->activity.transaction_has_run);
}

/* ---- which statement ---- */

/* A statement of PREPARE goes by the whole text of that PREPARE, as in PostgreSQL. */
static struct normalizing
statement_of(const struct accounted_step *step)
{
    const struct ast_statement *ast = step->compiled->ast;
    return (struct normalizing){
        .text = prepared__statement_text(step->prepared, step->compiled),
        .is_utility = statement_planned_query(ast) == NULL && ast->kind != AST_CREATE_AS &&
                      ast->kind != AST_COPY,
        .param_count = step->compiled->params.count};
}

static bool
samples_cpu(const struct tally_slot *slot)
{
    uint64_t calls = slot == NULL ? 0 : tally_get(slot, STATEMENT_CALLS);
    if (calls < SAMPLED_FIRST_CALLS || calls % SAMPLED_EVERY == 0) {
        return true;
    }
    uint64_t mean_ns_min = calls % SAMPLED_OFTEN_EVERY == 0 ? SAMPLED_OFTEN_NS : LONG_STEP_NS;
    return tally_get(slot, STATEMENT_TOTAL_NS) >= calls * mean_ns_min;
}

/* EXECUTE is counted as the statement that it runs. */
static bool
is_counted(const struct ast_statement *ast)
{
    return ast->kind != AST_EXECUTE && ast->kind != AST_PREPARE && ast->kind != AST_DEALLOCATE;
}

static inline void
identify(struct sql_session *session, struct run *run, struct accounted_step *step_out)
{
    struct compiled *compiled = run->compiled;
    *step_out = (struct accounted_step){.run = run,
                                        .prepared = run->prepared,
                                        .compiled = compiled,
                                        .role = session->settings.roles.current,
                                        .database = session->cx.database_id,
                                        .earlier_ns = run->spent_ns,
                                        .pages_before = pages_counts_of_thread()};
    if (compiled->fingerprint == 0) {
        if (!is_counted(compiled->ast)) {
            return;
        }
        struct normalizing statement = statement_of(step_out);
        compiled->fingerprint = normalize_fingerprint(&statement);
    }
    /* The statements of `postgres` keep the keys that release 0.6.0 has stored. */
    step_out->key =
        tally_key(compiled->fingerprint + (session->accounts.database_key - 1), step_out->role);
}

void
accounted_step_begin(struct sql_session *session, struct run *run, int64_t now_ns,
                     struct accounted_step *step_out)
{
    identify(session, run, step_out);
    if (step_out->key != 0) {
        struct tally_slot *slot =
            tally_find(&session->accounts.writers[BOOK_STATEMENTS], step_out->key);
        run->compiled->counters = slot;
        step_out->is_sampled = samples_cpu(slot);
        step_out->cpu_mark =
            cpu_mark_take(clock_of(session), now_ns, step_out->is_sampled ? 0 : LONG_STEP_NS);
        step_out->is_outermost = activity_begin_work(&session->activity, step_out->cpu_mark);
    }
}

static struct tally
describe(const struct accounted_step *step, struct buf *text)
{
    struct normalizing statement = statement_of(step);
    normalize_text(&statement, TEXT_BYTES_MAX, text);
    return (struct tally){.key = step->key,
                          .label = (const char *)text->data,
                          .values = {[STATEMENT_FINGERPRINT] = step->compiled->fingerprint,
                                     [STATEMENT_ROLE] = step->role,
                                     [STATEMENT_DATABASE] = step->database}};
}

static NOINLINE struct tally_slot *
open_slot(struct tally_writer *writer, const struct accounted_step *step)
{
    struct buf text = BUF_EMPTY;
    struct tally first = describe(step, &text);
    struct tally_slot *slot = tally_open(writer, &first);
    buf_deinit(&text);
    return slot;
}

/* ---- what it took ---- */

/* A plan that cannot be written is left out; the statement has succeeded. */
static NOINLINE void
keep_plan(struct sql_session *session, const struct accounted_step *step, uint64_t total_ns)
{
    const struct plan_unit *unit = step->run->unit;
    struct explain_output out = {.format = EXPLAIN_TEXT};
    struct buf text = BUF_EMPTY, plan = BUF_EMPTY;
    struct diag ignored = {0};
    struct arena arena;
    struct sql_context cx = step->run->cx;
    arena_init(&arena);
    cx.arena = &arena;
    cx.diag = &ignored;
    cx.catalog = unit->catalog;
    explain_begin(&out);
    if (plan_explain(&cx, unit->plan, &(struct explain_options){.costs = true}, &out) ==
        STATUS_OK) {
        explain_end(&out);
        normalize_plan(buf_slice(&out.text), TALLY_TEXT_BYTES_MAX, &plan);
        struct tally tally = describe(step, &text);
        tally.detail = (const char *)plan.data;
        tally.detail_rank = total_ns;
        tally_book_merge(session->accounts.writers[BOOK_STATEMENTS].book, &tally);
    }
    buf_deinit(&plan);
    buf_deinit(&text);
    buf_deinit(&out.text);
    arena_deinit(&arena);
}

static bool
is_slow(const struct sql_session *session, int64_t duration_ns)
{
    int64_t logged_ns = session->settings.slow_statement_ns;
    return duration_ns >= STATEMENT_SLOW_NS || (logged_ns >= 0 && duration_ns >= logged_ns);
}

/* A command tag ends with its count of rows, if it has one. */
static uint64_t
rows_of_tag(const char *tag)
{
    uint64_t rows = 0, place = 1;
    for (size_t at = strlen(tag); at > 0 && tag[at - 1] >= '0' && tag[at - 1] <= '9'; at--) {
        rows += place * (uint64_t)(tag[at - 1] - '0');
        place *= 10;
    }
    return rows;
}

static void
count_duration(struct tally_slot *slot, const struct accounted_step *step, int64_t duration_ns)
{
    double added = (double)duration_ns * (double)(duration_ns + 2 * step->earlier_ns);
    uint64_t total_ns = (uint64_t)(step->earlier_ns + duration_ns);
    tally_add(slot, STATEMENT_CALLS, step->earlier_ns == 0);
    tally_add(slot, STATEMENT_TOTAL_NS, (uint64_t)duration_ns);
    tally_put(slot, STATEMENT_SQUARES,
              tally_of_real(tally_real(tally_get(slot, STATEMENT_SQUARES)) + added));
    if (total_ns > tally_get(slot, STATEMENT_MAX_NS)) {
        tally_put(slot, STATEMENT_MAX_NS, total_ns);
    }
}

/* What a step took. */
struct taken {
    int64_t duration_ns;
    int64_t cpu_ns; /* -1: it was not measured */
    struct page_counts pages;
};

static void
count_cpu(struct tally_slot *slot, const struct taken *taken)
{
    bool is_long = taken->duration_ns >= LONG_STEP_NS;
    if (UNLIKELY(taken->cpu_ns >= 0)) {
        tally_add(slot, is_long ? STATEMENT_LONG_NS : STATEMENT_SAMPLED_NS,
                  (uint64_t)taken->duration_ns);
        tally_add(slot, is_long ? STATEMENT_LONG_CPU_NS : STATEMENT_SAMPLED_CPU_NS,
                  (uint64_t)taken->cpu_ns);
    } else if (UNLIKELY(is_long)) {
        tally_add(slot, STATEMENT_LACKS_CPU, 1);
    }
}

static void
count_statement(struct sql_session *session, const struct accounted_step *step,
                const struct taken *taken, const struct sql_result *result)
{
    struct tally_writer *writer = &session->accounts.writers[BOOK_STATEMENTS];
    struct tally_slot *slot = tally_find(writer, step->key);
    slot = LIKELY(slot != NULL) ? slot : open_slot(writer, step);
    int64_t total_ns = step->earlier_ns + taken->duration_ns;
    bool is_slowest = (uint64_t)total_ns > tally_get(slot, STATEMENT_MAX_NS);
    count_duration(slot, step, taken->duration_ns);
    count_cpu(slot, taken);
    tally_add(slot, STATEMENT_ROWS,
              result->state == SQL_SUSPENDED ? step->run->row_count : rows_of_tag(result->tag));
    tally_add(slot, STATEMENT_PAGES_HIT, taken->pages.hits);
    tally_add(slot, STATEMENT_PAGES_READ, taken->pages.reads);
    tally_put(slot, STATEMENT_LAST_US,
              (uint64_t)(session->cx.statement_start_us + EPOCH_2000_US));
    if (UNLIKELY(result->state == SQL_SUSPENDED || result->state == SQL_COPY_IN)) {
        step->run->spent_ns = total_ns;
    } else if ((uint64_t)total_ns <= tally_get(slot, STATEMENT_MIN_NS) - 1) { /* 0: none yet */
        tally_put(slot, STATEMENT_MIN_NS, (uint64_t)total_ns);
    }
    if (UNLIKELY(is_slow(session, total_ns))) {
        tally_add(slot, STATEMENT_SLOW_CALLS,
                  step->earlier_ns == 0 || !is_slow(session, step->earlier_ns));
        if (is_slowest && statement_is_query(step->compiled->ast)) {
            keep_plan(session, step, (uint64_t)total_ns);
        }
    }
}

/* A short step that was not measured counts with the share that CPU time had in the session's
 * samples. */
static void
count_for_session(struct sql_session *session, const struct taken *taken)
{
    struct session_accounts *accounts = &session->accounts;
    int64_t cpu_ns = taken->cpu_ns;
    if (LIKELY(cpu_ns < 0)) {
        cpu_ns = (int64_t)((double)taken->duration_ns * (accounts->sampled_cpu_ns + 1) /
                           (accounts->sampled_ns + 1));
    } else if (taken->duration_ns < LONG_STEP_NS) {
        accounts->sampled_ns += (double)taken->duration_ns;
        accounts->sampled_cpu_ns += (double)cpu_ns;
    }
    activity_end_work(&session->activity, cpu_ns);
}

void
accounted_step_end(struct sql_session *session, const struct accounted_step *step,
                   int64_t duration_ns, const struct sql_result *result)
{
    if (step->key == 0) {
        return;
    }
    /* A duration of 0 would stand for "no step yet". */
    struct taken taken = {.duration_ns = MAX(duration_ns, 1), .cpu_ns = -1};
    struct tally_slot *database = database_slot(session);
    if (UNLIKELY(step->is_sampled || duration_ns >= LONG_STEP_NS) &&
        step->cpu_mark.thread != 0) {
        int64_t cpu_ns = cpu_mark_since_ns(step->cpu_mark);
        taken.cpu_ns = MIN(cpu_ns, taken.duration_ns);
    }
    if (LIKELY(step->is_outermost)) {
        count_for_session(session, &taken);
    }
    page_counts_add_since(&taken.pages, step->pages_before);
    tally_add(database, DATABASE_ACTIVE_NS, (uint64_t)taken.duration_ns);
    tally_add(database, DATABASE_PAGES_HIT, taken.pages.hits);
    tally_add(database, DATABASE_PAGES_READ, taken.pages.reads);
    if (LIKELY(result->state != SQL_FAILED)) {
        count_statement(session, step, &taken, result);
    } else {
        accounted_failure(session, &result->diag);
    }
}

void
accounted_failure(struct sql_session *session, const struct diag *diag)
{
    if (strcmp(diag->sqlstate, SQLSTATE_DEADLOCK_DETECTED) == 0) {
        tally_add(database_slot(session), DATABASE_DEADLOCKS, 1);
    }
}

/* The input was taken on several threads, so its pages and CPU time are not known. */
void
accounted_copy_end(struct sql_session *session, struct run *run,
                   const struct sql_result *result)
{
    struct accounted_step step;
    int64_t since_us =
        clock_wall_us(clock_of(session)) - EPOCH_2000_US - session->cx.statement_start_us;
    identify(session, run, &step);
    /* The start may be a reading of another node's clock. */
    accounted_step_end(session, &step, MAX(since_us * 1000 - run->spent_ns, 0), result);
}

/* ---- functions ---- */

struct accounted_call
accounted_call_begin(struct sql_session *session)
{
    return (struct accounted_call){.begin_ns = clock_monotonic_ns(clock_of(session)),
                                   .in_calls_ns = session->accounts.in_calls_ns};
}

void
accounted_call_end(struct sql_session *session, struct accounted_call call, uint32_t oid,
                   bool is_recursive)
{
    struct session_accounts *accounts = &session->accounts;
    int64_t total_ns = clock_monotonic_ns(clock_of(session)) - call.begin_ns;
    int64_t self_ns = total_ns - (accounts->in_calls_ns - call.in_calls_ns);
    const uint64_t amounts[] = {[FUNCTION_CALLS] = 1,
                                [FUNCTION_TOTAL_NS] = is_recursive ? 0 : (uint64_t)total_ns,
                                [FUNCTION_SELF_NS] = (uint64_t)self_ns};
    struct tally_slot *slot = tally_slot(&accounts->writers[BOOK_FUNCTIONS], oid);
    for (unsigned i = 0; i < ARRAY_SIZE(amounts); i++) {
        tally_add(slot, i, amounts[i]);
        tally_set_add(&accounts->calls, oid, i, amounts[i]);
    }
    tally_put(slot, FUNCTION_LAST_US, (uint64_t)accounts->usage.start_us);
    accounts->in_calls_ns += self_ns;
}

const struct tally_set *
sql_calls_of_transaction(const struct sql_session *session)
{
    return &session->accounts.calls;
}
