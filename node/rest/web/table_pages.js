// table_pages.js: the pages about tables and their upkeep.
import {el} from "./dom.js";
import {bytes, meter, number, seconds, status, time} from "./format.js";
import {table} from "./panels.js";

const qualified = (name, {schema_name}) => (schema_name === "public" ? name : [el("span.muted", `${schema_name}.`), name]);

// A high share of a small size is normal, so it gets no colour. The guide says to reindex from 30 % on.
const BLOAT_BYTES_MIN = 1024 ** 2;
const bloatColumn = {label: "Bloat", key: "bloat_percent", kind: "number",
  format: (share, {bloat_bytes}) => (bloat_bytes < BLOAT_BYTES_MIN ? meter() : meter(30, 60))(share)};

export const tables = {
  id: "tables", title: "Tables", refreshSeconds: 60,
  panels: () => [
    table({title: "Tables", note: "largest first; bloat is the room that VACUUM FULL would return", filter: true,
      sql: `SELECT t.*, seq_scan, idx_scan, bloat_percent, bloat_bytes FROM v$table_statistics t
        JOIN v$table_bloat USING (schema_name, table_name)
        JOIN pg_stat_user_tables ON schemaname = schema_name AND relname = table_name
        ORDER BY total_size_bytes DESC, table_name LIMIT 5000`,
      empty: ["There is no table yet. Create one with any PostgreSQL client, or with:",
        "rusty-db-cli --command 'CREATE TABLE notes (id bigint PRIMARY KEY, body text)'"],
      columns: [
        {label: "Table", key: "table_name", kind: "name", format: qualified},
        {label: "Rows", key: "row_count", kind: "number", format: number},
        {label: "Dead rows", key: "dead_rows", kind: "number", format: number},
        {label: "Size", key: "size_bytes", kind: "number", format: bytes},
        {label: "Indexes", key: "index_size_bytes", kind: "number", format: bytes},
        bloatColumn,
        {label: "Table scans", key: "seq_scan", kind: "number", format: number},
        {label: "Index scans", key: "idx_scan", kind: "number", format: number},
        {label: "Vacuumed", key: "last_vacuumed", kind: "number", format: time, none: "never"},
        {label: "Analyzed", key: "last_analyzed", kind: "number", format: time, none: "never"}]}),
    table({title: "Indexes", note: "largest first; bloat is the room that REINDEX would return", filter: true,
      sql: `SELECT * FROM v$index_usage JOIN v$index_bloat USING (schema_name, table_name, index_name)
        ORDER BY size_bytes DESC, index_name LIMIT 5000`,
      empty: ["There is no index. The page Queries says which ones would help."],
      columns: [
        {label: "Index", key: "index_name", kind: "name", format: qualified},
        {label: "Table", key: "table_name", kind: "prose"},
        {label: "Unique", key: "is_unique", format: (isUnique) => (isUnique ? "yes" : "no")},
        {label: "Size", key: "size_bytes", kind: "number", format: bytes},
        bloatColumn,
        {label: "Scans", key: "scans", kind: "number", format: number},
        {label: "Last used", key: "last_used", kind: "number", format: time, none: "never"}]}),
  ],
};

export const maintenance = {
  id: "maintenance", title: "Maintenance",
  panels: () => [
    table({title: "Jobs", note: "newest first, with a row for each node", filter: true,
      sql: `SELECT *, extract(epoch FROM coalesce(end_time, clock_timestamp()) - start_time)::float8 AS duration_seconds
        FROM v$maintenance_jobs ORDER BY job_id DESC, node_name`,
      empty: ["No job has run lately. Auto-vacuum is listed only if it takes a second. To start a job:", "rusty-db-cli --command 'VACUUM ANALYZE'"],
      columns: [
        {label: "Operation", key: "operation", kind: "words"},
        {label: "Target", key: "target", kind: "wrap"},
        {label: "Node", key: "node_name"},
        {label: "Status", key: "status", format: status},
        {label: "Progress", key: "progress_percent", format: meter()},
        {label: "Started", key: "start_time", kind: "number", format: time},
        {label: "Took", key: "duration_seconds", kind: "number", format: seconds},
        {label: "Outcome", key: "message", kind: "prose"}]}),
    table({title: "Schedule", sql: "SELECT * FROM v$scheduled_jobs", empty: ["No job is scheduled."],
      columns: [
        {label: "Job", key: "job_name", kind: "name"},
        {label: "Node", key: "node_name"},
        {label: "Schedule", key: "schedule", kind: "prose"},
        {label: "Status", key: "status", format: (word, row) => [status(word), row.error_message && `: ${row.error_message}`], kind: "wrap"},
        {label: "Last run", key: "last_run", kind: "number", format: time},
        {label: "Next run", key: "next_run", kind: "number", format: time}]}),
    table({title: "Scrubber", note: "reads every page and checks it", sql: "SELECT * FROM v$scrub_status", empty: ["No node answers."],
      columns: [
        {label: "Node", key: "node_name", kind: "name"},
        {label: "State", key: "state", format: status, none: "no answer"},
        {label: "Last pass", key: "finished_at", format: time, none: "none yet"},
        {label: "Result", key: "result", format: status},
        {label: "Pages read", key: "pages_read", kind: "number", format: number},
        {label: "Bad pages", key: "bad_pages", kind: "number"},
        {label: "Detail", key: "detail", kind: "prose"}]}),
  ],
};
