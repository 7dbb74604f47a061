/* literals.c: see literals.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/literals.h"
#include "base/hash.h"
#include "sql/bind/tree_walk.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"
#include "sql/types/zone.h"
#include "storage/heap/table.h"

#include <stdlib.h>

struct table_check {
    struct sql_context *cx;
    enum status status;
    bool all_stand;
};

/* query_visit_fn */
static void
check_tables(void *arg, struct query *query)
{
    struct table_check *check = arg;
    for (unsigned i = 0; i < query->range_count; i++) {
        const struct table_def *table = query->ranges[i].table;
        if (table != NULL && table->id.v >= CATALOG_OBJECT_ID_END && check->all_stand &&
            check->status == STATUS_OK) {
            check->status = catalog_table_stands(check->cx, table, &check->all_stand);
        }
    }
    query_each_child(query, check_tables, check);
}

struct generations {
    struct txn *txn;
    uint64_t hash;
};

/* query_visit_fn */
static void
hash_generations(void *arg, struct query *query)
{
    struct generations *generations = arg;
    for (unsigned i = 0; i < query->range_count; i++) {
        const struct table_def *table = query->ranges[i].table;
        if (table != NULL && table->id.v >= CATALOG_OBJECT_ID_END) {
            generations->hash =
                hash_word(generations->hash ^ table_generation_no(generations->txn, table->id));
        }
    }
    query_each_child(query, hash_generations, generations);
}

static uint64_t
generations_of(struct sql_context *cx, const struct plan_unit *unit)
{
    struct generations generations = {.txn = cx->txn};
    hash_generations(&generations, unit->query);
    return generations.hash;
}

static bool
may_differ_now(const struct settings *settings, const struct plan_unit *unit)
{
    return unit->now_was_read || unit->literals.style_changes != settings->style_changes;
}

void
literals_note_tables(struct sql_context *cx, struct plan_unit *unit)
{
    unit->directory_version = store_directory_version(cx->store);
    unit->generations = generations_of(cx, unit);
}

bool
literals_stand(struct sql_context *cx, struct plan_unit *unit)
{
    if (unit->directory_version != store_directory_version(cx->store)) {
        uint64_t before = unit->generations;
        literals_note_tables(cx, unit);
        unit->is_discarded |=
            unit->generations != before && may_differ_now(&cx->session->settings, unit);
    }
    return !unit->is_discarded;
}

static uint64_t
hash_path(const struct settings *settings)
{
    return hash64(slice_from_text(settings->search_path), 0);
}

enum status
literals_choose(struct sql_context *cx, const struct sql_prepared *prepared,
                const struct plan_unit *old, struct literal_basis *basis_out)
{
    const struct settings *settings = &cx->session->settings;
    if (prepared->first_literals != NULL) {
        *basis_out = *prepared->first_literals;
        return STATUS_OK;
    }
    bool keeps = old != NULL && prepared->count == 1 && !old->is_discarded &&
                 old->literals.path_hash == hash_path(settings) &&
                 may_differ_now(settings, old) && old->generations == generations_of(cx, old);
    struct table_check check = {.cx = cx, .all_stand = keeps};
    if (keeps) {
        check_tables(&check, old->query);
    }
    *basis_out = check.all_stand
                     ? old->literals
                     : (struct literal_basis){settings->style, cx->txn_start_us,
                                              settings->style_changes, hash_path(settings)};
    return check.status;
}

/* ---- on another node ---- */

/* query_visit_fn. Nodes share no version of a table's definition, so its shape stands for
 * it. */
static void
hash_tables(void *arg, struct query *query)
{
    uint64_t *hash = arg;
    for (unsigned i = 0; i < query->range_count; i++) {
        const struct table_def *table = query->ranges[i].table;
        if (table == NULL || table->id.v < CATALOG_OBJECT_ID_END) {
            continue;
        }
        *hash = hash64(slice_from_text(table->name), hash_word(*hash ^ table->id.v));
        *hash = hash_word(*hash ^ table->index_count ^ (uint64_t)table->constraint_count << 32);
        *hash = hash_word(*hash ^ (uint64_t)(int64_t)table->row_count);
        for (unsigned no = 0; no < table->column_count; no++) {
            const struct column_def *column = &table->columns[no];
            *hash = hash64(slice_from_text(column->dropped ? "" : column->name), *hash);
            *hash ^= column->dropped ? 0 : hash_word(column->type->oid);
        }
    }
    query_each_child(query, hash_tables, hash);
}

static uint64_t
tables_of(const struct plan_unit *unit)
{
    uint64_t hash = unit->generations;
    hash_tables(&hash, unit->query);
    return hash;
}

void
literals_write(const struct plan_unit *unit, struct buf *out)
{
    const struct literal_basis *basis = &unit->literals;
    const struct text_style *style = &basis->style;
    buf_printf(out, "%llx %llx %llx %x %x %x", (unsigned long long)tables_of(unit),
               (unsigned long long)basis->path_hash, (unsigned long long)basis->now_us,
               style->date_style, style->date_order, style->interval_style);
    for (const char *at = style->zone != NULL ? zone_name(style->zone) : ""; *at != '\0';
         at++) {
        buf_printf(out, " %x", (unsigned char)*at);
    }
}

bool
literals_read(const struct sql_session *session, const char *text, struct told_literals *out)
{
    const struct settings *settings = &session->settings;
    struct literal_basis *basis = &out->basis;
    struct text_style *style = &basis->style;
    char *rest = NULL, zone[ZONE_NAME_MAX] = "";
    *basis = (struct literal_basis){settings->style, .style_changes = settings->style_changes};
    out->tables = strtoull(text, &rest, 16);
    basis->path_hash = strtoull(rest, &rest, 16);
    basis->now_us = (int64_t)strtoull(rest, &rest, 16);
    style->date_style = (enum date_style)strtoul(rest, &rest, 16);
    style->date_order = (enum date_order)strtoul(rest, &rest, 16);
    style->interval_style = (enum interval_style)strtoul(rest, &rest, 16);
    for (size_t i = 0; *rest == ' ' && i + 1 < sizeof(zone); i++) {
        zone[i] = (char)strtoul(rest, &rest, 16);
    }
    struct diag ignored = {0};
    style->zone = NULL;
    if (zone[0] != '\0' &&
        zones_find(style->zones, zone, &style->zone, &ignored) != STATUS_OK) {
        return false;
    }
    if (style->zone != settings->style.zone ||
        style->date_style != settings->style.date_style ||
        style->date_order != settings->style.date_order ||
        style->interval_style != settings->style.interval_style) {
        style->differs = true;
        basis->style_changes = UINT64_MAX; /* this session has never had that style */
    }
    return true;
}

void
literals_check_told(const struct sql_session *session, const struct told_literals *told,
                    struct plan_unit *unit)
{
    unit->is_discarded = tables_of(unit) != told->tables ||
                         unit->literals.path_hash != hash_path(&session->settings);
}
