/* parameters.c: see parameters.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/client/parameters.h"
#include "base/macros.h"
#include "base/memory.h"

#include <string.h>

void
parameters_deinit(struct parameters *parameters)
{
    for (unsigned i = 0; i < parameters->count; i++) {
        memory_free(parameters->items[i].name);
        memory_free(parameters->items[i].value);
    }
    memory_free(parameters->items);
    *parameters = (struct parameters){0};
}

bool
parameters_put(struct parameters *parameters, const char *name, const char *value)
{
    unsigned no = 0;
    while (no < parameters->count && strcmp(parameters->items[no].name, name) != 0) {
        no++;
    }
    if (no == parameters->count) {
        parameters->count++;
        parameters->items = memory_resize_anyway(parameters->items,
                                                 parameters->count * sizeof(struct parameter));
        parameters->items[no] = (struct parameter){.name = memory_strdup_anyway(name)};
    } else if (strcmp(parameters->items[no].value, value) == 0) {
        return false;
    }
    memory_free(parameters->items[no].value);
    parameters->items[no].value = memory_strdup_anyway(value);
    return true;
}
