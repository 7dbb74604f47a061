/* release.c: see release.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/release.h"
#include "base/crc.h"
#include "base/errors.h"
#include "base/sched.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PART_BASE 1000U

static uint32_t
first_checksum(const void *data, size_t size)
{
    return crc32c(0, data, size);
}

const struct release_format first_format = {
    .number = 1, .since = RELEASE_FIRST, .checksum = first_checksum};

const struct release *
release_running(void)
{
    return UNLIKELY(sched_mine != NULL) ? sched_mine->ops->release(sched_mine) : &this_release;
}

const struct release_format *
release_format_at(const struct release_format *formats, uint32_t version)
{
    while (formats->since > version && formats->before != NULL) {
        formats = formats->before;
    }
    return formats;
}

const struct release_format *
release_format_find(const struct release_format *formats, uint32_t number)
{
    while (formats != NULL && formats->number != MAX(number, 1U)) {
        formats = formats->before;
    }
    return formats;
}

struct release_text
release_text(uint32_t version)
{
    struct release_text out = {0};
    snprintf(out.text, sizeof(out.text), "%u.%u.%u", version / PART_BASE / PART_BASE,
             version / PART_BASE % PART_BASE, version % PART_BASE);
    return out;
}

uint32_t
release_parse(const char *text)
{
    uint32_t version = 0;
    const char *at = text;
    for (int part = 0; part < 3; part++) {
        char *end = NULL;
        version = version * PART_BASE + (uint32_t)(strtoul(at, &end, 10) % PART_BASE);
        at = end + (*end == '.');
    }
    return strcmp(text, release_text(version).text) == 0 ? version : 0;
}

enum status
release_check_reads(uint32_t needed, const char *what, struct diag *diag)
{
    if (needed <= release_running()->version) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "%s needs RustyDB %s or newer, and this is RustyDB %s", what,
              release_text(needed).text, release_text(release_running()->version).text);
    diag_hint(diag, "Start RustyDB %s or newer.", release_text(needed).text);
    return STATUS_UNSUPPORTED;
}

enum status
release_check_cluster(uint32_t cluster_version, struct diag *diag)
{
    if (cluster_version >= release_running()->upgrades_from) {
        return release_check_reads(cluster_version, "the cluster", diag);
    }
    diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "RustyDB %s cannot upgrade from cluster version %s",
              release_text(release_running()->version).text,
              release_text(cluster_version).text);
    diag_hint(diag, "First run `rusty-db-cluster upgrade --to %s`, and finalize.",
              release_text(release_running()->upgrades_from).text);
    return STATUS_UNSUPPORTED;
}

enum status
release_refuse_until(struct diag *diag, uint32_t version, const char *what)
{
    diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "%s needs cluster version %s", what, release_text(version).text);
    diag_hint(diag, "Run `rusty-db-cluster finalize`.");
    return STATUS_UNSUPPORTED;
}
