/* dependents_extension.c: routines, types and extensions that are dropped with another
 * object. A member of an extension goes only with all of it. See dependents.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/extension_needs.h"
#include "sql/catalog/objects/operator_class.h"
#include "sql/catalog/objects/trigger.h"
#include "sql/catalog/text/object_identity.h"
#include "sql/define/common.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/foreign.h"
#include "sql/func/value_text.h"
#include "sql/session/session.h"

static bool
is_listed(const struct dependents *d, uint32_t id)
{
    bool found = false;
    for (unsigned i = 0; i < d->count; i++) {
        found |= dependents__id(&d->items[i]) == id;
    }
    return found;
}

enum status
dependents__has_member(const struct dependents *d, uint32_t id, bool *has_out)
{
    struct installed_extension *extension;
    TRY(catalog_extension_of_member(session_context(d->session), id, &extension));
    *has_out = extension != NULL && is_listed(d, extension->id);
    return STATUS_OK;
}

struct class_users {
    struct dependents *d;
    const char *extension;
};

/* catalog_each_fn. An index over the extension's type goes with its column or expression. */
static enum status
add_class_users(void *arg, struct sql_context *cx, const struct table_def *table)
{
    const struct class_users *of = arg;
    for (unsigned i = 0; i < table->index_count; i++) {
        const struct index_def *index = &table->indexes[i];
        for (unsigned k = 0; index->parent.v == 0 && k < index->storage.column_count; k++) {
            const struct operator_class *class = index->classes[k];
            if (class == NULL || class->extension == NULL || class->input->extras != NULL ||
                strcmp(class->extension, of->extension) != 0) {
                continue;
            }
            struct object_identity needed;
            TRY(catalog_identify(
                cx, (struct object_address){CLASS_OPERATOR_CLASS, class->oid, 0}, &needed));
            const struct dependent one = {.text = dependents__index_name(cx, table, index),
                                          .needs = needed.description,
                                          .table = table->id,
                                          .index = index->id};
            dependents__add(of->d, &one);
            break;
        }
    }
    return STATUS_OK;
}

static enum status
add_wrapper_users(struct dependents *d, uint32_t extension)
{
    struct sql_context *cx = session_context(d->session);
    struct foreign_object *wrapper;
    const char *name;
    TRY(catalog_foreign_children(cx, extension, &wrapper));
    if (wrapper == NULL) {
        return STATUS_OK;
    }
    TRY(foreign__lock(d->session));
    TRY(securable_describe(cx, &(struct securable){.ref = {ACL_WRAPPER, wrapper->id, 0}},
                           &name));
    return dependents__add_foreign_children(d, wrapper->id, name);
}

/* ---- DEPENDS ON EXTENSION ---- */

struct automatic_object {
    const struct automatic_object *next;
    uint32_t id;
};

bool
dependents__is_automatic(const struct dependents *d, const struct dependent *one)
{
    const uint32_t whole = dependents__id(one);
    const uint32_t id = whole != 0            ? whole
                        : one->trigger.v != 0 ? one->trigger.v
                                              : one->index.v;
    const struct automatic_object *at = d->automatic;
    while (at != NULL && at->id != id) {
        at = at->next;
    }
    return at != NULL;
}

/* The index or trigger of a partition goes only with that of the parent. */
static enum status
refuse_attached(struct dependents *d, struct object_address object, struct object_id parent)
{
    struct sql_context *cx = session_context(d->session);
    struct object_identity own, needing;
    if (dependents__is_automatic(d, &(struct dependent){.index = parent})) {
        return STATUS_OK;
    }
    TRY(catalog_identify(cx, object, &own));
    TRY(catalog_identify(cx, (struct object_address){object.class_id, parent.v, 0}, &needing));
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop %s because %s requires it", own.description, needing.description);
    diag_hint(cx->diag, "You can drop %s instead.", needing.description);
    return STATUS_INVALID;
}

/* An index or a materialized view. Either may go during the wait for its lock. */
static enum status
add_automatic_relation(struct dependents *d, struct object_address object, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    const struct object_id id = {object.id};
    const struct table_def *table;
    const struct index_def *index;
    TRY(catalog_index_by_id(cx, object.id, &table, &index));
    TRY(ddl_lock(d->session, index != NULL ? table->id : id, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(catalog_index_by_id(cx, object.id, &table, &index));
    if (index != NULL && index->parent.v != 0) {
        return refuse_attached(d, object, index->parent);
    }
    if (index != NULL) {
        dependents__add(d, &(struct dependent){.text = dependents__index_name(cx, table, index),
                                               .needs = needs,
                                               .table = table->id,
                                               .index = id});
        return dependents__add_index(d, table, index);
    }
    TRY(catalog_find_table_by_id(cx, id, &table));
    if (table == NULL || dependents__has_relation(d, id)) {
        return STATUS_OK;
    }
    const char *text =
        arena_printf(cx->arena, "materialized view %s", dependents__name(cx, table));
    dependents__push(
        d, &(struct dependent){.text = text, .needs = needs, .table = id, .is_relation = true});
    TRY(dependents__add_relation(d, table));
    return dependents__add_views(d, &table, 1);
}

static enum status
add_automatic(struct dependents *d, struct object_address object, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    struct user_function *routine;
    struct trigger_def *trigger;
    switch (object.class_id) {
    case CLASS_ROUTINE:
        TRY(catalog_find_functions(cx, &(struct function_search){.oid = object.id}, &routine));
        return routine == NULL ? STATUS_OK : dependents__add_routine(d, routine, needs);
    case CLASS_TRIGGER:
        TRY(catalog_trigger_by_id(cx, object.id, &trigger));
        return trigger == NULL          ? STATUS_OK
               : trigger->parent.v != 0 ? refuse_attached(d, object, trigger->parent)
                                        : dependents__add_trigger(d, trigger, needs);
    default:
        return add_automatic_relation(d, object, needs);
    }
}

/* As in PostgreSQL, the index of a constraint still needs CASCADE. */
static enum status
mark_automatic(struct dependents *d, uint32_t id)
{
    struct sql_context *cx = session_context(d->session);
    const struct table_def *table;
    const struct index_def *index;
    TRY(catalog_index_by_id(cx, id, &table, &index));
    if (index == NULL || index->constraint == CONSTRAINT_NONE) {
        struct automatic_object *one = arena_new(cx->arena, struct automatic_object);
        *one = (struct automatic_object){d->automatic, id};
        d->automatic = one;
    }
    return STATUS_OK;
}

static enum status
add_all_automatic(struct dependents *d, const struct installed_extension *extension)
{
    struct sql_context *cx = session_context(d->session);
    const char *needs = arena_printf(cx->arena, "extension %s", extension->name);
    struct buf found = BUF_EMPTY;
    enum status status = catalog_extension_needers(cx, extension->id, &found);
    const struct object_address *objects = (const void *)found.data;
    const size_t count = found.size / sizeof(*objects);
    for (size_t i = 0; status == STATUS_OK && i < count; i++) {
        status = mark_automatic(d, objects[i].id);
    }
    for (size_t i = 0; status == STATUS_OK && i < count; i++) {
        status = add_automatic(d, objects[i], needs);
    }
    buf_deinit(&found);
    return status;
}

/* ---- members ---- */

/* Locks and lists a member that ALTER EXTENSION has added, unless it is in the list. */
static enum status
list_added(struct dependents *d, struct object_address member, const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    struct dependent one = {.needs = needs};
    const struct table_def *relation;
    struct object_identity identity;
    TRY(mark_automatic(d, member.id));
    if (is_listed(d, member.id)) {
        return STATUS_OK;
    }
    TRY(catalog_find_table_by_id(cx, (struct object_id){member.id}, &relation));
    switch (relation != NULL ? CLASS_RELATION : member.class_id) { /* as a composite type is */
    case CLASS_RELATION:
        one.table.v = member.id;
        one.is_relation = true;
        break;
    case CLASS_TYPE:
        one.type = member.id;
        break;
    case CLASS_SCHEMA:
        one.schema = member.id;
        break;
    case CLASS_EVENT_TRIGGER:
        one.event_trigger = member.id;
        break;
    case CLASS_COLLATION:
        one.collation = member.id;
        break;
    case CLASS_WRAPPER:
    case CLASS_SERVER:
        one.foreign = member.id;
        break;
    default:
        one.function = member.id;
    }
    TRY(one.foreign != 0 ? foreign__lock(d->session)
        : one.is_relation
            ? ddl_lock(d->session, one.table, TABLE_LOCK_ACCESS_EXCLUSIVE)
            : ddl_lock_object(d->session, member.id, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(catalog_identify(cx, member, &identity));
    if (identity.identity != NULL) {
        one.text = identity.description;
        dependents__push(d, &one);
    }
    return STATUS_OK;
}

struct schema_relations {
    uint32_t schema;
    struct buf ids; /* struct object_id */
};

/* catalog_each_fn */
static enum status
note_relation(void *arg, struct sql_context *cx, const struct table_def *table)
{
    struct schema_relations *of = arg;
    UNUSED(cx);
    buf_append(&of->ids, &table->id, table->schema == of->schema ? sizeof(table->id) : 0);
    return STATUS_OK;
}

/* It may be dropped or moved during the wait for its lock. */
static enum status
add_relation_of_schema(struct dependents *d, struct object_id id, struct dependent schema)
{
    const struct table_def *table;
    TRY(ddl_lock(d->session, id, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(catalog_find_table_by_id(session_context(d->session), id, &table));
    return table == NULL || table->schema != schema.schema || dependents__has_relation(d, id)
               ? STATUS_OK
               : dependents__add_member(d, table, schema.text);
}

static enum status
add_schema_contents(struct dependents *d, struct dependent schema)
{
    struct schema_relations of = {schema.schema, BUF_EMPTY};
    enum status status = mentions_each_table(
        session_context(d->session), (struct sought){.ids = {of.schema}}, note_relation, &of);
    const struct object_id *ids = (const void *)of.ids.data;
    for (size_t i = 0; status == STATUS_OK && i < of.ids.size / sizeof(*ids); i++) {
        status = add_relation_of_schema(d, ids[i], schema);
    }
    buf_deinit(&of.ids);
    TRY(status);
    return dependents__add_types_of(d, of.schema, schema.text);
}

/* All are listed before the search for what needs them: they may need each other. */
static enum status
add_all_added(struct dependents *d, const struct installed_extension *extension)
{
    const char *needs =
        arena_printf(session_context(d->session)->arena, "extension %s", extension->name);
    const unsigned first = d->count;
    for (unsigned i = 0; i < extension->added_count; i++) {
        TRY(list_added(d, extension->added[i], needs));
    }
    for (unsigned i = first, end = d->count; i < end; i++) {
        const struct dependent one = d->items[i];
        TRY(one.schema != 0 ? add_schema_contents(d, one) : dependents__add_users(d, one));
    }
    return STATUS_OK;
}

enum status
dependents__add_member_users(struct dependents *d, uint32_t extension)
{
    struct sql_context *cx = session_context(d->session);
    struct installed_extension *installed;
    struct member_types types;
    TRY(ddl_lock_object(d->session, extension, TABLE_LOCK_ACCESS_EXCLUSIVE));
    TRY(catalog_extension_by_id(cx, extension, &installed));
    if (installed == NULL) {
        return STATUS_OK;
    }
    TRY(add_all_added(d, installed));
    TRY(add_all_automatic(d, installed));
    TRY(catalog_extension_types(cx, installed, &types));
    for (unsigned i = 0; i < types.count; i++) {
        const struct type *type = types.items[i];
        TRY(ddl_lock_object(d->session, type->oid, TABLE_LOCK_ACCESS_EXCLUSIVE));
        TRY(dependents__add_type(d, type));
    }
    TRY(add_wrapper_users(d, extension));
    TRY(catalog_each_table(cx, add_class_users, &(struct class_users){d, installed->name}));
    for (unsigned i = types.count; i < installed->member_count; i++) {
        struct user_function *function;
        const char *name;
        TRY(user_function_get(cx, installed->members[i], &function));
        TRY(dependents__function_name(cx, function, &name));
        TRY(dependents__add_callers(d, function->func.oid, name));
    }
    return STATUS_OK;
}

static enum status
add_extension(struct dependents *d, const struct installed_extension *extension,
              const char *needs)
{
    struct arena *arena = session_context(d->session)->arena;
    if (is_listed(d, extension->id)) {
        return STATUS_OK;
    }
    dependents__push(
        d, &(struct dependent){.text = arena_printf(arena, "extension %s", extension->name),
                               .needs = needs,
                               .extension = extension->id});
    return dependents__add_member_users(d, extension->id);
}

enum status
dependents__add_extensions_of(struct dependents *d, uint32_t schema, const char *needs)
{
    struct installed_extension *one;
    TRY(catalog_extensions(session_context(d->session), &one));
    for (; one != NULL; one = one->next) {
        TRY(one->schema == schema ? add_extension(d, one, needs) : STATUS_OK);
    }
    return STATUS_OK;
}

enum status
dependents__add_extension_with(struct dependents *d, uint32_t member, const char *needs)
{
    struct installed_extension *extension;
    TRY(catalog_newest_extension_of(session_context(d->session), member, &extension));
    return extension == NULL ? STATUS_OK : add_extension(d, extension, needs);
}

enum status
dependents__add_extension_with_part(struct dependents *d, const struct table_def *relation)
{
    struct sql_context *cx = session_context(d->session);
    struct object_id whole = relation->parent;
    struct installed_extension *extension = NULL;
    struct object_identity needed;
    unsigned attribute_no = 0;
    TRY(relation->kind == RELATION_SEQUENCE
            ? catalog_sequence_owner(cx, relation->id, &whole, &attribute_no)
            : STATUS_OK);
    TRY(whole.v != 0 ? catalog_newest_extension_of(cx, relation->id.v, &extension) : STATUS_OK);
    if (extension == NULL) {
        return STATUS_OK;
    }
    attribute_no = dependents__has_relation(d, whole) ? 0 : attribute_no;
    TRY(catalog_identify(
        cx, (struct object_address){CLASS_RELATION, whole.v, (int32_t)attribute_no}, &needed));
    return add_extension(d, extension, needed.description);
}

enum status
dependents__add_extensions(struct dependents *d)
{
    for (unsigned i = 0; i < d->count; i++) {
        const uint32_t id = dependents__id(&d->items[i]);
        TRY(id == 0 ? STATUS_OK : dependents__add_extension_with(d, id, d->items[i].needs));
    }
    return STATUS_OK;
}

const char *
dependents__type_name(struct sql_context *cx, const struct type *type)
{
    struct buf text = BUF_EMPTY;
    struct diag ignored;
    struct sql_context quiet = *cx;
    diag_clear(&ignored);
    quiet.diag = &ignored;
    const char *name = type_show(&quiet, type, -1, &text) == STATUS_OK
                           ? arena_strndup(cx->arena, text.data, text.size)
                           : type->sql_name;
    buf_deinit(&text);
    return arena_printf(cx->arena, "type %s", name);
}

const char *
dependents__cast_name(struct sql_context *cx, const struct user_function *cast)
{
    return arena_printf(cx->arena, "cast from %s to %s",
                        dependents__type_name(cx, cast->func.args[0]) + strlen("type "),
                        dependents__type_name(cx, cast->func.args[1]) + strlen("type "));
}

enum status
dependents__add_routines_over(struct dependents *d, struct object_id relation,
                              unsigned attribute_no, const char *needs)
{
    struct user_function *one;
    TRY(catalog_functions_over(session_context(d->session), relation, attribute_no, &one));
    for (; one != NULL; one = one->next) {
        TRY(dependents__add_routine(d, one, needs));
    }
    return STATUS_OK;
}

enum status
dependents__add_routine(struct dependents *d, const struct user_function *routine,
                        const char *needs)
{
    struct sql_context *cx = session_context(d->session);
    struct dependent going = {.needs = needs, .function = routine->func.oid};
    struct installed_extension *extension;
    if (is_listed(d, going.function) || going.function == d->dropped) {
        return STATUS_OK;
    }
    TRY(catalog_extension_of_member(cx, going.function, &extension));
    if (extension != NULL) {
        return add_extension(d, extension, needs);
    }
    TRY(dependents__function_name(cx, routine, &going.text));
    dependents__push(d, &going);
    return dependents__add_callers(d, going.function, going.text);
}

enum status
dependents__refuse_member(const struct dependents *d, uint32_t id, const char *name)
{
    struct sql_context *cx = session_context(d->session);
    struct installed_extension *extension;
    TRY(catalog_newest_extension_of(cx, id, &extension));
    if (extension == NULL || is_listed(d, extension->id)) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop %s because extension %s requires it", name, extension->name);
    diag_hint(cx->diag, "You can drop extension %s instead.", extension->name);
    return STATUS_INVALID;
}
