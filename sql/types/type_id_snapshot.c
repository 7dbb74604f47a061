/* type_id_snapshot.c: pg_snapshot and txid_snapshot: "10:20:10,14,15". See id_snapshot.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/types/id_snapshot.h"
#include "sql/types/type_internal.h"

#include <inttypes.h>
#include <stdlib.h>

#define COUNT_BYTES 4U
#define ID_BYTES 8U

struct slice
id_snapshot_make(uint64_t xmin, uint64_t xmax, const uint64_t *running, size_t running_count,
                 struct arena *arena)
{
    struct buf bytes = BUF_EMPTY;
    type__put_big(&bytes, running_count, COUNT_BYTES);
    type__put_big(&bytes, xmin, ID_BYTES);
    type__put_big(&bytes, xmax, ID_BYTES);
    for (size_t i = 0; i < running_count; i++) {
        type__put_big(&bytes, running[i], ID_BYTES);
    }
    const struct slice snapshot = arena_copy(arena, buf_slice(&bytes));
    buf_deinit(&bytes);
    return snapshot;
}

size_t
id_snapshot_count(struct slice snapshot)
{
    return (snapshot.size - COUNT_BYTES) / ID_BYTES;
}

uint64_t
id_snapshot_at(struct slice snapshot, size_t no)
{
    struct reader in =
        reader_make(slice_make(snapshot.data + COUNT_BYTES + no * ID_BYTES, ID_BYTES));
    return read_be64(&in);
}

bool
id_snapshot_sees(struct slice snapshot, uint64_t id)
{
    size_t low = ID_SNAPSHOT_RUNNING, high = id_snapshot_count(snapshot);
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        const uint64_t running = id_snapshot_at(snapshot, middle);
        if (running == id) {
            return false;
        }
        low = running < id ? middle + 1 : low;
        high = running < id ? high : middle;
    }
    return id < id_snapshot_at(snapshot, ID_SNAPSHOT_XMAX);
}

/* Drops repeated ids. False: the ids make no snapshot. */
static bool
finish(uint64_t *ids, size_t count, struct arena *arena, struct value *out)
{
    const uint64_t xmin = ids[ID_SNAPSHOT_XMIN], xmax = ids[ID_SNAPSHOT_XMAX];
    uint64_t *running = ids + ID_SNAPSHOT_RUNNING, last = 0;
    size_t kept = 0;
    if ((uint32_t)xmin == 0 || (uint32_t)xmax == 0 || xmax < xmin) {
        return false;
    }
    for (size_t i = ID_SNAPSHOT_RUNNING; i < count; i++) {
        const uint64_t id = ids[i];
        if (id < MAX(xmin, last) || id >= xmax) {
            return false;
        }
        running[kept] = id;
        kept += id != last;
        last = id;
    }
    out->bytes = id_snapshot_make(xmin, xmax, running, kept, arena);
    return true;
}

static enum status
snapshot_read(const struct styled_text *source, struct arena *arena, struct value *out,
              struct diag *diag)
{
    char *at = arena_strndup(arena, source->text.data, source->text.size);
    size_t room = ID_SNAPSHOT_RUNNING + 1, count = 0;
    for (const char *comma = strchr(at, ','); comma != NULL; comma = strchr(comma + 1, ',')) {
        room++;
    }
    uint64_t *ids = arena_array(arena, uint64_t, room);
    bool is_good = true;
    while (is_good && (*at != '\0' || count < ID_SNAPSHOT_RUNNING)) {
        const bool is_bound = count < ID_SNAPSHOT_RUNNING;
        ids[count++] = strtoull(at, &at, 10);
        is_good = is_bound ? *at == ':' : *at == ',' || *at == '\0';
        at += *at != '\0';
    }
    return is_good && finish(ids, count, arena, out)
               ? STATUS_OK
               : type__bad_text("pg_snapshot", source->text, diag);
}

static void
snapshot_show(const struct type *type, const struct value *value,
              const struct text_style *style, struct buf *out)
{
    UNUSED(type);
    UNUSED(style);
    for (size_t i = 0; i < id_snapshot_count(value->bytes); i++) {
        buf_printf(out, "%s%" PRIu64 "%s", i > ID_SNAPSHOT_RUNNING ? "," : "",
                   id_snapshot_at(value->bytes, i), i < ID_SNAPSHOT_RUNNING ? ":" : "");
    }
}

static enum status
snapshot_receive(const struct type *type, int32_t typmod, struct slice bytes,
                 struct arena *arena, struct value *out, struct diag *diag)
{
    struct reader in = reader_make(bytes);
    const size_t count = (size_t)read_be32(&in) + ID_SNAPSHOT_RUNNING;
    UNUSED(type);
    UNUSED(typmod);
    if (bytes.size != COUNT_BYTES + count * ID_BYTES) {
        return type__bad_binary(diag);
    }
    uint64_t *ids = arena_array(arena, uint64_t, count);
    for (size_t i = 0; i < count; i++) {
        ids[i] = read_be64(&in);
    }
    return finish(ids, count, arena, out) ? STATUS_OK : type__bad_binary(diag);
}

const struct type_ops type_id_snapshot_ops = {.read = snapshot_read,
                                              .show = snapshot_show,
                                              .receive = snapshot_receive,
                                              .send = type__send_stored};
