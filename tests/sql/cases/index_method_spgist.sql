-- SP-GiST indexes over texts and networks.
CREATE TABLE s (n int, t text, v varchar(9), ip inet, net cidr);
INSERT INTO s SELECT g, 't' || g, 'v%' || g, a, network(a) FROM generate_series(1, 2000) g,
  LATERAL (SELECT CASE WHEN g % 2 = 0 THEN set_masklen(inet '10.0.0.0' + g * 4099, 32 - g % 33)
                       ELSE set_masklen(inet '2001:db8::' + g * 1234567890123, 128 - g % 129) END) x (a);
INSERT INTO s (n) VALUES (0);
CREATE INDEX ON s USING spgist (t) INCLUDE (n) WITH (fillfactor = 80);
CREATE INDEX CONCURRENTLY ON s USING spgist (v text_ops);
CREATE INDEX ON s USING spgist (ip);
CREATE INDEX ON s USING spgist (net inet_ops);
\d s
\d s_t_n_idx
\d s_net_idx
\dAc spgist text
\dAo spgist text_ops
\dAo spgist network_ops
\dAp spgist text_ops
SELECT p, pg_index_has_property('s_v_idx', p), pg_index_column_has_property('s_v_idx', 1, p)
FROM unnest('{clusterable,index_scan,backward_scan,asc,orderable,returnable,search_array,search_nulls}'::text[]) p;
CREATE UNIQUE INDEX ON s USING spgist (t);
CREATE INDEX ON s USING spgist (t, v);
CREATE INDEX ON s USING spgist (t ASC);
CREATE INDEX ON s USING spgist (n);
CREATE INDEX ON s USING spgist (t text_pattern_ops);
CREATE INDEX ON s USING spgist (t) WITH (buffering = on);
CLUSTER s USING s_v_idx;
UPDATE s SET ip = '10.0.32.7', t = 't19x' WHERE n = 77;
REINDEX INDEX s_ip_idx;
CREATE FUNCTION through_index(condition text, OUT used text, OUT answer text) LANGUAGE plpgsql SET enable_seqscan = off AS $$
DECLARE line text;
BEGIN
  FOR line IN EXECUTE 'EXPLAIN SELECT * FROM s WHERE ' || condition LOOP
    used := coalesce(used, substring(line FROM 'Index Scan \w+ (\w+)'));
  END LOOP;
  EXECUTE 'SELECT (count(*), sum(n)) FROM s WHERE ' || condition INTO answer;
END $$;
SELECT c, (through_index(c)).* FROM unnest(ARRAY['t = ''t5''', 't < ''t11''', 't >= ''t99''', 't ~<~ ''t11''', 't ~<=~ ''t11''', '''t99'' ~<~ t',
  't ~>=~ ''t99''', 't ^@ ''t19''', 'starts_with(t, ''t19'')', 'v ^@ ''v%19''', 'v ^@ ''v_19''', 't LIKE ''t19_''', 't IS NULL']) c;
SELECT c, (through_index(c)).*
FROM unnest('{ip,net}'::text[]) k, unnest('{=,<<,<<=,>>,>>=,&&}'::text[]) o,
  unnest('{10.0.32.7,10.0.32.0/21,10.16.0.0/16,10.0.0.0/7,2001:db8::/70,2001:db8::1:0:0:0/80}'::text[]) a, format('%s %s %L', k, o, a) c ORDER BY 1;
SELECT * FROM through_index('cidr ''10.16.0.0/16'' >> ip');
DROP TABLE s;
DROP FUNCTION through_index;
