/* references.c: see references.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/conflicts/references.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/conflicts/conflicts.h"
#include "sql/catalog/conflicts/domain_rules.h"
#include "sql/catalog/conflicts/outdated.h"
#include "sql/catalog/objects/inheritance.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/types/array.h"
#include "storage/txn/snapshot.h"

#include <stdio.h>
#include <stdlib.h>

struct object_kind {
    const char *name, *sqlstate;
    uint32_t index; /* finds the object's own row by its id */
};
static const struct object_kind schema_kind = {"schema", SQLSTATE_INVALID_SCHEMA_NAME,
                                               NAMESPACE_OID_INDEX};
static const struct object_kind type_kind = {"type", SQLSTATE_UNDEFINED_OBJECT, TYPE_OID_INDEX};
static const struct object_kind relation_kind = {"relation", SQLSTATE_UNDEFINED_TABLE,
                                                 CLASS_OID_INDEX};
static const struct object_kind function_kind = {"function", SQLSTATE_UNDEFINED_FUNCTION,
                                                 FUNCTION_OID_INDEX};
static const struct object_kind tablespace_kind = {"tablespace", SQLSTATE_UNDEFINED_OBJECT,
                                                   TABLESPACE_OID_INDEX};
static const struct object_kind constraint_kind = {"constraint", SQLSTATE_UNDEFINED_OBJECT,
                                                   CONSTRAINT_ID_INDEX};
static const struct object_kind policy_kind = {"policy", SQLSTATE_UNDEFINED_OBJECT,
                                               POLICY_OID_INDEX};
static const struct object_kind trigger_kind = {"trigger", SQLSTATE_UNDEFINED_OBJECT,
                                                TRIGGER_OID_INDEX};
static const struct object_kind collation_kind = {"collation", SQLSTATE_UNDEFINED_OBJECT,
                                                  COLLATION_OID_INDEX};

/* The columns of catalog tables that name an object which another transaction may drop. */
static const struct reference_column {
    uint32_t table;
    unsigned no;
    const struct object_kind *kind;
} columns[] = {
#define REFERENCE(table, column, kind) {table, column, &kind##_kind},
#include "sql/catalog/conflicts/references.def"
#undef REFERENCE
};

/* The catalog tables that name functions and types in stored texts, lists or ACL rows. */
static const uint32_t mentioning_tables[] = {
    PG_ATTRDEF_OID,     PG_CONSTRAINT_OID,  PG_INDEX_OID,         PG_REWRITE_OID,
    RUSTYDB_POLICY_OID, PARTITION_KEY_OID,  RUSTYDB_FUNCTION_OID, RUSTYDB_TYPE_OID,
    RUSTYDB_ACL_OID,    RUSTYDB_TRIGGER_OID};

struct reference {
    uint32_t object; /* catalog_cluster_wide_id(); 0: none, or no other session can drop it */
    uint32_t attribute_no;
    bool is_type;
    bool is_constant;                /* a regclass or regnamespace in a stored text */
    const struct object_kind *named; /* of a constant; NULL: it never named an object */
    bool is_role;                    /* an owner, or one that an ACL names */
    bool is_parent;                  /* a temporary table inherits from it */
    uint64_t shape;                  /* of a published one: find_shape() */
};

uint32_t
catalog__type_owner_id(struct sql_context *cx, uint32_t oid)
{
    const struct type *type =
        oid < CATALOG_OBJECT_ID_END ? NULL : catalog_known_type(cx->catalog->catalogs, cx, oid);
    return type != NULL ? type_owner(type_named(type))->oid : oid;
}

static struct reference
reference_to(struct sql_context *cx, uint32_t object, bool is_type)
{
    struct reference reference = {.object = catalog_cluster_wide_id(cx, object),
                                  .is_type = is_type};
    if (reference.object < CATALOG_OBJECT_ID_END || oid_is_temporary(object)) {
        return (struct reference){0};
    }
    reference.object = is_type ? catalog__type_owner_id(cx, object) : reference.object;
    return reference;
}

static struct reference
reference_of(struct sql_context *cx, const struct reference_column *column,
             const struct value *values)
{
    struct reference reference =
        reference_to(cx, values[column->no].u32, column->kind == &type_kind);
    if (reference.object != 0 && column->table == PG_DEPEND_OID) {
        reference.attribute_no = (uint32_t)values[COL_RUSTYDB_DEPEND_REFOBJSUBID].i32;
        reference.is_parent = values[COL_RUSTYDB_DEPEND_CLASSID].u32 == PG_INHERITS_OID;
    }
    return reference;
}

/* ---- holding ---- */

/* The id of an object as `snapshot` sees it, or by ATTRIBUTE_INDEX the type of a column; 0: it
 * is not there. */
static enum status
read_oid(struct sql_context *cx, struct snapshot snapshot, uint32_t index, struct reference key,
         uint32_t *oid_out)
{
    struct snapshot own = txn_snapshot(cx->txn);
    const struct value keys[] = {value_oid(catalog_id_in_database(cx, key.object)),
                                 value_i16((int)key.attribute_no)};
    bool of_column = index == ATTRIBUTE_INDEX, found = false;
    struct catalog_scan scan;
    txn_look_through(cx->txn, snapshot);
    enum status status = catalog__scan(cx, index, keys, of_column ? 2 : 1, &scan);
    if (status == STATUS_OK) {
        status = catalog__scan_next(cx, &scan, &found);
        catalog__scan_close(&scan);
    }
    txn_look_through(cx->txn, own);
    *oid_out = found ? scan.values[of_column ? COL_PG_ATTRIBUTE_ATTTYPID : 0].u32 : 0;
    return status;
}

static enum status
hold(struct sql_context *cx, const struct object_kind *kind, struct reference reference)
{
    TRY(table_lock(cx->txn, (struct object_id){reference.object}, TABLE_LOCK_ACCESS_SHARE,
                   LOCK_WAIT, cx->diag));
    struct snapshot newest = txn_newest_snapshot(cx->txn);
    uint32_t now, seen;
    TRY(read_oid(cx, newest, kind->index, reference, &now));
    if (now == 0 && kind == &type_kind) { /* the row type of a relation has its id */
        TRY(read_oid(cx, newest, CLASS_OID_INDEX, reference, &now));
    }
    if (now == 0) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, kind->sqlstate,
                         "%s %u was concurrently dropped", kind->name,
                         catalog_id_in_database(cx, reference.object));
    }
    TRY(catalog_refuse_outdated(cx, reference.object));
    if (reference.attribute_no == 0) {
        return STATUS_OK;
    }
    TRY(read_oid(cx, newest, ATTRIBUTE_INDEX, reference, &now));
    TRY(read_oid(cx, (struct snapshot){catalog_seen_csn(cx), newest.command}, ATTRIBUTE_INDEX,
                 reference, &seen));
    return now == seen ? STATUS_OK : catalog__report_outdated(cx);
}

/* Only such a row may name a temporary function or type. All but that of a trigger begin with
 * an oid that is temporary if their object is. */
static bool
is_of_temporary_user(uint32_t table, const struct value *values)
{
    const bool is_trigger = table == RUSTYDB_TRIGGER_OID;
    return (is_trigger || table == RUSTYDB_FUNCTION_OID || table == FUNCTION_CONFIG_OID ||
            table == PG_ATTRIBUTE_OID || table == RUSTYDB_TYPE_OID || table == PG_ENUM_OID ||
            table == PG_CONSTRAINT_OID) &&
           object_is_temporary(
               (struct object_id){values[is_trigger ? COL_RUSTYDB_TRIGGER_TGRELID : 0].u32});
}

static bool
names_role(uint32_t table, const struct value *values)
{
    return table == PG_CLASS_OID
               ? values[COL_PG_CLASS_RELOWNER].u32 >= CATALOG_OBJECT_ID_END ||
                     !values[COL_PG_CLASS_RELACL].is_null
               : table == PG_ATTRIBUTE_OID && !values[COL_PG_ATTRIBUTE_ATTACL].is_null;
}

enum status
references_hold(struct sql_context *cx, uint32_t table, const struct value *values,
                const struct value *before)
{
    for (const struct reference_column *column = columns;
         column < columns + ARRAY_SIZE(columns); column++) {
        if (column->table != table ||
            (before != NULL && before[column->no].u32 == values[column->no].u32)) {
            continue;
        }
        TRY((column->kind == &function_kind || column->kind == &type_kind) &&
                    !is_of_temporary_user(table, values)
                ? temporary_refuse_use(cx, values[column->no].u32)
                : STATUS_OK);
        struct reference reference = reference_of(cx, column, values);
        if (reference.object == 0) {
            continue;
        }
        TRY(hold(cx, column->kind, reference));
        if (temporary_used(cx)) {
            cx->temporary->may_refer = true;
        }
    }
    for (size_t i = 0; i < ARRAY_SIZE(mentioning_tables); i++) {
        if (mentioning_tables[i] == table && temporary_used(cx)) {
            cx->temporary->may_refer = true;
        }
    }
    if (temporary_used(cx) && names_role(table, values)) {
        cx->temporary->may_refer = true;
    }
    TRY(catalog__check_type_name(cx, table, values, before));
    /* Waiting before the row is written keeps it out of the other transaction's way. */
    return references_claim_name(cx, table, values, before);
}

enum status
references_hold_type(struct sql_context *cx, const struct type *type, unsigned attribute_no)
{
    struct reference reference = {.object = type_owner(type_named(type))->oid,
                                  .attribute_no = attribute_no};
    return reference.object < CATALOG_OBJECT_ID_END || oid_is_temporary(reference.object)
               ? STATUS_OK
               : hold(cx, &type_kind, reference);
}

enum status
references_hold_function(struct sql_context *cx, uint32_t oid)
{
    return object_is_temporary((struct object_id){oid})
               ? STATUS_OK
               : hold(cx, &function_kind, (struct reference){.object = oid});
}

enum status
references_hold_securable(struct sql_context *cx, struct object_ref ref)
{
    const struct object_kind *kind = ref.kind == ACL_FUNCTION     ? &function_kind
                                     : ref.kind == ACL_TYPE       ? &type_kind
                                     : ref.kind == ACL_TABLESPACE ? &tablespace_kind
                                     : ref.kind == ACL_COLLATION  ? &collation_kind
                                     : ref.kind == ACL_COLUMN     ? &relation_kind
                                                                  : NULL;
    if (kind == NULL || ref.id < CATALOG_OBJECT_ID_END ||
        object_is_temporary((struct object_id){ref.id})) {
        return STATUS_OK;
    }
    /* A multirange is dropped under the lock of its range. */
    const uint32_t whole = ref.kind == ACL_TYPE ? catalog__type_owner_id(cx, ref.id) : ref.id;
    TRY(whole == ref.id ? STATUS_OK : hold(cx, kind, (struct reference){.object = whole}));
    return hold(cx, kind, (struct reference){.object = ref.id});
}

enum status
references_hold_commented(struct sql_context *cx, uint32_t class_id, uint32_t object)
{
    const struct object_kind *kind = class_id == COMMENT_ON_TYPE         ? &type_kind
                                     : class_id == COMMENT_ON_SCHEMA     ? &schema_kind
                                     : class_id == COMMENT_ON_RELATION   ? &relation_kind
                                     : class_id == COMMENT_ON_CONSTRAINT ? &constraint_kind
                                     : class_id == COMMENT_ON_POLICY     ? &policy_kind
                                     : class_id == COMMENT_ON_FUNCTION   ? &function_kind
                                     : class_id == COMMENT_ON_OPERATOR   ? &function_kind
                                     : class_id == COMMENT_ON_CAST       ? &function_kind
                                     : class_id == COMMENT_ON_COLLATION  ? &collation_kind
                                     : class_id == COMMENT_ON_TRIGGER    ? &trigger_kind
                                                                         : NULL;
    struct reference reference = reference_to(cx, object, kind == &type_kind);
    return kind == NULL || reference.object == 0 ? STATUS_OK : hold(cx, kind, reference);
}

static bool
sees_newest_catalog(struct sql_context *cx)
{
    return store_catalog_csn(cx->store) <= catalog_seen_csn(cx).v;
}

/* ---- all references ---- */

/* Appends a struct reference for each one that the session's temporary objects make (`object`
 * 0), or the id of each row that names `object`. */
static enum status
collect(struct sql_context *cx, uint32_t object, struct buf *out)
{
    enum status status = STATUS_OK;
    for (size_t i = 0; status == STATUS_OK && i < ARRAY_SIZE(columns); i++) {
        struct catalog_scan scan;
        bool found;
        TRY(catalog__has_table(cx, columns[i].table, &found));
        if (!found) {
            continue;
        }
        TRY(catalog__scan_all(cx, columns[i].table, &scan));
        scan.in_copy = object == 0;
        while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
            struct reference reference = reference_of(cx, &columns[i], scan.values);
            if (reference.object != 0 && object == 0) {
                buf_append(out, &reference, sizeof(reference));
            } else if (reference.object != 0 && reference.object == object) {
                buf_u64(out, scan.row.v);
            }
        }
        catalog__scan_close(&scan);
    }
    return status;
}

/* Does a stored text or a list of types contain the id? */
static bool
mentions(const struct type *type, const struct value *value, uint32_t id)
{
    if (type == TYPE_TEXT) {
        char quoted[16]; /* how STORED_TYPE_FORMAT and STORED_FUNCTION_FORMAT end */
        size_t size = (size_t)snprintf(quoted, sizeof(quoted), ".\"%u\"", id);
        return value->bytes.size >= size &&
               memmem(value->bytes.data, value->bytes.size, quoted, size) != NULL;
    }
    bool found = false;
    struct array list =
        type == TYPE_TEXT_ARRAY || type == TYPE_OID->array_type || type == TYPE_OIDVECTOR
            ? array_open(type, value->bytes)
            : (struct array){0};
    for (struct value one; !found && array_next(&list, &one);) {
        found = !one.is_null &&
                (type == TYPE_TEXT_ARRAY ? mentions(TYPE_TEXT, &one, id) : one.u32 == id);
    }
    return found;
}

static bool
row_mentions(const struct catalog_scan *scan, uint32_t id)
{
    if (scan->table->id.v == RUSTYDB_ACL_OID) {
        return scan->values[COL_RUSTYDB_ACL_OBJOID].u32 == id;
    }
    bool found = false;
    for (unsigned i = 0; !found && i < scan->table->column_count; i++) {
        found = !scan->values[i].is_null &&
                mentions(scan->table->columns[i].type, &scan->values[i], id);
    }
    return found;
}

/* Appends the id of each row that names a function or type in another way than by one of
 * `columns`. A type may be named by its array type or its multirange type. */
static enum status
collect_mentions(struct sql_context *cx, uint32_t object, struct buf *out)
{
    const struct type *type = catalog_known_type(cx->catalog->catalogs, cx, object);
    const struct type *multirange =
        type != NULL && type->base == NULL ? type->multirange : NULL;
    const uint32_t ids[] = {object,
                            type != NULL ? type->array_type->oid : row_array_oid(object),
                            multirange != NULL ? multirange->oid : 0,
                            multirange != NULL ? multirange->array_type->oid : 0};
    enum status status = STATUS_OK;
    for (size_t i = 0; status == STATUS_OK && i < ARRAY_SIZE(mentioning_tables); i++) {
        struct catalog_scan scan;
        bool found;
        TRY(catalog__has_table(cx, mentioning_tables[i], &found));
        if (!found) {
            continue;
        }
        TRY(catalog__scan_all(cx, mentioning_tables[i], &scan));
        while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
            for (size_t k = 0; k < ARRAY_SIZE(ids) && ids[k] != 0; k++) {
                if (row_mentions(&scan, ids[k])) {
                    buf_u64(out, scan.row.v);
                }
            }
        }
        catalog__scan_close(&scan);
    }
    return status;
}

/* A sum over the rows that name the object, whatever their order. */
static enum status
digest_users(struct sql_context *cx, struct snapshot snapshot, uint32_t object,
             uint64_t *digest_out)
{
    struct snapshot own = txn_snapshot(cx->txn);
    struct buf rows = BUF_EMPTY;
    txn_look_through(cx->txn, snapshot);
    enum status status = collect(cx, catalog_cluster_wide_id(cx, object), &rows);
    status = status == STATUS_OK ? collect_mentions(cx, object, &rows) : status;
    txn_look_through(cx->txn, own);
    *digest_out = rows.size;
    for (size_t at = 0; at < rows.size; at += sizeof(uint64_t)) {
        *digest_out += hash_word(get_u64(rows.data + at));
    }
    buf_deinit(&rows);
    return status;
}

enum status
references_check_seen(struct sql_context *cx, struct object_id object)
{
    struct snapshot newest = txn_newest_snapshot(cx->txn),
                    own = {catalog_seen_csn(cx), newest.command};
    uint64_t seen, now;
    if (sees_newest_catalog(cx) || object_is_temporary(object)) {
        return STATUS_OK;
    }
    TRY(digest_users(cx, own, object.v, &seen));
    TRY(digest_users(cx, newest, object.v, &now));
    return seen == now ? STATUS_OK : catalog__report_outdated(cx);
}

enum status
references_check_uncommented(struct sql_context *cx, uint32_t object)
{
    uint32_t found = 0;
    TRY(sees_newest_catalog(cx) ? STATUS_OK
                                : read_oid(cx, txn_newest_snapshot(cx->txn), COMMENT_INDEX,
                                           (struct reference){.object = object}, &found));
    return found == 0 ? STATUS_OK : catalog__report_outdated(cx);
}

/* ---- temporary objects ---- */

/* Appends a struct reference for each function, type and relation that a stored text names. */
static void
collect_of_text(struct sql_context *cx, struct slice stored, struct buf *out)
{
    const char *at = arena_strndup(cx->arena, stored.data, stored.size);
    while ((at = strstr(at, "\"$")) != NULL) {
        bool is_function = at[2] == 'f';
        at += 2 + is_function;
        if (strncmp(at, "\".\"", 3) != 0) {
            continue;
        }
        char *end;
        struct reference one =
            reference_to(cx, (uint32_t)strtoul(at + 3, &end, 10), !is_function);
        one.attribute_no = strncmp(end, "\").\"$", 5) == 0 /* STORED_FIELD_FORMAT */
                               ? (uint32_t)strtoul(end + 5, NULL, 10)
                               : 0;
        one.is_type = false; /* a text keeps no rows of the type */
        if (one.object != 0) {
            buf_append(out, &one, sizeof(one));
        }
    }
}

static bool
begins_with(const char *text, const char *start)
{
    return strncmp(text, start, strlen(start)) == 0;
}

/* The same for constants such as '16390'::regclass. */
static void
collect_constants(struct sql_context *cx, struct slice stored, struct buf *out)
{
    const char *at = arena_strndup(cx->arena, stored.data, stored.size);
    while ((at = strchr(at, '\'')) != NULL) {
        char *end;
        struct reference one = reference_to(cx, (uint32_t)strtoul(++at, &end, 10), false);
        one.is_constant = true;
        one.named = begins_with(end, "'::regclass")       ? &relation_kind
                    : begins_with(end, "'::regnamespace") ? &schema_kind
                                                          : NULL;
        if (one.object != 0 && begins_with(end, "'::reg")) {
            buf_append(out, &one, sizeof(one));
        }
    }
}

/* Both, for a stored text or a list of them; and the objects in a list of oids. */
static void
collect_of_value(struct sql_context *cx, const struct type *type, const struct value *value,
                 struct buf *out)
{
    if (value->is_null) {
        return;
    }
    if (type == TYPE_TEXT) {
        collect_of_text(cx, value->bytes, out);
        collect_constants(cx, value->bytes, out);
    }
    bool of_ids = type == TYPE_OID->array_type || type == TYPE_OIDVECTOR;
    struct array list =
        of_ids || type == TYPE_TEXT_ARRAY ? array_open(type, value->bytes) : (struct array){0};
    for (struct value one; array_next(&list, &one);) {
        if (!of_ids) {
            collect_of_value(cx, TYPE_TEXT, &one, out);
        } else if (!one.is_null && one.u32 >= CATALOG_OBJECT_ID_END &&
                   !oid_is_temporary(one.u32)) {
            struct reference reference = {.object = catalog__type_owner_id(cx, one.u32)};
            buf_append(out, &reference, sizeof(reference));
        }
    }
}

/* The same for all rows of the session's temporary objects in one catalog table. */
static enum status
collect_of_texts(struct sql_context *cx, uint32_t table, struct buf *out)
{
    struct catalog_scan scan;
    bool found;
    enum status status;
    TRY(catalog__has_table(cx, table, &found));
    if (!found) {
        return STATUS_OK;
    }
    TRY(catalog__scan_all(cx, table, &scan));
    scan.in_copy = true;
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        for (unsigned i = 0; i < scan.table->column_count; i++) {
            collect_of_value(cx, scan.table->columns[i].type, &scan.values[i], out);
        }
    }
    catalog__scan_close(&scan);
    return status;
}

static enum status
collect_roles(struct sql_context *cx, struct buf *out)
{
    struct buf ids = BUF_EMPTY;
    enum status status = securables_temporary_roles(cx, &ids);
    for (size_t at = 0; at < ids.size; at += sizeof(uint32_t)) {
        const struct reference role = {.object = get_u32(ids.data + at), .is_role = true};
        buf_append(out, &role, sizeof(role));
    }
    buf_deinit(&ids);
    return status;
}

/* Takes `references`. A session is in the list while it has some. */
static void
replace_published(struct catalogs *catalogs, struct temporary *temporary, struct buf references)
{
    mutex_lock(&catalogs->mu);
    struct buf before = temporary->references;
    if (before.size > 0) {
        list_remove(&temporary->link);
    }
    temporary->references = references;
    if (references.size > 0) {
        list_init(&temporary->link);
        list_push_back(&catalogs->referring, &temporary->link);
    }
    mutex_unlock(&catalogs->mu);
    buf_deinit(&before);
    temporary->may_refer = references.size > 0;
    temporary->checked_csn = 0;
}

static enum status
is_lost(struct sql_context *cx, struct reference one, bool *is_lost_out)
{
    const struct snapshot seen = {catalog_seen_csn(cx), txn_newest_snapshot(cx->txn).command};
    uint32_t found = one.object;
    TRY(one.named != NULL ? read_oid(cx, seen, one.named->index, one, &found) : STATUS_OK);
    *is_lost_out = found == 0;
    return STATUS_OK;
}

static bool
was_named(const struct temporary *temporary, struct reference wanted)
{
    const struct reference *all = (const void *)temporary->references.data;
    for (size_t i = 0; i < temporary->references.size / sizeof(*all); i++) {
        if (all[i].object == wanted.object && all[i].named == wanted.named) {
            return true;
        }
    }
    return false;
}

/* A constant may be any number. One that names nothing from the start depends on nothing. */
static enum status
forget_bare_numbers(struct sql_context *cx, struct buf *references)
{
    struct reference *all = (void *)references->data;
    for (size_t i = 0; i < references->size / sizeof(*all); i++) {
        bool is_bare;
        TRY(is_lost(cx, all[i], &is_bare));
        all[i].named = is_bare && !was_named(cx->temporary, all[i]) ? NULL : all[i].named;
    }
    return STATUS_OK;
}

enum status
references_find_lost(struct sql_context *cx, struct lost_constant **lost_out)
{
    struct temporary *temporary = cx->temporary;
    const struct reference *all = (const void *)temporary->references.data;
    const uint64_t newest = store_catalog_csn(cx->store);
    *lost_out = NULL;
    if (temporary->checked_csn == newest) {
        return STATUS_OK;
    }
    for (size_t i = 0; i < temporary->references.size / sizeof(*all); i++) {
        bool is_gone;
        TRY(is_lost(cx, all[i], &is_gone));
        if (is_gone) {
            struct lost_constant *lost = arena_new(cx->arena, struct lost_constant);
            *lost = (struct lost_constant){*lost_out, catalog_id_in_database(cx, all[i].object),
                                           all[i].named == &schema_kind};
            *lost_out = lost;
        }
    }
    if (*lost_out == NULL && sees_newest_catalog(cx)) {
        temporary->checked_csn = newest;
    }
    return STATUS_OK;
}

uint64_t
references_shape(const struct type *type)
{
    const struct type *inner = type->base != NULL ? type->base : type->element_type;
    uint64_t shape = hash_word(type->oid ^ (inner != NULL ? references_shape(inner) : 0));
    for (unsigned i = 0; i < type->field_count; i++) {
        const struct type_field *field = &type->fields[i];
        shape = hash_word(shape ^ references_shape(field->type)) + field->attribute_no;
    }
    return shape;
}

/* A digest of what others may not change while the reference is published: the type of a
 * column, the types within a type, or what a parent passes down. */
static enum status
find_shape(struct sql_context *cx, struct reference one, uint64_t *shape_out)
{
    uint32_t oid = one.is_type ? one.object : 0;
    const struct type *type = NULL;
    TRY(one.attribute_no != 0
            ? read_oid(cx, txn_newest_snapshot(cx->txn), ATTRIBUTE_INDEX, one, &oid)
            : STATUS_OK);
    TRY(one.is_type ? catalog_type_by_oid(cx, oid, &type) : STATUS_OK);
    *shape_out = type != NULL ? references_shape(type) : oid;
    return one.is_parent
               ? catalog_heritage_digest(cx, (struct object_id){one.object}, shape_out)
               : STATUS_OK;
}

enum status
references_publish(struct sql_context *cx)
{
    if (!cx->temporary->may_refer || cx->catalog == NULL || !catalog_is_private(cx->catalog)) {
        return STATUS_OK; /* the latter: this transaction has changed no definition */
    }
    struct buf references = BUF_EMPTY;
    txn_next_command(cx->txn);
    enum status status = collect(cx, 0, &references);
    for (size_t i = 0; status == STATUS_OK && i < ARRAY_SIZE(mentioning_tables); i++) {
        status = collect_of_texts(cx, mentioning_tables[i], &references);
    }
    status = status == STATUS_OK ? collect_roles(cx, &references) : status;
    status = status == STATUS_OK ? forget_bare_numbers(cx, &references) : status;
    struct reference *all = (void *)references.data;
    for (size_t i = 0; status == STATUS_OK && i < references.size / sizeof(*all); i++) {
        status = find_shape(cx, all[i], &all[i].shape);
    }
    if (status != STATUS_OK) {
        buf_deinit(&references);
        return status;
    }
    replace_published(cx->catalog->catalogs, cx->temporary, references);
    return domain_rules_note(cx);
}

enum status
references_each_type(struct sql_context *cx,
                     enum status (*visit)(void *arg, const struct type *type), void *arg)
{
    const struct reference *all = (const void *)cx->temporary->references.data;
    for (size_t i = 0; i < cx->temporary->references.size / sizeof(*all); i++) {
        const struct type *type = NULL;
        TRY(all[i].is_type ? catalog_type_by_oid(cx, all[i].object, &type) : STATUS_OK);
        TRY(type != NULL ? visit(arg, type) : STATUS_OK);
    }
    return STATUS_OK;
}

void
references_withdraw(struct catalogs *catalogs, struct temporary *temporary)
{
    replace_published(catalogs, temporary, BUF_EMPTY);
}

enum { IS_TYPE = 1, IS_CONSTANT = 2, IS_ROLE = 16, IS_PARENT = 32 };
enum { OF_RELATION = 4, OF_SCHEMA = 8 };

void
references_pack(const struct temporary *temporary, struct buf *image)
{
    const struct reference *all = (const void *)temporary->references.data;
    const size_t count = temporary->references.size / sizeof(*all);
    buf_varint(image, count);
    for (size_t i = 0; i < count; i++) {
        buf_be32(image, all[i].object);
        buf_be32(image, all[i].attribute_no);
        buf_be64(image, all[i].shape);
        buf_u8(image, (all[i].is_type ? IS_TYPE : 0) | (all[i].is_constant ? IS_CONSTANT : 0) |
                          (all[i].named == &relation_kind ? OF_RELATION : 0) |
                          (all[i].named == &schema_kind ? OF_SCHEMA : 0) |
                          (all[i].is_role ? IS_ROLE : 0) | (all[i].is_parent ? IS_PARENT : 0));
    }
}

/* Ids are unique among the objects of all these catalogs. */
static enum status
check_unchanged(struct sql_context *cx, struct reference one)
{
    static const uint32_t homes[][2] = {{PG_CLASS_OID, CLASS_OID_INDEX},
                                        {RUSTYDB_TYPE_OID, TYPE_OID_INDEX},
                                        {RUSTYDB_FUNCTION_OID, FUNCTION_OID_INDEX},
                                        {PG_NAMESPACE_OID, NAMESPACE_OID_INDEX},
                                        {PG_AUTHID_OID, AUTHID_OID_INDEX},
                                        {RUSTYDB_TABLESPACE_OID, TABLESPACE_OID_INDEX}};
    uint32_t found = 0;
    uint64_t shape = 0;
    for (size_t i = 0; found == 0 && i < ARRAY_SIZE(homes); i++) {
        bool exists = false;
        TRY(catalog__has_table(cx, homes[i][0], &exists));
        TRY(exists ? read_oid(cx, txn_newest_snapshot(cx->txn), homes[i][1], one, &found)
                   : STATUS_OK);
    }
    TRY(found != 0 ? find_shape(cx, one, &shape) : STATUS_OK);
    return found != 0 && shape == one.shape
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                           "object %u, which a temporary object needs, was dropped or changed",
                           one.object);
}

enum status
references_unpack(struct sql_context *cx, struct reader *image)
{
    struct buf references = BUF_EMPTY;
    for (uint64_t left = read_varint(image); left > 0 && !image->failed; left--) {
        struct reference one = {.object = read_be32(image)};
        one.attribute_no = read_be32(image);
        one.shape = read_be64(image);
        const unsigned flags = read_u8(image);
        one.is_type = (flags & IS_TYPE) != 0;
        one.is_role = (flags & IS_ROLE) != 0;
        one.is_parent = (flags & IS_PARENT) != 0;
        cx->temporary->has_permanent_parent |= one.is_parent;
        one.is_constant = (flags & IS_CONSTANT) != 0;
        one.named = (flags & OF_RELATION) != 0 ? &relation_kind
                    : (flags & OF_SCHEMA) != 0 ? &schema_kind
                                               : NULL;
        buf_append(&references, &one, sizeof(one));
    }
    replace_published(cx->catalog->catalogs, cx->temporary, references);
    const struct reference *all = (const void *)references.data;
    for (size_t i = 0; i < references.size / sizeof(*all); i++) {
        const struct object_id id = {all[i].object};
        enum table_lock_mode mode = all[i].is_role ? ROLE_LOCK_USE : TABLE_LOCK_ACCESS_SHARE;
        TRY(all[i].is_constant ? STATUS_OK
                               : table_lock(cx->txn, id, mode, LOCK_WAIT, cx->diag));
    }
    return STATUS_OK;
}

enum status
references_check_unpacked(struct sql_context *cx)
{
    const struct reference *all = (const void *)cx->temporary->references.data;
    for (size_t i = 0; i < cx->temporary->references.size / sizeof(*all); i++) {
        TRY(all[i].is_constant ? STATUS_OK : check_unchanged(cx, all[i]));
    }
    return STATUS_OK;
}

static bool
refers_to(const struct temporary *temporary, struct reference wanted)
{
    const struct reference *all =
        (const struct reference *)(const void *)temporary->references.data;
    for (size_t i = 0; i < temporary->references.size / sizeof(*all); i++) {
        if ((wanted.object == 0 ? !all[i].is_role : all[i].object == wanted.object) &&
            all[i].is_constant == wanted.is_constant && all[i].is_parent >= wanted.is_parent &&
            (wanted.attribute_no == 0 || all[i].attribute_no == wanted.attribute_no)) {
            return true;
        }
    }
    return false;
}

/* `wanted.object` 0: any but a role. `ignored` may be NULL. */
static bool
is_published(struct sql_context *cx, struct reference wanted, const struct temporary *ignored)
{
    struct catalogs *catalogs = cx->catalog->catalogs;
    bool found = false;
    mutex_lock(&catalogs->mu);
    LIST_EACH(it, &catalogs->referring)
    {
        const struct temporary *temporary = LIST_ITEM(it, struct temporary, link);
        found = found || (temporary != ignored && refers_to(temporary, wanted));
    }
    mutex_unlock(&catalogs->mu);
    return found;
}

enum status
references_check_others(struct sql_context *cx, uint32_t object, unsigned attribute_no,
                        const char *name)
{
    if (!is_published(cx, (struct reference){.object = object, .attribute_no = attribute_no},
                      cx->temporary)) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop or change \"%s\" because a temporary object of another session "
              "depends on it",
              name);
    diag_hint(cx->diag, "Drop the temporary object in its session, or end that session.");
    return STATUS_INVALID;
}

enum status
references_check_constants(struct sql_context *cx, uint32_t object, const char *what)
{
    const struct reference constant = {.object = catalog_cluster_wide_id(cx, object),
                                       .is_constant = true};
    if (!is_published(cx, constant, cx->temporary)) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot drop %s because a temporary object of another session depends on it",
              what);
    diag_hint(cx->diag, "Drop the temporary object in its session, or end that session.");
    return STATUS_INVALID;
}

enum status
references_check_role(struct sql_context *cx, uint32_t role, const char *name)
{
    if (!is_published(cx, (struct reference){.object = role}, cx->temporary)) {
        return STATUS_OK;
    }
    diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DEPENDENT_OBJECTS_STILL_EXIST,
              "role \"%s\" cannot be dropped because some objects depend on it", name);
    diag_detail(cx->diag, "A temporary object of another session belongs to it, or names it.");
    diag_hint(cx->diag, "Drop the temporary object in its session, or end that session.");
    return STATUS_INVALID;
}

bool
references_has_hidden_child(struct sql_context *cx, struct object_id table)
{
    return is_published(cx, (struct reference){.object = table.v, .is_parent = true},
                        cx->temporary);
}

bool
references_are_published(struct sql_context *cx)
{
    return is_published(cx, (struct reference){0}, NULL);
}

/* ---- values inside other types ---- */

static enum status
check_temporary_values(struct sql_context *cx, uint32_t inner, const char *name)
{
    struct catalogs *catalogs = cx->catalog->catalogs;
    struct buf all = BUF_EMPTY;
    mutex_lock(&catalogs->mu);
    LIST_EACH(it, &catalogs->referring)
    {
        const struct temporary *temporary = LIST_ITEM(it, struct temporary, link);
        buf_append(&all, temporary->references.data, temporary->references.size);
    }
    mutex_unlock(&catalogs->mu);
    enum status status = STATUS_OK;
    struct reference one;
    for (size_t at = 0; status == STATUS_OK && at < all.size; at += sizeof(one)) {
        const struct type *type = NULL;
        memcpy(&one, all.data + at, sizeof(one));
        status = one.is_type ? catalog_type_by_oid(cx, one.object, &type) : STATUS_OK;
        if (status == STATUS_OK && type != NULL && type_contains(type, inner)) {
            status = references_check_others(cx, one.object, 0, name);
        }
    }
    buf_deinit(&all);
    return status;
}

struct inner_type {
    struct sql_context *cx;
    uint32_t oid;
};

static enum status
check_outer_type(void *arg, const struct type *type, uint32_t schema)
{
    const struct inner_type *inner = arg;
    UNUSED(schema);
    return type_contains(type, inner->oid)
               ? references_check_seen(inner->cx, (struct object_id){type->oid})
               : STATUS_OK;
}

static enum status
check_outer_relation(void *arg, struct sql_context *cx, const struct table_def *table)
{
    const struct inner_type *inner = arg;
    for (unsigned i = 0; i < table->column_count; i++) {
        if (!table->columns[i].dropped && type_contains(table->columns[i].type, inner->oid)) {
            return references_check_seen(cx, table->id);
        }
    }
    return STATUS_OK;
}

enum status
references_check_values(struct sql_context *cx, uint32_t type, const char *name)
{
    struct inner_type inner = {cx, type};
    if (!sees_newest_catalog(cx)) {
        TRY(catalog_each_type(cx, check_outer_type, &inner));
        TRY(mentions_each_holder(cx, type, check_outer_relation, &inner));
    }
    return check_temporary_values(cx, type, name);
}
