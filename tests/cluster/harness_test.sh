#!/usr/bin/env bash
# harness_test.sh: lib.sh fails a test whose query fails inside $(...), but not for a condition that wait_for tries again.
source "$(dirname "$0")/lib.sh"

# status_of LINES: of a test that consists of them. Its `sql` fails until the file "ready" exists.
status_of() {
    bash -c "source '$ROOT/tests/cluster/lib.sh'; sql() { [ -e \"\$WORK/ready\" ]; }; $1" inner >/dev/null 2>&1
    echo $?
}
equal "a failed query whose empty output is expected" 1 "$(status_of 'equal rows "" "$(must 1 query)"')"
equal "a query that succeeds" 0 "$(status_of 'touch "$WORK/ready"; equal rows "" "$(must 1 query)"')"
equal "a condition that fails at first" 0 \
    "$(status_of 'ready() { rows=$(must 1 query) || ! touch "$WORK/ready"; }; wait_for 5 ready')"
