-- Texts of each short length that differ in one place, or only in their padding.
WITH texts AS (
    SELECT DISTINCT overlay(repeat('a', size) PLACING letter FROM place) || repeat(' ', pad) t
    FROM generate_series(0, 19) size, generate_series(1, size + 1) place, unnest('{"", b, " "}'::text[]) letter,
         generate_series(0, 3, 3) pad)
SELECT count(*) FILTER (WHERE a.t = b.t) same_text, count(*) FILTER (WHERE a.t <> b.t) other_text,
       count(*) FILTER (WHERE a.t::bpchar = b.t::bpchar) same_padded,
       count(*) FILTER (WHERE a.t::bpchar <> b.t::bpchar) other_padded
FROM texts a, texts b;
