/* dependents_drop.c: names the dependents that were found, or drops them; see dependents.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/policy.h"
#include "sql/catalog/conflicts/outdated.h"
#include "sql/catalog/objects/collation.h"
#include "sql/catalog/objects/ddl_log.h"
#include "sql/catalog/objects/event_trigger.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/objects/rule.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/catalog/rows/change.h"
#include "sql/define/common.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/table/table.h"
#include "sql/session/notice.h"
#include "sql/session/session.h"

#define LINES_MAX 100U /* as in PostgreSQL */

/* The first lines of a detail, and how many others there are. */
static void
describe(const struct dependents *d, bool with_needs, struct buf *text)
{
    unsigned shown = 0;
    for (; shown < MIN(d->count, LINES_MAX); shown++) {
        const struct dependent *one = &d->items[shown];
        const char *line = with_needs ? arena_printf(session_context(d->session)->arena,
                                                     "%s depends on %s", one->text, one->needs)
                                      : arena_printf(session_context(d->session)->arena,
                                                     "drop cascades to %s", one->text);
        buf_printf(text, "%s%s", shown == 0 ? "" : "\n", line);
    }
    if (shown < d->count) {
        buf_printf(text, "\nand %u other object%s", d->count - shown,
                   d->count - shown == 1 ? "" : "s");
    }
}

static enum status
refuse(const struct dependents *d, const char *what)
{
    struct diag *diag = session_context(d->session)->diag;
    struct buf text = BUF_EMPTY;
    describe(d, true, &text);
    diag_fail(diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
              what != NULL
                  ? "cannot drop %s because other objects depend on it"
                  : "cannot drop desired object(s) because other objects depend on them",
              what);
    diag_detail(diag, "%.*s", (int)text.size, (const char *)text.data);
    diag_hint(diag, "%s",
              d->hint != NULL ? d->hint
                              : "Use DROP ... CASCADE to drop the dependent objects too.");
    buf_deinit(&text);
    return STATUS_INVALID;
}

static void
tell(const struct dependents *d, struct sql_sink *sink)
{
    if (d->count == 1) {
        session_notice(d->session, sink, "NOTICE", SQLSTATE_SUCCESS, "drop cascades to %s",
                       d->items[0].text);
        return;
    }
    struct buf text = BUF_EMPTY;
    describe(d, false, &text);
    struct notice notice = {
        .severity = "NOTICE",
        .sqlstate = SQLSTATE_SUCCESS,
        .detail = arena_strndup(session_context(d->session)->arena, text.data, text.size)};
    buf_deinit(&text);
    session_notice_detail(d->session, sink, &notice, "drop cascades to %u other objects",
                          d->count);
}

static enum status
drop_constraint(struct sql_context *cx, const struct table_def *table,
                const struct dependent *one)
{
    for (unsigned i = 0; i < table->constraint_count && one->constraint != NULL; i++) {
        if (strcmp(table->constraints[i].name, one->constraint) == 0) {
            return catalog_drop_constraint(cx, table, &table->constraints[i]);
        }
    }
    return STATUS_OK; /* another one was faster */
}

static enum status
drop_of_domain(const struct dependents *d, const struct dependent *one)
{
    struct sql_context *cx = session_context(d->session);
    const struct type *type;
    const struct table_def *domain;
    TRY(catalog_type_by_oid(cx, one->table.v, &type));
    if (type == NULL) {
        return STATUS_OK;
    }
    TRY(catalog_domain(cx, type, &domain));
    return drop_constraint(cx, domain, one);
}

/* Is it neither a relation or a type, nor a part of one? */
static bool
stands_alone(const struct dependent *one)
{
    return one->function != 0 || one->foreign != 0 || one->extension != 0 ||
           one->event_trigger != 0 || one->collation != 0 || one->schema != 0;
}

static enum status
drop(const struct dependents *d, const struct dependent *one)
{
    struct sql_context *cx = session_context(d->session);
    const struct table_def *table;
    const char *schema, *name;
    if (stands_alone(one)) {
        return STATUS_OK; /* see drop_all() */
    }
    TRY(txn_check(cx->txn, cx->diag));
    TRY(catalog_relation_name(cx, one->table.v, &schema, &name));
    if (name == NULL) {
        return STATUS_OK; /* it went with an earlier dependent */
    }
    TRY(ddl_lock(d->session, one->table, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(catalog_table_by_id(cx, one->table, &table));
    if (one->policy.v != 0) {
        return catalog_drop_policy(cx, one->policy);
    }
    if (one->rule.v != 0) {
        return catalog_drop_rule(cx, one->rule);
    }
    if (one->trigger.v != 0) {
        return catalog_drop_trigger(cx, one->trigger);
    }
    if (one->column != NULL) {
        const struct ast_alter_command command = {.name = one->column, .cascade = true};
        return ddl_column_no(table, one->column) == table->column_count
                   ? STATUS_OK
                   : ddl__drop_column(d->session, one->table, &command, NULL);
    }
    if (one->is_relation) {
        TRY(ddl__check_idle(d->session, table, "DROP TABLE"));
        return catalog_drop_relation(cx, table);
    }
    if (one->attribute_no != 0) {
        static const struct new_column none = {0};
        return catalog_set_default(cx, table, one->attribute_no, &none);
    }
    for (unsigned i = 0; i < table->index_count && one->index.v != 0; i++) {
        if (table->indexes[i].id.v == one->index.v) {
            TRY(ddl__check_index_idle(d->session, &table->indexes[i], "DROP INDEX"));
            return catalog_drop_index(cx, table, &table->indexes[i]);
        }
    }
    return drop_constraint(cx, table, one);
}

/* Dependents are listed before they are locked, and parts of tables by name or number. After a
 * change by others, the list could miss a renamed one, or have one that depends no longer. What
 * others have dropped does no harm. A whole relation is locked when it is listed. */
static enum status
lock_unchanged(const struct dependents *d, const struct dependent *one)
{
    struct sql_context *cx = session_context(d->session);
    const uint32_t id = one->type != 0 ? one->type : one->table.v;
    const struct type *type = NULL;
    const char *schema, *name = NULL;
    if (one->type != 0 || one->is_of_domain) {
        TRY(ddl_lock_object(d->session, id, TABLE_LOCK_EXCLUSIVE));
        TRY(catalog_type_by_oid(cx, id, &type));
    } else if (!one->is_relation && !stands_alone(one)) {
        TRY(ddl_lock(d->session, one->table, TABLE_LOCK_ACCESS_EXCLUSIVE));
        TRY(catalog_relation_name(cx, id, &schema, &name));
    }
    return type == NULL && name == NULL ? STATUS_OK : catalog_refuse_changed(cx, id, d->since);
}

/* Before the client is told: the statement may begin anew. */
static enum status
lock_all(const struct dependents *d)
{
    for (unsigned i = 0; d->cascade && i < d->count; i++) {
        TRY(lock_unchanged(d, &d->items[i]));
    }
    return STATUS_OK;
}

/* Definitions cannot be read without their types, nor a domain without its base: so all types
 * are looked up first, and go last, with the functions. */
static enum status
drop_all(const struct dependents *d)
{
    struct sql_context *cx = session_context(d->session);
    const struct type **types = arena_array(cx->arena, const struct type *, d->count);
    for (unsigned i = 0; i < d->count; i++) {
        /* The drop of a column searches anew, and must not find the extension again. */
        TRY(d->items[i].extension != 0 ? catalog_release_added(cx, d->items[i].extension)
                                       : STATUS_OK);
        TRY(catalog_type_by_oid(cx, d->items[i].type, &types[i]));
        TRY(d->items[i].is_of_domain ? drop_of_domain(d, &d->items[i]) : STATUS_OK);
    }
    for (unsigned i = 0; i < d->count; i++) {
        const struct dependent *one = &d->items[i];
        TRY(one->type != 0 || one->is_of_domain || one->is_relation ? STATUS_OK : drop(d, one));
    }
    for (unsigned i = 0; i < d->count; i++) { /* the others may have named their row types */
        TRY(d->items[i].is_relation ? drop(d, &d->items[i]) : STATUS_OK);
    }
    for (unsigned i = 0; i < d->count; i++) {
        uint32_t function = d->items[i].function;
        TRY(function == 0 ? STATUS_OK : catalog_drop_function(cx, function));
        TRY(d->items[i].foreign == 0 ? STATUS_OK
                                     : catalog_drop_foreign(cx, d->items[i].foreign));
        TRY(d->items[i].extension == 0 ? STATUS_OK
                                       : catalog_drop_extension(cx, d->items[i].extension));
        TRY(d->items[i].event_trigger == 0
                ? STATUS_OK
                : catalog_drop_event_trigger(cx, d->items[i].event_trigger));
        TRY(types[i] == NULL ? STATUS_OK : catalog_drop_type(cx, types[i]));
    }
    for (unsigned i = 0; i < d->count; i++) {
        const uint32_t collation = d->items[i].collation;
        TRY(collation == 0 ? STATUS_OK : catalog_drop_collation(cx, collation));
    }
    for (unsigned i = 0; i < d->count; i++) {
        TRY(d->items[i].schema == 0 ? STATUS_OK : catalog_drop_schema(cx, d->items[i].schema));
    }
    return STATUS_OK;
}

/* Event triggers are told that these objects go because they depend on others. */
static enum status
drop_as_dependents(const struct dependents *d)
{
    const struct sql_context *cx = session_context(d->session);
    const bool was_cascading = ddl_log_set_cascading(cx, true);
    const enum status status = drop_all(d);
    (void)ddl_log_set_cascading(cx, was_cascading);
    return status;
}

static void
forget(struct dependents *d, unsigned no)
{
    d->count--;
    memmove(d->items + no, d->items + no + 1, (d->count - no) * sizeof(*d->items));
}

static void
forget_named(struct dependents *d, const struct drop_list *named)
{
    for (unsigned i = d->count; i-- > 0;) {
        const uint32_t own = dependents__id(&d->items[i]);
        const uint32_t id = own != 0 ? own : d->items[i].table.v; /* a part of a type */
        bool is_named = false;
        for (unsigned k = 0; id != 0 && named != NULL && k < named->count; k++) {
            is_named |= named->oids[k] == id;
        }
        if (is_named) {
            forget(d, i);
        }
    }
}

enum status
dependents__release(struct dependents *d, const char *what, struct sql_sink *sink)
{
    if (d->count == 0) {
        return STATUS_OK;
    }
    struct dependents shown;
    TRY(dependents__add_extensions(d));
    TRY(lock_all(d));
    TRY(dependents__shown(d, &shown));
    const unsigned count = shown.count;
    forget_named(&shown, d->named);
    if (count > 0 && shown.count == 0) {
        return drop_as_dependents(d);
    }
    if (!d->cascade) {
        return refuse(&shown, what);
    }
    if (sink != NULL) {
        tell(&shown, sink);
    }
    return drop_as_dependents(d);
}

enum status
dependents__add_users(struct dependents *d, struct dependent one)
{
    struct sql_context *cx = session_context(d->session);
    const struct table_def *table;
    const struct type *type;
    if (one.event_trigger != 0) {
        return STATUS_OK;
    }
    if (one.collation != 0) {
        return dependents__add_collation_users(d, one.collation, one.text);
    }
    if (one.foreign != 0) {
        return dependents__add_foreign_children(d, one.foreign, one.text);
    }
    if (one.extension != 0) {
        return dependents__add_member_users(d, one.extension);
    }
    if (one.function != 0) {
        return dependents__add_callers(d, one.function, one.text);
    }
    if (one.type != 0) {
        TRY(catalog_type_by_oid(cx, one.type, &type));
        return dependents__add_type(d, type);
    }
    TRY(catalog_table_by_id(cx, one.table, &table));
    TRY(dependents__add_relation(d, table));
    return dependents__add_views(d, &table, 1);
}

enum status
dependents__refuse_part(struct sql_context *cx, const struct type *part, const char *kind,
                        const struct type *whole)
{
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop type %s because %s %s requires it", part->sql_name, kind,
              whole->sql_name);
    diag_hint(cx->diag, "You can drop %s %s instead.", kind, whole->sql_name);
    return STATUS_INVALID;
}

/* A multirange goes only with its range, which must be in the list, too. */
static enum status
check_part(struct sql_context *cx, const struct securable_list *list, struct object_ref ref,
           bool *is_part_out)
{
    const struct type *type = NULL;
    TRY(ref.kind == ACL_TYPE ? catalog_type_by_oid(cx, ref.id, &type) : STATUS_OK);
    *is_part_out = type != NULL && type_owner(type) != type;
    bool may_go = !*is_part_out;
    for (size_t i = 0; !may_go && i < list->count; i++) {
        may_go = list->items[i].ref.id == type_owner(type)->oid;
    }
    return may_go ? STATUS_OK : dependents__refuse_part(cx, type, "type", type_owner(type));
}

enum status
dependents__drop_together(struct dependents *d, const struct securable_list *list,
                          struct sql_sink *sink)
{
    struct sql_context *cx = session_context(d->session);
    d->going = arena_array(cx->arena, struct object_id, list->count + 1);
    for (size_t i = list->count; i > 0; i--) {
        const struct securable *object = &list->items[i - 1];
        struct object_ref ref = object->ref;
        struct dependent one = {
            .table = {ref.id},
            .function = ref.kind == ACL_FUNCTION ? ref.id : 0,
            .foreign = acl_kind_is_foreign(ref.kind) ? ref.id : 0,
            .extension = ref.kind == ACL_EXTENSION ? ref.id : 0,
            .event_trigger = ref.kind == ACL_EVENT_TRIGGER ? ref.id : 0,
            .collation = ref.kind == ACL_COLLATION ? ref.id : 0,
            .type = ref.kind == ACL_TYPE || object->relation_kind == RELATION_COMPOSITE ? ref.id
                                                                                        : 0,
            .is_relation = object->relation_kind != 0};
        bool is_part;
        TRY(check_part(cx, list, ref, &is_part));
        if (ref.kind != ACL_SCHEMA && !is_part) {
            TRY(securable_describe(cx, object, &one.text));
            dependents__push(d, &one);
            d->going[d->going_count++] = one.table;
            ddl_log_named(cx, ref.id);
        }
    }
    for (unsigned i = 0; i < d->going_count; i++) {
        TRY(dependents__refuse_member(d, dependents__id(&d->items[i]), d->items[i].text));
    }
    for (unsigned i = 0; i < d->going_count; i++) {
        TRY(dependents__add_users(d, d->items[i]));
    }
    TRY(dependents__add_extensions(d));
    TRY(lock_all(d));
    struct dependents others = {.session = d->session, .hint = d->hint};
    for (unsigned i = d->going_count; i < d->count; i++) {
        const struct dependent *one = &d->items[i];
        const bool is_implied =
            dependents__id(one) == 0 && dependents__has_relation(d, one->table);
        if (!is_implied && !dependents__is_automatic(d, one)) {
            dependents__push(&others, one);
        }
    }
    if (others.count > 0) {
        if (!d->cascade) {
            return refuse(&others, d->going_count == 1 ? d->items[0].text : NULL);
        }
        tell(&others, sink);
    }
    if (d->count > d->going_count) {
        dependents__turn_around(d->items, d->count); /* the others go first */
    }
    return drop_as_dependents(d);
}

void
dependents__forget_index(struct dependents *d, struct object_id index)
{
    for (unsigned i = d->count; i-- > 0;) {
        if (d->items[i].index.v == index.v) {
            forget(d, i);
        }
    }
}

void
dependents__forget_constraint(struct dependents *d, const struct constraint_def *own)
{
    for (unsigned i = d->count; i-- > 0;) {
        const struct dependent *one = &d->items[i];
        if (one->table.v == own->table.v && one->constraint != NULL &&
            strcmp(one->constraint, own->name) == 0) {
            forget(d, i);
        }
    }
}
