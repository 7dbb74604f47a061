// cluster_pages.js: the pages about the nodes and their data's safety: cluster, backups, storage.
import {call, session} from "./api.js";
import {confirmAction, el, withCode} from "./dom.js";
import {bytes, day, meter, milliseconds, number, seconds, shellWord, status, time, toDate} from "./format.js";
import {chart, table, tiles} from "./panels.js";

// ---- cluster ----

const urlHost = (host) => (host.includes(":") ? `[${host}]` : host);

// A link to a page of the console of a row of v$cluster_nodes.
export const consoleLink = (node, pageId) =>
  el("a", {href: `${location.protocol}//${urlHost(node.host)}:${node.api_port}/#${pageId}`, "data-key": `console ${node.node_name}`}, node.node_name);

function askSwitchover({node_name: to, primary_name: from}) {
  const switchover = async (dry_run) => (await call("cluster/switchover", {from, to, dry_run})).message;
  confirmAction({
    title: `Make ${to} the primary?`,
    explanation: `${from} holds new transactions back, gives running ones 5 seconds before it aborts them, and hands over. ` +
      "Clients stay connected, and no commit is lost.",
    command: `rusty-db-cluster switchover --from ${shellWord(from)} --to ${shellWord(to)}`,
    verb: "Switch over",
    check: () => switchover(true).then(() => `Checked: ${to} can take over.`),
    run: () => switchover(false),
  });
}

function switchoverButton(from, node) {
  if (node.role === "primary" || node.membership !== "voter") return null;
  return el("button", {"data-key": `switchover ${node.node_name}`, "aria-label": `Make ${node.node_name} the primary`,
    disabled: !session.superuser && "", title: !session.superuser && "Only a superuser may switch over.",
    onclick: () => askSwitchover(node)}, "Make primary…");
}

const clusterTiles = ([row]) => [
  {label: "Cluster", value: status(row.status)},
  {label: "Primary", value: row.primary_name ?? "none", tone: row.primary_name ? "" : "bad"},
  {label: "Voters available", value: `${row.available_voters} of ${row.voters}`},
  {label: "Failures tolerated", value: row.failure_tolerance, tone: row.failure_tolerance === 0 && row.voters > 1 ? "warn" : ""},
];

const nodeName = (name, node) =>
  (name === session.node_name ? [name, el("span.muted", " (this node)")] : node.api_port ? consoleLink(node, "cluster") : name);

const nodeStatus = (word, node) => [status(word), node.alarm ? ` ${node.alarm}`
  : word === "unhealthy" && node.last_heartbeat && el("span.muted", " last heard ", time(node.last_heartbeat))];

export const cluster = {
  id: "cluster", title: "Cluster",
  panels: () => [
    tiles({sql: "SELECT * FROM v$cluster_status", tiles: clusterTiles, summary: ([row]) => row.summary}),
    table({title: "Nodes", empty: ["This node has not joined a cluster yet."],
      sql: `SELECT n.*, lag_seconds, lag_bytes, primary_name
        FROM v$cluster_nodes n LEFT JOIN v$replication_lag ON standby_name = node_name, v$cluster_status ORDER BY node_name`,
      columns: [
        {label: "Node", key: "node_name", kind: "name", format: nodeName},
        {label: "Role", key: "role", format: (role, node) => (role === "primary" ? el("b", role) : node.membership === "voter" ? role : node.membership)},
        {label: "Status", key: "status", format: nodeStatus},
        {label: "Lag", key: "lag_seconds", kind: "number", format: seconds},
        {label: "Log behind", key: "lag_bytes", kind: "number", format: bytes},
        {label: "Applied", key: "applied_position", kind: "number", format: number},
        {label: "Version", key: "version"},
        {label: "Address", key: "host", kind: "wide", format: (host, node) => `${urlHost(host)}:${node.sql_port}`},
        {label: "Switchover", key: "primary_name", kind: "action", format: switchoverButton}]}),
    table({title: "Troubles", note: "of all nodes", sql: "SELECT * FROM v$cluster_troubles", empty: ["No node has a trouble."],
      columns: [
        {label: "Node", key: "node_name", kind: "name"},
        {label: "Trouble", key: "trouble"},
        {label: "What to do", key: "advice", kind: "prose", format: withCode}]}),
    table({title: "Health", note: `of ${session.node_name}`, half: true, plain: true,
      sql: "SELECT * FROM v$database_health", empty: ["There is no check."],
      columns: [
        {label: "Check", key: "component", format: (name) => name.replace("_", " ")},
        {label: "Status", key: "status", format: status},
        {label: "Finding", key: "message", kind: "prose", format: withCode}]}),
    table({title: "History", note: "newest first", half: true, plain: true,
      sql: "SELECT * FROM v$cluster_history ORDER BY event_time DESC LIMIT 10",
      empty: ["Changes of the primary and of the members will appear here."],
      columns: [
        {label: "Time", key: "event_time", format: time},
        {label: "Event", key: "event", kind: "prose", format: (event, row) =>
          [[row.node_name, event].join(" "), el("p.muted", row.reason, !["none", "unknown", null].includes(row.cost) && `; ${row.cost}`)]},
        {label: "Cost", key: "pause_ms", kind: "number", format: (ms) => (ms > 0 ? `${milliseconds(ms)} pause` : null)}]}),
  ],
};

// ---- backups ----

const BACKUP_DUE_SECONDS = 26 * 3600; // a daily backup, with some slack
const BACKUPS_SQL = `SELECT *, extract(epoch FROM now() - end_time)::float8 AS age_seconds,
  extract(epoch FROM end_time - start_time)::float8 AS duration_seconds FROM v$backup_history ORDER BY start_time DESC`;

function backupTiles(rows) {
  const completed = rows.filter((row) => row.status === "completed");
  const age = (row) => (row ? `${seconds(Math.max(row.age_seconds, 1))} ago` : "never");
  const failures = rows.filter((row) => row.status === "failed" && row.age_seconds < 7 * 86400).length;
  return [
    {label: "Latest backup", value: age(completed[0]), tone: completed[0]?.age_seconds < BACKUP_DUE_SECONDS ? "" : "warn"},
    {label: "Latest full backup", value: age(completed.find((row) => row.backup_type === "full"))},
    {label: "Latest verified backup", value: age(completed.find((row) => row.verified))},
    {label: "Failed in 7 days", value: failures, tone: failures > 0 ? "bad" : ""},
  ];
}

export const backups = {
  id: "backups", title: "Backups", refreshSeconds: 15,
  panels: () => [
    tiles({sql: BACKUPS_SQL, tiles: backupTiles}),
    table({title: "Backups", note: "from all nodes, newest first", sql: BACKUPS_SQL, filter: true,
      empty: ["No backup was taken yet. Replicas do not protect against a mistaken DELETE, so take one:",
        "rusty-db-backup --type full --output /backups/full.backup --compress --verify"],
      columns: [
        {label: "Started", key: "start_time", format: time},
        {label: "Type", key: "backup_type"},
        {label: "Status", key: "status", format: (word, row) => [status(word), row.verified && ", verified"]},
        {label: "Node", key: "node_name"},
        {label: "Size", key: "size_bytes", kind: "number", format: bytes},
        {label: "Took", key: "duration_seconds", kind: "number", format: seconds},
        {label: "File or failure", key: "status", kind: "prose", format: (_, row) => row.failure ?? el("code", row.location)}]}),
    table({title: "Snapshots", note: "each grows until DROP SNAPSHOT", sql: "SELECT * FROM v$snapshots ORDER BY created_at",
      empty: ["There is no snapshot."],
      columns: [
        {label: "Name", key: "snapshot_name", kind: "name"},
        {label: "Created", key: "created_at", format: time},
        {label: "Holds", key: "bytes_held", kind: "number", format: bytes},
        {label: "Nodes", key: "nodes"}]}),
    table({title: "Log archive", sql: "SELECT * FROM v$archive_status",
      empty: ["This node does not archive its log. For recovery to a point in time, set `[wal] archive_command` in rustydb.toml."],
      columns: [
        {label: "Node", key: "node_name", kind: "name"},
        {label: "Archived position", key: "archived_position", kind: "number", format: number},
        {label: "Applied position", key: "applied_position", kind: "number", format: number},
        {label: "Last success", key: "last_archived_time", kind: "number", format: time},
        {label: "Last failure", key: "last_failed_time", kind: "number", format: time},
        {label: "Failures in a row", key: "consecutive_failures", kind: "number"}]}),
  ],
};

// ---- storage ----

const DAY_MS = 86400000, MIB = 1024 ** 2, GIB = 1024 ** 3;

const byDay = {
  x: (row) => +toDate(row.metric_date),
  span: (rows) => [Math.min(byDay.x(rows[0]), byDay.x(rows.at(-1)) - 30 * DAY_MS), byDay.x(rows.at(-1))],
  ticks: (first, last) => Array.from({length: (last - first) / DAY_MS / 7 + 1}, (_, i) => last - 7 * i * DAY_MS).reverse(),
  tick: day,
  label: day,
};

const daysColumn = (label, key) => ({label, key, kind: "number",
  format: (days) => (days < 1 ? el("span.status.bad", days > 0 ? "today" : "reached") : days > 3650 ? "over 10 years" : `in ${number(Math.round(days))} days`)});

const inUnit = (value, {unit}) => (unit === "MiB" ? bytes(value * MIB) : `${number(value)} ${unit}`);

export const storage = {
  id: "storage", title: "Storage", ofNode: true, refreshSeconds: 60,
  panels: () => [
    table({title: "Forecast", note: "no date means no growth, or too few days of history",
      sql: "SELECT * FROM v$capacity_forecast", empty: ["The forecast begins with the first daily sample."],
      columns: [
        {label: "Resource", key: "resource_type", kind: "name"},
        {label: "In use", key: "current_usage_percent", format: meter(80, 90)},
        daysColumn("80% full", "days_until_80_percent"),
        daysColumn("90% full", "days_until_90_percent"),
        daysColumn("Full", "days_until_full"),
        {label: "Days of history", key: "days_of_history", kind: "number"}]}),
    chart({title: "Size by day", axis: byDay, scale: "bytes", format: (gib) => bytes(gib * GIB),
      sql: `SELECT metric_date, total_data_size_gb + total_index_size_gb AS pages_gb, total_log_size_gb
        FROM v$capacity_days WHERE metric_date > current_date - 90 ORDER BY metric_date`,
      empty: ["The node takes one sample a day, and has none yet."],
      series: [{label: "Tables and indexes", key: "pages_gb"}, {label: "Log", key: "total_log_size_gb"}]}),
    table({title: "Resources and their limits", sql: "SELECT * FROM v$resource_usage", empty: ["There is no resource."],
      columns: [
        {label: "Resource", key: "resource_type", kind: "name", format: (name) => name.replaceAll("_", " ")},
        {label: "In use", key: "usage_percent", format: meter()},
        {label: "Now", key: "current_value", kind: "number", format: inUnit},
        {label: "Limit", key: "limit_value", kind: "number", format: inUnit},
        {label: "Setting", key: "setting", kind: "prose", format: (key) => el("code", key)}]}),
  ],
};
