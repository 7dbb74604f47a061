# knex.sh: Knex migrates, upserts and rolls back.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
NPM=(knex@3.3.0 pg@8)

serve() {
    node - <<'END'
const assert = require('assert'), { serve } = require('rounds');
serve(async () => {
  const db = require('knex')({ client: 'pg', connection: process.env.DATABASE_URL });
  return async (name) => {
    const migration = {
      up: (k) => k.schema.createTable(name, (t) => { t.increments(); t.string('word').unique(); t.jsonb('more'); }),
      down: (k) => k.schema.dropTable(name),
    };
    const migrationSource = { getMigrations: async () => [name], getMigrationName: (n) => n, getMigration: () => migration };
    const options = { migrationSource, disableMigrationsListValidation: true };
    await db.migrate.latest(options);
    for (const n of [1, 2]) await db(name).insert({ word: 'a', more: { n } }).onConflict('word').merge();
    await assert.rejects(db.transaction(async (t) => { await t(name).del(); await t(name).insert({ id: null }); }), { code: '23502' });
    assert.deepEqual(await db(name).pluck('more'), [{ n: 2 }]);
    await db.migrate.rollback(options);
    assert(!(await db.schema.hasTable(name)));
  };
});
END
}
