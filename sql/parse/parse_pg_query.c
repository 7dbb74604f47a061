/* parse_pg_query.c: text in, our tree out; with the files pg_query_*.c the sole user of
 * libpg_query.
 *
 *   text -> parse_limits -> pg_query_parse_protobuf -> pg_query_tree.c -> our tree (arena)
 *
 * libpg_query leaves its errors by longjmp; no longjmp passes our code, and its result is freed
 * on every path. The copy of its tree goes when the parse ends.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/side_call.h"
#include "sql/parse/own_forms.h"
#include "sql/parse/parse_limits.h"
#include "sql/parse/pg_query_adapter.h"

#include <stdlib.h>

/* ---- what all files of the adapter share ---- */

int
parse__position(struct reader *reader, int location)
{
    if (location < 0) {
        return 0;
    }
    if (reader->is_ascii) {
        return location + 1;
    }
    if (location < reader->counted_bytes) {
        reader->counted_bytes = 0;
        reader->counted_characters = 0;
    }
    int at = reader->counted_bytes, characters = reader->counted_characters;
    for (; at < location && reader->text[at] != '\0'; at++) {
        characters += ((uint8_t)reader->text[at] & 0xc0) != 0x80;
    }
    reader->counted_bytes = at;
    reader->counted_characters = characters;
    return characters + 1;
}

/* libpg_query takes 140 to 460 bytes and a microsecond or two for each, and nothing stops it.
 */
#define GRAMMAR_BYTES_A_TOKEN 64
#define GRAMMAR_BYTES_CLAIMED 256 /* a token; long lists of values take about 200 */
#define GRAMMAR_TEXT_COPIES 4     /* of a long literal, on its way to the tree */
#define GRAMMAR_BYTES_IN_PLACE ((size_t)512 << 10) /* claimed; beyond that it is a side call */
#define LEVEL_STEPS 32

static enum status
out_of_memory(struct diag *diag, const struct arena *arena)
{
    TRY(memory_report_refusal(diag));
    (void)diag_fail(diag, STATUS_LIMIT, SQLSTATE_OUT_OF_MEMORY, "out of memory");
    diag_detail(diag, "The text needs more than %zu MiB to be read.",
                arena->budget_bytes >> 20);
    return STATUS_LIMIT;
}

enum status
parse__check_key_count(const struct reader *reader, size_t count)
{
    return count <= TARGETS_MAX
               ? STATUS_OK
               : diag_fail(reader->diag, STATUS_LIMIT, SQLSTATE_TOO_MANY_COLUMNS,
                           "target lists can have at most %u entries", TARGETS_MAX);
}

enum status
parse__check(const struct reader *reader)
{
    TRY(thread_check_stack(reader->diag));
    if (UNLIKELY(waiter_work(LEVEL_STEPS))) {
        return waiter_report_work(reader->diag);
    }
    return UNLIKELY(arena_is_spent(reader->arena)) ? out_of_memory(reader->diag, reader->arena)
                                                   : STATUS_OK;
}

enum status
parse__unsupported(struct reader *reader, const char *what, int location)
{
    enum status status = diag_fail(reader->diag, STATUS_UNSUPPORTED,
                                   SQLSTATE_FEATURE_NOT_SUPPORTED, "%s is not supported", what);
    if (location >= 0) {
        diag_position(reader->diag, parse__position(reader, location));
    }
    return status;
}

const char *
parse__text(struct reader *reader, const char *text)
{
    return text == NULL || text[0] == '\0' ? NULL : arena_strdup(reader->arena, text);
}

const char *
parse__string(struct reader *reader, const PgQuery__Node *node)
{
    ASSERT(node->node_case == PG_QUERY__NODE__NODE_STRING);
    return arena_strdup(reader->arena, node->string->sval);
}

const char *
parse__name_or_number(struct reader *reader, const PgQuery__Node *node)
{
    return node->node_case == PG_QUERY__NODE__NODE_INTEGER
               ? arena_printf(reader->arena, "%d", node->integer->ival)
           : node->node_case == PG_QUERY__NODE__NODE_FLOAT
               ? arena_strdup(reader->arena, node->float_->fval)
               : parse__string(reader, node);
}

struct ast_name_list
parse__names(struct reader *reader, size_t count, PgQuery__Node **nodes)
{
    struct ast_name_list list = {
        .count = (unsigned)count,
        .items = count == 0 ? NULL : arena_array(reader->arena, struct ast_name, count),
    };
    for (size_t i = 0; i < count; i++) {
        list.items[i].name = parse__string(reader, nodes[i]);
    }
    return list;
}

/* ---- statements ---- */

static enum status
read_builtin_owner(struct reader *reader, const PgQuery__AlterOwnerStmt *node, const char *tag,
                   struct ast_statement *statement)
{
    struct ast_set_owner *set = &statement->set_owner;
    statement->tag = tag;
    set->kind = AST_OWNED_BUILTIN;
    set->builtin = arena_new(reader->arena, struct ast_comment);
    return parse__named_object(reader, node->object_type, node->object, set->builtin);
}

static enum status
read_set_owner(struct reader *reader, const PgQuery__AlterOwnerStmt *node,
               struct ast_statement *statement)
{
    struct ast_set_owner *set = &statement->set_owner;
    set->role = parse__role_name(reader, node->newowner);
    switch (node->object_type) {
    case PG_QUERY__OBJECT_TYPE__OBJECT_DATABASE:
        statement->tag = "ALTER DATABASE";
        set->kind = AST_OWNED_DATABASE;
        set->object.name.name = parse__string(reader, node->object);
        return STATUS_OK;
    case PG_QUERY__OBJECT_TYPE__OBJECT_LARGEOBJECT:
        statement->tag = "ALTER LARGE OBJECT";
        set->kind = AST_OWNED_LARGE_OBJECT;
        set->object.name.name = parse__name_or_number(reader, node->object);
        return STATUS_OK;
    case PG_QUERY__OBJECT_TYPE__OBJECT_SCHEMA:
        statement->tag = "ALTER SCHEMA";
        set->kind = AST_OWNED_SCHEMA;
        set->object.name.name = parse__string(reader, node->object);
        return STATUS_OK;
    case PG_QUERY__OBJECT_TYPE__OBJECT_TYPE:
    case PG_QUERY__OBJECT_TYPE__OBJECT_DOMAIN:
        statement->tag = node->object_type == PG_QUERY__OBJECT_TYPE__OBJECT_TYPE
                             ? "ALTER TYPE"
                             : "ALTER DOMAIN";
        set->kind = AST_OWNED_TYPE;
        parse__last_names(reader, node->object->list->n_items, node->object->list->items,
                          &set->object.name);
        return STATUS_OK;
    case PG_QUERY__OBJECT_TYPE__OBJECT_FUNCTION:
    case PG_QUERY__OBJECT_TYPE__OBJECT_AGGREGATE:
    case PG_QUERY__OBJECT_TYPE__OBJECT_PROCEDURE:
    case PG_QUERY__OBJECT_TYPE__OBJECT_ROUTINE:
    case PG_QUERY__OBJECT_TYPE__OBJECT_OPERATOR:
        statement->tag = parse__alter_routine_tag(node->object_type);
        set->kind = AST_OWNED_FUNCTION;
        return parse__signature(reader, node->object_type, node->object->object_with_args,
                                &set->object);
    case PG_QUERY__OBJECT_TYPE__OBJECT_LANGUAGE:
        return read_builtin_owner(reader, node, "ALTER LANGUAGE", statement);
    case PG_QUERY__OBJECT_TYPE__OBJECT_COLLATION:
        return read_builtin_owner(reader, node, "ALTER COLLATION", statement);
    case PG_QUERY__OBJECT_TYPE__OBJECT_OPCLASS:
        return read_builtin_owner(reader, node, "ALTER OPERATOR CLASS", statement);
    case PG_QUERY__OBJECT_TYPE__OBJECT_OPFAMILY:
        return read_builtin_owner(reader, node, "ALTER OPERATOR FAMILY", statement);
    default:
        return parse__refuse_object(reader, "ALTER", node->object_type, " .. OWNER TO");
    }
}

/* The objects whose readers also take ALTER .. OWNER TO. */
static enum status
read_with_own_owner_form(struct reader *reader, const PgQuery__Node *node,
                         struct ast_statement *statement)
{
    enum status status = parse__tablespace_statement(reader, node, statement);
    status =
        status == STATUS_NOT_FOUND ? parse__foreign_statement(reader, node, statement) : status;
    return status == STATUS_NOT_FOUND ? parse__event_trigger_statement(reader, node, statement)
                                      : status;
}

static enum status
read_supported(struct reader *reader, const PgQuery__Node *node,
               struct ast_statement *statement)
{
    enum status status = read_with_own_owner_form(reader, node, statement);
    if (status != STATUS_NOT_FOUND) {
        return status;
    }
    switch (node->node_case) {
    case PG_QUERY__NODE__NODE_SELECT_STMT:
        if (node->select_stmt->into_clause != NULL) {
            statement->kind = AST_CREATE_AS;
            statement->create_as.is_select_into = true;
            return parse__select_into(reader, node->select_stmt, &statement->create_as);
        }
        statement->kind = AST_SELECT;
        statement->returns_rows = true;
        return parse__select(reader, node->select_stmt, &statement->select);
    case PG_QUERY__NODE__NODE_REFRESH_MAT_VIEW_STMT:
        statement->kind = AST_REFRESH;
        statement->refresh.concurrently = node->refresh_mat_view_stmt->concurrent;
        statement->refresh.without_data = node->refresh_mat_view_stmt->skip_data;
        return parse__relation(reader, node->refresh_mat_view_stmt->relation,
                               &statement->refresh.view);
    case PG_QUERY__NODE__NODE_CREATE_FUNCTION_STMT:
        statement->kind = AST_CREATE_FUNCTION;
        statement->tag = node->create_function_stmt->is_procedure ? "CREATE PROCEDURE" : NULL;
        return parse__create_function(reader, node->create_function_stmt,
                                      &statement->create_function);
    case PG_QUERY__NODE__NODE_DO_STMT:
        statement->kind = AST_DO;
        return parse__do(reader, node->do_stmt, &statement->create_function);
    case PG_QUERY__NODE__NODE_CALL_STMT:
        statement->kind = AST_CALL;
        return parse__call(reader, node->call_stmt, &statement->call);
    case PG_QUERY__NODE__NODE_ALTER_OWNER_STMT:
        statement->kind = AST_SET_OWNER;
        return read_set_owner(reader, node->alter_owner_stmt, statement);
    case PG_QUERY__NODE__NODE_INSERT_STMT:
        statement->kind = AST_INSERT;
        statement->returns_rows = node->insert_stmt->n_returning_list > 0;
        return parse__insert(reader, node->insert_stmt, &statement->insert);
    case PG_QUERY__NODE__NODE_UPDATE_STMT:
        statement->kind = AST_UPDATE;
        statement->returns_rows = node->update_stmt->n_returning_list > 0;
        return parse__update(reader, node->update_stmt, &statement->update);
    case PG_QUERY__NODE__NODE_MERGE_STMT:
        statement->kind = AST_MERGE;
        return parse__merge(reader, node->merge_stmt, &statement->merge);
    case PG_QUERY__NODE__NODE_DELETE_STMT:
        statement->kind = AST_DELETE;
        statement->returns_rows = node->delete_stmt->n_returning_list > 0;
        return parse__delete(reader, node->delete_stmt, &statement->delete_from);
    default:
        break;
    }
    static enum status (*const readers[])(struct reader *, const PgQuery__Node *,
                                          struct ast_statement *) = {
        parse__session,           parse__database_statement,  parse__role_statement,
        parse__policy_statement,  parse__trigger_statement,   parse__rule_statement,
        parse__routine_statement, parse__extension_statement, parse__collation_statement,
        parse__definition};
    status = STATUS_NOT_FOUND;
    for (size_t i = 0; status == STATUS_NOT_FOUND && i < ARRAY_SIZE(readers); i++) {
        status = readers[i](reader, node, statement);
    }
    return status == STATUS_NOT_FOUND ? parse__refuse_statement(reader, node) : status;
}

enum status
parse__statement(struct reader *reader, const PgQuery__Node *node,
                 struct ast_statement *statement)
{
    struct diag diag;
    struct diag *outer = reader->diag;
    diag.status = STATUS_OK; /* cleared only when used: it is large */
    diag_clear(&diag);
    reader->diag = &diag;
    enum status status = read_supported(reader, node, statement);
    reader->diag = outer;
    if (status == STATUS_UNSUPPORTED) {
        struct diag *kept = arena_alloc(reader->arena, sizeof(*kept));
        *kept = diag;
        statement->kind = AST_UNSUPPORTED;
        statement->returns_rows = false;
        statement->unsupported = kept;
        statement->tag = "";
        return STATUS_OK;
    }
    if (statement->tag == NULL) {
        statement->tag = statement_kind(statement->kind)->tag;
    }
    if (status != STATUS_OK && outer != NULL) {
        *outer = diag;
    }
    return status;
}

/* ---- texts ---- */

struct grammar {
    struct memory_claim claim; /* for `result` */
    PgQuery__ParseResult *result;
};

static void
grammar_deinit(struct grammar *grammar)
{
    free(grammar->result);
    memory_unclaim(&grammar->claim);
    *grammar = (struct grammar){0};
}

/* cmake/pg_query_error.c puts the SQLSTATE into `lineno`, with six bits for each character, and
 * the hint into `filename`. */
static enum status
syntax_error(struct reader *reader, const PgQueryError *error)
{
    char sqlstate[6] = {0};
    for (int i = 0; i < 5; i++) {
        sqlstate[i] = (char)('0' + ((error->lineno >> (6 * i)) & 0x3f));
    }
    enum status status =
        diag_fail(reader->diag, STATUS_INVALID, sqlstate, "%s", error->message);
    diag_position(reader->diag, error->cursorpos); /* from 1, in characters */
    if (error->filename[0] != '\0') {
        diag_hint(reader->diag, "%s", error->filename);
    }
    return status;
}

struct grammar_call {
    struct memory_claim claim;
    PgQueryProtobufParseResult parsed;
    char text[]; /* of a side call */
};

static void
grammar_call_deinit(struct grammar_call *call)
{
    free(parse__take_tree(&call->parsed).result);
    pg_query_free_protobuf_parse_result(call->parsed);
    memory_unclaim(&call->claim);
}

static void
run_aside(void *arg)
{
    struct grammar_call *call = arg;
    call->parsed = pg_query_parse_protobuf(call->text);
}

static void
discard_aside(void *call)
{
    grammar_call_deinit(call);
    memory_free(call);
}

/* `bytes`: what the library is expected to take. */
static enum status
call_grammar(struct reader *reader, size_t bytes, struct grammar_call *call_out)
{
    *call_out = (struct grammar_call){0};
    if (!memory_claim(bytes, &call_out->claim)) {
        return out_of_memory(reader->diag, reader->arena);
    }
    if (bytes <= GRAMMAR_BYTES_IN_PLACE) {
        call_out->parsed = pg_query_parse_protobuf(reader->text);
        return STATUS_OK;
    }
    size_t size = strlen(reader->text) + 1;
    struct grammar_call *call = memory_alloc(sizeof(*call) + size);
    if (call == NULL) {
        memory_unclaim(&call_out->claim);
        return out_of_memory(reader->diag, reader->arena);
    }
    *call = *call_out;
    memcpy(call->text, reader->text, size);
    TRY(side_call((struct side_work){.run = run_aside, .discard = discard_aside, .arg = call},
                  reader->diag));
    *call_out = *call;
    memory_free(call);
    return STATUS_OK;
}

static enum status
grammar_read(struct reader *reader, struct grammar *grammar)
{
    struct slice text = slice_from_text(reader->text);
    size_t token_count = 0, budget = reader->arena->budget_bytes;
    TRY(parse_limits_check(text, &token_count, reader->diag));
    if (budget != 0 && token_count > budget / GRAMMAR_BYTES_A_TOKEN) {
        return out_of_memory(reader->diag, reader->arena);
    }
    struct grammar_call call;
    TRY(call_grammar(
        reader, text.size * GRAMMAR_TEXT_COPIES + token_count * GRAMMAR_BYTES_CLAIMED, &call));
    const struct grammar_tree tree = parse__take_tree(&call.parsed);
    grammar->result = tree.result;
    enum status status = call.parsed.error != NULL ? syntax_error(reader, call.parsed.error)
                                                   : waiter_report_work(reader->diag);
    if (status == STATUS_OK && (tree.result == NULL || (budget != 0 && tree.bytes > budget) ||
                                !memory_claim(tree.bytes, &grammar->claim))) {
        status = out_of_memory(reader->diag, reader->arena);
    }
    grammar_call_deinit(&call);
    return status;
}

static bool
text_is_ascii(const char *text)
{
    uint8_t all = 0;
    for (; *text != '\0'; text++) {
        all |= (uint8_t)*text;
    }
    return all < 0x80;
}

static struct reader
reader_of(const char *text, struct arena *arena, struct diag *diag)
{
    return (struct reader){
        .text = text, .is_ascii = text_is_ascii(text), .arena = arena, .diag = diag};
}

/* Unlike PostgreSQL, libpg_query ends a string at a comment. A text that it has refused is read
 * again without such comments. All bytes keep their places. */
static enum status
grammar_read_whole_strings(struct reader *reader, struct grammar *grammar)
{
    enum status status = grammar_read(reader, grammar);
    if (status != STATUS_INVALID || strstr(reader->text, "--") == NULL) {
        return status;
    }
    char *copy = arena_strdup(reader->arena, reader->text);
    if (!parse_blank_comments_in_strings(slice_from_text(reader->text), copy)) {
        return status;
    }
    struct diag diag = {0};
    struct reader blanked = reader_of(copy, reader->arena, &diag);
    grammar_deinit(grammar);
    status = grammar_read(&blanked, grammar);
    int location = -1; /* a blanked character may have had several bytes */
    for (int left = diag.position; left > 0 && (location < 0 || copy[location] != '\0');) {
        left -= ((uint8_t)copy[++location] & 0xc0) != 0x80;
    }
    diag.position = parse__position(reader, location);
    if (reader->diag != NULL) {
        *reader->diag = diag;
    }
    return status;
}

/* Where the statement's text lies, without white space before it. */
static void
place_statement(const char *text, const PgQuery__RawStmt *raw, struct ast_statement *statement)
{
    size_t offset = (size_t)MAX(raw->stmt_location, 0);
    size_t end = raw->stmt_len > 0 ? offset + (size_t)raw->stmt_len : strlen(text);
    while (offset < end && strchr(" \t\r\n\f\v", text[offset]) != NULL) {
        offset++;
    }
    statement->text_offset = (unsigned)offset;
    statement->text_size = (unsigned)(end - offset);
}

static void
note_lost_only(const char *text, struct ast_statement *statement)
{
    bool *flag = statement->kind == AST_CREATE_VIEW
                     ? &statement->create_view.query->may_lack_only
                 : statement->kind == AST_CREATE_AS ? &statement->create_as.query->may_lack_only
                 : statement->kind == AST_CREATE_POLICY ? &statement->policy.may_lack_only
                                                        : NULL;
    if (flag != NULL) {
        *flag = memmem(text + statement->text_offset, statement->text_size, LOST_ONLY_MARK,
                       strlen(LOST_ONLY_MARK)) != NULL;
    }
}

enum status
parse_script(const char *text, struct arena *arena, struct parsed_script *script_out,
             struct diag *diag)
{
    *script_out = (struct parsed_script){0};
    struct reader reader = reader_of(text, arena, diag);
    struct grammar grammar = {0};
    enum status status = grammar_read_whole_strings(&reader, &grammar);
    const char *plain = status == STATUS_INVALID ? parse__without_own_forms(text, arena) : NULL;
    struct snapshot_forms *snapshot_forms =
        status == STATUS_INVALID ? parse__without_snapshot_forms(text, arena, &plain) : NULL;
    if (status == STATUS_INVALID) {
        const char *moved = parse__without_move_tablespace(plain != NULL ? plain : text, arena);
        plain = moved != NULL ? moved : plain;
    }
    if (plain != NULL) {
        if (diag != NULL) {
            diag_clear(diag);
        }
        grammar_deinit(&grammar);
        reader = reader_of(plain, arena, diag);
        reader.written = text;
        reader.snapshot_forms = snapshot_forms;
        status = grammar_read_whole_strings(&reader, &grammar);
    }
    if (status != STATUS_OK) {
        goto done;
    }
    const PgQuery__ParseResult *result = grammar.result;
    script_out->count = (unsigned)result->n_stmts;
    script_out->statements = arena_array(arena, struct ast_statement *, result->n_stmts);
    for (size_t i = 0; i < result->n_stmts && status == STATUS_OK; i++) {
        struct ast_statement *statement = arena_new(arena, struct ast_statement);
        script_out->statements[i] = statement;
        place_statement(text, result->stmts[i], statement);
        status = parse__check(&reader);
        if (status == STATUS_OK &&
            !parse__template_update(&reader, result->stmts[i]->stmt, statement)) {
            status = parse__statement(&reader, result->stmts[i]->stmt, statement);
        }
        if (status == STATUS_OK) {
            note_lost_only(text, statement);
        }
        if (status == STATUS_OK && plain != NULL) {
            parse__add_own_form(text, arena, statement);
            parse__add_member_options(
                slice_make(text + statement->text_offset, statement->text_size), statement);
            status = parse__add_snapshot_form(&reader, statement);
        }
        if (status == STATUS_OK && plain != NULL) {
            status = parse__add_partitions(
                &reader, slice_make(text + statement->text_offset, statement->text_size),
                statement);
        }
    }
done:
    grammar_deinit(&grammar);
    return status;
}

enum status
parse_expressions(const char *text, struct arena *arena, struct ast_expr ***exprs_out,
                  unsigned *count_out, struct diag *diag)
{
    *exprs_out = NULL;
    *count_out = 0;
    struct parsed_script script;
    const char *statement = arena_printf(arena, "SELECT %s", text);
    TRY(parse_script(statement, arena, &script, diag));
    const struct ast_select *select = script.count == 1 ? &script.statements[0]->select : NULL;
    if (script.count == 1 && script.statements[0]->kind == AST_UNSUPPORTED) {
        if (diag != NULL) {
            *diag = *script.statements[0]->unsupported;
        }
        return STATUS_UNSUPPORTED;
    }
    if (select == NULL || script.statements[0]->kind != AST_SELECT ||
        select->targets.count == 0 || select->from.count > 0 || select->where != NULL ||
        select->order_by.count > 0 || select->limit != NULL) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR, "not an expression: %s",
                         text);
    }
    *count_out = select->targets.count;
    *exprs_out = arena_array(arena, struct ast_expr *, select->targets.count);
    for (unsigned i = 0; i < select->targets.count; i++) {
        (*exprs_out)[i] = select->targets.items[i].expr;
    }
    return STATUS_OK;
}

enum status
parse_expression(const char *text, struct arena *arena, struct ast_expr **expr_out,
                 struct diag *diag)
{
    struct ast_expr **exprs;
    unsigned count;
    *expr_out = NULL;
    TRY(parse_expressions(text, arena, &exprs, &count, diag));
    if (count != 1) {
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_SYNTAX_ERROR,
                         "not a single expression: %s", text);
    }
    *expr_out = exprs[0];
    return STATUS_OK;
}
