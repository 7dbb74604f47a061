/* prepared.h: parsed texts, their statements, and the plans of those statements.
 *
 *   text --parse--> sql_prepared --has--> compiled (one a statement) --bind, plan--> plan_unit
 *
 * Promises: parsed texts and plans are reference counted, so a run keeps its plan even if the
 *           statement is planned again meanwhile.
 * Owns:     a parsed text owns its trees, and a reference to the plan of each statement.
 * Thread:   the session's. Sessions share no texts or plans, but pass them on (plan_shelf.h).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/list.h"
#include "sql/bind/bind.h"
#include "sql/bind/bound_names.h"
#include "sql/exec/exec.h"
#include "sql/parse/parse.h"
#include "sql/session/set_literals.h"
#include "sql/sql.h"

/* The settings under which a statement's literals were first read. New plans use them, too. */
struct literal_basis {
    struct text_style style;
    int64_t now_us;
    uint64_t style_changes; /* of the settings at that time */
    uint64_t stamp;         /* of the definitions at that time */
    uint64_t csn;           /* of the snapshot that saw those definitions */
    uint64_t mark;          /* store_present_mark() at that time */
    bool is_exact;          /* the stamp covers only what the statement depends on */
    bool is_of_plpgsql;     /* it is exact, and no other node compares it */
};

/* The plan of a unit for a class of values of its literals. It lies in the unit's arena. */
struct plan_variant {
    struct plan_variant *next; /* the one that was used less recently */
    uint64_t hash;             /* plan_hash_partitions() */
    struct plan_class class;
    struct catalog *catalog; /* reference: the one that it borrows from */
    const struct catalog_reads *reads;
};

/* A bound and planned query. It belongs to one session, and runs share it by reference. */
struct plan_unit {
    bool now_was_read;    /* it has a constant such as 'today', whose value changes later */
    bool style_was_read;  /* it has a literal whose value may depend on the settings */
    bool literals_untold; /* a router has yet to hear that they were discarded or read anew */
    bool is_discarded;    /* its next use plans anew, and reads the literals anew */
    bool inherits_params; /* their types are those of an earlier plan */
    bool is_carried;      /* a result of plan_unit_carry() */
    unsigned reference_count;
    struct arena arena;
    struct catalog *catalog;       /* reference: the definitions that it holds for */
    struct catalog *first_catalog; /* reference: the one that it borrows from, if it is older */
    const struct catalog_reads *reads;
    struct plan_needs *needs; /* of a statement of a function in SQL; else NULL */
    struct bound_names names; /* what its names mean, if it has `needs` */
    uint64_t index_changes;   /* store_index_changes() when it was planned */
    uint64_t meaning_changes; /* settings.meaning_changes when it was planned */
    uint64_t style_changes;
    uint64_t routine_path; /* a hash of the search path of a SET clause; 0: the session's */
    struct literal_basis literals;
    struct first_reading *reading; /* reference: where `literals` are from; or NULL */
    struct slice objects;          /* ids of its relations and functions, if `style_was_read` */
    uint64_t directory_version;    /* store_directory_version() when the stamp was compared */
    bool keeps_literals;           /* as they were read, when TimeZone or DateStyle changes */
    struct acting acting;          /* the role that it was planned for */
    struct query *query;
    const struct lifted *lifted; /* its parameters stand for literals (lifted.h); or NULL */
    struct plan *plan;
    struct plan_variant *variants; /* if it is `lifted`, and plan_needs_values() */
    const struct plan *paced;      /* plan_paced() of `plan`; NULL until a run asks for it */
    struct execution *idle;        /* of an earlier run, for the next */
    struct plan_unit *base;        /* of a copy: a reference to the original */
    /* Of a copy: the variant that it runs. Of the original: that of `idle`. Else NULL. */
    const struct plan_variant *variant;
    unsigned miss_count;    /* the last runs in a row that no variant has served */
    double unplanned_worth; /* plan_worth_of_values() of the runs since the last such unit */
    unsigned vain_count;    /* of the last such units, how many had no other plan */
    bool is_direct;         /* plan_is_direct(), of the expression of a routine */
    bool has_result;        /* it returns rows, possibly without columns */
    /* It has none, but the simple protocol gets rows with `columns`: those of a rule's SELECT,
     * or the RETURNING of an action that does not give the command tag. */
    bool has_rule_rows;
    unsigned rule_column_count;
    unsigned column_count;
    struct sql_column *columns;
    struct sql_column *outputs; /* of the procedure of a CALL; NULL: it has none */
};

/* One statement of a text. */
struct compiled {
    const struct ast_statement *ast;
    struct bind_params params; /* types in the owner's arena, once bound */
    uint32_t *former_types;    /* their oids with bind_params.former applied; or NULL */
    /* By bind_described_param(); NULL: the same as params.types. */
    const struct type **described_types;
    uint64_t fingerprint;              /* of its normalized text; 0: not computed yet */
    const struct tally_slot *counters; /* where it was last counted; only to be prefetched */
    bool is_cursor;                    /* OPEN of PL/pgSQL reads the query */
    bool keeps_plan;                   /* it belongs to a call site: see plan_unit_carry() */
    bool described;                    /* columns of a utility statement are known */
    enum set_literals set_literals;    /* in a model */
    struct plan_unit *unit; /* of the query, or of the one that EXPLAIN shows; else NULL */
    unsigned column_count;  /* of utility statements that return rows */
    const struct sql_column *columns;
    const struct value *lifted_values; /* in a copy of a model: for the parameters of `unit` */
};

static inline const struct type *const *
compiled_described_types(const struct compiled *compiled)
{
    return compiled->described_types != NULL ? compiled->described_types
                                             : compiled->params.types;
}

struct result_hashes {
    uint64_t exact;     /* of the names, types and type modifiers of the columns */
    uint64_t by_name;   /* of their names and types */
    uint64_t by_origin; /* of their types and the table columns that they show */
};

/* The marks that may stand before a signature: signature.c. */
#define SIGNATURE_TENTATIVE '?'
#define SIGNATURE_WITHIN '('

enum repetition_state {
    REPETITION_INVALID, /* the statement could not be analysed yet */
    REPETITION_RETYPED, /* it is valid only with other parameter types than the client knows */
    REPETITION_TYPES_KEPT /* it has the parameter types that the client knows */
};

/* What the client knows about a statement that a router has repeated, if that is not what the
 * statement is on this node: signature.c. */
struct repetition {
    enum repetition_state state;
    const struct ast_prepare *prepare; /* NULL: it repeats a Parse */
    bool has_signature;                /* a node of 0.6.0 tells none */
    bool is_tentative; /* `types` count only if the statement is invalid without them */
    bool is_used;      /* by a Bind or Describe on this node */
    uint64_t first_hash, own_hash; /* exact ones: on the other node, and when analysed here */
    struct result_hashes shown;    /* of the client's newest description */
    int64_t made_us;               /* when the client made the statement */
    unsigned type_count;
    uint32_t *types;
    struct sql_prepared
        *retyped; /* with the types that it would get now, or NULL; a reference */
};

/* Tells a statement of a PL/pgSQL routine from all others, whenever its body was parsed. */
struct statement_place {
    uint32_t function; /* 0: it is no such statement */
    uint64_t key;
};

/* A parsed text: of Parse, PREPARE or the simple protocol. */
struct sql_prepared {
    struct list link; /* in the statement cache, if it is cached */
    bool is_cached;
    unsigned reference_count; /* names, portals, scripts, the list */
    unsigned routine_text_no; /* its place among the texts of a routine, from 1; or 0 */
    struct statement_place place;
    struct arena arena; /* text and tree */
    const char *text;
    const struct long_name *long_names; /* of the text */
    uint64_t text_hash;
    uint64_t text_no;     /* from 1; its session gives no other text the same */
    unsigned given_count; /* parameter types given by the client */
    const struct type **given;
    unsigned count;
    struct compiled *statements;
    bool is_named;       /* it may be used long after it was parsed */
    bool needs_primary;  /* as far as the text alone tells */
    bool commits_midway; /* a statement other than the last ends a transaction */
    /* PREPARE may have inferred them from old definitions, and no Describe has told them. */
    bool has_tentative_types;
    struct {
        bool may_write;
        uint64_t version; /* sql_routing_version(); 0: not asked yet */
    } calls;              /* what route_calls.c found out about the functions that it calls */
    struct sql_prepared *owner; /* of PREPARE: the text whose tree it borrows; a reference */
    bool is_model;              /* other texts get its plan: shapes.h */
    bool is_detached;           /* it is a copy of a model, and has its own tree by now */
    struct sql_prepared *model; /* of a copy: a reference; else NULL */
    const struct shape_literal *literals;       /* of a model, or a copy with names */
    const struct literal_basis *first_literals; /* lent for its next plan, or NULL */
    struct repetition *repetition; /* in `arena`, or NULL; such a text is not in the cache */
};

/* Parses a text without the statement cache. The caller gets a reference. */
MUST_CHECK enum status prepared_read(struct sql_session *session, const char *text,
                                     const uint32_t *param_types, unsigned param_count,
                                     struct sql_prepared **prepared_out, struct diag *diag);
struct sql_prepared *prepared_ref(struct sql_prepared *prepared);
void prepared_unref(struct sql_prepared *prepared); /* NULL is fine */
/* Binds and plans a statement, unless its plan is current. The session must have a snapshot.
 * It refuses an unsupported statement, and one whose parameters have no type (42P18). */
MUST_CHECK enum status prepared_compile(struct sql_session *session,
                                        struct sql_prepared *prepared,
                                        struct compiled *compiled, struct diag *diag);

/* Does the plan hold for the definitions that the session has read last? */
bool plan_unit_stands(struct sql_session *session, const struct plan_unit *unit);
struct plan_unit *plan_unit_ref(struct plan_unit *unit);
void plan_unit_unref(struct plan_unit *unit);
/* May it hold for definitions that are newer than its own? That needs no transaction. */
bool plan_unit_may_outlive(const struct plan_unit *unit, const struct sql_session *session);
/* Makes it hold for the session's newer definitions, if nothing that it has read differs. */
void plan_unit_outlive(struct plan_unit *unit, struct sql_session *session);
/* Sets what it says of its result. */
void plan_unit_describe(struct plan_unit *unit);
/* Gives a copy of `unit` that runs its plan under the session's newer definitions, role and
 * settings. Its names and policies stay, and its privileges are checked again (42501).
 * *unit_out is NULL if the statement must be planned anew. */
MUST_CHECK enum status plan_unit_carry(struct plan_unit *unit, struct sql_session *session,
                                       struct plan_unit **unit_out, struct diag *diag);
/* A reference to `unit`, or to a copy whose plan is made for the values of cx->params. These
 * may get further values, which live as long as the copy. */
MUST_CHECK enum status plan_unit_for_run(struct plan_unit *unit, struct sql_context *cx,
                                         struct plan_unit **unit_out);

bool statement_is_query(const struct ast_statement *statement);
/* Returns the query that is planned for a statement: itself, one inside it, or NULL. */
const struct ast_statement *statement_planned_query(const struct ast_statement *statement);
