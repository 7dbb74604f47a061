/* shapes.c: see shapes.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/session/shapes.h"
#include "base/hash.h"
#include "base/memory.h"
#include "sql/session/lifted.h"
#include "sql/session/plan_shelf.h"
#include "sql/session/session_control.h"
#include "sql/session/session_internal.h"
#include "sql/session/session_state.h"

#define MODELS_MAX 128U
#define MODELS_BYTES_MAX ((size_t)8 << 20) /* of their trees, plans and idle executions */
#define SHAPED_TEXT_BYTES_MAX ((size_t)16 << 10)
#define SEEN_COUNT 256U
#define RECENT_COUNT 16U
#define MISSES_MAX 1024U
#define VAIN_PAUSE 64U /* texts of a shape that get no model after one that served none */

/* Texts that would share a model. */
struct seen {
    uint32_t hash;
    uint32_t pause;
};

struct model {
    uint64_t hash; /* of `key` */
    uint64_t used_at;
    struct seen *seen;             /* NULL once it has served another text */
    struct slice key;              /* in the arena of `prepared` */
    struct sql_prepared *prepared; /* a reference */
    bool is_open;
    const bool *varied; /* for its first plans; in that arena, or NULL */
    size_t plan_bytes;  /* when the sizes of all models were last added up */
};

/* Several models have one key if their fixed literals differ. A literal that steers the plan is
 * a parameter only in the models that are made after it has varied. So is one in LIMIT or
 * OFFSET, but only in an open model. That serves the values that come for the first time. Those
 * that come again get a model of their own, whose plan knows them. */
struct shapes {
    struct shape last; /* of the text that was last looked for */
    struct seen *last_seen;
    bool wants_open;   /* the model that is due for that text */
    struct buf varied; /* for that model: lift_request.varied */
    uint64_t clock;
    unsigned count;
    struct model models[MODELS_MAX];
    struct seen seen[SEEN_COUNT];
    uint64_t recent[RECENT_COUNT]; /* hashes of the last texts that were planned for a run */
    unsigned recent_no;
};

static void
forget(struct shapes *shapes, unsigned no)
{
    if (shapes->models[no].seen != NULL) {
        shapes->models[no].seen->pause = VAIN_PAUSE;
    }
    prepared_unref(shapes->models[no].prepared);
    shapes->models[no] = shapes->models[--shapes->count];
}

void
shapes_drop(struct sql_session *session)
{
    struct shapes *shapes = session->cache.shapes;
    if (shapes == NULL) {
        return;
    }
    while (shapes->count > 0) {
        forget(shapes, 0);
    }
    shape_deinit(&shapes->last);
    buf_deinit(&shapes->varied);
    memory_free(shapes);
    session->cache.shapes = NULL;
}

void
shapes_shelve(struct sql_session *session)
{
    struct shapes *shapes = session->cache.shapes;
    while (shapes != NULL && shapes->count > 0) {
        const struct model *model = &shapes->models[--shapes->count];
        const struct plan_unit *unit = model->prepared->statements[0].unit;
        if (unit != NULL && unit->lifted != NULL && !model->is_open) {
            plan_shelf_put(session, (struct shelved){model->hash, model->key, model->prepared});
        } else {
            prepared_unref(model->prepared);
        }
    }
    shapes_drop(session);
}

static void
forget_oldest(struct shapes *shapes)
{
    unsigned oldest = 0;
    for (unsigned i = 1; i < shapes->count; i++) {
        oldest = shapes->models[i].used_at < shapes->models[oldest].used_at ? i : oldest;
    }
    forget(shapes, oldest);
}

/* Returns NULL if `prepared` is not among them. */
static struct model *
model_of(struct shapes *shapes, const struct sql_prepared *prepared)
{
    for (unsigned i = 0; shapes != NULL && prepared != NULL && i < shapes->count; i++) {
        if (shapes->models[i].prepared == prepared) {
            return &shapes->models[i];
        }
    }
    return NULL;
}

static void
forget_model(struct shapes *shapes, const struct sql_prepared *prepared)
{
    const struct model *model = model_of(shapes, prepared);
    if (model != NULL) {
        forget(shapes, (unsigned)(model - shapes->models));
    }
}

static size_t
bytes_of_models(const struct shapes *shapes)
{
    size_t bytes = 0;
    for (unsigned i = 0; i < shapes->count; i++) {
        const struct sql_prepared *model = shapes->models[i].prepared;
        bytes += prepared__bytes(model);
        for (unsigned k = 0; k < model->count; k++) {
            const struct plan_unit *unit = model->statements[k].unit;
            bytes += unit == NULL || unit->idle == NULL ? 0 : execution_bytes(unit->idle);
        }
    }
    return bytes;
}

/* ---- the statements of a model in another text of its shape ---- */

/* Gives their places one after another. */
struct statement_walk {
    const struct sql_prepared *model;
    const struct shape *shape; /* of the other text */
    unsigned literal_no;       /* the first that is not passed yet */
    unsigned shift;            /* by how much the passed ones are longer; it may wrap around */
};

static unsigned
walk_to(struct statement_walk *walk, unsigned model_offset)
{
    const struct shape_literal *own = walk->model->literals;
    for (; walk->literal_no < shape_literal_count(walk->shape) &&
           own[walk->literal_no].offset < model_offset;
         walk->literal_no++) {
        walk->shift +=
            shape_literal(walk->shape, walk->literal_no)->size - own[walk->literal_no].size;
    }
    return model_offset + walk->shift;
}

static struct slice
next_statement(struct statement_walk *walk, const char *text, const struct ast_statement *ast)
{
    const unsigned offset = walk_to(walk, ast->text_offset);
    return slice_make(text + offset, walk_to(walk, ast->text_offset + ast->text_size) - offset);
}

/* lifted_misfit() of all statements, and of those literals that their trees have. */
static enum literal_use
misfit_of(const struct sql_session *session, const struct sql_prepared *model, const char *text)
{
    const struct shape *shape = &session->cache.shapes->last;
    struct statement_walk walk = {.model = model, .shape = shape};
    enum literal_use worst = LITERAL_UNUSED;
    for (unsigned i = 0; i < model->count; i++) {
        const struct compiled *one = &model->statements[i];
        if (one->set_literals == SET_LITERALS_FIXED &&
            !slice_equal(next_statement(&walk, text, one->ast),
                         prepared__statement_text(model, one))) {
            return LITERAL_FIXED;
        }
        if (one->unit != NULL) {
            const enum literal_use use =
                lifted_misfit(&session->cx, one->unit->lifted, text, shape);
            worst = MAX(worst, use);
        }
    }
    return worst;
}

/* lifted_hash_fixed() of all statements. */
static uint64_t
hash_fixed(const struct sql_prepared *model, const char *text, const struct shape *shape)
{
    struct statement_walk walk = {.model = model, .shape = shape};
    uint64_t hash = 0;
    for (unsigned i = 0; i < model->count; i++) {
        const struct compiled *one = &model->statements[i];
        if (one->set_literals == SET_LITERALS_FIXED) {
            hash = hash64(next_statement(&walk, text, one->ast), hash);
        } else if (one->unit != NULL) {
            hash = hash_word(hash ^ lifted_hash_fixed(one->unit->lifted, text, shape));
        }
    }
    return hash;
}

/* ---- copies ---- */

/* Returns false if the text has to be bound itself: for the error of a literal, or because a
 * value depends on more than the plan knows. */
static bool
read_values(struct sql_context *cx, const struct plan_unit *unit, const char *text,
            struct compiled *copy)
{
    cx->now_was_read = cx->style_was_read = false;
    copy->lifted_values = lifted_read(cx, unit->lifted, text, &cx->session->cache.shapes->last);
    return copy->lifted_values != NULL && !cx->now_was_read &&
           (!cx->style_was_read || unit->style_was_read);
}

/* Returns NULL as read_values() returns false. */
static struct compiled *
copy_statements(struct sql_session *session, const struct sql_prepared *model, const char *text,
                struct arena *arena)
{
    struct compiled *copies = arena_array(arena, struct compiled, model->count);
    struct statement_walk walk = {.model = model, .shape = &session->cache.shapes->last};
    struct sql_context cx = session->cx;
    cx.arena = arena;
    for (unsigned i = 0; i < model->count; i++) {
        const struct plan_unit *unit = model->statements[i].unit;
        if (unit != NULL && !read_values(&cx, unit, text, &copies[i])) {
            return NULL;
        }
    }
    for (unsigned i = 0; i < model->count; i++) {
        const struct compiled *original = &model->statements[i];
        const struct slice statement = next_statement(&walk, text, original->ast);
        struct ast_statement *ast = arena_alloc(arena, sizeof(*ast));
        *ast = *original->ast;
        ast->text_offset = (unsigned)((const char *)statement.data - text);
        ast->text_size = (unsigned)statement.size;
        if (original->set_literals == SET_LITERALS_FREE) {
            set_literals_replace(ast, text, walk.shape, arena);
        }
        copies[i].ast = ast;
        copies[i].params = original->params; /* there are none */
        copies[i].fingerprint = ast->kind != AST_SET ? original->fingerprint : 0;
        copies[i].unit = original->unit != NULL ? plan_unit_ref(original->unit) : NULL;
    }
    return copies;
}

static const struct shape_literal *
copy_literals(const struct shape *shape, struct arena *arena)
{
    return memcpy(arena_alloc(arena, shape->literals.size), shape->literals.data,
                  shape->literals.size);
}

static struct sql_prepared *
copy_of(struct sql_session *session, struct sql_prepared *model, struct slice text)
{
    struct arena arena;
    arena_init(&arena);
    arena.budget_bytes = session->settings.statement_memory_bytes;
    const char *chars = arena_strndup(&arena, text.data, text.size);
    struct compiled *statements = copy_statements(session, model, chars, &arena);
    if (statements == NULL) {
        arena_deinit(&arena);
        return NULL;
    }
    struct sql_prepared *copy = arena_new(&arena, struct sql_prepared);
    copy->reference_count = 1;
    copy->text = chars;
    copy->text_no = ++session->cache.last_text_no;
    copy->given = model->given;
    copy->count = model->count;
    copy->statements = statements;
    copy->needs_primary = model->needs_primary;
    copy->commits_midway = model->commits_midway;
    copy->calls = model->calls;
    copy->model = prepared_ref(model);
    for (unsigned i = 0; copy->literals == NULL && i < copy->count; i++) {
        if (statements[i].unit != NULL && statements[i].unit->lifted->has_names) {
            copy->literals = copy_literals(&session->cache.shapes->last, &arena);
        }
    }
    copy->arena = arena;
    return copy;
}

bool
shapes_find_names(struct sql_session *session, struct sql_prepared *prepared,
                  struct compiled *compiled)
{
    const struct lifted *lifted = compiled->unit->lifted;
    if (prepared->model == NULL || lifted == NULL || !lifted->has_names) {
        return true;
    }
    struct sql_context cx = session->cx;
    struct diag ignored;
    diag_clear(&ignored);
    cx.arena = &prepared->arena;
    cx.diag = &ignored;
    return lifted_find_names(&cx, lifted, prepared->text, prepared->literals,
                             &compiled->lifted_values);
}

enum status
shapes_detach(struct sql_session *session, struct sql_prepared *prepared, struct diag *diag)
{
    if (prepared->model == NULL || prepared->is_detached) {
        return STATUS_OK;
    }
    forget_model(session->cache.shapes, prepared->model);
    struct parsed_script script;
    TRY(parse_script(prepared->text, &prepared->arena, &script, diag));
    ASSERT(script.count == prepared->count);
    for (unsigned i = 0; i < script.count; i++) {
        prepared->statements[i].ast = script.statements[i];
    }
    prepared->is_detached = true;
    return STATUS_OK;
}

/* ---- finding ---- */

/* A text that comes again and again is better kept with a plan for its own values. */
static bool
is_recent(struct shapes *shapes, struct slice text)
{
    const uint64_t hash = hash64(text, 0);
    for (unsigned i = 0; i < RECENT_COUNT; i++) {
        if (shapes->recent[i] == hash) {
            return true;
        }
    }
    shapes->recent[shapes->recent_no++ % RECENT_COUNT] = hash;
    return false;
}

/* Returns whether a model is due. Making one may cost a second plan. */
static bool
note_seen(struct sql_session *session, uint64_t hash)
{
    struct shapes *shapes = session->cache.shapes;
    struct seen *seen = shapes->last_seen = &shapes->seen[hash % SEEN_COUNT];
    if (seen->hash != (uint32_t)(hash >> 32)) {
        *seen = (struct seen){.hash = (uint32_t)(hash >> 32)};
        return plan_shelf_note_shape(session, hash);
    }
    seen->pause -= seen->pause > 0;
    return seen->pause == 0;
}

static bool
has_shared_plan(const struct ast_statement *ast)
{
    return statement_is_query(ast) || ast->kind == AST_CALL;
}

/* Whether a plan has outlived a DDL shows when a copy is compiled. */
static bool
is_usable(const struct sql_session *session, const struct sql_prepared *model)
{
    const bool is_current = prepared__is_current(session, model);
    for (unsigned i = 0; i < model->count; i++) {
        const struct plan_unit *unit = model->statements[i].unit;
        if (has_shared_plan(model->statements[i].ast) &&
            !(unit != NULL && unit->lifted != NULL &&
              (is_current || (prepared__suits_settings(session, unit) &&
                              plan_unit_may_outlive(unit, session))))) {
            return false;
        }
    }
    return true;
}

/* What is known of a text that no model with fixed LIMIT and OFFSET fits. */
struct near_models {
    uint64_t fixed; /* tells it from others of its shape that would need another model */
    bool may_open;  /* an open model could serve it and the text of some model */
    struct sql_prepared *open; /* the open model that fits it; or NULL */
};

static struct model *
find_model(struct sql_session *session, const char *text, uint64_t hash,
           struct near_models *near_out)
{
    struct shapes *shapes = session->cache.shapes;
    const struct sql_prepared *other = NULL;
    for (unsigned i = shapes->count; i-- > 0;) {
        struct model *model = &shapes->models[i];
        if (model->hash != hash || !slice_equal(model->key, buf_slice(&shapes->last.key))) {
            continue;
        }
        if (!is_usable(session, model->prepared)) {
            forget(shapes, i);
            continue;
        }
        other = model->prepared;
        const enum literal_use misfit = misfit_of(session, other, text);
        if (misfit != LITERAL_UNUSED) {
            near_out->may_open |= misfit == LITERAL_COUNTS;
        } else if (model->is_open) {
            near_out->open = model->prepared;
        } else {
            return model;
        }
    }
    near_out->fixed = other == NULL ? 0 : hash_fixed(other, text, &shapes->last);
    return NULL;
}

/* Tells the model that is due which literals differ among the texts of the last shape. */
static void
note_varied(struct shapes *shapes, const char *text)
{
    buf_clear(&shapes->varied);
    for (unsigned i = 0; i < shape_literal_count(&shapes->last); i++) {
        buf_u8(&shapes->varied, false);
    }
    for (unsigned i = 0; i < shapes->count; i++) {
        const struct model *model = &shapes->models[i];
        const bool has_shape = slice_equal(model->key, buf_slice(&shapes->last.key));
        for (unsigned k = 0; has_shape && k < model->prepared->count; k++) {
            const struct plan_unit *unit = model->prepared->statements[k].unit;
            if (unit != NULL) {
                lifted_note_varied(unit->lifted, text, &shapes->last,
                                   (bool *)shapes->varied.data);
            }
        }
    }
}

/* shelved_fits_fn */
static bool
has_last_shape(struct sql_session *session, const struct shelved *model, const void *text)
{
    const struct shape *last = &session->cache.shapes->last;
    return model->prepared->is_model && slice_equal(model->key, buf_slice(&last->key)) &&
           misfit_of(session, model->prepared, text) == LITERAL_UNUSED;
}

static struct model *
take_from_shelf(struct sql_session *session, const char *text, uint64_t hash)
{
    struct shapes *shapes = session->cache.shapes;
    const struct shelved found = plan_shelf_take(session, hash, has_last_shape, text);
    if (found.prepared == NULL || !is_usable(session, found.prepared)) {
        prepared_unref(found.prepared);
        return NULL;
    }
    while (shapes->count == MODELS_MAX ||
           bytes_of_models(shapes) + prepared__bytes(found.prepared) > MODELS_BYTES_MAX) {
        forget_oldest(shapes);
    }
    shapes->models[shapes->count] =
        (struct model){.hash = hash, .key = found.key, .prepared = found.prepared};
    return &shapes->models[shapes->count++];
}

static unsigned
most_misses(const struct sql_prepared *model)
{
    unsigned count = 0;
    for (unsigned i = 0; i < model->count; i++) {
        const struct plan_unit *unit = model->statements[i].unit;
        count = MAX(count, unit != NULL ? unit->miss_count : 0);
    }
    return count;
}

struct sql_prepared *
shapes_find(struct sql_session *session, struct slice text, bool may_keep_text,
            bool *wants_model_out)
{
    *wants_model_out = false;
    if (text.size > SHAPED_TEXT_BYTES_MAX || session->settings.plans_custom) {
        return NULL;
    }
    if (session->cache.shapes == NULL) {
        session->cache.shapes = memory_zalloc_anyway(sizeof(struct shapes));
    }
    struct shapes *shapes = session->cache.shapes;
    if (!shape_read(text, &shapes->last)) {
        return NULL;
    }
    uint64_t hash = hash64(buf_slice(&shapes->last.key), 0);
    struct near_models near = {0};
    struct model *model = find_model(session, (const char *)text.data, hash, &near);
    model = model != NULL ? model : take_from_shelf(session, (const char *)text.data, hash);
    if (model == NULL) {
        *wants_model_out = note_seen(session, hash ^ near.fixed);
        shapes->wants_open = !*wants_model_out && near.open == NULL && near.may_open &&
                             note_seen(session, ~hash);
        *wants_model_out |= shapes->wants_open;
        model = *wants_model_out ? NULL : model_of(shapes, near.open);
    }
    if (*wants_model_out) {
        note_varied(shapes, (const char *)text.data);
    }
    if (model == NULL) {
        return NULL;
    }
    model->used_at = ++shapes->clock;
    model->seen = NULL;
    struct sql_prepared *prepared = model->prepared;
    const unsigned miss_count = most_misses(prepared);
    if (model->plan_bytes != prepared__bytes(prepared)) { /* it has got a variant */
        model->plan_bytes = prepared__bytes(prepared);
        while (shapes->count > 1 && bytes_of_models(shapes) > MODELS_BYTES_MAX) {
            forget_oldest(shapes);
        }
    }
    if (miss_count >= MISSES_MAX) { /* its variants are for values that come no more */
        forget_model(shapes, prepared);
        return NULL;
    }
    return miss_count > 1 && may_keep_text && is_recent(shapes, text)
               ? NULL
               : copy_of(session, prepared, text);
}

/* ---- models ---- */

/* The other statements change no definition, and their errors have no positions. */
static bool
may_be_model(const struct sql_prepared *prepared)
{
    bool gains = false;
    for (unsigned i = 0; i < prepared->count; i++) {
        const struct compiled *one = &prepared->statements[i];
        if (!has_shared_plan(one->ast) && one->ast->kind != AST_TRANSACTION &&
            one->ast->kind != AST_SET) {
            return false;
        }
        gains |= has_shared_plan(one->ast) || one->set_literals == SET_LITERALS_FREE;
    }
    return gains && prepared->long_names == NULL;
}

bool
shapes_keep(struct sql_session *session, struct sql_prepared *prepared)
{
    struct shapes *shapes = session->cache.shapes;
    for (unsigned i = 0; i < prepared->count; i++) {
        struct compiled *one = &prepared->statements[i];
        one->set_literals =
            set_literals_find(one->ast, prepared->text, &shapes->last, &prepared->arena);
    }
    if (!may_be_model(prepared)) {
        return false;
    }
    if (!memory_is_plentiful()) {
        shapes_drop(session);
        return false;
    }
    if (shapes->count == MODELS_MAX) {
        forget_oldest(shapes);
    }
    const struct slice key = arena_copy(&prepared->arena, buf_slice(&shapes->last.key));
    const struct slice varied = arena_copy(&prepared->arena, buf_slice(&shapes->varied));
    shapes->models[shapes->count++] = (struct model){.hash = hash64(key, 0),
                                                     .used_at = ++shapes->clock,
                                                     .seen = shapes->last_seen,
                                                     .key = key,
                                                     .prepared = prepared_ref(prepared),
                                                     .is_open = shapes->wants_open,
                                                     .varied = (const bool *)varied.data};
    prepared->is_model = true;
    prepared->literals = copy_literals(&shapes->last, &prepared->arena);
    return true;
}

enum status
shapes_plan_model(struct sql_context *cx, struct sql_prepared *model,
                  const struct ast_statement *ast, struct literal_matches *matches,
                  struct plan_unit *unit)
{
    struct shapes *shapes = cx->session->cache.shapes;
    const struct model *own = model_of(shapes, model);
    const struct lift_request request = {.text = model->text,
                                         .offset = ast->text_offset,
                                         .size = ast->text_size,
                                         .query = unit->query,
                                         .matches = matches,
                                         .varied = own != NULL ? own->varied : NULL,
                                         .opens_counts = own != NULL && own->is_open};
    /* Rules have copied the literals into other statements. */
    unit->lifted = unit->query->fired != NULL ? NULL : lifted_make(cx, &request);
    enum status status = unit->lifted != NULL && unit->lifted->count > 0
                             ? plan_query_without_partitions(cx, unit->query, &unit->plan)
                             : plan_query(cx, unit->query, &unit->plan);
    if (status != STATUS_OK && status != STATUS_CANCELLED &&
        unit->lifted != NULL) { /* it may need the values */
        lifted_undo(unit->lifted);
        unit->lifted = NULL;
        diag_clear(cx->diag);
        status = plan_query(cx, unit->query, &unit->plan);
    }
    if (prepared__bytes(model) + unit->arena.used_bytes > MODELS_BYTES_MAX / 4) {
        forget_model(shapes, model);
        return status;
    }
    while (shapes != NULL && shapes->count > 0 &&
           bytes_of_models(shapes) + unit->arena.used_bytes > MODELS_BYTES_MAX) {
        forget_oldest(shapes);
    }
    return status;
}
