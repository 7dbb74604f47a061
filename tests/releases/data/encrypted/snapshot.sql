-- Reads a snapshot. A restored directory has none.
SELECT count(*), sum(length(words)) FROM notes AS OF SNAPSHOT early;
