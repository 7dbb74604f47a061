/* catalog_xmin.c: see catalog_xmin.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/views/catalog_xmin.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/operator_class.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/views.h"
#include "storage/page/pages_versions.h"
#include "storage/txn/txn_id.h"

#define XMIN_FROZEN 2U

struct search {
    struct sql_context *cx;
    const struct value *inputs;
    bool has_row;
    uint32_t xmin; /* 0: the row has no writer */
};

static uint32_t
table_of_index(uint32_t index_id)
{
    unsigned count;
    const struct builtin_index *index = builtin_indexes(&count);
    for (; index->id != index_id; index++, count--) {
        ASSERT(count > 1);
    }
    return index->table;
}

/* The first row that a search finds gives its result. */
static enum status
add_rows(struct search *s, uint32_t index_id, const struct value *keys, unsigned key_count)
{
    struct catalog_scan scan;
    bool has_table = false;
    TRY(s->has_row ? STATUS_OK
                   : catalog__has_table(s->cx, table_of_index(index_id), &has_table));
    if (!has_table) {
        return STATUS_OK;
    }
    TRY(catalog__scan(s->cx, index_id, keys, key_count, &scan));
    scan.column_count = 1;
    const enum status status = catalog__scan_next(s->cx, &scan, &s->has_row);
    s->xmin = status == STATUS_OK && s->has_row ? scan.rows[scan.next_row - 1].writer : 0;
    catalog__scan_close(&scan);
    return status;
}

static enum status
add_object(struct search *s, uint32_t index_id, uint32_t oid)
{
    const struct value key = value_oid(oid);
    return add_rows(s, index_id, &key, 1);
}

/* ---- rows that need more than one look-up ---- */

/* A row type follows its relation, and an array type its element. */
static enum status
of_type(struct search *s)
{
    const uint32_t oid = s->inputs[0].u32;
    const struct type *type = NULL;
    if (oid < CATALOG_OBJECT_ID_END) {
        return add_object(s, ACL_INDEX, relation_of_row_oid(oid).v);
    }
    TRY(add_object(s, CLASS_OID_INDEX, relation_of_row_oid(oid).v));
    TRY(s->has_row ? STATUS_OK : catalog_type_by_oid(s->cx, oid, &type));
    return type != NULL ? add_object(s, TYPE_OID_INDEX, type_named(type)->oid) : STATUS_OK;
}

/* A cast without a row is built in, or has come with the type of an extension. */
static enum status
of_cast(struct search *s)
{
    TRY(add_object(s, FUNCTION_OID_INDEX, s->inputs[0].u32));
    TRY(add_object(s, TYPE_OID_INDEX, s->inputs[1].u32));
    return add_object(s, TYPE_OID_INDEX, s->inputs[2].u32);
}

/* A trigger without a row stands for a key. Its table's row says whether it is enabled, and is
 * written with each other change (catalog__mark_triggers()). */
static enum status
of_trigger(struct search *s)
{
    TRY(add_object(s, TRIGGER_OID_INDEX, s->inputs[0].u32));
    return add_object(s, CLASS_OID_INDEX, s->inputs[1].u32);
}

static enum status
of_comment(struct search *s)
{
    const uint32_t object = s->inputs[0].u32, class_id = s->inputs[1].u32;
    const bool is_large = class_id == COMMENT_ON_LARGE_OBJECT;
    const struct value keys[] = {value_oid(is_large ? s->cx->database_id : object),
                                 value_oid(class_id),
                                 is_large ? value_i32((int32_t)object) : s->inputs[2]};
    return add_rows(s, COMMENT_INDEX, keys, ARRAY_SIZE(keys));
}

static enum status
of_shared_comment(struct search *s)
{
    return add_rows(s, COMMENT_INDEX, s->inputs, 2);
}

static enum status
of_membership(struct search *s)
{
    return add_rows(s, MEMBERS_OF_ROLE_INDEX, s->inputs, 2);
}

/* An operator family is built in, or has come with an extension. */
static enum status
of_family(struct search *s)
{
    struct installed_extension *extension;
    TRY(catalog_extensions(s->cx, &extension));
    for (; extension != NULL; extension = extension->next) {
        const struct operator_class *classes;
        unsigned count;
        TRY(operator_classes_of(s->cx, extension, &classes, &count));
        for (unsigned i = 0; i < count; i++) {
            if (classes[i].family == s->inputs[0].u32) {
                return add_object(s, EXTENSION_OID_INDEX, extension->id);
            }
        }
    }
    return STATUS_OK;
}

/* ---- the catalogs ---- */

/* The first stands for all catalogs that never have rows, such as pg_conversion.
 * An input that is left out is the first column. The index is searched for the first input.
 * A built-in object has no row there, but may have one for its owner and privileges. */
static const struct computed_catalog {
    uint32_t id;
    uint32_t index;
    enum status (*find)(struct search *s);
    unsigned inputs[SHOWN_INPUT_COUNT];
} catalogs[] = {
    {0},
    {826 /* pg_default_acl */, .index = DEFAULT_ACL_OID_INDEX},
    {1213 /* pg_tablespace */, .index = TABLESPACE_OID_INDEX},
    {PG_TYPE_OID, .find = of_type},
    {PG_PROC_OID, .index = FUNCTION_OID_INDEX},
    {1261 /* pg_auth_members */, .find = of_membership, .inputs = {0, 1}},
    {1417 /* pg_foreign_server */, .index = FOREIGN_OID_INDEX},
    {PG_USER_MAPPING_OID, .index = FOREIGN_OID_INDEX},
    {2328 /* pg_foreign_data_wrapper */, .index = FOREIGN_OID_INDEX},
    {2396 /* pg_shdescription */, .find = of_shared_comment, .inputs = {0, 1}},
    {2600 /* pg_aggregate */, .index = FUNCTION_OID_INDEX},
    {2601 /* pg_am */, .find = NULL},
    {2602 /* pg_amop */, .find = of_family, .inputs = {COL_PG_AMOP_AMOPFAMILY}},
    {2603 /* pg_amproc */, .find = of_family, .inputs = {COL_PG_AMPROC_AMPROCFAMILY}},
    {2605 /* pg_cast */, .find = of_cast,
     .inputs = {0, COL_PG_CAST_CASTSOURCE, COL_PG_CAST_CASTTARGET}},
    {2609 /* pg_description */, .find = of_comment, .inputs = {0, 1, 2}},
    {2612 /* pg_language */, .index = ACL_INDEX},
    {2616 /* pg_opclass */, .find = of_family, .inputs = {COL_PG_OPCLASS_OPCFAMILY}},
    {2617 /* pg_operator */, .index = FUNCTION_OID_INDEX},
    {PG_TRIGGER_OID, .find = of_trigger, .inputs = {0, COL_PG_TRIGGER_TGRELID}},
    {2753 /* pg_opfamily */, .find = of_family},
    {2995 /* pg_largeobject_metadata */, .index = LARGE_OBJECT_INDEX},
    {3079 /* pg_extension */, .index = EXTENSION_OID_INDEX},
    {3118 /* pg_foreign_table */, .index = FOREIGN_OID_INDEX},
    {3256 /* pg_policy */, .index = POLICY_OID_INDEX},
    {3456 /* pg_collation */, .index = COLLATION_OID_INDEX},
    {3466 /* pg_event_trigger */, .index = EVENT_TRIGGER_OID_INDEX},
    {3541 /* pg_range */, .index = TYPE_OID_INDEX},
};

const unsigned *
catalog_xmin_find(const struct table_def *relation, unsigned *catalog_no_out)
{
    if (relation == NULL || !relation_is_computed_catalog(relation)) {
        return NULL;
    }
    const bool is_empty = relation->system_query == NULL && relation->view_rows == view_nothing;
    for (unsigned i = 0; i < ARRAY_SIZE(catalogs); i++) {
        if (catalogs[i].id == (is_empty ? 0 : relation->id.v)) {
            *catalog_no_out = i;
            return catalogs[i].inputs;
        }
    }
    return NULL;
}

enum status
catalog_xmin_compute(struct sql_context *cx, unsigned catalog_no, const struct value *inputs,
                     uint32_t *xmin_out)
{
    const struct computed_catalog *catalog = &catalogs[catalog_no];
    /* The rows are those of the snapshot, as in catalog_view_rows(). */
    struct sql_context behind = cx->catalog->ahead_csn.v != 0 ? catalog__behind(cx) : *cx;
    struct search s = {.cx = &behind, .inputs = inputs};
    if (catalog->find != NULL) {
        TRY(catalog->find(&s));
    } else if (catalog->index != 0) {
        TRY(add_object(&s, catalog->index, inputs[0].u32));
        TRY(add_object(&s, ACL_INDEX, inputs[0].u32));
    }
    *xmin_out = s.xmin != 0 ? s.xmin : XMIN_FROZEN;
    return STATUS_OK;
}

/* ---- writing ---- */

/* catalog_edit_fn */
static void
keep_values(struct value *values, const void *arg)
{
    (void)values;
    (void)arg;
}

enum status
catalog_xmin_advance(struct sql_context *cx, uint32_t object)
{
    /* Where the objects are defined whose owner and privileges lie in rustydb_acl. */
    static const uint32_t indexes[] = {
        FUNCTION_OID_INDEX, TYPE_OID_INDEX,      CLASS_OID_INDEX,         TABLESPACE_OID_INDEX,
        FOREIGN_OID_INDEX,  EXTENSION_OID_INDEX, EVENT_TRIGGER_OID_INDEX, COLLATION_OID_INDEX};
    if (object < CATALOG_OBJECT_ID_END ||
        pages_versions(store_pages(cx->store)).cluster < WRITERS_SINCE) {
        return STATUS_OK;
    }
    struct sql_context unlogged = *cx;
    unlogged.ddl_log = NULL; /* for an event trigger, the definition has not changed */
    const struct value key = value_oid(object);
    struct search s = {.cx = cx};
    txn_next_command(cx->txn);
    for (unsigned i = 0; i < ARRAY_SIZE(indexes); i++) {
        TRY(add_object(&s, indexes[i], object));
        if (s.has_row) {
            return catalog__edit_row(&unlogged, indexes[i], &key, 1, keep_values, NULL);
        }
    }
    return STATUS_OK;
}
