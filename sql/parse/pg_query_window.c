/* pg_query_window.c: OVER (..) and WINDOW name AS (..). SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

/* The grammar's flags of a frame. */
enum frame_flags {
    FRAME_IS_WRITTEN = 0x1,
    FRAME_MODE_ROWS = 0x4,
    FRAME_MODE_GROUPS = 0x8,
    FRAME_HAS_END = 0x10,
    FRAME_ENDS_AT_LAST = 0x100,
    FRAME_STARTS_AT_CURRENT = 0x200,
    FRAME_ENDS_AT_CURRENT = 0x400,
    FRAME_STARTS_BEFORE = 0x800,
    FRAME_ENDS_BEFORE = 0x1000,
    FRAME_STARTS_AFTER = 0x2000,
    FRAME_ENDS_AFTER = 0x4000,
    FRAME_LEAVES_CURRENT = 0x8000,
    FRAME_LEAVES_GROUP = 0x10000,
    FRAME_LEAVES_TIES = 0x20000,
};

static void
read_frame(unsigned flags, struct ast_window *window)
{
    window->has_frame = (flags & FRAME_IS_WRITTEN) != 0;
    window->has_end = (flags & FRAME_HAS_END) != 0;
    window->mode = (flags & FRAME_MODE_ROWS) != 0     ? AST_FRAME_ROWS
                   : (flags & FRAME_MODE_GROUPS) != 0 ? AST_FRAME_GROUPS
                                                      : AST_FRAME_RANGE;
    window->start = (flags & FRAME_STARTS_AT_CURRENT) != 0 ? AST_BOUND_CURRENT
                    : (flags & FRAME_STARTS_BEFORE) != 0   ? AST_BOUND_PRECEDING
                    : (flags & FRAME_STARTS_AFTER) != 0    ? AST_BOUND_FOLLOWING
                                                           : AST_BOUND_FIRST;
    window->end = (flags & FRAME_ENDS_AT_LAST) != 0  ? AST_BOUND_LAST
                  : (flags & FRAME_ENDS_BEFORE) != 0 ? AST_BOUND_PRECEDING
                  : (flags & FRAME_ENDS_AFTER) != 0  ? AST_BOUND_FOLLOWING
                                                     : AST_BOUND_CURRENT;
    window->exclusion = (flags & FRAME_LEAVES_CURRENT) != 0 ? AST_EXCLUDE_CURRENT
                        : (flags & FRAME_LEAVES_GROUP) != 0 ? AST_EXCLUDE_GROUP
                        : (flags & FRAME_LEAVES_TIES) != 0  ? AST_EXCLUDE_TIES
                                                            : AST_EXCLUDE_NOTHING;
}

enum status
parse__window(struct reader *reader, const PgQuery__WindowDef *node,
              struct ast_window *window_out)
{
    struct ast_expr_list partition;
    *window_out = (struct ast_window){
        .name = parse__text(reader, node->name),
        .base = parse__text(reader, node->refname),
        .position = parse__position(reader, node->location),
    };
    TRY(parse__check_key_count(reader, node->n_partition_clause));
    TRY(parse__exprs(reader, node->n_partition_clause, node->partition_clause, &partition));
    window_out->partition_by = partition.items;
    window_out->partition_count = partition.count;
    TRY(parse__sort(reader, node->n_order_clause, node->order_clause, &window_out->order_by));
    read_frame((unsigned)node->frame_options, window_out);
    TRY(parse__expr(reader, node->start_offset, &window_out->start_offset));
    return parse__expr(reader, node->end_offset, &window_out->end_offset);
}
