#!/usr/bin/env bash
# writing_views_test.sh: a replica sends a query of the extended protocol to the primary if one of its views or policies writes or locks rows,
# and answers it if they only read.
source "$(dirname "$0")/lib.sh"
up 3
must "$P" "CREATE TABLE log (n int); CREATE SEQUENCE s; CREATE ROLE reader LOGIN;
    CREATE FUNCTION noted() RETURNS bool SECURITY DEFINER LANGUAGE sql AS 'INSERT INTO log VALUES (1) RETURNING true';
    CREATE FUNCTION dynamic() RETURNS bool STABLE LANGUAGE plpgsql AS 'BEGIN EXECUTE ''SELECT 1''; RETURN true; END';
    CREATE FUNCTION plain() RETURNS bool LANGUAGE sql AS 'SELECT true';
    CREATE TABLE one AS SELECT 1 AS n; CREATE TABLE watched AS TABLE one; CREATE TABLE guarded AS TABLE one;
    ALTER TABLE watched ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON watched USING (noted());
    ALTER TABLE guarded ENABLE ROW LEVEL SECURITY; CREATE POLICY p ON guarded USING (plain() AND dynamic());
    CREATE VIEW calls AS SELECT noted(); CREATE VIEW nested AS SELECT 1 WHERE EXISTS (SELECT FROM one JOIN calls ON noted);
    CREATE VIEW draws AS SELECT nextval('s'); CREATE VIEW locks AS SELECT n FROM one FOR UPDATE;
    CREATE VIEW reads AS SELECT a.n, count(*) OVER () FROM one a JOIN one b USING (n) WHERE plain() AND dynamic() AND a.n IN (1, 2);
    CREATE VIEW later AS SELECT true AS is_noted; ALTER VIEW later OWNER TO reader; GRANT CREATE ON SCHEMA public TO reader;
    GRANT ALL ON ALL TABLES IN SCHEMA public TO reader; GRANT ALL ON s TO reader"

# reads_at IS_REPLICA RELATION...: statements that divide by zero on the other node.
reads_at() { printf "SELECT 1 / (pg_is_in_recovery() = $1)::int, r.* FROM %s r;\n" "${@:2}"; }

for mode in extended prepared; do
    {
        reads_at true reads guarded later
        reads_at false calls nested draws locks watched
        echo "CREATE OR REPLACE VIEW later AS SELECT noted() AS is_noted;"
        reads_at false later
        echo "CREATE OR REPLACE VIEW later AS SELECT true AS is_noted;"
    } >"$WORK/script"
    pgbench -n -M $mode -t 2 -f "$WORK/script" -p $((P + 1)) -U reader postgres >"$WORK/pgbench.log" 2>&1 ||
        fail "$mode: $(cat "$WORK/pgbench.log")"
done
equal "a role that no policy restricts" t "$(must $((P + 1)) "SELECT pg_is_in_recovery() FROM watched")"
equal "the writes" "16|4" "$(must "$P" "SELECT count(*), (SELECT last_value FROM s) FROM log")"
