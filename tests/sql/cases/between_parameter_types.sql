-- The lower bound of BETWEEN gives a parameter its type before the upper bound is read.
CREATE TABLE event (id bigint, at timestamp);
INSERT INTO event VALUES (1, '2020-01-01 10:00'), (60, '2020-01-03 10:00');
PREPARE ids AS SELECT id FROM event WHERE id BETWEEN $1 AND $1 + 50;
EXECUTE ids(1);
PREPARE day AS SELECT id FROM event WHERE at BETWEEN $1 AND $1 + interval '1 day';
EXECUTE day('2020-01-03');
PREPARE outside AS SELECT id FROM event WHERE id NOT BETWEEN SYMMETRIC $1 AND $1 - 50;
EXECUTE outside(70);
SELECT name, parameter_types FROM pg_prepared_statements ORDER BY name;
DROP TABLE event;
