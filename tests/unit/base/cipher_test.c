/* cipher_test.c: base/cipher.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/cipher.h"
#include "tests/lib/unit.h"

#include <openssl/crypto.h>
#include <string.h>

/* Goal: the bytes on disk are standard XTS, and the tweak counts units.
 * Method: test vector 10 of IEEE 1619, as the second of two equal units. */
static void
cipher__standard_vector__matches(void **state)
{
    static const uint8_t wanted[] = {0x1c, 0x3b, 0x3a, 0x10, 0x2f, 0x77, 0x03, 0x86};
    uint8_t key[CIPHER_KEY_BYTES], plain[1024], data[1024];
    UNUSED(state);
    assert_true(OPENSSL_hexstr2buf_ex(
        key, sizeof(key), NULL,
        "2718281828459045235360287471352662497757247093699959574966967627"
        "3141592653589793238462643383279502884197169399375105820974944592",
        '\0'));
    for (size_t i = 0; i < sizeof(data); i++) {
        plain[i] = data[i] = (uint8_t)i;
    }
    struct cipher *cipher = cipher_new(key);
    struct cipher_units units = {
        .first = 0xfe, .data = data, .size = 512, .stride = 512, .count = 2};
    cipher_encrypt(cipher, &units);
    assert_memory_equal(data + 512, wanted, sizeof(wanted));
    assert_memory_not_equal(data, wanted, sizeof(wanted));
    cipher_decrypt(cipher, &units);
    assert_memory_equal(data, plain, sizeof(data));
    units.area = 1;
    cipher_encrypt(cipher, &units);
    assert_memory_not_equal(data + 512, wanted, sizeof(wanted));
    cipher_delete(cipher);
}

/* Goal: a file may be read in other pieces than it was written in. */
static void
key_stream__any_pieces__same_bytes(void **state)
{
    static const uint8_t zeros[5000];
    uint8_t data[sizeof(zeros)] = {0};
    struct key_stream stream;
    UNUSED(state);
    key_stream_init(&stream);
    key_stream_apply(&stream, 0, data, sizeof(data));
    assert_memory_not_equal(data, zeros, sizeof(data));
    for (size_t at = 0, size = 0; at < sizeof(data); at += size++) {
        key_stream_apply(&stream, at, data + at, MIN(size, sizeof(data) - at));
    }
    assert_memory_equal(data, zeros, sizeof(data));
}

int
main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(cipher__standard_vector__matches),
        cmocka_unit_test(key_stream__any_pieces__same_bytes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
