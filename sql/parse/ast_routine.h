/* ast_routine.h: functions, aggregates and procedures, as they are written. A part of ast.h,
 * which includes it.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* A function by its name and parameters. */
struct ast_signature {
    struct ast_relation name;
    struct ast_field_list parameters; /* a name may be NULL */
    bool is_name_only;
    bool has_modes; /* IN, OUT or their like is written; `parameters` has only the inputs */
    char kind;      /* the statement's word for it, as pg_proc.prokind; 0: ROUTINE */
};

struct ast_aggregate_steps {
    struct ast_relation transition, final; /* without a name: there is no final function */
    struct ast_type_name state_type;
    const char *initial;           /* INITCOND; NULL: none */
    struct ast_option final_extra; /* without a name: left out */
    int32_t space;
    char final_modify; /* as pg_aggregate.aggfinalmodify; 0: READ_ONLY */
};

/* Each function, and the operator, is without a name if it is left out. */
struct ast_aggregate {
    struct ast_aggregate_steps plain, moving;
    struct ast_relation inverse, combine, serial, deserial, sort_operator;
    bool is_ordered;       /* its parameters have an ORDER BY */
    unsigned direct_count; /* of the parameters before that */
    struct ast_option hypothetical;
};

/* Each part is without a name if it is left out. */
struct ast_operator {
    struct ast_relation function, restriction, join, commutator, negator;
    struct ast_option merges, hashes;
    bool sets_restriction, sets_join; /* of ALTER; without a name it is NONE */
};

/* The clauses that CREATE and ALTER share. A zero stands for one that is left out. */
struct ast_routine_options {
    char volatility, parallel; /* the first letter of the word */
    bool has_strict, strict, has_security, security_definer, has_leakproof, leakproof;
    float cost, rows;
    unsigned set_count;
    struct ast_set *sets; /* SET and RESET */
    int function_only_at; /* the position of the first clause that a procedure cannot have */
};

struct ast_create_function {
    struct ast_signature signature;
    char *modes;                 /* of each parameter, as pg_proc.proargmodes */
    struct ast_type_name result; /* without a name: left out */
    const char *body; /* NULL: it is RETURN or BEGIN ATOMIC, and these are its statements */
    unsigned statement_count;
    struct ast_statement *statements; /* RETURN is a SELECT */
    bool is_return;
    bool or_replace, returns_set;
    bool is_plpgsql, is_internal; /* with neither, the language is SQL */
    struct ast_routine_options options;
    const char *new_name, *new_schema; /* of ALTER; both NULL: it changes options */
    const char *comment;               /* of COMMENT; NULL: it goes */
    struct ast_aggregate aggregate;    /* of CREATE AGGREGATE */
    struct ast_operator parts;         /* of CREATE OPERATOR */
};

struct ast_create_cast {
    struct ast_type_name types[2]; /* source and target */
    struct ast_signature function; /* without a name: WITH INOUT, or WITHOUT FUNCTION */
    bool is_implicit, is_assignment, is_binary;
};

struct ast_call {
    struct ast_statement *query; /* a SELECT whose only target calls the procedure */
};
