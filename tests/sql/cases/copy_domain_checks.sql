-- COPY keeps the value of a domain's column that a CHECK or a generated column reads.
CREATE DOMAIN amount AS int;
CREATE DOMAIN ratio AS float8 CHECK (VALUE > 0);
CREATE TABLE copied (a amount CHECK (a < 100), r ratio, twice float8 GENERATED ALWAYS AS (2 * r) STORED);
COPY copied FROM STDIN;
7	1.5
\.
COPY copied FROM STDIN;
100	1
\.
SELECT * FROM copied;
DROP TABLE copied;
DROP DOMAIN amount, ratio;
