// The node-postgres clients of trial.py, which describes their input and output.
const { Client } = require('pg');
const ADD = "INSERT INTO entry (owner) VALUES ($1) RETURNING id || '/' || token AS told";
let stops = false;

async function step(db, kind, owner, count) {
    if (kind === 'auto') return (await db.query(ADD, [owner])).rows[0].told;
    await db.query('BEGIN');
    const { told } = (await db.query({ name: 'add', text: ADD, values: [owner] })).rows[0];
    const { n } = (await db.query('SELECT n FROM tally WHERE owner = $1 FOR UPDATE', [owner])).rows[0];
    if (n !== count + 1) throw new Error(`the tally is ${n} after ${count} entries`);
    await db.query('COMMIT');
    return told;
}

async function work(kind, owner, port) {
    const db = new Client({ port }).on('error', () => {}); // the next query fails, too
    try {
        await db.connect();
        for (let count = 0; !stops; count++) console.log('ok', owner, await step(db, kind, owner, count));
    } catch (e) {
        console.log('error', owner, e.code, e.message);
    }
    await db.end();
    console.log('end', owner);
}

require('readline').createInterface({ input: process.stdin }).on('close', () => process.exit()).on('line', (line) => {
    const words = line.split(' ');
    stops = words.length === 1;
    if (!stops) work(...words);
});
