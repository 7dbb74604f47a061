/* spgist_classes.h: the operators and terms of the classes of SP-GiST.
 * Thread:   pure functions.
 * See:      docs/format/btree.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/operator_class.h"

#define TERMS_NETWORKS ((enum term_kind)(TERMS_SPLIT_FIRST + 3))

extern const struct class_operator spgist_text_operators[10], spgist_inet_operators[11];
term_split_fn spgist_split_inet;
