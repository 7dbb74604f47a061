/* lingering_close.c: see lingering_close.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/client/lingering_close.h"
#include "node/client/frontend_internal.h"

#include <stdlib.h>

#define NS_PER_MS INT64_C(1000000)
#define DROP_TURN_BYTES ((size_t)1 << 20) /* then others have their turn */

struct lingering {
    struct list link; /* in lane->lingering, the oldest first */
    struct lane *lane;
    struct stream *stream;
    struct loop_timer *timer;
};

static void
end(struct lingering *lingering)
{
    list_remove(&lingering->link);
    lingering->lane->lingering_count--;
    loop_timer_delete(lingering->timer);
    stream_close(lingering->stream);
    free(lingering);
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
    struct lingering *lingering = arg;
    UNUSED(ready);
    char dropped[16 << 10];
    enum status status = STATUS_OK;
    for (size_t total = 0, got = 0; status == STATUS_OK && total < DROP_TURN_BYTES;
         total += got) {
        status = stream_read(stream, dropped, sizeof(dropped), &got, NULL);
    }
    if (status != STATUS_OK && status != STATUS_AGAIN) {
        end(lingering);
    }
}

void
lingering_close(struct lane *lane, struct stream *stream)
{
    struct lingering *oldest = LIST_FIRST(&lane->lingering, struct lingering, link);
    if (oldest != NULL && lane->lingering_count >= LINGERING_MAX / lane->frontend->lane_count) {
        end(oldest);
    }
    struct lingering *lingering = calloc(1, sizeof(*lingering));
    ASSERT(lingering != NULL);
    lingering->lane = lane;
    lingering->stream = stream;
    lingering->timer = loop_timer_new(lane->loop, timed_out, lingering);
    list_push_back(&lane->lingering, &lingering->link);
    lane->lingering_count++;
    stream_finish(stream);
    stream_attach(stream, lane->loop, drop_input, lingering);
    stream_watch(stream, STREAM_READABLE);
    loop_timer_start(lingering->timer, LINGER_MS * NS_PER_MS);
}

void
lingering_close_all(struct lane *lane)
{
    LIST_EACH(link, &lane->lingering)
    {
        end(LIST_ITEM(link, struct lingering, link));
    }
}
