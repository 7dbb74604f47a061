-- EXECUTE returns the rows of a rule's SELECT, as the statement itself does.
CREATE TABLE asked (id int);
CREATE RULE answer AS ON INSERT TO asked DO INSTEAD SELECT new.id;
PREPARE ask AS INSERT INTO asked VALUES ($1);
EXECUTE ask(7);
DEALLOCATE ask;
DROP TABLE asked;
