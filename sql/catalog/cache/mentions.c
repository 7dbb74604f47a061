/* mentions.c: see mentions.h.
 *
 * The index has two sources. One scan gives what was committed up to `filled_at`, and the
 * sessions add each row that they write. Nothing is taken out when a row goes, so a rollback
 * needs no care. A new scan is necessary after changes that no session here has written, and
 * when the index has outgrown the catalogs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/cache/mentions.h"
#include "base/hash.h"
#include "base/memory.h"
#include "sql/catalog/access/roles.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/generation.h"
#include "sql/catalog/objects/functions.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/rows/temporary.h"
#include "sql/types/array.h"
#include "storage/heap/table.h"
#include "storage/store.h"
#include "storage/txn/snapshot.h"

#include <stdlib.h>

#define BUCKETS 16384U
#define SLACK 4096U /* entries, beyond doubling, until the next look at the catalogs' size */
#define ENTRIES_PER_ROW 2U /* of the catalogs; with more, many are probably of rows that went */

struct mention {
    uint32_t object, user;
    uint32_t next; /* in its bucket, from 1; 0: none */
    bool is_constant;
    bool is_role;      /* `object` is its id, or name_key() of its name */
    struct xid writer; /* 0: a scan has found it */
};

struct mentions {
    struct mutex mu; /* rank LEAF; below it: all that follows */
    struct buf entries;
    size_t kept_count; /* after the last pruning, scan or look at the catalogs' size */
    uint64_t prunings;
    bool is_filled;
    struct csn filled_at;
    struct csn good_from; /* an older snapshot may see rows that the scan did not */
    uint32_t buckets[BUCKETS];
};

#define END_OF_COLUMNS CATALOG_COLUMNS_MAX

/* The columns hold an oid, a stored text, or a list of either. */
static const struct place {
    uint32_t table;
    unsigned user_no;
    unsigned columns[10];
    /* Of an owner or a list of roles, and of an ACL; 0: none. Their user is in column 0. */
    unsigned roles_no, acl_no;
} places[] = {
    {PG_CLASS_OID, COL_PG_CLASS_OID,
     .columns = {COL_PG_CLASS_RELNAMESPACE, COL_PG_CLASS_RELOFTYPE, END_OF_COLUMNS},
     .roles_no = COL_PG_CLASS_RELOWNER, .acl_no = COL_PG_CLASS_RELACL},
    {PG_ATTRIBUTE_OID, COL_PG_ATTRIBUTE_ATTRELID,
     .columns = {COL_PG_ATTRIBUTE_ATTTYPID, COL_PG_ATTRIBUTE_ATTCOLLATION, END_OF_COLUMNS},
     .acl_no = COL_PG_ATTRIBUTE_ATTACL},
    {RUSTYDB_ACL_OID, COL_RUSTYDB_ACL_OBJOID, .columns = {END_OF_COLUMNS},
     .roles_no = COL_RUSTYDB_ACL_OWNER, .acl_no = COL_RUSTYDB_ACL_ACL},
    {PG_ATTRDEF_OID, COL_PG_ATTRDEF_ADRELID,
     .columns = {COL_PG_ATTRDEF_OID, COL_PG_ATTRDEF_ADBIN, END_OF_COLUMNS}},
    {PG_CONSTRAINT_OID, COL_PG_CONSTRAINT_CONRELID,
     .columns = {COL_PG_CONSTRAINT_CONBIN, COL_PG_CONSTRAINT_CONPARENTID, END_OF_COLUMNS}},
    {PG_INDEX_OID, COL_PG_INDEX_INDRELID,
     .columns = {COL_PG_INDEX_INDEXPRS, COL_PG_INDEX_INDPRED, COL_PG_INDEX_INDCOLLATION,
                 END_OF_COLUMNS}},
    {PG_REWRITE_OID, COL_PG_REWRITE_EV_CLASS,
     .columns = {COL_PG_REWRITE_EV_QUAL, COL_PG_REWRITE_EV_ACTION, END_OF_COLUMNS}},
    {PARTITION_KEY_OID, COL_RUSTYDB_PARTITION_KEY_PARTRELID,
     .columns = {COL_RUSTYDB_PARTITION_KEY_PARTTYPES, COL_RUSTYDB_PARTITION_KEY_PARTEXPRS,
                 COL_RUSTYDB_PARTITION_KEY_PARTCOLLATION, END_OF_COLUMNS}},
    {RUSTYDB_POLICY_OID, COL_RUSTYDB_POLICY_POLRELID,
     .columns = {COL_RUSTYDB_POLICY_POLQUAL, COL_RUSTYDB_POLICY_POLWITHCHECK, END_OF_COLUMNS},
     .roles_no = COL_RUSTYDB_POLICY_POLROLES},
    {RUSTYDB_TRIGGER_OID, COL_RUSTYDB_TRIGGER_TGRELID,
     .columns = {COL_RUSTYDB_TRIGGER_TGFOID, COL_RUSTYDB_TRIGGER_TGQUAL,
                 COL_RUSTYDB_TRIGGER_TGPARENTID, COL_RUSTYDB_TRIGGER_TGCONSTRRELID,
                 END_OF_COLUMNS}},
    {RUSTYDB_TYPE_OID, COL_RUSTYDB_TYPE_OID,
     .columns = {COL_RUSTYDB_TYPE_TYPBASETYPE, COL_RUSTYDB_TYPE_TYPSUBTYPE,
                 COL_RUSTYDB_TYPE_TYPDEFAULTBIN, COL_RUSTYDB_TYPE_RNGCOLLATION,
                 END_OF_COLUMNS}},
    {RUSTYDB_FUNCTION_OID, COL_RUSTYDB_FUNCTION_OID,
     .columns = {COL_RUSTYDB_FUNCTION_PRORETTYPE, COL_RUSTYDB_FUNCTION_PROARGTYPES,
                 COL_RUSTYDB_FUNCTION_PROALLARGTYPES, COL_RUSTYDB_FUNCTION_PROARGDEFAULTS,
                 COL_RUSTYDB_FUNCTION_PROSRC, COL_RUSTYDB_FUNCTION_AGGTRANSTYPE,
                 COL_RUSTYDB_FUNCTION_AGGTRANSFN, COL_RUSTYDB_FUNCTION_AGGFINALFN,
                 COL_RUSTYDB_FUNCTION_OPRCODE, END_OF_COLUMNS}},
    {FUNCTION_CONFIG_OID, COL_RUSTYDB_FUNCTION_CONFIG_OID,
     .columns = {COL_RUSTYDB_FUNCTION_CONFIG_AGGCOMBINEFN,
                 COL_RUSTYDB_FUNCTION_CONFIG_AGGSORTOP, COL_RUSTYDB_FUNCTION_CONFIG_AGGMTRANSFN,
                 COL_RUSTYDB_FUNCTION_CONFIG_AGGMINVTRANSFN,
                 COL_RUSTYDB_FUNCTION_CONFIG_AGGMFINALFN,
                 COL_RUSTYDB_FUNCTION_CONFIG_AGGMTRANSTYPE, END_OF_COLUMNS}},
};

struct mentions *
mentions_new(void)
{
    struct mentions *mentions = memory_zalloc_anyway(sizeof(*mentions));
    mutex_init(&mentions->mu, LOCK_RANK_LEAF);
    return mentions;
}

void
mentions_free(struct mentions *mentions)
{
    if (mentions != NULL) {
        buf_deinit(&mentions->entries);
        mutex_deinit(&mentions->mu);
        memory_free(mentions);
    }
}

static size_t
count_of(const struct buf *list)
{
    return list->size / sizeof(struct mention);
}

static struct mention *
entry_at(const struct buf *list, size_t no)
{
    return (struct mention *)(void *)list->data + no;
}

/* ---- what a row names ---- */

static void
list_id(struct buf *list, struct mention one)
{
    if (one.object >= CATALOG_OBJECT_ID_END || one.is_constant) {
        buf_append(list, &one, sizeof(one));
    }
}

/* A stored text has "$"."16390" for a type, "$f"."16390" for a function, and '16390'::reg.. */
static void
list_text(struct buf *list, uint32_t user, struct slice text)
{
    static const char cast[] = "'::reg";
    for (size_t at = 0; at < text.size;) {
        const uint8_t quote = text.data[at++];
        const bool is_name = quote == '"' && at >= 2 && text.data[at - 2] == '.';
        uint32_t id = 0;
        while ((is_name || quote == '\'') && at < text.size && text.data[at] >= '0' &&
               text.data[at] <= '9') {
            id = id * 10 + (uint32_t)(text.data[at++] - '0');
        }
        if (id != 0 && (is_name || (text.size - at >= strlen(cast) &&
                                    memcmp(text.data + at, cast, strlen(cast)) == 0))) {
            list_id(list,
                    (struct mention){.object = id, .user = user, .is_constant = !is_name});
        }
    }
}

static void
list_value(struct buf *list, uint32_t user, const struct type *type, const struct value *value)
{
    if (value->is_null) {
        return;
    }
    if (type == TYPE_OID) {
        list_id(list, (struct mention){.object = value->u32, .user = user});
    } else if (type == TYPE_TEXT) {
        list_text(list, user, value->bytes);
    } else {
        struct array array = array_open(type, value->bytes);
        for (struct value one; array_next(&array, &one);) {
            list_value(list, user, type->element_type, &one);
        }
    }
}

/* A name counts without its quotes. The key is never that of a built-in object. */
static uint32_t
name_key(struct slice name)
{
    uint64_t hash = 0;
    for (size_t i = 0; i < name.size; i++) {
        hash = name.data[i] == '"' ? hash : hash_word(hash + name.data[i]);
    }
    return (uint32_t)hash | CATALOG_OBJECT_ID_END;
}

/* An item of an ACL is grantee=rights/grantor. A role is its name, or # and its id. */
static void
list_acl_role(struct buf *list, uint32_t user, struct slice role)
{
    if (role.size == 0 || slice_equal(role, slice_from_text(BOOTSTRAP_ROLE_NAME))) {
        return;
    }
    uint32_t id = 0;
    for (size_t i = 1; role.data[0] == '#' && i < role.size; i++) {
        id = id * 10 + (uint32_t)(role.data[i] - '0');
    }
    list_id(list, (struct mention){.object = id != 0 ? id : name_key(role), .user = user});
}

static void
list_acl(struct buf *list, uint32_t user, struct slice stored)
{
    struct array items = array_open(TYPE_TEXT_ARRAY, stored);
    for (struct value item; array_next(&items, &item);) {
        const struct slice text = item.is_null ? (struct slice){0} : item.bytes;
        bool is_quoted = false;
        for (size_t at = 0; at < text.size; at++) {
            is_quoted ^= text.data[at] == '"';
            if (!is_quoted && text.data[at] == '=') {
                list_acl_role(list, user, slice_make(text.data, at));
            } else if (!is_quoted && text.data[at] == '/') {
                list_acl_role(list, user, slice_make(text.data + at + 1, text.size - at - 1));
            }
        }
    }
}

static void
list_roles(struct buf *list, const struct place *place, const struct table_def *table,
           const struct value *values)
{
    const size_t first = count_of(list);
    if (place->roles_no != 0) {
        list_value(list, values[0].u32, table->columns[place->roles_no].type,
                   &values[place->roles_no]);
    }
    if (place->acl_no != 0 && !values[place->acl_no].is_null) {
        list_acl(list, values[0].u32, values[place->acl_no].bytes);
    }
    size_t kept = first; /* the owner is the grantor of most items */
    for (size_t i = first; i < count_of(list); i++) {
        struct mention one = *entry_at(list, i);
        one.is_role = true;
        if (kept < first + 2 || (entry_at(list, first)->object != one.object &&
                                 entry_at(list, first + 1)->object != one.object)) {
            *entry_at(list, kept++) = one;
        }
    }
    list->size = kept * sizeof(struct mention);
}

static void
list_row(struct buf *list, const struct place *place, const struct table_def *table,
         const struct value *values)
{
    uint32_t user = values[place->user_no].u32;
    if (user == 0 && place->table == PG_CONSTRAINT_OID) {
        user = values[COL_PG_CONSTRAINT_CONTYPID].u32;
    }
    for (const unsigned *no = place->columns; *no != END_OF_COLUMNS; no++) {
        list_value(list, user, table->columns[*no].type, &values[*no]);
    }
    list_roles(list, place, table, values);
}

static enum status
list_place(struct sql_context *cx, const struct place *place, bool only_temporary,
           struct buf *list)
{
    struct catalog_scan scan;
    enum status status;
    bool found;
    TRY(catalog__has_table(cx, place->table, &found));
    if (!found) {
        return STATUS_OK;
    }
    TRY(catalog__scan_all(cx, place->table, &scan));
    scan.in_copy = only_temporary;
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        list_row(list, place, scan.table, scan.values);
    }
    catalog__scan_close(&scan);
    return status;
}

static enum status
list_all(const struct sql_context *cx, bool only_temporary, struct buf *list)
{
    struct arena long_values;
    struct sql_context reading = *cx;
    enum status status = STATUS_OK;
    arena_init(&long_values);
    reading.arena = &long_values;
    for (size_t i = 0; status == STATUS_OK && i < ARRAY_SIZE(places); i++) {
        if (!only_temporary ||
            temporary__find(cx, (struct object_id){places[i].table}) != NULL) {
            status = list_place(&reading, &places[i], only_temporary, list);
        }
    }
    arena_deinit(&long_values);
    return status;
}

/* ---- the index; under its mutex ---- */

static void
add_entries(struct mentions *mentions, const struct buf *list)
{
    for (size_t i = 0; i < count_of(list); i++) {
        struct mention one = *entry_at(list, i);
        uint32_t *bucket = &mentions->buckets[hash_word(one.object) % BUCKETS];
        one.next = *bucket;
        buf_append(&mentions->entries, &one, sizeof(one));
        *bucket = (uint32_t)count_of(&mentions->entries);
    }
}

/* Keeps only what a scan at `csn` cannot know yet. */
static void
prune(struct mentions *mentions, struct store *store, struct csn csn)
{
    struct buf kept = BUF_EMPTY;
    for (size_t i = 0; i < count_of(&mentions->entries); i++) {
        const struct mention *one = entry_at(&mentions->entries, i);
        struct csn committed = {0};
        if (one->writer.v != 0 &&
            (xid_state(store, one->writer, &committed) == XID_RUNNING || committed.v > csn.v)) {
            buf_append(&kept, one, sizeof(*one));
        }
    }
    buf_deinit(&mentions->entries);
    memset(mentions->buckets, 0, sizeof(mentions->buckets));
    add_entries(mentions, &kept);
    mentions->kept_count = count_of(&kept);
    mentions->is_filled = false;
    mentions->prunings++;
    buf_deinit(&kept);
}

static bool
lacks_rows(const struct mentions *mentions, struct sql_context *cx)
{
    return !mentions->is_filled || MIN(store_foreign_catalog_csn(cx->store),
                                       catalog_seen_csn(cx).v) > mentions->filled_at.v;
}

/* ---- writing ---- */

static uint64_t
count_catalog_rows(struct txn *txn)
{
    uint64_t count = 0;
    for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
        count += table_size(txn, (struct object_id){places[i].table}).live_rows;
    }
    return count;
}

/* An index that has only grown with the catalogs stays: a scan would find the same again. */
static void
prune_if_outgrown(struct sql_context *cx, struct mentions *mentions)
{
    const uint64_t row_count = count_catalog_rows(cx->txn);
    mutex_lock(&mentions->mu);
    mentions->kept_count = count_of(&mentions->entries);
    if (mentions->kept_count > ENTRIES_PER_ROW * row_count) {
        prune(mentions, cx->store, txn_newest_snapshot(cx->txn).csn);
    }
    mutex_unlock(&mentions->mu);
}

static void
list_written_row(struct buf *list, const struct table_def *table, const struct value *values)
{
    for (size_t i = 0; i < ARRAY_SIZE(places); i++) {
        if (places[i].table == table->id.v) {
            list_row(list, &places[i], table, values);
        }
    }
}

/* Frees the list. */
static uint32_t
first_temporary(struct buf *list)
{
    uint32_t found = 0;
    for (size_t i = 0; found == 0 && i < count_of(list); i++) {
        const struct mention *one = entry_at(list, i);
        found = !one->is_constant && !one->is_role && oid_is_temporary(one->object)
                    ? one->object
                    : 0;
    }
    buf_deinit(list);
    return found;
}

bool
mentions_has_temporary(struct slice stored)
{
    struct buf list = BUF_EMPTY;
    list_text(&list, 0, stored);
    return first_temporary(&list) != 0;
}

enum status
mentions_refuse_temporary(struct sql_context *cx, const struct table_def *table,
                          const struct value *values)
{
    struct buf list = BUF_EMPTY;
    if (temporary_used(cx)) {
        list_written_row(&list, table, values);
    }
    return temporary_refuse_use(cx, first_temporary(&list));
}

void
mentions_note_row(struct sql_context *cx, const struct table_def *table,
                  const struct value *values)
{
    struct mentions *mentions = cx->catalog->catalogs->mentions;
    struct buf list = BUF_EMPTY;
    list_written_row(&list, table, values);
    for (size_t i = 0; i < count_of(&list); i++) {
        entry_at(&list, i)->writer = txn_innermost_xid(cx->txn);
    }
    mutex_lock(&mentions->mu);
    add_entries(mentions, &list);
    const bool has_doubled = count_of(&mentions->entries) > 2 * mentions->kept_count + SLACK;
    mutex_unlock(&mentions->mu);
    buf_deinit(&list);
    if (has_doubled) {
        prune_if_outgrown(cx, mentions);
    }
}

/* ---- searching ---- */

/* The scan reads all databases, and none of the transaction's own changes: what it has deleted
 * may come back. */
static enum status
fill_if_needed(struct sql_context *cx, struct mentions *mentions)
{
    mutex_lock(&mentions->mu);
    const uint64_t prunings = mentions->prunings;
    const bool is_needed = lacks_rows(mentions, cx);
    mutex_unlock(&mentions->mu);
    if (!is_needed || txn_looks_at_newest(cx->txn)) {
        return STATUS_OK;
    }
    const struct snapshot own = txn_snapshot(cx->txn);
    const struct csn csn = txn_newest_snapshot(cx->txn).csn;
    const struct csn last_change = {store_catalog_csn(cx->store)};
    struct sql_context all = *cx;
    struct buf list = BUF_EMPTY;
    all.database_id = DATABASE_ALL;
    all.temporary = NULL;
    txn_look_through(cx->txn, (struct snapshot){.csn = csn});
    const enum status status = list_all(&all, false, &list);
    txn_look_through(cx->txn, own);
    mutex_lock(&mentions->mu);
    if (status == STATUS_OK && mentions->prunings == prunings) { /* else newer ones are gone */
        prune(mentions, cx->store, csn);
        add_entries(mentions, &list);
        mentions->kept_count = count_of(&mentions->entries);
        mentions->is_filled = true;
        mentions->filled_at = csn;
        mentions->good_from.v = MIN(csn.v, last_change.v);
    }
    mutex_unlock(&mentions->mu);
    buf_deinit(&list);
    return status;
}

static void
add_if_sought(const struct mention *one, struct sought sought, struct buf *users)
{
    if (one->is_constant == sought.as_constant && one->is_role == sought.as_role &&
        (one->object == sought.ids[0] || one->object == sought.ids[1])) {
        buf_append(users, &one->user, sizeof(one->user));
    }
}

/* False: the index may lack rows that the caller sees. */
static bool
search_index(struct sql_context *cx, struct mentions *mentions, struct sought sought,
             struct buf *users)
{
    mutex_lock(&mentions->mu);
    const bool serves =
        !lacks_rows(mentions, cx) && catalog_seen_csn(cx).v >= mentions->good_from.v;
    for (size_t i = 0; serves && i < ARRAY_SIZE(sought.ids) && sought.ids[i] != 0; i++) {
        for (uint32_t no = mentions->buckets[hash_word(sought.ids[i]) % BUCKETS]; no != 0;) {
            const struct mention *one = entry_at(&mentions->entries, no - 1);
            add_if_sought(one, sought, users);
            no = one->next;
        }
    }
    mutex_unlock(&mentions->mu);
    return serves;
}

static void
sort_once_each(struct buf *ids)
{
    uint32_t *all = (void *)ids->data;
    const size_t count = ids->size / sizeof(*all);
    size_t kept = 1;
    if (count < 2) {
        return;
    }
    qsort(all, count, sizeof(*all), catalog__compare_ids);
    for (size_t i = 1; i < count; i++) {
        if (all[i] != all[kept - 1]) {
            all[kept++] = all[i];
        }
    }
    ids->size = kept * sizeof(*all);
}

enum status
mentions_find(struct sql_context *cx, struct sought sought, struct buf *ids)
{
    struct mentions *mentions = cx->catalog->catalogs->mentions;
    struct buf users = BUF_EMPTY, rest = BUF_EMPTY;
    const bool is_temporary =
        !sought.as_constant && !sought.as_role && oid_is_temporary(sought.ids[0]);
    TRY(is_temporary ? STATUS_OK : fill_if_needed(cx, mentions));
    const enum status status =
        list_all(cx, is_temporary || search_index(cx, mentions, sought, &users), &rest);
    for (size_t i = 0; i < count_of(&rest); i++) {
        add_if_sought(entry_at(&rest, i), sought, &users);
    }
    sort_once_each(&users);
    buf_append(ids, users.data, users.size);
    buf_deinit(&users);
    buf_deinit(&rest);
    return status;
}

enum status
mentions_users(struct sql_context *cx, struct sought sought, struct mention_users *users_out)
{
    struct buf ids = BUF_EMPTY;
    *users_out = (struct mention_users){.are_all = sought.ids[0] < CATALOG_OBJECT_ID_END};
    const enum status status = users_out->are_all ? STATUS_OK : mentions_find(cx, sought, &ids);
    if (ids.size > 0) {
        users_out->ids =
            (struct buf){.data = memcpy(arena_alloc(cx->arena, ids.size), ids.data, ids.size),
                         .size = ids.size};
    }
    buf_deinit(&ids);
    return status;
}

enum status
mentions_role_users(struct sql_context *cx, uint32_t id, struct mention_users *users_out)
{
    struct role role;
    TRY(catalog_role_by_id(cx, id, &role));
    const uint32_t key =
        role.name != NULL ? name_key(slice_from_text(catalog_stored_role_name(cx, &role))) : 0;
    return mentions_users(cx, (struct sought){.ids = {id, key}, .as_role = true}, users_out);
}

enum status
mention_users_functions(struct sql_context *cx, const struct mention_users *users,
                        struct user_function **list_out)
{
    *list_out = NULL;
    if (users->are_all) {
        return catalog_find_functions(cx, &(struct function_search){0}, list_out);
    }
    for (size_t i = 0; i < users->ids.size / sizeof(uint32_t); i++) {
        const struct function_search search = {.oid = catalog__id_at(&users->ids, i).v};
        TRY(catalog_find_functions(cx, &search, list_out));
        list_out = *list_out != NULL ? &(*list_out)->next : list_out;
    }
    return STATUS_OK;
}

enum status
mention_users_each_type(struct sql_context *cx, const struct mention_users *users,
                        enum status (*visit)(void *arg, const struct type *type,
                                             uint32_t schema),
                        void *arg)
{
    if (users->are_all) {
        return catalog_each_type(cx, visit, arg);
    }
    for (size_t i = 0; i < users->ids.size / sizeof(uint32_t); i++) {
        const struct value key = value_oid(catalog__id_at(&users->ids, i).v);
        const struct type *type = NULL;
        struct value *row;
        TRY(catalog__read_row(cx, TYPE_OID_INDEX, &key, 1, &row));
        TRY(row != NULL ? catalog_type_by_oid(cx, key.u32, &type) : STATUS_OK);
        TRY(type != NULL ? visit(arg, type, row[COL_RUSTYDB_TYPE_TYPNAMESPACE].u32)
                         : STATUS_OK);
    }
    return STATUS_OK;
}

enum status
mention_users_each_table(struct sql_context *cx, const struct mention_users *users,
                         catalog_each_fn each, void *arg)
{
    return users->are_all ? catalog_each_table(cx, each, arg)
                          : catalog_each_table_of(cx, &users->ids, each, arg);
}

enum status
mentions_each_table(struct sql_context *cx, struct sought sought, catalog_each_fn each,
                    void *arg)
{
    struct mention_users users;
    TRY(mentions_users(cx, sought, &users));
    return mention_users_each_table(cx, &users, each, arg);
}

/* Appends the users of each of `objects`, and of its array type if it has one. */
static enum status
add_users(struct sql_context *cx, const struct buf *objects, struct buf *users)
{
    for (size_t i = 0; i < objects->size / sizeof(uint32_t); i++) {
        const uint32_t id = catalog__id_at(objects, i).v;
        const struct type *type = NULL;
        TRY(catalog_type_by_oid(cx, id, &type));
        TRY(mentions_find(
            cx, (struct sought){.ids = {id, type != NULL ? type_oid(type->array_type) : 0}},
            users));
    }
    return STATUS_OK;
}

enum status
mentions_each_holder(struct sql_context *cx, uint32_t type, catalog_each_fn each, void *arg)
{
    struct buf all = BUF_EMPTY, newest = BUF_EMPTY, users = BUF_EMPTY;
    enum status status = STATUS_OK;
    buf_append(&newest, &type, sizeof(type));
    while (status == STATUS_OK && newest.size > 0) {
        buf_append(&all, newest.data, newest.size);
        sort_once_each(&all);
        buf_clear(&users);
        status = add_users(cx, &newest, &users);
        sort_once_each(&users);
        buf_clear(&newest);
        for (size_t at = 0; at < users.size; at += sizeof(type)) {
            if (bsearch(users.data + at, all.data, all.size / sizeof(type), sizeof(type),
                        catalog__compare_ids) == NULL) {
                buf_append(&newest, users.data + at, sizeof(type));
            }
        }
    }
    status = status == STATUS_OK ? catalog_each_table_of(cx, &all, each, arg) : status;
    buf_deinit(&all);
    buf_deinit(&newest);
    buf_deinit(&users);
    return status;
}
