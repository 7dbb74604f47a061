/* event_triggers.c: see event_triggers.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/routine/event_triggers.h"
#include "sql/catalog/objects/event_trigger.h"
#include "sql/session/routine/routine.h"
#include "sql/session/session_state.h"
#include "sql/types/array.h"

/* CREATE TABLE AS and its like report the number of rows to the client, under another tag. */
static const char *
tag_of(const struct ast_statement *ast)
{
    if (ast->kind != AST_CREATE_AS) {
        return ast->tag;
    }
    return ast->create_as.is_materialized  ? "CREATE MATERIALIZED VIEW"
           : ast->create_as.is_select_into ? "SELECT INTO"
                                           : "CREATE TABLE AS";
}

/* Objects that all databases share, and event triggers themselves, fire none. */
static bool
is_watched(const struct ast_statement *ast)
{
    switch (ast->kind) {
    case AST_COMMENT:
        return ast->comment.kind != AST_COMMENT_ROLE &&
               ast->comment.kind != AST_COMMENT_DATABASE;
    case AST_GRANT:
        return !securable_is_shared(
            (struct object_ref){.kind = (enum acl_kind)ast->grant.kind});
    case AST_EVENT_TRIGGER:
        return false;
    default:
        return event_tag_kind(tag_of(ast)) == EVENT_TAG_FIRES;
    }
}

static const char *
granted_kind(const struct ast_statement *ast)
{
    static const struct {
        enum acl_kind kind;
        const char *one, *many;
    } kinds[] = {{ACL_RELATION, "TABLE", "TABLES"},
                 {ACL_SEQUENCE, "SEQUENCE", "SEQUENCES"},
                 {ACL_SCHEMA, "SCHEMA", "SCHEMAS"},
                 {ACL_FUNCTION, "FUNCTION", "FUNCTIONS"},
                 {ACL_TYPE, "TYPE", "TYPES"},
                 {ACL_LANGUAGE, "LANGUAGE", NULL},
                 {ACL_WRAPPER, "FOREIGN DATA WRAPPER", NULL},
                 {ACL_SERVER, "FOREIGN SERVER", NULL},
                 {ACL_LARGE_OBJECT, "LARGE OBJECT", NULL}};
    const struct ast_grant *grant = &ast->grant;
    for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
        if ((char)kinds[i].kind == grant->kind) {
            return ast->kind == AST_DEFAULT_PRIVILEGES        ? kinds[i].many
                   : grant->of_domains                        ? "DOMAIN"
                   : grant->kind != ACL_FUNCTION              ? kinds[i].one
                   : grant->routine_kind == ROUTINE_PROCEDURE ? "PROCEDURE"
                   : grant->routine_kind == 0                 ? "ROUTINE"
                                                              : kinds[i].one;
        }
    }
    return "TABLE";
}

static bool
fires(const struct sql_context *cx, const struct event_trigger *trigger, const char *event,
      const char *tag)
{
    const enum trigger_mode mode =
        sql_acts_as_replica(cx) ? TRIGGER_ON_REPLICA : TRIGGER_ON_ORIGIN;
    if (strcmp(trigger->event, event) != 0 ||
        (trigger->mode != mode && trigger->mode != TRIGGER_ALWAYS)) {
        return false;
    }
    if (trigger->tags.is_null) {
        return true;
    }
    struct array tags = array_open(TYPE_TEXT_ARRAY, trigger->tags.bytes);
    for (struct value one; array_next(&tags, &one);) {
        if (slice_equal(one.bytes, slice_from_text(tag))) {
            return true;
        }
    }
    return false;
}

static bool
any_fires(const struct sql_context *cx, const struct event_trigger *list, const char *event,
          const char *tag)
{
    while (list != NULL && !fires(cx, list, event, tag)) {
        list = list->next;
    }
    return list != NULL;
}

/* Each trigger sees what the command and the triggers before it have done. */
static enum status
fire(struct sql_session *session, const struct ddl_event *event)
{
    struct sql_context *cx = &session->cx;
    struct event_trigger *one;
    const char *busy_with = session->routines.busy_with;
    if (event->rewritten == 0) { /* the command holds no definition at this moment */
        session->routines.busy_with = NULL;
    }
    enum status status = catalog_event_triggers(cx, &one);
    for (; status == STATUS_OK && one != NULL; one = one->next) {
        if (fires(cx, one, event->name, event->tag)) {
            status = routine__call_event_trigger(cx, one->function, event);
            status = status == STATUS_OK ? session_snapshot(session, cx->diag) : status;
        }
    }
    session->routines.busy_with = busy_with;
    return status;
}

static void
describe_command(const struct ast_statement *ast, struct watched_command *command)
{
    command->tag = arena_strdup(&command->log.arena, tag_of(ast));
    if (ast->kind == AST_GRANT || ast->kind == AST_DEFAULT_PRIVILEGES) {
        command->granted_kind = granted_kind(ast);
    } else if (ast->kind == AST_RENAME) {
        command->renamed_part = ast->rename.kind == AST_RENAME_COLUMN       ? "column"
                                : ast->rename.kind == AST_RENAME_CONSTRAINT ? "constraint"
                                                                            : NULL;
    }
    command->alters_composite = ast->kind == AST_ALTER_COMPOSITE;
    if (ast->kind == AST_ALTER_TABLE || command->alters_composite) {
        command->alteration = &ast->alter_table;
    }
}

enum status
event_triggers_begin(struct sql_session *session, const struct ast_statement *ast,
                     struct watched_command *command)
{
    struct sql_context *cx = &session->cx;
    struct event_trigger *all = NULL;
    *command = (struct watched_command){.outer_log = cx->ddl_log};
    cx->ddl_log = NULL;
    TRY(is_watched(ast) ? catalog_event_triggers(cx, &all) : STATUS_OK);
    if (all == NULL) {
        return STATUS_OK;
    }
    command->has_log = true;
    ddl_log_init(&command->log, any_fires(cx, all, EVENT_DROP, tag_of(ast)));
    describe_command(ast, command);
    const struct event_objects none = {0};
    TRY(fire(session, &(struct ddl_event){.name = EVENT_COMMAND_START,
                                          .tag = command->tag,
                                          .commands = &none}));
    cx->ddl_log = &command->log;
    return STATUS_OK;
}

const struct ast_alter_table *
event_triggers_await_rewrite(struct sql_session *session, const struct table_def *table)
{
    if (session->cx.ddl_log == NULL || !relation_stores_rows(table) ||
        table->partitioning != NULL) {
        return NULL;
    }
    const struct watched_command *command =
        CONTAINER_OF(session->cx.ddl_log, struct watched_command, log);
    const struct object_id *ids = (const void *)command->rewritten.data;
    for (size_t i = 0; i < command->rewritten.size / sizeof(*ids); i++) {
        if (ids[i].v == table->id.v) {
            return NULL;
        }
    }
    return command->alteration;
}

enum status
event_triggers_before_rewrite(struct sql_session *session, const struct table_def *table,
                              int32_t reason)
{
    struct watched_command *command =
        CONTAINER_OF(session->cx.ddl_log, struct watched_command, log);
    buf_append(&command->rewritten, &table->id, sizeof(table->id));
    const struct event_objects none = {0};
    return fire(session, &(struct ddl_event){.name = EVENT_REWRITE,
                                             .tag = command->tag,
                                             .commands = &none,
                                             .rewritten = table->id.v,
                                             .rewrite_reason = reason});
}

static enum status
fire_after(struct sql_session *session, struct watched_command *command)
{
    struct sql_context *cx = &session->cx;
    struct event_objects commands, dropped;
    TRY(session_snapshot(session, cx->diag));
    TRY(event_commands__list(cx, command, &commands));
    TRY(ddl_log_dropped(cx, &command->log, &dropped));
    TRY(dropped.count == 0 ? STATUS_OK
                           : fire(session, &(struct ddl_event){.name = EVENT_DROP,
                                                               .tag = command->tag,
                                                               .commands = &commands,
                                                               .dropped = &dropped}));
    return fire(session, &(struct ddl_event){.name = EVENT_COMMAND_END,
                                             .tag = command->tag,
                                             .commands = &commands});
}

enum status
event_triggers_finish(struct sql_session *session, struct watched_command *command,
                      enum status status)
{
    struct sql_context *cx = &session->cx;
    cx->ddl_log = NULL;
    if (command->has_log) {
        struct arena *arena = cx->arena; /* it may have gone with the command's run */
        cx->arena = &command->log.arena;
        status = status == STATUS_OK ? fire_after(session, command) : status;
        cx->arena = arena;
        ddl_log_deinit(&command->log);
        buf_deinit(&command->rewritten);
    }
    cx->ddl_log = command->outer_log;
    return status;
}
