-- Work that a query does not need is not done: rows behind a LIMIT, costly targets of dropped rows, and long values.
CREATE FUNCTION pages_of(query text) RETURNS bigint LANGUAGE plpgsql AS $$
DECLARE plan json;
BEGIN
    EXECUTE query;
    EXECUTE 'EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ' || query INTO plan;
    RETURN (plan #>> '{0,Plan,Shared Hit Blocks}')::bigint + (plan #>> '{0,Plan,Shared Read Blocks}')::bigint;
END $$;
CREATE FUNCTION rows_read(query text) RETURNS numeric LANGUAGE plpgsql AS $$
DECLARE plan jsonb;
BEGIN
    EXECUTE 'EXPLAIN (ANALYZE, FORMAT JSON) ' || query INTO plan;
    RETURN (SELECT max(n::numeric) FROM jsonb_path_query(plan, 'strict $.**."Actual Rows"', silent => true) n);
END $$;
CREATE TABLE events (id int PRIMARY KEY, kind int, day int, amount int);
INSERT INTO events SELECT g, g % 7, nullif(g / 3, 2), g * 10 FROM generate_series(1, 20000) g;
CREATE INDEX ON events (day);
CREATE INDEX ON events (kind, id DESC);
ANALYZE events;

-- A window takes its order from an index, and sees the rows behind the LIMIT.
SELECT id, row_number() OVER (ORDER BY id) FROM events LIMIT 3;
SELECT id, lead(id, 2500) OVER w, sum(amount) OVER (w ROWS BETWEEN 1 PRECEDING AND 2 FOLLOWING) FROM events WINDOW w AS (ORDER BY id) LIMIT 2;
SELECT day, count(*) OVER (ORDER BY day), rank() OVER (ORDER BY day) FROM events ORDER BY day LIMIT 4;
SELECT day, count(*) OVER (ORDER BY day DESC) FROM events ORDER BY day DESC LIMIT 5;
SELECT day, count(*) OVER (ORDER BY day NULLS FIRST) FROM events LIMIT 4;
SELECT day, cume_dist() OVER (ORDER BY day) FROM events ORDER BY day FETCH FIRST 3 ROWS WITH TIES;
SELECT kind, id, ntile(4) OVER (PARTITION BY kind ORDER BY id DESC) FROM events LIMIT 2 OFFSET 2856;
SELECT id, sum(amount) OVER (ORDER BY id) FROM events ORDER BY id DESC LIMIT 2;
SELECT e.id, row_number() OVER (ORDER BY e.id) FROM events e JOIN events next ON next.id = e.id + 1 WHERE e.kind = 3 LIMIT 3;
SELECT id, (SELECT row_number() OVER (ORDER BY i.id) + i.id FROM events i WHERE i.id > o.id LIMIT 1 OFFSET 1) FROM events o WHERE id < 4 ORDER BY id;
SELECT rows_read('SELECT row_number() OVER (ORDER BY id) FROM events LIMIT 3') < 2000,
    rows_read('SELECT sum(amount) OVER (ORDER BY id) FROM events ORDER BY id LIMIT 3') < 2000;

-- So do several windows with the same first key. Further keys, also those of ORDER BY, are sorted in segments.
CREATE TABLE window_pages (no serial, query text);
INSERT INTO window_pages (query) VALUES
    ('SELECT id, row_number() OVER (ORDER BY id), sum(amount) OVER (ORDER BY id ROWS 1 PRECEDING) FROM events LIMIT 3'),
    ('SELECT id, rank() OVER (ORDER BY day), lead(id, 4) OVER (ORDER BY day, id DESC) FROM events ORDER BY day, id LIMIT 4'),
    ('SELECT id, lag(id) OVER (ORDER BY day, kind), lag(id) OVER (ORDER BY day, amount DESC) FROM events ORDER BY day, id LIMIT 4'),
    ('SELECT id, count(*) OVER (ORDER BY day DESC) FROM events ORDER BY day DESC, id LIMIT 3 OFFSET 2'),
    ('SELECT id, row_number() OVER (PARTITION BY kind ORDER BY id DESC) FROM events ORDER BY kind, id DESC LIMIT 3'),
    ('SELECT day, sum(sum(amount)) OVER (ORDER BY day) FROM events GROUP BY day ORDER BY day LIMIT 3'),
    ('SELECT * FROM (SELECT id, day, rank() OVER (ORDER BY day) FROM events) s ORDER BY day, id DESC LIMIT 3'),
    ('SELECT row_number() OVER () FROM events LIMIT 3'),
    ('SELECT * FROM (SELECT id, rank() OVER (ORDER BY day) FROM events) s WHERE rank <= 3 ORDER BY id');
SELECT query FROM window_pages ORDER BY no \gexec
SELECT no FROM window_pages WHERE rows_read(query) > 2000 ORDER BY no;
SELECT id, rank() OVER (ORDER BY day), rank() OVER (ORDER BY amount DESC), count(*) OVER () FROM events ORDER BY day, id LIMIT 3;
SELECT id, rank() OVER (ORDER BY -amount / 20) FROM events WHERE id < 6 ORDER BY -amount / 20, id;
SELECT * FROM (SELECT id, rank() OVER (ORDER BY -amount / 30) FROM events) s WHERE rank < 5 ORDER BY id;
DROP TABLE window_pages;
CREATE TABLE parts (id int PRIMARY KEY) PARTITION BY RANGE (id);
CREATE TABLE parts1 PARTITION OF parts FOR VALUES FROM (0) TO (4);
CREATE TABLE parts2 PARTITION OF parts DEFAULT;
INSERT INTO parts SELECT generate_series(1, 3000);
ANALYZE parts;
SELECT id, lead(id, 10) OVER (ORDER BY id) FROM parts LIMIT 2;

-- A sub-query or a function of a user runs only for the rows that the LIMIT reads.
CREATE FUNCTION inverse(n int) RETURNS int STABLE LANGUAGE plpgsql AS $$ BEGIN RETURN 1000 / (n - 50); END $$;
SELECT id, inverse(id) FROM events ORDER BY amount LIMIT 2 OFFSET 1;
SELECT id, (SELECT i.id FROM events i WHERE i.kind = o.kind AND i.id <= o.id) FROM events o ORDER BY amount LIMIT 2;
SELECT DISTINCT ON (kind) kind, inverse(id) FROM events ORDER BY kind, amount LIMIT 2;

-- Long values that are only counted or tested for NULL are not loaded.
CREATE TABLE documents (id int, body text, extra jsonb);
INSERT INTO documents SELECT g, CASE WHEN g % 4 > 0 THEN long END, CASE WHEN g % 5 > 0 THEN to_jsonb(long) END
    FROM generate_series(1, 100) g, LATERAL (SELECT string_agg(md5((g * 1000 + n)::text), '') long FROM generate_series(1, 600) n) l;
SELECT count(body), count(*) FILTER (WHERE extra IS NOT NULL), count(DISTINCT body), sum(length(extra::text)) FROM documents;
SELECT id % 2, count(body), count(extra), max(md5(body)) FROM documents GROUP BY 1 ORDER BY 1;
SELECT id, body IS NULL, CASE WHEN extra IS NULL THEN left(body, 5) END FROM documents WHERE id BETWEEN 4 AND 6 ORDER BY id;
SELECT count(a.body), count(b.extra) FROM documents a LEFT JOIN documents b ON b.id = a.id + 50;
SELECT pages_of('SELECT count(body), count(*) FILTER (WHERE extra IS NULL) FROM documents') < 100,
    pages_of('SELECT id FROM documents WHERE body IS NOT NULL') < 100, pages_of('SELECT extra IS NULL FROM documents') < 100;

-- A partial index serves a queue whose statistics do not know of its finished jobs.
CREATE TABLE jobs (id int PRIMARY KEY, is_done bool NOT NULL DEFAULT false);
INSERT INTO jobs SELECT generate_series(1, 20000);
CREATE INDEX ON jobs (id) WHERE NOT is_done;
ANALYZE jobs;
UPDATE jobs SET is_done = true WHERE id <= 1500;
SELECT id FROM jobs WHERE NOT is_done ORDER BY id LIMIT 1;
CREATE FUNCTION plan_of(query text) RETURNS SETOF text LANGUAGE plpgsql AS $$ BEGIN RETURN QUERY EXECUTE 'EXPLAIN ' || query; END $$;
SELECT bool_or(line LIKE '%jobs_id_idx%') FROM plan_of('SELECT * FROM jobs WHERE NOT is_done ORDER BY id LIMIT 1') line;
DROP TABLE events, parts, documents, jobs;
DROP FUNCTION pages_of, rows_read, inverse, plan_of;
