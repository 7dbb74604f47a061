# prisma.sh: Prisma Client writes and reads related rows. Prisma Migrate is left out: its engine is in no package.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
NPM=(prisma@6.19.3 @prisma/client@6.19.3 @prisma/adapter-pg@6.19.3)
export CHECKPOINT_DISABLE=1 PRISMA_SCHEMA_ENGINE_BINARY=/bin/false

prepare() {
    ln -s "$PACKAGES/node_modules" .
    echo '{}' >package.json
    cat >schema.prisma <<'END'
generator client {
  provider   = "prisma-client-js"
  engineType = "client"
  output     = "client"
}
datasource db {
  provider = "postgresql"
  url      = env("DATABASE_URL")
}
model author {
  id    Int    @id @default(autoincrement())
  name  String @unique
  books book[]
}
model book {
  id     Int    @id @default(autoincrement())
  more   Json
  by     Int
  author author @relation(fields: [by], references: [id])
}
END
    prisma generate
    psql -c 'CREATE TABLE author (id serial PRIMARY KEY, name text NOT NULL UNIQUE);
        CREATE TABLE book (id serial PRIMARY KEY, more jsonb NOT NULL, by int NOT NULL REFERENCES author)'
}

serve() {
    node - <<'END'
const assert = require('assert'), { serve } = require('rounds'), { PrismaPg } = require('@prisma/adapter-pg');
serve(async () => {
  const db = new (require('./client').PrismaClient)({ adapter: new PrismaPg({ connectionString: process.env.DATABASE_URL }) });
  return async (name) => {
    await db.author.create({ data: { name, books: { create: [{ more: { n: 1 } }, { more: { n: 2 } }] } } });
    await db.author.upsert({ where: { name }, create: { name }, update: { name } });
    assert.equal(await db.book.count({ where: { author: { name }, more: { path: ['n'], equals: 2 } } }), 1);
    assert.equal((await db.author.findUnique({ where: { name }, include: { _count: true } }))._count.books, 2);
  };
});
END
}
