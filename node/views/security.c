/* security.c: views for a review of users, logins, privileges and encryption.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/cipher.h"
#include "base/tls.h"
#include "node/views/views.h"

/* clang-format off */
/* The roles, without the predefined ones and without groups that never logged in. `last_login`
 * is of the whole cluster. A role is enabled if it has LOGIN and is not past its VALID UNTIL.
 * Needs `pg_read_all_stats`. */
const struct view_definition users_view = {
    .columns = "username text, roles _text, last_login timestamptz, enabled bool, user_id oid, "
               "is_superuser bool, valid_until timestamptz",
    .query =
        "SELECT rolname, ARRAY(SELECT pg_get_userbyid(m.roleid)::text FROM pg_auth_members m "
        "    WHERE m.member = r.oid ORDER BY 1), last_login, "
        "    rolcanlogin AND coalesce(rolvaliduntil > now(), true), r.oid, rolsuper, "
        "    rolvaliduntil "
        "FROM pg_roles r LEFT JOIN rustydb_last_logins l ON l.roleid = r.oid "
        "WHERE rolname !~ '^pg_' AND (rolcanlogin OR last_login IS NOT NULL "
        "    OR r.oid NOT IN (SELECT roleid FROM pg_auth_members))",
};

/* A row for each login that failed in the last 31 days, on any member that answers. Each keeps
 * its newest 5000. `failed_attempts` and `last_failed_attempt` sum up the rows of one user and
 * address. Needs `pg_read_all_stats`. */
const struct view_definition failed_logins_view = {
    .columns = "username text, ip_address text, timestamp timestamptz, failed_attempts int8, "
               "last_failed_attempt timestamptz, sqlstate text, service text, node_name text",
    .query =
        "SELECT username, ip_address, attempt_time, count(*) OVER w, max(attempt_time) OVER w, "
        "    sqlstate, service, node_name "
        "FROM rustydb_login_failures WINDOW w AS (PARTITION BY username, ip_address)",
};

/* The privileges that each role was granted or has as an owner, on the tables, views,
 * sequences and schemas of this database; and its memberships. */
const struct view_definition user_privileges_view = {
    .columns = "username text, privilege text, object_type text, object_name text, "
               "is_grantable bool, grantor text",
    .query =
        "SELECT CASE grantee WHEN 0 THEN 'PUBLIC' ELSE pg_get_userbyid(grantee) END, "
        "    privilege_type, kind, name, is_grantable, pg_get_userbyid(grantor) "
        "FROM (SELECT CASE relkind WHEN 'S' THEN 'sequence' WHEN 'v' THEN 'view' "
        "        WHEN 'm' THEN 'materialized view' ELSE 'table' END AS kind, "
        "    format('%I.%I', nspname, relname) AS name, coalesce(relacl, "
        "        CASE relkind WHEN 'S' THEN acldefault('s', relowner) "
        "        ELSE acldefault('r', relowner) END) AS acl, nspname "
        "    FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace "
        "    WHERE relkind IN ('r', 'p', 'v', 'm', 'f', 'S') "
        "    UNION ALL SELECT 'schema', quote_ident(nspname), "
        "        coalesce(nspacl, acldefault('n', nspowner)), nspname FROM pg_namespace "
        ") o, aclexplode(acl) WHERE nspname !~ '^(pg_|information_schema$)' "
        "UNION ALL SELECT pg_get_userbyid(member), 'MEMBER', 'role', pg_get_userbyid(roleid), "
        "    admin_option, pg_get_userbyid(grantor) FROM pg_auth_members",
};
/* clang-format on */

static enum status
encryption_rows(void *arg, struct view_writer *out)
{
    const struct services *services = arg;
    const struct cipher *cipher = services->env.cipher;
    struct tls *tls = services->env.tls;
    view_put_text(out, services->settings.instance_name);
    view_put_bool(out, cipher != NULL);
    view_put_text(out, cipher == NULL ? NULL : "AES-256-XTS");
    view_put_text(out, cipher == NULL
                           ? NULL
                           : arena_printf(out->cx->arena, "%08x", cipher_key_id(cipher)));
    view_put_bool(out, tls != NULL);
    view_put_text(out, tls == NULL ? NULL : services->settings.tls_min_version);
    view_put_time(out, tls == NULL ? 0 : tls_expiry_s(tls) * 1000000);
    return STATUS_OK;
}

/* Whether this node encrypts its data directory and its connections. */
const struct view_definition encryption_status_view = {
    .columns = "node_name text, encrypted_at_rest bool, algorithm text, key_fingerprint text, "
               "tls_enabled bool, tls_min_version text, certificate_expires timestamptz",
    .rows = encryption_rows,
};
