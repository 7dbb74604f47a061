/* set_literals.c: see set_literals.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/set_literals.h"
#include "sql/session/prepared.h"
#include "sql/session/route/statement_route.h"

#define CONFIG_TEXT_COUNT 2U /* the name and the value */

/* The fields of a tree that hold values, in the order of the text. */
struct places {
    unsigned count;
    const char ***texts;
};

static void *
copy_of(struct arena *arena, const void *node, size_t size)
{
    return memcpy(arena_alloc(arena, size), node, size);
}

/* Gives the statement its own copies of the nodes that lead to the places. */
static struct places
own_places(struct ast_statement *ast, struct arena *arena)
{
    const unsigned count = ast->kind == AST_SET ? ast->set.value_count : CONFIG_TEXT_COUNT;
    const struct places places = {count, arena_array(arena, const char **, count)};
    if (ast->kind == AST_SET) {
        ast->set.values = copy_of(arena, ast->set.values, count * sizeof(*ast->set.values));
        for (unsigned i = 0; i < count; i++) {
            places.texts[i] = &ast->set.values[i].text;
        }
        return places;
    }
    struct ast_target *target = ast->select.targets.items =
        copy_of(arena, ast->select.targets.items, sizeof(*target));
    struct ast_expr *call = target->expr = copy_of(arena, target->expr, sizeof(*call));
    struct ast_expr **args = call->args.items =
        copy_of(arena, (const void *)call->args.items, call->args.count * sizeof(void *));
    for (unsigned i = 0; i < count; i++) {
        args[i] = copy_of(arena, args[i], sizeof(struct ast_expr));
        places.texts[i] = &args[i]->text;
    }
    return places;
}

/* The grammar reads a small integer, which loses its leading zeros. Other numbers are texts. */
static const char *
value_text(const char *text, const struct shape_literal *literal, struct arena *arena)
{
    if (literal->kind == LITERAL_STRING) {
        return (const char *)shape_string(text, literal, arena).data;
    }
    const char *start = text + literal->offset, *end = start + literal->size;
    while (literal->kind == LITERAL_INT4 && start + 1 < end && *start == '0') {
        start++;
    }
    return arena_strndup(arena, start, (size_t)(end - start));
}

/* A minus would be part of the value of a number, which -0 does not show. */
static bool
may_have_sign(const struct ast_statement *ast, const char *text,
              const struct shape_literal *literal)
{
    return literal->kind != LITERAL_STRING &&
           memchr(text + ast->text_offset, '-', literal->offset - ast->text_offset) != NULL;
}

enum set_literals
set_literals_find(const struct ast_statement *ast, const char *text, const struct shape *shape,
                  struct arena *arena)
{
    if (ast->kind == AST_SET ? ast->set.value_count == 0 : statement__config_set(ast) == NULL) {
        return statement_planned_query(ast) != NULL ? SET_LITERALS_NONE : SET_LITERALS_FIXED;
    }
    struct ast_statement copy = *ast;
    const struct places places = own_places(&copy, arena);
    const unsigned first = shape_count_before(shape, ast->text_offset);
    bool is_free =
        shape_count_before(shape, ast->text_offset + ast->text_size) == first + places.count;
    for (unsigned i = 0; is_free && i < places.count; i++) {
        const struct shape_literal *literal = shape_literal(shape, first + i);
        is_free = strcmp(*places.texts[i], value_text(text, literal, arena)) == 0 &&
                  !may_have_sign(ast, text, literal);
    }
    return is_free ? SET_LITERALS_FREE : SET_LITERALS_FIXED;
}

void
set_literals_replace(struct ast_statement *ast_io, const char *text, const struct shape *shape,
                     struct arena *arena)
{
    const struct places places = own_places(ast_io, arena);
    const unsigned first = shape_count_before(shape, ast_io->text_offset);
    for (unsigned i = 0; i < places.count; i++) {
        *places.texts[i] = value_text(text, shape_literal(shape, first + i), arena);
    }
}
