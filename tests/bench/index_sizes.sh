#!/usr/bin/env bash
# index_sizes.sh [ROWS]: the size of indexes of repeated keys and of GIN indexes on ROWS rows (100000), divided by that on
# the PostgreSQL of PG_BIN. One index of each kind is filled by INSERTs of 100 rows, and one is built afterwards.
# PostgreSQL has no pending list, which would add 4 MB. Sizes do not depend on the machine's load. Run as root.
# SPDX-License-Identifier: Apache-2.0
set -uo pipefail
source "$(dirname "$0")/../compat/both.sh"
OURS=15966 THEIRS=15996 rows=${1:-100000}
start_both -c autovacuum=off -c fsync=off

# sizes PORT METHOD VALUE OPTIONS: prints the bytes of both indexes.
sizes() {
    psql -XAtq -F ' ' -v ON_ERROR_STOP=1 -p "$1" <<SQL
CREATE TABLE t AS SELECT $3 AS v FROM generate_series(1, 0) g;
CREATE INDEX filled ON t USING $2 (v) $4;
SELECT format(\$\$INSERT INTO t SELECT %s FROM generate_series(%s, %s) g\$\$, \$\$$3\$\$, n, n + 99) FROM generate_series(1, $rows, 100) n \gexec
CREATE INDEX built ON t USING $2 (v);
CHECKPOINT;
SELECT pg_relation_size('filled'), pg_relation_size('built');
DROP TABLE t;
SQL
}

# row NAME METHOD VALUE
row() {
    local ours theirs options=''
    [ "$2" != gin ] || options='WITH (fastupdate = off)'
    ours=$(sizes "$OURS" "$2" "$3" '') && theirs=$(sizes "$THEIRS" "$2" "$3" "$options") || exit 1
    awk -v name="$2: $1" '{ printf "%-32s %11d %6.2f %11d %6.2f\n", name, $1 / 1024, $1 / $3, $2 / 1024, $2 / $4 }' <<<"$ours $theirs"
}

printf '%-32s %11s %6s %11s %6s\n' index 'filled, KiB' ratio 'built, KiB' ratio
row "100 integers" btree "g % 100"
row "five rows for each key" btree "g % ($rows / 5)"
row "1,000 texts" btree "md5((g % 1000)::text)"
row "arrays of frequent tags" gin "ARRAY[g % 10, 100 + g % 3]"
row "arrays of rarer tags" gin "ARRAY[g % 100, 100 + g % 1000, 2000 + g % 7]"
row "jsonb with a unique field" gin "jsonb_build_object('a', g % 100, 'b', g)"
row "words" gin "('the w' || g % 5000 || ' x' || g % 50)::tsvector"
