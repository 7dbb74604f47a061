-- COMMUTATOR, NEGATOR, HASHES and MERGES of an operator, and the shells that they make
CREATE FUNCTION same(uuid, text) RETURNS bool IMMUTABLE RETURN $1::text = $2;
CREATE FUNCTION same(text, uuid) RETURNS bool IMMUTABLE RETURN $1 = $2::text;
CREATE FUNCTION near(int, int) RETURNS bool IMMUTABLE RETURN abs($1 - $2) < 2;
CREATE FUNCTION gap(int, int) RETURNS int IMMUTABLE RETURN abs($1 - $2);
CREATE FUNCTION odd(int) RETURNS bool IMMUTABLE RETURN $1 % 2 = 1;
CREATE VIEW listed AS SELECT oid::regoperator::text, oprresult::regtype, oprcode <> 0 AS is_whole, oprcom::regoperator, oprnegate::regoperator, oprcanmerge, oprcanhash
FROM pg_operator WHERE oprnamespace = 'public'::regnamespace ORDER BY oid::regoperator::text COLLATE "C";
CREATE OPERATOR = (FUNCTION = same, LEFTARG = uuid, RIGHTARG = text, COMMUTATOR = =, NEGATOR = OPERATOR(public.<>), HASHES, MERGES = false);
CREATE OPERATOR ~= (FUNCTION = near, LEFTARG = int, RIGHTARG = int, COMMUTATOR = ~=, MERGES);
TABLE listed;
SELECT md5('a')::uuid = 'a'::text;
SELECT 'a'::text = md5('a')::uuid;
CREATE OPERATOR = (FUNCTION = same, LEFTARG = text, RIGHTARG = uuid, COMMUTATOR = =);
CREATE OPERATOR = (FUNCTION = same, LEFTARG = text, RIGHTARG = uuid);
SELECT 'a'::text = md5('a')::uuid;
DROP OPERATOR <> (uuid, text);
TABLE listed;
CREATE OPERATOR !== (FUNCTION = same, LEFTARG = uuid, RIGHTARG = text, NEGATOR = =);
TABLE listed;
-- refused
CREATE OPERATOR @@! (FUNCTION = odd, RIGHTARG = int, COMMUTATOR = @@!);
CREATE OPERATOR @@! (FUNCTION = odd, RIGHTARG = int, HASHES);
CREATE OPERATOR @@! (FUNCTION = odd, RIGHTARG = int, NEGATOR = @@!);
CREATE OPERATOR <-> (FUNCTION = gap, LEFTARG = int, RIGHTARG = int, NEGATOR = >-<);
CREATE OPERATOR <-> (FUNCTION = gap, LEFTARG = int, RIGHTARG = int, MERGES);
CREATE OPERATOR <-> (FUNCTION = gap, LEFTARG = int, RIGHTARG = int, COMMUTATOR = OPERATOR(nowhere.<->));
CREATE ROLE uor_ann;
GRANT CREATE ON SCHEMA public TO uor_ann;
SET ROLE uor_ann;
\set VERBOSITY sqlstate
CREATE OPERATOR !~= (FUNCTION = near, LEFTARG = int, RIGHTARG = int, NEGATOR = ~=);
CREATE OPERATOR !~= (FUNCTION = near, LEFTARG = int, RIGHTARG = int, NEGATOR = =);
RESET ROLE;
DROP OWNED BY uor_ann;
DROP ROLE uor_ann;
DROP VIEW listed;
DROP OPERATOR = (uuid, text), = (text, uuid), !== (uuid, text), ~= (int, int);
DROP FUNCTION same(uuid, text), same(text, uuid), near, gap, odd;
