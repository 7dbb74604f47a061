-- The functions of fuzzystrmatch.
CREATE EXTENSION fuzzystrmatch;
SELECT proname, pg_get_function_arguments(oid), pg_get_function_result(oid), prosrc, provolatile, proisstrict FROM pg_proc WHERE probin ~ 'fuzzystrmatch' ORDER BY oid;
SELECT a, b, levenshtein(a, b), levenshtein(a, b, 2, 3, 7), levenshtein_less_equal(a, b, -1), levenshtein_less_equal(a, b, 9),
       levenshtein_less_equal(a, b, 2) > 2, levenshtein_less_equal(a, b, 2, 1, 1, 4) > 4
FROM unnest('{"",GUMBO,extensive,größer}'::text[]) a, unnest('{"",GAMBOL,exhaustive,grüßen,NULL}'::text[]) b ORDER BY a COLLATE "C", b COLLATE "C";
SELECT levenshtein_less_equal('extensive', 'exhaustive', 2), levenshtein('', repeat('b', 300)), levenshtein(repeat('ä', 255), repeat('b', 255));
SELECT levenshtein(repeat('a', 256), 'b');
SELECT word, soundex(word), text_soundex(word), difference(word, 'Anne'), difference(word, '')
FROM unnest('{"",123,Ann,Andrew,Ashcraft,Pfister,Tymczak,"  a-b b",Ähre,Müller,b1b,lloyd,"hello world!"}'::text[]) word;
SELECT word, metaphone(word, 12), metaphone(word, 2), dmetaphone(word), dmetaphone_alt(word)
FROM unnest(string_to_array(',123,Aeon,Knight,Wright,Whale,Xavier,science,school,Christ,chemistry,church,judge,laugh,bough,signed,Thumb,'
    'nation,watch,cyan,Schwarz,Schmidt,Smith,Michael,accident,Bacci,Czerny,focaccia,McHugh,ghislane,cagney,tagliaro,danger,biaggi,Jose,San Jacinto,'
    'bajador,cabrillo,Rogier,island,sugar,schenker,resnais,Thomas,Wasserman,Filipowicz,Arnow,breaux,Zhao,pizza,Müller,пять,  two words', ',')) word;
SELECT metaphone('', 0), length(metaphone(repeat('xa', 127), 255));
SELECT metaphone('a', 0);
SELECT metaphone('a', 256);
SELECT metaphone(repeat('a', 256), 4);
DROP EXTENSION fuzzystrmatch;
