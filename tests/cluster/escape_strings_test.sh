#!/usr/bin/env bash
# escape_strings_test: a text keeps the meaning that standard_conforming_strings gave it when it came, wherever it runs.
# shellcheck source=tests/cluster/lib.sh
. "$(dirname "$0")/lib.sh"

up 3
replica=$(all_ports | grep -vx "$P" | head -n 1)
must "$P" "CREATE TABLE t (no serial, v text)"

psql -X -q -v ON_ERROR_STOP=1 -p "$replica" >/dev/null 2>"$DIR/said" <<'END' || fail "$(cat "$DIR/said")"
PREPARE plain AS INSERT INTO t (v) VALUES ('a\\');
SET my.path = 'b\\';
SET standard_conforming_strings = off;
PREPARE escaped AS INSERT INTO t (v) VALUES ('c\\');
EXECUTE plain;
INSERT INTO t (v) VALUES (current_setting('my.path'));
BEGIN;
INSERT INTO t (v) VALUES ('d\\');
SET standard_conforming_strings = on;
INSERT INTO t (v) VALUES ('e\\');
EXECUTE escaped;
SET LOCAL standard_conforming_strings = off;
INSERT INTO t (v) VALUES ('f\'');
COMMIT;
INSERT INTO t (v) VALUES ('g\\');
END
equal "values" "a\\\\ b\\\\ d\\ e\\\\ c\\ f' g\\\\" "$(must "$P" "SELECT string_agg(v, ' ' ORDER BY no) FROM t")"
equal "warnings" 3 "$(grep -c 'WARNING: *nonstandard use' "$DIR/said")"

equal "from the start of a session" 1 \
    "$(PGOPTIONS='-c standard_conforming_strings=off -c escape_string_warning=off' must "$replica" "SELECT length('\\\\')")"

# The router has read the second text before the SET ran, so that text must fail, on the replica and on the primary.
PYTHONPATH=$ROOT/tests/compat python3 - "$replica" <<'END' || fail "a setting that changes within a pipeline"
import sys
import wire
for change, value in (("standard_conforming_strings = off", "\\\\"), ("client_encoding = latin1", "\xe4")):
    for form in ("SELECT '{}'", "INSERT INTO t (v) VALUES ('{}')"):
        client = wire.Connection(int(sys.argv[1]))
        for text in (f"SET {change}", form.format(value)):
            client.send(wire.parse("", text), wire.bind("", ""), wire.execute(""))
        client.send(wire.SYNC)
        errors = [each.fields()["C"] for each in client.read_until_ready() if each.kind == "E"]
        assert errors == ["0A000"], (change, form, errors)
END
