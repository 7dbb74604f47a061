-- A new partition may repeat a CHECK of its parent, which stays the parent's.
CREATE TABLE whole (n int CONSTRAINT positive CHECK (n > 0)) PARTITION BY LIST (n);
CREATE TABLE part PARTITION OF whole (CONSTRAINT positive CHECK (n > 1)) DEFAULT;
CREATE TABLE part PARTITION OF whole
  (CONSTRAINT positive CHECK (n > 0), CONSTRAINT positive CHECK (n > 0)) DEFAULT;
CREATE TABLE part PARTITION OF whole (CONSTRAINT positive CHECK (n > 0)) DEFAULT;
SELECT conname, conislocal, coninhcount FROM pg_constraint WHERE conrelid = 'part'::regclass;
ALTER TABLE part ADD CONSTRAINT positive CHECK (n > 0);
INSERT INTO part VALUES (0);
ALTER TABLE whole DROP CONSTRAINT positive;
INSERT INTO part VALUES (0);
DROP TABLE whole;
