-- Square roots are rounded right at any size, also next to a half.
SELECT md5(sqrt(9e131071)::text), sqrt(2e-30), sqrt(1e-1500) = 1e-750, sqrt(1e-3000) = 0;
SELECT md5(stddev(x)::text) FROM (VALUES (9e6107), (8e6107)) v (x);
SELECT sqrt(x * x + x), sqrt(x * x + x + 1) FROM (VALUES (123456789012345678901234567890)) v (x);
SELECT length(variance(x)::text) FROM (VALUES (1e-16000), (3e-16000)) v (x);
