"""format_queries.py: to_char(), to_timestamp(), to_date() and to_number() with random formats, common and odd;
the same from the same seed.
SPDX-License-Identifier: Apache-2.0
"""
import random

# Words of a date format, and texts that each may read.
YEARS = ["2024", "1999", "24", "0", "7", "095", "520", "0001", "12345", "-44"]
SMALL = ["1", "01", "2", "07", "12", "0", "13", "28", "31", "53", "59"]
FRACTIONS = ["5", "05", "45", "125", "9995", "123456", "999999"]
DATE_WORDS = {
    "YYYY": YEARS, "YYY": YEARS, "YY": YEARS, "Y": YEARS, "IYYY": YEARS, "IYY": YEARS, "IY": YEARS, "I": YEARS,
    "Y,YYY": ["2,024", "0,001", "1,99", "12,345"], "CC": ["21", "20", "1", "-1", "0"], "J": ["2451545", "1721426", "5"],
    "MM": SMALL, "DD": SMALL, "WW": SMALL, "IW": SMALL,
    "HH": SMALL, "HH12": SMALL, "HH24": SMALL, "MI": SMALL, "SS": SMALL,
    "DDD": ["001", "60", "200", "366"], "IDDD": ["001", "60", "371"], "D": ["1", "7"], "ID": ["0", "1", "7", "8"],
    "W": ["1", "2", "5"], "Q": ["1", "4"], "SSSS": ["0", "3661", "86399"], "SSSSS": ["00061", "86399"],
    "MS": FRACTIONS, "US": FRACTIONS, "FF1": FRACTIONS, "FF2": FRACTIONS,
    "FF3": FRACTIONS, "FF5": FRACTIONS, "FF6": FRACTIONS,
    "MONTH": ["January", "may", "DECEMBER"], "MON": ["Feb", "sep"], "RM": ["I", "iv", "VIII", "XII"],
    "DAY": ["Sunday", "friday"], "DY": ["Mon", "SAT"], "AM": ["am", "PM"], "PM": ["AM", "pm"], "A.M.": ["a.m.", "P.M."],
    "BC": ["BC", "ad"], "AD": ["bc", "AD"], "B.C.": ["B.C.", "a.d."], "TZH": ["+02", "-11", "5"], "TZM": ["30", "00"],
    "TZ": ["UTC"], "OF": ["+01"], "FX": [""],
}
SEPARATORS = ["", "", " ", " ", " ", "-", "-", ":", "/", ".", ",", "  ", " - ",
              "T", "é", '"at"', '"1"', '\\"', "x", "FM"]
MOMENTS = ["2024-02-29 17:45:10.123456", "1999-12-31 23:59:59.999999", "2021-01-03 00:00:00",
           "2018-12-31 12:01:02.5", "0001-01-01 01:11:21", "0044-03-15 12:00:00 BC", "1890-07-13 03:02:01",
           "12345-11-22 22:12:13", "infinity"]
INTERVALS = ["0", "1 year 2 mons 3 days 04:05:06.789", "-1 year -2 mons -3 days -04:05:06.789", "100:00:00", "-11 mons",
             "-10 mons 40 days", "2021 years", "-150 years 1 day", "400 days -13:00:00", "11 mons -00:00:00.05"]
NUMBERS = ["0", "1", "-1", "5", "12", "25", "-99", "100", "485", "1234", "-3999", "0.5", "-0.5", "0.004", "-0.004",
           "2.5", "9.995", "12.30", "-123.456", "1000000.01", "123456789012.345678"]
NUMBER_WORDS = ["FM", "FM", "S", "MI", "PL", "SG", "PR", "L", "TH", "V", "RN", "EEEE", "G", ",", "D", "9", "0", "C",
                "SP", " ", "x", "é", '"9"']


def schema() -> str:
    return ""


def spelled(rng: random.Random, word: str) -> str:
    """The word in capitals, in small letters or mixed."""
    return rng.choice([word] * 6 + [word.lower()] * 3 + [word.capitalize(), word.capitalize().swapcase()])


def date_format(rng: random.Random) -> tuple[str, str]:
    """A format, and a text that more or less fits it."""
    pattern = rng.choice(["", "", "", "", "FX", " "])
    text = rng.choice(["", "", "", " "])
    for word in rng.sample(list(DATE_WORDS) + ["YYYY", "MM", "DD"] * 4, rng.randint(1, 5)):
        prefix = rng.choice([""] * 8 + ["FM", "FM", "TM"])
        suffix = rng.choice([""] * 12 + ["TH", "TH", "SP"])
        separator = rng.choice(SEPARATORS)
        pattern += spelled(rng, prefix) + spelled(rng, word) + spelled(rng, suffix) + separator
        text += rng.choice(DATE_WORDS[word]) + ("th" if suffix == "TH" else "")
        text += (separator if rng.random() < 0.8 else rng.choice(SEPARATORS)).replace('"', "").replace("FM", "")
    return pattern, text


def number_format(rng: random.Random) -> str:
    parts = rng.choices("99990,", k=rng.choice([0, 1, 2, 3, 4, 5, 9]))
    if rng.random() < 0.5:
        parts += [rng.choice(".D"), *rng.choices("990", k=rng.choice([0, 1, 2, 3, 7]))]
    for word in rng.choices(NUMBER_WORDS, k=rng.randint(0, 3)):
        parts.insert(rng.choice([0, len(parts), len(parts), rng.randint(0, len(parts))]), spelled(rng, word))
    return "".join(parts)


def number(rng: random.Random, pattern: str) -> str:
    kind = rng.choice(["numeric", "numeric", "int4", "int8", "float4", "float8"])
    if kind == "int4" and "V" in pattern.upper():  # PostgreSQL lets the product wrap around
        kind = "int8"
    if kind.startswith("int"):
        return f"({rng.choice([one for one in NUMBERS if '.' not in one])})::{kind}"
    return f"'{rng.choice([*NUMBERS, 'NaN', 'Infinity', '-Infinity', '-0', '1e20'])}'::{kind}"


def number_text(rng: random.Random) -> str:
    parts = list(rng.choice(NUMBERS))
    for extra in rng.choices([" ", " ", ",", "-", "+", "<", ">", "$", ".", "th", "é"], k=rng.randint(0, 2)):
        parts.insert(rng.choice([0, len(parts), rng.randint(0, len(parts))]), extra)
    return "".join(parts)


def statement(seed: int) -> str:
    rng = random.Random(seed)
    pattern, text = date_format(rng)
    places = number_format(rng)
    call = rng.choice([
        f"to_char({rng.choice(['timestamp', 'timestamptz'])} '{rng.choice(MOMENTS)}', '{pattern}')",
        f"to_char(interval '{rng.choice(INTERVALS)}', '{pattern}')",
        f"to_timestamp('{text}', '{pattern}')",
        f"{rng.choice(['to_timestamp', 'to_date'])}('{text}', '{pattern}')",
        f"to_char({number(rng, places)}, '{places}')",
        f"to_char({number(rng, places)}, '{places}')",
        f"to_number('{number_text(rng)}', '{places}')",
    ])
    return f"SELECT '[' || {call} || ']'"
