/* Statements of bind_cases.sql that RustyDB answers otherwise than PostgreSQL 15, and how.
 * SPDX-License-Identifier: Apache-2.0 */
{"insert into pg_class (oid) values (1)",
 "ERROR 0A000 13 changing the rows of system catalog \"pg_class\" is not supported"},
{"select t1 from t1",
 "t1 record"},
