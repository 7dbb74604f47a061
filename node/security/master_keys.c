/* master_keys.c: see master_keys.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/security/master_keys.h"
#include "base/errors.h"

#include <ctype.h>
#include <openssl/err.h>
#include <openssl/evp.h>

enum status
keys_refuse(const char *message, const char *hint, struct diag *diag)
{
    diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR, "%s", message);
    diag_hint(diag, "%s See docs/ops/encryption.md.", hint);
    return STATUS_INVALID;
}

static bool
parse_masters(struct slice text, struct master_keys *keys)
{
    size_t digits = 0;
    for (size_t i = 0; i <= text.size; i++) {
        int value = i < text.size ? OPENSSL_hexchar2int(text.data[i]) : -1;
        if (value >= 0 && digits < 2 * MASTER_KEY_BYTES && keys->count < MASTER_KEYS_MAX) {
            uint8_t *byte = &keys->list[keys->count][digits++ / 2];
            *byte = (uint8_t)(*byte << 4 | value);
        } else if ((i == text.size || isspace(text.data[i])) &&
                   digits % (2 * MASTER_KEY_BYTES) == 0) {
            keys->count += digits > 0;
            digits = 0;
        } else {
            return false;
        }
    }
    return keys->count > 0;
}

/* `source` is a command that runs in `dir`, or a file if that is NULL. */
static enum status
read_masters(struct secret_source source, const char *dir, struct master_keys *keys,
             struct diag *diag)
{
    struct arena arena;
    struct slice text;
    arena_init(&arena);
    enum status status = dir == NULL ? secret_from_file(source, &arena, &text, diag)
                                     : secret_from_command(source, dir, &arena, &text, diag);
    if (status != STATUS_OK && dir == NULL) {
        diag_hint(diag,
                  "Name a file of mode 600 with keys as `openssl rand -hex 32` makes them.");
    } else if (status == STATUS_OK && !parse_masters(text, keys)) {
        status = keys_refuse("the master keys are not 1 to 8 lines of 64 hexadecimal digits",
                             "`openssl rand -hex 32` makes a key.", diag);
    }
    OPENSSL_cleanse((void *)(uintptr_t)text.data, text.size);
    arena_deinit(&arena);
    return status;
}

enum status
master_keys_read(const struct settings *settings, struct master_keys *keys, struct diag *diag)
{
    struct secret_source file = {"[storage] encryption_key_file",
                                 settings->storage_encryption_key_file};
    struct secret_source command = {"[storage] encryption_key_command",
                                    settings->storage_encryption_key_command};
    *keys = (struct master_keys){0};
    int source_count = (file.value[0] != '\0') + (command.value[0] != '\0');
    if (source_count != (settings->storage_encryption_enabled ? 1 : 0)) {
        return keys_refuse(
            "[storage] encryption_enabled does not agree with the sources of keys",
            "Set it together with either encryption_key_file or encryption_key_command.", diag);
    }
    if (source_count == 0) {
        return STATUS_OK;
    }
    return file.value[0] != '\0' ? read_masters(file, NULL, keys, diag)
                                 : read_masters(command, settings->home, keys, diag);
}

enum status
master_keys_from_file(struct secret_source file, struct master_keys *keys, struct diag *diag)
{
    *keys = (struct master_keys){0};
    return read_masters(file, NULL, keys, diag);
}

/* False: `in` was wrapped with another master key. */
static bool
key_wrap(const uint8_t master[MASTER_KEY_BYTES], bool wraps, struct slice in, uint8_t *out)
{
    int size = 0;
    EVP_CIPHER_CTX *context = EVP_CIPHER_CTX_new();
    ASSERT(context != NULL);
    ASSERT(EVP_CipherInit_ex2(context, EVP_aes_256_wrap(), master, NULL, wraps, NULL) == 1);
    bool done = EVP_CipherUpdate(context, out, &size, in.data, (int)in.size) == 1 && size > 0;
    EVP_CIPHER_CTX_free(context);
    ERR_clear_error();
    return done;
}

void
master_keys_wrap(const struct master_keys *keys, struct slice key, uint8_t *wrapped_out)
{
    ASSERT(keys->count > 0);
    ASSERT(key_wrap(keys->list[0], true, key, wrapped_out));
}

int
master_keys_unwrap(const struct master_keys *keys, struct slice wrapped, uint8_t *key_out)
{
    for (unsigned i = 0; i < keys->count; i++) {
        if (key_wrap(keys->list[i], false, wrapped, key_out)) {
            return (int)i;
        }
    }
    return -1;
}

void
master_keys_wipe(struct master_keys *keys)
{
    OPENSSL_cleanse(keys, sizeof(*keys));
}
