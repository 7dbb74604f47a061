/* access_inquiry.c: has_table_privilege() and its like. An unknown name is an error, and an
 * unknown number gives NULL.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/access.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/database_rows.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/system_attributes.h"
#include "sql/func/func_catalog.h"
#include "sql/func/value_text.h"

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

/* Leaves ref->attribute_no 0 if there is no such column. */
static enum status
find_column(struct sql_context *cx, struct name_or_number given, const char *relation,
            struct object_ref *ref)
{
    struct value key = value_oid(ref->id);
    struct catalog_scan scan;
    bool found;
    enum status status;
    TRY(catalog__scan(cx, ATTRIBUTE_INDEX, &key, 1, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        unsigned no = (unsigned)scan.values[COL_PG_ATTRIBUTE_ATTNUM].i16;
        if (given.name == NULL ? no == given.number
                               : slice_equal(scan.values[COL_PG_ATTRIBUTE_ATTNAME].bytes,
                                             slice_from_text(given.name))) {
            ref->attribute_no = scan.values[COL_PG_ATTRIBUTE_ATTISDROPPED].b ? 0 : no;
            break;
        }
    }
    catalog__scan_close(&scan);
    return status != STATUS_OK || found || given.name == NULL
               ? status
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_COLUMN,
                           "column \"%s\" of relation \"%s\" does not exist", given.name,
                           relation);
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
        bool is_system; /* then it has the privileges of the relation */
        TRY(names_system_column(cx, inquiry->column, ref.id, &is_system));
        TRY(is_system ? STATUS_OK : find_column(cx, inquiry->column, name, &ref));
        rights_out->is_null = !is_system && ref.attribute_no == 0;
        ref.kind = is_system ? ACL_RELATION : ref.kind;
    }
    if (ref.kind == ACL_TYPE) {
        const struct type *type;
        TRY(catalog__named_type(cx, ref.id, &type));
        TRY(securable_type_id(cx, type, &ref.id));
    }
    return access_rights(cx, role, ref, &rights_out->u32);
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
        TRY(rights_on(cx, inquiry, role, ref, &rights));
    }
    for (enum membership how = 0; ref.kind == ACL_ROLE && how <= MEMBERSHIP_ADMIN; how++) {
        bool is_member;
        TRY(access_is_member(cx, role, how, ref.id, &is_member));
        rights.u32 |= (uint32_t)is_member << how;
    }
    *answer_out = (struct value){.is_null = rights.is_null, .b = (rights.u32 & wanted) != 0};
    return STATUS_OK;
}
