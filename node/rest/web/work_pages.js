// work_pages.js: the pages about what clients do: performance, sessions and locks, slow queries.
import {query} from "./api.js";
import {confirmAction, el, facts, openDialog} from "./dom.js";
import {bytes, clock, meter, milliseconds, number, percent, seconds, status, time, toDate} from "./format.js";
import {chart, table, tiles} from "./panels.js";

const MINUTE_MS = 60000;
const orNull = (format, value) => (value == null ? null : format(value));

// ---- performance ----

const multiples = (step, first, last) =>
  Array.from({length: Math.floor(last / step) - Math.ceil(first / step) + 1}, (_, i) => (Math.ceil(first / step) + i) * step);

// A node that started less than an hour ago has a shorter axis.
const lastHour = {
  x: (row) => +toDate(row.sample_time),
  span: (rows) => [Math.min(lastHour.x(rows[0]), lastHour.x(rows.at(-1)) - 5 * MINUTE_MS), lastHour.x(rows.at(-1))],
  ticks: (first, last) => multiples((last - first > 10 * MINUTE_MS ? 5 : 1) * MINUTE_MS, first, last),
  tick: (x) => clock(x).slice(0, 5),
  label: clock,
};

const history = (spec) => chart({
  sql: "SELECT * FROM v$performance_history WHERE sample_time > now() - interval '1 hour' ORDER BY sample_time",
  half: true, axis: lastHour, empty: ["There is no sample yet. The first one comes a few seconds after the node's start."], ...spec});

function performanceTiles(rows) {
  const now = Object.fromEntries(rows.map(({name, value}) => [name, value]));
  return [
    {label: "Transactions", value: orNull(number, now.transactions_per_second), note: "a second"},
    {label: "Median latency", value: orNull(seconds, now.latency_p50_seconds), note: now.latency_p99_seconds != null && `p99 ${seconds(now.latency_p99_seconds)}`},
    {label: "Connections", value: number(now.active_connections), note: `of ${number(now.max_connections)}`},
    {label: "Cache hits", value: orNull(percent, 100 * now.cache_hit_ratio), note: "since the start"},
    {label: "Processor", value: orNull(percent, now.cpu_usage_percent), note: `of ${now.cpus} cores`},
    {label: "Memory", value: orNull(bytes, now.memory_usage_bytes), note: `of ${bytes(now.memory_limit_bytes)}`},
  ];
}

export const performance = {
  id: "performance", title: "Performance", ofNode: true,
  panels: () => [
    tiles({sql: "SELECT name, value FROM v$metrics", tiles: performanceTiles}),
    history({title: "Throughput", format: (value) => `${number(value)}/s`,
      series: [{label: "Transactions", key: "transactions_per_second"}, {label: "Statements", key: "statements_per_second"}]}),
    history({title: "Latency", format: milliseconds, scale: "logarithmic",
      series: [{label: "Median", key: "latency_p50_ms"}, {label: "p99", key: "latency_p99_ms"}]}),
    history({title: "Sessions", format: number, series: [{label: "Active", key: "active_sessions"}, {label: "Blocked", key: "blocked_sessions"}]}),
    history({title: "Processor", format: percent, series: [{label: "In use", key: "cpu_usage_percent"}]}),
  ],
};

// ---- sessions ----

function signalSession(pid, {verb, explanation, signal}) {
  confirmAction({title: `${verb} of session ${pid}?`, verb, explanation, command: `SELECT ${signal}(${pid});`,
    async run() {
      const [{found}] = await query(`SELECT ${signal}($1) AS found`, [pid]);
      return found ? `Session ${pid} has got the signal.` : `Session ${pid} has ended already.`;
    }});
}

const SIGNALS = [
  {verb: "Cancel the statement", signal: "pg_cancel_backend", explanation: "The running statement fails. The client stays connected."},
  {verb: "End the connection", signal: "pg_terminate_backend", explanation: "The open transaction is rolled back, and its locks are released."},
];

function showSession(row) {
  const ask = (signal) => {
    dialog.close();
    signalSession(row.session_id, signal);
  };
  const dialog = openDialog(`Session ${row.session_id}`, [
    facts([["Role", row.username], ["Application", row.application_name || null], ["Client", row.client_address],
      ["Through node", row.client_node], ["State", orNull(status, row.status)], ["Connected for", orNull(seconds, row.duration_seconds)],
      ["Processor time", orNull(milliseconds, row.cpu_time_ms)]]),
    el("h3", "Latest statement"), el("pre", row.query ?? "")],
  SIGNALS.map((signal) => el("button", {onclick: () => ask(signal)}, `${signal.verb}…`)));
}

const detailsColumn = (key, label, show) => ({label, key, kind: "action",
  format: (id, row) => el("button", {"data-key": `${label} ${id}`, onclick: () => show(row)}, label)});

export const sessions = {
  id: "sessions", title: "Sessions", ofNode: true,
  panels: () => [
    table({title: "Lock waits", sql: "SELECT * FROM v$lock_waits ORDER BY wait_time_seconds DESC",
      empty: ["No session waits for a lock."],
      columns: [
        {label: "Session", key: "blocked_session"},
        {label: "Waiting", key: "wait_time_seconds", kind: "number", format: seconds},
        {label: "Lock", key: "lock_type", format: (type, row) => row.table_name ?? (type === "transactionid" ? "a row" : type), kind: "short"},
        {label: "Statement", key: "blocked_query", kind: "code"},
        {label: "Blocked by", key: "blocker_session"},
        {label: "Its latest statement", key: "blocker_query", kind: "code"}]}),
    table({title: "Sessions", note: "oldest transaction first", filter: true,
      sql: `SELECT * FROM v$active_sessions WHERE application_name IS DISTINCT FROM 'rusty-db-console' OR duration_seconds > 5
        ORDER BY transaction_seconds DESC NULLS LAST, session_id`,
      empty: ["No client is connected to this node."],
      columns: [
        {label: "Session", key: "session_id"},
        {label: "Role", key: "username", kind: "short"},
        {label: "Application", key: "application_name", kind: "short"},
        {label: "State", key: "status", format: status},
        {label: "Transaction", key: "transaction_seconds", kind: "number", format: seconds},
        {label: "Running", key: "execution_time_ms", kind: "number", format: milliseconds},
        {label: "Latest statement", key: "query", kind: "code"},
        detailsColumn("session_id", "Details", showSession)]}),
  ],
};

// ---- slow queries ----

function showPlan(row) {
  openDialog("Query and plan", [el("pre", row.query_text), el("h3", "The plan of its slowest execution"),
    row.plan ? el("pre.plan", {tabindex: 0}, row.plan) : el("p.muted", "This statement has no plan, or this role may not see it.")]);
}

const queryColumn = {label: "Query", key: "query_text", kind: "code"};

export const queries = {
  id: "queries", title: "Queries", refreshSeconds: 15,
  panels: () => [
    table({title: "Slow queries", note: "on all nodes, slowest first", filter: true,
      sql: "SELECT * FROM v$slow_queries ORDER BY avg_execution_time_ms DESC LIMIT 200",
      empty: ["No query has taken 100 ms. To see faster ones here, lower the limit:", "ALTER SYSTEM SET log_min_duration_statement = '20ms';"],
      columns: [
        queryColumn,
        {label: "Mean", key: "avg_execution_time_ms", kind: "number", format: milliseconds},
        {label: "Longest", key: "max_execution_time_ms", kind: "number", format: milliseconds},
        {label: "Calls", key: "execution_count", kind: "number", format: number},
        {label: "Last run", key: "last_execution", kind: "number", format: time},
        detailsColumn("query_id", "Plan", showPlan)]}),
    table({title: "Missing indexes", sql: "SELECT * FROM v$missing_indexes ORDER BY estimated_improvement DESC",
      empty: ["No scan of a table would have gained much from an index."],
      columns: [
        {label: "Advice", key: "statement", kind: "prose", format: (statement) => el("code", statement)},
        {label: "Saves", key: "estimated_improvement", kind: "number", format: percent},
        {label: "Scans", key: "query_count", kind: "number", format: number},
        {label: "Last seen", key: "last_seen", kind: "number", format: time}]}),
    table({title: "Most time in total",
      sql: `SELECT *, 100 * total_time / nullif(sum(total_time) OVER (), 0) AS share
        FROM v$pg_stat_statements ORDER BY total_time DESC LIMIT 10`,
      empty: ["No statement has run yet."],
      columns: [
        queryColumn,
        {label: "Share", key: "share", kind: "number", format: meter()},
        {label: "Total", key: "total_time", kind: "number", format: milliseconds},
        {label: "Mean", key: "mean_time", kind: "number", format: milliseconds},
        {label: "Calls", key: "calls", kind: "number", format: number}]}),
  ],
};
