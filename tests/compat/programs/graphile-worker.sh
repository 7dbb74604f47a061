# graphile-worker.sh: graphile-worker migrates and runs jobs. It hardly polls, so NOTIFY must wake it.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
NPM=(graphile-worker@0.16.6)

serve() {
    node - <<'END'
const { serve, report, until } = require('rounds'), { run, Logger } = require('graphile-worker');
serve(async () => {
  const seen = [], logger = new Logger(() => (level, message) => level === 'error' && report(message));
  const taskList = { first: (name, { addJob }) => addJob('second', name, { queueName: 'serial' }), second: (name) => { seen.push(name); } };
  const runner = await run({ concurrency: 3, pollInterval: 600000, logger, taskList });
  return async (name) => {
    await runner.addJob('first', [name], { jobKey: name });
    await until(() => seen.flat().includes(name));
  };
});
END
}
