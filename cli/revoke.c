/* revoke.c: rusty-db-cluster revoke adds certificates to the authority's revocation list.
 *
 * The list only grows. It is valid as long as the authority, so nobody has to renew it.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/tls.h"
#include "cli/authority_internal.h"
#include "cli/verb.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <getopt.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <sys/file.h>
#include <unistd.h>

struct revocation {
    const char *dir;
    const char *unit, *name;      /* of a holder */
    const char *certificate_path; /* NULL, if `name` is not; both may be NULL */
    struct credential root;
    X509_CRL *list;
    unsigned match_count;
};

static bool
complain(const char *path, const char *why)
{
    fprintf(stderr, "could not use \"%s\": %s\n", path, why);
    return false;
}

/* ---- the list ---- */

static int
entry_count(const struct revocation *r)
{
    return MAX(sk_X509_REVOKED_num(X509_CRL_get_REVOKED(r->list)), 0); /* -1: no entries */
}

static bool
load_list(struct revocation *r, const char *path)
{
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        r->list = errno == ENOENT ? X509_CRL_new() : NULL;
        return r->list != NULL || complain(path, strerror(errno));
    }
    r->list = PEM_read_X509_CRL(file, NULL, NULL, NULL);
    fclose(file);
    return (r->list != NULL && X509_CRL_verify(r->list, r->root.key) == 1) ||
           complain(path, "it is not the revocation list of this authority");
}

/* RFC 5280 asks for a number that grows, and for the identifier of the authority's key. */
static bool
add_extensions(const struct revocation *r)
{
    ASN1_INTEGER *number = ASN1_INTEGER_new();
    AUTHORITY_KEYID key = {
        .keyid = ASN1_OCTET_STRING_dup(X509_get0_subject_key_id(r->root.certificate))};
    bool good =
        number != NULL && ASN1_INTEGER_set(number, entry_count(r)) == 1 &&
        X509_CRL_add1_ext_i2d(r->list, NID_crl_number, number, 0, X509V3_ADD_REPLACE) == 1 &&
        X509_CRL_add1_ext_i2d(r->list, NID_authority_key_identifier, &key, 0,
                              X509V3_ADD_REPLACE) == 1;
    ASN1_OCTET_STRING_free(key.keyid);
    ASN1_INTEGER_free(number);
    return good;
}

static bool
save_list(const struct revocation *r, const char *path)
{
    const X509 *root = r->root.certificate;
    ASN1_TIME *since = X509_gmtime_adj(NULL, -CLOCK_SKEW_S);
    BIO *pem = BIO_new(BIO_s_mem());
    bool good = since != NULL && pem != NULL &&
                X509_CRL_set_version(r->list, X509_CRL_VERSION_2) == 1 &&
                X509_CRL_set_issuer_name(r->list, X509_get_subject_name(root)) == 1 &&
                X509_CRL_set1_lastUpdate(r->list, since) == 1 &&
                X509_CRL_set1_nextUpdate(r->list, X509_get0_notAfter(root)) == 1 &&
                add_extensions(r) && X509_CRL_sort(r->list) == 1 &&
                X509_CRL_sign(r->list, r->root.key, EVP_sha256()) > 0 &&
                PEM_write_bio_X509_CRL(pem, r->list) == 1;
    char *text = NULL;
    size_t size = good ? (size_t)BIO_get_mem_data(pem, &text) : 0;
    good = good ? authority_save(r->dir, TLS_CRL_NAME, text, size)
                : complain(path, "the list could not be signed");
    BIO_free(pem);
    ASN1_TIME_free(since);
    return good;
}

static void
add_entry(struct revocation *r, X509 *certificate)
{
    r->match_count++;
    if (X509_CRL_get0_by_serial(r->list, NULL, X509_get0_serialNumber(certificate)) != 0) {
        return;
    }
    X509_REVOKED *entry = X509_REVOKED_new();
    ASN1_TIME *now = X509_gmtime_adj(NULL, 0);
    ASSERT(entry != NULL && now != NULL);
    ASSERT(X509_REVOKED_set_serialNumber(entry, X509_get_serialNumber(certificate)) == 1);
    ASSERT(X509_REVOKED_set_revocationDate(entry, now) == 1);
    ASSERT(X509_CRL_add0_revoked(r->list, entry) == 1);
    ASN1_TIME_free(now);
}

/* ---- which certificates ---- */

static bool
is_of_holder(const struct revocation *r, const X509 *certificate)
{
    return tls_subject_has(certificate, NID_organizationalUnitName, r->unit) &&
           tls_subject_has(certificate, NID_commonName, r->name);
}

static bool
revoke_file(struct revocation *r, const char *path)
{
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        return complain(path, strerror(errno));
    }
    X509 *certificate = PEM_read_X509(file, NULL, NULL, NULL);
    fclose(file);
    bool good = certificate != NULL && X509_verify(certificate, r->root.key) == 1 &&
                X509_cmp(certificate, r->root.certificate) != 0;
    if (good && (r->name == NULL || is_of_holder(r, certificate))) {
        add_entry(r, certificate);
    }
    X509_free(certificate);
    return good || complain(path, "it is not a certificate that this authority has issued");
}

static bool
revoke_folder(struct revocation *r, const char *prefix, const char *name)
{
    char folder[PATH_MAX], path[PATH_MAX];
    DIR *entries = authority__join(r->dir, prefix, name, folder) ? opendir(folder) : NULL;
    if (entries == NULL) {
        return errno == ENOENT || complain(folder, strerror(errno));
    }
    bool good = true;
    for (const struct dirent *entry; good && (entry = readdir(entries)) != NULL;) {
        const char *suffix = strrchr(entry->d_name, '.');
        if (suffix != NULL && strcmp(suffix, ".crt") == 0 &&
            strcmp(entry->d_name, "ca.crt") != 0 && strcmp(entry->d_name, "root.crt") != 0) {
            good = authority__join(folder, "", entry->d_name, path) && revoke_file(r, path);
        }
    }
    closedir(entries);
    return good;
}

/* The holder's own folder counts, too: earlier releases kept no other copies. */
static bool
revoke_holder(struct revocation *r)
{
    char prefix[16];
    snprintf(prefix, sizeof(prefix), "%s-", r->unit);
    if (!revoke_folder(r, "", AUTHORITY_ISSUED) || !revoke_folder(r, prefix, r->name)) {
        return false;
    }
    if (r->match_count == 0) {
        fprintf(stderr,
                "the authority knows no certificate of %s \"%s\"\n"
                "HINT: Check the name, or give a copy of the certificate with --certificate.\n",
                r->unit, r->name);
    }
    return r->match_count > 0;
}

/* ---- the verb ---- */

static bool
refuse_authority(const char *dir, const char *why)
{
    complain(dir, why);
    fprintf(stderr, "HINT: Give --authority the --out of `rusty-db-cluster init`.\n");
    return false;
}

static bool
revoke_certificates(struct revocation *r)
{
    char path[PATH_MAX];
    if (!authority__join(r->dir, "", TLS_CRL_NAME, path) ||
        !authority__load_root(r->dir, &r->root)) {
        return refuse_authority(r->dir, "it has no ca.key and ca.crt that belong together");
    }
    if (!load_list(r, path)) {
        return false;
    }
    int before = entry_count(r);
    if ((r->name != NULL && !revoke_holder(r)) ||
        (r->certificate_path != NULL && !revoke_file(r, r->certificate_path)) ||
        !save_list(r, path)) {
        return false;
    }
    int count = entry_count(r);
    printf("%s: revoked certificates: %d, of which new: %d\n"
           "Copy this file to conf/secrets/tls/ of every node, and send each SIGHUP.\n",
           path, count, count - before);
    return true;
}

/* False: the arguments name no authority, or more than one holder or certificate. */
static bool
read_arguments(struct revocation *r, int argc, char **argv)
{
    static const struct option options[] = {{"authority", required_argument, NULL, 'a'},
                                            {"node", required_argument, NULL, 'n'},
                                            {"user", required_argument, NULL, 'u'},
                                            {"certificate", required_argument, NULL, 'c'},
                                            {"help", no_argument, NULL, 'H'},
                                            {NULL, 0, NULL, 0}};
    unsigned count = 0;
    for (int option; (option = getopt_long(argc, argv, "", options, NULL)) != -1;) {
        if (option == 'a') {
            r->dir = optarg;
        } else if (option == 'H' || option == '?') {
            exit(verb_usage(argv[0], option == 'H' ? stdout : stderr));
        } else {
            r->unit = option == 'n' ? TLS_MEMBER_UNIT : AUTHORITY_USER_UNIT;
            *(option == 'c' ? &r->certificate_path : &r->name) = optarg;
            count++;
        }
    }
    return optind == argc && r->dir != NULL && count <= 1;
}

int
revoke_main(int argc, char **argv)
{
    struct revocation r = {0};
    if (!read_arguments(&r, argc, argv)) {
        verb_misused(argv[0], "give --authority, and at most one holder or certificate");
    }
    /* Two runs at once must not lose each other's entries. */
    int lock = open(r.dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    bool good = lock >= 0 && flock(lock, LOCK_EX) == 0
                    ? revoke_certificates(&r)
                    : refuse_authority(r.dir, strerror(errno));
    if (lock >= 0) {
        close(lock);
    }
    X509_CRL_free(r.list);
    authority__credential_deinit(&r.root);
    return good ? EXIT_DONE : EXIT_FAILED;
}
