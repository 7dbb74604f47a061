-- pg_aggregate has a row for each built-in aggregate.
SELECT count(*) FROM pg_proc p FULL JOIN pg_aggregate a ON a.aggfnoid = p.oid WHERE (prokind = 'a') IS DISTINCT FROM (aggfnoid IS NOT NULL);
SELECT DISTINCT proname, aggkind, aggnumdirectargs, aggfinalmodify, aggmfinalmodify
FROM pg_aggregate JOIN pg_proc p ON p.oid = aggfnoid WHERE aggkind <> 'n' OR proname = 'sum' ORDER BY 1;
SELECT proname, aggsortop FROM pg_aggregate JOIN pg_proc p ON p.oid = aggfnoid
WHERE aggsortop <> 0 AND prorettype IN ('bool'::regtype, 'int4'::regtype, 'text'::regtype) ORDER BY 1, 2;
