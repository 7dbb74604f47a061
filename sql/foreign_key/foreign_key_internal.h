/* foreign_key_internal.h: what the files of foreign keys share.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/catalog/access/access.h"
#include "sql/foreign_key/foreign_key.h"
#include "sql/func/value_text.h"
#include "sql/session/statements.h"

/* What SET CONSTRAINTS says. */
struct key_timing {
    uint32_t constraint; /* 0: all */
    bool deferred;
};

struct key_tables {
    const struct constraint_def *key;
    const struct table_def *child, *parent; /* that refers, and that is referred to */
};

enum key_text {
    KEY_TEXT_FIND_PARENT, /* of a referring row */
    KEY_TEXT_FIND_AGAIN,  /* another row with the key that has gone */
    KEY_TEXT_FIND_CHILD,  /* a row that refers to the key that has gone */
    KEY_TEXT_CASCADE_DELETE,
    KEY_TEXT_CASCADE_UPDATE, /* parameters: the new key, then the old one */
    KEY_TEXT_SET_DELETED,
    KEY_TEXT_SET_UPDATED,
};

void key_text__write(const struct key_tables *t, enum key_text kind, struct buf *out);

/* After SET CONSTRAINTS: what is not deferred any more. */
MUST_CHECK enum status foreign_keys__check_due(struct sql_session *session, struct diag *diag);
