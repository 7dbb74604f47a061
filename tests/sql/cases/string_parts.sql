-- A string goes on in a quoted part on a later line, also behind a comment.
SELECT 'a' -- it's a comment
'b'
  -- and another one
  'c' AS plain, E'\t' -- é
'\'' AS escaped, B'1' -- bits
'0' AS bits, U&'\0061' --
'\0062' AS coded, '-- kept' AS dashes;
SELECT 'a' /* no line comment */
'b';
SELECT 'a' -- äöü
'b' AS joined, FROM;
SELECT 'a' -- äöü
'b' AS joined, missing;
DO $$BEGIN
    RAISE NOTICE 'one ' -- first part
        'text %', 'a' -- second part
        'b';
END$$;
