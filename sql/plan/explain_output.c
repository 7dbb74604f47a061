/* explain_output.c: see explain_output.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/plan/explain_output.h"

#include "sql/types/json.h"

#include <ctype.h>

static const struct explain_group query_group = {.name = "Query", .is_item = true};

static void
new_line(struct explain_output *out)
{
    buf_printf(&out->text, "\n%*s", (int)out->indent, "");
}

static void
append_tag(struct explain_output *out, const char *opening, const char *name)
{
    buf_append_text(&out->text, opening);
    for (; *name != '\0'; name++) {
        buf_u8(&out->text, isalnum((uint8_t)*name) ? (uint8_t)*name : '-');
    }
    buf_append_text(&out->text, ">");
}

static void
append_string(struct explain_output *out, const char *value)
{
    if (out->format == EXPLAIN_JSON || out->format == EXPLAIN_YAML) {
        json_append_string(slice_from_text(value), &out->text);
        return;
    }
    for (; *value != '\0'; value++) {
        const char *entity = *value == '&'   ? "&amp;"
                             : *value == '<' ? "&lt;"
                             : *value == '>' ? "&gt;"
                                             : NULL;
        if (out->format == EXPLAIN_XML && entity != NULL) {
            buf_append_text(&out->text, entity);
        } else {
            buf_u8(&out->text, (uint8_t)*value);
        }
    }
}

/* Writes what stands before a value. */
static void
begin_value(struct explain_output *out, const char *name, bool is_item)
{
    switch (out->format) {
    case EXPLAIN_TEXT:
        buf_printf(&out->text, "%*s%s: ", (int)out->indent, "", name);
        break;
    case EXPLAIN_JSON:
        buf_append_text(&out->text, out->is_first ? "" : ",");
        new_line(out);
        if (!is_item) {
            buf_printf(&out->text, "\"%s\": ", name);
        }
        break;
    case EXPLAIN_YAML:
        if (!out->is_first) {
            new_line(out);
        }
        buf_printf(&out->text, "%s%s ", is_item ? "" : name, is_item ? "-" : ":");
        break;
    case EXPLAIN_XML:
        new_line(out);
        append_tag(out, "<", name);
        break;
    }
    out->is_first = false;
}

static void
end_value(struct explain_output *out, const char *name)
{
    if (out->format == EXPLAIN_XML) {
        append_tag(out, "</", name);
    } else if (out->format == EXPLAIN_TEXT) {
        buf_append_text(&out->text, "\n");
    }
}

void
explain_open(struct explain_output *out, const struct explain_group *group)
{
    if (out->format == EXPLAIN_TEXT) {
        return;
    }
    begin_value(out, group->name, group->is_item);
    if (out->format == EXPLAIN_JSON) {
        buf_append_text(&out->text, group->is_list ? "[" : "{");
    }
    out->is_first = out->format == EXPLAIN_JSON || group->is_item;
    out->indent += 2;
}

void
explain_close(struct explain_output *out, const struct explain_group *group)
{
    if (out->format == EXPLAIN_TEXT) {
        return;
    }
    out->indent -= 2;
    out->is_first = false;
    if (out->format != EXPLAIN_YAML) {
        new_line(out);
    }
    if (out->format == EXPLAIN_JSON) {
        buf_append_text(&out->text, group->is_list ? "]" : "}");
    }
    end_value(out, group->name);
}

void
explain_begin(struct explain_output *out)
{
    if (out->format == EXPLAIN_JSON || out->format == EXPLAIN_XML) {
        buf_append_text(&out->text,
                        out->format == EXPLAIN_JSON
                            ? "["
                            : "<explain xmlns=\"http://www.postgresql.org/2009/explain\">");
        out->indent = 2;
    }
    out->is_first = true;
    explain_open(out, &query_group);
}

void
explain_next_query(struct explain_output *out)
{
    explain_close(out, &query_group);
    buf_append_text(&out->text, out->format == EXPLAIN_TEXT ? "\n" : "");
    explain_open(out, &query_group);
}

void
explain_end(struct explain_output *out)
{
    explain_close(out, &query_group);
    buf_append_text(&out->text, out->format == EXPLAIN_JSON  ? "\n]"
                                : out->format == EXPLAIN_XML ? "\n</explain>"
                                                             : "");
}

void
explain_text(struct explain_output *out, const char *name, const char *value)
{
    if (value != NULL) {
        begin_value(out, name, false);
        append_string(out, value);
        end_value(out, name);
    }
}

void
explain_list(struct explain_output *out, const char *name, const char *const *values,
             unsigned count)
{
    if (count == 0) {
        return;
    }
    if (out->format == EXPLAIN_YAML || out->format == EXPLAIN_XML) {
        const struct explain_group list = {.name = name, .is_list = true};
        explain_open(out, &list);
        for (unsigned i = 0; i < count; i++) {
            begin_value(out, "Item", true);
            append_string(out, values[i]);
            end_value(out, "Item");
        }
        explain_close(out, &list);
        return;
    }
    begin_value(out, name, false);
    for (unsigned i = 0; i < count; i++) {
        buf_append_text(&out->text, i > 0 ? ", " : out->format == EXPLAIN_JSON ? "[" : "");
        append_string(out, values[i]);
    }
    buf_append_text(&out->text, out->format == EXPLAIN_JSON ? "]" : "");
    end_value(out, name);
}

void
explain_bool(struct explain_output *out, const char *name, bool value)
{
    begin_value(out, name, false);
    buf_append_text(&out->text, value ? "true" : "false");
    end_value(out, name);
}

void
explain_number(struct explain_output *out, const char *name, double value, int decimals)
{
    begin_value(out, name, false);
    buf_printf(&out->text, "%.*f", decimals, value);
    end_value(out, name);
}

void
explain_duration(struct explain_output *out, const char *name, double duration_ns)
{
    begin_value(out, name, false);
    buf_printf(&out->text, "%.3f%s", duration_ns / 1e6,
               out->format == EXPLAIN_TEXT ? " ms" : "");
    end_value(out, name);
}
