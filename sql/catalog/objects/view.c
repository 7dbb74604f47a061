/* view.c: views of users: their queries are rows of pg_rewrite, as PostgreSQL has
 * them.
 *
 * pg_depend says what a view reads: its rule needs the relation or the column ('n'), and goes
 * with the view ('i').
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/objects/rule.h"
#include "sql/catalog/rows/rows.h"

#include <stdlib.h>

/* ---- reading ---- */
/* The rule of a view: its id (0: none), and its query in `arena` unless that is NULL. */
static enum status
read_rule(struct sql_context *cx, struct object_id view, struct arena *arena, uint32_t *id_out,
          const char **query_out)
{
    struct value keys[] = {value_oid(view.v), value_text(VIEW_RULE_NAME)};
    struct catalog_scan scan;
    *id_out = 0;
    TRY(catalog__scan(cx, REWRITE_RELATION_INDEX, keys, 2, &scan));
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    if (status == STATUS_OK && found) {
        *id_out = scan.values[COL_PG_REWRITE_OID].u32;
        if (arena != NULL) {
            struct slice text = scan.values[COL_PG_REWRITE_EV_ACTION].bytes;
            *query_out = arena_strndup(arena, text.data, text.size);
        }
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_rule_id(struct sql_context *cx, struct object_id view, const char *name,
                uint32_t *id_out)
{
    *id_out = 0;
    return strcmp(name, VIEW_RULE_NAME) == 0 ? read_rule(cx, view, NULL, id_out, NULL)
                                             : STATUS_OK;
}

enum status
catalog__load_view(struct sql_context *cx, struct cached_table *table)
{
    uint32_t rule;
    char **options;
    unsigned count;
    TRY(catalog_options(cx, table->def.id, &options, &count));
    for (unsigned i = 0; i < count; i++) {
        const char *name = strsep(&options[i], "=");
        struct value on = {0};
        if (strcmp(name, "check_option") == 0) {
            table->def.check_option = strcasecmp(options[i], "local") == 0 ? 'l' : 'c';
        } else if (table->def.kind == RELATION_VIEW) {
            TRY(value_from_text(TYPE_BOOL, -1, slice_from_text(options[i]), cx->arena, &on,
                                cx->diag));
            table->def.security_barrier |= on.b && strcmp(name, "security_barrier") == 0;
            table->def.security_invoker |= on.b && strcmp(name, "security_invoker") == 0;
        }
    }
    return read_rule(cx, table->def.id, &table->arena, &rule, &table->def.view_query);
}

static enum status
view_of_rule(struct sql_context *cx, struct object_id rule, struct object_id *view_out)
{
    struct value key = value_oid(rule.v);
    struct catalog_scan scan;
    TRY(catalog__scan(cx, REWRITE_OID_INDEX, &key, 1, &scan));
    bool found = false;
    enum status status = catalog__scan_next(cx, &scan, &found);
    found =
        status == STATUS_OK && found && scan.values[COL_PG_REWRITE_EV_TYPE].b == RULE_SELECT;
    view_out->v = found ? scan.values[COL_PG_REWRITE_EV_CLASS].u32 : 0;
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog__readers_of(struct sql_context *cx, uint32_t class_id, struct object_id relation,
                    unsigned attribute_no, struct buf *rules)
{
    struct value keys[] = {value_oid(relation.v), value_i32((int32_t)attribute_no)};
    struct catalog_scan scan;
    TRY(catalog__scan(cx, DEPEND_REFERENCE_INDEX, keys, attribute_no == 0 ? 1 : 2, &scan));
    bool found = true;
    enum status status = STATUS_OK;
    while (status == STATUS_OK && found) {
        status = catalog__scan_next(cx, &scan, &found);
        if (status == STATUS_OK && found &&
            scan.values[COL_RUSTYDB_DEPEND_CLASSID].u32 == class_id &&
            scan.values[COL_RUSTYDB_DEPEND_DEPTYPE].b == 'n') {
            struct object_id rule = {scan.values[COL_RUSTYDB_DEPEND_OBJID].u32};
            buf_append(rules, &rule, sizeof(rule));
        }
    }
    catalog__scan_close(&scan);
    if (rules->size > 0) {
        qsort(rules->data, rules->size / sizeof(struct object_id), sizeof(struct object_id),
              catalog__compare_ids);
    }
    return status;
}

enum status
catalog_view_users(struct sql_context *cx, struct object_id relation, unsigned attribute_no,
                   struct buf *views)
{
    struct buf rules = BUF_EMPTY;
    enum status status =
        catalog__readers_of(cx, PG_REWRITE_OID, relation, attribute_no, &rules);
    for (size_t i = 0; status == STATUS_OK && i < rules.size / sizeof(struct object_id); i++) {
        struct object_id view;
        if (i > 0 && catalog__id_at(&rules, i).v == catalog__id_at(&rules, i - 1).v) {
            continue;
        }
        status = view_of_rule(cx, catalog__id_at(&rules, i), &view);
        if (status == STATUS_OK && view.v != 0 && view.v != relation.v) {
            buf_append(views, &view, sizeof(view));
        }
    }
    buf_deinit(&rules);
    return status;
}

/* ---- writing ---- */
static int
compare_needs(const void *a, const void *b)
{
    const struct column_need *x = a, *y = b;
    return x->relation.v != y->relation.v       ? (x->relation.v < y->relation.v ? -1 : 1)
           : x->attribute_no != y->attribute_no ? (x->attribute_no < y->attribute_no ? -1 : 1)
                                                : 0;
}

/* A need of columns says enough of their relation. */
enum status
catalog__add_needs(struct sql_context *cx, uint32_t class_id, uint32_t object,
                   const struct buf *needs)
{
    size_t count = needs->size / sizeof(struct column_need);
    struct column_need *all = arena_array(cx->arena, struct column_need, count + 1);
    if (count > 0) {
        memcpy(all, needs->data, needs->size);
        qsort(all, count, sizeof(*all), compare_needs);
    }
    for (size_t i = 0; i < count; i++) {
        bool said =
            i + 1 < count && all[i + 1].relation.v == all[i].relation.v &&
            (all[i].attribute_no == 0 || all[i + 1].attribute_no == all[i].attribute_no);
        struct dependency d = {.class_id = class_id,
                               .object = object,
                               .relation = all[i].relation,
                               .attribute_no = all[i].attribute_no,
                               .type = 'n'};
        if (!said) {
            TRY(catalog__add_dependency(cx, &d));
        }
    }
    return STATUS_OK;
}

/* `id` 0: it gets a number. */
static enum status
add_rule(struct sql_context *cx, struct object_id view, struct object_id id,
         const struct new_view *new_view)
{
    const struct rule_def rule = {.id = id,
                                  .table = view,
                                  .name = VIEW_RULE_NAME,
                                  .event = RULE_SELECT,
                                  .enabled = 'O',
                                  .is_instead = true,
                                  .actions = new_view->query};
    return catalog__add_rule_rows(cx, &rule, new_view->needs);
}

static enum status
drop_rule(struct sql_context *cx, struct object_id view)
{
    uint32_t rule;
    TRY(read_rule(cx, view, NULL, &rule, NULL));
    struct value key = value_oid(rule);
    TRY(catalog__delete_where(cx, REWRITE_OID_INDEX, &key, 1));
    return catalog__delete_where(cx, DEPEND_OBJECT_INDEX, &key, 1);
}

struct class_edit {
    unsigned column_count;
    struct value options;
};

static void
edit_class(struct value *values, const void *arg)
{
    const struct class_edit *edit = arg;
    values[COL_PG_CLASS_RELNATTS] = value_i16((int)edit->column_count);
    values[COL_PG_CLASS_RELOPTIONS] = edit->options;
}

enum status
catalog_add_view(struct sql_context *cx, uint32_t schema, const struct new_view *view,
                 const struct table_def *replaced)
{
    struct object_id id = {0}, rule = {0};
    unsigned first = 0;
    TRY(catalog_check_column_count(cx, view->column_count));
    if (replaced != NULL) {
        struct class_edit edit = {view->column_count,
                                  value_array(cx->arena, TYPE_TEXT_ARRAY, view->options)};
        struct value key = value_oid(replaced->id.v);
        id = replaced->id;
        first = replaced->column_count;
        TRY(read_rule(cx, id, NULL, &rule.v, NULL));
        TRY(drop_rule(cx, id));
        txn_next_command(cx->txn);
        TRY(catalog__edit_row(cx, CLASS_OID_INDEX, &key, 1, edit_class, &edit));
    } else {
        TRY(catalog__type_id(cx, schema, view->name, &id));
        struct class_row row = {
            id.v, schema, view->name, RELATION_VIEW, view->column_count, view->options};
        TRY(catalog__add_class_row(cx, &row));
    }
    for (unsigned i = first; i < view->column_count; i++) {
        TRY(catalog__add_attribute_row(cx, id.v, i + 1, &view->columns[i]));
    }
    TRY(add_rule(cx, id, rule, view));
    return catalog__finish_change(cx);
}

enum status
catalog__drop_view(struct sql_context *cx, struct object_id view)
{
    uint32_t rule;
    TRY(read_rule(cx, view, NULL, &rule, NULL));
    TRY(catalog__drop_comments(cx, rule));
    TRY(drop_rule(cx, view));
    return catalog__delete_relation_rows(cx, view.v);
}

static void
edit_materialized(struct value *values, const void *arg)
{
    UNUSED(arg);
    values[COL_PG_CLASS_RELKIND] = value_char(RELATION_MATERIALIZED);
    values[COL_PG_CLASS_RELHASRULES] = value_bool(true);
    values[COL_PG_CLASS_RELISPOPULATED] = value_bool(false);
}

enum status
catalog_materialize(struct sql_context *cx, struct object_id table, const struct new_view *view)
{
    struct value key = value_oid(table.v);
    TRY(catalog__edit_row(cx, CLASS_OID_INDEX, &key, 1, edit_materialized, NULL));
    TRY(add_rule(cx, table, (struct object_id){0}, view));
    return catalog__finish_change(cx);
}

enum status
catalog_set_populated(struct sql_context *cx, struct object_id view, bool populated)
{
    struct value key = value_oid(view.v);
    return catalog__set_field(cx, CLASS_OID_INDEX, &key, 1, COL_PG_CLASS_RELISPOPULATED,
                              value_bool(populated));
}
