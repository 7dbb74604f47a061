/* views_depend.c: rustydb_derived_depend, the rows of pg_depend that follow from definitions
 * and that no index of a catalog could find by both of their ends.
 *
 * Each such row comes from a catalog row that belongs to one relation, type or function, which
 * is its holder. A look-up finds the holders that may concern an object, and reads only theirs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/cache/mentions.h"
#include "sql/catalog/objects/collation.h"
#include "sql/catalog/objects/functions.h"
#include "sql/catalog/objects/key_triggers.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/view_keys.h"
#include "sql/catalog/views/views.h"
#include "sql/extensions/extension.h"
#include "sql/func/system/object_address.h"
#include "sql/func/user_function.h"
#include "sql/types/array.h"

#include <stdlib.h>

struct lister {
    struct sql_context *cx;
    struct view_rows *rows;
    unsigned first; /* of the rows that come from the catalog row at hand */
};

static void
add(const struct lister *l, struct object_address object, char kind,
    struct object_address needed)
{
    struct value *v = view_rows_add(l->rows);
    v[COL_RUSTYDB_DERIVED_DEPEND_CLASSID] = value_oid(object.class_id);
    v[COL_RUSTYDB_DERIVED_DEPEND_OBJID] = value_oid(object.id);
    v[COL_RUSTYDB_DERIVED_DEPEND_OBJSUBID] = value_i32(object.column);
    v[COL_RUSTYDB_DERIVED_DEPEND_REFCLASSID] = value_oid(needed.class_id);
    v[COL_RUSTYDB_DERIVED_DEPEND_REFOBJID] = value_oid(needed.id);
    v[COL_RUSTYDB_DERIVED_DEPEND_REFOBJSUBID] = value_i32(needed.column);
    v[COL_RUSTYDB_DERIVED_DEPEND_DEPTYPE] = value_char(kind);
}

static struct object_address
whole(uint32_t class_id, uint32_t id)
{
    return (struct object_address){class_id, id, 0};
}

static uint32_t
id_in(const struct value *value)
{
    return value->is_null ? 0 : value->u32;
}

/* ---- stored texts ---- */

/* A text may name an object many times. The rows of texts come first. */
static void
add_once(const struct lister *l, struct object_address object, struct object_address needed)
{
    for (size_t no = l->first; no < l->rows->count; no++) {
        const struct value *v = &l->rows->values[no * l->rows->column_count];
        if (v[COL_RUSTYDB_DERIVED_DEPEND_REFCLASSID].u32 == needed.class_id &&
            v[COL_RUSTYDB_DERIVED_DEPEND_REFOBJID].u32 == needed.id &&
            v[COL_RUSTYDB_DERIVED_DEPEND_REFOBJSUBID].i32 == needed.column) {
            return;
        }
    }
    add(l, object, 'n', needed);
}

static bool
skip_word(struct slice text, size_t *at_io, const char *word)
{
    const size_t size = strlen(word);
    const bool has = text.size - *at_io >= size && memcmp(text.data + *at_io, word, size) == 0;
    *at_io += has ? size : 0;
    return has;
}

/* Returns the number that stands at `at` between the two words, or 0. */
static uint32_t
number_between(struct slice text, size_t at, const char *before, const char *after)
{
    uint64_t number = 0;
    if (text.data[at] != (uint8_t)before[0] || !skip_word(text, &at, before)) {
        return 0;
    }
    while (at < text.size && text.data[at] >= '0' && text.data[at] <= '9' &&
           number <= UINT32_MAX) {
        number = number * 10 + (uint64_t)(text.data[at++] - '0');
        if (number == 0) {
            return 0;
        }
    }
    return number <= UINT32_MAX && skip_word(text, &at, after) ? (uint32_t)number : 0;
}

static void
add_collation(const struct lister *l, struct object_address object, uint32_t oid)
{
    if (collation_is_of_user(oid)) {
        add_once(l, object, whole(CLASS_COLLATION, oid));
    }
}

static void
add_collations(const struct lister *l, struct object_address object, const struct value *oids)
{
    struct array list = array_open(TYPE_OIDVECTOR, oids->bytes);
    for (struct value one; array_next(&list, &one);) {
        add_collation(l, object, one.u32);
    }
}

static enum status
add_type_or_routine(const struct lister *l, struct object_address object, uint32_t id)
{
    const struct value key = value_oid(id);
    const struct type *type = NULL;
    struct value *routine;
    TRY(catalog__read_row(l->cx, FUNCTION_OID_INDEX, &key, 1, &routine));
    if (routine != NULL) {
        const struct value *kind = &routine[COL_RUSTYDB_FUNCTION_PROKIND];
        const uint32_t class_id = kind->is_null                 ? PG_PROC_OID
                                  : kind->b == ROUTINE_OPERATOR ? CLASS_OPERATOR
                                  : kind->b == ROUTINE_CAST     ? CLASS_CAST
                                                                : PG_PROC_OID;
        add_once(l, object, whole(class_id, id));
        return STATUS_OK;
    }
    TRY(catalog_type_by_oid(l->cx, id, &type));
    if (type != NULL) {
        add_once(l, object, whole(PG_TYPE_OID, id));
    }
    return STATUS_OK;
}

/* The types, routines and collations of users that a stored text names. */
static enum status
add_named(const struct lister *l, struct object_address object, const struct value *text)
{
    for (size_t at = 0; !text->is_null && at < text->bytes.size; at++) {
        uint32_t id = number_between(text->bytes, at, "::\"$\".\"", "\"");
        id = id != 0 ? id : number_between(text->bytes, at, "\"$f\".\"", "\"");
        TRY(id >= CATALOG_OBJECT_ID_END ? add_type_or_routine(l, object, id) : STATUS_OK);
        add_collation(l, object,
                      number_between(text->bytes, at, "COLLATE " STORED_TYPE_PREFIX, "\""));
    }
    return STATUS_OK;
}

/* The same with its constants of regclass, where rustydb_depend does not have those. */
static enum status
add_all_named(const struct lister *l, struct object_address object, const struct value *text)
{
    for (size_t at = 0; !text->is_null && at < text->bytes.size; at++) {
        const uint32_t id = number_between(text->bytes, at, "'", "'::regclass");
        struct relation_brief relation = {0};
        TRY(id != 0 ? catalog__relation_brief(l->cx, id, &relation) : STATUS_OK);
        if (relation.exists) {
            add_once(l, object, whole(PG_CLASS_OID, id));
        }
    }
    return add_named(l, object, text);
}

/* A column is $ and its number, outside of literals and quoted names. */
static void
add_read_columns(const struct lister *l, struct object_address object, uint32_t table,
                 struct slice text)
{
    uint8_t quote = 0;
    for (size_t at = 0; at < text.size; at++) {
        const uint32_t no = quote == 0 ? number_between(text, at, "$", "") : 0;
        if (no != 0) {
            add_once(l, object, (struct object_address){PG_CLASS_OID, table, (int32_t)no});
        } else if (text.data[at] == quote) {
            quote = 0;
        } else if (quote == 0 && (text.data[at] == '\'' || text.data[at] == '"')) {
            quote = text.data[at];
        }
    }
}

/* ---- the rows of each catalog ---- */

/* As in PostgreSQL, nothing depends on the schema pg_catalog. */
static enum status
of_relation(const struct lister *l, const struct value *v)
{
    const struct object_address self = whole(PG_CLASS_OID, v[COL_PG_CLASS_OID].u32),
                                type = whole(PG_TYPE_OID, v[COL_PG_CLASS_RELTYPE].u32),
                                schema =
                                    whole(PG_NAMESPACE_OID, v[COL_PG_CLASS_RELNAMESPACE].u32);
    const enum relation_kind kind = catalog__kind_of(v);
    const bool is_composite = kind == RELATION_COMPOSITE;
    if (self.id < CATALOG_OBJECT_ID_END || kind == RELATION_INDEX) {
        return STATUS_OK;
    }
    if (type.id != 0) {
        add(l, is_composite ? self : type, 'i', is_composite ? type : self);
        add(l, whole(PG_TYPE_OID, row_array_oid(type.id)), 'i', type);
    }
    if (id_in(&v[COL_PG_CLASS_RELOFTYPE]) >= CATALOG_OBJECT_ID_END) {
        add(l, self, 'n', whole(PG_TYPE_OID, v[COL_PG_CLASS_RELOFTYPE].u32));
    }
    if (schema.id != SCHEMA_PG_CATALOG) {
        add(l, is_composite ? type : self, 'n', schema);
    }
    return STATUS_OK;
}

static enum status
of_column(const struct lister *l, const struct value *v)
{
    const struct object_address self = {PG_CLASS_OID, v[COL_PG_ATTRIBUTE_ATTRELID].u32,
                                        v[COL_PG_ATTRIBUTE_ATTNUM].i16};
    const uint32_t type = v[COL_PG_ATTRIBUTE_ATTTYPID].u32;
    const uint32_t collation = v[COL_PG_ATTRIBUTE_ATTCOLLATION].u32;
    struct relation_brief relation;
    if (self.column <= 0 || v[COL_PG_ATTRIBUTE_ATTISDROPPED].b ||
        (type < CATALOG_OBJECT_ID_END && !collation_is_of_user(collation))) {
        return STATUS_OK;
    }
    TRY(catalog__relation_brief(l->cx, self.id, &relation));
    if (relation.kind == RELATION_INDEX) {
        return STATUS_OK;
    }
    if (type >= CATALOG_OBJECT_ID_END) {
        add(l, self, 'n', whole(PG_TYPE_OID, type));
    }
    add_collation(l, self, collation);
    return STATUS_OK;
}

static enum status
of_default(const struct lister *l, const struct value *v)
{
    const struct object_address self = whole(PG_ATTRDEF_OID, v[COL_PG_ATTRDEF_OID].u32);
    const struct value keys[] = {v[COL_PG_ATTRDEF_ADRELID], v[COL_PG_ATTRDEF_ADNUM]};
    struct catalog_scan column;
    bool found = false;
    add_read_columns(l, self, keys[0].u32, v[COL_PG_ATTRDEF_ADBIN].bytes);
    TRY(add_named(l, self, &v[COL_PG_ATTRDEF_ADBIN]));
    TRY(catalog__scan(l->cx, ATTRIBUTE_INDEX, keys, 2, &column));
    const enum status status = catalog__scan_next(l->cx, &column, &found);
    if (status == STATUS_OK && found) {
        add(l, self, column.values[COL_PG_ATTRIBUTE_ATTGENERATED].b != 0 ? 'i' : 'a',
            (struct object_address){PG_CLASS_OID, keys[0].u32, keys[1].i16});
    }
    catalog__scan_close(&column);
    return status;
}

/* A foreign key has one more constraint in its own table for each partition that it refers
 * to. */
static enum status
of_constraint(const struct lister *l, const struct value *v)
{
    const struct object_address self = whole(PG_CONSTRAINT_OID, v[COL_PG_CONSTRAINT_OID].u32);
    const uint32_t table = v[COL_PG_CONSTRAINT_CONRELID].u32;
    const uint8_t kind = v[COL_PG_CONSTRAINT_CONTYPE].b;
    const struct value *parent_id = &v[COL_PG_CONSTRAINT_CONPARENTID];
    struct value *parent = NULL;
    TRY(add_all_named(l, self, &v[COL_PG_CONSTRAINT_CONBIN]));
    if (v[COL_PG_CONSTRAINT_CONTYPID].u32 >= CATALOG_OBJECT_ID_END) {
        add(l, self, 'a', whole(PG_TYPE_OID, v[COL_PG_CONSTRAINT_CONTYPID].u32));
    }
    if (kind == CONSTRAINT_PRIMARY || kind == CONSTRAINT_UNIQUE) {
        add(l, whole(PG_CLASS_OID, v[COL_PG_CONSTRAINT_CONINDID].u32), 'i', self);
    }
    TRY(parent_id->u32 != 0
            ? catalog__read_row(l->cx, CONSTRAINT_ID_INDEX, parent_id, 1, &parent)
            : STATUS_OK);
    if (parent != NULL) {
        const bool is_inherited = parent[COL_PG_CONSTRAINT_CONRELID].u32 != table;
        add(l, self, is_inherited ? 'P' : 'i', whole(PG_CONSTRAINT_OID, parent_id->u32));
        if (is_inherited) {
            add(l, self, 'S', whole(PG_CLASS_OID, table));
        }
    }
    return STATUS_OK;
}

static bool
is_class_of_extension(uint32_t id)
{
    const struct extension *one;
    bool is = false;
    for (unsigned no = 0; !is && (one = extension_at(no)) != NULL; no++) {
        for (unsigned i = 0; i < one->class_count; i++) {
            is |= one->classes[i].oid == id;
        }
    }
    return is;
}

static enum status
of_index(const struct lister *l, const struct value *v)
{
    const struct object_address self = whole(PG_CLASS_OID, v[COL_PG_INDEX_INDEXRELID].u32);
    struct array classes = array_open(TYPE_OIDVECTOR, v[COL_PG_INDEX_INDCLASS].bytes);
    for (struct value class; array_next(&classes, &class);) {
        if (is_class_of_extension(class.u32)) {
            add_once(l, self, whole(CLASS_OPERATOR_CLASS, class.u32));
        }
    }
    add_collations(l, self, &v[COL_PG_INDEX_INDCOLLATION]);
    TRY(add_all_named(l, self, &v[COL_PG_INDEX_INDEXPRS]));
    return add_all_named(l, self, &v[COL_PG_INDEX_INDPRED]);
}

static enum status
of_rule(const struct lister *l, const struct value *v)
{
    const struct object_address self = whole(PG_REWRITE_OID, v[COL_PG_REWRITE_OID].u32);
    TRY(add_named(l, self, &v[COL_PG_REWRITE_EV_QUAL]));
    return add_named(l, self, &v[COL_PG_REWRITE_EV_ACTION]);
}

static enum status
of_partition_key(const struct lister *l, const struct value *v)
{
    const struct object_address self =
        whole(PG_CLASS_OID, v[COL_RUSTYDB_PARTITION_KEY_PARTRELID].u32);
    add_collations(l, self, &v[COL_RUSTYDB_PARTITION_KEY_PARTCOLLATION]);
    return add_named(l, self, &v[COL_RUSTYDB_PARTITION_KEY_PARTEXPRS]);
}

static enum status
of_policy(const struct lister *l, const struct value *v)
{
    const struct object_address self = whole(CLASS_POLICY, v[COL_RUSTYDB_POLICY_OID].u32);
    TRY(add_named(l, self, &v[COL_RUSTYDB_POLICY_POLQUAL]));
    return add_named(l, self, &v[COL_RUSTYDB_POLICY_POLWITHCHECK]);
}

static enum status
of_trigger(const struct lister *l, const struct value *v)
{
    const struct object_address self = whole(PG_TRIGGER_OID, v[COL_RUSTYDB_TRIGGER_OID].u32),
                                table = whole(PG_CLASS_OID, v[COL_RUSTYDB_TRIGGER_TGRELID].u32);
    const uint32_t from = id_in(&v[COL_RUSTYDB_TRIGGER_TGCONSTRRELID]),
                   constraint = id_in(&v[COL_RUSTYDB_TRIGGER_TGCONSTRAINT]),
                   parent = id_in(&v[COL_RUSTYDB_TRIGGER_TGPARENTID]);
    TRY(add_named(l, self, &v[COL_RUSTYDB_TRIGGER_TGQUAL]));
    add(l, self, 'a', table);
    if (v[COL_RUSTYDB_TRIGGER_TGFOID].u32 >= CATALOG_OBJECT_ID_END) {
        add(l, self, 'n', whole(PG_PROC_OID, v[COL_RUSTYDB_TRIGGER_TGFOID].u32));
    }
    if (from != 0) {
        add(l, self, 'a', whole(PG_CLASS_OID, from));
    }
    if (constraint != 0) {
        add(l, whole(PG_CONSTRAINT_OID, constraint), 'i', self);
    }
    if (parent != 0) {
        add(l, self, 'P', whole(PG_TRIGGER_OID, parent));
        add(l, self, 'S', table);
    }
    return STATUS_OK;
}

static enum status
of_type(const struct lister *l, const struct value *v)
{
    const struct object_address self = whole(PG_TYPE_OID, v[COL_RUSTYDB_TYPE_OID].u32);
    add_collation(l, self, id_in(&v[COL_RUSTYDB_TYPE_RNGCOLLATION]));
    return add_all_named(l, self, &v[COL_RUSTYDB_TYPE_TYPDEFAULTBIN]);
}

static enum status
of_function(const struct lister *l, const struct value *v)
{
    const struct object_address self = whole(PG_PROC_OID, v[COL_RUSTYDB_FUNCTION_OID].u32);
    if (!v[COL_RUSTYDB_FUNCTION_PROARGDEFAULTS].is_null) {
        struct array defaults =
            array_open(TYPE_TEXT_ARRAY, v[COL_RUSTYDB_FUNCTION_PROARGDEFAULTS].bytes);
        for (struct value one; array_next(&defaults, &one);) {
            TRY(add_named(l, self, &one));
        }
    }
    return catalog__body_form(v) != BODY_QUOTED
               ? add_named(l, self, &v[COL_RUSTYDB_FUNCTION_PROSRC])
               : STATUS_OK;
}

static const struct source {
    uint32_t table;
    uint32_t holder_index; /* begins with the holder */
    uint32_t id_index;     /* begins with the id of the row's own object; 0: there is none */
    unsigned holder_no;
    uint32_t classes[2]; /* of the objects whose dependencies it gives */
    enum status (*list)(const struct lister *l, const struct value *row);
} sources[] = {
    {PG_CLASS_OID,
     CLASS_OID_INDEX,
     CLASS_OID_INDEX,
     COL_PG_CLASS_OID,
     {PG_CLASS_OID, PG_TYPE_OID},
     of_relation},
    {PG_ATTRIBUTE_OID,
     ATTRIBUTE_INDEX,
     0,
     COL_PG_ATTRIBUTE_ATTRELID,
     {PG_CLASS_OID},
     of_column},
    {PG_ATTRDEF_OID, ATTRDEF_INDEX, 0, COL_PG_ATTRDEF_ADRELID, {PG_ATTRDEF_OID}, of_default},
    {PG_CONSTRAINT_OID,
     CONSTRAINT_TABLE_INDEX,
     CONSTRAINT_ID_INDEX,
     COL_PG_CONSTRAINT_CONRELID,
     {PG_CONSTRAINT_OID, PG_CLASS_OID},
     of_constraint},
    {PG_INDEX_OID,
     INDEX_TABLE_INDEX,
     INDEX_ID_INDEX,
     COL_PG_INDEX_INDRELID,
     {PG_CLASS_OID},
     of_index},
    {PG_REWRITE_OID,
     REWRITE_RELATION_INDEX,
     REWRITE_OID_INDEX,
     COL_PG_REWRITE_EV_CLASS,
     {PG_REWRITE_OID},
     of_rule},
    {PARTITION_KEY_OID,
     PARTITION_KEY_INDEX,
     0,
     COL_RUSTYDB_PARTITION_KEY_PARTRELID,
     {PG_CLASS_OID},
     of_partition_key},
    {RUSTYDB_POLICY_OID,
     POLICY_TABLE_INDEX,
     POLICY_OID_INDEX,
     COL_RUSTYDB_POLICY_POLRELID,
     {CLASS_POLICY},
     of_policy},
    {RUSTYDB_TRIGGER_OID,
     TRIGGER_TABLE_INDEX,
     TRIGGER_OID_INDEX,
     COL_RUSTYDB_TRIGGER_TGRELID,
     {PG_TRIGGER_OID, PG_CONSTRAINT_OID},
     of_trigger},
    {RUSTYDB_TYPE_OID,
     TYPE_OID_INDEX,
     TYPE_OID_INDEX,
     COL_RUSTYDB_TYPE_OID,
     {PG_TYPE_OID},
     of_type},
    {RUSTYDB_FUNCTION_OID,
     FUNCTION_OID_INDEX,
     FUNCTION_OID_INDEX,
     COL_RUSTYDB_FUNCTION_OID,
     {PG_PROC_OID},
     of_function},
};

/* Without keys it lists the whole catalog. */
static enum status
list_source(struct lister *l, const struct source *source, const struct value *keys,
            unsigned key_count)
{
    struct catalog_scan scan;
    bool found;
    enum status status = catalog__has_table(l->cx, source->table, &found);
    if (status != STATUS_OK || !found) {
        return status;
    }
    TRY(key_count > 0 ? catalog__scan(l->cx, source->holder_index, keys, key_count, &scan)
                      : catalog__scan_all(l->cx, source->table, &scan));
    do {
        l->first = l->rows->count;
        status = catalog__scan_next(l->cx, &scan, &found);
        status = status == STATUS_OK && found ? source->list(l, scan.values) : status;
    } while (status == STATUS_OK && found);
    catalog__scan_close(&scan);
    return status;
}

static void
add_key_triggers(const struct lister *l, const struct trigger_def *list)
{
    for (; list != NULL; list = list->next) {
        add(l, whole(PG_TRIGGER_OID, list->id.v), 'i',
            whole(PG_CONSTRAINT_OID, list->constraint.v));
    }
}

enum status
view_derived_dependencies(const struct table_def *table, struct sql_context *cx,
                          struct value **values_out, unsigned *row_count_out)
{
    struct view_rows rows;
    struct lister l = {.cx = cx, .rows = &rows};
    struct trigger_def *internal;
    view_rows_init(&rows, table, cx);
    for (size_t i = 0; i < ARRAY_SIZE(sources); i++) {
        TRY(list_source(&l, &sources[i], NULL, 0));
    }
    TRY(catalog__key_triggers(cx, &internal));
    add_key_triggers(&l, internal);
    return view_rows_give(&rows, values_out, row_count_out);
}

/* ---- look-ups ---- */

static enum status
list_catalog(struct lister *l, uint32_t table)
{
    const struct source *source = sources;
    while (source->table != table) {
        source++;
    }
    return list_source(l, source, NULL, 0);
}

enum status
view_derived_by_class(struct sql_context *cx, const struct value *key, struct view_rows *rows)
{
    struct lister l = {.cx = cx, .rows = rows};
    struct trigger_def *internal = NULL;
    for (const struct source *one = sources; one < sources + ARRAY_SIZE(sources); one++) {
        const bool gives = one->classes[0] == key->u32 || one->classes[1] == key->u32;
        TRY(gives ? list_source(&l, one, NULL, 0) : STATUS_OK);
    }
    TRY(key->u32 == PG_TRIGGER_OID ? catalog__key_triggers(cx, &internal) : STATUS_OK);
    add_key_triggers(&l, internal);
    return STATUS_OK;
}

/* Texts may name relations, types, routines and collations. Each other class comes from one
 * catalog. */
enum status
view_derived_by_needed_class(struct sql_context *cx, const struct value *key,
                             struct view_rows *rows)
{
    struct lister l = {.cx = cx, .rows = rows};
    struct trigger_def *internal;
    switch (key->u32) {
    case PG_NAMESPACE_OID:
        return list_catalog(&l, PG_CLASS_OID);
    case CLASS_OPERATOR_CLASS:
        return list_catalog(&l, PG_INDEX_OID);
    case PG_TRIGGER_OID:
        return list_catalog(&l, RUSTYDB_TRIGGER_OID);
    case PG_CONSTRAINT_OID:
        TRY(catalog__key_triggers(cx, &internal));
        add_key_triggers(&l, internal);
        return list_catalog(&l, PG_CONSTRAINT_OID);
    case PG_CLASS_OID:
    case PG_TYPE_OID:
    case PG_PROC_OID:
    case CLASS_OPERATOR:
    case CLASS_CAST:
    case CLASS_COLLATION:
        break;
    default:
        return STATUS_OK;
    }
    for (const struct source *one = sources; one < sources + ARRAY_SIZE(sources); one++) {
        const bool gives = one->table != PG_ATTRIBUTE_OID || key->u32 == PG_TYPE_OID ||
                           key->u32 == CLASS_COLLATION;
        TRY(gives ? list_source(&l, one, NULL, 0) : STATUS_OK);
    }
    return STATUS_OK;
}

/* The constraints of a domain have no relation. */
static enum status
list_holder(struct lister *l, uint32_t holder)
{
    const struct value keys[] = {value_oid(0), value_oid(holder)};
    TRY(txn_check(l->cx->txn, l->cx->diag));
    for (size_t i = 0; i < ARRAY_SIZE(sources); i++) {
        TRY(list_source(l, &sources[i], &keys[1], 1));
        TRY(sources[i].table == PG_CONSTRAINT_OID ? list_source(l, &sources[i], keys, 2)
                                                  : STATUS_OK);
    }
    return STATUS_OK;
}

/* Lists each of them once, and frees the list. `status` is that of making it. */
static enum status
list_holders(struct lister *l, struct buf *holders, enum status status)
{
    const size_t count = holders->size / sizeof(struct object_id);
    if (count > 1) {
        qsort(holders->data, count, sizeof(struct object_id), catalog__compare_ids);
    }
    uint32_t last = 0;
    for (size_t i = 0; status == STATUS_OK && i < count; i++) {
        const uint32_t id = catalog__id_at(holders, i).v;
        status = id != last ? list_holder(l, id) : STATUS_OK;
        last = id;
    }
    buf_deinit(holders);
    return status;
}

/* Appends the holder of the object itself, unless that is a default. */
static enum status
find_own_holder(struct sql_context *cx, uint32_t id, struct buf *holders)
{
    const struct value key = value_oid(relation_of_row_oid(id).v);
    for (const struct source *one = sources; one < sources + ARRAY_SIZE(sources); one++) {
        struct value *row = NULL;
        bool exists = false;
        TRY(one->id_index != 0 ? catalog__has_table(cx, one->table, &exists) : STATUS_OK);
        TRY(exists ? catalog__read_row(cx, one->id_index, &key, 1, &row) : STATUS_OK);
        if (row != NULL) {
            const uint32_t holder = row[one->holder_no].u32;
            buf_u32(holders, holder != 0 ? holder : row[COL_PG_CONSTRAINT_CONTYPID].u32);
        }
    }
    return STATUS_OK;
}

static enum status
is_schema(struct sql_context *cx, uint32_t id, bool *is_out)
{
    const char *name;
    TRY(catalog__find_schema_name(cx, id, cx->arena, &name));
    *is_out = name != NULL;
    return STATUS_OK;
}

enum status
view_derived_by_object(struct sql_context *cx, const struct value *key, struct view_rows *rows)
{
    struct lister l = {.cx = cx, .rows = rows};
    struct buf holders = BUF_EMPTY;
    struct trigger_def *internal;
    bool needs_nothing;
    TRY(is_schema(cx, key->u32, &needs_nothing));
    if (needs_nothing) {
        return STATUS_OK;
    }
    TRY(catalog__find_key_trigger(cx, key->u32, &internal));
    add_key_triggers(&l, internal);
    enum status status = find_own_holder(cx, key->u32, &holders);
    if (status == STATUS_OK && holders.size == 0 && key->u32 >= CATALOG_OBJECT_ID_END) {
        status = mentions_find(cx, (struct sought){.ids = {key->u32}}, &holders);
    }
    return list_holders(&l, &holders, status);
}

/* The index of mentions knows neither the members of built-in schemas, such as `public`, nor
 * the users of operator classes. */
enum status
view_derived_by_needed(struct sql_context *cx, const struct value *key, struct view_rows *rows)
{
    struct lister l = {.cx = cx, .rows = rows};
    struct buf holders = BUF_EMPTY;
    struct trigger_def *internal;
    bool has_members = false;
    TRY(key->u32 < CATALOG_OBJECT_ID_END && key->u32 != SCHEMA_PG_CATALOG
            ? is_schema(cx, key->u32, &has_members)
            : STATUS_OK);
    if (has_members || is_class_of_extension(key->u32)) {
        return list_catalog(&l, has_members ? PG_CLASS_OID : PG_INDEX_OID);
    }
    TRY(catalog__triggers_of_key(cx, key->u32, &internal));
    add_key_triggers(&l, internal);
    struct sought sought = {.ids = {key->u32}};
    enum status status = find_own_holder(cx, key->u32, &holders);
    status = status == STATUS_OK ? mentions_find(cx, sought, &holders) : status;
    sought.as_constant = true;
    status = status == STATUS_OK ? mentions_find(cx, sought, &holders) : status;
    return list_holders(&l, &holders, status);
}
