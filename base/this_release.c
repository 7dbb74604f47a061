/* this_release.c: all that tells this release from others. The programs of tests/releases are
 * linked with another definition, so this file must hold nothing else.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"

const struct release this_release = {.version = RELEASE_NUMBER(0, 6, 1),
                                     .upgrades_from = RELEASE_FIRST,
                                     .entry_formats = &first_format,
                                     .page_formats = &first_format};
