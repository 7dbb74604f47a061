/* 0.6.2.c: a release with another format of log entries. SPDX-License-Identifier: Apache-2.0 */
#include "tests/releases/formats.h"

const struct release this_release = RELEASE_0_6_2;
