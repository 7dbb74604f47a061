/* states.c: see states.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/states.h"
#include "base/macros.h"

#include <stdio.h>

static const struct state_transition *
find(const struct state_machine *machine, unsigned state, unsigned event)
{
    for (size_t i = 0; i < machine->transition_count; i++) {
        const struct state_transition *transition = &machine->transitions[i];
        if (transition->event == event && (transition->from & FROM(state)) != 0) {
            return transition;
        }
    }
    return NULL;
}

bool
states_allow(const struct state_machine *machine, unsigned state, unsigned event)
{
    return find(machine, state, event) != NULL;
}

unsigned
states_next(const struct state_machine *machine, unsigned state, unsigned event)
{
    const struct state_transition *transition = find(machine, state, event);
    if (transition == NULL) {
        char condition[96];
        snprintf(condition, sizeof(condition), "%s: event %u is legal in state %u",
                 machine->name, event, state);
        assert_failed(condition, __FILE__, __LINE__);
    }
    return transition->to;
}
