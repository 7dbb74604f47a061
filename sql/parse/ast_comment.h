/* ast_comment.h: COMMENT ON and DEPENDS ON EXTENSION, as they are written. A part of ast.h,
 * which includes it.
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
    AST_COMMENT_TYPE,
    AST_COMMENT_DOMAIN_CONSTRAINT,
    AST_COMMENT_CAST,
    AST_COMMENT_TABLESPACE,
    AST_COMMENT_WRAPPER,
    AST_COMMENT_SERVER,
    AST_COMMENT_LARGE_OBJECT,
    AST_COMMENT_RULE,
    AST_COMMENT_LANGUAGE,
    AST_COMMENT_COLLATION,
    AST_COMMENT_ACCESS_METHOD,
    AST_COMMENT_OPERATOR_CLASS, /* `name` is its access method */
    AST_COMMENT_OPERATOR_FAMILY /* likewise */
};
struct ast_comment {
    enum ast_comment_kind kind;
    enum ast_object_kind object;
    struct ast_relation relation; /* or another object in a schema */
    const char *name;             /* of a part of that, or of an object outside of schemas */
    struct ast_type_name *types;  /* the source and the target of a cast */
    const char *text;             /* NULL: it goes */
};

struct ast_depends {
    struct ast_comment object; /* unless `routine` has a name */
    struct ast_signature routine;
    const char *extension;
    bool removes; /* NO DEPENDS */
};
