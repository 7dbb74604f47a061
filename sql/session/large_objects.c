/* large_objects.c: see large_objects.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/large_objects.h"
#include "sql/catalog/objects/large_object.h"
#include "sql/session/session.h"
#include "sql/session/session_state.h"

#include <inttypes.h>

#define MODE_WRITE 0x20000 /* libpq's INV_WRITE and INV_READ */
#define MODE_READ 0x40000
#define TO_READ RIGHT_SELECT
#define TO_WRITE (RIGHT_SELECT | RIGHT_UPDATE)

struct large_descriptor {
    uint32_t object; /* 0: it is closed */
    uint32_t role;   /* that opened it */
    bool may_write;
    int64_t offset;
    struct row_id checked;    /* the object whose privileges were checked; 0: none yet */
    struct snapshot snapshot; /* that it reads through, unless it may write */
    uint64_t savepoint;       /* the innermost one when it was opened; 0: none */
};

struct large_descriptors {
    unsigned capacity;
    unsigned first_free;   /* none before this one is closed */
    unsigned reader_count; /* open ones that may not write */
    struct csn oldest;     /* no snapshot of theirs is older */
    struct large_descriptor items[];
};

/* ---- privileges ---- */

/* A descriptor keeps the privileges that it was opened with, but not for another object that
 * has got the same id since. */
static enum status
require(struct sql_context *cx, const struct large_descriptor *place,
        const struct large_object *object, uint32_t needed)
{
    const struct object_ref ref = {ACL_LARGE_OBJECT, object->id, 0};
    uint32_t rights;
    if ((place->checked.v != 0 && place->checked.v == object->row.v) ||
        strcmp(settings_get(&cx->session->settings, "lo_compat_privileges"), "on") == 0) {
        return STATUS_OK;
    }
    TRY(access_rights(cx, place->role, ref, &rights));
    return (needed & ~rights) == 0 ? STATUS_OK : access_refuse(cx, ref, needed);
}

static enum status
find_allowed(struct sql_context *cx, const struct large_descriptor *place, uint32_t needed,
             struct large_object *object_out)
{
    TRY(large_object_find(cx, place->object, object_out));
    return require(cx, place, object_out, needed);
}

/* The rest of the call reads what the descriptor shows: its snapshot, or, if it may write, the
 * newest state, also in REPEATABLE READ. */
static enum status
find_to_read(struct sql_context *cx, const struct large_descriptor *place, uint32_t needed,
             struct large_object *object_out)
{
    struct snapshot newest = {txn_newest_snapshot(cx->txn).csn, txn_snapshot(cx->txn).command};
    txn_look_through(cx->txn, place->may_write ? newest : place->snapshot);
    return find_allowed(cx, place, needed, object_out);
}

/* A role without the privilege must not take the lock, and the owner may change in the wait. */
static enum status
lock_allowed(struct sql_context *cx, const struct large_descriptor *place, uint32_t needed,
             struct large_object *object_out)
{
    if (!place->may_write) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE,
                         "large object descriptor %d was not opened for writing",
                         (int)(place - cx->session->transaction.large_descriptors->items));
    }
    TRY(find_allowed(cx, place, needed, object_out));
    TRY(large_object_lock(cx, place->object, object_out));
    return require(cx, place, object_out, needed);
}

/* A reader goes by the snapshot of its statement, unless the object is newer than that. */
static enum status
only_read(struct sql_context *cx, struct large_descriptor *place)
{
    const struct snapshot newest = txn_snapshot(cx->txn);
    struct large_object object;
    place->may_write = false;
    txn_look_through(cx->txn, place->snapshot);
    enum status status = large_object_find(cx, place->object, &object);
    if (status == STATUS_NOT_FOUND) {
        diag_clear(cx->diag);
        place->snapshot = newest;
        return STATUS_OK;
    }
    return status;
}

/* ---- descriptors ---- */

static enum status
grow(struct sql_context *cx)
{
    struct large_descriptors *old = cx->session->transaction.large_descriptors, *grown;
    unsigned count = old == NULL ? 0 : old->capacity, capacity = MAX(2 * count, 16U);
    size_t size = sizeof(*grown) + capacity * sizeof(*grown->items);
    if (count > INT32_MAX / 2 ||
        (cx->memory_limit_bytes != 0 && size > cx->memory_limit_bytes)) {
        return sql_out_of_memory(cx);
    }
    grown = arena_zalloc(&cx->session->transaction.arena, size);
    if (old != NULL) {
        memcpy(grown, old, sizeof(*old) + count * sizeof(*old->items));
    }
    grown->capacity = capacity;
    cx->session->transaction.large_descriptors = grown;
    return STATUS_OK;
}

static enum status
open_descriptor(struct sql_context *cx, struct large_descriptor opened, int32_t mode,
                int32_t *no_out)
{
    struct large_object object;
    if ((mode & (MODE_READ | MODE_WRITE)) == 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "invalid flags for opening a large object: %d", mode);
    }
    TRY((mode & MODE_WRITE) == 0 ? only_read(cx, &opened) : STATUS_OK);
    TRY(find_to_read(cx, &opened, opened.may_write ? TO_WRITE : TO_READ, &object));
    struct large_descriptors *all = cx->session->transaction.large_descriptors;
    unsigned no = all == NULL ? 0 : all->first_free;
    while (all != NULL && no < all->capacity && all->items[no].object != 0) {
        no++;
    }
    TRY(all == NULL || no == all->capacity ? grow(cx) : STATUS_OK);
    all = cx->session->transaction.large_descriptors;
    opened.checked = object.row;
    opened.savepoint = cx->session->transaction.savepoints != NULL
                           ? cx->session->transaction.savepoints->number
                           : 0;
    if (!opened.may_write) {
        uint64_t csn = MAX(opened.snapshot.csn.v, 1);
        all->oldest.v = all->reader_count++ == 0 ? csn : MIN(all->oldest.v, csn);
    }
    all->items[no] = opened;
    all->first_free = no + 1;
    *no_out = (int32_t)no;
    return STATUS_OK;
}

static void
close_descriptor(struct large_descriptors *all, unsigned no)
{
    all->items[no].object = 0;
    all->first_free = MIN(all->first_free, no);
    all->reader_count -= !all->items[no].may_write;
}

void
large_objects__close_since(struct sql_session *session, uint64_t savepoint)
{
    struct large_descriptors *all = session->transaction.large_descriptors;
    for (unsigned i = 0; all != NULL && i < all->capacity; i++) {
        if (all->items[i].object != 0 && all->items[i].savepoint >= savepoint) {
            close_descriptor(all, i);
        }
    }
}

struct csn
large_objects__oldest_csn(const struct sql_session *session)
{
    const struct large_descriptors *all = session->transaction.large_descriptors;
    return all != NULL && all->reader_count > 0 ? all->oldest : (struct csn){0};
}

/* ---- operations at a place ---- */

static enum status
bad_value(struct sql_context *cx, const char *what, int64_t value)
{
    return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                     "invalid %s: %" PRId64, what, value);
}

static enum status
move_to(struct sql_context *cx, struct large_descriptor *place, int64_t from, int64_t distance)
{
    int64_t offset = (int64_t)((uint64_t)from + (uint64_t)distance);
    if (offset < 0 || offset > LARGE_OBJECT_BYTES_MAX) {
        return bad_value(cx, "large object seek target", offset);
    }
    place->offset = offset;
    return STATUS_OK;
}

static enum status
seek(struct sql_context *cx, struct large_descriptor *place,
     const struct large_request *request, const struct type *result_type,
     struct value *offset_out)
{
    struct large_object object = {0};
    if (request->mode < LARGE_FROM_START || request->mode > LARGE_FROM_END) {
        return bad_value(cx, "whence setting", request->mode);
    }
    TRY(request->mode == LARGE_FROM_END ? find_to_read(cx, place, TO_READ, &object)
                                        : STATUS_OK);
    TRY(move_to(cx, place, request->mode == LARGE_FROM_HERE ? place->offset : object.size,
                request->offset));
    if (result_type == TYPE_INT8) {
        offset_out->i64 = place->offset;
        return STATUS_OK;
    }
    offset_out->i32 = (int32_t)MIN(place->offset, INT32_MAX);
    return place->offset <= INT32_MAX
               ? STATUS_OK
               : diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_NUMERIC_VALUE_OUT_OF_RANGE,
                           "lo_lseek result out of range for large-object descriptor %d",
                           request->descriptor);
}

static enum status
read_at(struct sql_context *cx, struct large_descriptor *place, int64_t size,
        struct arena *arena, struct value *bytes_out)
{
    struct large_object object;
    TRY(find_to_read(cx, place, TO_READ, &object));
    if (size < 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                         "requested length cannot be negative");
    }
    size = MAX(MIN(size, object.size - place->offset), 0);
    if (size > (int64_t)TUPLE_VALUE_MAX) {
        return diag_fail(cx->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "large object read request is too large");
    }
    bool fits = cx->memory_limit_bytes == 0 ||
                arena->used_bytes + (uint64_t)size <= cx->memory_limit_bytes;
    uint8_t *bytes = fits ? arena_try_alloc(arena, (size_t)size + 1) : NULL;
    if (bytes == NULL) {
        return sql_out_of_memory(cx);
    }
    TRY(large_object_read(cx, object.id, place->offset, bytes, (size_t)size));
    place->offset += size;
    bytes_out->bytes = slice_make(bytes, (size_t)size);
    return STATUS_OK;
}

static enum status
write_at(struct sql_context *cx, struct large_descriptor *place, struct slice bytes)
{
    struct large_object object;
    TRY(lock_allowed(cx, place, TO_WRITE, &object));
    if ((int64_t)bytes.size > LARGE_OBJECT_BYTES_MAX - place->offset) {
        return bad_value(cx, "large object write request size", (int64_t)bytes.size);
    }
    TRY(large_object_write(cx, &object, place->offset, bytes));
    place->offset += (int64_t)bytes.size;
    return STATUS_OK;
}

static enum status
resize(struct sql_context *cx, const struct large_descriptor *place, int64_t size)
{
    struct large_object object;
    TRY(lock_allowed(cx, place, TO_WRITE, &object));
    return size < 0 || size > LARGE_OBJECT_BYTES_MAX
               ? bad_value(cx, "large object truncation target", size)
               : large_object_resize(cx, &object, size);
}

static enum status
unlink_object(struct sql_context *cx, const struct large_descriptor *place)
{
    struct large_descriptors *all = cx->session->transaction.large_descriptors;
    struct large_object object;
    TRY(lock_allowed(cx, place, RIGHT_OWNER, &object));
    for (unsigned i = 0; all != NULL && i < all->capacity; i++) {
        if (all->items[i].object == object.id) {
            close_descriptor(all, i);
        }
    }
    return large_object_drop(cx, &object);
}

/* ---- calls ---- */

static enum status
call_by_descriptor(struct sql_context *cx, const struct func_call *call,
                   const struct large_request *request, struct value *out)
{
    struct large_descriptors *all = cx->session->transaction.large_descriptors;
    unsigned no = (unsigned)request->descriptor;
    if (all == NULL || no >= all->capacity || all->items[no].object == 0) {
        return diag_fail(cx->diag, STATUS_INVALID, SQLSTATE_UNDEFINED_OBJECT,
                         "invalid large-object descriptor: %d", request->descriptor);
    }
    struct large_descriptor *place = &all->items[no];
    switch (request->verb) {
    case LARGE_READ:
        return read_at(cx, place, request->size, call->arena, out);
    case LARGE_WRITE:
        out->i32 = (int32_t)request->bytes.size;
        return write_at(cx, place, request->bytes);
    case LARGE_SEEK:
        return seek(cx, place, request, call->result_type, out);
    case LARGE_TRUNCATE:
        return resize(cx, place, request->size);
    default:
        close_descriptor(all, no);
        return STATUS_OK;
    }
}

static enum status
dispatch(struct sql_context *cx, const struct func_call *call,
         const struct large_request *request, struct snapshot of_statement, struct value *out)
{
    struct large_descriptor place = {.object = request->object,
                                     .role = sql_role(cx),
                                     .may_write = true,
                                     .snapshot = of_statement};
    switch (request->verb) {
    case LARGE_CREATE:
        TRY(large_object_create(cx, &place.object));
        out->u32 = place.object;
        return write_at(cx, &place, request->bytes);
    case LARGE_UNLINK:
        out->i32 = 1;
        return unlink_object(cx, &place);
    case LARGE_GET:
        TRY(only_read(cx, &place));
        TRY(move_to(cx, &place, 0, request->offset));
        return read_at(cx, &place, request->size, call->arena, out);
    case LARGE_PUT:
        out->bytes = slice_from_text("");
        TRY(move_to(cx, &place, 0, request->offset));
        return write_at(cx, &place, request->bytes);
    case LARGE_OPEN:
        return open_descriptor(cx, place, request->mode, &out->i32);
    default:
        return call_by_descriptor(cx, call, request, out);
    }
}

enum status
large_objects__call(struct func_call *call, const struct large_request *request,
                    struct value *result_out)
{
    struct sql_context cx = *call->cx;
    if (cx.txn == NULL || txn_looks_at_newest(cx.txn)) {
        return diag_fail(call->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "large objects are not supported while a constraint is enforced");
    }
    const bool is_read_only = txn_read_only(cx.txn);
    if (request->verb == LARGE_CREATE || request->verb == LARGE_UNLINK ||
        request->verb == LARGE_PUT || request->verb == LARGE_WRITE ||
        request->verb == LARGE_TRUNCATE) { /* the binder does not see a domain's CHECK */
        TRY(session_forbid_maintenance(cx.session, "a change of a large object"));
    }
    TRY(txn_check(cx.txn, call->diag)); /* each call takes a command number */
    const struct snapshot own = txn_snapshot(cx.txn);
    struct arena arena;
    arena_init(&arena);
    cx.arena = &arena;
    cx.diag = call->diag;
    if (txn_isolation(cx.txn) == ISOLATION_READ_COMMITTED) {
        txn_look_through(cx.txn, txn_newest_snapshot(cx.txn));
    }
    txn_next_command(cx.txn);
    txn_set_read_only(cx.txn, false); /* PostgreSQL 15 lets READ ONLY change large objects */
    enum status status = dispatch(&cx, call, request, own, result_out);
    txn_set_read_only(cx.txn, is_read_only);
    txn_look_through(cx.txn, own);
    arena_deinit(&arena);
    return status;
}
