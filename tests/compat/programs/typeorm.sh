# typeorm.sh: TypeORM makes its tables with generated uuid keys, finds no drift, and saves related rows.
# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
NPM=(typeorm@0.3.31 pg@8)

serve() {
    node - <<'END'
const assert = require('assert'), { serve, report } = require('rounds'), { DataSource, EntitySchema } = require('typeorm');
serve(async () => {
  const id = { type: 'uuid', primary: true, generated: 'uuid' };
  const entities = [
    { name: 'author', columns: { id, name: { type: 'text', unique: true }, made: { type: 'timestamptz', createDate: true } } },
    { name: 'book', columns: { id, state: { type: 'enum', enum: ['draft', 'sold'], default: 'draft' }, tags: { type: 'text', array: true } },
      relations: { author: { type: 'many-to-one', target: 'author', cascade: true, onDelete: 'CASCADE' } } },
  ].map((entity) => new EntitySchema(entity));
  const db = new DataSource({ type: 'postgres', url: process.env.DATABASE_URL, entities, synchronize: true, poolErrorHandler: report });
  await db.initialize();
  return async (name) => {
    assert.deepEqual((await db.driver.createSchemaBuilder().log()).upQueries, []);
    await db.manager.save('book', { tags: ['a'], author: { name } });
    const [[book], count] = await db.manager.findAndCount('book', { where: { author: { name } }, relations: ['author'], take: 5 });
    assert.deepEqual([count, book.state, book.tags], [1, 'draft', ['a']]);
    await db.manager.delete('author', book.author.id);
    assert(!(await db.manager.existsBy('book', { id: book.id })));
  };
});
END
}
