-- A field of EXTRACT that was written as a string is shown as a word, also in a partition.
CREATE TABLE whole (d date CONSTRAINT recent CHECK (EXTRACT('YEAR' FROM d) > 2000)) PARTITION BY LIST (d);
CREATE TABLE part PARTITION OF whole DEFAULT;
SELECT pg_get_constraintdef(oid) FROM pg_constraint WHERE conname = 'recent';
DROP TABLE whole;
