-- Conversion between UTF8 and other encodings, and SQL_ASCII as client encoding.
CREATE FUNCTION upper_half(encoding name) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    result text := '';
    byte bytea;
BEGIN
    FOR i IN 128..255 LOOP
        byte := decode(to_hex(i), 'hex');
        BEGIN
            result := result || convert_from(byte, encoding) || (convert_to(convert_from(byte, encoding), encoding) = byte);
        EXCEPTION WHEN untranslatable_character THEN
            result := result || '?';
        END;
    END LOOP;
    RETURN result;
END $$;
SELECT pg_encoding_to_char(n), md5(upper_half(pg_encoding_to_char(n))) FROM generate_series(8, 34) n ORDER BY n;
DROP FUNCTION upper_half;
CREATE FUNCTION converted(bytes bytea, source name, target name) RETURNS text LANGUAGE plpgsql AS
    $$ BEGIN RETURN convert(bytes, source, target); EXCEPTION WHEN data_exception THEN RETURN SQLSTATE; END $$;
SELECT e, (SELECT md5(string_agg(converted(decode(to_hex(n), 'hex'), e, 'UTF8'), '' ORDER BY n))
           FROM generate_series(32768, 65535, 23) n) AS decoded,
       (SELECT md5(string_agg(converted(convert_to(chr(n), 'UTF8'), 'UTF8', e), '' ORDER BY n))
        FROM generate_series(128, 65535, 47) n WHERE n NOT BETWEEN 55296 AND 57343) AS encoded,
       converted(convert_to('№', 'UTF8'), 'UTF8', e) AS numero, converted('\xa2e8', e, 'UTF8') AS a2e8
FROM unnest('{SJIS,EUC_JP,EUC_CN,EUC_KR,EUC_TW,GBK,UHC,GB18030}'::name[]) e;
SELECT b, converted(b, 'EUC_TW', 'UTF8')
FROM unnest('{"\\x8ea1c4a1","\\x8ea2a1a1","\\x8ea3a1a1","\\x8eaea1a6","\\x8ea2a1","\\x8fa1a1","\\xa7a8"}'::bytea[]) b;
SELECT n, converted(convert_to(chr(n), 'UTF8'), 'UTF8', 'EUC_TW') FROM unnest('{13345,19972,20128,20413,24808,131206}'::int[]) n;
DROP FUNCTION converted;
SELECT pg_char_to_encoding('Windows-1252'), pg_char_to_encoding('sjis'), pg_char_to_encoding(''), pg_encoding_to_char(42);
SELECT convert('\xe4', 'latin1', 'utf8'), convert('\xe4', 'sql_ascii', 'latin1'), convert_to('ä', 'sql_ascii');
SELECT convert_to('€', 'latin1');
SELECT convert_from('\x81', 'win1252');
SELECT convert_from('\x00', 'latin1');
SELECT convert_from('\xe4', 'sql_ascii');
SELECT convert_to('a', 'nosuch');
SET client_encoding TO 'sql_ascii';
SELECT pg_client_encoding(), length('ä');
RESET client_encoding;
SET client_encoding TO 'nosuch';
