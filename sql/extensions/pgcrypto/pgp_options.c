/* pgp_options.c: the last argument of the pgp_* functions, "name = value, .."; see pgp.h.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/pgcrypto/pgp.h"

#include <ctype.h>
#include <stdlib.h>

#define BLANKS " \t\n"
#define COMPRESSION_LEVEL_DEFAULT 6
#define COMPRESSION_LEVEL_MAX 9
#define BZIP2 3 /* may be named, and fails when it is used */

enum status
pgp__refuse_argument(struct func_call *call)
{
    return pgp__fail(call, "Illegal argument to function");
}

static enum status
set_in_range(struct func_call *call, long number, long min, long max, int *field_out)
{
    *field_out = (int)number;
    return number >= min && number <= max ? STATUS_OK : pgp__refuse_argument(call);
}

static enum status
set_algorithm(struct func_call *call, int number, const char *message, int *field_out)
{
    *field_out = number;
    return number >= 0 ? STATUS_OK : pgp__fail(call, message);
}

static bool *
find_flag(struct pgp_options *options, const char *name)
{
    return strcmp(name, "convert-crlf") == 0   ? &options->converts_crlf
           : strcmp(name, "disable-mdc") == 0  ? &options->omits_check
           : strcmp(name, "sess-key") == 0     ? &options->has_session_key
           : strcmp(name, "unicode-mode") == 0 ? &options->is_unicode
                                               : NULL;
}

static enum status
set_option(struct func_call *call, const char *name, const char *value,
           struct pgp_options *options)
{
    const long number = strtol(value, NULL, 10); /* 0 for a word, as in PostgreSQL */
    bool *flag = find_flag(options, name);
    if (flag != NULL) {
        *flag = number != 0;
        return STATUS_OK;
    }
    if (strcmp(name, "cipher-algo") == 0 || strcmp(name, "s2k-cipher-algo") == 0) {
        return set_algorithm(call, pgp__cipher_by_name(value), "Unsupported cipher algorithm",
                             name[0] == 'c' ? &options->cipher : &options->s2k_cipher);
    }
    if (strcmp(name, "s2k-digest-algo") == 0) {
        return set_algorithm(call, pgp__digest_by_name(value), "Unsupported digest algorithm",
                             &options->s2k_digest);
    }
    if (strcmp(name, "s2k-mode") == 0 && number != 2) {
        return set_in_range(call, number, S2K_SIMPLE, S2K_ITERATED, &options->s2k_mode);
    }
    if (strcmp(name, "s2k-count") == 0 && options->s2k_mode == S2K_ITERATED) {
        return set_in_range(call, number, pgp__s2k_count(0), pgp__s2k_count(UINT8_MAX),
                            &options->s2k_count);
    }
    if (strcmp(name, "compress-algo") == 0) {
        return set_in_range(call, number, PGP_UNCOMPRESSED, BZIP2, &options->compression);
    }
    if (strcmp(name, "compress-level") == 0) {
        return set_in_range(call, number, 0, COMPRESSION_LEVEL_MAX,
                            &options->compression_level);
    }
    return strcmp(name, "debug") == 0 || strncmp(name, "expect-", strlen("expect-")) == 0
               ? func__unsupported(call, arena_printf(call->arena, "the option %s", name))
               : pgp__refuse_argument(call);
}

/* Takes a word in lower case, and the blanks around it. */
static const char *
take_word(struct arena *arena, const char **at)
{
    *at += strspn(*at, BLANKS);
    const size_t size = strcspn(*at, BLANKS "=,");
    char *word = arena_strndup(arena, *at, size);
    for (size_t i = 0; i < size; i++) {
        word[i] = (char)tolower((unsigned char)word[i]);
    }
    *at += size;
    *at += strspn(*at, BLANKS);
    return word;
}

enum status
pgp__read_options(struct func_call *call, const struct value *v, unsigned no,
                  struct pgp_options *options_out)
{
    *options_out = (struct pgp_options){.cipher = PGP_AES128,
                                        .s2k_cipher = -1,
                                        .s2k_mode = S2K_ITERATED,
                                        .s2k_digest = PGP_SHA1,
                                        .compression_level = COMPRESSION_LEVEL_DEFAULT};
    const char *at = no < call->arg_count
                         ? arena_strndup(call->arena, v[no].bytes.data, v[no].bytes.size)
                         : "";
    while (*at != '\0') {
        const char *name = take_word(call->arena, &at);
        if (*at++ != '=') {
            return pgp__refuse_argument(call);
        }
        const char *value = take_word(call->arena, &at);
        if (*value == '\0' || (*at != '\0' && *at++ != ',')) {
            return pgp__refuse_argument(call);
        }
        TRY(set_option(call, name, value, options_out));
        TRY(func__row_done(call, ROW_STEPS));
    }
    return STATUS_OK;
}
