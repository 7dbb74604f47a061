/* settings_fixed.h: the keys of settings_fixed.def, for which RustyDB has no choice.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/toml.h"

/* STATUS_OK if the value says what RustyDB does anyway. STATUS_INVALID (F0000), with a hint on
 * what to do instead, if it asks for something else. STATUS_NOT_FOUND, without a message, if
 * the key is not in the table. `place` begins the message. */
MUST_CHECK enum status settings_check_fixed(const struct toml_value *value, const char *place,
                                            struct diag *diag);
/* What to do instead of setting a key of this name, in any section; NULL: there is none. */
const char *settings_fixed_advice(const char *key);
/* settings_check_fixed() for the environment variables of these keys. */
MUST_CHECK enum status settings_check_fixed_variables(struct arena *arena, struct diag *diag);
