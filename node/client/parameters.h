/* parameters.h: the values that ParameterStatus messages have told on one connection.
 * Owns:   names and values.
 * Thread: the runner of its client.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"

#include <stdbool.h>

/* Zeroed, the set is empty. */
struct parameters {
    unsigned count;
    struct parameter {
        char *name, *value;
    } * items;
};

void parameters_deinit(struct parameters *parameters); /* leaves it empty */
/* False: the set has this value already. */
bool parameters_put(struct parameters *parameters, const char *name, const char *value);
/* The set as one field of a handover, and that field added to a set. */
void parameters_write(const struct parameters *parameters, struct buf *out);
void parameters_read(struct parameters *parameters, struct reader *in);
