/* password.c: crypt() and gen_salt(), by libxcrypt.
 *
 * The library knows more methods than PostgreSQL 15, and is stricter about salts. So the salt
 * is read here, and the library gets one that means what PostgreSQL would take it for.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/memory.h"
#include "base/side_call.h"
#include "sql/extensions/pgcrypto/pgcrypto.h"
#include "sql/func/implement.h"

#include <crypt.h>
#include <stdlib.h>
#include <strings.h>

#define SALT_LETTERS "./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
#define BLOWFISH_HEAD_BYTES 7U /* "$2a$06$" */
#define BLOWFISH_SALT_BYTES 29U
#define BLOWFISH_PASSWORD_BYTES 72U /* the rest does not count */
#define BLOWFISH_COST_MIN 4
#define BLOWFISH_COST_MAX 31
/* A hash cannot be interrupted, and this one takes some seconds. Each step doubles that. */
#define BLOWFISH_COST_BUILT 17
#define DES_SALT_BYTES 2U
#define DES_PASSWORD_BYTES 8U
#define XDES_SALT_BYTES 9U
#define MD5_SALT_BYTES_MAX 11U /* with "$1$" */

struct setting {
    char salt[BLOWFISH_SALT_BYTES + 1];
    size_t password_bytes; /* that count */
    size_t echoed_bytes;   /* of the given salt, with which the result begins */
};

static enum status
refuse_salt(struct func_call *call)
{
    return func__invalid(call, "invalid salt");
}

static enum status
report_no_hash(struct func_call *call)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_EXTERNAL_ROUTINE_INVOCATION_EXCEPTION,
                     "crypt(3) returned NULL");
}

static enum status
read_blowfish(struct func_call *call, struct setting *setting)
{
    const char *salt = setting->salt;
    if (strlen(salt) < BLOWFISH_SALT_BYTES || strspn(salt + 4, "0123456789") != 2 ||
        salt[6] != '$' ||
        strspn(salt + BLOWFISH_HEAD_BYTES, SALT_LETTERS) !=
            BLOWFISH_SALT_BYTES - BLOWFISH_HEAD_BYTES) {
        return refuse_salt(call);
    }
    long cost = strtol(salt + 4, NULL, 10);
    if (cost < BLOWFISH_COST_MIN || cost > BLOWFISH_COST_MAX) {
        return refuse_salt(call);
    }
    setting->password_bytes = BLOWFISH_PASSWORD_BYTES;
    return cost <= BLOWFISH_COST_BUILT
               ? STATUS_OK
               : func__unsupported(call,
                                   arena_printf(call->arena, "crypt() with a cost above %d",
                                                BLOWFISH_COST_BUILT));
}

/* Any other character counts as the first letter, and stays in the result. */
static enum status
read_des(struct func_call *call, struct setting *setting)
{
    char *salt = setting->salt;
    const bool is_extended = salt[0] == '_';
    const size_t size = is_extended ? XDES_SALT_BYTES : DES_SALT_BYTES;
    if (strlen(salt) < size) {
        return refuse_salt(call);
    }
    salt[size] = '\0';
    for (size_t i = is_extended; i < size; i++) {
        salt[i] = strchr(SALT_LETTERS, salt[i]) != NULL ? salt[i] : (char)'.';
    }
    setting->echoed_bytes = size;
    setting->password_bytes = is_extended ? SIZE_MAX : DES_PASSWORD_BYTES;
    return strncmp(salt, "_....", 5) == 0 ? report_no_hash(call) : STATUS_OK; /* no rounds */
}

static enum status
read_setting(struct func_call *call, struct slice given, struct setting *setting)
{
    char *salt = setting->salt;
    *setting = (struct setting){.password_bytes = SIZE_MAX};
    for (size_t i = 0; i < MIN(given.size, BLOWFISH_SALT_BYTES); i++) {
        salt[i] = (char)given.data[i];
    }
    if (strncmp(salt, "$2a$", 4) == 0 || strncmp(salt, "$2x$", 4) == 0) {
        return read_blowfish(call, setting);
    }
    if (strncmp(salt, "$2$", 3) == 0) {
        return report_no_hash(call);
    }
    if (strncmp(salt, "$1$", 3) == 0) {
        salt[MIN(3 + strcspn(salt + 3, "$"), MD5_SALT_BYTES_MAX)] = '\0';
        return STATUS_OK;
    }
    TRY(read_des(call, setting));
    for (size_t i = 0; i < setting->echoed_bytes; i++) {
        if (given.data[i] >= 0x80) { /* the result could end within a character */
            return func__unsupported(call, "crypt() with a salt beyond ASCII");
        }
    }
    return STATUS_OK;
}

/* The side call owns it while it runs, and may outlive the statement. */
struct hashing {
    struct crypt_data data; /* with the password and the salt */
    const char *result;     /* in `data`; NULL: the library has refused them */
};

static void
run_hashing(void *arg)
{
    struct hashing *hashing = arg;
    struct crypt_data *data = &hashing->data;
    hashing->result = crypt_rn(data->input, data->setting, data, sizeof(*data));
}

static void
discard_hashing(void *hashing)
{
    explicit_bzero(hashing, sizeof(struct hashing));
    memory_free(hashing);
}

enum status
pgcrypto__crypt(struct func_call *call, const struct value *v, struct value *out)
{
    struct setting setting;
    TRY(read_setting(call, v[1].bytes, &setting));
    const size_t size = MIN(v[0].bytes.size, setting.password_bytes);
    if (size >= CRYPT_MAX_PASSPHRASE_SIZE) {
        return func__unsupported(call, "crypt() by md5 or xdes of so long a password");
    }
    struct hashing *hashing = memory_zalloc_anyway(sizeof(*hashing));
    memcpy(hashing->data.setting, setting.salt, sizeof(setting.salt));
    if (size > 0) {
        memcpy(hashing->data.input, v[0].bytes.data, size);
    }
    TRY(side_call((struct side_work){run_hashing, discard_hashing, hashing}, call->diag));
    char *hash = hashing->result != NULL ? arena_strdup(call->arena, hashing->result) : NULL;
    discard_hashing(hashing);
    if (hash == NULL) {
        return func__unsupported(call, "crypt() with such characters in its salt");
    }
    memcpy(hash, v[1].bytes.data, setting.echoed_bytes);
    out->bytes = slice_from_text(hash);
    return STATUS_OK;
}

/* `rounds` 0: the method's default. */
static enum status
make_salt(struct func_call *call, struct slice method_name, int32_t rounds, struct value *out)
{
    static const struct method {
        const char *name, *prefix;
        int32_t rounds_default, rounds_min, rounds_max;
        bool wants_odd;
    } methods[] = {{"des", "", 25, 25, 25, false},
                   {"md5", "$1$", 1000, 1000, 1000, false},
                   {"xdes", "_", 725, 1, 0xffffff, true},
                   {"bf", "$2a$", 6, BLOWFISH_COST_MIN, BLOWFISH_COST_MAX, false}};
    const char *name = arena_strndup(call->arena, method_name.data, method_name.size);
    const struct method *method = methods;
    while (strcasecmp(method->name, name) != 0) {
        if (++method == methods + ARRAY_SIZE(methods)) {
            return func__invalid(call, "gen_salt: Unknown salt algorithm");
        }
    }
    rounds = rounds != 0 ? rounds : method->rounds_default;
    if (rounds < method->rounds_min || rounds > method->rounds_max ||
        (method->wants_odd && rounds % 2 == 0)) {
        return func__invalid(call, "gen_salt: Incorrect number of rounds");
    }
    char random[16], salt[CRYPT_GENSALT_OUTPUT_SIZE];
    const unsigned long count =
        method->rounds_min < method->rounds_max ? (unsigned long)rounds : 0;
    rng_system_bytes(random, sizeof(random));
    if (crypt_gensalt_rn(method->prefix, count, random, sizeof(random), salt, sizeof(salt)) ==
        NULL) {
        return func__unsupported(call, "a method that libxcrypt lacks");
    }
    out->bytes = func__text(call, salt);
    return STATUS_OK;
}

enum status
pgcrypto__gen_salt(struct func_call *call, const struct value *v, struct value *out)
{
    return make_salt(call, v[0].bytes, 0, out);
}

enum status
pgcrypto__gen_salt_rounds(struct func_call *call, const struct value *v, struct value *out)
{
    return make_salt(call, v[0].bytes, v[1].i32, out);
}
