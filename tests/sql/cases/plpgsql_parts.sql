-- FOREACH .. SLICE, and assignments to fields of fields.
CREATE TYPE spot AS (x int, name varchar(3), tags text[]);
CREATE TYPE leg AS (start spot, stops spot[], n int);
CREATE TYPE trip AS (way leg, n int);
CREATE DOMAIN east AS spot CHECK ((VALUE).x > 0);
CREATE DOMAIN numbers AS int[];
CREATE TYPE fenced AS (at east);
CREATE FUNCTION slices(a text[], n text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE format('DO $b$ DECLARE s text[]; BEGIN FOREACH s SLICE %s IN ARRAY %L::text[] LOOP
    RAISE NOTICE ''%%'', s; END LOOP; RAISE NOTICE ''%%'', found; END $b$', n, a);
EXCEPTION WHEN OTHERS THEN RAISE NOTICE '% %', sqlstate, sqlerrm;
END $$;
SELECT slices('{{a,NULL},{c,d},{NULL,NULL}}', n) FROM unnest('{0,1,2,3}'::text[]) n;
SELECT slices('[0:1][-3:-2][5:5]={{{a},{b}},{{c},{d}}}', n) FROM unnest('{1,2,3}'::text[]) n;
SELECT slices('{}', '1'), slices(NULL, '1');
SELECT slices('{a}', n) FROM unnest('{-1,x,2147483647,2147483648,""}'::text[]) n;
DO $$ DECLARE a int[] := '{{1,2},{3,4},{5,6}}'; s spot; i int; r record; BEGIN
  FOREACH a SLICE 1 IN ARRAY a LOOP CONTINUE WHEN a[1] = 1; RAISE NOTICE '%', a; EXIT; END LOOP;
  FOREACH s.tags SLICE 1 IN ARRAY ARRAY[[1.5], [2.5]] LOOP RAISE NOTICE '%', s; END LOOP;
  FOREACH i SLICE 0 IN ARRAY a LOOP RAISE NOTICE '%', i; END LOOP;
  SELECT a AS a INTO r;
  FOREACH r.a SLICE 1 IN ARRAY ARRAY[[7], [8]] LOOP RAISE NOTICE '%', r; END LOOP;
END $$;
DO $$ DECLARE s spot[]; BEGIN
  FOREACH s SLICE 1 IN ARRAY ARRAY[[(1, 'a', NULL)::spot], [NULL::spot]] LOOP RAISE NOTICE '%', s; END LOOP;
END $$;
DO $$ DECLARE i int; BEGIN FOREACH i SLICE 1 IN ARRAY ARRAY[1] LOOP END LOOP; END $$;
DO $$ DECLARE i numbers; BEGIN FOREACH i SLICE 1 IN ARRAY ARRAY[1] LOOP END LOOP; END $$;
DO $$ DECLARE i int[]; k int[]; BEGIN FOREACH i, k SLICE 1 IN ARRAY ARRAY[1] LOOP END LOOP; END $$;
DO $$ DECLARE r record; BEGIN FOREACH r SLICE 1 IN ARRAY ARRAY[1] LOOP END LOOP; END $$;
DO $$ DECLARE r record; BEGIN FOREACH r.a SLICE 1 IN ARRAY ARRAY[1] LOOP END LOOP; END $$;
DO $$ DECLARE s spot; BEGIN FOREACH s.x SLICE 1 IN ARRAY ARRAY[1] LOOP END LOOP; END $$;
DO $$ DECLARE s spot; BEGIN FOREACH s.y SLICE 1 IN ARRAY ARRAY[1] LOOP END LOOP; END $$;
DO $$ DECLARE s int[]; BEGIN FOREACH s SLICE 1 IN ARRAY ARRAY['x'] LOOP END LOOP; END $$;

DO $$ <<top>> DECLARE l leg; t trip; r record; BEGIN
  l.start.x := 1.6; l.start.name = 'ab'; l.start.tags[2] := 'b'; l.stops[1].x := 4;
  RAISE NOTICE '%', l;
  t.way.start.x := '7'; top.t.way.n := 2; top.t.way.start.name := 12; t.way.stops[3].name := 'c';
  RAISE NOTICE '%', t;
  t.way.start.x := (t.way).start.x + 1; t.way.stops := NULL;
  RAISE NOTICE '%', t;
  r := t; r.way.n := 9;
  RAISE NOTICE '%', r;
  SELECT l AS l, 1 AS k INTO r; r.l.start.x := NULL;
  RAISE NOTICE '%', r;
END $$;
CREATE FUNCTION attempt(assignment text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE format('DO $b$ DECLARE l leg; f fenced; r record; q record; c CONSTANT leg := NULL; BEGIN
    SELECT ROW(1, 2) AS p INTO q; %s; RAISE NOTICE ''%% %% %%'', l, f, q; END $b$', assignment);
  RETURN 'done';
EXCEPTION WHEN OTHERS THEN RETURN sqlstate;
END $$;
SELECT a, attempt(a) FROM unnest(ARRAY['l.start.y := 1', 'l.none.x := 1', 'l.n.x := 1',
  'l.start.name := ''long''', 'l.start.x := ''x''', 'l.start.x := true', 'l.start.x := ''5''::text',
  'l.start.x := 1, 2', 'l.start.x := g FROM generate_series(1, 2) g', 'l.start.x := 1 WHERE false',
  'l.stops.x := 1', 'f.at.x := 1', 'f.at.x := 0', 'r.a.b := 1', 'q.p.f1 := 5', 'c.start.x := 1',
  'l.start.x.y.z := 1', 'l.start.tags[1:2] := ''{a,b}''']) a;
-- Only variables take a value through its text.
DO $$ DECLARE a int[]; d date[]; BEGIN a[1] := '4'::text; d[1] := 20200102; RAISE NOTICE '% %', a, d; END $$;
CREATE TABLE legs (l leg);
CREATE VIEW all_legs AS SELECT l FROM legs;
SELECT attempt('UPDATE legs SET l.n = ''1''::text'), attempt('UPDATE all_legs SET l.n = ''1''::text');
DROP VIEW all_legs;
DROP TABLE legs;
DROP FUNCTION slices, attempt;
DROP TYPE fenced, trip, leg;
DROP DOMAIN east, numbers;
DROP TYPE spot;
