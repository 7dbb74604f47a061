/* analyze_due.c: see analyze_due.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/maintenance/analyze_due.h"
#include "sql/catalog/rows/change.h"
#include "sql/settings/options.h"

#include <math.h>
#include <stdlib.h>

#define THRESHOLD_ROWS 50

/* The value of "name=value", or NULL if the option has another name. */
static const char *
value_of(const char *option, const char *name)
{
    size_t length = strlen(name);
    return strncmp(option, name, length) == 0 && option[length] == '=' ? option + length + 1
                                                                       : NULL;
}

enum status
analyze_is_due(struct sql_context *cx, const struct table_def *table,
               const struct table_changes *changes, bool *is_due_out)
{
    double threshold = THRESHOLD_ROWS, share = changes->percent / 100.0;
    bool is_enabled = true;
    char **options;
    unsigned count;
    TRY(catalog_options(cx, table->id, &options, &count));
    for (unsigned i = 0; i < count; i++) {
        const char *text = value_of(options[i], "autovacuum_analyze_threshold");
        threshold = text != NULL ? strtod(text, NULL) : threshold;
        text = value_of(options[i], "autovacuum_analyze_scale_factor");
        share = text != NULL ? strtod(text, NULL) : share;
        text = value_of(options[i], "autovacuum_enabled");
        const struct ast_option option = {.name = "autovacuum_enabled", .value = text};
        TRY(text != NULL ? option_bool(cx, &option, &is_enabled) : STATUS_OK);
    }
    /* pg_class.reltuples is a float4, so that a large table's count is compared as one. */
    float counted = (float)MAX(table->row_count, 0);
    double changed =
        MAX((double)changes->changed_rows, (double)fabsf((float)changes->live_rows - counted));
    *is_due_out = is_enabled && changed > threshold + share * (double)counted;
    return STATUS_OK;
}
