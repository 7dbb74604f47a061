/* targets.h: the most entries of a select list, and so the most columns of a result.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#define TARGETS_MAX 1664u /* as PostgreSQL's MaxTupleAttributeNumber */
