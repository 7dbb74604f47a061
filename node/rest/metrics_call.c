/* metrics_call.c: the measurements in the text format of Prometheus.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/metrics/prometheus.h"
#include "node/rest/rest_internal.h"

enum status
rest__metrics(struct rest_call *call, struct diag *diag)
{
    struct buf text = BUF_EMPTY;
    UNUSED(diag);
    prometheus_write(call->rest->of.measurements, &text);
    call->text = strndup((const char *)text.data, text.size);
    ASSERT(call->text != NULL);
    call->type = PROMETHEUS_CONTENT_TYPE;
    buf_deinit(&text);
    return STATUS_OK;
}
