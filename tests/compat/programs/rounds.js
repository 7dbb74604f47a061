// rounds.js: makes a server of a library, so that its connections stay open from one round to the next. Each request
// runs a round. SPDX-License-Identifier: Apache-2.0
const reported = [];

// For the errors that a library reports outside a call. They fail the next round that ends.
exports.report = (error) => reported.push(error);

// prepare() runs once, and returns the function of a round, which gets a new name each time.
exports.serve = async (prepare) => {
  const work = await prepare();
  require('http').createServer(async (request, response) => {
    await work(`r${process.hrtime.bigint()}`).catch(exports.report);
    response.statusCode = reported.length ? 500 : 200;
    response.end(require('util').inspect(reported.splice(0)));
  }).listen(process.env.HTTP_PORT, '127.0.0.1');
};

// Waits until the condition holds, for a minute at most.
exports.until = async (condition) => {
  for (const end = Date.now() + 60000; !(await condition()); await new Promise((go) => setTimeout(go, 50))) {
    if (Date.now() > end) throw new Error(`waited in vain for ${condition}`);
  }
};
