/* jsonpath_sample.c: the scalars that a document must have for a path to find something in it.
 *
 *   $.a[*] ? (@.b == 5 && @.c == "x")      [{"a": {"b": 5}}, {"a": {"c": "x"}}]
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/types/json.h"
#include "sql/types/jsonpath.h"

#define SAMPLE_BYTES_MAX 4096U /* further scalars are left out */

/* The keys that lead from the root to a value, the last one first. */
struct place {
    const struct place *outer; /* NULL: this is the root */
    struct slice key;
};

struct sampler {
    struct arena *arena;
    struct buf text;
};

static void require(struct sampler *s, const struct path_item *condition,
                    const struct place *current);

/* Returns the place of the values that `item` gives, or NULL if that is not known. Adds what
 * the filters on the way require. */
static const struct place *
follow(struct sampler *s, const struct path_item *item, const struct place *current)
{
    static const struct place root = {0};
    const struct place *place = item->kind == PATH_ROOT      ? &root
                                : item->kind == PATH_CURRENT ? current
                                                             : NULL;
    for (item = item->next; item != NULL && place != NULL; item = item->next) {
        if (item->kind == PATH_KEY) {
            struct place *inner = arena_new(s->arena, struct place);
            *inner = (struct place){place, item->text};
            place = inner;
        } else if (item->kind == PATH_FILTER) {
            require(s, item->left, place);
        } else if (item->kind != PATH_ELEMENTS && item->kind != PATH_ANY_ELEMENT) {
            place = NULL;
        }
    }
    return place;
}

static bool
is_scalar(const struct path_item *item)
{
    return item->kind <= PATH_NUMBER && item->next == NULL;
}

/* Returns how many objects it has opened. */
static unsigned
open_objects(struct buf *out, const struct place *place)
{
    if (place->outer == NULL) {
        return 0;
    }
    const unsigned count = open_objects(out, place->outer);
    buf_u8(out, '{');
    json_append_string(place->key, out);
    buf_u8(out, ':');
    return count + 1;
}

static void
add_scalar(struct buf *out, const struct place *place, const struct path_item *scalar)
{
    static const char *const words[] = {
        [PATH_NULL] = "null", [PATH_TRUE] = "true", [PATH_FALSE] = "false"};
    buf_append_text(out, out->size > 1 ? "," : "");
    unsigned open_count = open_objects(out, place);
    if (scalar->kind == PATH_STRING) {
        json_append_string(scalar->text, out);
    } else if (scalar->kind == PATH_NUMBER) {
        buf_append(out, scalar->text.data, scalar->text.size);
    } else {
        buf_append_text(out, words[scalar->kind]);
    }
    for (; open_count > 0; open_count--) {
        buf_u8(out, '}');
    }
}

static void
require(struct sampler *s, const struct path_item *condition, const struct place *current)
{
    if (!path_is_condition(condition) || s->text.size > SAMPLE_BYTES_MAX) {
        return;
    }
    if (condition->kind == PATH_AND) {
        require(s, condition->left, current);
        require(s, condition->right, current);
    } else if (condition->kind == PATH_EXISTS) {
        (void)follow(s, condition->left, current);
    } else if (condition->kind == PATH_EQUAL) {
        const bool is_flipped = is_scalar(condition->left);
        const struct path_item *scalar = is_flipped ? condition->left : condition->right;
        const struct place *place =
            follow(s, is_flipped ? condition->right : condition->left, current);
        if (place != NULL && is_scalar(scalar)) {
            add_scalar(&s->text, place, scalar);
        }
    }
}

struct slice
path_sample(struct slice text, bool must_be_true, struct arena *arena)
{
    struct sampler s = {.arena = arena};
    struct diag ignored;
    struct path path;
    struct json_node *sample;
    diag_clear(&ignored);
    buf_u8(&s.text, '[');
    if (path_parse(text, arena, &path, &ignored) == STATUS_OK) {
        if (must_be_true) {
            require(&s, path.root, NULL);
        } else {
            (void)follow(&s, path.root, NULL);
        }
    }
    buf_u8(&s.text, ']');
    if (json_parse(buf_slice(&s.text), arena, &sample, &ignored) != STATUS_OK) {
        sample = json_node_new(arena, JSON_ARRAY, (struct slice){0});
    }
    const struct slice document = json_encode(sample, arena);
    buf_deinit(&s.text);
    return document;
}
