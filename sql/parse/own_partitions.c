/* own_partitions.c: the forms of partitioning that PostgreSQL's grammar does not have. They are
 * found and blanked as those of own_forms.c are:
 *
 *   CREATE TABLE t (..) PARTITION BY RANGE (c) (PARTITION p VALUES LESS THAN (1), ..)
 *   ALTER TABLE t ADD PARTITION p VALUES LESS THAN (1)        MAXVALUE needs no parentheses
 *   ALTER TABLE t DROP PARTITION p
 *
 * SPDX-License-Identifier: Apache-2.0 */
#include "sql/parse/own_forms.h"
#include "sql/parse/parse_limits.h"

#define PLAIN_ACTION                                                                           \
    "SET LOGGED" /* for the grammar; shorter than each action that it stands for */

enum form_kind { FORM_LIST, FORM_ADD, FORM_DROP, FORM_REFUSED };

struct partition_form {
    enum form_kind kind;
    const uint8_t *from, *to; /* what the grammar must not see */
    struct slice partitions;  /* the text from the first "PARTITION p" on */
    unsigned count;
    const char *refused, *hint;
};

/* Takes "( .. )". */
static bool
take_group(struct slice *text, struct slice *inside_out)
{
    if (!parse__take(text, "(")) {
        return false;
    }
    inside_out->data = text->data;
    for (unsigned depth = 1; depth > 0;) {
        struct slice token = parse_next_token(text);
        if (parse__is_end(token)) {
            return false;
        }
        depth = depth + parse__is_word(token, "(") - parse__is_word(token, ")");
        inside_out->size = (size_t)(token.data - inside_out->data);
    }
    return true;
}

/* Takes "PARTITION p VALUES LESS THAN (..)". */
static bool
take_partition(struct slice *text, struct slice *name_out, struct slice *values_out)
{
    if (!parse__take(text, "partition")) {
        return false;
    }
    *name_out = parse_next_token(text);
    if (!parse_is_name(*name_out) || !parse__take(text, "values") ||
        !parse__take(text, "less") || !parse__take(text, "than")) {
        return false;
    }
    *values_out = parse__peek(*text);
    return parse__take(text, "maxvalue") || take_group(text, values_out);
}

static bool
read_list(struct slice text, struct partition_form *form)
{
    struct slice name, values;
    while (!parse__take(&text, "partition") || !parse__take(&text, "by")) {
        if (!take_group(&text, &values) && parse__is_end(parse_next_token(&text))) {
            return false;
        }
    }
    if (!parse__take(&text, "range") || !take_group(&text, &values)) {
        return false;
    }
    *form = (struct partition_form){.kind = FORM_LIST, .from = text.data};
    if (!parse__take(&text, "(")) {
        return false;
    }
    form->partitions = text;
    do {
        if (!take_partition(&text, &name, &values)) {
            return false;
        }
        form->count++;
    } while (parse__take(&text, ","));
    bool is_closed = parse__take(&text, ")");
    form->to = text.data;
    return is_closed;
}

/* Forms of other products that are not built. */
static bool
read_refused(struct slice *text, struct partition_form *form)
{
    static const struct {
        const char *first, *second, *name, *hint;
    } forms[] = {
        {"partition", "by", "PARTITION BY of an existing table",
         "Create a partitioned table. Then attach the existing table to it, or copy its rows."},
        {"split", "partition", "SPLIT PARTITION",
         "Detach the partition, add the new ones, and copy its rows."},
        {"merge", "partitions", "MERGE PARTITIONS",
         "Detach the partitions, add the new one, and copy their rows."},
        {"truncate", "partition", "TRUNCATE PARTITION",
         "Use TRUNCATE with the partition's name."},
    };
    for (unsigned i = 0; i < ARRAY_SIZE(forms); i++) {
        struct slice rest = *text;
        if (parse__take(&rest, forms[i].first) && parse__take(&rest, forms[i].second)) {
            form->kind = FORM_REFUSED;
            form->refused = forms[i].name;
            form->hint = forms[i].hint;
            while (!parse__is_end(parse__peek(*text))) {
                (void)parse_next_token(text);
            }
            return true;
        }
    }
    return false;
}

static bool
read_action(struct slice text, struct partition_form *form)
{
    struct slice name, values;
    if (parse__take(&text, "if") && !parse__take(&text, "exists")) {
        return false;
    }
    (void)parse__take(&text, "only");
    do {
        name = parse_next_token(&text);
    } while (parse_is_name(name) && parse__take(&text, "."));
    *form = (struct partition_form){.from = parse__peek(text).data, .count = 1};
    bool found = read_refused(&text, form);
    if (!found && parse__take(&text, "add")) {
        form->kind = FORM_ADD;
        form->partitions = text;
        found = take_partition(&text, &name, &values);
    } else if (!found && parse__take(&text, "drop") && parse__take(&text, "partition")) {
        form->kind = FORM_DROP;
        form->partitions = parse_next_token(&text);
        found = parse_is_name(form->partitions);
    }
    form->to = text.data;
    return found && parse__is_end(parse__peek(text));
}

/* Does `text` begin with a statement of these forms? */
static bool
read_form(struct slice text, struct partition_form *form)
{
    if (parse__take(&text, "alter")) {
        return parse__take(&text, "table") && read_action(text, form);
    }
    return parse__take(&text, "create") && read_list(text, form);
}

bool
parse__blank_partitions(struct slice statement, char *copy)
{
    struct partition_form form;
    if (!read_form(statement, &form)) {
        return false;
    }
    char *at = copy + (form.from - statement.data);
    memset(at, ' ', (size_t)(form.to - form.from));
    if (form.kind != FORM_LIST) {
        memcpy(at, PLAIN_ACTION, strlen(PLAIN_ACTION));
    }
    return true;
}

static enum status
read_partitions(struct reader *reader, struct partition_form *form, struct ast_partition *out)
{
    for (unsigned i = 0; i < form->count; i++) {
        struct slice name = {0}, values = {0};
        struct ast_partition_bound *bound = &out[i].bound;
        (void)take_partition(&form->partitions, &name, &values);
        (void)parse__take(&form->partitions, ",");
        out[i].table.name = parse_name_of(name, reader->arena);
        *bound = (struct ast_partition_bound){.strategy = 'r', .follows = true};
        enum status status = parse_expressions(
            arena_strndup(reader->arena, values.data, values.size), reader->arena,
            &bound->upper.items, &bound->upper.count, reader->diag);
        if (status != STATUS_OK && reader->diag != NULL) {
            reader->diag->position = 0; /* it is in another text */
        }
        TRY(status);
    }
    return STATUS_OK;
}

static void
refuse(struct reader *reader, const struct partition_form *form,
       struct ast_statement *statement)
{
    struct diag *diag = arena_new(reader->arena, struct diag);
    diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED, "%s is not supported",
              form->refused);
    diag_hint(diag, "%s", form->hint);
    statement->kind = AST_UNSUPPORTED;
    statement->tag = "";
    statement->unsupported = diag;
}

enum status
parse__add_partitions(struct reader *reader, struct slice text, struct ast_statement *statement)
{
    struct partition_form form;
    if (!read_form(text, &form) ||
        statement->kind != (form.kind == FORM_LIST ? AST_CREATE_TABLE : AST_ALTER_TABLE)) {
        return STATUS_OK;
    }
    if (form.kind == FORM_REFUSED) {
        refuse(reader, &form, statement);
        return STATUS_OK;
    }
    if (form.kind == FORM_LIST) {
        struct ast_create_table *create = &statement->create_table;
        create->partition_count = form.count;
        create->partitions = arena_array(reader->arena, struct ast_partition, form.count);
        return read_partitions(reader, &form, create->partitions);
    }
    struct ast_alter_command *command = statement->alter_table.commands;
    if (form.kind == FORM_DROP) {
        command->kind = AST_ALTER_DROP_PARTITION;
        command->name = parse_name_of(form.partitions, reader->arena);
        return STATUS_OK;
    }
    command->kind = AST_ALTER_ADD_PARTITION;
    return read_partitions(reader, &form, &command->partition);
}
