#!/usr/bin/env python3
"""alert_cases.py MONITORING SCRAPES: prints a test for `promtool test rules`, made of real scrapes.

SCRAPES has a folder for each alert, and one named `calm`, with a file for each node; an empty file is a scrape that failed. In each case the
calm scrape lasts for 20 minutes and the alert's for 12, and then the alert must fire. The calm scrape alone must fire nothing, and must
give data to each panel of the dashboard. A dead node does not count as lagging."""
import json
import pathlib
import re
import sys

CALM_MINUTES, ALERT_MINUTES = 20, 12
RECURRING = {"NodeRestarting"}  # their scrape alternates with the calm one
monitoring, scrapes = map(pathlib.Path, sys.argv[1:])
rules = monitoring / "alerts.yml"


def read(case):
    """{series: value} with the labels that Prometheus adds."""
    values = {}
    for file in (scrapes / case).iterdir():
        labels, text = f'job="rustydb",instance="{file.name}"', file.read_text()
        values[f"up{{{labels}}}"] = int(bool(text))
        for name, own, value in re.findall(r"^(\w+)(?:\{(.*)\})? (\S+)$", text, re.M):
            values[f"{name}{{{labels}{',' if own else ''}{own}}}"] = f"{float(value):f}"
    return values


def case(name, expectations):
    calm, later = read("calm"), read(name)
    used = rules.read_text() + str(expectations)  # promtool is slow with many series
    minutes = [calm] * CALM_MINUTES + [calm if name in RECURRING and minute % 2 else later for minute in range(ALERT_MINUTES + 1)]
    series = [{"series": key, "values": " ".join(str(scrape.get(key, "_")) for scrape in minutes)}
              for key in calm | later if key.split("{")[0] in used]
    return {"interval": "1m", "input_series": series, "promql_expr_test": [
        {"expr": expression, "eval_time": f"{CALM_MINUTES + ALERT_MINUTES}m", "exp_samples": samples}
        for expression, samples in expectations]}


def has_data(expression):
    return f"count({expression}) > bool 0", [{"labels": "{}", "value": 1}]


panels = json.loads((monitoring / "grafana-dashboard.json").read_text())["panels"]
queries = [target["expr"].replace("$job", "rustydb").replace("$__rate_interval", "5m") for panel in panels for target in panel["targets"]]
cases = [case("calm", [("ALERTS", []), *map(has_data, queries)]),
         case("NodeDown", [('ALERTS{alertname="RustyDBReplicationLag"}', [])])]
nodes_up = next(panel for panel in panels if panel["title"] == "Nodes up")
if [step["color"] for step in nodes_up["fieldConfig"]["defaults"]["thresholds"]["steps"] if not step["value"]] != ["red"]:
    sys.exit("the panel Nodes up is not red at 0")
for alert in re.findall(r"- alert: RustyDB(\w+)", rules.read_text()):
    if not (scrapes / alert).exists():
        sys.exit(f"the test does not cause {alert}")
    cases.append(case(alert, [has_data(f'ALERTS{{alertname="RustyDB{alert}",alertstate="firing"}}')]))
json.dump({"rule_files": [str(rules)], "evaluation_interval": "1m", "tests": cases}, sys.stdout)
