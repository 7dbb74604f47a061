#!/usr/bin/env bash
# trac.sh: Trac makes a project with its wiki pages in the database at $PGPORT. It runs in the unpacked package, and
# needs Debian's python3-jinja2, python3-pkg-resources and python3-psycopg2. SPDX-License-Identifier: Apache-2.0
rm -rf project
PYTHONPATH=usr/lib/python3/dist-packages /usr/bin/python3 usr/bin/trac-admin project initenv test "postgres://postgres@$PGHOST:$PGPORT/postgres"
