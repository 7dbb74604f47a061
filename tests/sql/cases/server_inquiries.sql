-- What tools ask about the server.
SELECT catcode, barelabel, catdesc, baredesc, count(*), min(word) FROM pg_get_keywords() GROUP BY 1, 2, 3, 4 ORDER BY 1, 2;
SELECT quote_ident('select'), quote_ident('between'), quote_ident('abort');
SELECT * FROM pg_available_extensions() WHERE name = 'none';
SELECT true FROM pg_available_extensions WHERE name = 'none';
CREATE TABLE t (a int, b int[], c int);
CREATE INDEX ordered ON t (a DESC) INCLUDE (c);
CREATE INDEX inverted ON t USING gin (b);
SELECT p, pg_index_column_has_property('ordered', 1, p) AS key, pg_index_column_has_property('ordered', 2, p) AS included,
       pg_index_column_has_property('ordered', 3, p) AS beyond, pg_index_column_has_property('inverted', 1, p) AS gin,
       pg_index_has_property('ordered', p), pg_index_has_property('inverted', p) AS gin, pg_index_has_property('t', p) AS t,
       pg_indexam_has_property(403, p), pg_indexam_has_property(2742, p) AS gin
FROM unnest('{ASC,desc,nulls_first,nulls_last,orderable,distance_orderable,returnable,search_array,search_nulls,clusterable,
              index_scan,bitmap_scan,backward_scan,can_order,can_unique,can_multi_col,can_exclude,can_include,other}'::text[]) p;
DROP TABLE t;
SELECT pg_column_size(1), pg_column_size(now()), pg_column_size('abc'::text), pg_column_size(NULL::int);
SELECT current_query();
SELECT timeofday() ~ '^\w{3} \w{3} \d\d \d\d:\d\d:\d\d\.\d{6} \d{4} UTC$';
-- Types that no value has.
SELECT 'trigger'::regtype::oid, 'pg_catalog.internal'::regtype, to_regtype('cstring[]'), format_type(3838, NULL),
       'pg_class'::regtype, pg_type_is_visible(2279);
SELECT typname, typtype, typlen, typinput FROM pg_type WHERE oid IN (2275, 2279, 2281) ORDER BY 1;
SELECT count(*) FROM pg_proc WHERE prorettype NOT IN (SELECT oid FROM pg_type);
SELECT count(*) FROM pg_class c LEFT JOIN pg_type t ON t.oid = reltype AND typrelid = c.oid AND typname = relname
WHERE relkind IN ('r', 'v') AND t.oid IS NULL;
CREATE VIEW routines AS SELECT 'trigger'::regtype AS a, 'pg_class'::regtype AS b;
TABLE routines;
DROP VIEW routines;
-- What PostgreSQL lacks, too, does not exist.
\set VERBOSITY sqlstate
SELECT pg_notify(1, 2);
SELECT length(1);
SELECT array_append(ARRAY[1], 'a'::text);
SELECT 1 ## 2;
SELECT ARRAY[1] = ARRAY['a'];
SELECT 'no_type'::regtype;
SELECT 'pg_notify(int)'::regprocedure;
SELECT 'a' COLLATE "no-x-such-icu";
SELECT FROM public.pg_rules;
SHOW no_setting;
