"""A minimal client of PostgreSQL's protocol, version 3, on the standard library's sockets.

The functions build frontend messages as bytes. A Connection sends any bytes and reads backend messages, with or
without waiting; select() accepts a Connection. The server must trust the client: there is no TLS and no password.
SPDX-License-Identifier: Apache-2.0
"""
from __future__ import annotations

import socket
import struct
from collections.abc import Mapping, Sequence
from typing import NamedTuple

PROTOCOL_VERSION = 3 << 16
CANCEL_REQUEST_CODE = 80877102
SILENCE_SECONDS = 120  # A server that stays silent for so long hangs.

Row = tuple[str | None, ...]


# ---- frontend messages ----

def message(kind: str, body: bytes = b"") -> bytes:
    return kind.encode() + struct.pack("!i", len(body) + 4) + body


def _string(text: str) -> bytes:
    return text.encode() + b"\0"


def _counted(code: str, numbers: Sequence[int]) -> bytes:
    return struct.pack(f"!H{len(numbers)}{code}", len(numbers), *numbers)


def query(sql: str) -> bytes:
    return message("Q", _string(sql))


def parse(statement: str, sql: str, types: Sequence[int] = ()) -> bytes:
    return message("P", _string(statement) + _string(sql) + _counted("I", types))


def bind(portal: str, statement: str, values: Sequence[bytes | None] = (), *,
         formats: Sequence[int] = (), result_formats: Sequence[int] = ()) -> bytes:
    body = _string(portal) + _string(statement) + _counted("h", formats) + struct.pack("!H", len(values))
    for value in values:
        body += struct.pack("!i", -1) if value is None else struct.pack("!i", len(value)) + value
    return message("B", body + _counted("h", result_formats))


def describe(target: str, name: str) -> bytes:
    """The target is "S" for a statement or "P" for a portal."""
    return message("D", target.encode() + _string(name))


def execute(portal: str, row_limit: int = 0) -> bytes:
    return message("E", _string(portal) + struct.pack("!i", row_limit))


def close(target: str, name: str) -> bytes:
    """The target is "S" for a statement or "P" for a portal."""
    return message("C", target.encode() + _string(name))


def copy_data(data: bytes) -> bytes:
    return message("d", data)


def copy_fail(reason: str) -> bytes:
    return message("f", _string(reason))


COPY_DONE = message("c")
FLUSH = message("H")
SYNC = message("S")
TERMINATE = message("X")


# ---- backend messages ----

class Message(NamedTuple):
    kind: str
    body: bytes

    def fields(self) -> dict[str, str]:
        """The fields of an ErrorResponse or a NoticeResponse: "C" is the SQLSTATE, "M" the message."""
        return {chr(part[0]): part[1:].decode(errors="replace") for part in self.body.split(b"\0") if part}

    def tag(self) -> str:
        """The tag of a CommandComplete."""
        return self.body[:-1].decode()

    def values(self) -> list[bytes | None]:
        """The values of a DataRow."""
        values: list[bytes | None] = []
        offset = 2
        while offset < len(self.body):
            (size,) = struct.unpack_from("!i", self.body, offset)
            offset += 4
            values.append(None if size < 0 else self.body[offset:offset + size])
            offset += max(size, 0)
        return values

    def row(self) -> Row:
        """The values of a DataRow in text format."""
        return tuple(None if value is None else value.decode() for value in self.values())


class ServerError(Exception):
    """An ErrorResponse to a request that had to succeed."""

    def __init__(self, error: Message, request: str) -> None:
        fields = error.fields()
        super().__init__(f"{fields['C']}: {fields['M']} (in: {request})")
        self.sqlstate = fields["C"]


class Connection:
    """One session at 127.0.0.1. A lost connection raises ConnectionError, and a server that hangs TimeoutError."""

    def __init__(self, port: int, parameters: Mapping[str, str] | None = None) -> None:
        """The parameters go into the startup message: user, database or any setting."""
        self.port = port
        self.pid = 0
        self.status = "I"  # The transaction status of the last ReadyForQuery: I, T or E.
        self._cancel_key = b""
        self._input = bytearray()
        self._socket = socket.create_connection(("127.0.0.1", port), SILENCE_SECONDS)
        self._socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        # The kernel keeps the time limit, because Python's own would make a read with MSG_DONTWAIT wait, too.
        self._socket.settimeout(None)
        for option in (socket.SO_RCVTIMEO, socket.SO_SNDTIMEO):
            self._socket.setsockopt(socket.SOL_SOCKET, option, struct.pack("ll", SILENCE_SECONDS, 0))
        self._log_in({"user": "postgres", "database": "postgres", **(parameters or {})})

    def _log_in(self, parameters: Mapping[str, str]) -> None:
        body = b"".join(_string(name) + _string(value) for name, value in parameters.items()) + b"\0"
        self.send(struct.pack("!ii", len(body) + 8, PROTOCOL_VERSION) + body)
        while (answer := self.read()).kind != "Z":
            if answer.kind == "E":
                raise ServerError(answer, "login")
            if answer.kind == "R" and answer.body != bytes(4):
                raise ConnectionError("the server asks for a password")
            if answer.kind == "K":
                self._cancel_key = answer.body
                (self.pid,) = struct.unpack_from("!i", answer.body)

    def fileno(self) -> int:
        return self._socket.fileno()

    def local_port(self) -> int:
        return int(self._socket.getsockname()[1])

    def send(self, *messages: bytes) -> None:
        """Sends the messages in one write."""
        self._socket.sendall(b"".join(messages))

    def _take(self) -> Message | None:
        if len(self._input) < 5:
            return None
        end = 1 + int.from_bytes(self._input[1:5], "big")
        if len(self._input) < end:
            return None
        taken = Message(chr(self._input[0]), bytes(self._input[5:end]))
        del self._input[:end]
        if taken.kind == "Z":
            self.status = taken.body.decode()
        return taken

    def _next(self, flags: int) -> Message | None:
        while (taken := self._take()) is None:
            try:
                data = self._socket.recv(65536, flags)
            except BlockingIOError:
                return None
            if not data:
                raise ConnectionError(f"the server at port {self.port} closed the connection")
            self._input += data
        return taken

    def poll(self) -> Message | None:
        """The next message if all of it has arrived. Call this until it returns None before a select()."""
        return self._next(socket.MSG_DONTWAIT)

    def read(self) -> Message:
        """Waits for the next message."""
        taken = self._next(0)
        if taken is None:
            raise TimeoutError(f"the server at port {self.port} was silent for {SILENCE_SECONDS} s")
        return taken

    def read_until_ready(self) -> list[Message]:
        """The messages up to the next ReadyForQuery, which is the last of them."""
        messages = [self.read()]
        while messages[-1].kind != "Z":
            messages.append(self.read())
        return messages

    def run(self, sql: str) -> list[Row]:
        """The rows of all statements of a simple query. An error raises ServerError."""
        self.send(query(sql))
        messages = self.read_until_ready()
        for answer in messages:
            if answer.kind == "E":
                raise ServerError(answer, sql)
        return [answer.row() for answer in messages if answer.kind == "D"]

    def cancel(self) -> None:
        """Asks the server to cancel the running statement, and waits until the server has taken the request."""
        with socket.create_connection(("127.0.0.1", self.port), SILENCE_SECONDS) as other:
            other.sendall(struct.pack("!ii", 16, CANCEL_REQUEST_CODE) + self._cancel_key)
            other.recv(1)

    def close(self) -> None:
        self._socket.close()
