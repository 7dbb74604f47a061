/* scalar.h: planned scalar expressions, which sql/plan builds and sql/exec evaluates.
 *
 * A scalar (`struct px`) is evaluated over a batch of rows, whose columns are numbered slots.
 * It reads slots, parameters of the client ($n), and parameters of the executor. The latter
 * hold values of an outer row, and are set before an inner plan runs again.
 *
 * Owns:     nothing. A scalar lies in the arena of its plan, and is immutable after planning.
 * Thread:   any thread may read a planned scalar.
 * See:      operators.h.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/plan/plan.h"

struct plan_node;

/* A scalar expression. EXPR_COLUMN reads slot `no`. EXPR_PARAM reads the client's $no+1, or the
 * executor's parameter `no`. The planner has replaced each aggregate with a slot. */
/* What decides a value, if no row, state or privilege does. PostgreSQL computes such a value
 * while it plans, and so reports its errors with another context. */
enum constancy {
    CONSTANCY_NONE,
    CONSTANCY_BY_PARAMS, /* constants and the parameters of the statement */
    CONSTANCY_FULL,
};

struct px {
    enum expr_kind kind;
    const struct type *type;
    int32_t typmod;
    int position;
    enum physical physical;
    enum constancy constancy; /* of an operation; see px_constancy() */
    bool is_safe;      /* cannot fail and is cheap: may be evaluated on rows nobody asks for */
    bool is_volatile;  /* two rows may differ though the arguments do not */
    bool is_seeded;    /* a call of random() that continues the series of setseed() */
    bool is_ordered;   /* volatile, and must run row by row: call_order.c */
    bool runs_routine; /* it calls a function in SQL or PL/pgSQL for each row */
    bool of_executor;  /* EXPR_PARAM */
    bool cast_explicit, negated;
    bool stops_at_match;   /* IN: a member that may fail is computed only for the rows left */
    bool is_ascii;         /* for struct func_call */
    bool counts_bytes;     /* a call that looks only at the size of its argument */
    bool compares_sizes;   /* = or <> that looks at bytes only if both sides are equally long */
    bool has_operand;      /* CASE: the last argument is what the conditions read as a slot */
    unsigned operand_slot; /* the first behind those of the input */
    unsigned no;           /* slot or parameter, from 0 */
    unsigned state_no;     /* of functions: their memory between batches */
    unsigned list_no;      /* IN, ANY, ALL: from 1, the state that has its hashed list; or 0 */
    /* Of a column that may have references to long values of this table, and loads them. */
    struct object_id late_table;
    struct value constant;
    const struct func *func;
    const struct user_function *user_function; /* that `func` calls; else NULL */
    const struct aggregate *aggregate;         /* whose final function it calls; else NULL */
    struct cast cast;
    const struct px_domain *domain; /* of CAST_DOMAIN */
    /* Of an assignment: what its value reads as `operand_slot`. It is args[0], or a call over
     * the arguments other than the value. NULL: there is no such slot. */
    const struct px *old_part;
    struct subplan *subplan;
    unsigned arg_count;
    struct px **args;
    unsigned slot_count; /* slots that it reads, each once */
    unsigned *slots;
};

static inline enum constancy
px_constancy(const struct px *px)
{
    return px->kind == EXPR_CONST                       ? CONSTANCY_FULL
           : px->kind == EXPR_PARAM && !px->of_executor ? CONSTANCY_BY_PARAMS
                                                        : px->constancy;
}

/* Apart from its arguments, it has no effects and runs no query. */
static inline bool
px_is_repeatable(const struct px *px)
{
    return !px->is_volatile && px->subplan == NULL && px->domain == NULL &&
           (px->func == NULL || px->func->oid < CATALOG_OBJECT_ID_END);
}

/* It must not run twice for a row, nor for a row that nobody asks for. Even a routine that is
 * not volatile may send notices, and its errors cannot be postponed. */
static inline bool
px_needs_pacing(const struct px *px)
{
    return px->is_volatile || px->runs_routine;
}

/* Is it (r).name, for a value of a composite type that is not a routine's variable? */
static inline bool
px_selects_attribute(const struct px *px)
{
    return px->kind == EXPR_FUNC && px->arg_count == 3 && px->func->oid == 0 &&
           px->args[0]->kind != EXPR_PARAM && type_is_composite(px->args[0]->type) &&
           strcmp(px->func->name, "record_field") == 0;
}

/* The constraints that CAST_DOMAIN checks. The conditions read the value as slot 0. */
struct px_domain {
    const struct type *domain;
    const char *schema_name; /* NULL for the conditions of fields, which always hold */
    bool not_null;
    unsigned count;
    struct px **conditions;
    const char **names;
};

/* A parameter of the executor, and the scalar that computes it from the outer row. */
struct param_set {
    unsigned param_no;
    struct px *px;
};

/* A query inside a scalar. */
struct subplan {
    unsigned no; /* of its state in an execution */
    struct plan_node *root;
    unsigned set_count;
    struct param_set *sets;
    bool is_constant; /* reads no outer row: runs once */
    /* It gives the same rows until one of `params` is set anew, by a query further out. */
    bool is_reusable;
    unsigned param_count;
    unsigned *params;
};

/* A scalar that belongs to no query. `plan` only counts its states and subqueries. */
struct px_scope {
    struct plan *plan;
    struct px *px;
};
/* Plans an expression that reads no row, in cx->arena. */
MUST_CHECK enum status plan_scalar(struct sql_context *cx, const struct expr *expr,
                                   struct px_scope *scope_out);
/* Plans an expression over a row of `table`: slot n is its column n. */
MUST_CHECK enum status plan_over_row(struct sql_context *cx, const struct table_def *table,
                                     const struct expr *expr, struct px_scope *scope_out);
/* The same over the ranges 0 and 1, two rows of the table side by side. Their system
 * columns follow in the same order. */
MUST_CHECK enum status plan_over_two_rows(struct sql_context *cx, const struct table_def *table,
                                          const struct expr *expr, struct px_scope *scope_out);
struct px_over_columns {
    unsigned count;
    const uint16_t *columns;
};
/* Plans an expression over some columns of a table's row: slot n is column columns[n]. */
MUST_CHECK enum status plan_over_columns(struct sql_context *cx,
                                         const struct px_over_columns *over,
                                         const struct expr *expr, struct px **px_out);
/* Fills px->slots from the slots that its parts read. The builder of a scalar calls it last. */
void px_note_slots(struct arena *arena, struct px *px);

/* ---- late_scalars.c ---- */
/* For which rows a scalar needs the bytes of a slot's values. */
enum bytes_need {
    BYTES_OF_NO_ROW,    /* IS NULL and octet_length() do without them */
    BYTES_OF_SOME_ROWS, /* a CASE, AND, OR or COALESCE decides, or the size of the value */
    BYTES_OF_ALL_ROWS,
    BYTES_BEFOREHAND, /* it cannot load them itself */
};
enum bytes_need px_needs_bytes(const struct px *px, unsigned slot);
bool px_reads_slot(const struct px *px, unsigned slot);
/* The scalar or a copy, which loads the slot's long values for the rows that need them. */
struct px *px_with_loads(struct arena *arena, struct px *px, unsigned slot,
                         struct object_id table);
/* What lies under the casts that change only the name of the type. */
static inline const struct px *
px_without_relabels(const struct px *px)
{
    while (px->kind == EXPR_CAST && px->cast.method == CAST_RELABEL && px->typmod < 0) {
        px = px->args[0];
    }
    return px;
}
/* Are its values long often enough to be worth a look at each? */
static inline bool
type_is_often_long(const struct type *type)
{
    return type->physical == PHYSICAL_BYTES && type->column_kind != COLUMN_NUMERIC;
}
