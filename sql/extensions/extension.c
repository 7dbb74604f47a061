/* extension.c: see extension.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/extension.h"
#include "sql/func/base_type.h"

#include <strings.h>

#define EXTENSION(folder) extern const struct extension extension_##folder;
#include "sql/extensions/folders.def"
#undef EXTENSION

const struct extension *
extension_at(unsigned no)
{
    static const struct extension *const all[] = {
#define EXTENSION(folder) &extension_##folder,
#include "sql/extensions/folders.def"
#undef EXTENSION
        NULL};
    return all[MIN(no, ARRAY_SIZE(all) - 1)];
}

const struct extension *
extension_by_name(const char *name)
{
    const struct extension *one = extension_at(0);
    for (unsigned no = 1; one != NULL && strcmp(one->name, name) != 0; no++) {
        one = extension_at(no);
    }
    return one;
}

const char *
extension_version_at(const struct extension *extension, unsigned no)
{
    unsigned count = 0;
    while (extension->older_versions != NULL && extension->older_versions[count] != NULL) {
        count++;
    }
    return no < count ? extension->older_versions[no] : no == count ? extension->version : NULL;
}

int
extension_version_no(const struct extension *extension, const char *version)
{
    const char *one;
    for (unsigned no = 0; (one = extension_version_at(extension, no)) != NULL; no++) {
        if (strcmp(one, version) == 0) {
            return (int)no;
        }
    }
    return -1;
}

bool
extension_version_has(const struct extension *extension, const char *version, const char *since)
{
    return since == NULL ||
           extension_version_no(extension, since) <= extension_version_no(extension, version);
}

bool
extension_version_is_built(const struct extension *extension, const char *version)
{
    return extension->has_older_members ? extension_version_no(extension, version) >= 0
                                        : strcmp(version, extension->version) == 0;
}

const struct extension_function *
extension_function(const char *extension, const char *symbol)
{
    const struct extension *owner = extension_by_name(extension);
    for (unsigned i = 0; owner != NULL && i < owner->function_count; i++) {
        if (strcmp(owner->functions[i].symbol, symbol) == 0) {
            return &owner->functions[i];
        }
    }
    return NULL;
}

const struct type *
extension_model(const char *name)
{
    const struct extension *one;
    for (unsigned no = 0; (one = extension_at(no)) != NULL; no++) {
        for (unsigned i = 0; i < one->type_count; i++) {
            const struct type *model = &one->types[i];
            const struct type *ascii =
                model->extras != NULL ? model->extras->ascii_model : NULL;
            if (strcmp(model->name, name) == 0) {
                return model;
            }
            if (ascii != NULL && strcmp(ascii->name, name) == 0) {
                return ascii;
            }
        }
    }
    return base_type_by_name(name);
}

const struct extension_setting *
extension_setting(const char *name)
{
    const struct extension *one;
    for (unsigned no = 0; (one = extension_at(no)) != NULL; no++) {
        for (unsigned i = 0; i < one->setting_count; i++) {
            if (strcasecmp(one->settings[i].name, name) == 0) {
                return &one->settings[i];
            }
        }
    }
    return NULL;
}

const char *
extension_io_suffix(enum type_io no)
{
    static const char *const suffixes[IO_COUNT] = {"in", "out", "recv", "send"};
    return suffixes[no];
}
