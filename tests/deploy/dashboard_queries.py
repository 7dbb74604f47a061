#!/usr/bin/env python3
"""dashboard_queries.py DASHBOARD ADDRESS TPS: sends each query of the dashboard to the Prometheus at ADDRESS, as Grafana would, and prints
the last value of each series. A healthy cluster of three has just run TPS transactions a second for 20 s."""
import json
import math
import re
import sys
import time
import urllib.parse
import urllib.request

path, address, tps = sys.argv[1], sys.argv[2], float(sys.argv[3])
with open(path) as file:
    dashboard = json.load(file)
now = time.time()
faults = []


def ask(call, parameters):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(f"http://{address}/api/v1/{call}?{urllib.parse.urlencode(parameters)}") as answer:
        return json.load(answer)["data"]


def series_of(target, job):
    """[(legend, last value)]"""
    query = target["expr"].replace("$job", job).replace("$__rate_interval", "20s")
    if target.get("instant"):
        result = [{**one, "values": [one["value"]]} for one in ask("query", {"query": query, "time": now})["result"]]
    else:
        result = ask("query_range", {"query": query, "start": now - 10, "end": now, "step": 1})["result"]
    return [(re.sub(r"\{\{(\w+)\}\}", lambda label: one["metric"][label[1]], target.get("legendFormat", "")), float(one["values"][-1][1]))
            for one in result]


variable = next(one for one in dashboard["templating"]["list"] if one["name"] == "job")
metric, label = re.fullmatch(r"label_values\((\w+), (\w+)\)", variable["query"]).groups()
[job] = ask(f"label/{label}/values", {"match[]": metric})

figures = {}
for panel in dashboard["panels"]:
    answers = [series_of(target, job) for target in panel["targets"]]
    series = sum(answers, [])
    print(f"{panel['title']}: " + ", ".join(f"{legend} {value:.4g}".strip() for legend, value in series))
    if not all(answers) or not all(math.isfinite(value) for _, value in series):
        faults.append(f"{panel['title']}: a query gives no number")
    elif len(dict(series)) != len(series):
        faults.append(f"{panel['title']}: two series have one legend")
    elif panel["type"] == "stat":
        figures[panel["title"]] = series[0][1]

for title, low, high in [("Nodes up", 3, 3), ("Unhealthy members", 0, 0), ("Transactions", tps * 0.7, tps * 1.3), ("Newest backup", 20, 600)]:
    if not low <= figures.get(title, math.nan) <= high:
        faults.append(f"{title}: {figures.get(title)} is not between {low:.4g} and {high:.4g}")
faults += [f"rule {rule['name']} is {rule['health']}" for group in ask("rules", {})["groups"] for rule in group["rules"] if rule["health"] != "ok"]
sys.exit("\n".join(faults) or None)
