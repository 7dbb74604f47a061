-- Dumps of PostgreSQL 11 and earlier begin with this.
SET default_with_oids = false;
SHOW default_with_oids;
