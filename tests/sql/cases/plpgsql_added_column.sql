-- A row variable has room for a column that its own block has added.
CREATE TABLE item (id int, name text);
INSERT INTO item VALUES (1, 'old');
DO $$
DECLARE
    one item%ROWTYPE;
BEGIN
    ALTER TABLE item ADD COLUMN state text DEFAULT 'new';
    SELECT * INTO one FROM item;
    one.id := 2;
    INSERT INTO item VALUES (one.*);
END $$;
SELECT * FROM item ORDER BY id;
DROP TABLE item;
