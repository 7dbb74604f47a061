/* resolve.c: which operator, function or aggregate a name and argument types mean.
 *
 * PostgreSQL's rules (its manual, "Operator Type Resolution", "Function Type Resolution",
 * "UNION, CASE, and Related Constructs"): exact types first; then candidates that the arguments
 * coerce to implicitly, narrowed by most exact matches, by preferred types, by the category
 * that unknown literals suggest, and last by taking unknowns to be of the one type that is
 * known.
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "sql/func/builtin_proc.h"
#include "sql/func/func_internal.h"
#include "sql/func/polymorphic.h"
#include "sql/func/system/administration.h"
#include "sql/func/user_function.h"
#include "sql/types/postgres_names.h"
#include "sql/types/span.h"
#include "storage/store.h"

#include <stdio.h>
#include <stdlib.h>

struct candidate {
    enum func_kind kind;
    const struct type *result;
    const struct type *const *args; /* as declared */
    unsigned arg_count;             /* declared; a variadic one's last type repeats */
    const struct func *func;
    const struct aggregate *aggregate;
    const struct set_func *set_func;
    const struct window_func *window;
    const struct type *const *with_domains; /* NULL unless a parameter is a domain */
};

struct candidates {
    unsigned count, capacity;
    struct candidate *list; /* free() it */
    const struct user_function *casts;
    bool sees_domains; /* otherwise a parameter's domain counts as its base type */
};

static const struct type *
declared(const struct candidate *candidate, unsigned a)
{
    return candidate->args[MIN(a, candidate->arg_count - 1)];
}

/* A parameter of a domain is neither an exact nor a preferred type for another argument. */
static bool
wants_domain(const struct candidate *candidate, unsigned a)
{
    const struct type *const *types = candidate->with_domains;
    return types != NULL && type_without_domain(types[a]) != types[a];
}

/* ---- polymorphic types ---- */

static bool
is_polymorphic(const struct type *type)
{
    return type == TYPE_ANY || type_is_polymorphic(type);
}

bool
func__can_coerce(const struct type *from, const struct type *to)
{
    if (from == to || from == TYPE_UNKNOWN || to == TYPE_ANY) {
        return true;
    }
    return type_is_polymorphic(to) ? polymorphic_takes(to, from)
                                   : cast_find(from, to, CAST_IMPLICIT).method != CAST_NONE;
}

static bool
coerces(const struct user_function *casts, const struct type *from, const struct type *to)
{
    const struct user_function *own = user_cast_among(casts, type_without_domain(from), to);
    return own != NULL ? own->cast_context == CAST_IMPLICIT : func__can_coerce(from, to);
}

static bool
unify(const struct candidate *candidate, const struct type *const *args, unsigned arg_count,
      struct unified *out)
{
    return polymorphic_unify(candidate->args, candidate->arg_count, args, arg_count, out);
}

static bool
is_preferred(const struct type *type)
{
    return type->preferred;
}

static bool
wants_preferred(const struct candidate *candidate, unsigned a)
{
    return is_preferred(declared(candidate, a)) && !wants_domain(candidate, a);
}

static char
category_of(const struct type *type)
{
    return is_polymorphic(type) ? 'P' : type->category;
}

static void
add_candidate(struct candidates *all, const struct candidate *candidate)
{
    if (all->count == all->capacity) {
        all->capacity = MAX(32U, 2 * all->capacity);
        all->list = realloc(all->list, all->capacity * sizeof(*all->list));
        ASSERT(all->list != NULL);
    }
    all->list[all->count++] = *candidate;
}

static bool
is_coercible(const struct user_function *casts, const struct candidate *candidate,
             const struct type *const *args, unsigned arg_count)
{
    struct unified ignored;
    for (unsigned a = 0; a < arg_count; a++) {
        if (!coerces(casts, args[a], declared(candidate, a))) {
            return false;
        }
    }
    return unify(candidate, args, arg_count, &ignored);
}

/* Keeps those whose arguments the given types coerce to. */
static void
keep_coercible(struct candidates *all, const struct type *const *args, unsigned arg_count)
{
    unsigned kept = 0;
    for (unsigned i = 0; i < all->count; i++) {
        if (is_coercible(all->casts, &all->list[i], args, arg_count)) {
            all->list[kept++] = all->list[i];
        }
    }
    all->count = kept;
}

typedef unsigned (*score_fn)(const struct candidate *candidate, const struct type *const *args,
                             unsigned arg_count);

static void
keep_best(struct candidates *all, const struct type *const *args, unsigned arg_count,
          score_fn score)
{
    unsigned best = 0, kept = 0;
    for (unsigned i = 0; i < all->count; i++) {
        best = MAX(best, score(&all->list[i], args, arg_count));
    }
    for (unsigned i = 0; i < all->count; i++) {
        if (score(&all->list[i], args, arg_count) == best) {
            all->list[kept++] = all->list[i];
        }
    }
    all->count = kept;
}

static unsigned
score_exact(const struct candidate *candidate, const struct type *const *args,
            unsigned arg_count)
{
    unsigned score = 0;
    for (unsigned a = 0; a < arg_count; a++) {
        score += args[a] != TYPE_UNKNOWN && args[a] == declared(candidate, a) &&
                 !wants_domain(candidate, a);
    }
    return score;
}

static unsigned
score_preferred(const struct candidate *candidate, const struct type *const *args,
                unsigned arg_count)
{
    unsigned score = 0;
    for (unsigned a = 0; a < arg_count; a++) {
        const struct type *type = declared(candidate, a);
        score += args[a] != TYPE_UNKNOWN && !wants_domain(candidate, a) &&
                 (args[a] == type ||
                  (is_preferred(type) && category_of(type) == category_of(args[a])));
    }
    return score;
}

/* The category that the candidates suggest for unknown argument `a`: text if any takes text,
 * else the one they all agree on; 0 if they do not. */
static char
unknown_category(const struct candidates *all, unsigned a)
{
    char category = 0;
    bool conflict = false;
    for (unsigned i = 0; i < all->count; i++) {
        char here = category_of(declared(&all->list[i], a));
        if (here == 'S') {
            return 'S';
        }
        conflict |= category != 0 && category != here;
        category = here;
    }
    return conflict ? 0 : category;
}

static bool
any_preferred(const struct candidates *all, unsigned a, char category)
{
    for (unsigned i = 0; i < all->count; i++) {
        const struct type *type = declared(&all->list[i], a);
        if (category_of(type) == category && wants_preferred(&all->list[i], a)) {
            return true;
        }
    }
    return false;
}

static bool
fits_categories(const struct candidate *candidate, const struct type *const *args,
                unsigned arg_count, const char *categories, const bool *preferred)
{
    for (unsigned a = 0; a < arg_count; a++) {
        const struct type *type = declared(candidate, a);
        if (args[a] == TYPE_UNKNOWN && (category_of(type) != categories[a] ||
                                        (preferred[a] && !wants_preferred(candidate, a)))) {
            return false;
        }
    }
    return true;
}

static void
keep_unknown_category(struct candidates *all, const struct type *const *args,
                      unsigned arg_count)
{
    char categories[FUNC_ARGS_MAX] = {0};
    bool preferred[FUNC_ARGS_MAX] = {false};
    for (unsigned a = 0; a < arg_count; a++) {
        if (args[a] != TYPE_UNKNOWN) {
            continue;
        }
        categories[a] = unknown_category(all, a);
        if (categories[a] == 0) {
            return;
        }
        preferred[a] = any_preferred(all, a, categories[a]);
    }
    unsigned kept = 0;
    for (unsigned i = 0; i < all->count; i++) {
        if (fits_categories(&all->list[i], args, arg_count, categories, preferred)) {
            struct candidate one = all->list[i];
            all->list[i] = all->list[kept]; /* if none fits, all are still there */
            all->list[kept++] = one;
        }
    }
    all->count = kept > 0 ? kept : all->count;
}

/* All known arguments are of one type: the unknown ones are of it, too. */
static void
keep_same_type(struct candidates *all, const struct type *const *args, unsigned arg_count)
{
    const struct type *known = TYPE_UNKNOWN;
    bool has_unknown = false;
    for (unsigned a = 0; a < arg_count; a++) {
        if (args[a] == TYPE_UNKNOWN) {
            has_unknown = true;
        } else if (known != TYPE_UNKNOWN && known != args[a]) {
            return;
        } else {
            known = args[a];
        }
    }
    if (!has_unknown || known == TYPE_UNKNOWN) {
        return;
    }
    const struct type *assumed[FUNC_ARGS_MAX];
    for (unsigned a = 0; a < arg_count; a++) {
        assumed[a] = known;
    }
    unsigned fitting = 0, last = 0;
    for (unsigned i = 0; i < all->count; i++) {
        if (is_coercible(all->casts, &all->list[i], assumed, arg_count)) {
            fitting++;
            last = i;
        }
    }
    if (fitting == 1) {
        all->list[0] = all->list[last];
        all->count = 1;
    }
}

/* The candidates left after all rules: one is the answer. */
static void
narrow(struct candidates *all, const struct type *const *args, unsigned arg_count)
{
    keep_coercible(all, args, arg_count);
    if (all->count > 1) {
        keep_best(all, args, arg_count, score_exact);
    }
    if (all->count > 1) {
        keep_best(all, args, arg_count, score_preferred);
    }
    if (all->count > 1) {
        keep_unknown_category(all, args, arg_count);
    }
    if (all->count > 1) {
        keep_same_type(all, args, arg_count);
    }
}

/* The one that fits by conversions; NULL: none, or `all` keeps several. */
static const struct candidate *
find_best(struct candidates *all, const struct type *const *args, unsigned arg_count)
{
    narrow(all, args, arg_count);
    return all->count == 1 ? &all->list[0] : NULL;
}

static const struct candidate *
find_exact(const struct candidates *all, const struct type *const *args, unsigned arg_count)
{
    for (unsigned i = 0; i < all->count; i++) {
        const struct candidate *candidate = &all->list[i];
        if (candidate->arg_count == arg_count && candidate->with_domains == NULL &&
            (arg_count == 0 ||
             memcmp(candidate->args, args, arg_count * sizeof args[0]) == 0)) {
            return candidate;
        }
    }
    return NULL;
}

/* Arguments that are declared `record` keep their composite type if they all have the same. */
static const struct type *
row_type_meant(const struct candidate *chosen, const struct type *const *args,
               unsigned arg_count)
{
    const struct type *type = NULL;
    for (unsigned a = 0; a < arg_count; a++) {
        if (declared(chosen, a) == TYPE_RECORD && args[a] != TYPE_UNKNOWN) {
            type = type == NULL || type == args[a] ? args[a] : TYPE_RECORD;
        }
    }
    return type != NULL ? type : TYPE_RECORD;
}

/* A NULL or a parameter can have a polymorphic type itself, and then matches a declaration
 * exactly without being an array, an enum or a range. Only `anyarray` is taken, by a call that
 * does not need the type of the elements. */
static enum status
check_pseudo_args(const struct candidate *chosen, const struct type *const *args,
                  unsigned arg_count, struct diag *diag)
{
    unsigned tied = type_is_any(chosen->result) && chosen->result != TYPE_ANYARRAY;
    for (unsigned a = 0; a < arg_count; a++) {
        tied += type_is_any(declared(chosen, a));
    }
    for (unsigned a = 0; a < arg_count; a++) {
        const struct type *type = declared(chosen, a);
        const char *kind = polymorphic_required_kind(type);
        if (args[a] == type && kind != NULL) {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                             "argument declared %s is not %s but type %s", type->name, kind,
                             type->name);
        }
        if (args[a] == type && type == TYPE_ANYARRAY && tied > 1) {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                             "cannot determine element type of \"anyarray\" argument");
        }
    }
    return STATUS_OK;
}

/* The types of the arguments and the result, for this call. */
static enum status
settle(const struct candidate *chosen, const struct type *const *args, unsigned arg_count,
       struct func_match *out, struct diag *diag)
{
    struct unified unified;
    TRY(check_pseudo_args(chosen, args, arg_count, diag));
    if (!unify(chosen, args, arg_count, &unified)) { /* an exact match of pseudo-types */
        return diag_fail(diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                         "polymorphic arguments are not all alike");
    }
    out->kind = chosen->kind;
    out->func = chosen->func;
    out->set_func = chosen->set_func;
    out->aggregate = chosen->aggregate;
    out->window = chosen->window;
    out->result = polymorphic_meant(chosen->result, &unified);
    const struct type *missing = out->result == NULL ? chosen->result : NULL;
    for (unsigned a = 0; a < arg_count; a++) {
        const struct type *wanted = declared(chosen, a);
        bool keeps = args[a] != TYPE_UNKNOWN && (type_is_any(wanted) || wanted == TYPE_ANY);
        out->arg_types[a] = keeps                   ? args[a] /* int2vector is no int2[] */
                            : wanted == TYPE_ANY    ? TYPE_TEXT
                            : wanted == TYPE_RECORD ? row_type_meant(chosen, args, arg_count)
                                                    : polymorphic_meant(wanted, &unified);
        missing = out->arg_types[a] == NULL ? wanted : missing;
    }
    return missing == NULL ? STATUS_OK : polymorphic_report(missing, &unified, diag);
}

/* An array has no array type, but a domain over it has one. So a call that needs an array of
 * such an argument takes it with its domain. */
static enum status
settle_with_domains(const struct candidate *chosen, const struct type *const *given,
                    const struct type *const *args, unsigned arg_count, struct func_match *out,
                    struct diag *diag)
{
    if (settle(chosen, args, arg_count, out, NULL) == STATUS_OK) {
        return STATUS_OK;
    }
    const struct type *kept[FUNC_ARGS_MAX];
    for (unsigned a = 0; a < arg_count; a++) {
        const struct type *wanted = declared(chosen, a);
        const bool keeps = type_is_polymorphic(wanted) &&
                           polymorphic_form(wanted) == FORM_ELEMENT && type_is_array(args[a]);
        kept[a] = keeps ? given[a] : args[a];
    }
    return settle(chosen, kept, arg_count, out, NULL) == STATUS_OK
               ? STATUS_OK
               : settle(chosen, args, arg_count, out, diag);
}

/* The arguments as functions and operators see them. */
static void
without_domains(const struct type *const *args, unsigned arg_count, const struct type **plain)
{
    for (unsigned i = 0; i < arg_count; i++) {
        plain[i] = type_without_domain(args[i]);
    }
}

static bool
fits_signature(const struct postgres_name *signature, const struct type *const *args,
               unsigned arg_count)
{
    const struct type *wanted[FUNC_ARGS_MAX];
    struct candidate candidate = {.args = wanted};
    char *end = NULL;
    bool fits = true;
    for (const char *at = signature->arguments; *at != '\0'; at = end) {
        unsigned no = candidate.arg_count++;
        uint32_t oid = (uint32_t)strtoul(at, &end, 10);
        wanted[no] = type_by_oid(oid);
        if (wanted[no] == NULL) { /* only a literal can be of a type that is not built */
            const struct type *listed = signature_type_by_oid(oid);
            bool takes_others = listed != NULL && strncmp(listed->name, "any", 3) == 0;
            fits = fits && (no >= arg_count || args[no] == TYPE_UNKNOWN || takes_others);
            wanted[no] = TYPE_ANY;
        }
    }
    return fits && arg_count + signature->default_count >= candidate.arg_count &&
           (arg_count <= candidate.arg_count || signature->is_variadic) &&
           is_coercible(NULL, &candidate, args, arg_count);
}

/* Would PostgreSQL find something for a call that has found nothing here? */
static bool
is_in_postgres(enum postgres_kind kind, const char *name, const struct type *const *given,
               unsigned arg_count)
{
    const struct type *args[FUNC_ARGS_MAX];
    without_domains(given, arg_count, args);
    const struct postgres_name *one = postgres_name_next(kind, name, NULL);
    while (one != NULL && !fits_signature(one, args, arg_count)) {
        one = postgres_name_next(kind, name, one);
    }
    return one != NULL;
}

static void
list_types(const struct type *const *args, unsigned arg_count, struct buf *out)
{
    for (unsigned a = 0; a < arg_count; a++) {
        const struct type *info = args[a];
        buf_append_text(out, a > 0 ? ", " : "");
        buf_append_text(out, info != NULL ? info->sql_name : "unknown");
    }
}

enum operator_fault { OPERATOR_AMBIGUOUS, OPERATOR_NOT_FOUND, OPERATOR_NOT_IN_POSTGRES };

static enum status
report_operator(const char *name, const struct type *const *args, unsigned arg_count,
                enum operator_fault fault, struct diag *diag)
{
    const struct type *left = args[0];
    const struct type *right = (args[arg_count - 1]);
    const char *left_name = left != NULL ? left->sql_name : "unknown";
    const char *right_name = right != NULL ? right->sql_name : "unknown";
    char shown[160];
    if (arg_count == 1) {
        (void)snprintf(shown, sizeof shown, "%.30s %s", name, right_name);
    } else {
        (void)snprintf(shown, sizeof shown, "%s %.30s %s", left_name, name, right_name);
    }
    if (fault == OPERATOR_AMBIGUOUS) {
        (void)diag_fail(diag, STATUS_INVALID, SQLSTATE_AMBIGUOUS_FUNCTION,
                        "operator is not unique: %s", shown);
        diag_hint(diag, "Could not choose a best candidate operator. You might need to add "
                        "explicit type casts.");
        return STATUS_INVALID;
    }
    if (diag != NULL && fault == OPERATOR_NOT_FOUND &&
        is_in_postgres(POSTGRES_OPERATOR, name, args, arg_count)) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "operator is not supported: %s", shown);
    }
    (void)diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
                    "operator does not exist: %s", shown);
    diag_hint(diag, arg_count == 1
                        ? "No operator matches the given name and argument type. You might "
                          "need to add an explicit type cast."
                        : "No operator matches the given name and argument types. You "
                          "might need to add explicit type casts.");
    return STATUS_INVALID;
}

enum status
func_lacks_operator(const char *name, const struct type *const args[2], struct diag *diag)
{
    return report_operator(name, args, 2, OPERATOR_NOT_IN_POSTGRES, diag);
}

/* PostgreSQL has these operators. Beside a literal, that of text would take their place. */
static bool
joins_search_values(const char *name, const struct type *const args[2])
{
    const struct type *known = args[0] == TYPE_UNKNOWN ? args[1] : args[0];
    return strcmp(name, "||") == 0 && (known == TYPE_TSVECTOR || known == TYPE_TSQUERY) &&
           (args[1] == known || args[1] == TYPE_UNKNOWN);
}

/* Most of the names in a table differ in their first byte, and need no call. */
static inline bool
is_named(const char *own, const char *name)
{
    return own[0] == name[0] && strcmp(own, name) == 0;
}

static void
collect_operators(const char *name, unsigned arg_count, struct candidates *all)
{
    unsigned count = 0;
    const struct operator_entry *operators = operator_table(&count);
    for (unsigned i = 0; i < count; i++) {
        const struct func *func = &operators[i].func;
        if (func->arg_count == arg_count && is_named(operators[i].name, name)) {
            add_candidate(all, &(struct candidate){.kind = FUNC_KIND_OPERATOR,
                                                   .result = func->result,
                                                   .args = func->args,
                                                   .arg_count = arg_count,
                                                   .func = func});
        }
    }
}

bool
user_function_wants_domain(const struct user_function *function)
{
    const struct type *const *types = function->args_with_domains;
    bool has = false;
    for (unsigned a = 0; types != NULL && a < function->func.arg_count; a++) {
        has |= type_without_domain(types[a]) != types[a];
    }
    return has;
}

/* Of two functions with the same parameters, the search path decides. */
static void
collect_user_funcs(const struct user_function *list, struct candidates *all)
{
    const unsigned builtin_count = all->count;
    for (; list != NULL; list = list->next) {
        const struct func *func = &list->func;
        const bool has_domain = all->sees_domains && user_function_wants_domain(list);
        const struct candidate one = {.kind = FUNC_KIND_PLAIN,
                                      .result = func->result,
                                      .args = func->args,
                                      .arg_count = func->arg_count,
                                      .func = func,
                                      .with_domains =
                                          has_domain ? list->args_with_domains : NULL};
        const struct candidate *same = find_exact(all, func->args, func->arg_count);
        if (has_domain || same == NULL || same >= all->list + builtin_count) {
            add_candidate(all, &one);
        } else if (list->hides_builtin || (same->func != NULL && same->func->oid == 0)) {
            all->list[same - all->list] = one;
        }
    }
}

/* Fills `all` anew, and returns the operator that has exactly these types, or NULL. */
static const struct candidate *
collect_for_operands(const struct func_choices *choices, const struct type *const *args,
                     unsigned arg_count, struct candidates *all)
{
    const char *name = choices->name;
    all->count = 0;
    if (choices->with_builtins) {
        collect_operators(strcmp(name, "!=") == 0 ? "<>" : name, arg_count, all);
    }
    collect_user_funcs(choices->of_users, all);
    const struct candidate *exact = find_exact(all, args, arg_count);
    if (exact == NULL && arg_count == 2 &&
        (args[0] == TYPE_UNKNOWN) != (args[1] == TYPE_UNKNOWN)) {
        const struct type *known = args[0] == TYPE_UNKNOWN ? args[1] : args[0];
        const struct type *assumed[2] = {known, known};
        exact = find_exact(all, assumed, 2);
    }
    return exact;
}

static enum status
resolve_operator(const struct func_choices *choices, const struct type *const *given,
                 unsigned arg_count, struct func_match *out, struct diag *diag)
{
    const char *name = choices->name;
    ASSERT(arg_count == 1 || arg_count == 2);
    const struct type *args[2];
    without_domains(given, arg_count, args);
    struct candidates all = {.casts = choices->casts,
                             .sees_domains = !choices->ignores_domains};
    const struct candidate *chosen = collect_for_operands(choices, args, arg_count, &all);
    if (chosen == NULL && arg_count == 2 && joins_search_values(name, args)) {
        free(all.list);
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "operator || of tsvector and tsquery is not supported");
    }
    if (chosen == NULL) {
        chosen = find_best(&all, args, arg_count);
    }
    if (chosen == NULL && all.count > 1) { /* release 0.6.0 may have found one */
        all.sees_domains = false;
        chosen = collect_for_operands(choices, args, arg_count, &all);
        chosen = chosen != NULL ? chosen : find_best(&all, args, arg_count);
    }
    *out = (struct func_match){0};
    enum status status =
        chosen == NULL
            ? report_operator(name, args, arg_count,
                              all.count > 1 ? OPERATOR_AMBIGUOUS : OPERATOR_NOT_FOUND, diag)
            : settle_with_domains(chosen, given, args, arg_count, out, diag);
    free(all.list);
    return status;
}

enum status
operator_resolve(const char *name, const struct type *const *given, unsigned arg_count,
                 struct func_match *out, struct diag *diag)
{
    return resolve_operator(&(struct func_choices){.name = name, .with_builtins = true}, given,
                            arg_count, out, diag);
}

/* ---- functions ---- */

/* The functions that operators call have names of their own, such as int4pl. Some stand behind
 * several operators, or in functions.def, too. */
static void
collect_operator_funcs(const char *name, unsigned arg_count, struct candidates *all)
{
    unsigned count = 0;
    const struct operator_entry *operators = operator_table(&count);
    for (unsigned i = 0; (i = func__next_operator_like(name, i)) < count; i++) {
        const struct func *func = &operators[i].func;
        bool is_new = func->arg_count == arg_count && is_named(func->name, name);
        for (unsigned k = 0; is_new && k < all->count; k++) {
            is_new = all->list[k].func == NULL || all->list[k].func->oid != func->oid;
        }
        if (is_new) {
            add_candidate(all, &(struct candidate){.kind = FUNC_KIND_PLAIN,
                                                   .result = func->result,
                                                   .args = func->args,
                                                   .arg_count = arg_count,
                                                   .func = func});
        }
    }
}

/* A function that takes as many arguments. */
static bool
takes(const struct func *func, const char *name, unsigned arg_count)
{
    bool fits = func->variadic ? arg_count >= func->arg_count : arg_count == func->arg_count;
    return fits && is_named(func->name, name);
}

static void
collect_funcs(const char *name, unsigned arg_count, struct candidates *all)
{
    unsigned count = 0;
    const struct func *funcs = func_table(&count);
    for (unsigned i = 0; (i = func__next_function_like(name, i)) < count; i++) {
        if (takes(&funcs[i], name, arg_count)) {
            add_candidate(all, &(struct candidate){.kind = FUNC_KIND_PLAIN,
                                                   .result = funcs[i].result,
                                                   .args = funcs[i].args,
                                                   .arg_count = funcs[i].arg_count,
                                                   .func = &funcs[i]});
        }
    }
    collect_operator_funcs(name, arg_count, all);
    const struct aggregate *aggregates = aggregate_table(&count);
    for (unsigned i = 0; i < count; i++) {
        const struct aggregate *aggregate = &aggregates[i];
        bool fits = aggregate->arg_count == arg_count ||
                    (aggregate->kind == AGGREGATE_HYPOTHETICAL && arg_count > 0);
        if (fits && is_named(aggregate->name, name)) {
            add_candidate(all, &(struct candidate){.kind = FUNC_KIND_AGGREGATE,
                                                   .result = aggregate->result,
                                                   .args = aggregate->args,
                                                   .arg_count = aggregate->arg_count,
                                                   .aggregate = aggregate});
        }
    }
    const struct window_func *windows = window_func_table(&count);
    for (unsigned i = 0; i < count; i++) {
        if (windows[i].arg_count == arg_count && is_named(windows[i].name, name)) {
            add_candidate(all, &(struct candidate){.kind = FUNC_KIND_WINDOW,
                                                   .result = windows[i].result,
                                                   .args = windows[i].args,
                                                   .arg_count = arg_count,
                                                   .window = &windows[i]});
        }
    }
    const struct set_func *sets = func__set_funcs(&count);
    for (unsigned i = 0; i < count; i++) {
        if (takes(&sets[i].func, name, arg_count)) {
            add_candidate(all, &(struct candidate){.kind = FUNC_KIND_SET,
                                                   .result = sets[i].func.result,
                                                   .args = sets[i].func.args,
                                                   .arg_count = sets[i].func.arg_count,
                                                   .set_func = &sets[i]});
        }
    }
}

enum failure { NONE_EXACT, NONE_FITS, SEVERAL_FIT };

static enum status
report_func(const char *name, const struct type *const *args, unsigned arg_count,
            enum failure failure, struct diag *diag)
{
    bool ambiguous = failure == SEVERAL_FIT;
    if (diag == NULL) { /* the caller goes on to try a cast */
        return STATUS_INVALID;
    }
    struct buf types = BUF_EMPTY;
    list_types(args, arg_count, &types);
    char signature[408];
    snprintf(signature, sizeof(signature), "%.100s(%.*s)", name, (int)MIN(types.size, 300U),
             types.data != NULL ? (const char *)types.data : "");
    buf_deinit(&types);
    const char *instead = ambiguous ? NULL : func__administration_hint(signature);
    bool is_unbuilt =
        failure == NONE_EXACT
            ? builtin_proc_is_in_postgres(name, args, arg_count)
            : !ambiguous && is_in_postgres(POSTGRES_FUNCTION, name, args, arg_count);
    if (instead != NULL || is_unbuilt) {
        (void)diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                        "function %s is not supported", signature);
        if (instead != NULL) {
            diag_hint(diag, "%s", instead);
        }
        return STATUS_UNSUPPORTED;
    }
    if (ambiguous) {
        (void)diag_fail(diag, STATUS_INVALID, SQLSTATE_AMBIGUOUS_FUNCTION,
                        "function %s is not unique", signature);
        diag_hint(diag, "Could not choose a best candidate function. You might need to add "
                        "explicit type casts.");
    } else {
        (void)diag_fail(diag, STATUS_INVALID, SQLSTATE_UNDEFINED_FUNCTION,
                        "function %s does not exist", signature);
        diag_hint(diag, FUNC_MISSING_HINT);
    }
    return STATUS_INVALID;
}

void
func_error_add_schema(const char *schema, struct diag *diag)
{
    static const char head[] = "function ";
    char call[sizeof(diag->message)];
    if (schema != NULL && diag->status == STATUS_INVALID &&
        strncmp(diag->message, head, strlen(head)) == 0) {
        snprintf(call, sizeof(call), "%s", diag->message + strlen(head));
        snprintf(diag->message, sizeof(diag->message), "%s%.100s.%.*s", head, schema,
                 (int)sizeof(call) - 120, call);
    }
}

enum status
func_is_missing(const char *name, const struct type *const *args, unsigned arg_count,
                struct diag *diag)
{
    return report_func(name, args, arg_count, NONE_EXACT, diag);
}

enum status
func_resolve(const char *name, const struct type *const *given, unsigned arg_count,
             struct func_match *out, struct diag *diag)
{
    return func_resolve_among(&(struct func_choices){.name = name, .with_builtins = true},
                              given, arg_count, out, diag);
}

/* Is a function declared for the very domains of the arguments? */
static bool
has_function_for_domains(const struct user_function *list, const struct type *const *given,
                         unsigned arg_count)
{
    for (; list != NULL; list = list->next) {
        if (list->func.arg_count == arg_count && user_function_wants_domain(list) &&
            memcmp(list->args_with_domains, given, arg_count * sizeof given[0]) == 0) {
            return true;
        }
    }
    return false;
}

/* Fills `all` anew. NULL: no function fits, or `all` keeps several. */
static const struct candidate *
choose_function(const struct func_choices *choices, bool with_builtins,
                const struct type *const *args, unsigned arg_count, struct candidates *all)
{
    all->count = 0;
    if (with_builtins) {
        collect_funcs(choices->name, arg_count, all);
    }
    collect_user_funcs(choices->of_users, all);
    const struct candidate *exact = find_exact(all, args, arg_count);
    /* Functions of users can look alike to a call, so an exact one may have rivals. */
    return exact == NULL || (exact->func != NULL && exact->func->oid >= CATALOG_OBJECT_ID_END)
               ? find_best(all, args, arg_count)
               : exact;
}

enum status
func_resolve_among(const struct func_choices *choices, const struct type *const *given,
                   unsigned arg_count, struct func_match *out, struct diag *diag)
{
    const char *name = choices->name;
    if (choices->of_operators) {
        return resolve_operator(choices, given, arg_count, out, diag);
    }
    *out = (struct func_match){0};
    if (arg_count > FUNC_ARGS_MAX) {
        return diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                         "calls with more than %d arguments are not supported", FUNC_ARGS_MAX);
    }
    const struct type *args[FUNC_ARGS_MAX];
    without_domains(given, arg_count, args);
    struct candidates all = {.casts = choices->casts,
                             .sees_domains = !choices->ignores_domains};
    const bool with_builtins =
        choices->with_builtins &&
        !(all.sees_domains && has_function_for_domains(choices->of_users, given, arg_count));
    const struct candidate *chosen =
        choose_function(choices, with_builtins, args, arg_count, &all);
    if (chosen == NULL && all.count > 1) { /* release 0.6.0 may have found one */
        all.sees_domains = false;
        chosen = choose_function(choices, with_builtins, args, arg_count, &all);
    }
    enum status status =
        chosen == NULL
            ? report_func(name, args, arg_count, all.count > 1 ? SEVERAL_FIT : NONE_FITS, diag)
            : settle_with_domains(chosen, given, args, arg_count, out, diag);
    free(all.list);
    return status;
}

/* ---- the common type ---- */

static enum status
cannot_match(const char *what, const struct type *a, const struct type *b, struct diag *diag)
{
    return diag_fail(diag, STATUS_INVALID, SQLSTATE_DATATYPE_MISMATCH,
                     "%s %s and %s cannot be matched", what, a->sql_name, b->sql_name);
}

enum status
type_common(const struct type *const *types, unsigned count, const char *what,
            const struct type **type_out, struct diag *diag)
{
    return type_common_by(NULL, types, count, what, type_out, diag);
}

enum status
type_common_by(const struct user_function *casts, const struct type *const *types,
               unsigned count, const char *what, const struct type **type_out,
               struct diag *diag)
{
    ASSERT(count > 0);
    bool same = types[0] != TYPE_UNKNOWN;
    for (unsigned i = 1; i < count; i++) {
        same &= types[i] == types[0];
    }
    if (same) { /* only then it may be a domain */
        *type_out = types[0];
        return STATUS_OK;
    }
    const struct type *best = type_without_domain(types[0]);
    for (unsigned i = 1; i < count; i++) {
        const struct type *type = type_without_domain(types[i]);
        if (type == TYPE_UNKNOWN || type == best) {
            continue;
        }
        if (best == TYPE_UNKNOWN) {
            best = type;
        } else if (category_of(type) != category_of(best)) {
            *type_out = TYPE_INVALID;
            return cannot_match(what, best, type, diag);
        } else if (!is_preferred(best) && coerces(casts, best, type) &&
                   !coerces(casts, type, best)) {
            best = type;
        }
    }
    *type_out = best == TYPE_UNKNOWN ? TYPE_TEXT : best;
    for (unsigned i = 0; i < count; i++) {
        if (types[i] != TYPE_UNKNOWN && !coerces(casts, types[i], *type_out)) {
            return diag_fail(diag, STATUS_INVALID, SQLSTATE_CANNOT_COERCE,
                             "%s could not convert type %s to %s", what, types[i]->sql_name,
                             (*type_out)->sql_name);
        }
    }
    return STATUS_OK;
}
