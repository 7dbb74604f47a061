-- Errors in the arguments of EXECUTE speak of its parameters.
PREPARE two(int, date) AS SELECT $1, $2;
EXECUTE two(true, NULL);
EXECUTE two(1, 1 + 1);
EXECUTE two(a, NULL);
EXECUTE two(t.a, NULL);
EXECUTE two(t.*, NULL);
EXECUTE two((SELECT 1), NULL);
EXECUTE two(sum(1), NULL);
EXECUTE two(grouping(1), NULL);
EXECUTE two(rank() OVER (), NULL);
EXECUTE two(generate_series(1, 2), NULL);
EXECUTE two(1.5, '2020-01-02');
PREPARE plain AS SELECT 1;
EXECUTE plain(ignored);
-- No argument runs unless all fit.
CREATE SEQUENCE drawn;
EXECUTE two(nextval('drawn'), true);
SELECT nextval('drawn');
DROP SEQUENCE drawn;
