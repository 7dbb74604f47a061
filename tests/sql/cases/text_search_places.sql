-- A needle is found at each place of texts of each length, beside places that only begin and end like it.
WITH texts AS (
    SELECT before, needle, right(repeat(near, 50), before) || needle || left(repeat(near, 50), after) AS whole, near
    FROM generate_series(0, 70) before, generate_series(0, 70) after,
        (VALUES ('ab', 'b.a.'), ('a+b', 'a-b'), ('a' || repeat('+', 30) || 'b', 'a' || repeat('-', 30) || 'b')) n (needle, near))
SELECT count(*), count(*) FILTER (WHERE strpos(whole, needle) = before + 1) AS found,
    count(*) FILTER (WHERE strpos(replace(whole, needle, ' '), needle) = 0) AS missed
FROM texts;
