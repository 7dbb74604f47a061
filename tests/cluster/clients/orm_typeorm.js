// orm_typeorm.js PORT: TypeORM synchronizes, migrates, inserts, queries, upserts and reflects.
const { deepStrictEqual: same } = require("assert");
const { DataSource, EntitySchema, TableColumn } = require("typeorm");

const Band = new EntitySchema({
  name: "band",
  columns: {
    id: { type: "int", primary: true, generated: true },
    name: { type: "varchar", length: 40, unique: true, comment: "on the poster" },
    style: { type: "enum", enum: ["folk", "jazz"], default: "folk" },
    facts: { type: "jsonb", default: {} },
    tags: { type: "text", array: true, nullable: true },
    founded: { type: "timestamptz", precision: 3, createDate: true },
  },
  relations: { songs: { type: "one-to-many", target: "song", inverseSide: "band", cascade: true } },
});
const Song = new EntitySchema({
  name: "song",
  columns: { id: { type: "uuid", primary: true, generated: "uuid" }, price: { type: "numeric", precision: 8, scale: 2 } },
  relations: { band: { type: "many-to-one", target: "band", onDelete: "CASCADE" } },
  indices: [{ columns: ["price"], where: "price > 1" }],
  checks: [{ expression: "price >= 0" }],
});
class AddPlays1700000000000 {
  up = (runner) => runner.addColumn("song", new TableColumn({ name: "plays", type: "bigint", default: 0 }));
  down = (runner) => runner.dropColumn("song", "plays");
}
const db = new DataSource({
  type: "postgres", port: process.argv[2], entities: [Band, Song], migrations: [AddPlays1700000000000],
});

async function main() {
  await db.initialize();
  await db.synchronize();
  same((await db.driver.createSchemaBuilder().log()).upQueries, []); // what it reflects is what it has made
  const bands = db.getRepository(Band);
  await bands.save({ name: "Reed", tags: ["a"], songs: [{ price: 3 }, { price: 4 }] });
  await bands.upsert([{ name: "Reed", style: "jazz" }, { name: "Horn" }], ["name"]);
  const [found, count] = await bands.findAndCount({ where: { style: "jazz" }, relations: { songs: true }, take: 1 });
  same([count, found[0].songs.length, found[0].tags], [1, 2, ["a"]]);

  await db.runMigrations();
  const runner = db.createQueryRunner();
  const song = await runner.getTable("song");
  same([song.findColumnByName("plays").type, song.foreignKeys[0].onDelete, song.checks.length, song.indices.length],
       ["bigint", "CASCADE", 1, 1]);
  await runner.release();
  await db.undoLastMigration();
  await db.dropDatabase();
  await db.destroy();
}
main();
