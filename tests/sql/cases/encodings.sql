-- Conversion between UTF8 and the single-byte encodings, and SQL_ASCII as client encoding.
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
