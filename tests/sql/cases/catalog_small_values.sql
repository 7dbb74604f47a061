-- Handlers of languages, the element of box, and the whole row among the columns of a CHECK.
\dL+
SELECT lanname, lanplcallfoid::regproc, laninline::regproc, lanvalidator::regproc FROM pg_language ORDER BY 1;
SELECT typelem::regtype, typsubscript FROM pg_type WHERE typname = 'box';
CREATE TABLE pair (a int, b text, CONSTRAINT alone CHECK (pair IS NOT NULL),
    CONSTRAINT among CHECK (b <> '$1' AND b <> '' AND pair IS NOT NULL AND a > 0), CONSTRAINT quoted CHECK (b <> '"$".row_make()'));
SELECT conname, conkey FROM pg_constraint WHERE conrelid = 'pair'::regclass ORDER BY 1;
SELECT conname, refobjsubid, deptype FROM pg_depend JOIN pg_constraint c ON c.oid = objid WHERE conrelid = 'pair'::regclass ORDER BY 1, 2, 3;
DROP TABLE pair;
