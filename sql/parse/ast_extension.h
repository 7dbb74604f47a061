/* ast_extension.h: statements about extensions, as they are written. A part of ast.h, which
 * includes it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* ALTER EXTENSION .. ADD or DROP. The first of the three names that is given counts. */
struct ast_member {
    struct ast_signature routine;
    const char *event_trigger;
    struct ast_comment object;
    bool is_domain; /* that word names the type */
    bool leaves;    /* DROP */
};

struct ast_extension {
    const char *name;
    const char *schema, *version, *comment; /* NULL: not given */
    struct ast_name_list dropped;           /* DROP, in place of `name` */
    const struct ast_member *member;        /* else NULL */
    bool if_exists;                         /* or IF NOT EXISTS */
    bool cascade;
};
