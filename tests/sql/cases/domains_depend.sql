-- the CHECK and the default of a domain depend on the types and fields that they name
CREATE TYPE pair AS (a int, b int);
CREATE DOMAIN positive AS pair CHECK ((VALUE).a > 0);
ALTER TYPE pair DROP ATTRIBUTE a;
ALTER TYPE pair DROP ATTRIBUTE a CASCADE;
SELECT '(0)'::positive;
DROP TYPE pair CASCADE;
CREATE TYPE mood AS ENUM ('calm');
CREATE DOMAIN checked AS text CHECK (VALUE::mood = 'calm');
CREATE DOMAIN preset AS text DEFAULT 'calm'::mood::text;
DROP TYPE mood;
DROP TYPE mood CASCADE;
SELECT 'other'::checked;
DROP DOMAIN checked;
