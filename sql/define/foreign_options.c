/* foreign_options.c: OPTIONS (..) of foreign objects and their columns; see foreign.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/access/access.h"
#include "sql/copy/copy.h"
#include "sql/define/foreign.h"
#include "sql/extensions/extension.h"
#include "sql/settings/options.h"
#include "sql/types/array.h"

/* The place of the option among items of the form "name=value"; `count`: it is not there. */
static unsigned
find_option(const struct slice *items, unsigned count, const char *name)
{
    size_t size = strlen(name);
    unsigned no = 0;
    while (no < count && (items[no].size <= size || items[no].data[size] != '=' ||
                          memcmp(items[no].data, name, size) != 0)) {
        no++;
    }
    return no;
}

/* `items` has room for one more. */
static enum status
apply_option(struct sql_context *cx, const struct ast_foreign_option *option,
             struct slice *items, unsigned *count_io)
{
    if (strchr(option->name, '=') != NULL) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "invalid option name \"%s\": must not contain \"=\"", option->name);
    }
    unsigned no = find_option(items, *count_io, option->name);
    if (option->action == AST_OPTION_ADD && no < *count_io) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                         "option \"%s\" provided more than once", option->name);
    }
    if (option->action != AST_OPTION_ADD && no == *count_io) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                         "option \"%s\" not found", option->name);
    }
    if (option->action == AST_OPTION_DROP) {
        memmove(items + no, items + no + 1, (--*count_io - no) * sizeof(*items));
    } else {
        items[no] =
            slice_from_text(arena_printf(cx->arena, "%s=%s", option->name, option->value));
        *count_io += option->action == AST_OPTION_ADD;
    }
    return STATUS_OK;
}

static enum status
check_as_copy(const struct wrapper_options *options, const char *left_out)
{
    struct ast_option_list list = {
        0, arena_array(options->cx->arena, struct ast_option, options->count + 1)};
    for (unsigned i = 0; i < options->count; i++) {
        if (strcmp(options->names[i], left_out) != 0) {
            list.items[list.count++] =
                (struct ast_option){.name = options->names[i], .value = options->values[i]};
        }
    }
    return copy_check_options(options->cx, &list);
}

static enum status
check_boolean(const struct wrapper_options *options, unsigned no)
{
    const struct ast_option option = {.name = options->names[no], .value = options->values[no]};
    bool unused;
    return option_bool(options->cx, &option, &unused);
}

static enum status
validate(struct sql_context *cx, const struct foreign_object *object, enum option_holder owner,
         const struct slice *items, unsigned count)
{
    const struct extension_wrapper *code;
    const char *wrapper;
    TRY(catalog_wrapper_of(cx, object, &wrapper, &code));
    if (code == NULL) {
        return STATUS_OK;
    }
    struct wrapper_options options = {.cx = cx,
                                      .owner = owner,
                                      .count = count,
                                      .names = arena_array(cx->arena, const char *, count + 1),
                                      .values = arena_array(cx->arena, const char *, count + 1),
                                      .check_as_copy = check_as_copy,
                                      .check_boolean = check_boolean};
    for (unsigned i = 0; i < count; i++) {
        const struct foreign_option option = foreign_option_of(cx->arena, items[i]);
        options.names[i] = option.name;
        options.values[i] = option.value;
    }
    TRY(access_is_member(cx, sql_role(cx), MEMBERSHIP_INHERITED, ROLE_READ_SERVER_FILES_OID,
                         &options.may_name_files));
    return code->validate(&options);
}

enum status
foreign__apply_options(struct sql_context *cx, struct foreign_object *object,
                       const struct ast_foreign_options *changes, struct value *of_column_io)
{
    struct value *options = of_column_io != NULL ? of_column_io : &object->options;
    struct array old =
        options->is_null ? (struct array){0} : array_open(TYPE_TEXT_ARRAY, options->bytes);
    struct slice *items = arena_array(cx->arena, struct slice, old.count + changes->count + 1);
    unsigned count = 0;
    for (struct value one; array_next(&old, &one);) {
        items[count++] = one.bytes;
    }
    for (unsigned i = 0; i < changes->count; i++) {
        TRY(apply_option(cx, &changes->items[i], items, &count));
    }
    TRY(validate(cx, object,
                 of_column_io != NULL           ? OF_FOREIGN_COLUMN
                 : object->kind == ACL_RELATION ? OF_FOREIGN_TABLE
                                                : OF_WRAPPER_OR_SERVER,
                 items, count));
    struct array_builder builder;
    array_begin(&builder, TYPE_TEXT);
    for (unsigned i = 0; i < count; i++) {
        array_add(&builder, &(struct value){.bytes = items[i]});
    }
    *options =
        (struct value){.bytes = array_finish(&builder, cx->arena), .is_null = count == 0};
    return STATUS_OK;
}
