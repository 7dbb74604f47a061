/* replay_statements.c: see replay_statements.h. SPDX-License-Identifier: Apache-2.0 */
#include "node/router/replay_statements.h"
#include "node/router/relay_internal.h"

/* A name that the block has used. */
struct use {
    struct named named;
    size_t parse_no; /* of its Parse among the messages; SIZE_MAX: there is none */
    bool is_made;    /* by the block, with Parse or PREPARE */
};

struct planning {
    struct names uses;
    struct arena arena;
    struct buf *skips;
    bool is_possible;
    bool refuses_sql; /* PREPARE and DEALLOCATE */
    bool has_deallocated_all, has_prepared;
};

/* NULL: it is the first use of the name, and is noted now. */
static struct use *
earlier_use(struct planning *planning, const char *name, size_t parse_no, bool makes)
{
    struct named *named = names_find(&planning->uses, name);
    if (named != NULL) {
        return CONTAINER_OF(named, struct use, named);
    }
    struct use *first = arena_new(&planning->arena, struct use);
    *first = (struct use){.named.name = name, .parse_no = parse_no, .is_made = makes};
    names_add(&planning->uses, &first->named);
    return NULL;
}

/* The statement is gone at the block's end, so the replay has to make it again. */
static void
plan_drop(struct planning *planning, const struct use *use)
{
    planning->is_possible &= use->is_made;
    if (use->parse_no != SIZE_MAX) {
        planning->skips->data[use->parse_no] = 0;
    }
}

/* A statement that the block has made exists, unless the block has closed it, too. */
static void
plan_named(struct planning *planning, const char *name, char type)
{
    const size_t message_no = planning->skips->size - 1;
    if (type == 'C' && names_find(&planning->uses, name) == NULL) {
        planning->skips->data[message_no] = 1;
        return;
    }
    const struct use *use =
        earlier_use(planning, name, type == 'P' ? message_no : SIZE_MAX, type == 'P');
    if (type == 'P') {
        planning->skips->data[message_no] = 1;
        planning->is_possible &= use == NULL && !planning->has_deallocated_all;
    } else if (type == 'C') {
        plan_drop(planning, use);
    }
}

/* sql_part_fn. In a replay, PREPARE replaces a statement and DEALLOCATE needs none. That is
 * right if each has succeeded before, and a name has had only one text. */
static void
plan_sql(void *arg, const struct sql_part *part)
{
    struct planning *planning = arg;
    if (part->executed != NULL) {
        UNUSED(earlier_use(planning, arena_strdup(&planning->arena, part->executed), SIZE_MAX,
                           false));
    }
    if (part->own != SQL_OWN_PREPARED) {
        return;
    }
    planning->is_possible &= !planning->refuses_sql;
    if (part->name.size == 0) {
        planning->has_deallocated_all = true;
        planning->is_possible &= !planning->has_prepared;
        for (struct named *named = NULL;
             (named = names_next(&planning->uses, named)) != NULL;) {
            plan_drop(planning, CONTAINER_OF(named, struct use, named));
        }
        return;
    }
    const char *name = arena_strndup(&planning->arena, part->name.data, part->name.size);
    const struct use *use = earlier_use(planning, name, SIZE_MAX, !part->undoes);
    if (!part->undoes) {
        planning->has_prepared = true;
        planning->is_possible &= use == NULL && !planning->has_deallocated_all;
    } else if (use != NULL) {
        plan_drop(planning, use);
    }
}

/* Calls `each` for the statements that the message runs, if one may use the name of another. */
static void
each_part(struct client *client, const struct unit_walk *walk, sql_part_fn each, void *arg)
{
    const char *chars = walk->message.type == 'B'   ? walk->text
                        : walk->message.type == 'Q' ? relay__text_in(&walk->message)
                                                    : NULL;
    if (chars != NULL && relay__may_use_names(chars)) {
        struct sql_text text = {.session = client->session, .chars = chars};
        waiter_set_current(NULL); /* a cancel must not hide a statement */
        sql_text_each_part(&text, each, arg);
        waiter_set_current(&client->waiter);
        sql_text_deinit(&text);
    }
}

/* False: the messages use an unnamed statement from before them, and then replace it. After
 * an error, only a Parse in the same unit is sure to have run. */
static bool
keeps_unnamed(struct slice messages, bool has_failed)
{
    struct unit_reader reader = {messages};
    struct wire_message message;
    struct slice whole;
    bool uses_earlier = false, is_replaced = false;
    while (relay__next_message(&reader, &message, &whole)) {
        is_replaced = is_replaced && !(has_failed && message.type == 'S');
        bool is_query = message.type == 'Q' || message.type == 'F';
        const char *name = is_query ? "" : relay__statement_named(&message);
        if (name == NULL || name[0] != '\0') {
            continue;
        }
        if (message.type == 'B' || message.type == 'D') {
            uses_earlier |= !is_replaced;
        } else if (uses_earlier) {
            return false;
        } else {
            is_replaced = true;
        }
    }
    return true;
}

bool
replay_statements__plan(struct client *client, const struct replayed_messages *messages,
                        struct buf *skips_out)
{
    struct planning planning = {
        .skips = skips_out, .is_possible = keeps_unnamed(messages->all, messages->has_failed)};
    struct unit_walk walk;
    names_init(&planning.uses);
    arena_init(&planning.arena);
    relay__note_unnamed(client);
    for (relay__walk_init(&walk, relay_of(client), messages->all);
         planning.is_possible && relay__walk_next(&walk);) {
        const bool is_answered =
            walk.whole.data < messages->all.data + messages->answered_bytes;
        if (is_answered) {
            buf_u8(skips_out, 0);
        }
        if (is_answered && walk.name != NULL && walk.name[0] != '\0') {
            plan_named(&planning, walk.name, walk.message.type);
        }
        if (is_answered || messages->has_run_rest) {
            planning.refuses_sql = messages->has_failed || !is_answered;
            each_part(client, &walk, plan_sql, &planning);
        }
    }
    relay__walk_deinit(&walk);
    for (struct named *next = names_next(&planning.uses, NULL), *named;
         (named = next) != NULL;) {
        next = names_next(&planning.uses, named);
        names_remove(&planning.uses, named);
    }
    names_deinit(&planning.uses);
    arena_deinit(&planning.arena);
    return planning.is_possible;
}

static void
close_statement(struct client *client, const char *name)
{
    struct buf close = BUF_EMPTY;
    relay__write_close(&close, name, NULL);
    sql_prepared_close(client->session, name);
    relay_note_message(client,
                       &(struct wire_message){'C', slice_make(close.data + 5, close.size - 5)});
    buf_deinit(&close);
}

void
replay_statements__close(struct client *client, struct slice messages, struct slice skips)
{
    struct unit_reader reader = {messages};
    struct wire_message message;
    struct slice whole;
    for (size_t i = 0; relay__next_message(&reader, &message, &whole); i++) {
        const char *name = message.type == 'P' ? relay__statement_named(&message) : NULL;
        if (name != NULL && name[0] != '\0' && (i >= skips.size || skips.data[i] == 0)) {
            close_statement(client, name);
        }
    }
}

/* sql_part_fn, with a struct buf for names and their zero bytes. */
static void
list_deallocated(void *names, const struct sql_part *part)
{
    if (part->own == SQL_OWN_PREPARED && part->undoes && part->name.size > 0) {
        buf_append(names, part->name.data, part->name.size);
        buf_u8(names, 0);
    }
}

void
replay_statements__end(struct client *client, struct slice messages, struct slice skips)
{
    struct unit_walk walk;
    struct buf names = BUF_EMPTY;
    for (relay__walk_init(&walk, relay_of(client), messages); relay__walk_next(&walk);) {
        each_part(client, &walk, list_deallocated, &names);
    }
    relay__walk_deinit(&walk);
    for (struct reader in = reader_make(buf_slice(&names)); reader_left(&in) > 0;) {
        close_statement(client, read_cstring(&in));
    }
    buf_deinit(&names);
    replay_statements__close(client, messages, skips);
}

/* A Query would drop the unnamed statement. The trace gives the block its real modes. */
void
replay_statements__write_begin(struct buf *unit_out, struct buf *answers_out)
{
    static const char name[] = "rustydb.begin";
    size_t start = wire_begin(unit_out, 'P');
    wire_cstring(unit_out, name);
    wire_cstring(unit_out, "BEGIN READ WRITE");
    buf_be16(unit_out, 0);
    wire_end(unit_out, start);
    start = wire_begin(unit_out, 'B');
    wire_cstring(unit_out, "");
    wire_cstring(unit_out, name);
    buf_append(unit_out, (const uint8_t[6]){0}, 6); /* no formats, no parameters */
    wire_end(unit_out, start);
    start = wire_begin(unit_out, 'E');
    wire_cstring(unit_out, "");
    buf_be32(unit_out, 0);
    wire_end(unit_out, start);
    relay__write_close(unit_out, name, NULL);
    wire_empty(unit_out, 'S');
    wire_empty(answers_out, '2');
    wire_complete(answers_out, "BEGIN");
    wire_ready(answers_out, SQL_TXN_BLOCK);
}
