/* data_key.c: see data_key.h. Keys are wrapped by AES-256-KW (RFC 3394).
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/data_key.h"
#include "base/errors.h"
#include "base/log.h"
#include "cluster/log/durable_file.h"
#include "node/secret.h"

#include <ctype.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/rand.h>
#include <stdio.h>

#define KEY_NAME "key"
#define KEY_MAGIC "RDBDKEY1"
#define WRAPPED_BYTES (CIPHER_KEY_BYTES + 8)
#define MASTER_BYTES ((size_t)32)
#define MASTERS_MAX 8U

/* Everything secret, in one place so that it is wiped at once. */
struct key_set {
    uint8_t masters[MASTERS_MAX][MASTER_BYTES];
    unsigned master_count;
    uint8_t data[WRAPPED_BYTES]; /* the key; OpenSSL wants room for all of its input */
};

static enum status
refuse(const char *message, const char *hint, struct diag *diag)
{
    diag_fail(diag, STATUS_INVALID, SQLSTATE_CONFIG_FILE_ERROR, "%s", message);
    diag_hint(diag, "%s See docs/ops/encryption.md.", hint);
    return STATUS_INVALID;
}

/* ---- master keys ---- */

static bool
parse_masters(struct slice text, struct key_set *keys)
{
    size_t digits = 0;
    for (size_t i = 0; i <= text.size; i++) {
        int value = i < text.size ? OPENSSL_hexchar2int(text.data[i]) : -1;
        if (value >= 0 && digits < 2 * MASTER_BYTES && keys->master_count < MASTERS_MAX) {
            uint8_t *byte = &keys->masters[keys->master_count][digits++ / 2];
            *byte = (uint8_t)(*byte << 4 | value);
        } else if ((i == text.size || isspace(text.data[i])) &&
                   digits % (2 * MASTER_BYTES) == 0) {
            keys->master_count += digits > 0;
            digits = 0;
        } else {
            return false;
        }
    }
    return keys->master_count > 0;
}

/* Reads none if encryption is off. */
static enum status
read_masters(const struct settings *settings, struct key_set *keys, struct diag *diag)
{
    struct secret_source file = {"[storage] encryption_key_file",
                                 settings->storage_encryption_key_file};
    struct secret_source command = {"[storage] encryption_key_command",
                                    settings->storage_encryption_key_command};
    int source_count = (file.value[0] != '\0') + (command.value[0] != '\0');
    if (source_count != (settings->storage_encryption_enabled ? 1 : 0)) {
        return refuse(
            "[storage] encryption_enabled does not agree with the sources of keys",
            "Set it together with either encryption_key_file or encryption_key_command.", diag);
    }
    if (source_count == 0) {
        return STATUS_OK;
    }
    struct arena arena;
    struct slice text;
    arena_init(&arena);
    enum status status = file.value[0] != '\0' ? secret_from_file(file, &arena, &text, diag)
                                               : secret_from_command(command, settings->home,
                                                                     &arena, &text, diag);
    if (status == STATUS_OK && !parse_masters(text, keys)) {
        status = refuse("the master keys are not 1 to 8 lines of 64 hexadecimal digits",
                        "`openssl rand -hex 32` makes a key.", diag);
    }
    OPENSSL_cleanse((void *)(uintptr_t)text.data, text.size);
    arena_deinit(&arena);
    return status;
}

/* False: `in` was wrapped with another master key. */
static bool
key_wrap(const uint8_t master[MASTER_BYTES], bool wraps, struct slice in,
         uint8_t out[WRAPPED_BYTES])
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

/* ---- the file ---- */

static enum status
write_key(const struct env *env, const char *dir, const struct key_set *keys, struct diag *diag)
{
    uint8_t wrapped[WRAPPED_BYTES];
    ASSERT(key_wrap(keys->masters[0], true, slice_make(keys->data, CIPHER_KEY_BYTES), wrapped));
    TRY(durable_file_write(env->vfs, dir, KEY_NAME, KEY_MAGIC,
                           slice_make(wrapped, sizeof(wrapped)), diag));
    log_info(env->log, "storage", "the data key is now wrapped with the first master key");
    return STATUS_OK;
}

static enum status
unwrap_key(const struct env *env, const char *dir, struct slice wrapped, struct key_set *keys,
           struct diag *diag)
{
    if (keys->master_count == 0) {
        return refuse(
            "the data directory is encrypted, but [storage] encryption_enabled is off",
            "Switch it on again, or resync the node.", diag);
    }
    for (unsigned i = 0; i < keys->master_count && wrapped.size == WRAPPED_BYTES; i++) {
        if (key_wrap(keys->masters[i], false, wrapped, keys->data)) {
            return i == 0 ? STATUS_OK : write_key(env, dir, keys, diag);
        }
    }
    return refuse("none of the master keys opens this data directory",
                  "To change the master key, list the new one first and the old one after it.",
                  diag);
}

/* The identity is the first file that a directory gets after its key. */
static enum status
create_key(const struct env *env, const char *dir, struct key_set *keys, struct diag *diag)
{
    char path[4096];
    struct vfs_file *identity = NULL;
    snprintf(path, sizeof(path), "%s/raft/identity", dir);
    enum status status = vfs_open(env->vfs, path, VFS_READ, &identity, NULL);
    vfs_close(identity);
    if (status != STATUS_NOT_FOUND || env->cipher != NULL) {
        return refuse(
            "[storage] encryption_enabled is on, but the data directory has no file \"key\"",
            "Only a new directory can be encrypted: resync the node.", diag);
    }
    ASSERT(RAND_priv_bytes(keys->data, CIPHER_KEY_BYTES) == 1);
    return write_key(env, dir, keys, diag);
}

static enum status
load_keys(const struct env *env, const struct settings *settings, struct key_set *keys,
          struct diag *diag)
{
    const char *dir = settings->paths_data_dir;
    struct buf wrapped = BUF_EMPTY;
    TRY(read_masters(settings, keys, diag));
    enum status status = durable_file_read(env->vfs, dir, KEY_NAME, KEY_MAGIC, &wrapped, diag);
    if (status == STATUS_OK) {
        status = unwrap_key(env, dir, buf_slice(&wrapped), keys, diag);
    } else if (status == STATUS_NOT_FOUND) {
        status = keys->master_count == 0 ? STATUS_OK : create_key(env, dir, keys, diag);
    }
    buf_deinit(&wrapped);
    return status;
}

enum status
data_key_open(const struct env *env, const struct settings *settings,
              struct cipher **cipher_out, struct diag *diag)
{
    struct key_set keys = {0};
    enum status status = load_keys(env, settings, &keys, diag);
    *cipher_out = status == STATUS_OK && keys.master_count > 0 ? cipher_new(keys.data) : NULL;
    OPENSSL_cleanse(&keys, sizeof(keys));
    return status;
}

void
data_key_rewrap(const struct env *env, const struct settings *settings)
{
    struct key_set keys = {0};
    struct diag diag = {0};
    if (load_keys(env, settings, &keys, &diag) != STATUS_OK) {
        log_error(env->log, "storage", "the next start would fail: %s", diag.message);
    }
    OPENSSL_cleanse(&keys, sizeof(keys));
}

enum status
data_key_check_settings(const struct settings *settings, struct diag *diag)
{
    struct key_set keys = {0};
    enum status status = read_masters(settings, &keys, diag);
    OPENSSL_cleanse(&keys, sizeof(keys));
    return status;
}
