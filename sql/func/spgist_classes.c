/* spgist_classes.c: see spgist_classes.h. Texts lie in an ordered tree, which needs no code.
 *
 * Networks lie in a trie with one level for each byte of an IPv4 address, or for two bytes of
 * an IPv6 address. The node of a network is the longest one that its mask covers. A row has one
 * term for its node, and one for each node above it but the root.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/func/spgist_classes.h"
#include "sql/types/inet.h"

#define LISTED(sign, type, strategy)                                                           \
    {                                                                                          \
        (sign), "", (type), NULL, (strategy), NULL                                             \
    }

const struct class_operator spgist_text_operators[] = {
    LISTED("~<~", TYPE_TEXT, 1),  LISTED("~<=~", TYPE_TEXT, 2), LISTED("=", TYPE_TEXT, 3),
    LISTED("~>=~", TYPE_TEXT, 4), LISTED("~>~", TYPE_TEXT, 5),  LISTED("<", TYPE_TEXT, 11),
    LISTED("<=", TYPE_TEXT, 12),  LISTED(">=", TYPE_TEXT, 14),  LISTED(">", TYPE_TEXT, 15),
    LISTED("^@", TYPE_TEXT, 28)};

enum place { AT_NODE = 1, BELOW_NODE = 2 }; /* numbers are stored */

static unsigned
level_bytes(const struct inet *inet)
{
    return inet->size == 4 ? 1 : 2;
}

static unsigned
level_of(const struct inet *inet)
{
    return inet->bits / (8 * level_bytes(inet));
}

static void
add_node(struct term_sink *sink, enum place place, const struct inet *inet, unsigned level)
{
    uint8_t part[2 + sizeof(inet->address)] = {(uint8_t)place, (uint8_t)inet->size};
    const size_t size = (size_t)level * level_bytes(inet);
    memcpy(part + 2, inet->address, size);
    (void)term_sink_add(sink, slice_make(part, 2 + size));
}

void
spgist_split_inet(struct slice value, struct term_sink *sink)
{
    const struct inet inet = inet_open(value);
    add_node(sink, AT_NODE, &inet, level_of(&inet));
    for (unsigned level = 1; level < level_of(&inet); level++) {
        add_node(sink, BELOW_NODE, &inet, level);
    }
}

/* Adds the operand's node and its neighbors. No term stands for all that is below the root. */
static bool
search_nodes(struct slice operand, bool above, bool below, struct term_sink *sink)
{
    const struct inet inet = inet_open(operand);
    const unsigned own = level_of(&inet);
    if (below && own == 0) {
        return true; /* all rows */
    }
    for (unsigned level = above ? 0 : own; level <= own; level++) {
        add_node(sink, AT_NODE, &inet, level);
    }
    if (below) {
        add_node(sink, BELOW_NODE, &inet, own);
    }
    return false;
}

#define DEFINE_SEARCH(name, above, below)                                                      \
    static bool name(void *cx, struct slice operand, struct term_sink *sink)                   \
    {                                                                                          \
        UNUSED(cx);                                                                            \
        return search_nodes(operand, above, below, sink);                                      \
    }
DEFINE_SEARCH(search_equal, false, false)
DEFINE_SEARCH(search_subnets, false, true)
DEFINE_SEARCH(search_supernets, true, false)
DEFINE_SEARCH(search_overlaps, true, true)

const struct class_operator spgist_inet_operators[] = {
    {"&&", "&&", TYPE_INET, search_overlaps, 3, NULL},
    {"=", "=", TYPE_INET, search_equal, 18, NULL},
    LISTED("<>", TYPE_INET, 19),
    LISTED("<", TYPE_INET, 20),
    LISTED("<=", TYPE_INET, 21),
    LISTED(">", TYPE_INET, 22),
    LISTED(">=", TYPE_INET, 23),
    {"<<", ">>", TYPE_INET, search_subnets, 24, NULL},
    {"<<=", ">>=", TYPE_INET, search_subnets, 25, NULL},
    {">>", "<<", TYPE_INET, search_supernets, 26, NULL},
    {">>=", "<<=", TYPE_INET, search_supernets, 27, NULL}};
