-- .datetime() reads its format as to_timestamp() does, but strictly.
SELECT f, t, jsonb_path_query_first(to_jsonb(t), ('$.datetime(' || to_jsonb(f) || ')')::jsonpath, '{}', true)
FROM (VALUES ('yyyy-mm-dd"T"hh24:mi', '2024-03-05T10:20'), ('Yyyy-mm-dd', '2024-03-05'), ('Y,YYY-MM-DD', '2,024-03-05'),
             ('IYYY-IW-ID', '2024-10-7'), ('IYYY-IW-ID', '2024-10-0'), ('YYYY-DDD', '2023-366'), ('YYYY-DDD', '2024-366'),
             ('YYYY-WW', '2024-53'), ('YYYY-MM-W', '2024-02-5'), ('J', '2460000'), ('YY-MM-DD', '-1-02-03'),
             ('YYYY-Q', '2024-3'), ('DDth Mon YYYY', '3rd Feb 2024'), ('HH12:MI PM', '12:30 AM'), ('SSSS', '3700'),
             ('CC YY-MM-DD', '20 24-01-02'), ('HH24:MI:SS.FF2', '10:20:30.456'), ('HH24:MI TZH:TZM', '10:20 -03:30')) v (f, t);
