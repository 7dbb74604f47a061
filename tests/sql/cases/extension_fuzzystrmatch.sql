-- The functions of fuzzystrmatch, without Metaphone.
CREATE EXTENSION fuzzystrmatch;
SELECT proname, pg_get_function_arguments(oid), pg_get_function_result(oid), prosrc, provolatile, proisstrict FROM pg_proc WHERE probin ~ 'fuzzystrmatch' ORDER BY oid;
SELECT a, b, levenshtein(a, b), levenshtein(a, b, 2, 3, 7), levenshtein_less_equal(a, b, -1), levenshtein_less_equal(a, b, 9),
       levenshtein_less_equal(a, b, 2) > 2, levenshtein_less_equal(a, b, 2, 1, 1, 4) > 4
FROM unnest('{"",GUMBO,extensive,größer}'::text[]) a, unnest('{"",GAMBOL,exhaustive,grüßen,NULL}'::text[]) b ORDER BY a COLLATE "C", b COLLATE "C";
SELECT levenshtein_less_equal('extensive', 'exhaustive', 2), levenshtein('', repeat('b', 300)), levenshtein(repeat('ä', 255), repeat('b', 255));
SELECT levenshtein(repeat('a', 256), 'b');
SELECT word, soundex(word), text_soundex(word), difference(word, 'Anne'), difference(word, '')
FROM unnest('{"",123,Ann,Andrew,Ashcraft,Pfister,Tymczak,"  a-b b",Ähre,Müller,b1b,lloyd,"hello world!"}'::text[]) word;
DROP EXTENSION fuzzystrmatch;
