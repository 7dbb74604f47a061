/* catalog_func.c: what psql and drivers ask about definitions. Those that need the catalog
 * reach it through func_catalog.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/builtin_proc.h"
#include "sql/func/descriptions.h"
#include "sql/func/func_catalog.h"
#include "sql/func/implement.h"
#include "sql/func/system/label_numbers.h"
#include "sql/func/text/byte_calls.h"
#include "sql/func/value_text.h"
#include "sql/types/array.h"
#include "sql/types/encoding.h"
#include "sql/types/name_list.h"

static const struct func_catalog_hooks *
hooks_of(struct func_call *call)
{
    static const struct func_catalog_hooks none = {0};
    ASSERT(call->cx != NULL);
    return call->cx->catalog_hooks != NULL ? call->cx->catalog_hooks : &none;
}

/* Takes a text that a hook made into the batch; NULL when there was nothing. */
static void
take_text(struct func_call *call, struct buf *text, bool found, struct value *out)
{
    out->is_null = !found;
    if (found) {
        out->bytes = arena_copy(call->arena, buf_slice(text));
    }
    buf_deinit(text);
}

/* A definition is parsed and bound to be shown, which takes far more memory than its text. */
struct showing {
    struct sql_context cx;
    struct arena arena;
    struct buf text;
    bool found;
};

static void
showing_begin(struct showing *s, const struct func_call *call)
{
    *s = (struct showing){.cx = *call->cx, .text = BUF_EMPTY};
    arena_init(&s->arena);
    s->arena.budget_bytes = call->cx->arena->budget_bytes;
    s->cx.arena = &s->arena;
}

/* Returns `status`, which is that of the hook. */
static enum status
showing_end(struct showing *s, struct func_call *call, enum status status, struct value *out)
{
    take_text(call, &s->text, s->found, out);
    arena_deinit(&s->arena);
    return status;
}

DEFINE_ROWS(format_type, 2)
{
    out->is_null = v[0].is_null;
    if (!out->is_null) {
        struct buf text = BUF_EMPTY;
        int32_t typmod = v[1].is_null ? -1 : v[1].i32;
        if (v[1].is_null && (v[0].u32 == TYPE_BPCHAR->oid || v[0].u32 == TYPE_BIT->oid)) {
            /* NULL: the standard's name, no modifier */
            buf_append_text(&text, type_by_oid(v[0].u32)->sql_name);
        } else {
            const struct type *type = type_by_oid(v[0].u32);
            if (type == NULL && hooks_of(call)->type_by_oid != NULL) {
                TRY(hooks_of(call)->type_by_oid(call->cx, v[0].u32, &type));
            }
            if (type == NULL && v[0].u32 != 0) {
                bool found;
                TRY(listed_type_show(call->cx, v[0].u32, &text, &found));
                buf_append_text(&text, found ? "" : "???");
            } else {
                TRY(type_show(call->cx, type, typmod, &text));
            }
        }
        take_text(call, &text, true, out);
    }
    return STATUS_OK;
}

DEFINE_ROWS(oidvector_types, 1)
{
    struct array oids = array_open(TYPE_OIDVECTOR, v[0].bytes);
    struct value args[] = {{0}, {.is_null = true}}, name;
    struct buf list = BUF_EMPTY;
    enum status status = STATUS_OK;
    while (array_next(&oids, &args[0]) &&
           (status = format_type_row(call, args, &name)) == STATUS_OK) {
        buf_append_text(&list, list.size > 0 ? ", " : "");
        buf_append(&list, name.bytes.data, name.bytes.size);
    }
    take_text(call, &list, true, out);
    return status;
}

/* A text that is no value any more, such as a label that was renamed, stays as it is. */
static enum status
show_stored_text(struct func_call *call, const struct type *type, const struct type *read_as,
                 struct value *text_io)
{
    struct value value;
    struct diag ignored;
    struct buf shown = BUF_EMPTY;
    diag_clear(&ignored);
    if (text_io->is_null ||
        value_from_text(read_as, -1, arena_copy(call->arena, text_io->bytes), call->arena,
                        &value, &ignored) != STATUS_OK) {
        return STATUS_OK;
    }
    const enum status status = value_show(call->cx, type, &value, &shown);
    take_text(call, &shown, true, text_io);
    return status;
}

/* For pg_stats. ANALYZE stores texts that no setting changes. Behind a NULL, they have numbers
 * in place of labels and roles (sql/catalog/objects/statistics.c). */
DEFINE_ROWS(show_statistics, 2)
{
    const struct type *type = type_by_oid(v[1].u32);
    if (type == NULL && hooks_of(call)->type_by_oid != NULL) {
        TRY(hooks_of(call)->type_by_oid(call->cx, v[1].u32, &type));
    }
    const struct type *named = type == NULL ? NULL : type_named(type_without_domain(type));
    out->bytes = v[0].bytes;
    struct array stored = array_open(TYPE_TEXT_ARRAY, v[0].bytes), rest = stored;
    struct value first;
    const bool is_numbered = array_next(&rest, &first) && first.is_null;
    if (named == NULL || (named == TYPE_ACLITEM && !is_numbered) || named->category == 'P' ||
        named == TYPE_UNKNOWN) {
        return STATUS_OK;
    }
    const struct type *read_as = is_numbered ? type_with_numbers(type, call->arena) : type;
    stored = is_numbered ? rest : stored;
    struct array_builder shown;
    enum status status = STATUS_OK;
    array_begin(&shown, TYPE_TEXT);
    for (struct value text; status == STATUS_OK && array_next(&stored, &text);) {
        status = show_stored_text(call, type, read_as, &text);
        array_add(&shown, &text);
    }
    out->bytes = array_finish(&shown, call->arena);
    return status;
}

DEFINE_ROWS(get_userbyid, 1)
{
    struct buf text = BUF_EMPTY;
    bool found = false;
    const struct func_catalog_hooks *hooks = hooks_of(call);
    if (hooks->role_name != NULL) {
        TRY(hooks->role_name(call->cx, v[0].u32, &text, &found));
    }
    if (!found) {
        buf_clear(&text);
        buf_printf(&text, "unknown (OID=%u)", v[0].u32);
    }
    take_text(call, &text, true, out);
    return STATUS_OK;
}
DEFINE_ROWS(table_is_visible, 1)
{
    const struct func_catalog_hooks *hooks = hooks_of(call);
    bool visible = false, found = false;
    if (hooks->relation_is_visible == NULL) {
        return func__unsupported(call, "pg_table_is_visible()");
    }
    TRY(hooks->relation_is_visible(call->cx, v[0].u32, &visible, &found));
    out->is_null = !found;
    out->b = visible;
    return STATUS_OK;
}
DEFINE_ROWS(collation_is_visible, 1)
{
    const struct func_catalog_hooks *hooks = hooks_of(call);
    return hooks->collation_is_visible == NULL
               ? func__unsupported(call, "pg_collation_is_visible()")
               : hooks->collation_is_visible(call->cx, v[0].u32, out);
}
DEFINE_ROWS(opclass_is_visible, 1)
{
    const struct func_catalog_hooks *hooks = hooks_of(call);
    return hooks->class_is_visible == NULL
               ? func__unsupported(call, "pg_opclass_is_visible()")
               : hooks->class_is_visible(call->cx, v[0].u32, false, out);
}
DEFINE_ROWS(opfamily_is_visible, 1)
{
    const struct func_catalog_hooks *hooks = hooks_of(call);
    return hooks->class_is_visible == NULL
               ? func__unsupported(call, "pg_opfamily_is_visible()")
               : hooks->class_is_visible(call->cx, v[0].u32, true, out);
}
/* Would its name alone find it? */
DEFINE_ROWS(type_is_visible, 1)
{
    const struct func_catalog_hooks *hooks = hooks_of(call);
    const struct type *type = type_by_oid(v[0].u32), *found = type;
    if (type == NULL && hooks->is_system_relation != NULL &&
        hooks->is_system_relation(call->cx, v[0].u32)) {
        return table_is_visible_row(call, v, out);
    }
    if (type == NULL && hooks->type_by_oid != NULL && hooks->type_by_name != NULL) {
        TRY(hooks->type_by_oid(call->cx, v[0].u32, &type));
        if (type != NULL) {
            struct slice name = slice_from_text(type->sql_name);
            TRY(hooks->type_by_name(call->cx, name, &found));
        }
    }
    out->is_null = type == NULL && signature_type_by_oid(v[0].u32) == NULL;
    out->b = found == type;
    return STATUS_OK;
}
/* For the kinds of objects that only pg_catalog has. */
DEFINE_ROWS(always_true, 1)
{
    UNUSED(call);
    UNUSED(v);
    out->b = 1;
    return STATUS_OK;
}
static enum status
expression_text(struct func_call *call, const struct value *v, bool pretty, struct value *out)
{
    const struct func_catalog_hooks *hooks = hooks_of(call);
    if (hooks->expression_text == NULL) {
        return func__unsupported(call, "pg_get_expr()");
    }
    struct showing s;
    showing_begin(&s, call);
    const enum status status =
        hooks->expression_text(&s.cx, v[0].bytes, v[1].u32, pretty, &s.text, &s.found);
    return showing_end(&s, call, status, out);
}
DEFINE_ROWS(get_expr, 2)
{
    return expression_text(call, v, false, out);
}
DEFINE_ROWS(get_expr_pretty, 3)
{
    return expression_text(call, v, v[2].b != 0, out);
}

static enum status
index_definition(struct func_call *call, uint32_t oid, int column, bool pretty,
                 struct value *out)
{
    const struct func_catalog_hooks *hooks = hooks_of(call);
    if (hooks->index_definition == NULL) {
        return func__unsupported(call, "pg_get_indexdef()");
    }
    struct showing s;
    showing_begin(&s, call);
    const enum status status =
        hooks->index_definition(&s.cx, oid, column, pretty, &s.text, &s.found);
    return showing_end(&s, call, status, out);
}
DEFINE_ROWS(get_indexdef, 1)
{
    return index_definition(call, v[0].u32, 0, false, out);
}
DEFINE_ROWS(get_indexdef_column, 3)
{
    return index_definition(call, v[0].u32, v[1].i32, v[2].b != 0, out);
}

typedef enum status (*definition_hook)(struct sql_context *cx, uint32_t oid, struct buf *out,
                                       bool *found_out);
static enum status
definition(struct func_call *call, definition_hook hook, const char *what, uint32_t oid,
           struct value *out)
{
    struct buf text = BUF_EMPTY;
    bool found = false;
    if (hook == NULL) {
        return func__unsupported(call, what);
    }
    TRY(hook(call->cx, oid, &text, &found));
    take_text(call, &text, found, out);
    return STATUS_OK;
}
static enum status
constraint_definition(struct func_call *call, uint32_t oid, bool pretty, struct value *out)
{
    const struct func_catalog_hooks *hooks = hooks_of(call);
    if (hooks->constraint_definition == NULL) {
        return func__unsupported(call, "pg_get_constraintdef()");
    }
    struct showing s;
    showing_begin(&s, call);
    const enum status status =
        hooks->constraint_definition(&s.cx, oid, pretty, &s.text, &s.found);
    return showing_end(&s, call, status, out);
}
DEFINE_ROWS(get_constraintdef, 1)
{
    return constraint_definition(call, v[0].u32, false, out);
}
DEFINE_ROWS(get_constraintdef_pretty, 2)
{
    return constraint_definition(call, v[0].u32, v[1].b != 0, out);
}
static enum status
view_definition(struct func_call *call, uint32_t oid, bool pretty, struct value *out)
{
    const struct func_catalog_hooks *hooks = hooks_of(call);
    if (hooks->view_definition == NULL) {
        return func__unsupported(call, "pg_get_viewdef()");
    }
    struct showing s;
    showing_begin(&s, call);
    const enum status status = hooks->view_definition(&s.cx, oid, pretty, &s.text, &s.found);
    return showing_end(&s, call, status, out);
}
DEFINE_ROWS(get_viewdef, 1)
{
    return view_definition(call, v[0].u32, false, out);
}
DEFINE_ROWS(get_viewdef_pretty, 2)
{
    return view_definition(call, v[0].u32, v[1].b != 0, out);
}
static enum status
view_definition_by_name(struct func_call *call, struct slice name, bool pretty,
                        struct value *out)
{
    uint32_t oid = 0;
    const struct func_catalog_hooks *hooks = hooks_of(call);
    if (hooks->relation_by_name == NULL) {
        return func__unsupported(call, "pg_get_viewdef()");
    }
    TRY(hooks->relation_by_name(call->cx, name, false, &oid));
    return view_definition(call, oid, pretty, out);
}
DEFINE_ROWS(get_viewdef_by_name, 1)
{
    return view_definition_by_name(call, v[0].bytes, false, out);
}
DEFINE_ROWS(get_viewdef_by_name_pretty, 2)
{
    return view_definition_by_name(call, v[0].bytes, v[1].b != 0, out);
}
/* The last argument is where lines are wrapped; 0, the usual: after each column. */
DEFINE_ROWS(get_viewdef_wrapped, 2)
{
    return view_definition(call, v[0].u32, true, out);
}
DEFINE_ROWS(column_is_updatable, 3)
{
    const struct func_catalog_hooks *hooks = hooks_of(call);
    unsigned changes = 0;
    if (hooks->possible_changes == NULL) {
        return func__unsupported(call, "pg_column_is_updatable()");
    }
    TRY(hooks->possible_changes(call->cx, v[0].u32, (unsigned)v[1].i16, v[2].b != 0, &changes));
    out->b = (changes & CAN_UPDATE) != 0 && (changes & CAN_DELETE) != 0 && v[1].i16 > 0;
    return STATUS_OK;
}
DEFINE_ROWS(relation_is_updatable, 2)
{
    const struct func_catalog_hooks *hooks = hooks_of(call);
    unsigned changes = 0;
    if (hooks->possible_changes == NULL) {
        return func__unsupported(call, "pg_relation_is_updatable()");
    }
    TRY(hooks->possible_changes(call->cx, v[0].u32, 0, v[1].b != 0, &changes));
    out->i32 = (int32_t)changes;
    return STATUS_OK;
}
DEFINE_ROWS(tablespace_location, 1)
{
    definition_hook hook = hooks_of(call)->tablespace_location;
    if (hook == NULL) {
        out->bytes = func__text(call, "");
        return STATUS_OK;
    }
    return definition(call, hook, "pg_tablespace_location()", v[0].u32, out);
}
static enum status
tablespace_size(struct func_call *call, const char *name, uint32_t oid, struct value *out)
{
    bool found = false;
    if (hooks_of(call)->tablespace_size == NULL) {
        return func__unsupported(call, "the size of a tablespace");
    }
    TRY(hooks_of(call)->tablespace_size(call->cx, name, oid, &out->i64, &found));
    out->is_null = !found;
    return STATUS_OK;
}
DEFINE_ROWS(tablespace_size_by_oid, 1)
{
    return tablespace_size(call, NULL, v[0].u32, out);
}
DEFINE_ROWS(tablespace_size_by_name, 1)
{
    return tablespace_size(
        call, arena_strndup(call->cx->arena, v[0].bytes.data, v[0].bytes.size), 0, out);
}
DEFINE_ROWS(get_serial_sequence, 2)
{
    struct buf text = BUF_EMPTY;
    bool found = false;
    const struct func_catalog_hooks *hooks = hooks_of(call);
    if (hooks->serial_sequence == NULL) {
        return func__unsupported(call, "pg_get_serial_sequence()");
    }
    TRY(hooks->serial_sequence(call->cx, v[0].bytes, v[1].bytes, &text, &found));
    take_text(call, &text, found, out);
    return STATUS_OK;
}
DEFINE_ROWS(to_regclass, 1)
{
    const struct func_catalog_hooks *hooks = hooks_of(call);
    if (hooks->relation_by_name == NULL) {
        return func__unsupported(call, "to_regclass()");
    }
    TRY(hooks->relation_by_name(call->cx, v[0].bytes, true, &out->u32));
    out->is_null = out->u32 == 0;
    return STATUS_OK;
}
DEFINE_ROWS(to_regtype, 1)
{
    const char *name = arena_strndup(call->arena, v[0].bytes.data, v[0].bytes.size);
    const struct type *info = type_by_name(name);
    if (info == NULL && hooks_of(call)->type_by_name != NULL) {
        TRY(hooks_of(call)->type_by_name(call->cx, v[0].bytes, &info));
    }
    out->u32 = type_oid(info);
    TRY(info != NULL ? STATUS_OK : listed_type_find(call->cx, v[0].bytes, &out->u32));
    out->is_null = out->u32 == 0;
    return STATUS_OK;
}
/* to_regrole() and its like: a cast that takes names only, and gives NULL where the name means
 * no object or several. */
DEFINE_ROWS(to_named_oid, 1)
{
    static const char *const unknown[] = {
        SQLSTATE_UNDEFINED_OBJECT, SQLSTATE_UNDEFINED_FUNCTION, SQLSTATE_AMBIGUOUS_FUNCTION,
        SQLSTATE_INVALID_SCHEMA_NAME, SQLSTATE_FEATURE_NOT_SUPPORTED};
    const char *name = arena_strndup(call->arena, v[0].bytes.data, v[0].bytes.size);
    if (name[0] != 0 && name[strspn(name, "0123456789-")] == 0) {
        out->is_null = true;
        return STATUS_OK;
    }
    const struct value_source source = {call->result_type, -1, v[0].bytes};
    enum status status = value_read(call->cx, &source, call->arena, out, call->diag);
    for (size_t i = 0; status != STATUS_OK && i < ARRAY_SIZE(unknown); i++) {
        if (strcmp(call->diag->sqlstate, unknown[i]) == 0) {
            diag_clear(call->diag);
            *out = (struct value){.is_null = true};
            return STATUS_OK;
        }
    }
    return status;
}
/* What COMMENT ON said of an object, else what initdb says. */
static enum status
describe(struct func_call *call, uint32_t object, struct slice class_name, bool shared,
         struct value *out)
{
    static const struct {
        const char *name;
        uint32_t id;
    } classes[] = {{"pg_database", 1262},
                   {"pg_namespace", 2615},
                   {"pg_proc", 1255},
                   {"pg_class", 1259},
                   {"pg_type", 1247},
                   {"pg_constraint", 2606},
                   {"pg_authid", 1260},
                   {"pg_policy", 3256},
                   {"pg_trigger", 2620},
                   {"pg_operator", 2617},
                   {"pg_extension", 3079},
                   {"pg_event_trigger", 3466},
                   {"pg_tablespace", 1213},
                   {"pg_foreign_server", 1417},
                   {"pg_foreign_data_wrapper", 2328},
                   {"pg_cast", 2605},
                   {"pg_largeobject", 2613},
                   {"pg_language", 2612},
                   {"pg_collation", 3456},
                   {"pg_am", 2601},
                   {"pg_opclass", 2616},
                   {"pg_opfamily", 2753},
                   {"pg_rewrite", 2618}};
    uint32_t class_id = 0;
    for (unsigned i = 0; i < ARRAY_SIZE(classes); i++) {
        if (slice_equal(class_name, slice_from_text(classes[i].name))) {
            class_id = classes[i].id;
        }
    }
    out->is_null = true;
    const struct func_catalog_hooks *hooks = hooks_of(call);
    if (class_id != 0 && hooks->comment != NULL) {
        struct buf text = BUF_EMPTY;
        bool found = false;
        TRY(hooks->comment(call->cx, object, class_id, 0, &text, &found));
        take_text(call, &text, text.size > 0, out);
        if (found) {
            return STATUS_OK;
        }
    }
    unsigned count;
    const struct object_description *all = object_descriptions(&count);
    for (unsigned i = 0; i < count; i++) {
        if (all[i].object == object && all[i].class_id == class_id && all[i].shared == shared) {
            *out = (struct value){.bytes = func__text(call, all[i].text)};
        }
    }
    return STATUS_OK;
}
DEFINE_ROWS(obj_description, 2)
{
    return describe(call, v[0].u32, v[1].bytes, false, out);
}
DEFINE_ROWS(shobj_description, 2)
{
    return describe(call, v[0].u32, v[1].bytes, true, out);
}
static enum status
comment_text(struct func_call *call, uint32_t object, uint32_t class_id, int attribute_no,
             struct value *out)
{
    struct buf text = BUF_EMPTY;
    bool found = false;
    const struct func_catalog_hooks *hooks = hooks_of(call);
    if (hooks->comment != NULL && attribute_no >= 0) {
        TRY(hooks->comment(call->cx, object, class_id, (unsigned)attribute_no, &text, &found));
    }
    take_text(call, &text, text.size > 0, out);
    return STATUS_OK;
}
DEFINE_ROWS(col_description, 2)
{
    return comment_text(call, v[0].u32, 1259, v[1].i32 == 0 ? -1 : v[1].i32, out);
}
DEFINE_ROWS(obj_description_any, 1)
{
    return comment_text(call, v[0].u32, 0, 0, out);
}
DEFINE_ROWS(get_partkeydef, 1)
{
    return definition(call, hooks_of(call)->partition_key, "pg_get_partkeydef()", v[0].u32,
                      out);
}
DEFINE_ROWS(get_partition_constraintdef, 1)
{
    return definition(call, hooks_of(call)->partition_constraint,
                      "pg_get_partition_constraintdef()", v[0].u32, out);
}
static enum status
trigger_definition(struct func_call *call, uint32_t oid, bool pretty, struct value *out)
{
    struct buf text = BUF_EMPTY;
    bool found = false;
    if (hooks_of(call)->trigger_definition == NULL) {
        return func__unsupported(call, "pg_get_triggerdef()");
    }
    enum status status =
        hooks_of(call)->trigger_definition(call->cx, oid, pretty, &text, &found);
    take_text(call, &text, found, out);
    return status;
}
DEFINE_ROWS(get_triggerdef, 1)
{
    return trigger_definition(call, v[0].u32, false, out);
}
DEFINE_ROWS(get_triggerdef_pretty, 2)
{
    return trigger_definition(call, v[0].u32, v[1].b != 0, out);
}
DEFINE_ROWS(trigger_depth, 0)
{
    UNUSED(v);
    out->i32 = (int32_t)call->cx->trigger_depth;
    return STATUS_OK;
}
/* As a trigger it is sql/exec/builtin_trigger.c. */
DEFINE_ROWS(suppress_redundant_updates, 0)
{
    UNUSED(v);
    UNUSED(out);
    return diag_fail(call->cx->diag, STATUS_INVALID, SQLSTATE_TRIGGER_PROTOCOL_VIOLATED,
                     "suppress_redundant_updates_trigger: must be called as trigger");
}
/* There are no rules and extended statistics, so none has such a text. */
DEFINE_ROWS(no_description_one, 1)
{
    UNUSED(call);
    UNUSED(v);
    out->is_null = true;
    return STATUS_OK;
}
static enum status
rule_definition(struct func_call *call, uint32_t oid, bool pretty, struct value *out)
{
    struct buf text = BUF_EMPTY;
    bool found = false;
    if (hooks_of(call)->rule_definition == NULL) {
        return func__unsupported(call, "pg_get_ruledef()");
    }
    enum status status = hooks_of(call)->rule_definition(call->cx, oid, pretty, &text, &found);
    take_text(call, &text, found, out);
    return status;
}
DEFINE_ROWS(get_ruledef, 1)
{
    return rule_definition(call, v[0].u32, false, out);
}
DEFINE_ROWS(get_ruledef_pretty, 2)
{
    return rule_definition(call, v[0].u32, v[1].b != 0, out);
}
/* typname[0]: a name is an array of bytes from 0, filled up with zeros. */
DEFINE_ROWS(name_subscript, 2)
{
    UNUSED(call);
    out->is_null = v[1].u32 >= NAME_TEXT_MAX;
    out->b = v[1].u32 < v[0].bytes.size ? v[0].bytes.data[v[1].u32] : 0;
    return STATUS_OK;
}
/* No publications: logical replication is not supported. */
DEFINE_ROWS(relation_is_publishable, 1)
{
    UNUSED(call);
    UNUSED(v);
    out->b = 0;
    return STATUS_OK;
}
enum status
database_encoding(FUNC_PARAMETERS)
{
    UNUSED(args);
    for (unsigned i = 0; i < count; i++) {
        ((struct slice *)result->data)[i] =
            func__text(call, encoding_of_database(func_encoding(call))->name);
    }
    return STATUS_OK;
}
enum status
my_temp_schema(FUNC_PARAMETERS)
{
    UNUSED(args);
    const struct func_catalog_hooks *hooks = hooks_of(call);
    uint32_t schema = hooks->temporary_schema == NULL ? 0 : hooks->temporary_schema(call->cx);
    for (unsigned i = 0; i < count; i++) {
        ((uint32_t *)result->data)[i] = schema;
    }
    return STATUS_OK;
}
/* Nobody sees another session's. */
DEFINE_ROWS(is_no_temp_schema, 1)
{
    UNUSED(call);
    UNUSED(v);
    out->b = 0;
    return STATUS_OK;
}

/* ---- sizes ---- */

static enum status
relation_size(struct func_call *call, uint32_t oid, enum size_part part, struct value *out)
{
    const struct func_catalog_hooks *hooks = hooks_of(call);
    bool found = false;
    if (hooks->relation_size == NULL) {
        return func__unsupported(call, "the size of a relation");
    }
    TRY(hooks->relation_size(call->cx, oid, part, &out->i64, &found));
    out->is_null = !found;
    return STATUS_OK;
}
DEFINE_ROWS(relation_size_main, 1)
{
    return relation_size(call, v[0].u32, SIZE_MAIN, out);
}
/* All pages of a relation count as its main fork, so PostgreSQL's other forks are empty. */
DEFINE_ROWS(relation_size_fork, 2)
{
    static const char *const empty_forks[] = {"fsm", "vm", "init"};
    TRY(relation_size(call, v[0].u32, SIZE_MAIN, out));
    if (out->is_null || slice_equal(v[1].bytes, slice_from_text("main"))) {
        return STATUS_OK;
    }
    for (size_t i = 0; i < ARRAY_SIZE(empty_forks); i++) {
        if (slice_equal(v[1].bytes, slice_from_text(empty_forks[i]))) {
            out->i64 = 0;
            return STATUS_OK;
        }
    }
    enum status status = func__invalid(call, "invalid fork name");
    diag_hint(call->diag, "Name one of the forks main, fsm, vm and init.");
    return status;
}
DEFINE_ROWS(relation_size_table, 1)
{
    return relation_size(call, v[0].u32, SIZE_TABLE, out);
}
DEFINE_ROWS(relation_size_indexes, 1)
{
    return relation_size(call, v[0].u32, SIZE_INDEXES, out);
}
DEFINE_ROWS(relation_size_total, 1)
{
    return relation_size(call, v[0].u32, SIZE_TOTAL, out);
}

static enum status
database_size(struct func_call *call, const char *name, uint32_t id, struct value *out)
{
    const struct func_catalog_hooks *hooks = hooks_of(call);
    bool found = false;
    if (hooks->database_size == NULL) {
        return func__unsupported(call, "the size of a database");
    }
    TRY(hooks->database_size(call->cx, name, id, &out->i64, &found));
    out->is_null = !found;
    return STATUS_OK;
}
DEFINE_ROWS(database_size_by_name, 1)
{
    return database_size(call, arena_strndup(call->cx->arena, v[0].bytes.data, v[0].bytes.size),
                         0, out);
}
DEFINE_ROWS(database_size_by_oid, 1)
{
    return database_size(call, NULL, v[0].u32, out);
}
