/* catalog_xmin.c: see catalog_xmin.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/views/catalog_xmin.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/objects/operator_class.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/views.h"
#include "storage/txn/txn_id.h"

#define XMIN_FROZEN 2U
#define NEAR_IDS 65536U /* ids that are closer than this tell which of them is newer */

struct search {
    struct sql_context *cx;
    const struct value *inputs;
    bool has_row;
    uint32_t xmin; /* 0: no row has a writer */
};

/* The owner and the privileges of an object may lie in another row than its definition. The
 * newer writer counts. But ids jump and wrap, so the order of distant ones is not known. Then
 * the result changes with both, and has about the age of the first, the definition's. */
static uint32_t
combine(uint32_t first, uint32_t other)
{
    if (first == 0 || other == 0) {
        return first | other;
    }
    const uint64_t ahead = (RANKS_PER_EPOCH + other - first) % RANKS_PER_EPOCH;
    if (ahead < NEAR_IDS || ahead > RANKS_PER_EPOCH - NEAR_IDS) {
        return ahead < NEAR_IDS ? other : first;
    }
    const uint64_t rank = (uint64_t)first - TXN_ID_FIRST + 1 + other % NEAR_IDS;
    return (uint32_t)(rank % RANKS_PER_EPOCH) + TXN_ID_FIRST;
}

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

static enum status
add_rows(struct search *s, uint32_t index_id, const struct value *keys, unsigned key_count)
{
    struct catalog_scan scan;
    bool found = false;
    TRY(catalog__has_table(s->cx, table_of_index(index_id), &found));
    if (!found) {
        return STATUS_OK;
    }
    TRY(catalog__scan(s->cx, index_id, keys, key_count, &scan));
    scan.column_count = 1;
    enum status status;
    while ((status = catalog__scan_next(s->cx, &scan, &found)) == STATUS_OK && found) {
        s->has_row = true;
        s->xmin = combine(s->xmin, scan.rows[scan.next_row - 1].writer);
    }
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

/* A row type follows its relation, an array type its element, and a multirange its range. */
static enum status
of_type(struct search *s)
{
    const uint32_t oid = s->inputs[0].u32, relation = relation_of_row_oid(oid).v;
    const struct type *type = NULL;
    if (oid >= CATALOG_OBJECT_ID_END) {
        TRY(add_object(s, CLASS_OID_INDEX, relation));
        TRY(s->has_row ? STATUS_OK : catalog_type_by_oid(s->cx, oid, &type));
    }
    if (type == NULL) {
        return add_object(s, ACL_INDEX, relation);
    }
    const uint32_t named = type_named(type)->oid, owner = type_owner(type_named(type))->oid;
    TRY(add_object(s, TYPE_OID_INDEX, named));
    TRY(add_object(s, ACL_INDEX, named));
    return owner != named ? add_object(s, ACL_INDEX, owner) : STATUS_OK;
}

/* A cast without a row is built in, or has come with the type of an extension. */
static enum status
of_cast(struct search *s)
{
    TRY(add_object(s, FUNCTION_OID_INDEX, s->inputs[0].u32));
    TRY(s->has_row ? STATUS_OK : add_object(s, TYPE_OID_INDEX, s->inputs[1].u32));
    return s->has_row ? STATUS_OK : add_object(s, TYPE_OID_INDEX, s->inputs[2].u32);
}

/* A trigger without a row stands for a foreign key. Its table says whether it is enabled. */
static enum status
of_trigger(struct search *s)
{
    TRY(add_object(s, TRIGGER_OID_INDEX, s->inputs[0].u32));
    if (s->has_row) {
        return STATUS_OK;
    }
    TRY(add_object(s, CONSTRAINT_ID_INDEX, s->inputs[1].u32));
    return add_object(s, CLASS_OID_INDEX, s->inputs[2].u32);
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

#define OF_ROUTINE FUNCTION_OID_INDEX, FUNCTION_CONFIG_INDEX, ACL_INDEX

/* The first stands for all catalogs that never have rows, such as pg_conversion.
 * An input that is left out is the first column. The indexes are searched for the first input.
 * A catalog with neither indexes nor a function has only built-in rows. */
static const struct computed_catalog {
    uint32_t id;
    uint32_t indexes[3];
    enum status (*find)(struct search *s);
    unsigned inputs[SHOWN_INPUT_COUNT];
} catalogs[] = {
    {0},
    {826 /* pg_default_acl */, .indexes = {DEFAULT_ACL_OID_INDEX}},
    {1213 /* pg_tablespace */, .indexes = {TABLESPACE_OID_INDEX, ACL_INDEX}},
    {PG_TYPE_OID, .find = of_type},
    {PG_PROC_OID, .indexes = {OF_ROUTINE}},
    {1261 /* pg_auth_members */, .find = of_membership, .inputs = {0, 1}},
    {1417 /* pg_foreign_server */, .indexes = {FOREIGN_OID_INDEX, ACL_INDEX}},
    {PG_USER_MAPPING_OID, .indexes = {FOREIGN_OID_INDEX}},
    {2328 /* pg_foreign_data_wrapper */, .indexes = {FOREIGN_OID_INDEX, ACL_INDEX}},
    {2396 /* pg_shdescription */, .find = of_shared_comment, .inputs = {0, 1}},
    {2600 /* pg_aggregate */, .indexes = {FUNCTION_OID_INDEX, FUNCTION_CONFIG_INDEX}},
    {2601 /* pg_am */, .find = NULL},
    {2602 /* pg_amop */, .find = of_family, .inputs = {COL_PG_AMOP_AMOPFAMILY}},
    {2603 /* pg_amproc */, .find = of_family, .inputs = {COL_PG_AMPROC_AMPROCFAMILY}},
    {2605 /* pg_cast */, .find = of_cast,
     .inputs = {0, COL_PG_CAST_CASTSOURCE, COL_PG_CAST_CASTTARGET}},
    {2609 /* pg_description */, .find = of_comment, .inputs = {0, 1, 2}},
    {2612 /* pg_language */, .indexes = {ACL_INDEX}},
    {2616 /* pg_opclass */, .find = of_family, .inputs = {COL_PG_OPCLASS_OPCFAMILY}},
    {2617 /* pg_operator */, .indexes = {OF_ROUTINE}},
    {PG_TRIGGER_OID, .find = of_trigger,
     .inputs = {0, COL_PG_TRIGGER_TGCONSTRAINT, COL_PG_TRIGGER_TGRELID}},
    {2753 /* pg_opfamily */, .find = of_family},
    {2995 /* pg_largeobject_metadata */, .indexes = {LARGE_OBJECT_INDEX}},
    {3079 /* pg_extension */, .indexes = {EXTENSION_OID_INDEX, ACL_INDEX}},
    {3118 /* pg_foreign_table */, .indexes = {FOREIGN_OID_INDEX}},
    {3256 /* pg_policy */, .indexes = {POLICY_OID_INDEX}},
    {3456 /* pg_collation */, .find = NULL},
    {3466 /* pg_event_trigger */, .indexes = {EVENT_TRIGGER_OID_INDEX, ACL_INDEX}},
    {3541 /* pg_range */, .indexes = {TYPE_OID_INDEX}},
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
    for (unsigned i = 0; i < ARRAY_SIZE(catalog->indexes) && catalog->indexes[i] != 0; i++) {
        TRY(add_object(&s, catalog->indexes[i], inputs[0].u32));
    }
    TRY(catalog->find != NULL ? catalog->find(&s) : STATUS_OK);
    *xmin_out = s.xmin != 0 ? s.xmin : XMIN_FROZEN;
    return STATUS_OK;
}
