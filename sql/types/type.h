/* type.h: SQL types as objects: what a type is, and what it can do with its values.
 *
 * Promises: numbers, names, lengths and text forms are PostgreSQL 15's. There is one object for
 *           each type, so that types are equal when their pointers are.
 * Thread:   constant objects and pure functions.
 * Fails:    bad text is 22P02, 22007, 22003 ... with PostgreSQL's message.
 * See:      types.def (one row a type), type_*.c (its operations).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/arena.h"
#include "base/status.h"
#include "storage/value/tuple.h"

#include <stdatomic.h>

/* How values of a type lie in a vector. */
enum physical {
    PHYSICAL_BOOL, /* uint8_t 0 or 1; also "char" as uint8_t */
    PHYSICAL_I16,
    PHYSICAL_I32, /* int4, date (days since 2000-01-01) */
    PHYSICAL_U32, /* oid and reg types */
    PHYSICAL_I64, /* int8, timestamp, timestamptz (microseconds since 2000-01-01) */
    PHYSICAL_F32,
    PHYSICAL_F64,
    PHYSICAL_WIDE,  /* 16 bytes: interval, uuid, time with time zone */
    PHYSICAL_BYTES, /* struct slice: all that varies in size */
};

/* How values of a type compare. Equal ones have the same bytes, except with PADDED and OWN. */
enum type_order {
    ORDER_U8,
    ORDER_I16,
    ORDER_I32,
    ORDER_U32,
    ORDER_I64,
    ORDER_WIDE,   /* memcmp() of the 16 bytes */
    ORDER_BYTES,  /* memcmp() */
    ORDER_PADDED, /* the same, without spaces at the end */
    ORDER_OWN,    /* as its `compare` and `hash` say */
};

struct interval {
    int64_t microseconds;
    int32_t days, months;
};

struct timetz {
    int64_t time; /* microseconds of the day */
    int32_t zone; /* seconds west of Greenwich */
    int32_t zero;
};

/* One value. `bytes` borrows. */
struct value {
    bool is_null;
    union {
        uint8_t b;
        int16_t i16;
        int32_t i32;
        uint32_t u32;
        int64_t i64;
        float f32;
        double f64;
        struct interval interval;
        struct timetz timetz;
        double point[2]; /* x, y */
        uint8_t wide[16];
        struct slice bytes;
    };
};

/* A text that is to become a value. */
struct text_style; /* sql/types/text_style.h */
struct styled_text {
    const struct type *type;
    int32_t typmod;
    struct slice text;
    const struct text_style *style; /* NULL: that of stored texts */
};

/* Objects whose names are the texts of a type, such as regclass. */
enum type_names {
    NAMES_NONE,
    NAMES_RELATION,
    NAMES_FUNCTION,
    NAMES_SIGNATURE, /* of a function, with its arguments */
    NAMES_OPERATOR,  /* with its operands */
    NAMES_ROLE,
    NAMES_SCHEMA,
    NAMES_DICTIONARY,
    NAMES_TYPE
};

/* What a type can do with its values, none of which is NULL. */
struct encoding_map;

/* A binary form with its texts in a client's encoding. */
struct binary_source {
    const struct type *type;
    int32_t typmod;
    struct slice bytes;
    const struct encoding_map *map; /* NULL: they are UTF8 */
};

/* Appends a text in another encoding: encoding_to_utf8() or encoding_from_utf8(). */
typedef enum status recode_fn(const struct encoding_map *map, struct slice text,
                              struct buf *out, struct diag *diag);

struct type_ops {
    enum status (*read)(const struct styled_text *source, struct arena *arena,
                        struct value *value_out, struct diag *diag);
    /* Appends the text. */
    void (*show)(const struct type *type, const struct value *value,
                 const struct text_style *style, struct buf *out);
    /* The wire's binary form. NULL: the bytes of `physical`, the highest first. */
    enum status (*receive)(const struct type *type, int32_t typmod, struct slice bytes,
                           struct arena *arena, struct value *value_out, struct diag *diag);
    enum status (*send)(const struct type *type, const struct value *value, struct buf *out,
                        struct diag *diag);
    /* Appends a binary form, with its texts converted by `each`. NULL: it has no texts. It
     * copies what is malformed, which `receive` then refuses. */
    enum status (*recode)(const struct binary_source *source, recode_fn *each, struct buf *out,
                          struct diag *diag);
    /* In place of the last three, for a type whose values consist of other values. */
    enum status (*receive_parts)(const struct binary_source *source, struct arena *arena,
                                 struct value *value_out, struct diag *diag);
    enum status (*send_parts)(const struct type *type, const struct value *value,
                              const struct encoding_map *map, struct buf *out,
                              struct diag *diag);
    /* ORDER_OWN only: below, equal to or above 0; equal values have equal hashes. */
    int (*compare)(const struct type *type, const struct value *a, const struct value *b);
    uint64_t (*hash)(const struct type *type, const struct value *value);
    /* ORDER_OWN only, may be NULL: a word to sort by. A lower word means a lower value. True:
     * all values with this word are equal. */
    bool (*abbreviate)(const struct value *value, uint64_t *word_out);
    /* Type modifiers, as in numeric(10,2). NULL: the type takes none.
     * read_typmod: what stands in the parentheses. apply_typmod: see value_apply_typmod().
     * format: the type's name with them. */
    enum status (*read_typmod)(const int32_t *modifiers, unsigned count, int32_t *typmod_out,
                               struct diag *diag);
    enum status (*apply_typmod)(const struct type *type, int32_t typmod, bool is_explicit,
                                struct value *value, struct arena *arena, struct diag *diag);
    void (*format)(const struct type *type, int32_t typmod, struct buf *out);
    enum type_names names;
};

/* Numbers without a sign of 64 bits (pg_lsn, xid8) lie as int64 with this bit turned: so their
 * order is that of int64. */
#define UNSIGNED_SIGN ((uint64_t)1 << 63)

/* Of an enum, in order. */
struct enum_label {
    int64_t value;
    const char *name;
};
struct enum_labels {
    unsigned count;
    const struct enum_label *items;
};

/* A field of a composite type. */
struct type_field {
    const char *name;
    const struct type *type;
    int32_t typmod;
    uint16_t attribute_no; /* from 1; dropped fields leave gaps */
    uint32_t collation;    /* its oid; 0: that of the type */
    uint32_t declared_oid; /* in a key program: of the type that `type` stands for; or 0 */
};

/* No value has a deeper type, so recursion over values does not check the stack. A composite
 * type itself may get deeper when one of its members is altered. */
#define TYPE_DEPTH_MAX 100U

struct type {
    uint32_t oid;         /* PostgreSQL's: goes over the wire and into catalogs */
    const char *name;     /* pg_type.typname: "int4" */
    const char *sql_name; /* format_type: "integer" */
    enum physical physical;
    enum type_order order;
    enum column_kind column_kind; /* 0: cannot be stored in a table */
    int16_t length;               /* pg_type.typlen */
    char align, storage;          /* typalign, typstorage */
    char category;                /* typcategory */
    bool preferred;
    uint32_t operator_class;       /* of B-trees, for pg_index */
    const struct type *acts_as;    /* the type whose operators it uses: text for varchar */
    const struct type *array_type; /* NULL: there are no arrays of it */
    const struct type *element_type;
    const struct type_ops *ops;
    uint32_t io[4];                              /* typinput, typoutput, typreceive, typsend */
    _Atomic(const struct enum_labels *) *labels; /* of an enum, else NULL */
    const struct type *base; /* of a domain: the type that it is made of; else NULL */
    int32_t base_typmod;
    uint32_t collation;   /* that COLLATE gave a domain or one of its bases; else 0 */
    unsigned field_count; /* of a composite type */
    const struct type_field *fields;
    const struct type *multirange; /* of a user's range type */
    bool has_domain_field;         /* a field is a domain or contains one */
    unsigned dropped_count;        /* of a composite type: attributes that are gone */
    unsigned depth; /* domains and composite types inside each other, this one included */
    const struct type_extras *extras; /* of an extension's type (func/func.h); else NULL */
};

/* TYPE_INT4, TYPE_INT4_ARRAY ...: arrays of one object, so that the name is a pointer. */
#define TYPE(id, ...) extern const struct type TYPE_##id[1], TYPE_##id##_ARRAY[1];
#define PSEUDO_TYPE(id, ...) extern const struct type TYPE_##id[1];
#include "sql/types/types.def"
#undef TYPE
#undef PSEUDO_TYPE
#define TYPE_INVALID ((const struct type *)NULL)

/* The catalog makes the types of users (sql/catalog/cache/known_types.c). */
struct type_description {
    uint32_t oid, array_oid;
    const char *name, *sql_name, *array_name, *array_sql_name;
    _Atomic(const struct enum_labels *) *labels; /* of an enum */
    const struct type *base;                     /* of a domain */
    int32_t base_typmod;
    uint32_t collation; /* of a domain; 0: that of its base */
    unsigned field_count;
    const struct type_field *fields;           /* of a composite type, else NULL */
    unsigned dropped_count;                    /* of a composite type */
    const struct type *subtype;                /* of a range; of a multirange its range */
    const struct type_description *multirange; /* of a range */
    const struct type *model; /* of an extension's type: the constant object that it acts as */
};
/* A range, or without `of->multirange` a multirange. */
void type_make_range(const struct type_description *of, struct type *type, struct type *array);
void type_make_composite(const struct type_description *of, struct type *type,
                         struct type *array);
void type_make_from_model(const struct type_description *of, struct type *type,
                          struct type *array);
void type_make_enum(const struct type_description *of, struct type *type, struct type *array);
/* A domain's values are its base type's. What they have to fulfil is the binder's affair. */
void type_make_domain(const struct type_description *of, struct type *type, struct type *array);
const struct enum_labels *type_labels(const struct type *type);
/* Are they one type, or forms of it that differ only in the labels of enums? NULL is fine. */
bool type_is_relabeled(const struct type *old, const struct type *now);
/* What a domain, or an array of one, is made of in the end; any other type itself. */
const struct type *type_without_domain(const struct type *type);
/* The length or precision that a domain, or an array of one, gives its values; else
 * `typmod`. */
int32_t type_base_typmod(const struct type *type, int32_t typmod);

/* Built-in types only; the catalog knows all (catalog_type_by_oid, catalog_find_type). */
const struct type *type_by_oid(uint32_t oid);      /* NULL: unknown number */
const struct type *type_by_name(const char *name); /* typname or a SQL spelling; NULL */
static inline uint32_t
type_oid(const struct type *type)
{
    return type == NULL ? 0 : type->oid;
}
unsigned physical_size(enum physical physical);
/* All types, for pg_type. */
const struct type *const *type_table(unsigned *count_out);
/* pg_type.typcollation. */
uint32_t type_collation(const struct type *type);
/* "integer[]", not the vectors of the catalogs, which compare as the texts that they are. */
bool type_is_array(const struct type *type);
/* smallint, integer or bigint? Values of the three are compared with each other as they are. */
static inline bool
type_is_integer(const struct type *type)
{
    return type == TYPE_INT2 || type == TYPE_INT4 || type == TYPE_INT8;
}
/* The type that has the name: of an array, its elements' type. */
static inline const struct type *
type_named(const struct type *type)
{
    return type->base == NULL && type_is_array(type) ? type->element_type : type;
}
/* The constant object by which an extension's code names its type; any other type itself. */
static inline const struct type *
type_model(const struct type *type)
{
    return type->extras != NULL ? type->acts_as : type;
}
static inline bool
type_is_composite(const struct type *type)
{
    return type->category == 'C';
}
/* A multirange is made, locked and dropped with its range; any other type by itself. */
static inline const struct type *
type_owner(const struct type *type)
{
    bool is_multirange = type->acts_as == TYPE_ANYMULTIRANGE && type != TYPE_ANYMULTIRANGE;
    return type->base == NULL && is_multirange ? type->element_type : type;
}
/* A composite type, or `record`: record.h reads the values of both. */
static inline bool
type_is_row(const struct type *type)
{
    return type->acts_as == TYPE_RECORD;
}
/* Is it the type `oid`, or built from it through arrays, domains and fields? */
bool type_contains(const struct type *type, uint32_t oid);
/* Has ALTER given a field inside `type` another type in `now`, which has the same oid? */
bool type_has_retyped_field(const struct type *type, const struct type *now);
/* Is it an enum or a composite type, or made of one? */
bool type_can_be_altered(const struct type *type);
/* Is it a domain, or built from one? */
bool type_contains_domain(const struct type *type);
/* The range of an integer type. */
void type_integer_range(const struct type *type, int64_t *min_out, int64_t *max_out);
static inline int64_t
value_integer(const struct type *type, const struct value *value)
{
    return type->physical == PHYSICAL_I16   ? value->i16
           : type->physical == PHYSICAL_I32 ? value->i32
                                            : value->i64;
}
/* `number` lies in the type's range. */
static inline struct value
value_of_integer(const struct type *type, int64_t number)
{
    return type->physical == PHYSICAL_I16   ? (struct value){.i16 = (int16_t)number}
           : type->physical == PHYSICAL_I32 ? (struct value){.i32 = (int32_t)number}
                                            : (struct value){.i64 = number};
}
/* Texts: text, varchar, char(n), name. Their text form is their bytes. */
static inline bool
type_is_text(const struct type *type)
{
    return type->category == 'S';
}
/* Do values of the type that are equal always have the same bytes, and no others? */
static inline bool
type_compares_bytes(const struct type *type)
{
    return type->order < ORDER_PADDED;
}
/* "numeric(10,2)", "character varying(20)"; of NULL "-". */
void type_format(const struct type *type, int32_t typmod, struct buf *out);
/* numeric(10, 2): the typmod of what stands in parentheses. 42601 if the type takes nothing. */
MUST_CHECK enum status type_read_typmod(const struct type *type, const int32_t *modifiers,
                                        unsigned count, int32_t *typmod_out, struct diag *diag);

/* regclass, regproc, regrole and regnamespace read and show numbers only here; names go through
 * the catalog by value_read() and value_show() of sql/func, which have a context. */
/* typmod as PostgreSQL's: varchar(n), char(n): n + 4; numeric(p,s): ((p << 16) | s) + 4; -1
 * none */
MUST_CHECK enum status value_from_text(const struct type *type, int32_t typmod,
                                       struct slice text, struct arena *arena,
                                       struct value *value_out, struct diag *diag);
/* Appends the text form; the value is not NULL. */
void value_to_text(const struct type *type, const struct value *value, struct buf *out);
/* The same two in the style that a session has set. */
MUST_CHECK enum status value_from_styled_text(const struct styled_text *source,
                                              struct arena *arena, struct value *value_out,
                                              struct diag *diag);
void value_to_styled_text(const struct type *type, const struct value *value,
                          const struct text_style *style, struct buf *out);
/* The wire's binary form. STATUS_UNSUPPORTED (0A000) for a type that has none here yet. */
MUST_CHECK enum status value_from_binary(const struct type *type, int32_t typmod,
                                         struct slice bytes, struct arena *arena,
                                         struct value *value_out, struct diag *diag);
MUST_CHECK enum status value_to_binary(const struct type *type, const struct value *value,
                                       struct buf *out, struct diag *diag);
/* The same two with texts in a client's encoding. `map` NULL: that is UTF8. */
MUST_CHECK enum status value_receive(const struct binary_source *source, struct arena *arena,
                                     struct value *value_out, struct diag *diag);
MUST_CHECK enum status value_send(const struct type *type, const struct value *value,
                                  const struct encoding_map *map, struct buf *out,
                                  struct diag *diag);
/* type_ops.recode of a binary form that is a text, perhaps behind a version below 128. */
MUST_CHECK enum status type_recode_text(const struct binary_source *source, recode_fn *each,
                                        struct buf *out, struct diag *diag);
/* Applies a length or precision: explicit casts cut, assignments fail (22001). */
MUST_CHECK enum status value_apply_typmod(const struct type *type, int32_t typmod,
                                          bool is_explicit, struct value *value,
                                          struct arena *arena, struct diag *diag);
/* Order as ORDER BY has it; both not NULL, of one type. */
int value_compare(const struct type *type, const struct value *a, const struct value *b);
/* equal values, equal hash */
uint64_t value_hash(const struct type *type, const struct value *value);
/* "char": one byte, above ASCII written as \ooo. */
uint8_t char_from_text(struct slice text);
struct slice char_to_text(uint8_t byte, uint8_t text[4]); /* lies in `text` */
/* Room in `out` for a value of `size` bytes as text. As PostgreSQL, 54000 when what begins at
 * `start` (a row, a line) would grow beyond 1 GB; 53200 when there is no memory. */
MUST_CHECK enum status value_make_room(struct buf *out, size_t start, size_t size,
                                       struct diag *diag);

/* A column of a tuple. */
void value_from_column(const struct type *type, const struct column_value *column,
                       struct value *value_out);
/* `scratch` (16 bytes) holds a fixed-size value's bytes. */
void value_to_column(const struct type *type, const struct value *value, uint8_t *scratch,
                     struct column_value *column_out);
