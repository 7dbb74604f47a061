/* alter_options.c: ALTER .. SET (..), RESET (..), SET STATISTICS and SET STORAGE.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/bind/stored.h"
#include "sql/catalog/objects/toast.h"
#include "sql/catalog/partition/partition.h"
#include "sql/define/define.h"
#include "sql/define/table/table.h"
#include "sql/define/view.h"
#include "sql/session/notice.h"
#include "sql/session/session.h"
#include "sql/settings/options.h"

#include <strings.h>

#define STATISTICS_TARGET_MAX 10000

static bool
has_option(const struct ast_option_list *list, const char *name)
{
    for (unsigned i = 0; i < list->count; i++) {
        if (strcmp(list->items[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

/* The options that the command does not name stay; those that it sets come behind them. */
static enum status
merge_options(struct sql_context *cx, char **old, unsigned old_count,
              const struct ast_alter_command *command, struct ast_option_list *all_out)
{
    const struct ast_option_list *named = &command->options;
    struct ast_option_list all = {
        .items = arena_array(cx->arena, struct ast_option, old_count + named->count)};
    for (unsigned i = 0; i < old_count; i++) {
        const char *name = strsep(&old[i], "=");
        if (!has_option(named, name)) {
            all.items[all.count++] = (struct ast_option){.name = name, .value = old[i]};
        }
    }
    for (unsigned i = 0; i < named->count; i++) {
        if (command->kind == AST_ALTER_SET_OPTIONS ||
            command->kind == AST_ALTER_SET_COLUMN_OPTIONS) {
            all.items[all.count++] = named->items[i];
        } else if (named->items[i].value != NULL) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                             "RESET must not include values for parameters");
        }
    }
    *all_out = all;
    return STATUS_OK;
}

enum status
ddl__alter_column_options(struct sql_session *session, struct object_id relation,
                          const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    struct ast_option_list all;
    char **old;
    unsigned no, old_count;
    const char *text;
    TRY(ddl_find_column(session, relation, command->name, &table, &no));
    TRY(catalog_column_options(cx, relation, no + 1, &old, &old_count));
    TRY(merge_options(cx, old, old_count, command, &all));
    TRY(storage_options(cx, &all, OPTIONS_OF_COLUMN, &text));
    return catalog_set_column_options(cx, relation, no + 1, text);
}

enum status
ddl__keep_toast_options(struct sql_context *cx, struct object_id table,
                        const struct ast_option_list *options)
{
    const char *text = toast_options(cx->arena, options);
    return text == NULL ? STATUS_OK : catalog_set_toast_options(cx, table, text);
}

static enum status
alter_toast_options(struct sql_context *cx, struct object_id table,
                    const struct ast_alter_command *command)
{
    struct object_id toast;
    struct ast_option_list all;
    char **old = NULL;
    unsigned old_count = 0;
    TRY(catalog_toast_of(cx, table, &toast));
    TRY(toast.v != 0 ? catalog_options(cx, toast, &old, &old_count) : STATUS_OK);
    for (unsigned i = 0; i < old_count; i++) {
        old[i] = arena_printf(cx->arena, TOAST_PREFIX "%s", old[i]);
    }
    TRY(merge_options(cx, old, old_count, command, &all));
    return catalog_set_toast_options(cx, table, toast_options(cx->arena, &all));
}

enum status
ddl__alter_options(struct sql_context *cx, struct object_id relation, enum relation_kind kind,
                   const struct ast_alter_command *command)
{
    struct ast_option_list all;
    char **old;
    unsigned old_count;
    const char *text;
    TRY(catalog_options(cx, relation, &old, &old_count));
    TRY(merge_options(cx, old, old_count, command, &all));
    if (kind == RELATION_VIEW) {
        const struct table_def *view;
        struct query *query;
        TRY(view_options(cx, &all, &text));
        TRY(catalog_table_by_id(cx, relation, &view));
        TRY(stored_bind_view(cx, view, &query));
        TRY(ddl__check_view_options(cx, query, text));
    } else {
        const struct table_def *table;
        const struct index_def *index;
        TRY(catalog_index_by_id(cx, relation.v, &table, &index));
        TRY(index == NULL ? storage_options(cx, &all, OPTIONS_OF_TABLE, &text)
                          : index_options(cx, &all, index_method_of(index), &text));
    }
    TRY(catalog_set_options(cx, relation, text));
    return kind == RELATION_TABLE || kind == RELATION_MATERIALIZED
               ? alter_toast_options(cx, relation, command)
               : STATUS_OK;
}

/* *no_out counts from 0. */
static enum status
find_index_expression(struct sql_context *cx, const struct index_def *index,
                      const struct ast_alter_command *command, unsigned *no_out)
{
    const unsigned key_count = index->storage.column_count;
    for (unsigned no = 0; no < key_count + index->include_count; no++) {
        const char *name;
        TRY(catalog_index_column_name(cx, index->id, no, &name));
        if (command->name != NULL ? strcmp(name, command->name) != 0
                                  : no + 1 != command->column_no) {
            continue;
        }
        *no_out = no;
        if (no < key_count && index_key_has_text(index, no)) {
            return STATUS_OK;
        }
        diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "cannot alter statistics on %s column \"%s\" of index \"%s\"",
                  no < key_count ? "non-expression" : "included", name, index->name);
        if (no < key_count) {
            diag_hint(cx->diag, "Alter statistics on table column instead.");
        }
        return STATUS_INVALID;
    }
    return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_COLUMN,
                     "column %s of relation \"%s\" does not exist",
                     command->name != NULL
                         ? arena_printf(cx->arena, "\"%s\"", command->name)
                         : arena_printf(cx->arena, "number %u", command->column_no),
                     index->name);
}

/* The indexes of partitions that are attached to `index` get the target, too. */
static enum status
set_key_target(struct sql_context *cx, const struct table_def *table,
               const struct index_def *index, unsigned no, int32_t target)
{
    TRY(catalog_set_statistics_target(cx, index->id, no + 1, target));
    for (unsigned i = 0; table->partitioning != NULL && i < table->partitioning->count; i++) {
        const struct table_def *below;
        TRY(catalog_table_by_id(cx, table->partitioning->partitions[i].table, &below));
        for (unsigned k = 0; k < below->index_count; k++) {
            TRY(below->indexes[k].parent.v == index->id.v
                    ? set_key_target(cx, below, &below->indexes[k], no, target)
                    : STATUS_OK);
        }
    }
    return STATUS_OK;
}

enum status
ddl__set_statistics(struct sql_session *session, struct object_id relation,
                    const struct ast_alter_command *command, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    const struct index_def *index;
    unsigned no = 0;
    TRY(catalog_index_by_id(cx, relation.v, &table, &index));
    if (command->number < -1) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "statistics target %d is too low", command->number);
    }
    if (command->number > STATISTICS_TARGET_MAX) {
        session_notice(session, sink, "WARNING", SQLSTATE_INVALID_PARAMETER_VALUE,
                       "lowering statistics target to %d", STATISTICS_TARGET_MAX);
    }
    const int32_t target = MIN(command->number, STATISTICS_TARGET_MAX);
    if (index != NULL) {
        TRY(find_index_expression(cx, index, command, &no));
        return set_key_target(cx, table, index, no, target);
    }
    TRY(ddl_find_column(session, relation, command->name, &table, &no));
    return catalog_set_statistics_target(cx, relation, no + 1, target);
}

enum status
ddl__set_storage(struct sql_session *session, struct object_id relation,
                 const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    static const struct {
        const char *name;
        char code;
    } modes[] = {{"plain", 'p'}, {"external", 'e'}, {"extended", 'x'}, {"main", 'm'}};
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    unsigned no, i = 0;
    while (i < ARRAY_SIZE(modes) && strcasecmp(modes[i].name, command->word) != 0) {
        i++;
    }
    if (i == ARRAY_SIZE(modes)) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "invalid storage type \"%s\"", command->word);
    }
    TRY(ddl_find_column(session, relation, command->name, &table, &no));
    const struct type *type = table->columns[no].type;
    if (modes[i].code != 'p' && type->storage == 'p') {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "column data type %s can only have storage PLAIN", type->sql_name);
    }
    return catalog_set_storage(cx, relation, no + 1, modes[i].code);
}

/* Long values are always compressed with lz4, so that is the default, too. */
enum status
ddl__compress_column(struct sql_session *session, struct object_id relation, const char *column,
                     const char *method)
{
    if (method == NULL) {
        return STATUS_OK;
    }
    struct sql_context *cx = session_context(session);
    const struct table_def *table;
    unsigned no;
    TRY(ddl_find_column(session, relation, column, &table, &no));
    if (strcmp(method, "default") == 0) {
        return catalog_set_compression(cx, relation, no + 1, 0);
    }
    const struct type *type = table->columns[no].type;
    if (type->storage == 'p') {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "column data type %s does not support compression", type->sql_name);
    }
    if (strcmp(method, "pglz") == 0) {
        diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                  "compression method pglz is not supported");
        diag_hint(cx->diag, "Use lz4 or default.");
        return STATUS_UNSUPPORTED;
    }
    return strcmp(method, "lz4") == 0
               ? catalog_set_compression(cx, relation, no + 1, 'l')
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                           "invalid compression method \"%s\"", method);
}

enum status
ddl__set_compression(struct sql_session *session, struct object_id relation,
                     const struct ast_alter_command *command, struct sql_sink *sink)
{
    UNUSED(sink);
    return ddl__compress_column(session, relation, command->name, command->word);
}
