/* collation.h: the oids of the collations that built-in types have.
 * See:    sql/catalog/objects/collation.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

enum { COLLATION_DEFAULT = 100, COLLATION_C = 950 };
