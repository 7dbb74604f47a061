/* key_internal.h: what the files of keys share. SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "storage/btree/key.h"

void key__encode_value(struct buf *out, enum column_kind kind, struct slice bytes);
void key__encode_bytes(struct buf *out, struct slice bytes);
void key__encode_array(struct buf *out, struct slice bytes);
void key__encode_jsonb(struct buf *out, struct slice bytes);
void key__encode_range(struct buf *out, struct slice bytes);
void key__encode_composite(struct buf *out, struct slice bytes);
