/* match.c: tests of a path against a path, an lquery or an ltxtquery.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/unicode.h"
#include "base/wait.h"
#include "sql/extensions/formula.h"
#include "sql/extensions/ltree/labels.h"

enum status
labels_is_ancestor(struct slice path, struct slice other, struct arena *arena, bool *holds_out,
                   struct diag *diag)
{
    UNUSED(arena);
    *holds_out = path.size == 0 ||
                 (path.size <= other.size && memcmp(path.data, other.data, path.size) == 0 &&
                  (path.size == other.size || other.data[path.size] == '.'));
    return waiter_progress(MIN(path.size, other.size) + 1, diag);
}

enum status
labels_is_descendant(struct slice path, struct slice other, struct arena *arena,
                     bool *holds_out, struct diag *diag)
{
    const struct slice above = other, below = path;
    return labels_is_ancestor(above, below, arena, holds_out, diag);
}

/* ---- one label ---- */

static bool
text_matches(struct slice text, struct slice wanted, unsigned modifiers)
{
    size_t i = 0, k = 0;
    for (; i < text.size && k < wanted.size;
         i += utf8_size(text.data[i]), k += utf8_size(wanted.data[k])) {
        uint32_t a = utf8_decode(text.data + i), b = utf8_decode(wanted.data + k);
        if (a != b && ((modifiers & ANY_CASE) == 0 || unicode_lower(a) != unicode_lower(b))) {
            return false;
        }
    }
    return k == wanted.size && (i == text.size || (modifiers & AS_PREFIX) != 0);
}

static bool
has_word(struct slice label, struct slice wanted, unsigned modifiers)
{
    for (struct slice word; labels_next(&label, '_', &word);) {
        if (text_matches(word, wanted, modifiers)) {
            return true;
        }
    }
    return false;
}

/* `choice` is a label with its modifiers. */
static bool
label_matches(struct slice label, struct slice choice)
{
    unsigned modifiers = 0;
    while (choice.size > 0 && labels_modifier(choice.data[choice.size - 1]) != 0) {
        modifiers |= labels_modifier(choice.data[--choice.size]);
    }
    if ((modifiers & BY_WORDS) == 0) {
        return text_matches(label, choice, modifiers);
    }
    for (struct slice word; labels_next(&choice, '_', &word);) {
        if (word.size > 0 && !has_word(label, word, modifiers)) {
            return false;
        }
    }
    return true;
}

/* ---- ltxtquery ---- */

static enum status
has_label(void *arg, struct slice choice, bool *holds_out, struct diag *diag)
{
    struct slice rest = *(const struct slice *)arg;
    *holds_out = false;
    for (struct slice label; !*holds_out && labels_next(&rest, '.', &label);) {
        *holds_out = label_matches(label, choice);
        TRY(waiter_progress(label.size * choice.size, diag));
    }
    return STATUS_OK;
}

enum status
labels_match_search(struct slice path, struct slice other, struct arena *arena, bool *holds_out,
                    struct diag *diag)
{
    UNUSED(arena);
    return formula_holds(other, has_label, &path, holds_out, diag);
}

/* ---- lquery: item by item, the set of the places in the path at which a match can end ---- */

struct item {
    struct slice choices; /* empty: any label */
    bool is_negated;
    int32_t low, high;
};

static int32_t
number_at(struct slice text, int32_t otherwise)
{
    int32_t number = 0;
    size_t i = 0;
    for (; i < text.size && text.data[i] != '}'; i++) {
        number = number * 10 + (text.data[i] - '0');
    }
    return i == 0 ? otherwise : number;
}

static struct item
open_item(struct slice text)
{
    struct item item = {.is_negated = text.data[0] == '!', .low = 1, .high = 1};
    bool is_star = text.data[0] == '*';
    size_t skipped = is_star || item.is_negated;
    struct slice rest = slice_make(text.data + skipped, text.size - skipped), low;
    (void)labels_next(&rest, '{', &item.choices);
    if (labels_next(&rest, ',', &low)) {
        item.low = number_at(low, 0);
        item.high = rest.size == 0 ? item.low : number_at(rest, LEVELS_MAX);
    } else if (is_star) {
        item.low = 0;
        item.high = LEVELS_MAX;
    }
    return item;
}

static enum status
item_takes(const struct item *item, struct slice label, bool *takes_out, struct diag *diag)
{
    struct slice rest = item->choices;
    bool found = rest.size == 0;
    for (struct slice choice; !found && labels_next(&rest, '|', &choice);) {
        found = label_matches(label, choice);
        TRY(waiter_progress(label.size * choice.size, diag));
    }
    *takes_out = found != item->is_negated;
    return STATUS_OK;
}

/* A place is a number of labels. */
struct matcher {
    struct slice *labels;
    int32_t label_count;
    int32_t *places, *spare; /* ascending */
    int32_t place_count;
};

/* A place is reached if the nearest start that is `low` labels before it is near enough, and no
 * label since then was refused. */
static enum status
pass_item(struct matcher *m, const struct item *item, struct diag *diag)
{
    int32_t *reached = m->spare, count = 0, passed = 0, earliest = m->places[0];
    int32_t last = MIN(m->label_count, m->places[m->place_count - 1] + item->high);
    TRY(waiter_progress((uint64_t)(last - earliest) + 1, diag));
    for (int32_t place = earliest; place <= last; place++) {
        while (passed < m->place_count && m->places[passed] <= place - item->low) {
            passed++;
        }
        if (passed > 0 && m->places[passed - 1] >= MAX(earliest, place - item->high)) {
            reached[count++] = place;
        }
        bool takes = true;
        TRY(place < last ? item_takes(item, m->labels[place], &takes, diag) : STATUS_OK);
        earliest = takes ? earliest : place + 1;
    }
    m->spare = m->places;
    m->places = reached;
    m->place_count = count;
    return STATUS_OK;
}

enum status
labels_match_pattern(struct slice path, struct slice other, struct arena *arena,
                     bool *holds_out, struct diag *diag)
{
    const struct arena_mark mark = arena_mark(arena);
    size_t room = (size_t)labels_count(path) + 1;
    struct matcher m = {.labels = arena_array(arena, struct slice, room),
                        .places = arena_array(arena, int32_t, room),
                        .spare = arena_array(arena, int32_t, room),
                        .place_count = 1};
    enum status status = waiter_progress(path.size, diag);
    while (labels_next(&path, '.', &m.labels[m.label_count])) {
        m.label_count++;
    }
    for (struct slice text;
         status == STATUS_OK && m.place_count > 0 && labels_next(&other, '.', &text);) {
        const struct item item = open_item(text);
        status = pass_item(&m, &item, diag);
    }
    *holds_out = m.place_count > 0 && m.places[m.place_count - 1] == m.label_count;
    arena_rewind(arena, mark);
    return status;
}
