/* authority.c: see authority.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/tls.h"
#include "base/vfs.h"
#include "cli/authority_internal.h"

#include <arpa/inet.h>
#include <inttypes.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>
#include <sys/stat.h>
#include <unistd.h>

#define ID_FILE "cluster-id"
#define AUTHORITY_DAYS 3650

void
authority__credential_deinit(struct credential *credential)
{
    X509_free(credential->certificate);
    EVP_PKEY_free(credential->key);
}

/* ---- certificates ---- */

static bool
add_field(X509 *certificate, int field, const char *value)
{
    return X509_NAME_add_entry_by_NID(X509_get_subject_name(certificate), field, MBSTRING_UTF8,
                                      (const unsigned char *)value, -1, -1, 0) == 1;
}

static bool
add_extension(X509 *certificate, X509 *issuer, int kind, const char *value)
{
    X509V3_CTX context = {0};
    X509V3_set_ctx(&context, issuer, certificate, NULL, NULL, 0);
    X509_EXTENSION *extension = X509V3_EXT_nconf_nid(NULL, &context, kind, value);
    bool good = extension != NULL && X509_add_ext(certificate, extension, -1) == 1;
    X509_EXTENSION_free(extension);
    return good;
}

/* Every node is also called by the tools of its own machine. */
static bool
add_hosts(X509 *certificate, const char *hosts)
{
    struct buf list = BUF_EMPTY;
    for (const char *at = hosts; *at != '\0'; at += *at == ',') {
        char host[INET6_ADDRSTRLEN];
        struct in6_addr address;
        int size = (int)strcspn(at, ",");
        bool is_address = snprintf(host, sizeof(host), "%.*s", size, at) < (int)sizeof(host) &&
                          (inet_pton(AF_INET, host, &address) == 1 ||
                           inet_pton(AF_INET6, host, &address) == 1);
        buf_printf(&list, "%s%s:%.*s", list.size > 0 ? "," : "", is_address ? "IP" : "DNS",
                   size, at);
        at += size;
    }
    static const char *const loopback[] = {"DNS:localhost", "IP:127.0.0.1", "IP:::1"};
    for (size_t i = 0; i < ARRAY_SIZE(loopback); i++) {
        buf_printf(&list, "%s%s", list.size > 0 ? "," : "", loopback[i]);
    }
    buf_append(&list, "", 1);
    bool good = add_extension(certificate, NULL, NID_subject_alt_name, (const char *)list.data);
    buf_deinit(&list);
    return good;
}

/* A new key, and a certificate for it that is not signed yet. */
static bool
draft(const struct authority *authority, const char *unit, const char *name,
      struct credential *out)
{
    uint64_t serial = 0;
    char id[TLS_CLUSTER_ID_DIGITS + 1];
    snprintf(id, sizeof(id), TLS_CLUSTER_ID_FORMAT, authority->cluster_id);
    X509 *certificate = out->certificate = X509_new();
    out->key = EVP_PKEY_Q_keygen(NULL, NULL, "EC", "P-256");
    return certificate != NULL && out->key != NULL &&
           RAND_bytes((unsigned char *)&serial, sizeof(serial)) == 1 &&
           ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate), serial) == 1 &&
           X509_set_version(certificate, X509_VERSION_3) == 1 &&
           X509_set_pubkey(certificate, out->key) == 1 &&
           add_field(certificate, NID_organizationName, authority->cluster_name) &&
           add_field(certificate, NID_organizationalUnitName, unit) &&
           add_field(certificate, NID_commonName, name) &&
           add_field(certificate, NID_serialNumber, id) &&
           add_extension(certificate, NULL, NID_subject_key_identifier, "hash");
}

static bool
sign(X509 *certificate, const struct credential *issuer, int days)
{
    bool is_root = certificate == issuer->certificate;
    return X509_gmtime_adj(X509_getm_notBefore(certificate), -CLOCK_SKEW_S) != NULL &&
           X509_time_adj_ex(X509_getm_notAfter(certificate), days, 0, NULL) != NULL &&
           X509_set_issuer_name(certificate, X509_get_subject_name(issuer->certificate)) == 1 &&
           add_extension(certificate, NULL, NID_basic_constraints,
                         is_root ? "critical,CA:TRUE" : "critical,CA:FALSE") &&
           add_extension(certificate, NULL, NID_key_usage,
                         is_root ? "critical,keyCertSign,cRLSign"
                                 : "critical,digitalSignature") &&
           (is_root || add_extension(certificate, issuer->certificate,
                                     NID_authority_key_identifier, "keyid")) &&
           X509_sign(certificate, issuer->key, EVP_sha256()) > 0;
}

/* ---- files ---- */

bool
authority__join(const char *dir, const char *prefix, const char *name, char path_out[PATH_MAX])
{
    return snprintf(path_out, PATH_MAX, "%s/%s%s", dir, prefix, name) < PATH_MAX;
}

bool
authority_save(const char *dir, const char *name, const char *text, size_t size)
{
    struct diag diag = {0};
    mode_t mask = umask(077);
    bool good = vfs_make_dir(vfs_system(), dir, &diag) == STATUS_OK &&
                vfs_write_file(vfs_system(), dir, name, text, size, &diag) == STATUS_OK;
    umask(mask);
    if (!good) {
        fprintf(stderr,
                "%s\nHINT: Name a folder that this user can write, or a new name in one.\n",
                diag.message);
    }
    return good;
}

/* The key, or with NULL for it the certificate; NULL after a failure. `passphrase` may be
 * NULL. */
static json_t *
pem_of(const EVP_PKEY *key, const char *passphrase, const X509 *certificate)
{
    BIO *pem = BIO_new(BIO_s_mem());
    bool good =
        pem != NULL &&
        (key != NULL
             ? PEM_write_bio_PrivateKey(pem, key, passphrase != NULL ? EVP_aes_256_cbc() : NULL,
                                        NULL, 0, NULL, (void *)(uintptr_t)passphrase)
             : PEM_write_bio_X509(pem, certificate)) == 1;
    char *text = NULL;
    size_t size = good ? (size_t)BIO_get_mem_data(pem, &text) : 0;
    json_t *string = json_stringn(text, size);
    BIO_free(pem);
    return string;
}

static bool
save_pem(const char *dir, const char *name, const json_t *pem)
{
    return json_is_string(pem) &&
           authority_save(dir, name, json_string_value(pem), json_string_length(pem));
}

static bool
save(const char *dir, const char *name, const EVP_PKEY *key, const X509 *certificate)
{
    json_t *pem = pem_of(key, NULL, certificate);
    bool good = save_pem(dir, name, pem);
    json_decref(pem);
    return good;
}

bool
authority__load_root(const char *dir, struct credential *root_out)
{
    char path[PATH_MAX];
    BIO *key = authority__join(dir, "", "ca.key", path) ? BIO_new_file(path, "r") : NULL;
    BIO *certificate =
        authority__join(dir, "", "ca.crt", path) ? BIO_new_file(path, "r") : NULL;
    if (key != NULL && certificate != NULL) {
        root_out->key = PEM_read_bio_PrivateKey(key, NULL, NULL, "");
        root_out->certificate = PEM_read_bio_X509(certificate, NULL, NULL, NULL);
    }
    BIO_free(key);
    BIO_free(certificate);
    return root_out->key != NULL && root_out->certificate != NULL &&
           X509_check_private_key(root_out->certificate, root_out->key) == 1;
}

static bool
tell(const struct authority *authority, bool good, const char *name, const char *dir)
{
    if (good && !authority->is_quiet) {
        printf("%s: %s\n", name, dir);
    } else if (!good) {
        fprintf(stderr, "could not make the certificate of \"%s\"\n", name);
        ERR_print_errors_fp(stderr);
    }
    return good;
}

bool
authority_can_issue(const struct authority *authority)
{
    struct credential root = {0};
    bool can = authority__load_root(authority->dir, &root) && access(authority->dir, W_OK) == 0;
    authority__credential_deinit(&root);
    return can;
}

bool
authority_exists(const struct authority *authority)
{
    char path[PATH_MAX];
    return (authority__join(authority->dir, "", "ca.key", path) && access(path, F_OK) == 0) ||
           (authority__join(authority->dir, "", "ca.crt", path) && access(path, F_OK) == 0);
}

bool
authority_create(const struct authority *authority)
{
    struct credential root = {0};
    bool good = !authority_exists(authority) &&
                draft(authority, "authority", "RustyDB CA", &root) &&
                sign(root.certificate, &root, AUTHORITY_DAYS) &&
                save(authority->dir, "ca.key", root.key, NULL) &&
                save(authority->dir, "ca.crt", NULL, root.certificate);
    authority__credential_deinit(&root);
    return tell(authority, good, "authority", authority->dir);
}

bool
authority_choose_id(struct authority *authority, const char *given)
{
    char path[PATH_MAX], text[TLS_CLUSTER_ID_DIGITS + 1] = "";
    FILE *file = given == NULL && authority__join(authority->dir, "", ID_FILE, path)
                     ? fopen(path, "re")
                     : NULL;
    if (file != NULL) {
        given = fgets(text, sizeof(text), file) != NULL ? text : "";
        fclose(file);
    }
    uint32_t *id = &authority->cluster_id;
    if (given == NULL) {
        ASSERT(RAND_bytes((unsigned char *)id, sizeof(*id)) == 1);
    } else if (!tls_parse_cluster_id(given, id)) {
        fprintf(stderr, "\"%s\" is not a cluster id; see v_cluster_nodes\n", given);
        return false;
    }
    snprintf(text, sizeof(text), TLS_CLUSTER_ID_FORMAT, *id);
    return authority_save(authority->dir, ID_FILE, text, TLS_CLUSTER_ID_DIGITS);
}

/* ---- holders ---- */

/* The names of the files are those that the server and libpq look for by default. */
static const struct holder_kind {
    const char *unit, *usage, *prefix, *key, *certificate, *root;
} kinds[] = {
    {TLS_MEMBER_UNIT, "serverAuth,clientAuth", "node-", "server.key", "server.crt", "ca.crt"},
    {AUTHORITY_USER_UNIT, "clientAuth", "user-", "postgresql.key", "postgresql.crt",
     "root.crt"}};

/* A renewal overwrites the holder's folder, and a join token leaves none. This copy is how
 * `revoke` finds the certificate. */
static bool
keep_copy(const struct authority *authority, const X509 *certificate)
{
    char dir[PATH_MAX], name[32];
    uint64_t serial = 0;
    ASSERT(ASN1_INTEGER_get_uint64(&serial, X509_get0_serialNumber(certificate)) == 1);
    snprintf(name, sizeof(name), "%016" PRIX64 ".crt", serial);
    return authority__join(authority->dir, "", AUTHORITY_ISSUED, dir) &&
           save(dir, name, NULL, certificate);
}

json_t *
authority_seal(const struct authority *authority, const char *name, const char *hosts,
               const char *passphrase)
{
    const struct holder_kind *kind = &kinds[hosts == NULL];
    struct credential root = {0}, own = {0};
    bool good = authority__load_root(authority->dir, &root) &&
                draft(authority, kind->unit, name, &own) &&
                add_extension(own.certificate, NULL, NID_ext_key_usage, kind->usage) &&
                (hosts == NULL || add_hosts(own.certificate, hosts)) &&
                sign(own.certificate, &root, authority->days) &&
                keep_copy(authority, own.certificate);
    json_t *files =
        !good ? NULL
              : json_pack("{s:o, s:o, s:o}", kind->key, pem_of(own.key, passphrase, NULL),
                          kind->certificate, pem_of(NULL, NULL, own.certificate), kind->root,
                          pem_of(NULL, NULL, root.certificate));
    authority__credential_deinit(&own);
    authority__credential_deinit(&root);
    return files;
}

static bool
save_holder(const struct holder_kind *kind, const json_t *files, const char *passphrase,
            const char *dir)
{
    const char *text = json_string_value(json_object_get(files, kind->key));
    BIO *pem = BIO_new_mem_buf(text != NULL ? text : "", -1);
    EVP_PKEY *key = PEM_read_bio_PrivateKey(pem, NULL, NULL, (void *)(uintptr_t)passphrase);
    bool good = key != NULL && save(dir, kind->key, key, NULL) &&
                save_pem(dir, kind->certificate, json_object_get(files, kind->certificate)) &&
                save_pem(dir, kind->root, json_object_get(files, kind->root));
    EVP_PKEY_free(key);
    BIO_free(pem);
    return good;
}

bool
authority_unseal(const json_t *files, const char *passphrase, const char *dir)
{
    return save_holder(&kinds[0], files, passphrase, dir);
}

bool
authority_issue(const struct authority *authority, const char *name, const char *hosts)
{
    const struct holder_kind *kind = &kinds[hosts == NULL];
    char dir[PATH_MAX];
    json_t *files = authority_seal(authority, name, hosts, NULL);
    bool good = authority__join(authority->dir, kind->prefix, name, dir) &&
                save_holder(kind, files, "", dir);
    json_decref(files);
    return tell(authority, good, name, dir);
}
