/* release.h: versions of RustyDB, and the formats that this binary knows.
 *
 * Promises: a version is a number that compares as releases do. A format is written only when
 *           its `since` is reached, so a binary of that version or later reads all there is.
 * Thread:   any.
 * See:      this_release.c, docs/ops/upgrade.md, docs/adr/0057-versions.md.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

#include <stddef.h>
#include <stdint.h>

#define RELEASE_NUMBER(major, minor, patch)                                                    \
    ((uint32_t)((major)*1000000 + (minor)*1000 + (patch)))
#define RELEASE_FIRST RELEASE_NUMBER(0, 6, 0) /* what counts where no version is recorded */

/* One format of pages or of log entries, in a list from the newest to `first_format`. */
struct release_format {
    uint16_t number;
    uint32_t since; /* the version that introduced it */
    uint32_t (*checksum)(const void *data, size_t size);
    const struct release_format *before;
};
extern const struct release_format first_format;

struct release {
    uint32_t version;
    uint32_t upgrades_from; /* the lowest cluster version that it works with */
    const struct release_format *entry_formats, *page_formats;
};
extern const struct release this_release; /* as linked; read it through release_running() */

/* `this_release`; on a thread of the simulator, the release of that thread's machine. */
const struct release *release_running(void);

/* The newest format that a binary of `version` reads. */
const struct release_format *release_format_at(const struct release_format *formats,
                                               uint32_t version);
/* NULL: this binary does not know it. Number 0 counts as 1. */
const struct release_format *release_format_find(const struct release_format *formats,
                                                 uint32_t number);

struct release_text {
    char text[16];
};
struct release_text release_text(uint32_t version); /* "0.6.1" */
/* The inverse; 0 for any text that release_text() does not give. */
uint32_t release_parse(const char *text);

/* STATUS_UNSUPPORTED if this binary is older than `needed`. `what` is the message's subject. */
MUST_CHECK enum status release_check_reads(uint32_t needed, const char *what,
                                           struct diag *diag);
/* Always STATUS_UNSUPPORTED (0A000): `what` has to wait for the `finalize` of `version`. */
MUST_CHECK enum status release_refuse_until(struct diag *diag, uint32_t version,
                                            const char *what);
/* STATUS_UNSUPPORTED if this binary is too old or too new for a cluster of that version. */
MUST_CHECK enum status release_check_cluster(uint32_t cluster_version, struct diag *diag);
