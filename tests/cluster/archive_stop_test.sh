#!/usr/bin/env bash
# archive_stop_test.sh: a node that stops archives the end of its log, although no file is due yet.
# shellcheck source=tests/cluster/lib.sh
source "$(dirname "$0")/lib.sh"
up 1
restart_with n1 wal 'archive_timeout_ms = 3600000' 'archive_command = "cp %p ..\/%f"'
must "$P" "CREATE TABLE t AS SELECT 1 AS a"
equal "something is left to archive" t "$(must "$P" "SELECT archived_position < applied_position FROM v_archive_status")"
applied=$(must "$P" "SELECT applied_position FROM v_archive_status")
restart_with n1 wal
equal "the stop has archived it" t "$(must "$P" "SELECT archived_position >= $applied FROM v_archive_status")"
