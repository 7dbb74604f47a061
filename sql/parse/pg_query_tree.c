/* pg_query_tree.c: takes libpg_query's tree where the library would pack it into bytes.
 *
 * The library builds protobuf messages in its own memory, packs them, and frees that memory.
 * Packing and unpacking visit every possible field of every node, which costs more than all the
 * rest of a parse. So the linker puts two functions of this file in the place of the packing
 * (cmake/third_party.cmake). They copy the messages into one block, and the "packed" bytes are
 * a struct grammar_tree. The copy is what unpacking would give: no string and no element of a
 * list is NULL. Nothing here raises an error of the library, so no longjmp passes.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/pg_query_adapter.h"

#include <stdlib.h>

#define ALIGNMENT sizeof(void *)

/* The first pass has no block, and only counts. */
struct copier {
    uint8_t *block;
    size_t size;
};

static void *
take(struct copier *c, const void *from, size_t size)
{
    void *to = c->block == NULL ? NULL : memcpy(c->block + c->size, from, size);
    c->size += (size + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    return to;
}

static void *copy_message(struct copier *c, const ProtobufCMessage *message);

/* Copies a string or a message. */
static const void *
copy_pointed(struct copier *c, const ProtobufCFieldDescriptor *field, const void *pointed)
{
    if (field->type == PROTOBUF_C_TYPE_STRING) {
        return pointed == NULL ? "" : take(c, pointed, strlen(pointed) + 1);
    }
    return pointed == NULL ? NULL : copy_message(c, pointed);
}

static void *
empty_message(struct copier *c, const ProtobufCMessageDescriptor *descriptor)
{
    ProtobufCMessage *empty = c->block == NULL ? NULL : (void *)(c->block + c->size);
    c->size += descriptor->sizeof_message;
    if (empty != NULL) {
        descriptor->message_init(empty);
    }
    return empty;
}

static bool
points(const ProtobufCFieldDescriptor *field)
{
    return field->type == PROTOBUF_C_TYPE_MESSAGE || field->type == PROTOBUF_C_TYPE_STRING;
}

/* The grammar's lists hold only nodes. Lists of numbers belong to analysed trees. */
static const void *
copy_list(struct copier *c, const ProtobufCFieldDescriptor *field, const void *const *items,
          size_t count)
{
    ASSERT(field->type == PROTOBUF_C_TYPE_MESSAGE);
    const void **copies = take(c, items, count * sizeof(*items));
    for (size_t i = 0; i < count; i++) {
        const void *copy =
            items[i] == NULL ? empty_message(c, field->descriptor) : copy_message(c, items[i]);
        if (copies != NULL) {
            copies[i] = copy;
        }
    }
    return copies;
}

static void
copy_field(struct copier *c, const ProtobufCFieldDescriptor *field, const uint8_t *from,
           uint8_t *to)
{
    const bool is_list = field->label == PROTOBUF_C_LABEL_REPEATED;
    const bool is_choice = (field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0;
    const void *quantifier = from + field->quantifier_offset, *pointed = NULL;
    if (!(is_list || points(field)) ||
        (is_choice && *(const uint32_t *)quantifier != field->id)) {
        return;
    }
    memcpy(&pointed, from + field->offset, sizeof(pointed));
    if (is_list) {
        const size_t count = *(const size_t *)quantifier;
        pointed = count == 0 ? NULL : copy_list(c, field, pointed, count);
    } else {
        pointed = copy_pointed(c, field, pointed);
    }
    if (to != NULL) {
        memcpy(to + field->offset, &pointed, sizeof(pointed));
    }
    if (to != NULL && is_choice && pointed == NULL) {
        memset(to + field->quantifier_offset, 0, sizeof(uint32_t));
    }
}

/* A Node is one of some 240 fields, which are numbered from 1. */
static void *
copy_message(struct copier *c, const ProtobufCMessage *message)
{
    const ProtobufCMessageDescriptor *descriptor = message->descriptor;
    uint8_t *copy = take(c, message, descriptor->sizeof_message);
    unsigned first = 0, end = descriptor->n_fields;
    if (descriptor == &pg_query__node__descriptor) {
        end = ((const PgQuery__Node *)message)->node_case;
        first = end - (end > 0);
        ASSERT(end == 0 || descriptor->fields[first].id == end);
    }
    for (unsigned i = first; i < end; i++) {
        copy_field(c, &descriptor->fields[i], (const uint8_t *)message, copy);
    }
    return copy;
}

/* The linker chooses these names. */
/* NOLINTBEGIN(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */
size_t __wrap_pg_query__parse_result__get_packed_size(const PgQuery__ParseResult *result);
size_t __wrap_pg_query__parse_result__pack(const PgQuery__ParseResult *result, uint8_t *out);

size_t
__wrap_pg_query__parse_result__get_packed_size(const PgQuery__ParseResult *result)
{
    UNUSED(result);
    return sizeof(struct grammar_tree);
}

size_t
__wrap_pg_query__parse_result__pack(const PgQuery__ParseResult *result, uint8_t *out)
{
    struct copier counter = {0};
    (void)copy_message(&counter, &result->base);
    struct copier copier = {.block = malloc(counter.size)};
    const struct grammar_tree tree = {
        .result = copier.block == NULL ? NULL : copy_message(&copier, &result->base),
        .bytes = counter.size};
    memcpy(out, &tree, sizeof(tree));
    return sizeof(tree);
}
/* NOLINTEND(bugprone-reserved-identifier,cert-dcl37-c,cert-dcl51-cpp) */

struct grammar_tree
parse__take_tree(PgQueryProtobufParseResult *parsed)
{
    struct grammar_tree tree = {0};
    if (parsed->parse_tree.len == sizeof(tree)) {
        memcpy(&tree, parsed->parse_tree.data, sizeof(tree));
        parsed->parse_tree.len = 0;
    }
    return tree;
}
