/* Statements of bind_cases.sql that RustyDB answers otherwise than PostgreSQL 15, and how.
 * SPDX-License-Identifier: Apache-2.0 */
{"insert into pg_class (oid) values (1)",
 "ERROR 42501 13 permission denied: \"pg_class\" is a system catalog"},
{"select t1 from t1",
 "t1 record"},
