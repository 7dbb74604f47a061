# pg-boss.sh: pg-boss runs workers, retries a job, and moves it to a queue of dead letters.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
NPM=(pg-boss@11.1.2)

serve() {
    node - <<'END'
const { serve, report, until } = require('rounds'), PgBoss = require('pg-boss');
serve(async () => {
  const boss = new PgBoss(process.env.DATABASE_URL).on('error', report), seen = [], often = { pollingIntervalSeconds: 0.5 };
  await boss.start();
  await boss.createQueue('dead');
  await boss.createQueue('mail', { partition: true, retryLimit: 1, deadLetter: 'dead' });
  await boss.work('mail', often, async ([{ data }]) => { if (data.fails) throw new Error('meant to fail'); seen.push(data.name); });
  await boss.work('dead', often, async ([{ data }]) => { seen.push(`dead ${data.name}`); });
  return async (name) => {
    await boss.send('mail', { name });
    await boss.send('mail', { name, fails: true });
    await until(() => seen.includes(name) && seen.includes(`dead ${name}`));
  };
});
END
}
