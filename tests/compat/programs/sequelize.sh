# sequelize.sh: Sequelize makes and alters its tables, and calls findOrCreate(), which makes a function in pg_temp.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
NPM=(sequelize@6.37.8 pg@8)

serve() {
    node - <<'END'
const assert = require('assert'), { serve } = require('rounds'), { Sequelize, DataTypes } = require('sequelize');
serve(async () => {
  const db = new Sequelize(process.env.DATABASE_URL, { logging: false });
  const Author = db.define('author', { name: { type: DataTypes.STRING, unique: true }, more: DataTypes.JSONB });
  const Book = db.define('book', { state: DataTypes.ENUM('draft', 'sold') });
  Author.hasMany(Book);
  await db.sync();
  await db.sync({ alter: true });
  return async (name) => {
    const [author, isNew] = await Author.findOrCreate({ where: { name } });
    assert(isNew);
    await db.transaction((transaction) => author.createBook({ state: 'sold' }, { transaction }));
    await Author.upsert({ name, more: { n: 1 } });
    assert.equal((await Author.findOne({ where: { name, 'more.n': 1 }, include: Book })).books[0].state, 'sold');
  };
});
END
}
