/* web_files.h: the files of the web console, which cmake/web_files.cmake compiles in.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include <stddef.h>

struct web_file {
    const char *name; /* NULL ends the list */
    const unsigned char *bytes;
    size_t size;
};

extern const struct web_file web_files[];
