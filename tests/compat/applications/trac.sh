#!/usr/bin/env bash
# trac.sh: Trac makes a project with its wiki pages in the database at $PGPORT. It runs in the unpacked package.
# SPDX-License-Identifier: Apache-2.0
/usr/bin/python3 -c 'import jinja2, pkg_resources, psycopg2' 2>/dev/null ||
    apt-get install -qq -y python3-jinja2 python3-pkg-resources python3-psycopg2 || exit
rm -rf project
PYTHONPATH=usr/lib/python3/dist-packages /usr/bin/python3 usr/bin/trac-admin project initenv test "postgres://postgres@$PGHOST:$PGPORT/postgres"
