/* array_expanded.c: see array_expanded.h.
 *
 * Elements lie in a heap in their stored form, and a slot for each says where. One of another
 * size goes to the end of the heap. The heap is never compacted: the owner goes back to the
 * stored form when an edit is refused, and expands that again.
 *
 *   handle:   header | struct handle_tail
 *   proposal: header | struct handle_tail | struct proposal | the bytes of its element
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/array_expanded.h"
#include "base/memory.h"
#include "sql/types/array_run.h"
#include "storage/value/tuple_sized.h"

#define SLOT_BYTES sizeof(uint32_t)
#define SLOT_NULL UINT32_MAX
/* The costs of expanding an array and storing it again, in bytes that an edit moves. */
#define BYTE_COST 64U
#define ELEMENT_COST 512U

struct handle_tail {
    const struct expanded_array *array;
};

struct proposal {
    uint32_t position;
    unsigned subscript_count;
    int32_t subscripts[ARRAY_DIMENSIONS_MAX];
    bool has_bytes;
    struct value value;
};

struct expanded_array {
    struct buf slots, heap;
    size_t live_bytes; /* of the heap */
    uint32_t null_count;
    unsigned fixed_size; /* of an element; 0: it has a varint size */
    size_t header_size;
    uint8_t handle[ARRAY_HEADER_BYTES_MAX + sizeof(struct handle_tail)];
};

static uint32_t
count_of(const struct expanded_array *array)
{
    return (uint32_t)(array->slots.size / SLOT_BYTES);
}

static uint32_t
slot_at(const struct expanded_array *array, uint32_t position)
{
    return get_u32(array->slots.data + position * SLOT_BYTES);
}

static size_t
element_size(const struct expanded_array *array, uint32_t slot)
{
    if (slot == SLOT_NULL || array->fixed_size != 0) {
        return slot == SLOT_NULL ? 0 : array->fixed_size;
    }
    const uint8_t *start = array->heap.data + slot, *end = start;
    (void)read_sized(&end);
    return (size_t)(end - start);
}

static size_t
stored_size(const struct expanded_array *array, uint32_t count, uint32_t null_count,
            size_t live_bytes)
{
    return array->header_size + (null_count > 0 ? (count + 7) / 8 : 0) + live_bytes;
}

/* Returns where the tail goes. */
static uint8_t *
put_header(uint8_t *handle, const struct type *type, const struct array_shape *shape)
{
    array_put_header(handle, type->element_type, shape, false);
    handle[ARRAY_FLAGS_AT] = ARRAY_FLAG_HANDLE;
    return handle + array_header_size(shape);
}

static bool
reserve(struct expanded_array *array, uint32_t slot_count, size_t heap_bytes, size_t memory_max)
{
    return expanded_array_memory(array) + slot_count * SLOT_BYTES + heap_bytes <= memory_max &&
           buf_try_reserve(&array->slots, slot_count * SLOT_BYTES) &&
           buf_try_reserve(&array->heap, heap_bytes);
}

/* The elements go to `offset` in the heap. The slots and the heap have their new sizes. */
static void
put_run(struct expanded_array *array, const struct array_run *run, size_t offset)
{
    if (run->prefix.size + run->bytes.size > 0) {
        array_run_put(run, array->heap.data + offset);
    }
    for (uint32_t i = 0; i < array_run_length(run); i++) {
        const uint32_t slot = array_run_is_null(run, i) ? SLOT_NULL : (uint32_t)offset;
        put_u32(array->slots.data + (run->position + i) * SLOT_BYTES, slot);
        offset += element_size(array, slot);
    }
}

bool
array_is_worth_expanding(const struct type *type, struct slice stored,
                         const struct array_offsets *offsets)
{
    return offsets->moved_bytes > 0 &&
           offsets->moved_bytes >=
               stored.size * BYTE_COST + (size_t)array_open(type, stored).count * ELEMENT_COST;
}

struct expanded_array *
expanded_array_new(const struct type *type, struct slice stored, size_t memory_max)
{
    const struct array from = array_open(type, stored);
    const struct array_run all = {
        .count = from.count,
        .nulls = from.nulls,
        .bytes = slice_make(from.at, stored.size - (size_t)(from.at - stored.data))};
    struct expanded_array *array = memory_zalloc(sizeof(*array));
    if (array == NULL || !reserve(array, all.count, all.bytes.size, memory_max)) {
        expanded_array_delete(array);
        return NULL;
    }
    array->slots.size = all.count * SLOT_BYTES;
    array->heap.size = array->live_bytes = all.bytes.size;
    array->null_count = array_run_null_count(&all);
    array->fixed_size = column_kind_size(from.element->column_kind);
    array->header_size = array_header_size(&from.shape);
    memcpy(put_header(array->handle, type, &from.shape), &(struct handle_tail){array},
           sizeof(struct handle_tail));
    put_run(array, &all, 0);
    return array;
}

void
expanded_array_delete(struct expanded_array *array)
{
    if (array != NULL) {
        buf_deinit(&array->slots);
        buf_deinit(&array->heap);
        memory_free(array);
    }
}

size_t
expanded_array_memory(const struct expanded_array *array)
{
    return array->slots.size + array->heap.size;
}

struct slice
expanded_array_handle(const struct expanded_array *array)
{
    return slice_make(array->handle, array->header_size + sizeof(struct handle_tail));
}

static bool
make_run(const struct array_edit *edit, struct slice handle, struct array_run *run)
{
    const struct array shaped = array_open(edit->type, handle);
    return array_run_make(edit, &shaped, run) &&
           (run->replaces || run->position == shaped.count);
}

bool
expanded_array_edit(struct expanded_array *array, const struct array_edit *edit,
                    struct buf *stored, size_t room, size_t memory_max)
{
    struct array_run run;
    if (!make_run(edit, expanded_array_handle(array), &run) ||
        array->heap.size - array->live_bytes > array->live_bytes + array->slots.size) {
        return false;
    }
    const uint32_t old_slot = run.replaces ? slot_at(array, run.position) : SLOT_NULL;
    const size_t size = run.prefix.size + run.bytes.size;
    const size_t old_size = element_size(array, old_slot);
    const bool fits = old_size > 0 && size <= old_size;
    const uint32_t added_count = array_run_length(&run) - run.replaces;
    const uint32_t null_count = array->null_count - (run.replaces && old_slot == SLOT_NULL) +
                                array_run_null_count(&run);
    const size_t live_bytes = array->live_bytes - old_size + size;
    const size_t total =
        stored_size(array, count_of(array) + added_count, null_count, live_bytes);
    const size_t growth = total - MIN(total, stored->size);
    if (growth > room || total > TUPLE_VALUE_MAX || !buf_try_reserve(stored, growth) ||
        !reserve(array, added_count, fits ? 0 : size, memory_max)) {
        return false;
    }
    const size_t offset = fits ? old_slot : array->heap.size;
    array->slots.size += added_count * SLOT_BYTES;
    array->heap.size += fits ? 0 : size;
    array->live_bytes = live_bytes;
    array->null_count = null_count;
    put_run(array, &run, offset);
    (void)put_header(array->handle, edit->type, &run.shape);
    stored->size = total;
    return true;
}

void
expanded_array_store(const struct expanded_array *array, uint8_t *to)
{
    const uint32_t count = count_of(array);
    uint8_t *nulls = to + array->header_size;
    uint8_t *at = to + stored_size(array, count, array->null_count, 0);
    memcpy(to, array->handle, array->header_size);
    to[ARRAY_FLAGS_AT] = array->null_count > 0 ? ARRAY_FLAG_NULLS : 0;
    memset(nulls, 0, (size_t)(at - nulls));
    for (uint32_t i = 0; i < count; i++) {
        const uint32_t slot = slot_at(array, i);
        const size_t size = element_size(array, slot);
        if (slot == SLOT_NULL) {
            nulls[i / 8] |= (uint8_t)(1U << i % 8);
        } else {
            memcpy(at, array->heap.data + slot, size);
            at += size;
        }
    }
}

/* ---- handles, whose copies may have any alignment ---- */

static size_t
header_size_of(struct slice handle)
{
    return array_header_size(&(struct array_shape){.dimensions = handle.data[0]});
}

static const struct expanded_array *
array_of(struct slice handle)
{
    struct handle_tail tail;
    memcpy(&tail, handle.data + header_size_of(handle), sizeof(tail));
    return tail.array;
}

static bool
read_proposal(struct slice handle, struct proposal *proposal_out)
{
    const size_t start = header_size_of(handle) + sizeof(struct handle_tail);
    if (handle.size == start) {
        return false;
    }
    memcpy(proposal_out, handle.data + start, sizeof(*proposal_out));
    if (proposal_out->has_bytes) {
        proposal_out->value.bytes.data = handle.data + start + sizeof(*proposal_out);
    }
    return true;
}

void
array_handle_element(const struct type *type, struct slice handle, uint32_t position,
                     struct value *value_out)
{
    const struct expanded_array *array = array_of(handle);
    struct proposal proposal;
    if (read_proposal(handle, &proposal) && proposal.position == position) {
        *value_out = proposal.value;
        return;
    }
    const uint32_t slot = position < count_of(array) ? slot_at(array, position) : SLOT_NULL;
    *value_out = (struct value){.is_null = true};
    if (slot != SLOT_NULL) {
        struct array one = {
            .element = type->element_type, .count = 1, .at = array->heap.data + slot};
        (void)array_next(&one, value_out);
    }
}

bool
array_handle_propose(const struct array_edit *edit, struct slice handle, struct arena *arena,
                     struct slice *proposal_out)
{
    struct array_run run;
    if (!make_run(edit, handle, &run)) {
        return false;
    }
    struct proposal proposal = {.position = run.position + run.gap_before,
                                .subscript_count = edit->subscript_count,
                                .has_bytes =
                                    !edit->value.is_null &&
                                    edit->type->element_type->physical == PHYSICAL_BYTES,
                                .value = edit->value};
    for (unsigned i = 0; i < edit->subscript_count; i++) {
        proposal.subscripts[i] = edit->subscripts[i].i32;
    }
    const size_t value_size = proposal.has_bytes ? edit->value.bytes.size : 0;
    const size_t size = handle.size + sizeof(proposal) + value_size;
    uint8_t *bytes = memcpy(arena_alloc(arena, size), handle.data, handle.size);
    (void)put_header(bytes, edit->type, &run.shape);
    memcpy(bytes + handle.size, &proposal, sizeof(proposal));
    if (value_size > 0) {
        memcpy(bytes + size - value_size, edit->value.bytes.data, value_size);
    }
    *proposal_out = slice_make(bytes, size);
    return true;
}

void
array_handle_operands(struct slice proposal, struct value *operands_out)
{
    struct proposal read;
    const bool is_proposal = read_proposal(proposal, &read);
    ASSERT(is_proposal);
    for (unsigned i = 0; i < read.subscript_count; i++) {
        operands_out[i] = (struct value){.i32 = read.subscripts[i]};
    }
    operands_out[read.subscript_count] = read.value;
}

struct slice
array_handle_store(struct slice handle, struct arena *arena)
{
    const struct expanded_array *array = array_of(handle);
    const size_t size =
        stored_size(array, count_of(array), array->null_count, array->live_bytes);
    uint8_t *bytes = arena_alloc(arena, size);
    expanded_array_store(array, bytes);
    return slice_make(bytes, size);
}
