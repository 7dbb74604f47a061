/* troubles.c: see troubles.h. SPDX-License-Identifier: Apache-2.0 */
#include "cluster/health/troubles.h"
#include "base/macros.h"

#include <stddef.h>

enum trouble_text { TEXT_ALARM, TEXT_REFUSAL, TEXT_ADVICE, TEXT_COUNT };

static const struct trouble_row {
    unsigned bit, effects;
    const char *texts[TEXT_COUNT];
} rows[] = {
#define TROUBLE(name, bit, effects, alarm, refusal, advice)                                    \
    {(bit), (effects), {(alarm), (refusal), (advice)}},
#include "cluster/health/troubles.def"
#undef TROUBLE
};

bool
troubles_have(unsigned troubles, unsigned effects)
{
    for (size_t i = 0; troubles != 0 && i < ARRAY_SIZE(rows); i++) {
        if ((troubles & rows[i].bit) != 0 && (effects & rows[i].effects) != 0) {
            return true;
        }
    }
    return false;
}

static unsigned
without(unsigned troubles, enum trouble_effect effect)
{
    for (size_t i = 0; troubles != 0 && i < ARRAY_SIZE(rows); i++) {
        if ((rows[i].effects & effect) != 0) {
            troubles &= ~rows[i].bit;
        }
    }
    return troubles;
}

unsigned
troubles_hampering(unsigned troubles)
{
    return without(troubles, ONLY_INFORMS);
}

unsigned
troubles_first(unsigned troubles)
{
    for (size_t i = 0; troubles != 0 && i < ARRAY_SIZE(rows); i++) {
        if ((troubles & rows[i].bit) != 0) {
            return rows[i].bit;
        }
    }
    return 0;
}

static const char *
first_text(unsigned troubles, enum trouble_text text)
{
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        if ((troubles & rows[i].bit) != 0 && rows[i].texts[text] != NULL) {
            return rows[i].texts[text];
        }
    }
    return NULL;
}

const char *
troubles_name(unsigned troubles)
{
    return first_text(troubles, TEXT_ALARM);
}

const char *
troubles_alarm(unsigned troubles)
{
    return troubles_name(without(troubles, IS_NO_ALARM));
}

const char *
troubles_refusal(unsigned troubles)
{
    return first_text(troubles, TEXT_REFUSAL);
}

const char *
troubles_advice(unsigned troubles)
{
    return first_text(troubles, TEXT_ADVICE);
}
