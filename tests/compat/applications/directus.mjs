#!/usr/bin/env node
// directus.mjs: Directus installs its tables and runs all its migrations in the database at $PGPORT. It runs in the
// folder where the package is installed. SPDX-License-Identifier: Apache-2.0
Object.assign(process.env, {
  DB_CLIENT: "pg", DB_HOST: process.env.PGHOST, DB_PORT: process.env.PGPORT, DB_DATABASE: "postgres", DB_USER: "postgres",
  DB_PASSWORD: "unused", SECRET: "test", TELEMETRY: "false", LOG_STYLE: "raw",
});
const load = async (file) => (await import(`${process.cwd()}/node_modules/@directus/api/dist/database/${file}`)).default;
const database = (await load("index.js"))();
await (await load("seeds/run.js"))(database);
await (await load("migrations/run.js"))(database, "latest");
process.exit(0);
