/* data_key.c: see data_key.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/security/data_key.h"
#include "base/durable_file.h"
#include "base/log.h"
#include "cluster/membership/identity.h"
#include "node/security/master_keys.h"

#include <openssl/crypto.h>
#include <openssl/rand.h>

#define KEY_NAME "key"
#define KEY_MAGIC "RDBDKEY1"
#define WRAPPED_BYTES (CIPHER_KEY_BYTES + KEY_WRAP_BYTES)

/* Everything secret, in one place so that it is wiped at once. */
struct key_set {
    struct master_keys masters;
    uint8_t data[WRAPPED_BYTES]; /* the key; OpenSSL wants room for all of its input */
    bool needs_writing;          /* it is new, or is not wrapped with the first master key */
};

static enum status
write_key(const struct env *env, const char *dir, const struct key_set *keys, struct diag *diag)
{
    uint8_t wrapped[WRAPPED_BYTES];
    master_keys_wrap(&keys->masters, slice_make(keys->data, CIPHER_KEY_BYTES), wrapped);
    TRY(durable_file_write(env->vfs, dir, KEY_NAME, KEY_MAGIC,
                           slice_make(wrapped, sizeof(wrapped)), diag));
    log_info(env->log, "storage", "the data key is now wrapped with the first master key");
    return STATUS_OK;
}

static enum status
unwrap_key(struct slice wrapped, struct key_set *keys, struct diag *diag)
{
    if (keys->masters.count == 0) {
        return keys_refuse(
            "the data directory is encrypted, but [storage] encryption_enabled is off",
            "Switch it on again, or resync the node.", diag);
    }
    int fitting = wrapped.size == WRAPPED_BYTES
                      ? master_keys_unwrap(&keys->masters, wrapped, keys->data)
                      : -1;
    if (fitting >= 0) {
        keys->needs_writing = fitting > 0;
        return STATUS_OK;
    }
    return keys_refuse(
        "none of the master keys opens this data directory",
        "To change the master key, list the new one first and the old one after it.", diag);
}

/* The identity is the first file that a directory gets after its key. */
static enum status
create_key(const struct env *env, const char *dir, struct key_set *keys, struct diag *diag)
{
    if (identity_exists(env, dir) || env->cipher != NULL) {
        return keys_refuse(
            "[storage] encryption_enabled is on, but the data directory has no file \"key\"",
            "Only a new directory can be encrypted: resync the node.", diag);
    }
    ASSERT(RAND_priv_bytes(keys->data, CIPHER_KEY_BYTES) == 1);
    keys->needs_writing = true;
    return STATUS_OK;
}

static enum status
find_keys(const struct env *env, const struct settings *settings, struct key_set *keys,
          struct diag *diag)
{
    const char *dir = settings->paths_data_dir;
    struct buf wrapped = BUF_EMPTY;
    TRY(master_keys_read(settings, &keys->masters, diag));
    enum status status = durable_file_read(env->vfs, dir, KEY_NAME, KEY_MAGIC, &wrapped, diag);
    if (status == STATUS_OK) {
        status = unwrap_key(buf_slice(&wrapped), keys, diag);
    } else if (status == STATUS_NOT_FOUND) {
        status = keys->masters.count == 0 ? STATUS_OK : create_key(env, dir, keys, diag);
    }
    buf_deinit(&wrapped);
    return status;
}

static enum status
load_keys(const struct env *env, const struct settings *settings, struct key_set *keys,
          struct diag *diag)
{
    TRY(find_keys(env, settings, keys, diag));
    return keys->needs_writing ? write_key(env, settings->paths_data_dir, keys, diag)
                               : STATUS_OK;
}

enum status
data_key_open(const struct env *env, const struct settings *settings,
              struct cipher **cipher_out, struct diag *diag)
{
    struct key_set keys = {0};
    enum status status = load_keys(env, settings, &keys, diag);
    *cipher_out = status == STATUS_OK && keys.masters.count > 0 ? cipher_new(keys.data) : NULL;
    OPENSSL_cleanse(&keys, sizeof(keys));
    return status;
}

enum status
data_key_rewrap(const struct env *env, const struct settings *settings, struct diag *diag)
{
    struct key_set keys = {0};
    enum status status = load_keys(env, settings, &keys, diag);
    if (status != STATUS_OK) {
        log_error(env->log, "storage", "the next start would fail: %s", diag->message);
    }
    OPENSSL_cleanse(&keys, sizeof(keys));
    return status;
}

enum status
data_key_check_settings(const struct settings *settings, struct diag *diag)
{
    struct key_set keys = {0};
    enum status status = master_keys_read(settings, &keys.masters, diag);
    OPENSSL_cleanse(&keys, sizeof(keys));
    return status;
}

enum status
data_key_check_directory(const struct env *env, const struct settings *settings,
                         struct diag *diag)
{
    struct key_set keys = {0};
    struct diag why = {0}; /* a missing file leaves its message */
    enum status status = find_keys(env, settings, &keys, &why);
    OPENSSL_cleanse(&keys, sizeof(keys));
    if (status != STATUS_OK) {
        *diag = why;
    }
    return status;
}
