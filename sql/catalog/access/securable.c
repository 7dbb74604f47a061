/* securable.c: see securable.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/objects/database.h"
#include "sql/catalog/objects/foreign.h"
#include "sql/catalog/objects/node_keys.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/objects/toast.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/catalog_xmin.h"
#include "sql/func/func.h"
#include "storage/page/pages_versions.h"

#define MAINTAIN_SINCE RELEASE_NUMBER(0, 6, 1)
#define MULTIRANGE_ACLS_SINCE RELEASE_NUMBER(0, 6, 1) /* 0.6.0 reads only that of the range */

#include <stdlib.h>

#define NO_OWNER 0u /* column 0 is always the object's id */

/* Where the owners and ACLs of one kind lie. */
static const struct acl_place {
    enum acl_kind kind;
    uint32_t table, index;
    unsigned key_count, owner_no, acl_no;
} places[] = {
    {0, RUSTYDB_ACL_OID, ACL_INDEX, 2, COL_RUSTYDB_ACL_OWNER,
     COL_RUSTYDB_ACL_ACL}, /* all other kinds */
    {ACL_RELATION, PG_CLASS_OID, CLASS_OID_INDEX, 1, COL_PG_CLASS_RELOWNER,
     COL_PG_CLASS_RELACL},
    {ACL_COLUMN, PG_ATTRIBUTE_OID, ATTRIBUTE_INDEX, 2, NO_OWNER, COL_PG_ATTRIBUTE_ATTACL},
    {ACL_SCHEMA, PG_NAMESPACE_OID, NAMESPACE_OID_INDEX, 1, COL_PG_NAMESPACE_NSPOWNER,
     COL_PG_NAMESPACE_NSPACL},
    {ACL_DATABASE, PG_DATABASE_OID, DATABASE_OID_INDEX, 1, COL_PG_DATABASE_DATDBA,
     COL_PG_DATABASE_DATACL},
    {ACL_LARGE_OBJECT, LARGE_OBJECT_OID, LARGE_OBJECT_INDEX, 1,
     COL_RUSTYDB_LARGE_OBJECT_LOMOWNER, COL_RUSTYDB_LARGE_OBJECT_LOMACL},
    {ACL_DEFAULTS, DEFAULT_ACL_OID, DEFAULT_ACL_OID_INDEX, 1,
     COL_RUSTYDB_DEFAULT_ACL_DEFACLROLE, COL_RUSTYDB_DEFAULT_ACL_DEFACLACL},
};

static bool
is_relation(struct object_ref ref)
{
    return ref.kind == ACL_RELATION || ref.kind == ACL_SEQUENCE;
}

/* rustydb_acl has the ACLs that the rows common to all databases cannot have (system_acl.c). */
static const struct acl_place *
place_of(const struct sql_context *cx, struct object_ref ref, struct value keys_out[2])
{
    enum acl_kind kind = is_relation(ref) ? ACL_RELATION : ref.kind;
    keys_out[0] = value_oid(ref.id);
    keys_out[1] =
        kind == ACL_COLUMN ? value_i16((int)ref.attribute_no) : value_char((char)kind);
    const bool is_apart =
        kind == ACL_RELATION ? ref.id < CATALOG_OBJECT_ID_END
                             : catalog__is_system_schema(ref) && catalog_is_beside_postgres(cx);
    for (unsigned i = 1; !is_apart && i < ARRAY_SIZE(places); i++) {
        if (places[i].kind == kind) {
            return &places[i];
        }
    }
    return &places[0];
}

bool
securable_is_shared(struct object_ref ref)
{
    return ref.kind == ACL_DATABASE || ref.kind == ACL_TABLESPACE;
}

static bool
is_restricted(struct object_ref ref)
{
    const struct func *func = ref.kind == ACL_FUNCTION ? func_by_oid(ref.id) : NULL;
    return func != NULL && func_is_restricted(func);
}

static struct acl
initial_acl(struct sql_context *cx, struct object_ref ref, uint32_t owner)
{
    struct acl acl = acl_default(cx->arena, (int)ref.kind, owner);
    if (is_restricted(ref)) {
        acl_remove(&acl, (struct acl_item){ROLE_PUBLIC, owner, RIGHT_EXECUTE});
    }
    if (is_relation(ref) && ref.id < CATALOG_OBJECT_ID_END &&
        !catalog__is_confidential(ref.id)) {
        acl_add(cx->arena, &acl, (struct acl_item){ROLE_PUBLIC, owner, RIGHT_SELECT});
    }
    if (catalog__is_system_schema(ref)) {
        acl_add(cx->arena, &acl, (struct acl_item){ROLE_PUBLIC, owner, RIGHT_USAGE});
    }
    return acl;
}

static enum status
load_relation(struct sql_context *cx, struct securable *object)
{
    struct relation_brief relation;
    TRY(catalog__relation_brief(cx, object->ref.id, &relation));
    if (relation.exists) {
        object->owner = relation.owner;
        object->relation_kind = relation.kind;
    }
    if (is_relation(object->ref)) {
        object->ref.kind =
            object->relation_kind == RELATION_SEQUENCE ? ACL_SEQUENCE : ACL_RELATION;
    }
    return STATUS_OK;
}

/* *row_out NULL: there is none. */
static enum status
read_row(struct sql_context *cx, const struct acl_place *place, const struct value *keys,
         struct value **row_out)
{
    bool exists;
    *row_out = NULL;
    TRY(catalog__has_table(cx, place->table, &exists));
    return exists ? catalog__read_row(cx, place->index, keys, place->key_count, row_out)
                  : STATUS_OK;
}

enum status
securable_type_id(struct sql_context *cx, const struct type *type, uint32_t *id_out)
{
    const struct type *named = type_named(type);
    struct value keys[2], *row = NULL;
    const struct acl_place *place =
        place_of(cx, (struct object_ref){ACL_TYPE, named->oid, 0}, keys);
    if (type_owner(named) != named && named->oid >= CATALOG_OBJECT_ID_END) {
        TRY(read_row(cx, place, keys, &row));
    }
    *id_out = row != NULL ? named->oid : type_owner(named)->oid;
    return STATUS_OK;
}

enum status
securable_load(struct sql_context *cx, struct object_ref ref, struct securable *out)
{
    struct value keys[2], *row;
    const struct acl_place *place = place_of(cx, ref, keys);
    *out = (struct securable){.ref = ref, .owner = BOOTSTRAP_ROLE};
    TRY(read_row(cx, place, keys, &row));
    if (row == NULL && (is_relation(ref) || ref.kind == ACL_COLUMN) &&
        catalog__keeps_tables(cx)) {
        struct sql_context behind =
            catalog__behind(cx); /* it was dropped with its privileges */
        return securable_load(&behind, ref, out);
    }
    if (row != NULL && place->owner_no != NO_OWNER) {
        out->owner = row[place->owner_no].u32;
    }
    if (is_relation(ref) || ref.kind == ACL_COLUMN ||
        (ref.kind == ACL_TYPE && ref.id >= CATALOG_OBJECT_ID_END)) {
        TRY(load_relation(cx, out));
    }
    if (row == NULL || row[place->acl_no].is_null) {
        out->acl = initial_acl(cx, out->ref, out->owner);
        return STATUS_OK;
    }
    out->has_acl = true;
    return acl_read(cx, row[place->acl_no].bytes, &out->acl);
}

enum status
catalog__show_securable(struct sql_context *cx, struct object_ref ref, struct value *owner_out,
                        struct value *acl_out)
{
    struct securable object;
    TRY(securable_load(cx, ref, &object));
    object.has_acl |= is_restricted(ref); /* NULL would mean that PUBLIC may call it */
    *owner_out = value_oid(object.owner);
    *acl_out = (struct value){.is_null = !object.has_acl};
    return object.has_acl ? acl_write(cx, &object.acl, &acl_out->bytes) : STATUS_OK;
}

/* ---- writing ---- */

enum status
catalog__acl_value(struct sql_context *cx, const struct acl *acl, struct value *value_out)
{
    for (unsigned i = 0; i < acl->count; i++) {
        TRY(catalog_hold_role_name(cx, acl->items[i].grantee));
        TRY(catalog_hold_role_name(cx, acl->items[i].grantor));
        TRY((acl->items[i].rights & RIGHT_MAINTAIN) == 0
                ? STATUS_OK
                : catalog_require_release(cx, MAINTAIN_SINCE, "the privilege MAINTAIN"));
    }
    *value_out = (struct value){0};
    return acl_write(cx, acl, &value_out->bytes);
}

enum status
catalog__hold_roles(struct sql_context *cx, uint32_t owner, const struct acl *acl)
{
    for (unsigned i = 0; i < acl->count; i++) {
        TRY(catalog_hold_role(cx, acl->items[i].grantee));
        TRY(catalog_hold_role(cx, acl->items[i].grantor));
    }
    return catalog_hold_role(cx, owner);
}

struct acl_edit {
    const struct acl_place *place;
    struct value owner, acl;
};

/* catalog_edit_fn */
static void
edit_acl(struct value *values, const void *arg)
{
    const struct acl_edit *edit = arg;
    if (edit->place->owner_no != NO_OWNER) {
        values[edit->place->owner_no] = edit->owner;
    }
    values[edit->place->acl_no] = edit->acl;
}

enum status
securable_store(struct sql_context *cx, const struct securable *object)
{
    struct value keys[2];
    struct acl_edit edit = {
        place_of(cx, object->ref, keys), value_oid(object->owner), {.is_null = true}};
    TRY(catalog_hold_role_name(cx, object->owner));
    if (object->has_acl && (object->acl.count > 0 || object->ref.kind != ACL_COLUMN)) {
        TRY(catalog__acl_value(cx, &object->acl, &edit.acl));
    }
    TRY(references_hold_securable(cx, object->ref));
    if (edit.place->table == RUSTYDB_ACL_OID) {
        TRY(catalog_xmin_advance(cx, object->ref.id));
        TRY(catalog__delete_where(cx, ACL_INDEX, keys, 2));
        txn_next_command(cx->txn);
        TRY(catalog__insert(cx, RUSTYDB_ACL_OID,
                            (struct value[]){keys[0], keys[1], edit.owner, edit.acl}));
        unsigned changed = 0;
        TRY(is_relation(object->ref) && !catalog_is_beside_postgres(cx)
                ? catalog__mirror_acl(cx, object->ref.id, &changed)
                : STATUS_OK);
    } else {
        TRY(catalog__edit_row(cx, edit.place->index, keys, edit.place->key_count, edit_acl,
                              &edit));
    }
    TRY(catalog__hold_roles(cx, object->owner, &object->acl));
    return catalog__finish_change(cx);
}

/* Without a row, an object is the first role's and has the default ACL. */
static enum status
add_row(struct sql_context *cx, struct object_ref ref, uint32_t schema, bool is_needed)
{
    struct value row[] = {
        value_oid(ref.id), value_char((char)ref.kind), value_oid(sql_role(cx)), {0}};
    TRY(catalog__new_acl(cx, ref.kind, schema, &row[COL_RUSTYDB_ACL_ACL]));
    return !is_needed && sql_role(cx) == BOOTSTRAP_ROLE && row[COL_RUSTYDB_ACL_ACL].is_null
               ? STATUS_OK
               : catalog__insert(cx, RUSTYDB_ACL_OID, row);
}

enum status
catalog__add_securable(struct sql_context *cx, enum acl_kind kind, uint32_t id, uint32_t schema)
{
    return add_row(cx, (struct object_ref){kind, id, 0}, schema, false);
}

static bool
multiranges_have_acls(const struct sql_context *cx)
{
    return pages_versions(store_pages(cx->store)).cluster >= MULTIRANGE_ACLS_SINCE;
}

enum status
catalog__add_multirange_securable(struct sql_context *cx, uint32_t id, uint32_t schema)
{
    return multiranges_have_acls(cx)
               ? add_row(cx, (struct object_ref){ACL_TYPE, id, 0}, schema, true)
               : STATUS_OK;
}

enum status
securable_separate_type(struct sql_context *cx, const struct type *type, uint32_t *id_out)
{
    const struct type *range = type_owner(type_named(type));
    if (range->base != NULL || range->multirange == NULL ||
        range->oid < CATALOG_OBJECT_ID_END || !multiranges_have_acls(cx)) {
        return securable_type_id(cx, type, id_out);
    }
    struct securable shared;
    TRY(securable_type_id(cx, range->multirange, id_out));
    if (*id_out == range->oid) {
        TRY(securable_load(cx, (struct object_ref){ACL_TYPE, range->oid, 0}, &shared));
        shared.ref.id = range->multirange->oid;
        TRY(securable_store(cx, &shared));
    }
    *id_out = type_named(type)->oid;
    return STATUS_OK;
}

enum status
catalog__drop_securable(struct sql_context *cx, uint32_t id)
{
    struct value key = value_oid(id);
    bool exists;
    TRY(catalog__has_table(cx, RUSTYDB_ACL_OID, &exists));
    return exists ? catalog__delete_where(cx, ACL_INDEX, &key, 1) : STATUS_OK;
}

/* The new owner takes the place of the old one in the ACL, too. */
static enum status
hand_over(struct sql_context *cx, struct object_ref ref, uint32_t owner)
{
    struct securable object;
    struct acl acl = {0};
    TRY(securable_load(cx, ref, &object));
    if (!object.has_acl && object.relation_kind != 0 && !is_relation(ref)) {
        return STATUS_OK;
    }
    for (unsigned i = 0; i < object.acl.count; i++) {
        struct acl_item item = object.acl.items[i];
        item.grantee = item.grantee == object.owner ? owner : item.grantee;
        item.grantor = item.grantor == object.owner ? owner : item.grantor;
        acl_add(cx->arena, &acl, item);
    }
    object.acl = acl;
    object.owner = owner;
    return securable_store(cx, &object);
}

static enum status
hand_over_parts(struct sql_context *cx, const struct table_def *table, uint32_t owner)
{
    for (unsigned i = 0; i < table->column_count; i++) {
        TRY(hand_over(cx, (struct object_ref){ACL_COLUMN, table->id.v, i + 1}, owner));
    }
    for (unsigned i = 0; i < table->index_count; i++) {
        TRY(hand_over(cx, (struct object_ref){ACL_RELATION, table->indexes[i].id.v, 0}, owner));
    }
    struct object_id toast;
    TRY(catalog_toast_of(cx, table->id, &toast));
    TRY(toast.v != 0 ? hand_over(cx, (struct object_ref){ACL_RELATION, toast.v, 0}, owner)
                     : STATUS_OK);
    return hand_over(cx, (struct object_ref){ACL_TYPE, table->id.v, 0}, owner);
}

/* The relation and then the sequences of its columns, which is the usual order of GRANTs. */
static enum status
list_with_sequences(struct sql_context *cx, struct object_id relation, struct buf *ids_out)
{
    buf_append(ids_out, &relation, sizeof(relation));
    return catalog__collect_ids(cx, DEPEND_REFERENCE_INDEX, relation, COL_RUSTYDB_DEPEND_OBJID,
                                PG_CLASS_OID, ids_out);
}

enum status
securable_lock_acls(struct sql_context *cx, struct object_id relation)
{
    struct buf ids = BUF_EMPTY;
    enum status status = list_with_sequences(cx, relation, &ids);
    for (size_t i = 0; status == STATUS_OK && i < ids.size / sizeof(relation); i++) {
        bool is_busy;
        status = catalog_lock_class_row(cx, catalog__id_at(&ids, i), LOCK_WAIT, &is_busy);
    }
    buf_deinit(&ids);
    return status;
}

enum status
securable_set_owner(struct sql_context *cx, struct object_ref ref, uint32_t owner)
{
    struct securable object;
    TRY(securable_load(cx, ref, &object));
    if (object.owner == owner) {
        return STATUS_OK;
    }
    if (object.relation_kind == 0 || object.relation_kind == RELATION_INDEX) {
        return hand_over(cx, ref, owner);
    }
    const struct object_id relation = {ref.id};
    const struct table_def *table;
    struct buf ids = BUF_EMPTY;
    TRY(catalog_table_by_id(cx, relation, &table));
    TRY(hand_over_parts(cx, table, owner));
    enum status status = list_with_sequences(cx, relation, &ids);
    for (size_t i = 0; status == STATUS_OK && i < ids.size / sizeof(relation); i++) {
        status = hand_over(cx, (struct object_ref){ACL_RELATION, catalog__id_at(&ids, i).v, 0},
                           owner);
    }
    buf_deinit(&ids);
    return status;
}

/* ---- listing ---- */

/* Appends a struct object_ref for each row that has an ACL or this owner. `key` is the id of an
 * object, or NULL for all. */
static enum status
collect(struct sql_context *cx, const struct acl_place *place, const struct value *key,
        uint32_t role, struct buf *refs)
{
    struct catalog_scan scan;
    bool found;
    enum status status;
    TRY(key != NULL ? catalog__scan(cx, place->index, key, 1, &scan)
                    : catalog__scan_all(cx, place->table, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        const struct value *v = scan.values;
        struct object_ref ref = {
            place->kind != 0 ? place->kind : (enum acl_kind)v[COL_RUSTYDB_ACL_KIND].b, v[0].u32,
            place->kind == ACL_COLUMN ? (unsigned)v[COL_PG_ATTRIBUTE_ATTNUM].i16 : 0};
        struct value keys[2];
        const bool is_in_force = place->kind == 0 || place_of(cx, ref, keys) == place;
        if (is_in_force && (!v[place->acl_no].is_null || v[place->owner_no].u32 == role)) {
            buf_append(refs, &ref, sizeof(ref));
        }
    }
    catalog__scan_close(&scan);
    return status;
}

/* mentions.h knows the places that grow with the number of relations and routines. */
static enum status
collect_among(struct sql_context *cx, const struct acl_place *place,
              const struct mention_users *users, uint32_t role, struct buf *refs)
{
    if (users->are_all ||
        (place->kind != 0 && place->kind != ACL_RELATION && place->kind != ACL_COLUMN)) {
        return collect(cx, place, NULL, role, refs);
    }
    for (size_t i = 0; i < users->ids.size / sizeof(uint32_t); i++) {
        const struct value key = value_oid(catalog__id_at(&users->ids, i).v);
        TRY(txn_check(cx->txn, cx->diag));
        TRY(collect(cx, place, &key, role, refs));
    }
    return STATUS_OK;
}

static void
add_role(struct buf *ids, uint32_t role)
{
    if (role >= CATALOG_OBJECT_ID_END &&
        (ids->size == 0 || get_u32(ids->data + ids->size - sizeof(role)) != role)) {
        buf_u32(ids, role);
    }
}

static enum status
add_temporary_roles(struct sql_context *cx, const struct acl_place *place, struct buf *ids)
{
    struct catalog_scan scan;
    bool found;
    enum status status = STATUS_OK;
    TRY(catalog__scan_all(cx, place->table, &scan));
    scan.in_copy = true;
    while (status == STATUS_OK &&
           (status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        const struct value *v = scan.values;
        struct acl acl = {0};
        add_role(ids, place->owner_no == NO_OWNER ? 0 : v[place->owner_no].u32);
        status =
            v[place->acl_no].is_null ? STATUS_OK : acl_read(cx, v[place->acl_no].bytes, &acl);
        for (unsigned i = 0; status == STATUS_OK && i < acl.count; i++) {
            add_role(ids, acl.items[i].grantor);
            add_role(ids, acl.items[i].grantee);
        }
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
securables_temporary_roles(struct sql_context *cx, struct buf *ids_out)
{
    for (const struct acl_place *place = places; place < places + ARRAY_SIZE(places); place++) {
        bool exists = false;
        if (place->kind == 0 || place->kind == ACL_RELATION || place->kind == ACL_COLUMN) {
            TRY(catalog__has_table(cx, place->table, &exists));
        }
        TRY(exists ? add_temporary_roles(cx, place, ids_out) : STATUS_OK);
    }
    return STATUS_OK;
}

static int
compare_refs(const void *a, const void *b)
{
    const struct object_ref *x = a, *y = b;
    return x->id != y->id ? (x->id < y->id ? -1 : 1)
                          : (int)x->attribute_no - (int)y->attribute_no;
}

enum status
securables_of_role(struct sql_context *cx, uint32_t role, struct securable_list *list_out)
{
    struct buf found = BUF_EMPTY;
    struct mention_users users;
    enum status status = mentions_role_users(cx, role, &users);
    for (unsigned i = 0; status == STATUS_OK && i < ARRAY_SIZE(places); i++) {
        status = collect_among(cx, &places[i], &users, role, &found);
    }
    size_t count = found.size / sizeof(struct object_ref);
    struct object_ref *refs = arena_array(cx->arena, struct object_ref, count + 1);
    if (count > 0) {
        qsort(memcpy(refs, found.data, found.size), count, sizeof(*refs), compare_refs);
    }
    buf_deinit(&found);
    TRY(status);
    *list_out = (struct securable_list){0, arena_array(cx->arena, struct securable, count + 1)};
    for (size_t i = 0; i < count; i++) {
        struct securable *object = &list_out->items[list_out->count];
        const char *name; /* a GRANT beside a DROP can leave a row without an object */
        TRY(txn_check(cx->txn, cx->diag));
        TRY(securable_load(cx, refs[i], object));
        TRY(securable_name(cx, refs[i], &name));
        list_out->count += name != NULL && object->relation_kind != RELATION_INDEX &&
                           (object->owner == role || acl_mentions(&object->acl, role));
    }
    return STATUS_OK;
}
