/* normal_form_func.c: normalize() and IS NORMALIZED. SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "base/normal_form.h"
#include "sql/func/implement.h"

#include <strings.h>

static enum status
read_form(struct func_call *call, struct slice name, struct normal_form *form_out)
{
    static const char *const names[] = {"NFD", "NFC", "NFKD", "NFKC"};
    for (unsigned i = 0; i < ARRAY_SIZE(names); i++) {
        if (name.size == strlen(names[i]) &&
            strncasecmp((const char *)name.data, names[i], name.size) == 0) {
            *form_out =
                (struct normal_form){.is_compatibility = i >= 2, .is_composed = i % 2 == 1};
            return STATUS_OK;
        }
    }
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_PARAMETER_VALUE,
                     "invalid normalization form: %.*s", (int)name.size,
                     (const char *)name.data);
}

static enum status
normalize(struct func_call *call, struct slice text, struct slice name,
          struct slice *normal_out)
{
    struct normal_form form = {0};
    TRY(read_form(call, name, &form));
    const size_t words = normal_form_room(text, form);
    TRY(func__check_room(call, call->arena, words * sizeof(uint32_t)));
    *normal_out = normal_form_of(text, form, arena_array(call->arena, uint32_t, words + 1));
    return STATUS_OK;
}

static enum status
test_normalized(struct func_call *call, struct slice text, struct slice name, struct value *out)
{
    struct slice normal;
    TRY(normalize(call, text, name, &normal));
    out->b = slice_equal(text, normal);
    return STATUS_OK;
}

DEFINE_ROWS(text_normalize, 2)
{
    return normalize(call, v[0].bytes, v[1].bytes, &out->bytes);
}

DEFINE_ROWS(text_normalize_nfc, 1)
{
    return normalize(call, v[0].bytes, slice_from_text("NFC"), &out->bytes);
}

DEFINE_ROWS(text_is_normalized, 2)
{
    return test_normalized(call, v[0].bytes, v[1].bytes, out);
}

DEFINE_ROWS(text_is_nfc, 1)
{
    return test_normalized(call, v[0].bytes, slice_from_text("NFC"), out);
}
