"""The steps of web_console_test.sh. Every control is reached by the keyboard."""
import argparse
import pathlib
import subprocess
import sys
import urllib.request

from selenium.webdriver import Keys
from web_browser import Browser

PAGES = ["Cluster", "Performance", "Sessions", "Queries", "Tables", "Maintenance", "Backups", "Storage"]
MARKUP = "<img src=x onerror=window.hacked=1>"

parser = argparse.ArgumentParser()
for option in ("--bin", "--dir", "--replica", "--screenshots"):
    parser.add_argument(option)
parser.add_argument("--ports", nargs="+")
args = parser.parse_args()
ports = {name: int(port) for name, port in (pair.split("=") for pair in args.ports)}
here = args.replica
children = []


def run(*command):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, timeout=120).stdout.strip()


def psql(node):
    return ["psql", "-XAtq", "-v", "ON_ERROR_STOP=1", "-p", str(ports[node])]


def sql(*texts):
    return run(*psql(here), *(part for text in texts for part in ("-c", text)))


def start_session(text):
    """A session on `here` that stays open after `text`."""
    children.append(subprocess.Popen(psql(here), stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True))
    print(text, file=children[-1].stdin, flush=True)
    return children[-1]


def equal(what, wanted, got):
    if wanted != got:
        sys.exit(f"{what}: expected {wanted!r}, got {got!r}")


def url(node, host="127.0.0.1"):
    return f"http://{host}:{ports[node] + 1000}/"


def go_to(title):
    page.open_page(PAGES.index(title) + 1, title)


def screenshot(name):
    if args.screenshots:
        page.save(args.screenshots, name)


def close_dialog():
    page.press(Keys.ESCAPE)
    page.wait("the end of the dialog", lambda: page.js("return !document.querySelector('dialog')"))


def check_empty_states():
    page.driver.get(url(here))
    page.wait("the console", lambda: page.text("#title"))
    for title, advice in (("Tables", "CREATE TABLE"), ("Backups", "rusty-db-backup --type full")):
        go_to(title)
        equal(f"the advice of {title}", True, advice in page.text("#panels .empty"))
    screenshot("backups-empty")


def check_switchover():
    go_to("Cluster")
    old = sql("SELECT primary_name FROM v$cluster_status")
    equal("the primary", old, page.tiles()["Primary"])
    page.wait("the lag", lambda: page.row("Nodes", "Node", here).get("Lag", "").endswith("s"), refresh=True)
    equal("the nodes", sorted(ports), [row["Node"].split()[0] for row in page.rows("Nodes")])
    blocks = [start_session(f"BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT {text};")
              for text in ("count(*) FROM pg_class", "count(*), clock_timestamp() FROM pg_class", "pg_export_snapshot()")]
    for block in blocks:
        block.stdout.readline()
    for confirms in (False, True):
        page.choose(f"Make {here} the primary")
        page.wait("the check", lambda: "can take over" in page.text("dialog"))
        equal("the command", f"rusty-db-cluster switchover --from {old} --to {here}", page.text("dialog pre"))
        equal("the focus", "Cancel", page.focused())
        if confirms:
            screenshot("switchover")
            page.choose("Switch over")
            page.wait("the outcome", lambda: "is the primary now" in page.text("dialog"))
        close_dialog()
        page.wait("the primary", lambda: sql("SELECT primary_name FROM v$cluster_status") == (here if confirms else old))
    page.wait("the new primary", lambda: page.tiles()["Primary"] == here, refresh=True)
    page.wait("the history", lambda: page.row("History", "Event", f"switchover from {old} by postgres"), refresh=True)
    equal("the pause of writes", True, page.row("History", "Event", "switchover from")["Cost"].endswith("s pause"))
    for block in blocks:
        block.communicate("SELECT pg_current_xact_id() IS NULL; COMMIT;", timeout=60)  # a reader is replayed when it needs the primary
    page.wait("the failed transactions", lambda: page.row("History", "Event", "failed: 1 other answers, 1 not repeatable"), refresh=True)
    equal("those that went on", True, f"{here} carried over 1 transaction" in page.row("History", "Event", "failed:")["Event"])
    screenshot("history")


def make_data():
    sql("CREATE TABLE orders (id int PRIMARY KEY, total int)", "INSERT INTO orders SELECT n, n FROM generate_series(1, 2468) n",
        "DELETE FROM orders WHERE id % 2 = 0",
        f'CREATE TABLE "{MARKUP}" (id int PRIMARY KEY)', "VACUUM ANALYZE orders",
        f'SELECT pg_sleep(0.2) AS "{MARKUP}" FROM orders WHERE id = 7')
    run(f"{args.bin}/rusty-db-backup", "--port", str(ports[here]), "--type", "full", "--output", f"{args.dir}/first.backup")
    if args.screenshots:
        sql("SELECT * FROM orders WHERE total = 5")
        run("pgbench", "-iq", "-p", str(ports[here]))
        run("pgbench", "-n", "-c4", "-R50", "-T30", "-p", str(ports[here]))


def check_performance():
    go_to("Performance")
    points = "return Chart.getChart(document.querySelector(`[aria-label='Chart of ${arguments[0]}']`) ?? '')?.data.datasets[0].data"
    for chart in ("Throughput", "Latency"):
        page.wait(chart, lambda: any(point["y"] for point in page.js(points, chart) or []), refresh=True)
    equal("a value that the node does not have", False, "undefined" in page.text("#panels"))
    first = sql("SELECT floor(1000 * extract(epoch FROM min(sample_time))) FROM v$performance_history")
    equal("the time of the first sample", int(first), page.js(points, "Throughput")[0]["x"])


def check_sessions():
    blocker = start_session(f"BEGIN; UPDATE orders SET total = 0 WHERE id = 1; SELECT pg_backend_pid() /* {MARKUP}\u202e */;")
    pid = blocker.stdout.readline().strip()
    blocked = start_session("UPDATE orders SET total = 1 WHERE id = 1 RETURNING 'done';")
    go_to("Sessions")
    wait = page.wait("the lock wait", lambda: page.row("Lock waits", "Blocked by", pid), refresh=True)
    equal("the blocker's statement", True, MARKUP + "<U+202E>" in wait["Its latest statement"])
    screenshot("sessions")
    page.press("/" + "onerror")
    page.wait("the filter", lambda: [row["Session"] for row in page.rows("Sessions")] == [pid])
    page.choose("Details")
    page.choose("End the connection…")
    equal("the command", f"SELECT pg_terminate_backend({pid});", page.text("dialog[open] pre"))
    page.choose("End the connection")
    equal("the blocked statement", "done", blocked.stdout.readline().strip())
    close_dialog()


def check_queries():
    go_to("Queries")
    page.wait("the slow query", lambda: page.row("Slow queries", "Query", MARKUP), refresh=True)
    page.press("/" + "pg_sleep")
    page.choose("Plan")
    equal("the plan", True, "orders_pkey" in page.text("dialog .plan"))
    screenshot("plan")
    close_dialog()


def check_tables():
    go_to("Tables")
    page.wait("the rows", lambda: page.row("Tables", "Table", "orders").get("Rows") == "1,234", refresh=True)
    equal("a hostile name", MARKUP, page.row("Tables", "Table", "onerror")["Table"])
    equal("an index", "orders", page.row("Indexes", "Index", "orders_pkey")["Table"])
    for panel, column in (("Tables", "Table"), ("Indexes", "Index")):
        equal(f"the bloat of {panel}", True, 30 < float(page.row(panel, column, "orders")["Bloat"].rstrip("%")) < 60)
    page.choose("Rows")
    page.choose("Rows")
    equal("the smallest table", MARKUP, page.rows("Tables")[0]["Table"])
    equal("the focus after sorting", "Rows", page.focused())


def check_upkeep():
    sql("SET client_min_messages = warning", *["CHECKPOINT"] * 7)
    go_to("Maintenance")
    page.choose("Show more")
    equal("the job", True, "VACUUM" in page.row("Jobs", "Target", "orders")["Operation"])
    go_to("Backups")
    equal("the backup", "completed", page.row("Backups", "File or failure", "first.backup")["Status"])
    go_to("Storage")
    page.wait("the forecast", lambda: page.row("Forecast", "Resource", "disk").get("In use", "").endswith("%"), refresh=True)


def check_looks():
    background = "return getComputedStyle(document.body).backgroundColor"
    light = page.js(background)
    page.press("t")
    dark = page.wait("the dark theme", lambda: page.js(background) != light and page.js(background))
    page.press("t")
    page.prefer("dark")
    page.wait("the system's theme", lambda: page.js(background) == dark)
    page.prefer("light")
    for title in PAGES:
        page.resize("phone")
        go_to(title)
        page.wait(f"{title} within a phone's width", lambda: page.js("return document.documentElement.scrollWidth") == 390)
        if title != "Sessions":
            screenshot(title.lower())
    page.resize("desktop")
    equal("markup that came to life", None, page.js("return window.hacked ?? document.querySelector('main img')"))
    equal("errors of scripts", [], page.script_errors())
    equal("outside resources", [], page.js("return performance.getEntriesByType('resource').map((entry) => entry.name)"
                                           ".filter((name) => !name.startsWith(location.origin))"))
    equal("markup from a string", "TypeError", page.js("try { document.body.innerHTML = '' } catch (error) { return error.name }"))


def check_dns_rebinding():
    page.driver.get(url(here, "evil.example"))
    page.wait("the refusal", lambda: "foreign web page" in page.text("#login-error"))


def check_passwords():
    sql("CREATE ROLE ann LOGIN PASSWORD 'apple:1' IN ROLE pg_monitor")
    folder = pathlib.Path(args.dir, here, "conf", "overrides.d")
    folder.mkdir(exist_ok=True)
    (folder / "rules.toml").write_text('[auth]\nrules = ["host all all all scram-sha-256"]\n')
    urllib.request.build_opener(urllib.request.ProxyHandler({})).open(
        urllib.request.Request(url(here) + "api/v1/admin/config/reload", b"{}", {"Content-Type": "application/json"}))
    page.driver.get(url(here))
    page.wait("the form", lambda: page.text("#login"))
    page.press("ann" + Keys.TAB + "wrong" + Keys.ENTER)
    page.wait("the refusal", lambda: "authentication failed" in page.text("#login-error"))
    screenshot("login")
    page.press("apple:1" + Keys.ENTER)
    page.wait("the role", lambda: f"ann on {here}" in page.text("#where") and page.rows("Nodes"))
    equal("a switchover for a role", [True, True], page.js("return [...document.querySelectorAll('td button')].map((b) => b.disabled)"))


def check_databases():
    sql('CREATE DATABASE "bücher"', r'\c "bücher"', "CREATE TABLE elsewhere (n int)")
    page.driver.refresh()
    page.wait("the databases", lambda: page.js("return !document.querySelector('#database').hidden"))
    go_to("Tables")
    equal("a table of another database", False, "elsewhere" in page.text("#panels"))
    page.js("document.querySelector('#database').focus()")
    page.press(Keys.ARROW_DOWN)
    page.wait("the tables of the chosen database", lambda: "elsewhere" in page.text("#panels"))


def check_outage():
    run(f"{args.bin}/rusty-db-cluster", "local", "stop", here, "--dir", args.dir)
    page.wait("the banner", lambda: "does not answer" in page.text("#banner"), refresh=True)
    equal("the last values", 3, len(page.rows("Nodes")))
    screenshot("outage")


page = Browser()
try:
    for step in (check_empty_states, check_switchover, make_data, check_sessions, check_queries, check_tables, check_upkeep,
                 check_performance, check_looks, check_databases, check_dns_rebinding, check_passwords, check_outage):
        print(step.__name__, flush=True)
        step()
finally:
    page.driver.quit()
    for child in children:
        child.kill()
