-- || and quote_literal() cast their operand to text, and concat() takes its output.
CREATE DOMAIN address AS inet;
CREATE DOMAIN flag AS boolean;
SELECT v || 'x'::text AS left_side, 'x'::text || v AS right_side, v::address || 'x'::text AS domain, quote_literal(v), concat(v)
FROM (VALUES ('10.1.2.3'::inet), ('::1'), ('10.0.0.0/8'), (NULL)) t (v);
SELECT true || 'x'::text AS plain, true::flag || 'x'::text AS domain, quote_literal(true::flag), concat(true);
DROP DOMAIN address, flag;
-- A name in a text may have spaces around its parts, and none within them.
SELECT ' pg_catalog . pg_class '::regclass, ' public '::regnamespace;
SELECT 'pg class'::text::regclass;
SELECT overlay(B'00001', B'101', 2147483647);
