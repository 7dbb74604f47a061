/* 0.6.1.c: a release with another format of log entries. SPDX-License-Identifier: Apache-2.0 */
#include "tests/releases/formats.h"

const struct release this_release = {.version = RELEASE_NUMBER(0, 6, 1),
                                     .upgrades_from = RELEASE_FIRST,
                                     .entry_formats = SECOND_FORMAT(RELEASE_NUMBER(0, 6, 1)),
                                     .page_formats = &first_format};
