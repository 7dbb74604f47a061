# sqitch.sh: Sqitch deploys, verifies and reverts a change.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
DEBIAN=(sqitch libdbd-pg-perl)
export SQITCH_FULLNAME=Tester SQITCH_EMAIL=tester@example.invalid SQITCH_TARGET=db:pg:app

prepare() {
    env -u SQITCH_TARGET sqitch init shop --engine pg
    sqitch add books -n 'Adds books.'
    echo 'CREATE TABLE books (id serial PRIMARY KEY);' >deploy/books.sql
    echo 'SELECT id FROM books;' >verify/books.sql
    echo 'DROP TABLE books;' >revert/books.sql
}

work() {
    sqitch deploy --verify
    shows 'up-to-date' sqitch status
    sqitch revert -y
    shows 'Revert' sqitch log
}
