// panels.js: the kinds of panel. Each function takes a description and returns {node, sql, show(rows), fail(error),
// close()}. Every description has `sql`; `title`, `note` and `half` (of the page's width) are optional.
// `empty` is [sentence, command]: what to do when there are no rows.
import {commandBox, el, errorBox, openDialog, replaceKeepingFocus, withCode} from "./dom.js";

const ROWS_FIRST = 20, ROWS_MORE = 100; // few at first, so that the next panel is within reach

function card(spec, ...tools) {
  const body = el("div.card-body", el("p.empty", "Loading…"));
  const showSql = () => openDialog(`${spec.title}: the query`, el("pre", spec.sql.replace(/\n\s+/g, "\n")));
  const legend = el("span");
  const head = spec.title && el("div.card-head", el("h2", spec.title), spec.note && el("span.muted", spec.note), legend,
    el("span.tools", tools, el("button.quiet", {onclick: showSql, "aria-label": `SQL of ${spec.title}`}, "SQL")));
  const node = el(`section.card.${spec.half ? "half" : ""}`, {"aria-label": spec.title ?? "Summary"}, head, body);
  return {node, body, legend, sql: spec.sql, fail: (error) => body.replaceChildren(errorBox(error)), close() {}};
}

const emptyState = ([sentence, command]) => el("div.empty", el("p", withCode(sentence)), command && commandBox(command));

// `tiles(rows)` gives {label, value, note, tone} for each figure, and `summary(rows)` a sentence below them.
export function tiles(spec) {
  const panel = card(spec);
  const tile = ({label, value, note, tone = ""}) =>
    el("div", el("dt", label), el(`dd.${tone}`, value ?? "–", note && el("small", note)));
  panel.show = (rows) => replaceKeepingFocus(panel.body, el("dl.tiles", spec.tiles(rows).map(tile)),
    spec.summary && el("p.summary", withCode(spec.summary(rows))));
  return panel;
}

// ---- tables ----

function compare(a, b) {
  if (a == null || b == null) return (a != null) - (b != null);
  return typeof a === "number" ? a - b : String(a).localeCompare(b);
}

// A column is {label, key, kind, format(value, row), none}; kinds are classes of console.css. `none` stands for null.
function cell(column, row) {
  const value = row[column.key];
  const shown = value == null ? column.none : column.format ? column.format(value, row) : String(value);
  const isBlank = shown == null || shown === "";
  return el(`td.${column.kind ?? ""}.${isBlank ? "blank" : ""}`, {"data-label": column.label, title: ["code", "short"].includes(column.kind) && value},
    value == null || isBlank ? el("span.muted", isBlank ? (column.kind === "action" ? "" : "–") : shown) : shown);
}

// `columns` as above. With `filter`, the panel has a search field. With `plain`, a phone shows no labels.
export function table(spec) {
  let rows = [], order = null, shown = ROWS_FIRST;
  const search = spec.filter && el("input", {type: "search", placeholder: "Filter", "aria-label": `Filter ${spec.title}`, oninput: draw});
  const panel = card(spec, search);

  function sortBy(column) {
    order = {column, sign: order?.column === column ? -order.sign : column.kind === "number" ? -1 : 1};
    draw();
  }

  function showMore() {
    shown += ROWS_MORE;
    draw();
  }

  function heading(column) {
    if (column.kind === "action") return el("th", {scope: "col", "aria-label": column.label});
    const sort = order?.column === column && (order.sign > 0 ? "ascending" : "descending");
    return el(`th.${column.kind ?? ""}`, {scope: "col", "aria-sort": sort},
      el("button", {"data-key": `${spec.title} by ${column.label}`, onclick: () => sortBy(column)}, column.label));
  }

  function draw() {
    const wanted = search?.value.toLowerCase() ?? "";
    const found = rows.filter((row) => Object.values(row).join("\n").toLowerCase().includes(wanted));
    if (order) found.sort((a, b) => order.sign * compare(a[order.column.key], b[order.column.key]));
    if (found.length === 0) {
      replaceKeepingFocus(panel.body, emptyState(rows.length > 0 ? ["No row matches the filter."] : spec.empty));
      return;
    }
    const lines = found.slice(0, shown).map((row) => el("tr", spec.columns.map((column) => cell(column, row))));
    replaceKeepingFocus(panel.body,
      el("div.rows", el(`table.${spec.plain ? "plain" : ""}`, el("thead", el("tr", spec.columns.map(heading))), el("tbody", lines))),
      found.length > shown && el("p.more.muted", `The first ${shown} of ${found.length} rows.`,
        el("button", {"data-key": `more ${spec.title}`, onclick: showMore}, "Show more")));
  }

  panel.show = (fresh) => {
    rows = fresh;
    const selection = getSelection();
    if (selection.isCollapsed || !panel.body.contains(selection.anchorNode)) draw(); // else the operator is copying
  };
  return panel;
}

// ---- charts ----

const colour = (name) => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

// A logarithmic scale has a tick at each power of ten, and one of bytes at multiples of a power of two.
function valueScale(spec, rows) {
  const values = rows.flatMap((row) => spec.series.map(({key}) => row[key])).filter((value) => value > 0);
  const highest = Math.max(...values);
  if (!spec.scale || values.length === 0) return {beginAtZero: true};
  const multiples = (count, valueOf) => Array.from({length: count + 1}, (_, i) => valueOf(i));
  const step = 2 ** Math.ceil(Math.log2(highest / 4)), lowestPower = Math.floor(Math.log10(Math.min(...values)));
  const marks = spec.scale === "bytes" ? multiples(Math.ceil(highest / step), (i) => i * step)
    : multiples(Math.floor(Math.log10(highest)) + 1 - lowestPower, (i) => 10 ** (lowestPower + i));
  return {type: spec.scale === "bytes" ? "linear" : spec.scale, min: marks[0], max: marks.at(-1),
          afterBuildTicks: (scale) => (scale.ticks = marks.map((value) => ({value})))};
}

function chartOptions(spec, rows) {
  const ticks = {color: colour("--muted"), font: {family: getComputedStyle(document.body).fontFamily, size: 11}};
  const grid = {color: colour("--line"), drawBorder: false, drawTicks: false};
  return {
    animation: false,
    maintainAspectRatio: false,
    interaction: {mode: "index", intersect: false},
    scales: {
      x: {type: "linear", grid: {display: false, borderColor: grid.color},
          afterBuildTicks: (scale) => (scale.ticks = spec.axis.ticks(scale.min, scale.max).map((value) => ({value}))),
          ticks: {...ticks, callback: spec.axis.tick, maxRotation: 0, autoSkipPadding: 16}},
      y: {...valueScale(spec, rows), grid, ticks: {...ticks, padding: 6, maxTicksLimit: spec.scale ? 9 : 5, callback: (value) => spec.format(value)}},
    },
    plugins: {
      legend: {display: false},
      tooltip: {callbacks: {title: ([point]) => spec.axis.label(point.parsed.x),
                            label: (point) => `${point.dataset.label}: ${spec.format(point.parsed.y)}`}},
    },
  };
}

// `series` are one or two {label, key}, and `format` shows their values. `scale` may be "logarithmic" or "bytes".
// `axis` is {x(row), span(rows), ticks(first, last), tick(x), label(x)}.
// The newest values stand beside the title, also for screen readers.
export function chart(spec) {
  const panel = card(spec);
  const canvas = el("canvas", {role: "img", "aria-label": `Chart of ${spec.title}`});
  const frame = el("div.chart", canvas);
  let drawn = null;

  function dataset({label, key}, i, rows) {
    const line = colour(`--series-${i + 1}`);
    const isAlone = ({dataIndex: at}) => rows[at - 1]?.[key] == null && rows[at + 1]?.[key] == null;
    return {label, data: rows.map((row) => ({x: spec.axis.x(row), y: row[key]})), borderColor: line, backgroundColor: line,
            borderWidth: 1.5, pointRadius: (point) => (isAlone(point) ? 2 : 0), clip: 4};
  }

  panel.show = (rows) => {
    const newest = rows.at(-1) ?? {};
    panel.legend.replaceWith(panel.legend = el("span.legends", spec.series.map(({label, key}) =>
      el("span.legend", `${label} `, newest[key] != null && el("b", spec.format(newest[key]))))));
    if (!rows.some((row) => row[spec.series[0].key] != null)) {
      panel.body.replaceChildren(emptyState(spec.empty));
      return;
    }
    if (!frame.isConnected) panel.body.replaceChildren(frame);
    const options = chartOptions(spec, rows);
    [options.scales.x.min, options.scales.x.max] = spec.axis.span(rows);
    drawn ??= new Chart(canvas, {type: "line", options});
    drawn.options = options;
    drawn.data = {datasets: spec.series.map((series, i) => dataset(series, i, rows))};
    drawn.update();
  };
  panel.close = () => drawn?.destroy();
  return panel;
}
