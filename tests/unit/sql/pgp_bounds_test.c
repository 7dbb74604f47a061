/* pgp_bounds_test.c: the sizes and options that the OpenPGP functions of pgcrypto refuse.
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/extensions/pgcrypto/pgp.h"
#include "storage/value/tuple.h"
#include "tests/unit/sql/cases.h"

#include <stdio.h>

#define CORRUPT "ERROR 39000: Wrong key or corrupt data"

static void
expect_start(struct fixture *f, const char *query, const char *wanted)
{
    const char *got = lab_run(&f->a, query);
    if (strncmp(got, wanted, strlen(wanted)) != 0) {
        fail_msg("%s gives %s", query, got);
    }
}

static int
open_with_pgcrypto(void **state)
{
    const int result = fixture_open(state);
    struct fixture *f = *state;
    lab_finalize(&f->lab);
    expect(&f->a, "CREATE EXTENSION pgcrypto", "CREATE EXTENSION\n");
    return result;
}

/* They only write notices in PostgreSQL, for its own tests. */
static void
options__debug_and_expect__are_refused_by_name(void **state)
{
    static const char *const names[] = {"debug", "expect-cipher-algo", "expect-disable-mdc"};
    static const char *const calls[] = {"sym_encrypt('a', 'k'", "sym_decrypt('', 'k'",
                                        "pub_encrypt('a', ''", "pub_decrypt('', '', ''"};
    for (size_t i = 0; i < ARRAY_SIZE(names) * ARRAY_SIZE(calls); i++) {
        const char *name = names[i % ARRAY_SIZE(names)];
        char query[128], wanted[128];
        (void)snprintf(query, sizeof(query), "SELECT pgp_%s, '%s=1')",
                       calls[i / ARRAY_SIZE(names)], name);
        (void)snprintf(wanted, sizeof(wanted), "ERROR 0A000: the option %s is not", name);
        expect_start(*state, query, wanted);
    }
}

/* Method: a public subkey for RSA whose modulus has 2,048 bytes, and then one bit more. */
static void
key__more_than_16384_bits__is_refused(void **state)
{
    expect_start(*state,
                 "SELECT length(pgp_pub_encrypt('a', decode('bb0400000000014000' || "
                 "repeat('ff', 2048) || '000203', 'hex'))) > 2048 AS long",
                 "[long]\nt\n");
    expect_start(*state,
                 "SELECT pgp_pub_encrypt('a', decode('bb040000000001400101' || "
                 "repeat('ff', 2048) || '000203', 'hex'))",
                 CORRUPT);
}

/* The lengths are 4 GB in the new and in the old format, and a part of 1 GB. */
static void
packet__length_beyond_the_input__takes_no_memory(void **state)
{
    expect_start(*state, "SET rustydb.statement_memory = '1MB'", "SET");
    expect_start(*state, "SELECT pgp_key_id('\\xc3ffffffffff04')", CORRUPT);
    expect_start(*state, "SELECT pgp_key_id('\\x8effffffff04')", CORRUPT);
    expect_start(*state, "SELECT pgp_key_id('\\xc3fe04')", CORRUPT);
}

static void
decompression__beyond_statement_memory__is_refused(void **state)
{
    static const char query[] = "SELECT length(pgp_sym_decrypt(m, 'k')) AS n FROM packed";
    expect_start(*state,
                 "CREATE TABLE packed AS SELECT pgp_sym_encrypt(repeat('x', 4000000), 'k', "
                 "'compress-algo=2') AS m",
                 "SELECT 1");
    expect_start(*state, query, "[n]\n4000000\n");
    expect_start(*state, "SET rustydb.statement_memory = '1MB'", "SET");
    expect_start(*state, query, "ERROR 53200");
}

static void
allocate__beyond_one_gigabyte__is_refused(void **state)
{
    UNUSED(state);
    struct diag diag = {0};
    uint8_t *bytes;
    assert_int_equal(
        pgp__allocate(&(struct func_call){.diag = &diag}, TUPLE_VALUE_MAX + 1, &bytes),
        STATUS_LIMIT);
    assert_string_equal(diag.sqlstate, "54000");
}

#define CASE(test) cmocka_unit_test_setup_teardown(test, open_with_pgcrypto, fixture_close)

int
main(void)
{
    const struct CMUnitTest tests[] = {
        CASE(options__debug_and_expect__are_refused_by_name),
        CASE(key__more_than_16384_bits__is_refused),
        CASE(packet__length_beyond_the_input__takes_no_memory),
        CASE(decompression__beyond_statement_memory__is_refused),
        cmocka_unit_test(allocate__beyond_one_gigabyte__is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
