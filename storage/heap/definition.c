/* definition.c: tables and indexes as bytes of the log (see table.h, docs/format/tuple.md).
 * SPDX-License-Identifier: Apache-2.0 */
#include "base/errors.h"
#include "storage/heap/table.h"

#define DEFINITION_VERSION 1
#define TABLE_VERSION_DISCARDED 4 /* has discarded columns, too */
#define TABLE_VERSION_FLAGS 3     /* has storage flags, too */
#define TABLE_VERSION_MISSING 2   /* has values for rows that lack a column */
#define INDEX_VERSION_COMPUTED 2  /* has a program */
#define INDEX_VERSION_INVERTED 3  /* has terms, and a program that may be empty */
#define INDEX_VERSION_KEY_FLAGS 4 /* as 2 with more flags; the program may be empty */
#define INDEX_VERSION_WORDS 5     /* as 3, with TERMS_WORDS or a later kind */
#define DEFINITION_PLACED 128     /* a tablespace follows, then a definition of any version */

enum { INDEX_UNIQUE = 1, INDEX_DEFERRABLE = 2, INDEX_NULLS_NOT_DISTINCT = 4, INDEX_FLAGS = 7 };
enum { COLUMN_DESCENDING = 1, COLUMN_NULLS_FIRST = 2, COLUMN_TERMS_SHIFT = 2 };

/* Its version is also the lowest one whose readers understand a definition. */
static enum status
check_version(const char *what, unsigned version, unsigned newest, struct diag *diag)
{
    return version <= newest
               ? STATUS_OK
               : diag_fail(diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
                           "%s definition needs a reader of format %u, this binary reads %u",
                           what, version, newest);
}

static void
put_tablespace(struct buf *out, uint32_t tablespace)
{
    if (tablespace != 0) {
        buf_u8(out, DEFINITION_PLACED);
        buf_u32(out, tablespace);
    }
}

static unsigned
read_version(struct reader *reader, uint32_t *tablespace_out)
{
    unsigned version = read_u8(reader);
    if (version != DEFINITION_PLACED) {
        return version;
    }
    *tablespace_out = read_u32(reader);
    return *tablespace_out == 0 ? 0 : read_u8(reader); /* no definition has version 0 */
}

static bool
kind_known(unsigned kind)
{
    return kind >= COLUMN_BOOL && kind <= COLUMN_KIND_LAST;
}

void
table_missing_values(const struct table_definition *definition, unsigned count,
                     struct column_value *values_out)
{
    unsigned known = 0;
    if (definition->missing.size > 0) {
        known = MIN(count, tuple_column_count(definition->missing));
        tuple_decode(definition->missing, definition->kinds, known, values_out);
    }
    for (unsigned i = known; i < count; i++) {
        values_out[i] = (struct column_value){.is_null = true};
    }
}

void
table_decode_row(const struct table_definition *definition, struct slice tuple, unsigned count,
                 struct column_value *values_out)
{
    unsigned stored = tuple_column_count(tuple);
    if (UNLIKELY(stored < count)) {
        table_missing_values(definition, count, values_out);
    }
    tuple_decode(tuple, definition->kinds, MIN(stored, count), values_out);
}

void
table_definition_encode(struct buf *out, const struct table_definition *definition)
{
    ASSERT(definition->column_count <= TUPLE_COLUMNS_MAX);
    uint8_t version = definition->missing.size > 0 ? TABLE_VERSION_MISSING : DEFINITION_VERSION;
    for (unsigned i = 0; i < definition->column_count; i++) {
        version = definition->storage_flags[i] != 0 ? TABLE_VERSION_FLAGS : version;
    }
    version = definition->has_discarded ? TABLE_VERSION_DISCARDED : version;
    put_tablespace(out, definition->tablespace);
    buf_u8(out, version);
    buf_u16(out, (uint16_t)definition->column_count);
    for (unsigned i = 0; i < definition->column_count; i++) {
        buf_u8(out, (uint8_t)definition->kinds[i]);
    }
    if (version >= TABLE_VERSION_MISSING) {
        buf_bytes(out, definition->missing);
    }
    if (version >= TABLE_VERSION_FLAGS) {
        buf_append(out, definition->storage_flags, definition->column_count);
    }
    for (unsigned i = 0; definition->has_discarded && i < definition->column_count; i++) {
        buf_u8(out, definition->is_discarded[i]);
    }
}

enum status
table_definition_decode(struct slice bytes, struct table_definition *definition_out,
                        struct diag *diag)
{
    memset(definition_out, 0, sizeof(*definition_out));
    struct reader reader = reader_make(bytes);
    unsigned version = read_version(&reader, &definition_out->tablespace);
    TRY(check_version("table", version, TABLE_VERSION_DISCARDED, diag));
    unsigned count = read_u16(&reader);
    bool good = version >= DEFINITION_VERSION && count <= TUPLE_COLUMNS_MAX;
    for (unsigned i = 0; good && i < count; i++) {
        unsigned kind = read_u8(&reader);
        good = kind_known(kind);
        definition_out->kinds[i] = (enum column_kind)kind;
    }
    if (good && version >= TABLE_VERSION_MISSING) {
        struct slice missing = definition_out->missing = read_bytes(&reader);
        good = missing.size == 0
                   ? version >= TABLE_VERSION_FLAGS
                   : tuple_is_plain(missing) &&
                         tuple_check(missing, definition_out->kinds, count, NULL) == STATUS_OK;
    }
    for (unsigned i = 0; good && version >= TABLE_VERSION_FLAGS && i < count; i++) {
        definition_out->storage_flags[i] = read_u8(&reader);
        good = definition_out->storage_flags[i] <= (COLUMN_NOT_PACKED | COLUMN_STAYS_IN_ROW);
    }
    for (unsigned i = 0; good && version >= TABLE_VERSION_DISCARDED && i < count; i++) {
        unsigned mark = read_u8(&reader);
        definition_out->is_discarded[i] = mark == 1;
        definition_out->has_discarded |= mark == 1;
        good = mark <= 1;
    }
    definition_out->column_count = good ? count : 0;
    if (!good || !reader_done(&reader)) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "bytes that are no table definition (%zu bytes, version %u)",
                         bytes.size, version);
    }
    return STATUS_OK;
}

void
index_definition_encode(struct buf *out, const struct index_definition *definition)
{
    ASSERT(definition->column_count <= INDEX_COLUMNS_MAX);
    uint8_t flags = (definition->unique ? INDEX_UNIQUE : 0) |
                    (definition->deferrable ? INDEX_DEFERRABLE : 0) |
                    (definition->nulls_not_distinct ? INDEX_NULLS_NOT_DISTINCT : 0);
    uint8_t version = index_is_inverted(definition)  ? INDEX_VERSION_INVERTED
                      : flags > INDEX_UNIQUE         ? INDEX_VERSION_KEY_FLAGS
                      : definition->program.size > 0 ? INDEX_VERSION_COMPUTED
                                                     : DEFINITION_VERSION;
    for (unsigned i = 0; i < definition->column_count; i++) {
        version = definition->columns[i].terms >= TERMS_WORDS ? INDEX_VERSION_WORDS : version;
    }
    put_tablespace(out, definition->tablespace);
    buf_u8(out, version);
    buf_u8(out, flags);
    buf_u32(out, definition->index.v);
    buf_u32(out, definition->table.v);
    buf_u8(out, (uint8_t)definition->column_count);
    for (unsigned i = 0; i < definition->column_count; i++) {
        const struct index_column *column = &definition->columns[i];
        buf_u16(out, column->column_no);
        buf_u8(out, (uint8_t)column->kind);
        buf_u8(out, (uint8_t)((column->descending ? COLUMN_DESCENDING : 0) |
                              (column->nulls_first ? COLUMN_NULLS_FIRST : 0) |
                              column->terms << COLUMN_TERMS_SHIFT));
    }
    if (version >= INDEX_VERSION_COMPUTED) {
        ASSERT(definition->read_count <= INDEX_READS_MAX);
        buf_u8(out, (uint8_t)definition->read_count);
        for (unsigned i = 0; i < definition->read_count; i++) {
            buf_u16(out, definition->reads[i]);
        }
        buf_bytes(out, definition->program);
    }
}

static bool
has_terms(unsigned version)
{
    return version == INDEX_VERSION_INVERTED || version == INDEX_VERSION_WORDS;
}

static bool
terms_fit(const struct index_column *column, unsigned version)
{
    if (!has_terms(version)) {
        return column->terms == TERMS_NONE;
    }
    if (column->terms == TERMS_VALUE) {
        return version >= INDEX_VERSION_WORDS;
    }
    if (column->terms == TERMS_WORDS || column->terms >= TERMS_SPLIT_FIRST) {
        return version >= INDEX_VERSION_WORDS &&
               (column->kind == COLUMN_BYTES || column->kind == COLUMN_CASELESS ||
                column->kind == COLUMN_ASCII_CASELESS ||
                (column->kind == COLUMN_ARRAY && column->terms != TERMS_WORDS));
    }
    return column->terms == TERMS_ELEMENTS
               ? column->kind == COLUMN_ARRAY
               : column->kind == COLUMN_JSONB &&
                     (column->terms == TERMS_PATHS || column->terms == TERMS_PATHS_AND_NAMES);
}

static bool
read_index_column(struct reader *reader, unsigned version, struct index_column *column)
{
    column->column_no = read_u16(reader);
    unsigned kind = read_u8(reader);
    unsigned flags = read_u8(reader);
    column->kind = (enum column_kind)kind;
    column->descending = (flags & COLUMN_DESCENDING) != 0;
    column->nulls_first = (flags & COLUMN_NULLS_FIRST) != 0;
    column->terms = (uint8_t)(flags >> COLUMN_TERMS_SHIFT);
    return kind_known(kind) && terms_fit(column, version) &&
           (column->column_no < TUPLE_COLUMNS_MAX || column->column_no == COLUMN_COMPUTED);
}

static bool
read_program(struct reader *reader, unsigned version, struct index_definition *definition)
{
    unsigned count = read_u8(reader);
    bool good = count <= INDEX_READS_MAX;
    for (unsigned i = 0; good && i < count; i++) {
        definition->reads[i] = read_u16(reader);
        good = definition->reads[i] < TUPLE_COLUMNS_MAX;
    }
    definition->read_count = good ? count : 0;
    definition->program = read_bytes(reader);
    return good &&
           (definition->program.size > 0 || (version > INDEX_VERSION_COMPUTED && count == 0));
}

static bool
has_computed(const struct index_definition *definition)
{
    for (unsigned i = 0; i < definition->column_count; i++) {
        if (definition->columns[i].column_no == COLUMN_COMPUTED) {
            return true;
        }
    }
    return false;
}

enum status
index_definition_decode(struct slice bytes, struct index_definition *definition_out,
                        struct diag *diag)
{
    memset(definition_out, 0, sizeof(*definition_out));
    struct reader reader = reader_make(bytes);
    unsigned version = read_version(&reader, &definition_out->tablespace);
    TRY(check_version("index", version, INDEX_VERSION_WORDS, diag));
    unsigned flags = read_u8(&reader);
    definition_out->unique = (flags & INDEX_UNIQUE) != 0;
    definition_out->deferrable = (flags & INDEX_DEFERRABLE) != 0;
    definition_out->nulls_not_distinct = (flags & INDEX_NULLS_NOT_DISTINCT) != 0;
    definition_out->index.v = read_u32(&reader);
    definition_out->table.v = read_u32(&reader);
    unsigned count = read_u8(&reader);
    bool inverted = has_terms(version);
    bool flags_fit = version == INDEX_VERSION_KEY_FLAGS
                         ? flags > INDEX_UNIQUE && flags <= INDEX_FLAGS
                         : flags <= (inverted ? 0U : INDEX_UNIQUE);
    bool good =
        version >= DEFINITION_VERSION && flags_fit && count > 0 && count <= INDEX_COLUMNS_MAX;
    for (unsigned i = 0; good && i < count; i++) {
        good = read_index_column(&reader, version, &definition_out->columns[i]);
    }
    definition_out->column_count = good ? count : 0;
    good = good &&
           (version == DEFINITION_VERSION || read_program(&reader, version, definition_out)) &&
           (definition_out->program.size > 0 || !has_computed(definition_out));
    if (!good || !reader_done(&reader)) {
        return diag_fail(diag, STATUS_CORRUPT, SQLSTATE_DATA_CORRUPTED,
                         "bytes that are no index definition (%zu bytes, version %u)",
                         bytes.size, version);
    }
    return STATUS_OK;
}
