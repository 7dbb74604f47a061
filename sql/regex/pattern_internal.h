/* pattern_internal.h: a pattern's syntax tree, parts and automata (this folder only).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/errors.h"
#include "base/thread.h"
#include "base/unicode.h"
#include "sql/regex/pattern.h"
#include "sql/types/utf8.h"

#define NOWHERE SIZE_MAX
#define UNBOUNDED UINT32_MAX
#define ASCII_END 128U
#define PATTERN_SIZE_MAX 1000000U /* instructions of one automaton */
#define TOO_COMPLEX "regular expression is too complex"

/* Do the case and the classes of this character count? */
static inline bool
is_classified(uint32_t code, bool ascii_only)
{
    return code < ASCII_END || !ascii_only;
}

/* ---- sets of characters: char_set.c ---- */

struct code_range {
    uint32_t first, last;
};

struct char_set {
    uint64_t ascii[2]; /* the final answers for ASCII; the rest is about other characters */
    const struct code_range *ranges; /* sorted and disjoint */
    size_t range_count;
    uint32_t classes, other_classes; /* bits of enum unicode_class: \w, and \W */
    bool negated;
    struct char_set *next; /* of the pattern */
};

struct set_builder {
    struct char_set set;
    struct buf ranges;
    bool caseless, ascii_only;
};
void char_set__add(struct set_builder *builder, uint32_t code);
void char_set__add_range(struct set_builder *builder, uint32_t first, uint32_t last);
void char_set__add_class(struct set_builder *builder, enum unicode_class class, bool is_other);
/* Empties the builder. */
const struct char_set *char_set__finish(struct pattern *pattern, struct set_builder *builder,
                                        bool negated);
bool char_set__has(const struct char_set *set, uint32_t code);

/* Characters that no set and no constraint tells apart share a column of the automata's tables.
 * Column 0 is the end of the text. Columns beyond ASCII are given out as characters come. */
#define WIDE_SETS_MAX 63U
#define NO_COLUMN 255U
struct alphabet {
    uint8_t ascii[ASCII_END];
    unsigned first_wide, count; /* of columns */
    const struct char_set **wide_sets;
    unsigned wide_set_count, wide_used;
    uint64_t *signatures; /* of each wide column: which of those sets have its characters */
    uint32_t *recent;     /* code << 8 | column; NULL until it is needed */
};
void char_set__make_alphabet(struct pattern *pattern);
/* NO_COLUMN: none is left for this character, so its transitions are not kept. */
unsigned char_set__wide_column(struct pattern *pattern, uint32_t code);

/* ---- the syntax tree: syntax.c, with tokens.c ---- */

enum preference { PREFERS_NOTHING, PREFERS_LONGEST, PREFERS_SHORTEST };

enum constraint {
    AT_TEXT_BEGIN,
    AT_TEXT_END,
    AT_LINE_BEGIN,
    AT_LINE_END,
    AT_WORD_BEGIN,
    AT_WORD_END,
    AT_WORD_EDGE,
    AT_NO_WORD_EDGE,
};

enum syntax_kind {
    SYNTAX_SET,
    SYNTAX_CONSTRAINT,
    SYNTAX_LOOKAROUND,
    SYNTAX_SEQUENCE,
    SYNTAX_CHOICE,
    SYNTAX_GROUP, /* a pair of parentheses; `group` 0: it captures nothing */
    SYNTAX_REPEAT,
    SYNTAX_REFERENCE, /* `child` is the group that it names */
};

struct syntax {
    enum syntax_kind kind;
    uint64_t size; /* an upper bound of its automaton's instructions */
    const struct char_set *set;
    enum constraint constraint;
    bool looks_behind, negated;
    struct syntax **items; /* of a sequence or choice */
    size_t item_count;
    struct syntax *child;
    unsigned group;
    uint32_t min, max;
    enum preference preference;
    struct automaton *automata[2]; /* forward and backward; NULL until needed */
};

/* These give a node its size. The items stay where they are. */
struct syntax *syntax__list(struct arena *arena, enum syntax_kind kind, struct syntax **items,
                            size_t count);
struct syntax *syntax__repeat(struct arena *arena, struct syntax *child, uint32_t min,
                              uint32_t max);
/* Sets the pattern's root, and what the pattern notes of its syntax. */
MUST_CHECK enum status syntax__parse(struct pattern *pattern, struct slice source,
                                     struct regex_options options, struct diag *diag);
MUST_CHECK enum status syntax__fail(struct diag *diag, const char *mistake); /* 2201B */

/* ---- the parts among which a match is divided: parts.c ---- */

enum part_kind {
    PART_PLAIN, /* it has no group and no back reference, so it is not divided further */
    PART_GROUP,
    PART_PAIR,
    PART_CHOICE,
    PART_LOOP,
    PART_REFERENCE,
};

struct traits {
    enum preference preference;
    bool is_mixed; /* it has both preferences inside */
    bool has_group, has_reference;
};

struct part {
    enum part_kind kind;
    struct traits traits;
    struct syntax *syntax; /* what it matches, if back references are taken loosely */
    struct part *child;    /* the first */
    struct part *next;     /* of its parent's children */
    unsigned group;
    uint32_t min, max;       /* of a loop or a reference */
    struct syntax *any_more; /* of a loop: any number of repetitions */
};
MUST_CHECK enum status parts__make(struct arena *arena, struct syntax *choice,
                                   struct part **part_out, struct diag *diag);

struct pattern {
    struct arena *arena;
    struct syntax *root;
    struct part *parts;
    struct char_set *sets;
    struct alphabet alphabet;
    unsigned group_count;
    bool caseless, ascii_only, has_constraints;
    bool is_anchored;           /* a match can only begin where the text begins */
    size_t automaton_bytes;     /* of all automata */
    struct match_place *places; /* of the last match: the whole, and each group */
};

/* ---- automata: automaton.c ---- */

struct search {
    struct pattern *pattern;
    struct slice text;
    struct diag *diag;
    enum status status; /* after a failure, every scan finds nothing */
    struct buf marks;   /* a stack of bitmaps: see struct scan */
};

/* One pass over the text. It runs backward if `backward`, and `to` is before `from` then. It
 * finds the places up to which the syntax matches, and ends when there can be no further
 * one. */
struct scan {
    struct syntax *syntax;
    size_t from, to;
    bool backward;
    bool floats;    /* a match may also begin anywhere on the way */
    bool wants_one; /* it ends at the first place that it finds */
    bool keeps_all; /* it pushes a bitmap of the places, by distance, on search.marks */
    bool (*takes)(const struct search *search, const void *arg, size_t place); /* NULL: all */
    const void *arg;

    /* Set by automaton__scan(). */
    size_t found;       /* the last place; NOWHERE: none */
    size_t reached;     /* where it ended */
    size_t last_idle;   /* of one that floats: no match that it can find begins before this */
    size_t marks_begin; /* of its bitmap in search.marks, which the caller pops */
};
void automaton__scan(struct search *search, struct scan *scan);
/* Has a scan with `keeps_all` found the place? */
bool automaton__has_found(const struct search *search, const struct scan *scan, size_t place);

/* The character at `*at_io`, which moves past it. A byte of broken UTF-8 counts as one. */
static inline uint32_t
next_code(struct slice text, size_t *at_io)
{
    size_t at = *at_io, size = utf8_size(text.data[at]);
    bool is_one = size == 1 || size > text.size - at;
    *at_io += is_one ? 1 : size;
    return is_one ? text.data[at] : utf8_decode(text.data + at);
}

/* ---- groups: groups.c ---- */

/* Divides a text that the part's automaton accepts, and notes where its groups lie. False: its
 * back references do not allow that, or the search has failed. */
bool groups__assign(struct search *search, const struct part *part, size_t begin, size_t end);
