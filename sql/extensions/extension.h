/* extension.h: the extensions that are compiled in, as their folders describe them.
 *
 * Does not: know which of them a database has created (catalog/objects/extension.h).
 * Thread:   any; all descriptions are constant.
 * See:      ADR 0094.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "sql/func/func.h"
#include "sql/func/operator_class.h"

/* Computes one result. `v` are the arguments; a strict function sees no NULL. */
typedef enum status extension_fn(struct func_call *call, const struct value *v,
                                 struct value *out);

/* Takes the result of a query as texts, which are borrowed for one call or are NULL. */
struct extension_reader {
    enum status (*take_row)(struct extension_reader *reader, const char *const *texts);
    const struct type_field *columns; /* are set before the first row */
    unsigned column_count;
};

/* A call of a function that returns a set. */
struct extension_call {
    struct arena *arena; /* lasts as long as the call */
    struct sql_context *cx;
    const struct value *args;
    unsigned arg_count;
    const struct type_field *columns; /* of the result */
    unsigned column_count;
    /* Runs the statements of the text with the caller's rights, and reads the last one. */
    enum status (*query)(struct extension_call *call, const char *text,
                         struct extension_reader *reader);
    /* Adds a row to the result. Each text is read by the type of its column. */
    enum status (*give_row)(struct extension_call *call, const char *const *texts);
};

/* A call of a trigger function. */
struct extension_trigger {
    struct arena *arena; /* lasts as long as the row */
    struct sql_context *cx;
    const char *table, *operation; /* as TG_TABLE_NAME and TG_OP */
    bool is_before, is_for_row;
    unsigned argument_count;
    const char *const *arguments;
    unsigned column_count;
    const struct type_field *columns; /* a dropped one has the name "" */
    struct value *new; /* the function may change it, and returns it; NULL: there is none */
};

/* CREATE EXTENSION makes a function of each. */
struct extension_function {
    const char *name;
    const char *symbol; /* pg_proc.prosrc. It is stored and finds `run`, so it never changes. */
    /* It has one of these five; with none, a call answers 0A000. */
    extension_fn *run; /* is called as a user's function is */
    func_fn batch;     /* is called as a built-in function is, so an index can hold it */
    enum status (*rows)(struct extension_call *call);       /* of one that returns a set */
    enum status (*trigger)(struct extension_trigger *call); /* of one that returns trigger */
    const char *sql;                                        /* a body in SQL */
    enum volatility volatility;
    bool is_pure; /* it is STABLE as in PostgreSQL, but `batch` reads its arguments only */
    bool is_parallel_unsafe;
    const struct type *result;
    const struct type *args[FUNC_ARGS_DECLARED_MAX]; /* up to the first NULL */
    const char *arg_names[FUNC_ARGS_DECLARED_MAX];   /* NULL: it has none */
    bool takes_nulls;                                /* it is not strict */
    bool returns_set;                                /* then it has `rows` or `sql` */
    unsigned column_count; /* so many of the last `args` are its OUT parameters */
    const char *signs[2];  /* of the operators that it computes with `batch` */
    const char *aggregate; /* of which it is the transition function; NULL: none */
    const char *since;     /* the version that has added it; NULL: all versions have it */
};
/* The fields that each one has. Types of arguments come last; NULL stands for none. */
#define EXTENSION_FUNCTION(sql_name, stored_symbol, code, kind, result_type, ...)              \
    .name = (sql_name), .symbol = (stored_symbol), .run = (code),                              \
    .volatility = VOLATILITY_##kind, .result = (result_type), .args = {__VA_ARGS__}

/* The same for an immutable function with `batch`. */
#define EXTENSION_BATCH(sql_name, stored_symbol, code, result_type, ...)                       \
    EXTENSION_FUNCTION(sql_name, stored_symbol, NULL, IMMUTABLE, result_type, __VA_ARGS__),    \
        .batch = (code)
/* The same for an immutable function in SQL. */
#define EXTENSION_SQL(sql_name, body, result_type, ...)                                        \
    EXTENSION_FUNCTION(sql_name, "", NULL, IMMUTABLE, result_type, __VA_ARGS__), .sql = (body)
/* DEFINE_ROWS() for a static function with any number of arguments. */
#define EXTENSION_ROWS(name)                                                                   \
    static PROTOTYPE(name);                                                                    \
    DEFINE_ROWS(name, call->arg_count)
/* A row of type_extras.casts. Its code is that of the function with this symbol. */
#define EXTENSION_CAST(from_, to_, context_, extension, symbol, code)                          \
    {                                                                                          \
        (from_), (to_), CAST_##context_, CAST_FUNC,                                            \
        {                                                                                      \
            .name = (symbol), .result = (to_), .arg_count = 1, .args = FUNC_TYPES(from_),      \
            .strict = true, .run = (code), .origin = &(const struct func_origin)               \
            {                                                                                  \
                (extension), (symbol), 0, NULL                                                 \
            }                                                                                  \
        }                                                                                      \
    }

/* A setting whose value is a number. Only a database with the extension shows its default
 * and checks new values. So a reader takes the default in place of a bad one. */
struct extension_setting {
    const char *extension, *name, *value; /* the default */
    double min, max;
    const char *about;
};

/* All options that an object of a foreign-data wrapper is about to have. */
struct wrapper_options {
    struct sql_context *cx;
    enum option_holder { OF_WRAPPER_OR_SERVER, OF_FOREIGN_TABLE, OF_FOREIGN_COLUMN } owner;
    unsigned count;
    const char **names, **values;
    bool may_name_files; /* the role has the privileges of pg_read_server_files */
    /* Fails as COPY FROM would with the options, of which `left_out` is not passed. */
    enum status (*check_as_copy)(const struct wrapper_options *options, const char *left_out);
    /* Fails unless option `no` has a Boolean value. */
    enum status (*check_boolean)(const struct wrapper_options *options, unsigned no);
};

/* A foreign-data wrapper, which has the name of its extension. */
struct extension_wrapper {
    enum status (*validate)(const struct wrapper_options *options);
    /* The option of a table that names its file. The others are those of COPY FROM, and a true
     * option of a column puts that column into COPY's option of the same name. */
    const char *file_option;
};

struct extension {
    const char *name, *version, *comment;
    /* The other versions that PostgreSQL 15 installs, from the oldest one up to a NULL. They
     * can be created if `has_older_members`: `since` then says all that they lack. */
    const char *const *older_versions;
    bool has_older_members;
    bool needs_utf8; /* in another database, its types would give other answers */
    bool is_trusted; /* the privilege CREATE on the database is enough to create it */
    /* Its objects are in pg_catalog of every database, whether it is created or not. */
    bool is_built_in;
    uint32_t fixed_id;    /* not 0: every database has it, with this id */
    const char *required; /* an extension whose types it may name; NULL: none */
    const char *language; /* a built-in language that is its member; NULL: none */
    /* Not NULL: it brings a text search dictionary of its own name. This is the symbol of the
     * function that applies it (catalog/objects/dictionary.h). */
    const char *dictionary;
    const struct extension_function *functions;
    unsigned function_count;
    /* The models of its types, each of which acts as itself. A model's name is stored. In
     * `functions`, the model's `array_type` stands for the array of the type. A composite
     * model has only a name and fields, and that of a domain only a name and a base. */
    const struct type *types;
    unsigned type_count;
    const char *const *constraints;    /* by type: those of a domain, as in CREATE DOMAIN */
    const struct index_method *method; /* NULL: it brings none */
    const struct extension_wrapper *wrapper; /* NULL: it brings none */
    const struct operator_class *classes;
    unsigned class_count;
    const struct extension_setting *settings;
    unsigned setting_count;
    /* PostgreSQL's members that only its own indexes and handlers use. They are in no catalog,
     * and their names answer 0A000. The list ends with a NULL. NULL: there is none. */
    const char *const *unbuilt_functions;
    const char *unbuilt_type;
};

#define EXTENSION_NAMES(...) ((const char *const[]){__VA_ARGS__, NULL})
#define EXTENSION_VERSIONS(...) EXTENSION_NAMES(__VA_ARGS__)

enum type_io { IO_INPUT, IO_OUTPUT, IO_RECEIVE, IO_SEND, IO_COUNT }; /* as in type.io */

/* In the order of their folders, from 0. NULL: there are no more. */
const struct extension *extension_at(unsigned no);
/* NULL: it is not built. */
const struct extension *extension_by_name(const char *name);
/* Its versions from 0, the default one last. NULL: there are no more. */
const char *extension_version_at(const struct extension *extension, unsigned no);
/* Returns the number of the version for extension_version_at(), or -1. */
int extension_version_no(const struct extension *extension, const char *version);
/* Does the version have a member that came with `since`, which may be NULL? */
bool extension_version_has(const struct extension *extension, const char *version,
                           const char *since);
bool extension_version_is_built(const struct extension *extension, const char *version);
/* NULL: it is not built. */
const struct extension_function *extension_function(const char *extension, const char *symbol);
/* The end of the name of the function type.io[no], behind type_extras.io_name. */
const char *extension_io_suffix(enum type_io no);
/* Also finds those of base types (func/base_type.h). */
const struct type *extension_model(const char *name);
const struct extension_setting *extension_setting(const char *name);
