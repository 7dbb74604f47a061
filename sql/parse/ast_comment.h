/* ast_comment.h: COMMENT ON, as it is written. A part of ast.h, which includes it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

enum ast_comment_kind {
    AST_COMMENT_RELATION, /* of the kind `object` */
    AST_COMMENT_COLUMN,
    AST_COMMENT_CONSTRAINT,
    AST_COMMENT_SCHEMA,
    AST_COMMENT_ROLE,
    AST_COMMENT_DATABASE,
    AST_COMMENT_POLICY,
    AST_COMMENT_TRIGGER,
    AST_COMMENT_TYPE
};
struct ast_comment {
    enum ast_comment_kind kind;
    enum ast_object_kind object;
    struct ast_relation relation; /* TYPE: the type */
    const char *name;             /* of the column, constraint or schema */
    const char *text;             /* NULL: it goes */
};
