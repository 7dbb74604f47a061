/* farewell.c: see farewell.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/client/farewell.h"
#include "node/client/frontend_internal.h"

#include <stdlib.h>

#define NS_PER_MS INT64_C(1000000)
#define DROP_TURN_BYTES ((size_t)1 << 20) /* then others have their turn */

struct farewell {
    struct list link; /* in lane->farewells, the oldest first */
    struct lane *lane;
    struct stream *stream;
    struct loop_timer *timer;
};

static void
end(struct farewell *farewell)
{
    list_remove(&farewell->link);
    farewell->lane->farewell_count--;
    loop_timer_delete(farewell->timer);
    stream_close(farewell->stream);
    free(farewell);
}

static void
timed_out(void *arg)
{
    end(arg);
}

/* stream_ready_fn: drops what has come. */
static void
drop_input(void *arg, struct stream *stream, unsigned ready)
{
    struct farewell *farewell = arg;
    UNUSED(ready);
    char dropped[16 << 10];
    enum status status = STATUS_OK;
    for (size_t total = 0, got = 0; status == STATUS_OK && total < DROP_TURN_BYTES;
         total += got) {
        status = stream_read(stream, dropped, sizeof(dropped), &got, NULL);
    }
    if (status != STATUS_OK && status != STATUS_AGAIN) {
        end(farewell);
    }
}

void
farewell(struct lane *lane, struct stream *stream)
{
    struct farewell *oldest = LIST_FIRST(&lane->farewells, struct farewell, link);
    if (oldest != NULL && lane->farewell_count >= FAREWELLS_MAX / lane->frontend->lane_count) {
        end(oldest);
    }
    struct farewell *farewell = calloc(1, sizeof(*farewell));
    ASSERT(farewell != NULL);
    farewell->lane = lane;
    farewell->stream = stream;
    farewell->timer = loop_timer_new(lane->loop, timed_out, farewell);
    list_push_back(&lane->farewells, &farewell->link);
    lane->farewell_count++;
    stream_finish(stream);
    stream_attach(stream, lane->loop, drop_input, farewell);
    stream_watch(stream, STREAM_READABLE);
    loop_timer_start(farewell->timer, FAREWELL_MS * NS_PER_MS);
}

void
farewells_close(struct lane *lane)
{
    LIST_EACH(link, &lane->farewells)
    {
        end(LIST_ITEM(link, struct farewell, link));
    }
}
