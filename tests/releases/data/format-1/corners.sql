-- What else commit f8acc5d could store. The old server runs this in a new database.
CREATE TABLE "Odd ""name"";
x" ("select" serial, "a b" text DEFAULT E'it''s \\ \n', small smallserial, at timestamptz DEFAULT now(), day date DEFAULT current_date,
    n numeric(6,2) DEFAULT -1.5 * 2, picked int DEFAULT CASE WHEN 1 < 2 THEN 7 END, list varchar(3)[] DEFAULT '{a}', t3 timestamp(3),
    CONSTRAINT "the key" PRIMARY KEY ("select", small), CONSTRAINT once UNIQUE ("a b")) WITH (fillfactor = 100);
INSERT INTO "Odd ""name"";
x" ("a b", at, day) VALUES ('\.', '2020-01-01', '2020-01-01'), (NULL, NULL, NULL);
CREATE TABLE no_columns ();
INSERT INTO no_columns DEFAULT VALUES;
INSERT INTO no_columns DEFAULT VALUES;
CREATE TABLE public.pg_class (a int PRIMARY KEY);
INSERT INTO public.pg_class VALUES (5);
CREATE TABLE names (id int PRIMARY KEY, one regclass DEFAULT 'once', many regclass[], types regtype[], f regproc, v int2vector, w oidvector);
INSERT INTO names VALUES (1, 'names_pkey', ARRAY['names'::regclass, NULL, 'once'::regclass], '{int4,text}', 1397, '1 2', '3 4');
INSERT INTO names (id, many) VALUES (2, '{}'), (3, NULL);
CREATE TABLE unchecked (v varchar(3)[], n numeric(4,1)[], c char(3)[], fits numeric(4,1)[]);
INSERT INTO unchecked VALUES ('{abcdef}', '{1.26}', '{a}', '{1.5}');
CREATE TABLE extremes (c "char", cs "char"[], d date, t timestamp, f float8, r real, x text);
INSERT INTO extremes VALUES ((-23)::"char", ARRAY[(-23)::"char", ''::"char", '\'::"char"], '0044-03-15 BC', '4713-01-01 BC', '-0', 1e-45, E'\b\f\r\001'),
    ('', '{}', '5874897-12-31', '294276-12-31 23:59:59', 0.1::float8 + 0.2, 16777217, '\N');
CREATE SEQUENCE unused START 5 CACHE 10;
CREATE SEQUENCE moved;
SELECT setval('moved', 77, false);
CREATE SEQUENCE spent AS smallint MAXVALUE 3;
SELECT setval('spent', 3);
CREATE SEQUENCE down INCREMENT -2 OWNED BY names.id;
SELECT setval('down', -9);
