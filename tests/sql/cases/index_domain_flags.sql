-- Expression and partial indexes over domains; `x = true` is `x`.
CREATE DOMAIN mail AS text CHECK (VALUE <> '');
CREATE DOMAIN age AS int;
CREATE TABLE member (m mail, a age, active bool);
CREATE UNIQUE INDEX ON member (lower(m)) WHERE active;
CREATE UNIQUE INDEX ON member ((a + 1), (a::text)) WHERE a > 1 AND active = false;
INSERT INTO member VALUES ('A', 2, true), ('a', 2, false), ('a', 1, false), ('a', 1, false);
INSERT INTO member VALUES ('a', 3, true);
INSERT INTO member VALUES ('a', 3, true) ON CONFLICT (lower(m)) WHERE active = true DO NOTHING;
INSERT INTO member VALUES ('a', 3, true) ON CONFLICT (lower(m)) WHERE active <> true DO NOTHING;
INSERT INTO member VALUES ('b', 2, false) ON CONFLICT ((a + 1), (a::text)) WHERE a > 1 AND NOT active DO NOTHING;
SELECT * FROM member WHERE lower(m) = 'a' AND active = true;
-- The implicit cast of varchar is written out in what the index stores.
CREATE TABLE login (name varchar(9), a age PRIMARY KEY);
CREATE UNIQUE INDEX ON login (lower(name));
INSERT INTO login VALUES ('A', 1), ('a', 2) ON CONFLICT (lower(name)) DO NOTHING;
CREATE TABLE visit (a bigint REFERENCES login ON UPDATE CASCADE);
INSERT INTO visit VALUES (1);
INSERT INTO visit VALUES (2);
UPDATE login SET a = 5;
DELETE FROM login;
DROP TABLE member, login, visit;
DROP DOMAIN mail, age;
