// api.js: calls to the node that served this page. A password is kept in this module's memory only.

const PATIENCE_MS = 15000;
let authorization = null;

// What /api/v1/auth/login said: username, superuser, node_name. `database` is the chosen one, if any.
export const session = {};

// Resolves to the answer. Rejects with the JSON error and its HTTP `status`, which is 0 without an answer.
export async function call(path, body = {}, signal = undefined) {
  const headers = {"Content-Type": "application/json", "X-Requested-With": "console"};
  if (authorization) headers.Authorization = authorization;
  // A header holds bytes, and the server reads them as UTF-8.
  if (session.database) headers["RustyDB-Database"] = String.fromCharCode(...new TextEncoder().encode(session.database));
  let response, answer;
  try {
    response = await fetch(`api/v1/${path}`, {method: "POST", headers, body: JSON.stringify(body), signal});
    answer = await response.json();
  } catch {
    throw {status: 0, message: "This node does not answer.", hint: "The console of any other node shows the cluster, too."};
  }
  if (!response.ok) throw {...answer, status: response.status};
  return answer;
}

// The rows of a statement, as objects. It reads what this node has, so it needs no majority.
export async function query(sql, params = []) {
  const options = {"rustydb.read_consistency": "local", TimeZone: "UTC", DateStyle: "ISO", search_path: "pg_catalog",
    application_name: "rusty-db-console"};
  const {data} = await call("query", {sql, params, options}, AbortSignal.timeout(PATIENCE_MS));
  return data.rows.map((row) => Object.fromEntries(data.columns.map((column, i) => [column.name, row[i]])));
}

// Without a role, the node's rules decide whether `postgres` is let in.
export async function logIn(role, password) {
  const bytes = new TextEncoder().encode(`${role}:${password}`);
  authorization = role === undefined ? null : `Basic ${btoa(String.fromCharCode(...bytes))}`;
  session.database = undefined;
  Object.assign(session, await call("auth/login"));
}
