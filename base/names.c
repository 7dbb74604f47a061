/* names.c: see names.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/names.h"

#include "base/hash.h"
#include <stdlib.h>

#define LONG_NAME ((uint64_t)1 << 63) /* in a hash */

static void
init_heads(struct list *heads, unsigned count)
{
    for (unsigned i = 0; i < count; i++) {
        list_init(&heads[i]);
    }
}

void
names_init(struct names *names)
{
    names->heads = names->few;
    names->head_count = NAMES_HEADS_FEW;
    names->count = 0;
    init_heads(names->few, NAMES_HEADS_FEW);
}

void
names_deinit(struct names *names)
{
    ASSERT(names->count == 0);
    if (names->heads != names->few) {
        free(names->heads);
    }
}

/* A name of up to seven bytes is its own hash, so a look-up need not fetch it from memory.
 * Longer ones get FNV-1a and a mark. Names are looked up for each message, so library calls
 * would cost more. */
static uint64_t
hash_name(const char *name)
{
    uint64_t hash = 0xcbf29ce484222325, bytes = 0;
    size_t size = 0;
    for (; name[size] != '\0'; size++) {
        hash = (hash ^ (uint8_t)name[size]) * 0x100000001b3;
        bytes = bytes << 8 | (uint8_t)name[size];
    }
    return size < sizeof(bytes) ? bytes : hash | LONG_NAME;
}

static struct list *
head_of(const struct names *names, uint64_t hash)
{
    return &names->heads[hash_word(hash) & (names->head_count - 1)];
}

/* Without memory for more heads the lists grow longer. */
static void
grow(struct names *names)
{
    struct list *old = names->heads;
    unsigned old_count = names->head_count;
    struct list *heads = malloc(sizeof(*heads) * old_count * 4);
    if (heads == NULL) {
        return;
    }
    names->heads = heads;
    names->head_count = old_count * 4;
    init_heads(heads, names->head_count);
    for (unsigned i = 0; i < old_count; i++) {
        LIST_EACH(it, &old[i])
        {
            list_remove(it);
            list_push_front(head_of(names, LIST_ITEM(it, struct named, link)->hash), it);
        }
    }
    if (old != names->few) {
        free(old);
    }
}

void
names_add(struct names *names, struct named *named)
{
    if (names->count >= names->head_count) {
        grow(names);
    }
    named->hash = hash_name(named->name);
    list_push_front(head_of(names, named->hash), &named->link);
    names->count++;
}

void
names_remove(struct names *names, struct named *named)
{
    list_remove(&named->link);
    names->count--;
}

struct named *
names_find(const struct names *names, const char *name)
{
    uint64_t hash = hash_name(name);
    LIST_EACH(it, head_of(names, hash))
    {
        struct named *named = LIST_ITEM(it, struct named, link);
        if (named->hash == hash && (hash < LONG_NAME || strcmp(named->name, name) == 0)) {
            return named;
        }
    }
    return NULL;
}

struct named *
names_next(const struct names *names, const struct named *named)
{
    const struct list *head = named == NULL ? names->heads : head_of(names, named->hash);
    const struct list *next = named == NULL ? head->next : named->link.next;
    while (next == head) {
        if (++head == names->heads + names->head_count) {
            return NULL;
        }
        next = head->next;
    }
    return LIST_ITEM(next, struct named, link);
}
