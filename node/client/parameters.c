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

void
parameters_write(const struct parameters *parameters, struct buf *out)
{
    buf_u32(out, parameters->count);
    for (unsigned i = 0; i < parameters->count; i++) {
        const struct parameter *one = &parameters->items[i];
        buf_append(out, one->name, strlen(one->name) + 1);
        buf_append(out, one->value, strlen(one->value) + 1);
    }
}

void
parameters_read(struct parameters *parameters, struct reader *in)
{
    for (uint32_t left = read_u32(in); left > 0; left--) {
        const char *name = read_cstring(in), *value = read_cstring(in);
        if (name == NULL || value == NULL) {
            return;
        }
        UNUSED(parameters_put(parameters, name, value));
    }
}
