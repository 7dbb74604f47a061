"""accounting_share.py PROGRAM < output of perf script: the share of samples that are accounting.

A sample counts if its stack, inlined functions included, passes through a file of accounting, or
if it reads the clock to time a statement. The slow query log needs those reads, too. Counters that
other modules increment in their own code, such as the pool's hits, are not seen.
"""
import collections
import re
import subprocess
import sys

ACCOUNTING = re.compile(r"/accounting/|/(accounted|activity|tally\w*|usage|normalize|cpu_mark)\.[ch]")
CLOCK = re.compile(r"/base/clock\.[ch]")
TIMES_STATEMENTS = re.compile(r"/sql/session/run\.c")


def output_of(*command, given=None):
    return subprocess.run(command, input=given, capture_output=True, text=True, check=True).stdout


def read_stacks(program):
    """For each sample, the addresses in the program, innermost first."""
    functions = re.findall(r"^(\w+) [tT] (\S+)$", output_of("nm", program), flags=re.M)
    symbols = {name: int(address, 16) for address, name in functions}
    stacks = []
    for sample in sys.stdin.read().strip().split("\n\n"):
        frames = re.findall(r"(\S+)\+0x(\w+) \(.*rusty-db-server\)", sample)
        stacks.append([symbols[name] + int(offset, 16) for name, offset in frames if name in symbols])
    return stacks


def find_places(program, addresses):
    """For each address, its file and line, then those of the functions that it is inlined into."""
    text = output_of("addr2line", "-ai", "-e", program, given="\n".join(map(hex, addresses)))
    blocks = map(str.splitlines, re.split(r"^(?=0x)", text, flags=re.M)[1:])
    return {int(block[0], 16): block[1:] for block in blocks}


def kind_of(places):
    if any(map(ACCOUNTING.search, places)):
        return "code of accounting"
    if places and CLOCK.search(places[0]):
        caller = next((place for place in places if not CLOCK.search(place)), "")
        if not caller or TIMES_STATEMENTS.search(caller):
            return "clock reads that time statements" if caller else "clock reads of unknown callers"
    return None


def main():
    stacks = read_stacks(sys.argv[1])
    places = find_places(sys.argv[1], {address for stack in stacks for address in stack})
    counts = collections.Counter(kind_of([p for address in stack for p in places[address]]) for stack in stacks)
    del counts[None]
    for kind, count in counts.most_common() + [("together", sum(counts.values()))]:
        print(f"{100 * count / len(stacks):5.2f} %  {kind}")
    print(f"of {len(stacks)} samples")


main()
