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
    int first_zero;      /* number of the first 0 before the point, from 0; -1: none */
    int last_zero;       /* decimals up to the last 0 */
    int shift;           /* digits behind V */
    bool shifts, is_roman, is_scientific;
    bool fill_mode_off, point, bracket, has_sign, sign_back, has_minus, has_plus;
};

MUST_CHECK enum status number_format__parse(struct func_call *call, struct slice text,
                                            struct number_format *format);
