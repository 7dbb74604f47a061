/* acl.c: see acl.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/system/acl.h"

#include "base/wait.h"
#include "sql/func/func_catalog.h"
#include "sql/func/func_session.h"
#include "sql/types/array.h"

#include <ctype.h>
#include <stdlib.h>
#include <strings.h>

#define ITEM_STEPS 256 /* of waiter_work() */
#define OF_COLUMNS (RIGHT_INSERT | RIGHT_SELECT | RIGHT_UPDATE | RIGHT_REFERENCES)

/* Both are in the order of the bits. */
static const char letters[] = "arwdDxtXUCTcsAm";
static const char *const names[] = {"INSERT",   "SELECT",       "UPDATE",    "DELETE",
                                    "TRUNCATE", "REFERENCES",   "TRIGGER",   "EXECUTE",
                                    "USAGE",    "CREATE",       "TEMPORARY", "CONNECT",
                                    "SET",      "ALTER SYSTEM", "MAINTAIN"};

const struct acl_class *
acl_class_of(int kind)
{
    static const struct acl_class classes[] = {
        {ACL_RELATION, "table", OF_COLUMNS | RIGHT_DELETE | RIGHT_TRUNCATE | RIGHT_TRIGGER, 0},
        {ACL_SEQUENCE, "sequence", RIGHT_SELECT | RIGHT_UPDATE | RIGHT_USAGE, 0},
        {ACL_COLUMN, "column", OF_COLUMNS, 0},
        {ACL_SCHEMA, "schema", RIGHT_USAGE | RIGHT_CREATE, 0},
        {ACL_DATABASE, "database", RIGHT_CREATE | RIGHT_TEMPORARY | RIGHT_CONNECT,
         RIGHT_TEMPORARY | RIGHT_CONNECT},
        {ACL_FUNCTION, "function", RIGHT_EXECUTE, RIGHT_EXECUTE},
        {ACL_TYPE, "type", RIGHT_USAGE, RIGHT_USAGE},
        {ACL_LANGUAGE, "language", RIGHT_USAGE, RIGHT_USAGE},
        {ACL_TABLESPACE, "tablespace", RIGHT_CREATE, 0},
        {ACL_DEFAULTS, "default privileges", 0, 0},
        {ACL_WRAPPER, "foreign-data wrapper", RIGHT_USAGE, 0},
        {ACL_SERVER, "foreign server", RIGHT_USAGE, 0},
        {ACL_USER_MAPPING, "user mapping", 0, 0},
        {ACL_EXTENSION, "extension", 0, 0},
        {ACL_EVENT_TRIGGER, "event trigger", 0, 0},
        {ACL_COLLATION, "collation", 0, 0},
        {ACL_LARGE_OBJECT, "large object", RIGHT_SELECT | RIGHT_UPDATE, 0},
        {'p', "parameter", RIGHT_SET | RIGHT_ALTER_SYSTEM, 0},
    };
    for (unsigned i = 0; i < ARRAY_SIZE(classes); i++) {
        if (classes[i].kind == kind) {
            return &classes[i];
        }
    }
    return NULL;
}

uint32_t
acl_valid_privileges(int kind)
{
    const struct acl_class *class = acl_class_of(kind);
    return class == NULL ? 0 : class->privileges | (kind == ACL_RELATION ? RIGHT_MAINTAIN : 0);
}

uint32_t
privilege_by_name(const char *name)
{
    for (unsigned i = 0; i < ARRAY_SIZE(names); i++) {
        if (strcasecmp(name, names[i]) == 0) {
            return 1U << i;
        }
    }
    return strcasecmp(name, "temp") == 0 ? RIGHT_TEMPORARY : 0;
}

const char *
privilege_name(uint32_t privileges)
{
    ASSERT((privileges & ALL_PRIVILEGES) != 0);
    return names[__builtin_ctz(privileges)];
}

struct acl
acl_default(struct arena *arena, int kind, uint32_t owner)
{
    const struct acl_class *class = acl_class_of(kind);
    struct acl acl = {0};
    if (class != NULL && kind != ACL_COLUMN) {
        acl_add(arena, &acl, (struct acl_item){ROLE_PUBLIC, owner, class->of_public});
        acl_add(arena, &acl, (struct acl_item){owner, owner, class->privileges});
    }
    return acl;
}

static unsigned
find_item(const struct acl *acl, struct acl_item item)
{
    unsigned no = 0;
    while (no < acl->count &&
           (acl->items[no].grantee != item.grantee || acl->items[no].grantor != item.grantor)) {
        no++;
    }
    return no;
}

static void
append_item(struct arena *arena, struct acl *acl, struct acl_item item)
{
    if (item.rights == 0) {
        return;
    }
    if (acl->count == acl->capacity) {
        acl->capacity = 2 * acl->count + 4;
        struct acl_item *grown = arena_array(arena, struct acl_item, acl->capacity);
        acl->items =
            acl->count == 0 ? grown : memcpy(grown, acl->items, acl->count * sizeof(item));
    }
    acl->items[acl->count++] = item;
}

void
acl_add(struct arena *arena, struct acl *acl, struct acl_item item)
{
    unsigned no = find_item(acl, item);
    if (no < acl->count) {
        acl->items[no].rights |= item.rights;
    } else {
        append_item(arena, acl, item);
    }
}

void
acl_add_all(struct arena *arena, struct acl *acl, const struct acl *more)
{
    for (unsigned i = 0; i < more->count; i++) {
        acl_add(arena, acl, more->items[i]);
    }
}

uint32_t
acl_remove(struct acl *acl, struct acl_item item)
{
    unsigned no = find_item(acl, item);
    if (no == acl->count) {
        return 0;
    }
    uint32_t removed = acl->items[no].rights & item.rights;
    acl->items[no].rights &= ~removed;
    if (acl->items[no].rights == 0) {
        acl->count--;
        memmove(acl->items + no, acl->items + no + 1, (acl->count - no) * sizeof(item));
    }
    return removed;
}

bool
acl_mentions(const struct acl *acl, uint32_t role)
{
    for (unsigned i = 0; i < acl->count; i++) {
        if (acl->items[i].grantee == role || acl->items[i].grantor == role) {
            return true;
        }
    }
    return false;
}

/* ---- texts ---- */

/* Unquotes the name at `text` in place. Returns what follows `end`; NULL: `end` is missing. */
static char *
cut_name(char *text, char end)
{
    char *to = text;
    for (bool quoted = false; *text != '\0' && (quoted || *text != end); text++) {
        if (*text != '"') {
            *to++ = *text;
        } else if (quoted && text[1] == '"') {
            *to++ = *text++;
        } else {
            quoted = !quoted;
        }
    }
    char *rest = *text == end ? text + 1 : NULL;
    *to = '\0';
    return rest;
}

/* A stored ACL has the names as pg_authid stores them, whatever the database's encoding. */
static struct sql_context *
with_stored_names(struct sql_context *cx, struct sql_context *copy)
{
    if (cx->encoding == DATABASE_UTF8) {
        return cx;
    }
    *copy = *cx;
    copy->encoding = DATABASE_UTF8;
    return copy;
}

/* In a value of aclitem, a role is # and its number. A name with that sign is quoted. */
static enum status
find_role(struct sql_context *cx, const char *name, bool is_number, uint32_t *role_out)
{
    *role_out = is_number ? (uint32_t)strtoul(name + 1, NULL, 10) : 0;
    return is_number ? STATUS_OK : cx->catalog_hooks->role_id(cx, name, role_out);
}

/* *lacking_out names the first role that does not exist, or is NULL. */
static enum status
parse_item(struct sql_context *cx, struct slice text, struct acl_item *item_out,
           const char **lacking_out)
{
    char *grantee = arena_strndup(cx->arena, text.data, text.size);
    const bool has_grantee_number = grantee[0] == '#';
    char *at = cut_name(grantee, '=');
    *item_out = (struct acl_item){0};
    for (const char *letter;
         at != NULL && *at != '\0' && (letter = strchr(letters, *at)) != NULL; at++) {
        uint32_t privilege = 1U << (letter - letters);
        bool has_option = at[1] == '*';
        item_out->rights |= privilege | (has_option ? GRANT_OPTIONS(privilege) : 0);
        at += has_option;
    }
    if (at == NULL || *at != '/') {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION,
                         "malformed item in an access control list");
    }
    const bool has_grantor_number = at[1] == '#';
    cut_name(at + 1, '\0');
    TRY(find_role(cx, grantee, has_grantee_number, &item_out->grantee));
    TRY(find_role(cx, at + 1, has_grantor_number, &item_out->grantor));
    *lacking_out = item_out->grantee == 0 && grantee[0] != '\0' ? grantee
                   : item_out->grantor == 0                     ? at + 1
                                                                : NULL;
    return waiter_progress(ITEM_STEPS, cx->diag);
}

static enum status
read_item(struct sql_context *cx, struct slice text, struct acl *acl)
{
    struct acl_item item;
    const char *lacking = NULL;
    TRY(parse_item(cx, text, &item, &lacking));
    if (lacking == NULL) {
        append_item(cx->arena, acl, item);
    }
    return STATUS_OK;
}

enum status
acl_read_shown(struct sql_context *cx, struct slice array, struct acl *acl_out)
{
    struct array items = array_open(TYPE_TEXT_ARRAY, array);
    *acl_out = (struct acl){0};
    for (struct value item; array_next(&items, &item);) {
        TRY(read_item(cx, item.is_null ? slice_from_text("") : item.bytes, acl_out));
    }
    return STATUS_OK;
}

enum status
acl_read(struct sql_context *cx, struct slice array, struct acl *acl_out)
{
    struct sql_context copy;
    return acl_read_shown(with_stored_names(cx, &copy), array, acl_out);
}

static enum status
write_name(struct sql_context *cx, uint32_t role, struct buf *out)
{
    const struct func_catalog_hooks *hooks = cx->catalog_hooks;
    struct buf name = BUF_EMPTY;
    bool found = false;
    const char *quote = "";
    enum status status = hooks == NULL || hooks->role_name == NULL
                             ? STATUS_OK
                             : hooks->role_name(cx, role, &name, &found);
    if (!found) {
        buf_printf(&name, "%u", role);
    }
    for (size_t i = 0; i < name.size; i++) {
        quote = isalnum(name.data[i]) || name.data[i] == '_' ? quote : "\"";
    }
    buf_append_text(out, quote);
    for (size_t i = 0; i < name.size; i++) {
        buf_append_text(out, name.data[i] == '"' ? "\"" : "");
        buf_u8(out, name.data[i]);
    }
    buf_append_text(out, quote);
    buf_deinit(&name);
    return status;
}

static enum status
write_number(struct sql_context *cx, uint32_t role, struct buf *out)
{
    UNUSED(cx);
    buf_printf(out, "#%u", role);
    return STATUS_OK;
}

static enum status
write_item(struct sql_context *cx, struct acl_item item,
           enum status (*write_role)(struct sql_context *, uint32_t, struct buf *),
           struct slice *text_out)
{
    struct buf text = BUF_EMPTY;
    enum status status =
        item.grantee == ROLE_PUBLIC ? STATUS_OK : write_role(cx, item.grantee, &text);
    buf_append_text(&text, "=");
    for (unsigned i = 0; letters[i] != '\0'; i++) {
        if ((item.rights & 1U << i) != 0) {
            buf_u8(&text, (uint8_t)letters[i]);
            buf_append_text(&text, (GRANTABLE(item.rights) & 1U << i) != 0 ? "*" : "");
        }
    }
    buf_append_text(&text, "/");
    status = status == STATUS_OK ? write_role(cx, item.grantor, &text) : status;
    *text_out = arena_copy(cx->arena, buf_slice(&text));
    buf_deinit(&text);
    return status;
}

enum status
acl_write_item(struct sql_context *cx, struct acl_item item, struct slice *text_out)
{
    return write_item(cx, item, write_name, text_out);
}

/* ---- the input of aclitem: [group | user] [grantee] = letters [/ grantor] ---- */

struct input_name {
    const char *text; /* unquoted; it may be empty */
    bool is_number;
};

static char *
skip_blanks(char *at)
{
    return at + strspn(at, " \t\n\r\f\v");
}

/* Moves *at_io behind the name and the blanks around it. */
static struct input_name
take_name(struct arena *arena, char **at_io)
{
    char *first = skip_blanks(*at_io), *end = first + (*first == '#');
    for (bool quoted = false;
         *end != '\0' && (quoted || isalnum((uint8_t)*end) || *end == '_' || *end == '"' ||
                          (uint8_t)*end >= 0x80);
         end++) {
        quoted ^= *end == '"';
    }
    char *name = arena_strndup(arena, first, (size_t)(end - first));
    cut_name(name, '\0');
    *at_io = skip_blanks(end);
    return (struct input_name){name, *first == '#'};
}

static enum status
refuse_input(struct sql_context *cx, const char *message)
{
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_TEXT_REPRESENTATION, "%s",
                     message);
}

static enum status
require_role(struct sql_context *cx, struct input_name name, uint32_t *role_out)
{
    TRY(find_role(cx, name.text, name.is_number, role_out));
    return *role_out != 0 ? STATUS_OK
                          : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                                      "role \"%s\" does not exist", name.text);
}

/* Leaves *at_io at the = sign. */
static enum status
take_grantee(struct sql_context *cx, char **at_io, struct input_name *name_out)
{
    *name_out = take_name(cx->arena, at_io);
    if (**at_io == '=') {
        return STATUS_OK;
    }
    if (strcmp(name_out->text, "group") != 0 && strcmp(name_out->text, "user") != 0) {
        refuse_input(cx,
                     arena_printf(cx->arena, "unrecognized key word: \"%s\"", name_out->text));
        diag_hint(cx->diag, "ACL key word must be \"group\" or \"user\".");
        return STATUS_INVALID;
    }
    *name_out = take_name(cx->arena, at_io);
    if (name_out->text[0] == '\0') {
        refuse_input(cx, "missing name");
        diag_hint(cx->diag, "A name must follow the \"group\" or \"user\" key word.");
        return STATUS_INVALID;
    }
    return **at_io == '=' ? STATUS_OK : refuse_input(cx, "missing \"=\" sign");
}

/* R stood for the privilege RULE, and is ignored. */
static enum status
take_rights(struct sql_context *cx, char **at_io, uint32_t *rights_out)
{
    uint32_t last = 0;
    *rights_out = 0;
    for (; isalpha((uint8_t) * *at_io) || **at_io == '*'; ++*at_io) {
        const char *letter = strchr(letters, **at_io);
        if (**at_io == '*') {
            *rights_out |= GRANT_OPTIONS(last);
        } else if (letter != NULL || **at_io == 'R') {
            last = letter != NULL ? 1U << (letter - letters) : 0;
            *rights_out |= last;
        } else {
            return refuse_input(cx,
                                "invalid mode character: must be one of \"arwdDxtXUCTcsA\"");
        }
    }
    return STATUS_OK;
}

static void
warn_of_default_grantor(struct sql_context *cx)
{
    if (cx->session_hooks != NULL && cx->session_hooks->notice != NULL) {
        struct diag *warning = arena_new(cx->arena, struct diag);
        diag_fail(warning, STATUS_INVALID, SQLSTATE_INVALID_GRANTOR,
                  "defaulting grantor to user ID %u", BOOTSTRAP_ROLE);
        cx->session_hooks->notice(cx, "WARNING", warning);
    }
}

enum status
acl_item_from_text(struct sql_context *cx, struct slice text, struct slice *value_out)
{
    struct acl_item item = {.grantee = ROLE_PUBLIC, .grantor = BOOTSTRAP_ROLE};
    struct input_name name;
    char *at = arena_strndup(cx->arena, text.data, text.size);
    TRY(take_grantee(cx, &at, &name));
    at++;
    TRY(take_rights(cx, &at, &item.rights));
    TRY(name.text[0] == '\0' ? STATUS_OK : require_role(cx, name, &item.grantee));
    if (*at == '/') {
        at++;
        name = take_name(cx->arena, &at);
        TRY(name.text[0] == '\0' ? refuse_input(cx, "a name must follow the \"/\" sign")
                                 : require_role(cx, name, &item.grantor));
    } else {
        warn_of_default_grantor(cx);
    }
    if (*skip_blanks(at) != '\0') {
        return refuse_input(cx, "extra garbage at the end of the ACL specification");
    }
    TRY(waiter_progress(ITEM_STEPS, cx->diag));
    return write_item(cx, item, write_number, value_out);
}

/* ---- stored items ---- */

/* A row of an older snapshot may name a role that has been renamed or dropped since. Such an
 * item keeps its text. */
static enum status
rewrite_item(struct sql_context *cx, struct slice text,
             enum status (*write_role)(struct sql_context *, uint32_t, struct buf *),
             struct slice *text_out)
{
    struct acl_item item;
    const char *lacking = NULL;
    TRY(parse_item(cx, text, &item, &lacking));
    *text_out = text;
    return lacking == NULL ? write_item(cx, item, write_role, text_out) : STATUS_OK;
}

enum status
acl_item_from_stored(struct sql_context *cx, struct slice text, struct slice *value_out)
{
    return rewrite_item(cx, text, write_number, value_out);
}

enum status
acl_item_to_text(struct sql_context *cx, struct slice value, struct slice *text_out)
{
    return rewrite_item(cx, value, write_name, text_out);
}

enum status
acl_item_open(struct sql_context *cx, struct slice value, struct acl_item *item_out)
{
    const char *lacking = NULL;
    return parse_item(cx, value, item_out, &lacking);
}

enum status
acl_write_shown(struct sql_context *cx, const struct acl *acl, struct slice *array_out)
{
    struct array_builder items;
    enum status status = STATUS_OK;
    array_begin(&items, TYPE_TEXT);
    for (unsigned i = 0; status == STATUS_OK && i < acl->count; i++) {
        struct value item = {0};
        status = acl_write_item(cx, acl->items[i], &item.bytes);
        array_add(&items, &item);
    }
    *array_out = array_finish(&items, cx->arena);
    return status;
}

enum status
acl_write(struct sql_context *cx, const struct acl *acl, struct slice *array_out)
{
    struct sql_context copy;
    return acl_write_shown(with_stored_names(cx, &copy), acl, array_out);
}
