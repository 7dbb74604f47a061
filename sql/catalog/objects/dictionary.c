/* dictionary.c: see dictionary.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/dictionary.h"
#include "sql/catalog/cache/search_path.h"
#include "sql/catalog/objects/extension.h"
#include "sql/extensions/extension.h"
#include "sql/func/func_catalog.h"
#include "sql/types/identifier.h"

/* *oid_out is 0 if the extension is NULL or has no dictionary. */
static enum status
dictionary_of(struct sql_context *cx, const struct installed_extension *extension,
              uint32_t *oid_out)
{
    const struct extension *code =
        extension != NULL ? extension_by_name(extension->name) : NULL;
    *oid_out = 0;
    return code == NULL || code->dictionary == NULL
               ? STATUS_OK
               : catalog_extension_symbol(cx, extension, code->dictionary, oid_out);
}

static enum status
is_on_path(struct sql_context *cx, uint32_t schema, bool *is_out)
{
    struct search_path_walk walk;
    TRY(search_path_first(cx, &walk));
    while (walk.schema != 0 && walk.schema != schema) {
        TRY(search_path_next(cx, &walk));
    }
    *is_out = walk.schema != 0;
    return STATUS_OK;
}

/* PostgreSQL has "simple", and a stemmer for each of its languages. */
static bool
is_of_postgres(const char *name)
{
    const char *suffix = strrchr(name, '_');
    return strcmp(name, "simple") == 0 || (suffix != NULL && strcmp(suffix, "_stem") == 0);
}

enum status
catalog_get_dictionary(struct sql_context *cx, const char *schema, uint32_t schema_id,
                       const char *name, uint32_t *oid_out)
{
    struct installed_extension *extension;
    if ((schema == NULL || schema_id == SCHEMA_PG_CATALOG) && is_of_postgres(name)) {
        return diag_fail(cx->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "text search dictionary \"%s\" is not supported", name);
    }
    TRY(catalog_extension_by_name(cx, name, &extension));
    TRY(dictionary_of(cx, extension, oid_out));
    bool found = *oid_out != 0 && extension->schema == schema_id;
    if (*oid_out != 0 && schema == NULL) {
        TRY(is_on_path(cx, extension->schema, &found));
    }
    return found ? STATUS_OK
                 : diag_fail(cx->diag, STATUS_NOT_FOUND, SQLSTATE_UNDEFINED_OBJECT,
                             "text search dictionary \"%s%s%s\" does not exist",
                             schema != NULL ? schema : "", schema != NULL ? "." : "", name);
}

static enum status
show_schema(struct sql_context *cx, uint32_t schema, struct buf *out)
{
    struct buf name = BUF_EMPTY;
    bool found = false;
    const enum status status = cx->catalog_hooks->schema_name(cx, schema, &name, &found);
    if (status == STATUS_OK && found) {
        identifier_show(sql_style(cx), buf_slice(&name), out);
        buf_append_text(out, ".");
    }
    buf_deinit(&name);
    return status;
}

static enum status
show_dictionary(struct sql_context *cx, uint32_t oid, struct buf *out, bool *found_out)
{
    struct installed_extension *extension;
    uint32_t own;
    bool is_visible;
    TRY(catalog_extension_of_member(cx, oid, &extension));
    TRY(dictionary_of(cx, extension, &own));
    *found_out = own != 0 && own == oid;
    if (!*found_out) {
        return STATUS_OK;
    }
    TRY(is_on_path(cx, extension->schema, &is_visible));
    TRY(is_visible ? STATUS_OK : show_schema(cx, extension->schema, out));
    identifier_show(sql_style(cx), slice_from_text(extension->name), out);
    return STATUS_OK;
}

/* It is called for each row of a result, so it leaves nothing in the statement's arena. */
enum status
catalog_dictionary_name(struct sql_context *cx, uint32_t oid, struct buf *out, bool *found_out)
{
    struct arena arena;
    struct sql_context shower = *cx;
    arena_init(&arena);
    shower.arena = &arena;
    const enum status status = show_dictionary(&shower, oid, out, found_out);
    arena_deinit(&arena);
    return status;
}
