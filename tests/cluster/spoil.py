#!/usr/bin/env python3
"""spoil.py HOME WHAT TEXT: changes bytes in the slot file of a node, which may run.

WHAT names the pages; each copy of them is changed, also those that no checkpoint needs any more:
  page      those that contain TEXT
  row-map   the first page of the row map of the table whose heap contains TEXT
  page-map  the first leaf of the map of the space that contains TEXT
  forge     the five bytes behind TEXT, in a way that leaves the page's checksum valid
  slots     every TEXT-th slot of the middle half of the file: for encrypted pages
"""
import os
import struct
import sys

PAGE = 4096
DATA, MAP = 1, 2
CRC32C_POLYNOMIAL = bytes([0xF1, 0x76, 0xEC, 0x05, 0x01])  # adding it changes no CRC


def identity(page):
    """Kind, level, space and number."""
    return struct.unpack_from("<BBII", page, 6)


def changes(pages, what, text):
    """Yields the slot, the offset in its page and the bytes to add there."""
    if what == "slots":
        for slot in range(len(pages) // 4, len(pages) * 3 // 4, int(text)):
            yield slot, 100, b"\x20"
        return
    holders = [slot for slot, page in enumerate(pages) if text in page]
    if what == "page":
        yield from ((slot, pages[slot].find(text), b"\x20") for slot in holders)
    elif what == "forge":
        yield from ((slot, pages[slot].find(text) + len(text), CRC32C_POLYNOMIAL) for slot in holders)
    elif holders:
        space = max(identity(pages[slot])[2] for slot in holders)  # a repair makes a newer one
        wanted = {"row-map": (DATA, 0, space + 1, 0), "page-map": (MAP, 0, space, 0)}[what]
        yield from ((slot, 40, b"\x20") for slot, page in enumerate(pages) if identity(page) == wanted)


def main(home, what, text):
    file = os.open(f"{home}/data/pages/slots.0000", os.O_RDWR)
    pages = [os.pread(file, PAGE, at) for at in range(0, os.fstat(file).st_size, PAGE)]
    found = list(changes(pages, what, text.encode()))
    for slot, at, mask in found:
        os.pwrite(file, bytes(a ^ b for a, b in zip(pages[slot][at:], mask)), slot * PAGE + at)
    return 0 if found else f"spoil.py: no {what} for {text}"


sys.exit(main(*sys.argv[1:]))
