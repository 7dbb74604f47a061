-- Joins by an OR, or by an IN over columns, give the right rows from a part of a large table.
\pset format unaligned
\pset tuples_only on
SET random_page_cost = 1.1;
SET max_parallel_workers_per_gather = 0;
CREATE TABLE club (id int PRIMARY KEY, town int);
INSERT INTO club SELECT n, nullif(n % 100, 8) FROM generate_series(1, 2000) n;
CREATE TABLE prize (id int PRIMARY KEY, club int, year int);
INSERT INTO prize SELECT n, nullif(n * 7 % 2000, 14), n / 40 FROM generate_series(1, 4000) n;
CREATE INDEX ON prize (year);
CREATE TABLE game (id int PRIMARY KEY, home int, guest int, town int);
INSERT INTO game SELECT n, n * 13 % 2000, nullif(n * 3 % 2000, 21), nullif(n * 11 % 2000, 22) FROM generate_series(1, 20000) n;
CREATE INDEX ON game (home);
CREATE INDEX ON game (guest);
VACUUM ANALYZE club, prize, game;
CREATE FUNCTION few(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE answer text; plan jsonb; games numeric;
BEGIN
    EXECUTE format('SELECT string_agg(q::text, '' '') FROM (%s) q', query) INTO answer;
    EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || query INTO plan;
    SELECT sum(((scan ->> 'Actual Rows')::numeric + coalesce((scan ->> 'Rows Removed by Filter')::numeric, 0)) * (scan ->> 'Actual Loops')::numeric)
        INTO games FROM jsonb_path_query(plan, 'strict $.** ? (@."Relation Name" == "game")') scan;
    RETURN concat(answer, CASE WHEN games > 2000 THEN ', from many games' END);
END $$;

\echo a small join is the kept side of a loop, so the pages of game end early
CREATE VIEW winner AS SELECT club.id, club.town, prize.id AS prize FROM club JOIN prize ON prize.club = club.id WHERE year = 0;
SELECT few('SELECT game.id, prize FROM game JOIN winner ON winner.id = game.town OR winner.town = guest ORDER BY 1, 2 LIMIT 5');
-- The same, but PostgreSQL's plan does not matter. The kept side has an outer join, and conditions read its NULLs.
SELECT game.id, prize.id, club.town FROM prize LEFT JOIN club ON club.id = prize.club, game
    WHERE year = 0 AND (coalesce(club.town, 11) = game.town OR prize.club = game.town + 1) ORDER BY 1, 2 LIMIT 4;
SELECT game.id, prize, host.town FROM game JOIN winner ON winner.id = game.town OR winner.town = guest
    LEFT JOIN club host ON host.id = home AND host.town < winner.town ORDER BY 1 DESC, 2 LIMIT 4;
SELECT game.id, prize FROM game JOIN winner ON winner.id = game.town OR winner.town = guest WHERE prize * 0 = 1 ORDER BY 1, 2 LIMIT 4;

\echo no index serves these joins, so the page walks the index of its order
SELECT few('SELECT game.id FROM game JOIN club ON club.id = game.id OR club.id = game.id / 2 WHERE club.id IN (7, 9) ORDER BY 1 LIMIT 5');
SELECT few('SELECT game.id, home FROM game JOIN prize ON prize.club = game.town OR prize.club = game.id / 10 WHERE prize.id = 1 ORDER BY 1 LIMIT 10');

\echo an IN over columns uses their indexes
SELECT few('SELECT count(*) FROM game WHERE 7 IN (home, guest)');
SELECT few('SELECT count(*) FROM club JOIN game ON club.id IN (home, guest) WHERE club.id = 21');
SELECT few('SELECT club.id, count(game.id) FROM club LEFT JOIN game ON club.town IN (home, guest) WHERE club.id IN (7, 8) GROUP BY 1 ORDER BY 1');
SELECT count(*) FROM game WHERE 7 NOT IN (home, guest);
SELECT count(*) FROM game WHERE (7 IN (home, guest)) IS NULL;
DROP FUNCTION few;
DROP VIEW winner;
DROP TABLE club, prize, game;
