/* key_program_zones.c: the time zones that a key program carries. A program runs without the tz
 * data, which may differ between nodes and over time.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/tree_walk.h"
#include "sql/exec/key_program_internal.h"
#include "sql/types/datetime.h"
#include "sql/types/zone.h"

struct zone_search {
    struct sql_context *cx;
    struct px_over_columns over;
    struct buf found; /* const struct zone *, each once */
    enum status status;
};

static bool
takes_zone_name(const struct func *func)
{
    return strcmp(func->name, "timezone") == 0 && func->args[0] == TYPE_TEXT;
}

/* Looks a constant up as AT TIME ZONE does. *zone_out is NULL for a fixed offset. */
static enum status
find_zone(struct sql_context *cx, const struct px *constant, const struct zone **zone_out)
{
    const struct slice text = constant->constant.bytes;
    const char *name = arena_strndup(cx->arena, text.data, text.size);
    struct zones *zones = cx->style != NULL ? cx->style->zones : NULL;
    struct wall_clock clock = {0};
    int offset;
    enum status status = STATUS_OK;
    if (!wall_clock_find(zones, name, &clock) &&
        zone_offset_from_text(name, &offset) != STATUS_OK) {
        status = zones_find(zones, name, &clock.zone, cx->diag);
    }
    *zone_out = clock.zone;
    return status != STATUS_NOT_FOUND
               ? status
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                           "time zone \"%s\" not recognized", name);
}

static enum status
add_zone(struct zone_search *search, const struct expr *name)
{
    struct px *px;
    const struct zone *zone = NULL;
    TRY(plan_over_columns(search->cx, &search->over, name, &px));
    if (px->kind == EXPR_CONST && !px->constant.is_null) {
        TRY(find_zone(search->cx, px, &zone));
    }
    const struct zone **found = (const struct zone **)(void *)search->found.data;
    for (size_t i = 0; i < search->found.size / sizeof(const struct zone *); i++) {
        zone = found[i] == zone ? NULL : zone;
    }
    if (zone != NULL) {
        buf_append(&search->found, &zone, sizeof(const struct zone *));
    }
    return STATUS_OK;
}

/* expr_visit_fn. It meets the calls that are folded, too: their results depend on the rules. */
static void
note_zone(void *arg, struct expr *expr, unsigned depth)
{
    struct zone_search *search = arg;
    UNUSED(depth);
    if (search->status == STATUS_OK && expr->kind == EXPR_FUNC &&
        takes_zone_name(expr->op.func)) {
        search->status = add_zone(search, expr->args[0]);
    }
}

/* Of the calls that remain in the program. */
static enum status
check_calls(struct sql_context *cx, struct px *const *exprs, unsigned count)
{
    for (unsigned i = 0; i < count && exprs[i] != NULL; i++) {
        const struct px *px = exprs[i];
        const struct zone *zone = NULL;
        if (px->kind == EXPR_FUNC && takes_zone_name(px->func)) {
            if (px->args[0]->kind != EXPR_CONST || px->args[0]->constant.is_null) {
                return diag_fail(
                    cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                    "AT TIME ZONE in an index is supported for a constant zone only");
            }
            TRY(find_zone(cx, px->args[0], &zone));
        }
        if (zone != NULL && cx->store != NULL && cx->key_release < KEY_BASIS_SINCE) {
            return release_refuse_until(cx->diag, KEY_BASIS_SINCE,
                                        "a named time zone in an index");
        }
        TRY(thread_check_stack(cx->diag));
        TRY(check_calls(cx, px->args, px->arg_count));
    }
    return STATUS_OK;
}

enum status
key_program__find_zones(struct sql_context *cx, const struct key_program_source *source,
                        const struct key_program_parts *parts, struct slice *zones_out)
{
    *zones_out = (struct slice){0};
    TRY(check_calls(cx, parts->exprs, parts->expr_count));
    TRY(check_calls(cx, &parts->condition, 1));
    struct zone_search search = {
        .cx = cx,
        .over = {.count = source->read_count, .columns = source->reads},
        .status = STATUS_OK};
    for (unsigned i = 0; i < source->expr_count; i++) {
        expr_walk(source->exprs[i], 0, note_zone, &search);
    }
    if (source->condition != NULL) {
        expr_walk(source->condition, 0, note_zone, &search);
    }
    struct buf written = BUF_EMPTY;
    const struct zone **found = (const struct zone **)(void *)search.found.data;
    for (size_t i = 0; i < search.found.size / sizeof(const struct zone *); i++) {
        zone_write(found[i], &written);
    }
    *zones_out = arena_copy(cx->arena, buf_slice(&written));
    buf_deinit(&written);
    buf_deinit(&search.found);
    return search.status;
}
