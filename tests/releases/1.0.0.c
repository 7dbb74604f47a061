/* 1.0.0.c: a release with another format of pages, too. SPDX-License-Identifier: Apache-2.0 */
#include "tests/releases/formats.h"

const struct release this_release = RELEASE_1_0_0;
