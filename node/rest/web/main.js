// main.js: login, navigation, keys, the theme, and the refresh of the page that is open.
import {logIn, query, session} from "./api.js";
import {$, el, errorBox, facts, openDialog} from "./dom.js";
import {clock, status} from "./format.js";
import {backups, cluster, consoleLink, storage} from "./cluster_pages.js";
import {maintenance, tables} from "./table_pages.js";
import {performance, queries, sessions} from "./work_pages.js";

// A page is {id, title, panels(), refreshSeconds, ofNode}. With `ofNode` it shows this node and not the cluster.
const PAGES = [cluster, performance, sessions, queries, tables, maintenance, backups, storage];
const REFRESH_SECONDS = 5;
const WHERE_SQL = `SELECT cluster_name, s.status, node_name, host, api_port
  FROM v$cluster_status s LEFT JOIN v$cluster_nodes ON node_name = primary_name`;

let page = null, panels = [], timer = null, isPaused = false;
let round = 0; // of refreshing; the answers to an earlier round are dropped

// ---- refreshing ----

function showWhere([primary]) {
  const isPrimary = primary.node_name === session.node_name;
  $("#where").replaceChildren(el("b", primary.cluster_name), status(primary.status),
    el("span.muted", `${session.username} on ${session.node_name} (${isPrimary ? "primary" : "standby"})`));
  const scope = el("span", `Node ${session.node_name} only.`,
    !isPrimary && primary.node_name && [" Writes run on ", consoleLink(primary, page.id), "."]);
  if (!page.ofNode) $("#scope").replaceChildren();
  else if ($("#scope").textContent !== scope.textContent) $("#scope").replaceChildren(scope);
}

// What is on the screen stays, dimmed, while the node cannot answer.
function showOutage(error) {
  document.body.classList.toggle("stale", error !== null);
  $("#banner").hidden = error === null;
  if (error) $("#banner").replaceChildren(errorBox(error));
  else $("#updated").textContent = `Updated ${clock(Date.now())}`;
}

const isOutage = (error) => error.status === 0 || error.status === 503;

async function refresh() {
  const mine = ++round, answers = new Map();
  let outage = null;
  clearTimeout(timer);
  await Promise.all([{sql: WHERE_SQL, show: showWhere, fail() {}}, ...panels].map(async (panel) => {
    if (!answers.has(panel.sql)) answers.set(panel.sql, query(panel.sql));
    const {rows, error} = await answers.get(panel.sql).then((rows) => ({rows}), (error) => ({error}));
    if (mine !== round) return;
    if (rows) panel.show(rows);
    else if (error.status === 401) showLogin(error);
    else if (isOutage(error)) outage = error;
    else panel.fail(error);
  }));
  if (mine !== round) return;
  showOutage(outage);
  if (!isPaused && !document.hidden) timer = setTimeout(refresh, 1000 * ((!outage && page.refreshSeconds) || REFRESH_SECONDS));
}

function openPage() {
  if ($("#console").hidden) return;
  page = PAGES.find(({id}) => location.hash === `#${id}`) ?? PAGES[0];
  panels.forEach((panel) => panel.close());
  panels = page.panels();
  document.title = `${page.title} · ${session.node_name} · RustyDB`;
  $("#title").textContent = page.title;
  $("#scope").replaceChildren();
  $("#panels").replaceChildren(...panels.map((panel) => panel.node));
  PAGES.forEach((each, i) => ($("nav").children[i].ariaCurrent = each === page ? "page" : null));
  if (document.activeElement === document.body) $("main").focus({preventScroll: true});
  refresh();
}

function togglePause() {
  isPaused = !isPaused;
  $("#pause").ariaPressed = isPaused;
  $("#pause").textContent = isPaused ? "Paused" : "Pause";
  refresh();
}

// ---- the theme: the system's, until the operator chooses ----

const darkSystem = matchMedia("(prefers-color-scheme: dark)");

function applyTheme() {
  const theme = localStorage.getItem("theme") ?? (darkSystem.matches ? "dark" : "light");
  document.documentElement.dataset.theme = theme;
  $("#theme").textContent = theme === "dark" ? "Light" : "Dark";
  if (!$("#console").hidden) refresh(); // charts take their colours when they are drawn
}

function toggleTheme() {
  const wantsDark = document.documentElement.dataset.theme !== "dark";
  if (wantsDark === darkSystem.matches) localStorage.removeItem("theme");
  else localStorage.setItem("theme", wantsDark ? "dark" : "light");
  applyTheme();
}

// ---- keys ----

const KEYS = {
  "/": ["Filter the table", () => $("input[type=search]")?.focus()],
  r: ["Refresh now", refresh],
  p: ["Pause or resume refreshing", togglePause],
  t: ["Dark or light theme", toggleTheme],
  "?": ["This list", showKeys],
};

function showKeys() {
  const rows = [[`1 to ${PAGES.length}`, "Open a page"], ...Object.entries(KEYS).map(([key, [meaning]]) => [key, meaning]),
    ["Tab, Enter", "Reach and press any control"], ["Esc", "Close a dialog, or leave the filter"]];
  openDialog("Keys", facts(rows.map(([key, meaning]) => [el("kbd", key), meaning])));
}

function onKey(event) {
  if (event.ctrlKey || event.metaKey || event.altKey || $("dialog[open]") || $("#console").hidden) return;
  if (event.target.matches("input")) {
    if (event.key === "Escape") $("main").focus({preventScroll: true});
  } else if (PAGES[event.key - 1]) {
    location.hash = PAGES[event.key - 1].id;
  } else if (KEYS[event.key]) {
    event.preventDefault();
    KEYS[event.key][1]();
  }
}

// ---- login ----

function showLogin(error) {
  round++;
  clearTimeout(timer);
  $("dialog[open]")?.close();
  $("#console").hidden = true;
  $("#login").hidden = false;
  $("#login-error").replaceChildren(error ? errorBox({message: error.message, hint: error.status === 401 ? null : error.hint}) : "");
  $("#login").elements[$("#login").elements.role.value ? "password" : "role"].focus();
}

async function enter(role, password) {
  try {
    await logIn(role, password);
  } catch (error) {
    showLogin(role === undefined && error.status === 401 ? null : error);
    return;
  }
  $("#login").hidden = true;
  $("#console").hidden = false;
  $("#logout").hidden = role === undefined;
  openPage();
  offerDatabases().catch(() => {}); // the page shows why the node does not answer
}

async function offerDatabases() {
  const rows = await query(`SELECT datname FROM pg_database WHERE datallowconn AND datname <> 'template1'
    AND has_database_privilege(oid, 'CONNECT') ORDER BY datname <> 'postgres', datname`);
  $("#database").replaceChildren(...rows.map(({datname}) => el("option", {value: datname}, datname)));
  $("#database").hidden = rows.length < 2;
}

function onDatabase(event) {
  session.database = event.target.value;
  openPage();
}

function onLogin(event) {
  const {role, password} = event.target.elements;
  event.preventDefault();
  enter(role.value, password.value);
  password.value = "";
}

// ---- start ----

$("nav").append(...PAGES.map(({id, title}, i) => el("a", {href: `#${id}`}, title, el("kbd", {"aria-hidden": "true"}, i + 1))));
$("#login").addEventListener("submit", onLogin);
$("#database").addEventListener("change", onDatabase);
$("#skip").addEventListener("click", () => $("main").focus());
$("#pause").addEventListener("click", togglePause);
$("#theme").addEventListener("click", toggleTheme);
$("#help").addEventListener("click", showKeys);
$("#logout").addEventListener("click", () => location.reload());
darkSystem.addEventListener("change", applyTheme);
addEventListener("hashchange", openPage);
document.addEventListener("keydown", onKey);
document.addEventListener("changed", refresh);
document.addEventListener("visibilitychange", () => !document.hidden && !isPaused && !$("#console").hidden && refresh());
applyTheme();
enter();
