"""login_client.py HOST PORT plain|tls|guess|park|md5: logins that libpq would not attempt. The password of ann is "apple"."""
import hashlib
import hmac
import socket
import ssl
import struct
import sys
import time
from base64 import b64decode, b64encode

HOST, PORT, MODE = sys.argv[1:]


class Login:
    def __init__(self, user=b"ann", more=b"", source=None):
        self.link = socket.create_connection((HOST, PORT), 60, source and (source, 0))
        if MODE == "tls":
            self.link.sendall(struct.pack("!II", 8, 80877103))
            assert self.link.recv(1) == b"S"
            self.link = ssl.create_default_context().wrap_socket(self.link, server_hostname=HOST)
        self.file = self.link.makefile("rb")
        self.offer = self.ask(b"\0\3\0\0user\0" + user + b"\0database\0postgres\0" + more + b"\0", b"")

    def ask(self, body, kind=b"p", size=None):
        self.link.sendall(kind + struct.pack("!I", size or 4 + len(body)) + body)
        return self.file.read(struct.unpack("!xI", self.file.read(5))[0] - 4)

    def first(self, text=b"n,,n=,r=abc", mechanism=b"SCRAM-SHA-256"):
        self.challenge = self.ask(mechanism + b"\0" + struct.pack("!I", len(text)) + text)[4:]
        return self.challenge

    def proof(self, password=b"apple", bound=b"n,,"):
        nonce, salt, rounds = self.challenge.split(b",")
        key = hmac.digest(hashlib.pbkdf2_hmac("sha256", password, b64decode(salt[2:]), int(rounds[2:])), b"Client Key", "sha256")
        text = b"c=" + b64encode(bound) + b"," + nonce
        mask = hmac.digest(hashlib.sha256(key).digest(), b"n=,r=abc," + self.challenge + b"," + text, "sha256")
        return text + b",p=" + b64encode(bytes(a ^ b for a, b in zip(key, mask)))


def begun(**how):
    login = Login(**how)
    login.first()
    return login


def accepted(answer):
    return answer.startswith(b"\0\0\0\x0cv=")


def plain():
    login = begun()
    proof = login.proof()
    assert accepted(login.ask(proof))
    assert b"nonce does not match" in begun().ask(proof)
    for size in range(len(proof)):
        assert b"C08P01" in begun().ask(proof[:size])
    for text in [b"", b"n,,", b"n,,n=", b"n,a=x,n=,r=a", b"n,,m=x,n=,r=a", b"n,,n=,r=\xff", b"n,,n=,r=a\0", b"p=tls-server-end-point,,n=,r=a"]:
        assert b"C08P01" in Login().first(text), text
    assert b"C08P01" in Login().first(mechanism=b"SCRAM-SHA-256-PLUS")
    assert b"C08P01" in Login().ask(b"")
    assert b"C08P01" in Login().ask(b"", size=1 << 29)
    assert b"C08P01" in begun().ask(b"SELECT 1\0", b"Q")
    assert b"only a member" in Login(more=b"rustydb.relay\x001\0").ask(bytes(32))
    # An unknown role has a salt of its own that stays, as a real one has.
    salts = [Login(user).first().split(b",", 1)[1] for user in [b"ann", b"x", b"x", b"y"]]
    assert len(set(salts)) == 3 and len(set(map(len, salts))) == 1
    login = begun(user=b'x"\nforged')
    assert b"C28P01" in login.ask(login.proof())


def tls():
    assert b"negotiation error" in Login().first(b"y,,n=,r=abc")
    header = b"p=tls-server-end-point,,"
    for change in [b"", b"of a man in the middle"]:
        login = Login()
        login.first(header + b"n=,r=abc", b"SCRAM-SHA-256-PLUS")
        digest = hashlib.sha256(login.link.getpeercert(True) + change).digest()
        assert accepted(login.ask(login.proof(bound=header + digest))) == (not change)


def md5():
    """The password of legacy is "leek". Only the exact answer to this connection's salt counts."""
    stored = hashlib.md5(b"leeklegacy").hexdigest().encode()

    def answer(login):
        return b"md5" + hashlib.md5(stored + login.offer[4:]).hexdigest().encode() + b"\0"

    first = Login(b"legacy")
    assert first.ask(answer(first)) == bytes(4)
    changes = [lambda a: answer(first), lambda a: b"md5" + stored + b"\0", lambda a: b"leek\0", lambda a: b"",
               lambda a: a[:-1], lambda a: a[:20] + b"\0", lambda a: a + b"x", bytes.upper]
    for number, change in enumerate(changes):
        login = Login(b"legacy", source=f"127.0.1.{number + 1}")
        assert b"C28P01" in login.ask(change(answer(login))), number
    assert b"expected password response" in Login(b"legacy").ask(b"SELECT 1\0", b"Q")
    *wrong, right = [Login(b"legacy", source="127.0.1.99") for _ in range(6)]
    begin = time.monotonic()
    for login in wrong:
        assert b"C28P01" in login.ask(answer(first))
    assert right.ask(answer(right)) == bytes(4)
    assert time.monotonic() - begin >= 0.2


def guess():
    """Connections that were opened beforehand gain nothing, and the right password is delayed, too."""
    *wrong, right = [begun(source="127.0.0.9") for _ in range(8)]
    begin = time.monotonic()
    for login in wrong:
        assert b"C28P01" in login.ask(login.proof(b"pear"))
    assert accepted(right.ask(right.proof()))
    assert time.monotonic() - begin >= 3 * 0.2


def park():
    """A login that is delayed for long cannot send more than its proof."""
    *wrong, last = [begun(source="127.0.0.11") for _ in range(6)]
    for login in wrong:
        assert b"C28P01" in login.ask(login.proof(b"pear"))
    proof = last.proof()
    assert b"too many bytes" in last.ask(proof + bytes(20000), size=4 + len(proof))


globals()[MODE]()
