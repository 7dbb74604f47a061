"""delay.py ROUND_TRIP_MS MARK DISTANCE PORT...: a proxy for long_link.sh. It listens at each PORT + DISTANCE,
and passes the bytes on to the PORT, half a round trip late in each direction. Its own connections carry the MARK."""
import asyncio
import contextlib
import functools
import socket
import sys

ROUND_TRIP_MS, MARK, DISTANCE, *PORTS = map(int, sys.argv[1:])


async def pass_on(reader, writer):
    loop, line = asyncio.get_running_loop(), asyncio.Queue()

    async def deliver():
        while True:
            due, data = await line.get()
            await asyncio.sleep(due - loop.time())
            if not data:
                return writer.close()
            writer.write(data)

    delivery, data = asyncio.create_task(deliver()), True
    while data:
        data = b""
        with contextlib.suppress(OSError):
            data = await reader.read(1 << 18)
        line.put_nowait((loop.time() + ROUND_TRIP_MS / 2000, data))
    await delivery


async def serve(port, reader, writer):
    own = socket.socket(proto=socket.IPPROTO_TCP)
    own.setsockopt(socket.SOL_SOCKET, socket.SO_MARK, MARK)
    if own.connect_ex(("127.0.0.1", port)) != 0:
        return writer.close()
    far_reader, far_writer = await asyncio.open_connection(sock=own)
    await asyncio.gather(pass_on(reader, far_writer), pass_on(far_reader, writer))


async def main():
    for port in PORTS:
        await asyncio.start_server(functools.partial(serve, port), "127.0.0.1", port + DISTANCE)
    await asyncio.Event().wait()


asyncio.run(main())
