"""The tables and statements of generated schedules, as small grammars.

{name} stands for one alternative of that rule. {id} is the key of a row, and mostly the same one within a schedule.
Each theme has the rules `simple`, for statements that make others wait, and `statement`. A template of `rows` is used
once for each key, which replaces its #.
SPDX-License-Identifier: Apache-2.0
"""
from __future__ import annotations

from typing import NamedTuple

Rules = dict[str, tuple[str, ...]]


class Theme(NamedTuple):
    share: int
    schema: tuple[str, ...]
    rows: tuple[str, ...]
    rules: Rules


COMMON_RULES: Rules = {
    "any_id": ("1", "2", "3", "4"),
    "new_id": ("5", "5", "6", "{id}"),
    "ids": ("= {id}", "= {id}", "= {id}", "IN ({id}, {any_id})", ">= {id}", "<= {id}", "> 0"),
    "amount": ("10", "30", "60", "100"),
    "mode": ("FOR UPDATE", "FOR UPDATE", "FOR UPDATE", "FOR NO KEY UPDATE", "FOR SHARE", "FOR KEY SHARE"),
    "policy": ("", "", "", "", "", " NOWAIT", " SKIP LOCKED"),
    "lock": ("{mode}{policy}",),
    "maybe_lock": ("", " {lock}"),
    "limit": ("", "", " LIMIT 1", " LIMIT 2", " LIMIT 1 OFFSET 1"),
    "join": ("JOIN", "JOIN", "LEFT JOIN"),
    # A value that does not fit into a page of either server before compression.
    "long": ("repeat(md5('{amount}'), 300)",),
}

SHOP = Theme(
    share=45,
    schema=(
        "CREATE TABLE account (id int PRIMARY KEY, code int UNIQUE, balance int CHECK (balance > -100), note text)",
        "CREATE TABLE basket (id int PRIMARY KEY, account int, total int)",
        "CREATE TABLE audit (account int, amount int)",
        "CREATE SEQUENCE ticket",
        "CREATE VIEW solvent AS SELECT id, balance, balance * 2 AS credit FROM account WHERE balance >= 60"
        " WITH CHECK OPTION",
        "CREATE VIEW overview AS SELECT id, balance, (SELECT sum(total) FROM basket b WHERE b.account = a.id) AS due"
        " FROM account a",
        "CREATE VIEW sale AS SELECT b.id, b.account, total, balance FROM basket b JOIN account a ON a.id = b.account",
        "CREATE FUNCTION locked_balance(k int) RETURNS int LANGUAGE sql"
        " AS 'SELECT balance FROM account WHERE id = k FOR UPDATE'",
        "CREATE FUNCTION stable_balance(k int) RETURNS int LANGUAGE sql STABLE"
        " AS 'SELECT balance FROM account WHERE id = k'",
        "CREATE FUNCTION logged(k int, n int) RETURNS int LANGUAGE sql"
        " AS 'INSERT INTO audit VALUES (k, n) RETURNING amount'",
        "CREATE FUNCTION withdraw(k int, n int) RETURNS boolean LANGUAGE plpgsql AS $$DECLARE held int; BEGIN"
        " SELECT balance INTO held FROM account WHERE id = k FOR NO KEY UPDATE;"
        " UPDATE account SET balance = held - n WHERE id = k AND held >= n; RETURN FOUND; END$$",
        "CREATE FUNCTION open_account(k int) RETURNS boolean LANGUAGE plpgsql AS $$BEGIN"
        " INSERT INTO account VALUES (k, k * 10, 0); RETURN true; EXCEPTION WHEN unique_violation THEN"
        " UPDATE account SET balance = balance + 1 WHERE id = k; RETURN false; END$$",
    ),
    rows=("INSERT INTO account VALUES (#, #0, {start}, {note})", "INSERT INTO basket VALUES (#, {id}, {amount})"),
    rules={
        "start": ("100", "100", "60"),
        "note": ("'new'",) * 7 + ("{long}",),
        "if": ("", "", " AND a.balance >= {start}", " AND a.balance = 100", " AND a.balance < 110",
               " AND a.note = 'new'", " AND a.code < 50"),
        "where": ("a.id {ids}{if}",) * 5 + ("a.code = {id}0{if}",),
        "set": ("balance = a.balance + {amount}", "balance = a.balance + {amount}", "balance = a.balance - {amount}",
                "balance = a.balance - {amount}", "note = 'seen'", "note = {long}", "note = a.note || '+'",
                "code = a.code + 100", "code = a.code", "balance = a.balance + 1, code = a.id * 10"),
        "back": ("", " RETURNING a.id, a.balance", " RETURNING a.*"),
        "on": ("a.id = b.account", "a.id = b.account", "a.id = b.id"),
        "both": ("", " AND b.total <= a.balance", " AND b.total <= a.balance", " AND b.total < 100", "{if}"),
        "of": ("", "", " OF a", " OF b"),
        "picked": ("SELECT id FROM account a WHERE {where} ORDER BY id{limit}{maybe_lock}",
                   "SELECT id FROM account a WHERE {where} {lock}",
                   "SELECT account FROM basket WHERE id {ids} AND total < 100{maybe_lock}"),
        "test": ("a.id IN ({picked})", "a.id IN ({picked}){if}", "a.id = ANY (ARRAY({picked}))",
                 "a.id {ids} AND EXISTS (SELECT FROM basket b WHERE {on}{both}{maybe_lock})",
                 "a.id {ids} AND EXISTS (SELECT FROM account o WHERE o.id = a.id AND o.balance >= 60{maybe_lock})",
                 "a.id {ids} AND NOT EXISTS (SELECT FROM basket b WHERE {on} AND b.total > a.balance)",
                 "a.id {ids} AND a.balance IN (SELECT total FROM basket WHERE id > 0)",
                 "a.id {ids} AND a.balance >= (SELECT total FROM basket b WHERE b.id = a.id{maybe_lock})",
                 "a.id = (SELECT id FROM account a WHERE {where} ORDER BY id LIMIT 1{maybe_lock})",
                 "a.id {ids} AND a.balance = (SELECT max(balance) FROM account)",
                 "a.id = (SELECT nextval('ticket'))", "a.id = (SELECT logged(0, {id}))"),
        "value": ("(SELECT total FROM basket b WHERE b.id = a.id{maybe_lock})", "locked_balance(a.id) + 1",
                  "(SELECT balance + 1 FROM account o WHERE o.id = {id}{maybe_lock})", "stable_balance(a.id) + 1",
                  "a.balance + (SELECT count(*) FROM basket b WHERE b.total <= a.balance)"),
        "lateral": ("SELECT a.balance * 2 AS n", "SELECT a.balance + total AS n FROM basket b WHERE b.id = a.id",
                    "SELECT count(*) AS n FROM basket b WHERE b.total <= a.balance",
                    "SELECT total AS n FROM basket b WHERE {on} ORDER BY b.id LIMIT 1"),
        "source": ("(VALUES ({id}, {amount})) s (id, n)", "(VALUES ({id}, {amount}), (5, 5)) s (id, n)",
                   "(SELECT id, total AS n FROM basket WHERE id {ids}{maybe_lock}) s",
                   "(SELECT id, balance AS n FROM account WHERE id {ids}{maybe_lock}) s"),
        "matched": ("WHEN MATCHED THEN UPDATE SET balance = a.balance + s.n", "WHEN MATCHED{if} THEN DELETE",
                    "WHEN MATCHED{if} THEN UPDATE SET {set}",
                    "WHEN MATCHED AND a.balance > s.n THEN UPDATE SET balance = a.balance - s.n"
                    " WHEN MATCHED THEN DELETE"),
        "unmatched": ("", " WHEN NOT MATCHED THEN INSERT VALUES (s.id, s.id * 10, s.n)"),
        "conflict": ("DO NOTHING", "(id) DO NOTHING", "(id) DO UPDATE SET {set}", "(code) DO UPDATE SET {set}",
                     "(id) DO UPDATE SET balance = a.balance + excluded.balance WHERE true{if}"),
        "simple": (
            "UPDATE account a SET {set} WHERE {where}{back}", "UPDATE account a SET {set} WHERE id = {id}",
            "UPDATE account a SET balance = balance + {amount} WHERE id {ids}",
            "UPDATE basket SET total = total + {amount} WHERE id {ids}",
            "WITH raised AS (UPDATE basket SET total = total + 100 WHERE account = {id})"
            " UPDATE account SET balance = balance + 100 WHERE id = {id}",
            "SELECT * FROM account a WHERE {where} ORDER BY id{limit} {lock}", "{rare}",
        ),
        "rare": (
            "DELETE FROM account a WHERE {where}{back}", "DELETE FROM basket WHERE id = {id}",
            "UPDATE basket SET account = {any_id} WHERE id = {id}", "UPDATE account SET id = {new_id} WHERE id = {id}",
            "UPDATE account SET code = {new_id}0 WHERE id = {id}",
            "INSERT INTO account VALUES ({new_id}, {new_id}0, 0)",
            "SELECT * FROM account a WHERE {where}",
        ),
        "statement": (
            "UPDATE account a SET {set} WHERE {test}{back}", "UPDATE account a SET {set} WHERE {test}{back}",
            "DELETE FROM account a WHERE {test}{back}",
            "SELECT * FROM account a WHERE {test} ORDER BY id {lock}",
            "UPDATE account a SET balance = {value} WHERE {where}{back}",
            "SELECT id, balance, {value} FROM account a WHERE {where} ORDER BY id {lock}",
            "UPDATE account a SET {set} FROM basket b WHERE {on} AND a.id {ids}{both}{back}",
            "UPDATE account a SET balance = a.balance - s.n FROM {source} WHERE s.id = a.id{if}{back}",
            "UPDATE basket b SET total = a.balance FROM account a WHERE {on} AND b.id {ids}{both} RETURNING b.*",
            "DELETE FROM account a USING basket b WHERE {on} AND a.id {ids}{both}{back}",
            "DELETE FROM basket b USING account a WHERE {on} AND b.id {ids}{both} RETURNING b.*, a.balance",
            "{joined}", "{joined}", "{joined}", "{with}", "{with}", "{view}", "{call}", "{rare}",
            "MERGE INTO account a USING {source} ON a.id = s.id{if} {matched}{unmatched}",
            "MERGE INTO account a USING {source} ON a.id = s.id {matched}{unmatched}",
            "INSERT INTO account AS a VALUES ({new_id}, {new_id}0, {amount}) ON CONFLICT {conflict}{back}",
            "INSERT INTO account AS a SELECT id, id * 10, n FROM {source} ORDER BY id ON CONFLICT {conflict}{back}",
        ),
        "joined": (
            "SELECT b.*, a.balance FROM basket b JOIN account a ON {on} WHERE b.id {ids}{both} ORDER BY b.id"
            " {mode}{of}{policy}",
            "SELECT a.id, a.balance, b.* FROM account a JOIN basket b ON {on} WHERE a.id {ids}{both}"
            " ORDER BY a.id, b.id{limit} {mode}{of}{policy}",
            "SELECT a.id, a.balance, b.* FROM account a LEFT JOIN basket b ON {on}{both} WHERE {where}"
            " ORDER BY a.id, b.id {mode} OF a{policy}",
            "SELECT a.id, a.balance, l.n FROM account a {join} LATERAL ({lateral}) l ON true WHERE {where}"
            " ORDER BY a.id {mode} OF a{policy}",
            "SELECT a.id, a.balance, o.balance FROM account a JOIN account o ON o.id = {id} WHERE {where}"
            " ORDER BY a.id {mode} OF a{policy}",
        ),
        "with": (
            "WITH p (id) AS ({picked}) UPDATE account a SET {set} FROM p WHERE a.id = p.id{if}{back}",
            "WITH gone AS (DELETE FROM account a WHERE {where} RETURNING id, balance)"
            " INSERT INTO audit SELECT * FROM gone RETURNING *",
            "WITH paid AS (DELETE FROM basket WHERE id = {id} RETURNING *)"
            " UPDATE account a SET balance = balance - total FROM paid WHERE a.id = paid.account{if}{back}",
            "WITH changed AS (UPDATE account a SET {set} WHERE {where} RETURNING id, balance)"
            " SELECT * FROM changed JOIN account USING (id)",
            "WITH noted AS (INSERT INTO audit VALUES ({id}, {amount}) RETURNING *)"
            " UPDATE account a SET {set} WHERE id IN (SELECT account FROM noted){back}",
        ),
        "view": (
            "UPDATE solvent SET balance = balance - {amount} WHERE id {ids} RETURNING *",
            "DELETE FROM solvent WHERE id {ids} AND credit <= 200 RETURNING *",
            "UPDATE overview SET balance = balance + 1 WHERE id {ids} RETURNING id, balance",
            "SELECT * FROM solvent WHERE id {ids} ORDER BY id{limit} {lock}",
            "SELECT * FROM overview WHERE id {ids} ORDER BY id{limit} {lock}",
            "SELECT * FROM sale WHERE id {ids} AND total <= balance ORDER BY id{limit} {lock}",
        ),
        "call": (
            "SELECT withdraw({id}, {amount})", "SELECT open_account({new_id})", "SELECT locked_balance({id})",
            "UPDATE account a SET {set} WHERE id = {id} RETURNING logged(id, balance)",
            "UPDATE account a SET balance = balance + logged(id, 1) WHERE id = {id}{back}",
            "UPDATE basket SET total = 0 WHERE id = {id} RETURNING withdraw(account, {amount})",
        ),
    },
)

QUEUE = Theme(
    share=17,
    schema=(
        "CREATE TABLE worker (id int PRIMARY KEY, jobs int)",
        "CREATE TABLE job (id int PRIMARY KEY, state text, priority int, worker int, tries int)",
        "CREATE TABLE done (job int PRIMARY KEY, tries int)",
        "CREATE VIEW job_list AS SELECT id, state, priority, (SELECT jobs FROM worker w WHERE w.id = j.worker)"
        " FROM job j",
        "CREATE FUNCTION next_job() RETURNS int LANGUAGE sql"
        " AS $$SELECT id FROM job WHERE state = 'open' ORDER BY id LIMIT 1 FOR UPDATE SKIP LOCKED$$",
    ),
    rows=("INSERT INTO worker VALUES (#, 0)", "INSERT INTO job VALUES (#, {state}, {any_id}, {any_id}, 0)"),
    rules={
        "state": ("'open'", "'open'", "'open'", "'taken'"),
        "order": ("ORDER BY j.id", "ORDER BY j.id", "ORDER BY j.priority DESC, j.id"),
        "skip": (" SKIP LOCKED", " SKIP LOCKED", " SKIP LOCKED", "", "", " NOWAIT"),
        "claim": ("FOR UPDATE", "FOR UPDATE", "FOR NO KEY UPDATE"),
        "open": ("SELECT j.id FROM job j WHERE state = 'open' {order}",) * 3 + (
            "SELECT j.id FROM job_list j WHERE state = 'open' {order}",
            "SELECT j.id FROM job j {join} worker w ON w.id = j.worker WHERE state = 'open' AND w.jobs < 2 {order}"),
        "one": ("{open} LIMIT 1 {claim} OF j{skip}",),
        "some": ("{one}", "{open} LIMIT 2 {claim} OF j{skip}"),
        "take": ("state = 'taken', tries = tries + 1", "state = 'taken', tries = tries + 1", "tries = tries + 1"),
        "simple": (
            "{some}", "{some}", "UPDATE job SET {take} WHERE id = ({one}) RETURNING *",
            "UPDATE job SET state = {state} WHERE id {ids}", "UPDATE job SET priority = priority + 2 WHERE id = {id}",
            "UPDATE worker SET jobs = jobs + {any_id} WHERE id {ids}", "DELETE FROM job WHERE id = {id}",
            "INSERT INTO job VALUES ({new_id}, 'open', 5, 1, 0) ON CONFLICT (id) DO UPDATE SET state = 'open'",
        ),
        "statement": (
            "{some}", "UPDATE job SET {take} WHERE id = ({one}) RETURNING *",
            "UPDATE job SET {take} WHERE id IN ({some}) RETURNING *",
            "UPDATE job SET {take} WHERE id = ({open} LIMIT 1) AND state = 'open' RETURNING *",
            "UPDATE job SET {take} WHERE id = (SELECT next_job()) RETURNING *",
            "UPDATE job SET {take} FROM ({some}) n WHERE job.id = n.id RETURNING job.*",
            "WITH n AS ({some}) UPDATE job SET {take} FROM n WHERE job.id = n.id RETURNING job.*",
            "DELETE FROM job WHERE id = ANY (ARRAY({some})) RETURNING *",
            "DELETE FROM job USING ({some}) n WHERE job.id = n.id RETURNING job.*",
            "WITH gone AS (DELETE FROM job WHERE id IN ({some}) RETURNING id, tries)"
            " INSERT INTO done SELECT * FROM gone RETURNING *",
            "WITH taken AS (UPDATE job SET {take} WHERE id = ({one}) RETURNING worker)"
            " UPDATE worker SET jobs = jobs + 1 FROM taken WHERE id = taken.worker RETURNING id, jobs",
            "MERGE INTO job USING ({some}) n ON job.id = n.id WHEN MATCHED THEN UPDATE SET {take}",
            "SELECT * FROM job_list j WHERE state = 'open' {order}{limit} {claim}{skip}",
            "SELECT w.id, n.id FROM worker w, LATERAL (SELECT id FROM job j WHERE worker = w.id AND state = 'open'"
            " {order} LIMIT 1 {claim}{skip}) n WHERE w.id {ids}",
            "SELECT count(*) FROM (SELECT FROM job WHERE id > 0 ORDER BY id {mode} SKIP LOCKED) free",
        ),
    },
)

FOREIGN_KEYS = Theme(
    share=24,
    schema=(
        "CREATE TABLE author (id int PRIMARY KEY, code int UNIQUE, visits int)",
        "CREATE TABLE post (id int PRIMARY KEY, author int REFERENCES author ON DELETE CASCADE ON UPDATE CASCADE,"
        " likes int)",
        "CREATE TABLE remark (id int PRIMARY KEY, post int REFERENCES post ON DELETE SET NULL ON UPDATE SET NULL)",
        "CREATE TABLE invoice (id int PRIMARY KEY, author int REFERENCES author)",
        "CREATE TABLE badge (id int PRIMARY KEY, code int DEFAULT 10 REFERENCES author (code)"
        " ON DELETE SET DEFAULT ON UPDATE RESTRICT)",
        "CREATE TABLE draft (id int PRIMARY KEY, author int REFERENCES author DEFERRABLE INITIALLY DEFERRED)",
    ),
    rows=("INSERT INTO author VALUES (#, #0, 0)", "INSERT INTO post VALUES (#, {id}, 0)",
          "INSERT INTO remark VALUES (#, {id})"),
    rules={
        "child": ("post", "post", "invoice", "invoice", "draft"),
        "if": ("", "", " AND visits = 0"),
        "set": ("visits = visits + 1", "visits = visits + 1", "code = code + 100", "id = id + 10", "id = id"),
        "simple": (
            "UPDATE author SET {set} WHERE id {ids}{if} RETURNING *", "UPDATE author SET {set} WHERE id = {id}",
            "DELETE FROM author WHERE id = {id}{if}", "INSERT INTO {child} VALUES ({new_id}, {id})",
            "INSERT INTO {child} VALUES ({new_id}, {id})", "UPDATE post SET author = {any_id} WHERE id = {id}",
            "UPDATE post SET likes = likes + 1 WHERE id {ids}",
            "SELECT * FROM author WHERE id {ids}{if} ORDER BY id {lock}",
        ),
        "statement": (
            "{simple}", "{simple}", "{simple}", "{simple}", "{simple}", "{simple}",
            "DELETE FROM {child} WHERE id {ids} RETURNING *", "UPDATE post SET id = id + 10 WHERE id = {id}",
            "UPDATE {child} SET author = {id} WHERE id {ids}", "INSERT INTO badge VALUES ({new_id}, {id}0)",
            "INSERT INTO remark VALUES ({new_id}, {id})", "UPDATE remark SET post = {id} WHERE id = {id}",
            "INSERT INTO author VALUES ({new_id}, {new_id}0, 0) ON CONFLICT (id) DO UPDATE SET visits = 7",
            "INSERT INTO post VALUES ({new_id}, {id}, 0) ON CONFLICT (id) DO UPDATE SET author = excluded.author",
            "INSERT INTO invoice SELECT id, id FROM author WHERE id {ids}{if} ORDER BY id{maybe_lock}",
            "DELETE FROM author a WHERE id {ids} AND NOT EXISTS (SELECT FROM {child} c WHERE c.author = a.id)",
            "DELETE FROM author WHERE id IN (SELECT author FROM post WHERE id = {id}{maybe_lock})",
            "UPDATE post SET likes = likes + 1 WHERE id IN (SELECT id FROM post WHERE id {ids} {lock}) RETURNING *",
            "UPDATE author SET {set} WHERE id IN (SELECT id FROM author WHERE id = {id} {lock}) RETURNING *",
            "SELECT * FROM post p JOIN author a ON a.id = p.author WHERE p.id {ids}{if} ORDER BY p.id {lock}",
            "WITH added AS (INSERT INTO post VALUES ({new_id}, {id}, 0) RETURNING author)"
            " UPDATE author SET visits = visits + 1 FROM added WHERE id = added.author",
            "MERGE INTO author USING (VALUES ({id})) s (k) ON id = k WHEN MATCHED AND visits = 0 THEN DELETE"
            " WHEN MATCHED THEN UPDATE SET {set}",
            "SET CONSTRAINTS ALL IMMEDIATE",
        ),
    },
)

PARTITIONS = Theme(
    share=14,
    schema=(
        "CREATE TABLE parcel (id int, depot int, weight int, label text, PRIMARY KEY (id, depot))"
        " PARTITION BY LIST (depot)",
        "CREATE TABLE parcel_near PARTITION OF parcel FOR VALUES IN (1, 2)",
        "CREATE TABLE parcel_far PARTITION OF parcel FOR VALUES IN (3, 4)",
        "CREATE TABLE route (id int PRIMARY KEY, depot int)",
        "CREATE TABLE scan (id int, depot int, FOREIGN KEY (id, depot) REFERENCES parcel"
        " ON UPDATE CASCADE ON DELETE CASCADE)",
    ),
    rows=("INSERT INTO parcel VALUES (#, {depot}, 10, 'new')", "INSERT INTO route VALUES (#, {any_id})"),
    rules={
        "depot": ("1", "1", "1", "2", "3"),
        "where": ("p.id {ids}", "p.id {ids}", "p.id {ids} AND p.weight = 10", "p.id {ids} AND p.depot = {depot}"),
        "set": ("weight = p.weight + 1", "weight = p.weight + 1", "depot = {any_id}", "depot = 5 - p.depot",
                "depot = {any_id}, weight = p.weight + 1", "label = {long}"),
        "simple": (
            "UPDATE parcel p SET {set} WHERE {where} RETURNING *", "UPDATE parcel p SET {set} WHERE id = {id}",
            "UPDATE parcel_near SET weight = weight * 2 WHERE id {ids}", "DELETE FROM parcel p WHERE {where}",
            "SELECT * FROM parcel p WHERE {where} ORDER BY id, depot{limit} {lock}",
        ),
        "statement": (
            "{simple}", "{simple}", "{simple}", "INSERT INTO parcel VALUES ({new_id}, {depot}, 1)",
            "INSERT INTO scan VALUES ({id}, {depot})", "UPDATE route SET depot = {any_id} WHERE id = {id}",
            "INSERT INTO parcel AS p VALUES ({id}, {depot}, 1) ON CONFLICT (id, depot)"
            " DO UPDATE SET weight = p.weight + 1 RETURNING *",
            "UPDATE parcel p SET depot = r.depot FROM route r WHERE r.id = p.id AND {where} RETURNING p.*",
            "UPDATE parcel p SET {set} WHERE id IN (SELECT id FROM parcel p WHERE {where} {lock}) RETURNING *",
            "DELETE FROM parcel p USING route r WHERE r.depot = p.depot AND {where} RETURNING p.*",
            "SELECT * FROM parcel p JOIN route r USING (id) WHERE {where} ORDER BY id, p.depot {lock}",
            "MERGE INTO parcel p USING route r ON r.id = p.id AND {where} WHEN MATCHED THEN UPDATE SET {set}",
            "WITH gone AS (DELETE FROM parcel p WHERE {where} RETURNING *)"
            " INSERT INTO parcel SELECT id + 10, 5 - depot, weight FROM gone RETURNING *",
        ),
    },
)

# Locking reads whose other columns are computed from the locked row.
ORDER_LINES = Theme(
    share=8,
    schema=(
        "CREATE TABLE line (id int PRIMARY KEY, quantity int, price int)",
        "CREATE TABLE discount (start int PRIMARY KEY, percent int)",
        "CREATE TABLE bill (line int, quantity int, total int)",
        "CREATE VIEW priced AS SELECT id, quantity, total FROM line, LATERAL (SELECT quantity * price AS total) t",
    ),
    rows=("INSERT INTO line VALUES (#, {amount}, {any_id})", "INSERT INTO discount VALUES (#0, #)"),
    rules={
        "computed": ("SELECT l.quantity * l.price AS total", "SELECT l.quantity + 1 AS total WHERE l.quantity < 100",
                     "SELECT l.quantity * percent AS total FROM discount d WHERE d.start = l.id * 10",
                     "SELECT max(percent) AS total FROM discount d WHERE d.start <= l.quantity",
                     "VALUES (l.quantity - l.price)"),
        "if": ("", "", "", " AND l.quantity < 100", " AND t.total < 200"),
        "read": ("SELECT l.id, l.quantity, t.total FROM line l {join} LATERAL ({computed}) t (total) ON true"
                 " WHERE l.id {ids}{if} ORDER BY l.id {mode} OF l{policy}",) * 3 + (
                     "SELECT * FROM priced WHERE id {ids} ORDER BY id {lock}",),
        "simple": ("UPDATE line SET quantity = quantity + {amount} WHERE id {ids}",
                   "UPDATE line SET price = price + 1 WHERE id = {id}"),
        "statement": ("{read}", "{read}", "INSERT INTO bill {read}", "DELETE FROM line WHERE id = {id}",
                      "UPDATE discount SET percent = percent + 1 WHERE start = {id}0"),
    },
)

THEMES = {"shop": SHOP, "queue": QUEUE, "foreign_keys": FOREIGN_KEYS, "partitions": PARTITIONS,
          "order_lines": ORDER_LINES}
