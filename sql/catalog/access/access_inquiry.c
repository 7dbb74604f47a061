/* access_inquiry.c: has_table_privilege() and its like. An unknown name is an error, and an
 * unknown number gives NULL.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/access.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/cache/kept.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/system_attributes.h"
#include "sql/func/func_catalog.h"
#include "sql/func/value_text.h"
#include "sql/types/name_list.h"

#include <ctype.h>
#include <strings.h>

static bool
cut_suffix(char *text, const char *suffix)
{
    size_t size = strlen(text), cut = strlen(suffix);
    bool has = size > cut && strcasecmp(text + size - cut, suffix) == 0;
    if (has) {
        text[size - cut] = '\0';
    }
    return has;
}

/* Gives rights, or for a role a bit for each enum membership; 0: the word does not apply. */
static uint32_t
read_privilege(enum acl_kind kind, char *word)
{
    bool option = cut_suffix(word, " with grant option") ||
                  (kind == ACL_ROLE && cut_suffix(word, " with admin option"));
    uint32_t privilege = privilege_by_name(word);
    if (acl_class_of((int)kind) != NULL) {
        privilege &= acl_valid_privileges((int)kind);
        return option                        ? GRANT_OPTIONS(privilege)
               : privilege == RIGHT_MAINTAIN ? MAY_MAINTAIN
                                             : privilege;
    }
    if (privilege != RIGHT_USAGE && strcasecmp(word, "member") != 0) {
        return 0;
    }
    return 1U << (option           ? MEMBERSHIP_ADMIN
                  : privilege != 0 ? MEMBERSHIP_INHERITED
                                   : MEMBERSHIP_ANY);
}

static enum status
read_privileges(struct sql_context *cx, const struct privilege_inquiry *inquiry,
                uint32_t *wanted_out)
{
    *wanted_out = 0;
    for (char *rest = arena_strdup(cx->arena, inquiry->privileges), *word;
         (word = strsep(&rest, ",")) != NULL;) {
        word += strspn(word, " \t\r\n");
        for (size_t size = strlen(word); size > 0 && isspace((uint8_t)word[size - 1]); size--) {
            word[size - 1] = '\0';
        }
        uint32_t one = read_privilege(inquiry->kind, word);
        bool is_obsolete = inquiry->kind == ACL_RELATION && strcasecmp(word, "rule") == 0;
        if (one == 0 && !is_obsolete) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                             "unrecognized privilege type: \"%s\"", word);
        }
        *wanted_out |= one;
    }
    return STATUS_OK;
}

static enum status
find_id(struct sql_context *cx, enum acl_kind kind, struct name_or_number given,
        uint32_t *id_out)
{
    *id_out = given.number;
    if (given.name == NULL) {
        return STATUS_OK;
    }
    if (kind == ACL_ROLE) {
        struct role role;
        TRY(catalog_require_role(cx, given.name, &role));
        *id_out = role.id;
        return STATUS_OK;
    }
    if (kind == ACL_RELATION || kind == ACL_SEQUENCE || kind == ACL_COLUMN) {
        return cx->catalog_hooks->relation_by_name(cx, slice_from_text(given.name), false,
                                                   id_out);
    }
    if (kind != ACL_FUNCTION && kind != ACL_TYPE) {
        return securable_find(cx, kind, given.name, id_out);
    }
    struct value id = {0};
    const struct value_source source = {kind == ACL_TYPE ? TYPE_REGTYPE : TYPE_REGPROCEDURE, -1,
                                        slice_from_text(given.name)};
    TRY(value_read(cx, &source, cx->arena, &id, cx->diag));
    *id_out = id.u32;
    return STATUS_OK;
}

static enum status
names_system_column(struct sql_context *cx, struct name_or_number given, uint32_t relation,
                    bool *names_out)
{
    const struct value key = value_oid(relation);
    const int32_t number =
        given.name == NULL
            ? (int32_t)given.number
            : system_attribute_number(RELATION_TABLE, slice_from_text(given.name));
    struct value *row = NULL;
    TRY(number < 0 ? catalog__read_row(cx, CLASS_OID_INDEX, &key, 1, &row) : STATUS_OK);
    *names_out =
        row != NULL && system_attribute_name(row[COL_PG_CLASS_RELKIND].b, number) != NULL;
    return STATUS_OK;
}

/* *no_out 0: the relation has no column with that name. */
static enum status
find_column_number(struct sql_context *cx, uint32_t relation, struct slice name,
                   uint32_t *no_out)
{
    const struct value key = value_oid(relation);
    struct catalog_scan scan;
    bool found;
    enum status status;
    *no_out = 0;
    TRY(catalog__scan(cx, ATTRIBUTE_INDEX, &key, 1, &scan));
    scan.column_count = COL_PG_ATTRIBUTE_ATTNUM + 1;
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        if (slice_equal(scan.values[COL_PG_ATTRIBUTE_ATTNAME].bytes, name)) {
            *no_out = (uint32_t)scan.values[COL_PG_ATTRIBUTE_ATTNUM].i16;
            break;
        }
    }
    catalog__scan_close(&scan);
    return status;
}

/* A column without an ACL has the privileges of its relation, so *ref_io becomes that. */
static enum status
find_column(struct sql_context *cx, struct name_or_number given, const char *relation,
            struct object_ref *ref_io, bool *exists_out)
{
    uint32_t no = given.number;
    if (given.name != NULL) {
        TRY(find_column_number(cx, ref_io->id, slice_from_text(given.name), &no));
        if (no == 0) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_COLUMN,
                             "column \"%s\" of relation \"%s\" does not exist", given.name,
                             relation);
        }
    }
    const struct value keys[] = {value_oid(ref_io->id), value_i16((int)no)};
    struct catalog_scan scan;
    bool found = false;
    TRY(catalog__scan(cx, ATTRIBUTE_INDEX, keys, 2, &scan));
    const enum status status = catalog__scan_next(cx, &scan, &found);
    *exists_out = found && !scan.values[COL_PG_ATTRIBUTE_ATTISDROPPED].b;
    if (*exists_out && !scan.values[COL_PG_ATTRIBUTE_ATTACL].is_null) {
        ref_io->attribute_no = no;
    } else {
        ref_io->kind = ACL_RELATION;
    }
    catalog__scan_close(&scan);
    return status;
}

static enum status
rights_on(struct sql_context *cx, const struct privilege_inquiry *inquiry, uint32_t role,
          struct object_ref ref, struct value *rights_out)
{
    const char *name;
    struct securable object = {0};
    TRY(securable_name(cx, ref, &name));
    rights_out->is_null = name == NULL;
    if (name == NULL) {
        return STATUS_OK;
    }
    if (ref.kind == ACL_SEQUENCE || inquiry->of_any_column) {
        TRY(securable_load(cx, ref, &object));
    }
    if (ref.kind == ACL_SEQUENCE && object.relation_kind != RELATION_SEQUENCE) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_WRONG_OBJECT_TYPE,
                         "\"%s\" is not a sequence", name);
    }
    if (inquiry->of_any_column && object.relation_kind != RELATION_INDEX &&
        ref.id >= CATALOG_OBJECT_ID_END) {
        const struct table_def *table;
        TRY(catalog_table_by_id(cx, (struct object_id){ref.id}, &table));
        return access_any_column(cx, role, table, &rights_out->u32);
    }
    if (ref.kind == ACL_COLUMN && !inquiry->of_any_column) {
        bool is_system, exists = true; /* a system column has the privileges of the relation */
        TRY(names_system_column(cx, inquiry->column, ref.id, &is_system));
        TRY(is_system ? STATUS_OK : find_column(cx, inquiry->column, name, &ref, &exists));
        rights_out->is_null = !exists;
        ref.kind = is_system ? ACL_RELATION : ref.kind;
    }
    if (ref.kind == ACL_TYPE) {
        const struct type *type;
        TRY(catalog__named_type(cx, ref.id, &type));
        TRY(securable_type_id(cx, type, &ref.id));
    }
    return access_rights(cx, role, ref, &rights_out->u32);
}

/* The key of a kept answer. Only the bytes of the column's name that are used belong to it. */
struct question {
    uint32_t role, kind, id, of_any_column, has_name, column_no;
    char column_name[NAME_TEXT_MAX];
};

/* A query about a whole catalog asks about each object several times, and so does the next one.
 * Large objects change without a new generation. */
static enum status
kept_rights_on(struct sql_context *cx, const struct privilege_inquiry *inquiry, uint32_t role,
               struct object_ref ref, struct value *rights_out)
{
    const struct name_or_number column = inquiry->column;
    const size_t name_size = column.name == NULL ? 0 : strlen(column.name);
    struct catalog *catalog = kept_common_catalog(cx);
    if (catalog == NULL || ref.kind == ACL_LARGE_OBJECT || name_size > NAME_TEXT_MAX) {
        return rights_on(cx, inquiry, role, ref, rights_out);
    }
    struct question question = {.role = role,
                                .kind = (uint32_t)ref.kind,
                                .id = ref.id,
                                .of_any_column = inquiry->of_any_column,
                                .has_name = column.name != NULL,
                                .column_no = column.number};
    if (column.name != NULL) {
        memcpy(question.column_name, column.name, name_size);
    }
    const struct kept_key key = {
        RUSTYDB_ACL_OID,
        slice_make(&question, offsetof(struct question, column_name) + name_size)};
    const struct value *kept = kept_find(catalog, key);
    if (kept != NULL) {
        *rights_out = *kept;
        return STATUS_OK;
    }
    TRY(rights_on(cx, inquiry, role, ref, rights_out));
    if (!rights_out->is_null) {
        kept_add(catalog, KEPT_RIGHTS, key, slice_make(rights_out, sizeof(*rights_out)));
    }
    return STATUS_OK;
}

enum status
catalog__has_privilege(struct sql_context *cx, const struct privilege_inquiry *inquiry,
                       struct value *answer_out)
{
    struct object_ref ref = {.kind = inquiry->kind};
    uint32_t role = ROLE_PUBLIC, wanted;
    struct value rights = {0};
    if (ref.kind == ACL_ROLE || inquiry->role.name == NULL ||
        strcmp(inquiry->role.name, "public") != 0) {
        TRY(find_id(cx, ACL_ROLE, inquiry->role, &role));
    }
    TRY(find_id(cx, ref.kind, inquiry->object, &ref.id));
    TRY(read_privileges(cx, inquiry, &wanted));
    if (ref.kind != ACL_ROLE) {
        TRY(kept_rights_on(cx, inquiry, role, ref, &rights));
    }
    for (enum membership how = 0; ref.kind == ACL_ROLE && how <= MEMBERSHIP_ADMIN; how++) {
        bool is_member;
        TRY(access_is_member(cx, role, how, ref.id, &is_member));
        rights.u32 |= (uint32_t)is_member << how;
    }
    *answer_out = (struct value){.is_null = rights.is_null, .b = (rights.u32 & wanted) != 0};
    return STATUS_OK;
}
