"""driver_asyncpg.py PORT: asyncpg's pool, its look-up of types, binary COPY and cursors."""
import asyncio
import sys

import asyncpg


async def main():
    async with asyncpg.create_pool(port=int(sys.argv[1]), min_size=2, max_size=2) as pool:
        await pool.execute("CREATE TYPE tide AS ENUM ('low', 'high'); CREATE TABLE gauge (id int PRIMARY KEY, tides tide[])")
        await pool.copy_records_to_table("gauge", records=[(i, ["low"]) for i in range(100)])
        await pool.executemany("UPDATE gauge SET tides = $2 WHERE id = ANY($1::int[])", [([1, 2], ["high"]), ([3], [])])
        assert await pool.fetchval("SELECT tides FROM gauge WHERE id = $1", 2) == ["high"]
        async with pool.acquire() as connection, connection.transaction():
            assert len([row async for row in connection.cursor("SELECT gauge FROM gauge")]) == 100


asyncio.run(main())
