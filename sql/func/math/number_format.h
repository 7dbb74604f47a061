/* number_format.h: the format of a number, for to_char() and to_number().
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/func.h"

#define NODES_MAX 256

enum number_node_kind {
    NODE_DIGIT,
    NODE_POINT,
    NODE_COMMA,
    NODE_SIGN,
    NODE_MI,
    NODE_PL,
    NODE_TEXT,
    NODE_CURRENCY,
    NODE_ORDINAL,
    NODE_ROMAN
};

struct number_node {
    enum number_node_kind kind;
    bool zero; /* 0, not 9 */
    struct slice text;
};

struct number_format {
    unsigned count;
    struct number_node nodes[NODES_MAX];
    int whole, decimals; /* digits before and after the point */
    int shift;           /* 9s behind V, which count in `whole`, too */
    /* Places of digits are numbered from 0, without those of `shift`. */
    int first_zero; /* the place of the first 0 before the point; -1: none */
    int zeros_end;  /* the place behind the last 0 */
    int sign_place; /* the place behind an S before the point; -1: none */
    bool shifts, is_roman, is_scientific;
    bool fill_mode_off, point, bracket, has_sign, has_minus, has_plus;
};

MUST_CHECK enum status number_format__parse(struct func_call *call, struct slice text,
                                            struct number_format *format);
