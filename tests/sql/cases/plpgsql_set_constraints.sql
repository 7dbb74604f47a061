-- SET CONSTRAINTS in routines.
\set VERBOSITY terse
CREATE TABLE team (id int PRIMARY KEY, rank int UNIQUE DEFERRABLE);
CREATE TABLE player (team int CONSTRAINT plays_for REFERENCES team DEFERRABLE);
CREATE FUNCTION tell() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE NOTICE 'told of %', NEW.team; RETURN NULL; END $$;
CREATE CONSTRAINT TRIGGER telling AFTER INSERT ON player DEFERRABLE FOR EACH ROW EXECUTE FUNCTION tell();
CREATE FUNCTION found_team(n int) RETURNS int LANGUAGE plpgsql AS $$
BEGIN
    SET CONSTRAINTS ALL DEFERRED;
    INSERT INTO player VALUES (n);
    INSERT INTO team VALUES (n, n);
    RAISE NOTICE 'founded %', n;
    SET CONSTRAINTS ALL IMMEDIATE;
    RETURN n;
END $$;
SELECT found_team(n) FROM generate_series(1, 2) n;
INSERT INTO player SELECT found_team(n) FROM generate_series(3, 4) n;
-- What a function says holds for the rest of its transaction, and no longer.
CREATE FUNCTION defer() RETURNS void LANGUAGE sql AS 'SET CONSTRAINTS plays_for DEFERRED';
BEGIN;
SELECT defer();
INSERT INTO player VALUES (9);
COMMIT;
SELECT defer();
INSERT INTO player VALUES (9);
-- A handler takes back the timing, and what was checked is due again.
DO $$
BEGIN
    SET CONSTRAINTS ALL DEFERRED;
    INSERT INTO player VALUES (1);
    UPDATE team SET rank = 2 WHERE id = 1;
    BEGIN
        SET CONSTRAINTS ALL IMMEDIATE;
    EXCEPTION WHEN unique_violation THEN
        RAISE NOTICE 'not yet unique';
    END;
    INSERT INTO player VALUES (5);
    INSERT INTO team VALUES (5, 5);
    UPDATE team SET rank = 1 WHERE id = 2;
END $$;
DO $$
BEGIN
    SET CONSTRAINTS ALL DEFERRED;
    INSERT INTO player VALUES (6);
    BEGIN
        INSERT INTO team VALUES (6, 6);
        SET CONSTRAINTS plays_for IMMEDIATE;
        RAISE EXCEPTION 'undo';
    EXCEPTION WHEN raise_exception THEN
        RAISE NOTICE 'undone';
    END;
END $$;
DO $$ BEGIN SET CONSTRAINTS ALL DEFERRED; COMMIT; INSERT INTO player VALUES (7); RAISE NOTICE 'not reached'; END $$;
-- In triggers.
CREATE FUNCTION put_off() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN SET CONSTRAINTS plays_for DEFERRED; RETURN NEW; END $$;
CREATE TRIGGER putting_off BEFORE INSERT ON player FOR EACH ROW EXECUTE FUNCTION put_off();
BEGIN;
INSERT INTO player VALUES (8);
INSERT INTO team VALUES (8, 8);
COMMIT;
CREATE FUNCTION hurry() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN SET CONSTRAINTS ALL IMMEDIATE; RETURN NEW; END $$;
CREATE TRIGGER hurrying BEFORE INSERT ON team FOR EACH ROW EXECUTE FUNCTION hurry();
CREATE TRIGGER hurried AFTER INSERT ON team FOR EACH ROW EXECUTE FUNCTION hurry();
INSERT INTO team VALUES (10, 10), (11, 11);
INSERT INTO team VALUES (12, 12), (13, 12);
BEGIN;
INSERT INTO player VALUES (14);
INSERT INTO team VALUES (14, 14);
ROLLBACK;
DROP TRIGGER hurrying ON team;
BEGIN;
SET CONSTRAINTS ALL DEFERRED;
INSERT INTO player VALUES (15), (16);
INSERT INTO team VALUES (15, 15), (16, 16);
COMMIT;
CREATE FUNCTION steady() RETURNS void STABLE LANGUAGE plpgsql AS $$ BEGIN SET CONSTRAINTS ALL DEFERRED; END $$;
SELECT steady();
SELECT id, rank, (SELECT count(*) FROM player WHERE team = id) FROM team ORDER BY 1;
DROP TABLE player, team;
DROP FUNCTION tell, found_team, defer, put_off, hurry, steady;
