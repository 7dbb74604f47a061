/* ast_event_trigger.h: statements about event triggers, as they are written. A part of ast.h,
 * which includes it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

enum ast_event_trigger_action {
    AST_EVENT_TRIGGER_CREATE,
    AST_EVENT_TRIGGER_ENABLE,
    AST_EVENT_TRIGGER_RENAME,
    AST_EVENT_TRIGGER_OWNER,
    AST_EVENT_TRIGGER_COMMENT,
    AST_EVENT_TRIGGER_DROP,
};

/* WHEN variable IN (values) */
struct ast_event_filter {
    const char *variable;
    struct ast_name_list values;
};

struct ast_event_trigger {
    enum ast_event_trigger_action action;
    const char *name;
    const char *text; /* the event, the new name, the owner or the comment, which may be NULL */
    struct ast_relation function;
    unsigned filter_count;
    struct ast_event_filter *filters;
    char mode;                    /* pg_event_trigger.evtenabled */
    struct ast_name_list dropped; /* DROP, in place of `name` */
    bool if_exists;
};
