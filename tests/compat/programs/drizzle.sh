# drizzle.sh: drizzle-kit pushes a schema and finds no drift, and Drizzle runs nested queries.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
NPM=(drizzle-orm@0.45.4 drizzle-kit@0.31 pg@8)

prepare() {
    ln -s "$PACKAGES/node_modules" .
    cat >schema.js <<'END'
const { pgTable, pgEnum, serial, text, integer } = require('drizzle-orm/pg-core'), { relations } = require('drizzle-orm');
const state = pgEnum('state', ['draft', 'sold']);
const authors = pgTable('authors', { id: serial().primaryKey(), name: text().notNull().unique() });
const books = pgTable('books', { id: serial().primaryKey(), state: state().default('draft'), author: integer().references(() => authors.id) });
module.exports = {
  state, authors, books,
  ofAuthors: relations(authors, ({ many }) => ({ books: many(books) })),
  ofBooks: relations(books, ({ one }) => ({ by: one(authors, { fields: [books.author], references: [authors.id] }) })),
};
END
    shows 'Changes applied' drizzle-kit push --dialect postgresql --schema schema.js --url "$DATABASE_URL"
    shows 'No changes detected' drizzle-kit push --dialect postgresql --schema schema.js --url "$DATABASE_URL"
}

serve() {
    node - <<'END'
const assert = require('assert'), { serve, report } = require('rounds'), schema = require('./schema');
serve(async () => {
  const db = require('drizzle-orm/node-postgres').drizzle(process.env.DATABASE_URL, { schema });
  db.$client.on('error', report);
  return async (name) => {
    await db.transaction(async (t) => {
      const [{ id }] = await t.insert(schema.authors).values({ name }).returning();
      await t.insert(schema.books).values([{ author: id }, { author: id }]);
    });
    const author = await db.query.authors.findFirst({ where: (a, { eq }) => eq(a.name, name), with: { books: { with: { by: true } } } });
    assert.deepEqual(author.books.map((book) => book.by.name), [name, name]);
  };
});
END
}
