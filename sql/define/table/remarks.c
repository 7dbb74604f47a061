/* remarks.c: see remarks.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/define/table/remarks.h"

struct remark {
    struct remark *next;
    struct object_id table;
    const char *name;
    enum comment_class class_id;   /* a relation is an index */
    const char *comment, *options; /* NULL: none */
    const bool *marks;             /* of an index; else NULL */
};

/* place_out->object is 0 if the table has no such index or constraint. */
static enum status
find_place(struct sql_context *cx, struct object_id table_id, const struct remark *remark,
           struct comment_place *place_out)
{
    const struct table_def *table;
    *place_out = (struct comment_place){.class_id = remark->class_id};
    if (remark->class_id == COMMENT_ON_CONSTRAINT) {
        return catalog_constraint_id(cx, table_id, remark->name, &place_out->object);
    }
    TRY(catalog_table_by_id(cx, table_id, &table));
    for (unsigned i = 0; i < table->index_count; i++) {
        if (strcmp(table->indexes[i].name, remark->name) == 0) {
            place_out->object = table->indexes[i].id.v;
        }
    }
    return STATUS_OK;
}

static enum status
save(struct sql_context *cx, struct object_id table, struct remark remark, struct remark **list)
{
    struct comment_place place;
    struct buf text = BUF_EMPTY;
    char **options = NULL;
    unsigned count = 0;
    bool found = false;
    TRY(find_place(cx, table, &remark, &place));
    if (remark.class_id == COMMENT_ON_RELATION) {
        TRY(catalog_options(cx, (struct object_id){place.object}, &options, &count));
    }
    for (unsigned i = 0; i < count; i++) {
        remark.options = arena_printf(cx->arena, "%s%s%s", i == 0 ? "{" : remark.options,
                                      options[i], i + 1 < count ? "," : "}");
    }
    enum status status = catalog_comment(cx, &place, &text, &found);
    remark.comment = found ? arena_strndup(cx->arena, text.data, text.size) : NULL;
    buf_deinit(&text);
    if (found || remark.marks != NULL) {
        remark.table = table;
        remark.next = *list;
        *list = arena_new(cx->arena, struct remark);
        **list = remark;
    }
    return status;
}

enum status
remarks_save(struct sql_context *cx, struct object_id table, struct remark **list_out)
{
    const struct table_def *def;
    *list_out = NULL;
    TRY(catalog_table_by_id(cx, table, &def));
    for (unsigned i = 0; i < def->index_count + def->constraint_count; i++) {
        bool is_index = i < def->index_count;
        const char *name =
            is_index ? def->indexes[i].name : def->constraints[i - def->index_count].name;
        struct remark remark = {.name = arena_strdup(cx->arena, name),
                                .class_id = COMMENT_ON_CONSTRAINT};
        TRY(save(cx, table, remark, list_out));
        remark.class_id = COMMENT_ON_RELATION;
        remark.marks = is_index ? def->indexes[i].marks : NULL;
        TRY(is_index ? save(cx, table, remark, list_out) : STATUS_OK);
    }
    for (unsigned i = 0; i < def->reference_count; i++) {
        const struct remark remark = {.name = arena_strdup(cx->arena, def->references[i].name),
                                      .class_id = COMMENT_ON_CONSTRAINT};
        TRY(save(cx, def->references[i].table, remark, list_out));
    }
    return STATUS_OK;
}

enum status
remarks_restore(struct sql_context *cx, const struct remark *list)
{
    for (; list != NULL; list = list->next) {
        struct comment_place place;
        TRY(find_place(cx, list->table, list, &place));
        if (place.object == 0) {
            continue; /* a key of another table went while its lock was awaited */
        }
        TRY(catalog_set_comment(cx, &place, list->comment));
        for (enum index_mark mark = 0; list->marks != NULL && mark < MARK_COUNT; mark++) {
            if (list->marks[mark]) {
                TRY(catalog_mark_index(cx, (struct object_id){place.object}, mark, true));
            }
        }
        if (list->options != NULL) {
            TRY(catalog_set_options(cx, (struct object_id){place.object}, list->options));
        }
    }
    return STATUS_OK;
}
