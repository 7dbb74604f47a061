-- pg_amop and pg_amproc.
CREATE VIEW families AS SELECT f.oid, amname, opfname FROM pg_opfamily f JOIN pg_am a ON a.oid = opfmethod
WHERE amname IN ('btree', 'gin') AND opfname NOT IN ('record_image_ops', 'tsquery_ops') AND (amname, opfname) <> ('btree', 'tsvector_ops');
SELECT amname, opfname, count(*), md5(string_agg(concat_ws(' ', amoplefttype, amoprighttype, amopstrategy, amoppurpose, amopopr, amopmethod, amopsortfamily), ','
  ORDER BY amoplefttype, amoprighttype, amopstrategy))
FROM pg_amop JOIN families f ON f.oid = amopfamily JOIN pg_operator o ON o.oid = amopopr WHERE oprname <> '@@@' GROUP BY 1, 2 ORDER BY 1, 2;
SELECT count(*), md5(string_agg(concat_ws(' ', amprocfamily, amproclefttype, amprocrighttype, amprocnum, amproc::regprocedure), ','
  ORDER BY amprocfamily, amproclefttype, amprocrighttype, amprocnum))
FROM pg_amproc JOIN families f ON f.oid = amprocfamily;
DROP VIEW families;
\dAo gin jsonb_path_ops
\dAo+ btree text_pattern_ops
\dAp btree float_ops
\dAp+ gin array_ops
CREATE EXTENSION hstore;
CREATE EXTENSION citext;
CREATE EXTENSION btree_gin;
CREATE EXTENSION pg_trgm;
SELECT opfname, amoplefttype::regtype::text, amoprighttype::regtype::text, string_agg(amopstrategy || ' ' || oprname, ', ' ORDER BY amopstrategy)
FROM pg_amop JOIN pg_opfamily f ON f.oid = amopfamily JOIN pg_operator o ON o.oid = amopopr
WHERE opfnamespace = 'public'::regnamespace AND opfmethod IN (403, 2742) AND oprname NOT IN ('~', '~*')
  AND opfname ~ 'hstore|citext|trgm|int4|varchar|cidr' GROUP BY 1, 2, 3 ORDER BY 1, 2, 3;
SELECT o::regoperator FROM unnest('{96,558,0,7}'::oid[]) o;
SELECT '=(int, int8)'::regoperator::oid, 'pg_catalog.-(NONE,int4)'::regoperator::oid, 'public.?(hstore,text)'::regoperator, '?(hstore,text)'::regoperator;
SELECT '=(int,bool)'::regoperator;
\set VERBOSITY sqlstate
SELECT '=(int)'::regoperator;
SELECT '='::regoperator;
DROP EXTENSION hstore, citext, btree_gin, pg_trgm;
