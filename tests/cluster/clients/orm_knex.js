// orm_knex.js PORT: Knex migrates up and down, inserts, queries, upserts and reflects.
const { deepStrictEqual: same } = require("assert");
const knex = require("knex")({ client: "pg", connection: { port: process.argv[2] } });

const migrations = {
  "1_create": {
    up: (db) => db.schema
      .createTable("ports", (t) => {
        t.increments();
        t.string("name", 40).notNullable().unique().comment("as on the chart");
        t.jsonb("facts").defaultTo("{}");
        t.timestamps(true, true);
      })
      .createTable("ships", (t) => {
        t.uuid("id").primary().defaultTo(db.fn.uuid());
        t.integer("port_id").references("ports.id").onDelete("CASCADE").index();
        t.enu("kind", ["tug", "ferry"], { useNative: true, enumName: "ship_kind" });
        t.integer("load").checkPositive();
      }),
    down: (db) => db.schema.dropTable("ships").dropTable("ports").raw("DROP TYPE ship_kind"),
  },
  "2_alter": {
    up: (db) => db.schema
      .alterTable("ships", (t) => t.decimal("load", 8, 2).notNullable().defaultTo(1).alter())
      .alterTable("ships", (t) => t.renameColumn("load", "tons")),
    down: (db) => db.schema.alterTable("ships", (t) => t.dropColumn("tons")),
  },
};
const migrationSource = {
  getMigrations: async () => Object.keys(migrations), getMigrationName: (name) => name, getMigration: (name) => migrations[name],
};

async function main() {
  await knex.migrate.latest({ migrationSource });
  const [{ id }] = await knex("ports").insert({ name: "Kiel" }).returning("id");
  await knex.transaction((t) => t("ships").insert([{ port_id: id, kind: "tug", tons: 3 }, { port_id: id }]));
  await knex("ports").insert({ name: "Kiel", facts: { depth: 9 } }).onConflict("name").merge();
  same(await knex("ports").whereJsonPath("facts", "$.depth", ">", 5).pluck("id"), [id]);
  same(await knex("ships").join("ports", "ports.id", "port_id").select("name").sum("tons").groupBy("name"),
       [{ name: "Kiel", sum: "4.00" }]);
  same(await knex("ports").columnInfo("name"), { type: "character varying", maxLength: 40, nullable: false, defaultValue: null });
  same(await knex.schema.hasColumn("ships", "tons"), true);
  await knex.migrate.rollback({ migrationSource }, true);
  same(await knex.schema.hasTable("ships"), false);
  await knex.destroy();
}
main();
