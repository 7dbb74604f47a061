/* explain_output.h: the document that EXPLAIN writes, as text, JSON, YAML or XML.
 *
 * Promises: the layout is PostgreSQL's. The text format shows no groups, and one line for each
 *           property.
 * Owns:     `text`, which the caller frees.
 * Thread:   the session's.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/codec.h"

enum explain_format { EXPLAIN_TEXT, EXPLAIN_JSON, EXPLAIN_YAML, EXPLAIN_XML };

struct explain_output {
    enum explain_format format;
    struct buf text;
    unsigned indent; /* in spaces */
    bool is_first;   /* JSON: no comma before the next item; YAML: no new line */
};

struct explain_group {
    const char *name;
    bool is_item; /* of a list: only XML shows its name */
    bool is_list;
};

void explain_begin(struct explain_output *out);
void explain_next_query(struct explain_output *out); /* rules can make several of one */
void explain_end(struct explain_output *out);
void explain_open(struct explain_output *out, const struct explain_group *group);
void explain_close(struct explain_output *out, const struct explain_group *group);
/* A value that is NULL and a list that is empty are left out. */
void explain_text(struct explain_output *out, const char *name, const char *value);
void explain_list(struct explain_output *out, const char *name, const char *const *values,
                  unsigned count);
void explain_bool(struct explain_output *out, const char *name, bool value);
void explain_number(struct explain_output *out, const char *name, double value, int decimals);
void explain_duration(struct explain_output *out, const char *name, double duration_ns);
