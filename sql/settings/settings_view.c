/* settings_view.c: the rows of pg_settings; see settings.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/columns.h"
#include "sql/settings/settings.h"

static struct value
text_value(const char *text)
{
    return text == NULL ? (struct value){.is_null = true}
                        : (struct value){.bytes = slice_from_text(text)};
}

/* Numbers stand in pg_settings as they are counted, without a unit. */
static const char *
view_value(struct arena *arena, const struct settings *settings, enum setting_id id)
{
    enum setting_type type = setting_table[id].type;
    return type == SETTING_INT || type == SETTING_REAL
               ? arena_printf(arena, "%.15g", settings_number(settings, id))
               : arena_strdup(arena, settings_get(settings, setting_table[id].name));
}

void
settings_view(const struct settings *settings, bool with_restricted, struct view_rows *rows)
{
    static const char *const types[] = {"bool", "integer", "real", "string", "enum"};
    for (unsigned i = 0; i < SETTING_COUNT; i++) {
        const struct setting *setting = &setting_table[i];
        if (!with_restricted && settings_is_restricted(setting->name)) {
            continue;
        }
        const struct setting_slot *slot = &settings->slots[i];
        bool is_number = setting->type == SETTING_INT || setting->type == SETTING_REAL;
        struct value *v = view_rows_add(rows);
        v[COL_PG_SETTINGS_NAME] = text_value(setting->name);
        v[COL_PG_SETTINGS_SETTING] =
            text_value(view_value(rows->arena, settings, (enum setting_id)i));
        v[COL_PG_SETTINGS_UNIT] = text_value(is_number ? setting->choices : NULL);
        v[COL_PG_SETTINGS_CATEGORY] = text_value(setting->category);
        v[COL_PG_SETTINGS_SHORT_DESC] = text_value(setting->about);
        v[COL_PG_SETTINGS_CONTEXT] = text_value(setting->context == 'u' ? "user" : "internal");
        v[COL_PG_SETTINGS_VARTYPE] = text_value(types[setting->type]);
        v[COL_PG_SETTINGS_SOURCE] = text_value(slot->value == NULL ? "default" : "session");
        v[COL_PG_SETTINGS_BOOT_VAL] = text_value(setting->value);
        v[COL_PG_SETTINGS_RESET_VAL] = text_value(
            arena_strdup(rows->arena, settings_reset_value(settings, (enum setting_id)i)));
        v[COL_PG_SETTINGS_PENDING_RESTART] = (struct value){.b = 0};
    }
}
