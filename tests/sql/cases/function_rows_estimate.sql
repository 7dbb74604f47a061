-- The planner takes the ROWS of a function for its estimate.
CREATE FUNCTION few() RETURNS SETOF int ROWS 3 LANGUAGE plpgsql AS 'BEGIN RETURN NEXT 1; END';
CREATE FUNCTION more() RETURNS SETOF int ROWS 70000 LANGUAGE plpgsql AS 'BEGIN RETURN NEXT 1; END';
CREATE FUNCTION estimate(query text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE plan json;
BEGIN EXECUTE 'EXPLAIN (FORMAT JSON) ' || query INTO plan; RETURN plan -> 0 -> 'Plan' ->> 'Plan Rows'; END $$;
SELECT estimate('SELECT * FROM few()'), estimate('SELECT few()'), estimate('SELECT * FROM ROWS FROM (more(), few())');
ALTER FUNCTION few ROWS 20;
SELECT estimate('SELECT * FROM few()');
DROP FUNCTION few, more, estimate;
