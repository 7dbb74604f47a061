// orm_sequelize.js PORT: Sequelize makes and alters tables, inserts, queries, upserts and reflects.
const { deepStrictEqual: same } = require("assert");
const { Sequelize, DataTypes: T, Op } = require("sequelize");
const db = new Sequelize(`postgres://postgres@127.0.0.1:${process.argv[2]}/postgres`, { logging: false });

const Farm = db.define("farm", {
  name: { type: T.STRING(40), allowNull: false, unique: true },
  facts: { type: T.JSONB, comment: "surveyed" }, crops: T.ARRAY(T.TEXT), season: T.RANGE(T.INTEGER),
  soil: { type: T.ENUM("clay", "sand"), defaultValue: "sand" },
});
const Field = db.define("field", {
  id: { type: T.UUID, primaryKey: true, defaultValue: T.UUIDV4 }, area: { type: T.DECIMAL(8, 2), defaultValue: 1 },
}, { paranoid: true, indexes: [{ fields: ["farmId", { name: "area", order: "DESC" }] }] });
Farm.hasMany(Field, { onDelete: "CASCADE" });

async function main() {
  const schema = db.getQueryInterface();
  await db.sync({ force: true });
  await db.transaction((transaction) =>
    Farm.create({ name: "Hill", crops: ["rye"], season: [3, 9], fields: [{ area: 3 }, {}] }, { include: Field, transaction }));
  await schema.addColumn("farms", "cows", T.SMALLINT);
  await schema.changeColumn("farms", "cows", { type: T.BIGINT, defaultValue: 0 });
  await schema.renameColumn("farms", "cows", "cattle");
  same((await schema.describeTable("farms")).cattle.type, "BIGINT");
  await db.sync({ alter: true });

  await Farm.upsert({ name: "Hill", facts: { n: 1 } });
  await Farm.bulkCreate([{ name: "Hill", crops: ["oat"] }, { name: "Dale" }], { updateOnDuplicate: ["crops"] });
  const where = { "facts.n": 1, crops: { [Op.contains]: ["oat"] }, season: { [Op.contains]: 4 } };
  same((await Farm.findOne({ where, include: Field })).fields.length, 2);
  same(await Field.sum("area"), 4);
  same(await Farm.create({ name: "Dale" }).catch((error) => error.fields), { name: "Dale" });
  for (const isNew of [true, false]) same((await Farm.findOrCreate({ where: { name: "Moor" } }))[1], isNew);

  const columns = await schema.describeTable("farms");
  same([columns.id.primaryKey, columns.facts.comment, columns.cattle], [true, "surveyed", undefined]);
  same((await schema.showAllTables()).sort(), ["farms", "fields"]);
  same((await schema.showIndex("fields")).map((index) => index.name), ["fields_farm_id_area", "fields_pkey"]);
  same((await schema.getForeignKeyReferencesForTable("fields"))[0].referencedTableName, "farms");
  await db.drop({}); // without options, Sequelize itself fails at an ENUM
  await db.close();
}
main();
