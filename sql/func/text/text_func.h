/* text_func.h: what the text functions share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/slice.h"
#include "base/status.h"

struct func_call;
struct vector;

/* ---- like.c ---- */
/* 22025 unless the ESCAPE of a pattern is empty or one character. */
MUST_CHECK enum status func__check_escape(struct func_call *call, struct slice escape);

/* ---- md5.c ---- */
void func__md5(struct slice bytes, uint8_t digest[16]);

/* ---- format_func.c ---- */
/* Appends a value's text as concat() shows it: like its output function. */
MUST_CHECK enum status func__append_value(struct func_call *call, const struct vector *arg,
                                          unsigned row, struct buf *out);
