-- A COMMIT AND CHAIN that fails begins no transaction, neither now nor after a later statement.
CREATE TABLE once (n int UNIQUE DEFERRABLE INITIALLY DEFERRED);
BEGIN;
INSERT INTO once VALUES (1), (1);
COMMIT AND CHAIN;
INSERT INTO once VALUES (2);
INSERT INTO once VALUES (3);
ROLLBACK;
SELECT * FROM once ORDER BY n;
DROP TABLE once;
