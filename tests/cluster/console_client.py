"""console_client.py BIN PORT: types at rusty-db-cli through a pseudo-terminal. console_test.sh has made the tables."""
import fcntl
import os
import pty
import re
import select
import struct
import subprocess
import sys
import termios
import time

BIN, PORT = sys.argv[1:]
PATIENCE_S = 60
UP, LEFT, CTRL_C, CTRL_D, CTRL_R = "\x1b[A", "\x1b[D", "\x03", "\x04", "\x12"


def wait_until(what, condition):
    end = time.monotonic() + PATIENCE_S
    while not condition():
        assert time.monotonic() < end, f"waited in vain for {what}"
        time.sleep(0.01)


class Terminal:
    def __init__(self):
        self.pid, self.fd = pty.fork()
        if self.pid == 0:
            fcntl.ioctl(0, termios.TIOCSWINSZ, struct.pack("4H", 50, 200, 0, 0))
            os.execve(f"{BIN}/rusty-db-cli", ["rusty-db-cli"], dict(os.environ, TERM="vt100"))
        self.unread = b""
        self.prompts()

    def shows(self, pattern):
        """Reads up to the end of the pattern's first match."""
        while not (match := re.search(pattern.encode(), self.unread, re.S)):
            assert select.select([self.fd], [], [], PATIENCE_S)[0], f"no {pattern!r} in {self.unread!r}"
            self.unread = re.sub(rb"\x1b\[\?2004[hl]", b"", self.unread + os.read(self.fd, 65536))  # the mode for pasting
        self.unread = self.unread[match.end():]

    def prompts(self, prompt="rusty-db> "):
        """The prompt is shown, and the editor has taken the terminal over."""
        self.shows("\n" + re.escape(prompt))
        wait_until("the editor", lambda: not termios.tcgetattr(self.fd)[3] & termios.ICANON)

    def press(self, keys):
        os.write(self.fd, keys.encode())

    def enter(self, keys, pattern="", prompt="rusty-db> "):
        self.press(keys + "\r")
        self.shows(pattern)
        self.prompts(prompt)

    def ends(self):
        assert os.waitpid(self.pid, 0)[1] == 0


def run(*command):
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip()


def lock_is_taken(key):
    return run("psql", "-XAt", "-p", PORT, "-c", f"SELECT pg_try_advisory_xact_lock({key})") == "f"


def statements(t):
    t.enter("SELECT 'a;", prompt="       -> ")
    t.enter("\\q' -- no command, and no end;", prompt="       -> ")
    t.enter("\\timing", "timing is on", prompt="       -> ")
    t.enter("AS text;", r"a; +\+\r\n \\q\r\n\(1 row\).*Time: [0-9.]+ ms")
    t.enter("\\timing off")
    t.enter("SELECT 'ä日' || 1;" + LEFT * 7 + "\x7f", "\n ä1\r")
    t.enter("BEGIN;", prompt="rusty-db*> ")
    t.enter("SELECT nosuch;", "ERROR: .*nosuch", "rusty-db!> ")
    t.enter("ROLLB\t;", "\nROLLBACK")
    t.enter("\\?", r"\\dt \[PATTERN\] +list tables")
    t.press("COPY customers FROM STDIN;\r")
    t.shows("Enter the rows")
    t.enter("7\tLee\r\\.", "COPY 1")


def completion(t):
    t.press("sel\tsurn\tfr\tcus\t\t")
    t.shows("customers  customers_id_seq  customs")
    t.enter("ers;", "\n Lee\r")
    t.enter("SELECT n.node_na\tFROM v$cluster_no\tn;", "\n n1\r")
    t.enter('TABLE shop."Grö\t;', "\n 5\r")
    t.enter("rein\tindex\tconc\tby_sur\t;", "\nREINDEX")
    t.enter("VACUUM ful\tcustomers;", "\nVACUUM")
    t.enter("SHOW maintenance_mo\t;", "\n normal\r")
    t.enter("ALTER SYSTEM RESET scrub_ra\t;", "\nALTER SYSTEM")
    t.enter("help", "list tables")
    t.enter("\\conn\t", "Connected to")
    t.enter("\\d a_v\t", "Columns of public.a_view")


def paste(t):
    t.enter("\x1b[200~SELECT\tlength('sel\t');\x1b[201~", "\n +4\r")
    t.press("\x1b[200~CREATE TEMP TABLE p (a text, b text);\rCOPY p FROM STDIN;\rx\ty\r\\.\rCOPY p FROM STDIN;\r\x1b[201~")
    t.shows("COPY 1.*Enter the rows")
    t.enter("z\tz\r\\.", "COPY 1")
    t.enter("sel\tstring_agg(a || b, '' ORDER BY a) FROM p;", "\n xyzz\r")
    t.enter("\x1b[200~SELECT length('a\x0cb\x1fc');\x1b[201~", "\n +5\r")
    t.enter("\x1b[200~COPY p FROM STDIN;\r" + ("a" * 6000 + "\tb\r") * 2 + "\\.\rSELECT sum(length(a)) FROM p;\x1b[201~", "12002\r")
    t.enter("\x1b[200~SELECT length('a\r\nb');\x1b[201~", "\n +3\r")
    t.press("COPY p (a) FROM STDIN;\r")
    t.shows("Enter the rows")
    t.enter("a" * 5000 + "\r\\.", "too long for the terminal")
    t.press("\x1b[200~BEGIN;\rSELECT pg_terminate_backend(pg_backend_pid()), pg_sleep(60);\rCREATE TABLE rest ();\rROLLBACK;\r\x1b[201~")
    t.shows("new session")
    t.prompts()
    t.enter("SELECT to_regclass('rest') IS NULL;", "\n t\r")


def ctrl_c(t):
    t.enter("DROP TABLE customs", prompt="       -> ")
    t.press(CTRL_C)
    t.prompts()
    t.enter("; SELECT count(*) + 100 FROM customs;", "100\r\n\\(1 row")
    t.press("SELECT pg_advisory_xact_lock(1), pg_sleep(600); DROP TABLE customs;\r")
    wait_until("the statement", lambda: lock_is_taken(1))
    t.press(CTRL_C)
    t.shows("canceling statement due to user request")
    t.prompts()
    t.press("COPY customs FROM STDIN;\r")
    t.shows("Enter the rows")
    t.press(CTRL_C)
    t.shows("ERROR: .*canceled by user")
    t.prompts()
    t.enter("SELECT count(*) + 200 FROM customs;", "200\r\n\\(1 row")


def restart(t):
    run(f"{BIN}/rusty-db-cluster", "local", "kill", "n1")
    t.enter("SELECT 1;", "The connection is lost")
    run(f"{BIN}/rusty-db-cluster", "local", "up")
    t.enter("SELECT 1;", "This is a new session")
    t.enter("SELECT 300 + 1;", "301")


def history(t):
    t.enter("SELECT 400 + 1", prompt="       -> ")
    t.enter("+ 1;", "402")
    t.enter("CREATE ROLE ann PASSWORD 'secret';", "\nCREATE ROLE")
    t.press(CTRL_D)
    t.ends()
    path = os.path.expanduser("~/.rusty_db_history")
    assert os.stat(path).st_mode & 0o77 == 0 and "secret" not in open(path).read()
    t = Terminal()
    other = Terminal()
    other.enter("SELECT 500;")
    other.press(CTRL_D)
    other.ends()
    t.enter(UP, "402")
    assert "500" in open(path).read()
    t.enter(CTRL_R + "300", "301")
    t.press("exit\r")
    t.ends()
    os.remove(path)
    os.mkfifo(path)  # like /dev/null it is no file for a history, and an open() would wait
    t = Terminal()
    t.press("exit\r")
    t.ends()
    os.remove(path)


terminal = Terminal()
for part in (statements, completion, paste, ctrl_c, restart, history):
    part(terminal)
