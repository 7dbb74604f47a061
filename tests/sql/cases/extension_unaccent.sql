-- unaccent: both forms of its function.
CREATE EXTENSION unaccent;
SELECT unaccent('Crème Brûlée, Größe, Æon, ёж, ½'), unaccent(''), unaccent(NULL), unaccent(U&'e\0301');
SELECT unaccent('unaccent', 'Hôtel'), public.unaccent('public.unaccent', 'Hôtel');
SELECT md5(unaccent(string_agg(chr(code), '' ORDER BY code))) FROM generate_series(1, 131071) code WHERE code NOT BETWEEN 55296 AND 57343;
DROP EXTENSION unaccent;
