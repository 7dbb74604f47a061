/* transaction_modes.h: the modes of a transaction in one byte, as records, traces and routers
 * hold them. The union of two bytes has the stronger isolation level of the two.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/session/session_state.h"

enum mode_flag {
    MODE_REPEATABLE_READ = 1, /* also under SERIALIZABLE */
    MODE_SERIALIZABLE = 2,
    MODE_SAYS_UNCOMMITTED = 4,
    MODE_READ_ONLY = 8,
    MODE_DEFERRABLE = 16,
    MODE_NOT_DEFERRABLE = 32
};

uint8_t transaction_modes_pack(struct transaction_modes modes);
struct transaction_modes transaction_modes_unpack(uint8_t flags);
/* For a value of transaction_isolation. AST_ISOLATION_DEFAULT: there is no such level. */
enum ast_isolation transaction_modes_level_named(const char *name);
/* The isolation level that a statement asks for, for its transaction or for later ones. 0 is
 * none, or one below REPEATABLE READ. */
uint8_t transaction_modes_level_in(const struct ast_statement *statement);
