-- The functions of uuid-ossp.
CREATE EXTENSION "uuid-ossp";
SELECT uuid_nil(), uuid_ns_dns(), uuid_ns_url(), uuid_ns_oid(), uuid_ns_x500();
SELECT uuid_generate_v3(uuid_ns_dns(), name), uuid_generate_v5(uuid_ns_url(), name) FROM unnest('{www.example.com,"",ä,NULL}'::text[]) name;
SELECT count(DISTINCT id), bool_and(id::text ~ '^.{14}4.{4}[89ab]') FROM (SELECT uuid_generate_v4() id FROM generate_series(1, 3000)) x;
SELECT count(DISTINCT id), bool_and(id::text ~ '^.{14}1.{4}[89ab]') FROM (SELECT uuid_generate_v1() id FROM generate_series(1, 3000)) x;
-- Version 1 has the time, and v1mc a multicast node.
SELECT abs(('x0' || substr(id, 16, 3) || substr(id, 10, 4) || left(id, 8))::bit(64)::int8 / 1e7 - 12219292800 - extract(epoch FROM now())) < 600,
       id ~ '^.{25}[37bf]' FROM (SELECT uuid_generate_v1mc()::text id) x;
DROP EXTENSION "uuid-ossp";
