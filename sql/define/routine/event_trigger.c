/* event_trigger.c: CREATE, ALTER, DROP and COMMENT ON EVENT TRIGGER.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/event_trigger.h"
#include "sql/catalog/access/access.h"
#include "sql/catalog/objects/functions.h"
#include "sql/define/common.h"
#include "sql/define/define.h"
#include "sql/define/drop/dependents.h"
#include "sql/define/named_object.h"
#include "sql/func/builtin_proc.h"
#include "sql/session/notice.h"
#include "sql/session/run.h"
#include "sql/session/session.h"
#include "sql/session/statements.h"
#include "sql/types/array.h"

#include <ctype.h>

static enum status
check_event(struct sql_context *cx, const char *event)
{
    return strcmp(event, EVENT_COMMAND_START) == 0 || strcmp(event, EVENT_COMMAND_END) == 0 ||
                   strcmp(event, EVENT_DROP) == 0 || strcmp(event, EVENT_REWRITE) == 0
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                           "unrecognized event name \"%s\"", event);
}

static enum status
read_tag(struct sql_context *cx, const char *event, const char *written, const char **tag_out)
{
    char *tag = arena_strdup(cx->arena, written);
    for (char *at = tag; *at != '\0'; at++) {
        *at = (char)toupper((unsigned char)*at);
    }
    *tag_out = tag;
    const bool rewrites = strcmp(tag, "ALTER TABLE") == 0 || strcmp(tag, "ALTER TYPE") == 0 ||
                          strcmp(tag, "ALTER MATERIALIZED VIEW") == 0;
    switch (strcmp(event, EVENT_REWRITE) == 0 && !rewrites ? EVENT_TAG_SILENT
                                                           : event_tag_kind(tag)) {
    case EVENT_TAG_UNKNOWN:
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "filter value \"%s\" not recognized for filter variable \"tag\"",
                         written);
    case EVENT_TAG_SILENT:
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "event triggers are not supported for %s", written);
    default:
        return STATUS_OK;
    }
}

static enum status
read_filters(struct sql_context *cx, const struct ast_event_trigger *ast,
             struct value *tags_out)
{
    *tags_out = (struct value){.is_null = ast->filter_count == 0};
    for (unsigned i = 0; i < ast->filter_count; i++) {
        const char *variable = ast->filters[i].variable;
        if (strcmp(variable, "tag") != 0 || i > 0) {
            return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                             strcmp(variable, "tag") != 0
                                 ? "unrecognized filter variable \"%s\""
                                 : "filter variable \"%s\" specified more than once",
                             variable);
        }
    }
    if (tags_out->is_null) {
        return STATUS_OK;
    }
    const struct ast_name_list *values = &ast->filters[0].values;
    const char **tags = arena_array(cx->arena, const char *, values->count + 1);
    for (unsigned i = 0; i < values->count; i++) {
        TRY(read_tag(cx, ast->text, values->items[i].name != NULL ? values->items[i].name : "",
                     &tags[i]));
    }
    struct array_builder array;
    array_begin(&array, TYPE_TEXT);
    for (unsigned i = 0; i < values->count; i++) {
        array_add(&array, &(struct value){.bytes = slice_from_text(tags[i])});
    }
    tags_out->bytes = array_finish(&array, cx->arena);
    return STATUS_OK;
}

static enum status
find_function(struct sql_context *cx, const struct ast_relation *name, uint32_t *oid_out)
{
    struct user_function *function;
    TRY(catalog_find_functions(
        cx, &(struct function_search){.schema = name->schema, .name = name->name}, &function));
    function = user_function_like(function, &(struct func){0});
    const char *written = name->schema == NULL
                              ? name->name
                              : arena_printf(cx->arena, "%s.%s", name->schema, name->name);
    if (function == NULL && !builtin_proc_is_in_postgres(name->name, NULL, 0)) {
        return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_FUNCTION,
                         "function %s() does not exist", written);
    }
    if (function == NULL || function->func.result != TYPE_EVENT_TRIGGER) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_OBJECT_DEFINITION,
                         "function %s must return type event_trigger", written);
    }
    *oid_out = function->func.oid;
    return STATUS_OK;
}

static enum status
check_name_is_free(struct sql_context *cx, const char *name)
{
    struct event_trigger *other;
    TRY(catalog_find_event_trigger(cx, name, 0, &other));
    return other == NULL ? STATUS_OK
                         : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_DUPLICATE_OBJECT,
                                     "event trigger \"%s\" already exists", name);
}

/* The function of a trigger runs with the rights of whoever changes a definition. */
static enum status
create(struct sql_context *cx, const struct ast_event_trigger *ast)
{
    struct event_trigger trigger = {
        .name = ast->name, .event = ast->text, .mode = TRIGGER_ON_ORIGIN};
    bool is_superuser;
    TRY(access_has_attribute(cx, sql_role(cx), ROLE_SUPERUSER, &is_superuser));
    if (!is_superuser) {
        const enum status status =
            access_deny(cx, "permission denied to create event trigger \"%s\"", ast->name);
        diag_hint(cx->diag, "Must be superuser to create an event trigger.");
        return status;
    }
    TRY(catalog_require_event_triggers(cx, "CREATE EVENT TRIGGER"));
    TRY(check_event(cx, ast->text));
    TRY(read_filters(cx, ast, &trigger.tags));
    TRY(check_name_is_free(cx, ast->name));
    TRY(find_function(cx, &ast->function, &trigger.function));
    return catalog_put_event_trigger(cx, &trigger);
}

/* Finds, locks and checks the owner. *trigger_out NULL: there is none of that name. */
static enum status
lock_own(struct sql_session *session, const char *name, struct event_trigger **trigger_out)
{
    struct sql_context *cx = session_context(session);
    for (uint32_t locked = 0;;) {
        TRY(catalog_find_event_trigger(cx, name, 0, trigger_out));
        if (*trigger_out == NULL) {
            return STATUS_OK;
        }
        TRY(access_require(cx, ACL_EVENT_TRIGGER, (*trigger_out)->id, RIGHT_OWNER));
        if ((*trigger_out)->id == locked) {
            return STATUS_OK;
        }
        locked = (*trigger_out)->id;
        TRY(ddl_lock_object(session, locked, TABLE_LOCK_ACCESS_EXCLUSIVE));
    }
}

static enum status
report_missing(struct sql_context *cx, const char *name)
{
    return diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                     "event trigger \"%s\" does not exist", name);
}

enum status
ddl__lock_event_trigger(struct sql_session *session, const char *name, uint32_t *id_out)
{
    struct event_trigger *trigger;
    TRY(lock_own(session, name, &trigger));
    *id_out = trigger != NULL ? trigger->id : 0;
    return trigger != NULL ? STATUS_OK : report_missing(session_context(session), name);
}

static enum status
drop(struct sql_session *session, const struct ast_event_trigger *ast, struct sql_sink *sink)
{
    struct sql_context *cx = session_context(session);
    uint32_t *ids = arena_array(cx->arena, uint32_t, ast->dropped.count + 1);
    for (unsigned i = 0; i < ast->dropped.count; i++) {
        const char *name = ast->dropped.items[i].name;
        struct event_trigger *trigger;
        TRY(lock_own(session, name, &trigger));
        if (trigger != NULL) {
            ids[i] = trigger->id;
            TRY(dependents__refuse_member(&(struct dependents){.session = session}, ids[i],
                                          arena_printf(cx->arena, "event trigger %s", name)));
        } else if (ast->if_exists) {
            session_notice(session, sink, "NOTICE", SQLSTATE_SUCCESS,
                           "event trigger \"%s\" does not exist, skipping", name);
        } else {
            return report_missing(cx, name);
        }
    }
    for (unsigned i = 0; i < ast->dropped.count; i++) {
        TRY(ids[i] == 0 ? STATUS_OK : catalog_drop_event_trigger(cx, ids[i]));
    }
    return STATUS_OK;
}

static enum status
alter(struct sql_session *session, const struct ast_event_trigger *ast)
{
    struct sql_context *cx = session_context(session);
    struct event_trigger *trigger;
    TRY(lock_own(session, ast->name, &trigger));
    if (trigger == NULL) {
        return report_missing(cx, ast->name);
    }
    switch (ast->action) {
    case AST_EVENT_TRIGGER_COMMENT:
        return catalog_set_comment(
            cx, &(struct comment_place){trigger->id, COMMENT_ON_EVENT_TRIGGER, 0}, ast->text);
    case AST_EVENT_TRIGGER_OWNER:
        return ddl_change_owner(cx, (struct object_ref){ACL_EVENT_TRIGGER, trigger->id, 0}, 0,
                                ast->text);
    case AST_EVENT_TRIGGER_RENAME:
        TRY(check_name_is_free(cx, ast->text));
        trigger->name = ast->text;
        break;
    default:
        trigger->mode = (enum trigger_mode)ast->mode;
    }
    return catalog_put_event_trigger(cx, trigger);
}

enum status
statement_event_trigger(struct sql_session *session, struct run *run, struct sql_sink *sink,
                        struct sql_result *result)
{
    UNUSED(result);
    const struct ast_event_trigger *ast = &run->compiled->ast->event_trigger;
    return ast->action == AST_EVENT_TRIGGER_CREATE ? create(session_context(session), ast)
           : ast->action == AST_EVENT_TRIGGER_DROP ? drop(session, ast, sink)
                                                   : alter(session, ast);
}
