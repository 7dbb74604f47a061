-- The fields of an interval tell what its text means, and a number is no name.
\pset format unaligned
\pset tuples_only on
SET TIME ZONE INTERVAL '1' HOUR; SHOW TimeZone;
SET TIME ZONE INTERVAL '2' HOUR; SHOW TimeZone;
SET TIME ZONE INTERVAL '3' HOUR; SHOW TimeZone;
SET TIME ZONE INTERVAL '-1:30' HOUR; SHOW TimeZone;
SET TIME ZONE INTERVAL '1.5' HOUR; SHOW TimeZone;
SET TIME ZONE INTERVAL '90' MINUTE; SHOW TimeZone;
SET TIME ZONE INTERVAL '90' HOUR TO MINUTE; SHOW TimeZone;
SET TIME ZONE INTERVAL '1:30:45' HOUR TO MINUTE; SHOW TimeZone;
SET TIME ZONE INTERVAL(0) '0:59:59.6'; SHOW TimeZone;
SET TIME ZONE INTERVAL '3600'; SHOW TimeZone;
SET TIME ZONE INTERVAL '1 day' HOUR;
SET TIME ZONE INTERVAL 'x' HOUR;
CREATE FUNCTION zone() RETURNS text LANGUAGE sql SET TIME ZONE INTERVAL '4' HOUR AS 'SHOW TimeZone';
SELECT zone(), proconfig FROM pg_proc WHERE proname = 'zone';
DROP FUNCTION zone;
SET search_path = 1; SHOW search_path;
SET search_path = '1'; SHOW search_path;
SET search_path = 1.5, -2, 'A'; SHOW search_path;
