/* former.c: see former.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/former.h"
#include "sql/catalog/access/policy.h"
#include "sql/catalog/access/securable.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/conflicts/conflicts.h"
#include "sql/catalog/rows/rows.h"
#include "sql/func/user_function.h"
#include "storage/txn/snapshot.h"

/* ---- the last definition ---- */

/* The row of an object, and a catalog that is moved through time to look for it. */
struct probe {
    struct sql_context cx;
    uint32_t index, id;
};

static uint32_t
index_of(enum acl_kind kind)
{
    return kind == ACL_RELATION || kind == ACL_SEQUENCE || kind == ACL_COLUMN ? CLASS_OID_INDEX
           : kind == ACL_FUNCTION ? FUNCTION_OID_INDEX
           : kind == ACL_SCHEMA   ? NAMESPACE_OID_INDEX
                                  : 0;
}

static void
move_to(struct probe *probe, struct snapshot moment)
{
    probe->cx.catalog->ahead_csn = moment.csn;
    probe->cx.catalog->ahead_command = moment.command;
}

static enum status
exists_at(struct probe *probe, struct snapshot moment, bool *exists_out)
{
    struct value key = value_oid(probe->id), *row = NULL;
    move_to(probe, moment);
    const enum status status = catalog__read_row(&probe->cx, probe->index, &key, 1, &row);
    *exists_out = row != NULL;
    return status;
}

/* The object exists at `low` and not at `high`. The search takes the commits of others first,
 * and then the transaction's own commands. */
static enum status
move_before_drop(struct probe *probe, struct snapshot low, struct snapshot high)
{
    bool is_own;
    TRY(exists_at(probe, (struct snapshot){high.csn, low.command}, &is_own));
    low.csn = is_own ? high.csn : low.csn;
    high.command = is_own ? high.command : low.command;
    while (high.csn.v - low.csn.v > 1 || high.command - low.command > 1) {
        const struct snapshot middle = {{low.csn.v + (high.csn.v - low.csn.v) / 2},
                                        low.command + (high.command - low.command) / 2};
        bool exists;
        TRY(exists_at(probe, middle, &exists));
        *(exists ? &low : &high) = middle;
    }
    move_to(probe, low);
    return STATUS_OK;
}

enum status
former_find_last(struct sql_context *cx, struct object_ref ref, struct catalog **last_out)
{
    struct probe probe = {*cx, index_of(ref.kind), ref.id};
    *last_out = NULL;
    if (probe.index == 0 || ref.id == 0 ||
        (ref.id < CATALOG_OBJECT_ID_END && ref.kind != ACL_SCHEMA)) {
        return STATUS_OK;
    }
    const struct snapshot then = txn_snapshot(cx->txn);
    const struct snapshot now = {{MAX(then.csn.v, cx->catalog->ahead_csn.v)},
                                 MAX(then.command, cx->catalog->ahead_command)};
    bool exists = true, existed = false;
    probe.cx.catalog = catalogs_private(cx->catalog->catalogs, NULL);
    probe.cx.reads = NULL;
    enum status status = exists_at(&probe, now, &exists);
    if (status == STATUS_OK && !exists) {
        status = exists_at(&probe, then, &existed);
    }
    if (status == STATUS_OK && existed) {
        status = move_before_drop(&probe, then, now);
    }
    if (status == STATUS_OK && existed) {
        *last_out = probe.cx.catalog;
    } else {
        catalog_unref(probe.cx.catalog);
    }
    return status;
}

/* ---- tables ---- */

static bool
is_same_policy(const struct policy_def *a, const struct policy_def *b)
{
    bool same = a->command == b->command && a->is_permissive == b->is_permissive &&
                a->roles.count == b->roles.count;
    for (unsigned i = 0; same && i < a->roles.count; i++) {
        same = role_set_has(&b->roles, a->roles.ids[i]);
    }
    for (unsigned i = 0; same && i < POLICY_CLAUSE_COUNT; i++) {
        const char *x = a->conditions[i], *y = b->conditions[i];
        same = x == NULL || y == NULL ? x == y : strcmp(x, y) == 0;
    }
    return same;
}

static bool
has_same_policies(const struct table_def *old, const struct table_def *last)
{
    const struct policy_def *a = old->policies, *b = last->policies;
    while (a != NULL && b != NULL && is_same_policy(a, b)) {
        a = a->next;
        b = b->next;
    }
    return a == NULL && b == NULL && old->row_security == last->row_security &&
           old->forces_row_security == last->forces_row_security;
}

/* The owner decides whom policies restrict, and what a view may read. A view's query may hide
 * rows as a policy does. */
static bool
is_guarded_alike(const struct table_def *old, const struct table_def *last)
{
    if (old->view_query != NULL && last->view_query != NULL) {
        return old->owner == last->owner && old->security_invoker == last->security_invoker &&
               old->security_barrier == last->security_barrier &&
               strcmp(old->view_query, last->view_query) == 0;
    }
    return !last->row_security || (old->owner == last->owner && has_same_policies(old, last));
}

static bool
has_same_types(const struct table_def *old, const struct table_def *last)
{
    bool same = old->column_count <= last->column_count;
    for (unsigned i = 0; same && i < old->column_count; i++) {
        const struct column_def *a = &old->columns[i], *b = &last->columns[i];
        same = b->dropped || (a->type->oid == b->type->oid && a->typmod == b->typmod);
    }
    return same;
}

enum status
former_check_table(struct sql_context *cx, const struct table_def *old)
{
    struct sql_context then = *cx;
    struct catalog *catalog;
    struct cached_table *last = NULL;
    bool serves = false;
    if (old->id.v < CATALOG_OBJECT_ID_END) {
        return STATUS_OK;
    }
    TRY(former_find_last(cx, (struct object_ref){ACL_RELATION, old->id.v, 0}, &catalog));
    then.catalog = catalog != NULL ? catalog : cx->catalog;
    const enum status status = catalog__load_as_seen(&then, old->id.v, &last);
    if (last != NULL) {
        serves = is_guarded_alike(old, &last->def) && has_same_types(old, &last->def) &&
                 !txn_has_left_rows(cx->txn, old->id);
        catalog__cached_free(last);
    }
    catalog_unref(catalog);
    return status != STATUS_OK || serves ? status : catalog__report_outdated(cx);
}

/* ---- views and functions ---- */

bool
former_is_in_use(const struct sql_context *cx)
{
    return cx->catalog != NULL && cx->catalog->present != NULL;
}

static struct sql_context
context_of_present(const struct sql_context *cx)
{
    struct sql_context now = *cx;
    now.catalog = cx->catalog->present;
    now.present = NULL;
    return now;
}

enum status
former_check_view(const struct sql_context *cx, const struct table_def *view)
{
    if (!former_is_in_use(cx)) {
        return STATUS_OK;
    }
    struct sql_context now = context_of_present(cx);
    return former_check_table(&now, view);
}

enum status
former_check_definer(const struct sql_context *cx, uint32_t function, uint32_t owner)
{
    if (!former_is_in_use(cx)) {
        return STATUS_OK;
    }
    const struct object_ref ref = {ACL_FUNCTION, function, 0};
    struct sql_context now = context_of_present(cx), then = now;
    struct user_function *last = NULL;
    struct securable object = {0};
    TRY(former_find_last(&now, ref, &then.catalog));
    if (then.catalog == NULL) {
        return STATUS_OK;
    }
    then.reads = NULL;
    enum status status =
        user_functions_find(&then, &(struct function_search){.oid = function}, &last);
    status = status == STATUS_OK ? securable_load(&then, ref, &object) : status;
    const bool serves = last != NULL && last->security_definer && object.owner == owner;
    catalog_unref(then.catalog);
    return status != STATUS_OK || serves ? status : catalog__report_outdated(&now);
}
