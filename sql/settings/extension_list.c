/* extension_list.c: see extension_list.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/settings/extension_list.h"
#include "sql/catalog/columns.h"
#include "sql/catalog/objects/extension.h"
#include "sql/catalog/rows/change.h"
#include "sql/extensions/extension.h"

#include <strings.h>

/* A value that was not checked when it was set may be bad, and then counts as the default. */
static const char *
counted_value(struct sql_context *cx, const struct extension_setting *member, const char *value)
{
    struct sql_context quiet = *cx;
    quiet.diag = &(struct diag){0};
    return value != NULL &&
                   settings_check_of_extension(&quiet, member->name, &value) == STATUS_OK
               ? arena_strdup(cx->arena, value)
               : member->value;
}

enum status
settings_each_of_extensions(struct sql_context *cx, const struct settings *settings,
                            settings_each_fn each, void *arg)
{
    const struct extension *one;
    for (unsigned no = 0; (one = extension_at(no)) != NULL; no++) {
        struct installed_extension *installed = NULL;
        TRY(one->setting_count > 0 ? catalog_extension_by_name(cx, one->name, &installed)
                                   : STATUS_OK);
        for (unsigned i = 0; installed != NULL && i < one->setting_count; i++) {
            const struct extension_setting *member = &one->settings[i];
            const char *value = settings_get(settings, member->name);
            TRY(each(arg, member->name, counted_value(cx, member, value), member->about));
        }
    }
    return STATUS_OK;
}

struct listing {
    struct sql_context *cx;
    const struct settings *settings;
    struct view_rows *rows;
};

struct startup {
    const char *name, *value;
};

static void
find_startup(void *arg, const char *name, const char *value)
{
    struct startup *wanted = arg;
    wanted->value = strcasecmp(name, wanted->name) == 0 ? value : wanted->value;
}

static struct value
text_of(const char *text)
{
    return (struct value){.bytes = slice_from_text(text)};
}

/* settings_each_fn */
static enum status
add_row(void *arg, const char *name, const char *value, const char *about)
{
    const struct listing *list = arg;
    const struct extension_setting *member = extension_setting(name);
    struct arena *arena = list->rows->arena;
    struct startup startup = {name, NULL};
    settings_each_startup(list->settings, find_startup, &startup);
    const char *now = settings_get(list->settings, name);
    const bool is_set = now != NULL && *now != '\0' && now != startup.value;
    struct value *v = view_rows_add(list->rows);
    v[COL_PG_SETTINGS_NAME] = text_of(name);
    v[COL_PG_SETTINGS_SETTING] = text_of(arena_strdup(arena, value));
    v[COL_PG_SETTINGS_CATEGORY] = text_of("Customized Options");
    v[COL_PG_SETTINGS_SHORT_DESC] = text_of(about);
    v[COL_PG_SETTINGS_CONTEXT] = text_of("user");
    v[COL_PG_SETTINGS_VARTYPE] = text_of("real");
    v[COL_PG_SETTINGS_SOURCE] = text_of(is_set ? "session" : "default");
    v[COL_PG_SETTINGS_MIN_VAL] = text_of(arena_printf(arena, "%g", member->min));
    v[COL_PG_SETTINGS_MAX_VAL] = text_of(arena_printf(arena, "%g", member->max));
    v[COL_PG_SETTINGS_BOOT_VAL] = text_of(member->value);
    v[COL_PG_SETTINGS_RESET_VAL] =
        text_of(arena_strdup(arena, counted_value(list->cx, member, startup.value)));
    v[COL_PG_SETTINGS_PENDING_RESTART] = (struct value){.b = 0};
    return STATUS_OK;
}

enum status
settings_view_of_extensions(struct sql_context *cx, const struct settings *settings,
                            struct view_rows *rows)
{
    return settings_each_of_extensions(cx, settings, add_row,
                                       &(struct listing){cx, settings, rows});
}
