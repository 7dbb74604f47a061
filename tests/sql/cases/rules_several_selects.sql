-- The simple protocol gets a result for each SELECT among the actions of rules.
CREATE TABLE asked (id int, note text);
CREATE RULE a AS ON INSERT TO asked DO (SELECT NEW.id AS first; NOTIFY nobody; SELECT NEW.note AS none WHERE false);
CREATE RULE b AS ON INSERT TO asked DO (SELECT NEW.note, 'asked'::regclass; SELECT count(*) FROM asked);
INSERT INTO asked VALUES (1, 'one'), (2, NULL);
PREPARE again(int) AS INSERT INTO asked VALUES ($1, 'again');
EXECUTE again(3);
EXECUTE again(4);
-- RETURNING gives the only result, and a routine gives none.
INSERT INTO asked VALUES (5, 'five') RETURNING id;
DO $$ BEGIN INSERT INTO asked VALUES (6, 'six'); END $$;
-- The last result may be empty. Each one shows the rows of its moment.
CREATE RULE c AS ON DELETE TO asked DO INSTEAD (
    SELECT count(*) AS before FROM asked WHERE note = 'gone';
    UPDATE asked SET note = 'gone' WHERE id = OLD.id;
    SELECT count(*) AS after FROM asked WHERE note = 'gone';
    SELECT OLD.id WHERE false);
DELETE FROM asked WHERE id = 1;
DEALLOCATE again;
DROP TABLE asked;
