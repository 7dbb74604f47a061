/* event_trigger.c: see event_trigger.h. SPDX-License-Identifier: Apache-2.0 */
#include "sql/catalog/objects/event_trigger.h"
#include "base/release.h"
#include "sql/catalog/access/access_rows.h"
#include "sql/catalog/builtin.h"
#include "sql/catalog/objects/object_rows.h"
#include "sql/catalog/rows/change.h"
#include "sql/catalog/rows/rows.h"
#include "sql/catalog/views/views.h"

static struct event_trigger *
read_trigger(struct sql_context *cx, const struct value *v)
{
    const struct slice name = v[COL_RUSTYDB_EVENT_TRIGGER_EVTNAME].bytes,
                       event = v[COL_RUSTYDB_EVENT_TRIGGER_EVTEVENT].bytes;
    struct event_trigger *one = arena_new(cx->arena, struct event_trigger);
    *one = (struct event_trigger){.id = v[COL_RUSTYDB_EVENT_TRIGGER_OID].u32,
                                  .function = v[COL_RUSTYDB_EVENT_TRIGGER_EVTFOID].u32,
                                  .name = arena_strndup(cx->arena, name.data, name.size),
                                  .event = arena_strndup(cx->arena, event.data, event.size),
                                  .mode = v[COL_RUSTYDB_EVENT_TRIGGER_EVTENABLED].b,
                                  .tags = v[COL_RUSTYDB_EVENT_TRIGGER_EVTTAGS]};
    return one;
}

enum status
catalog_event_triggers(struct sql_context *cx, struct event_trigger **list_out)
{
    struct catalog_scan scan;
    bool found;
    *list_out = NULL;
    enum status status = catalog__has_table(cx, RUSTYDB_EVENT_TRIGGER_OID, &found);
    if (status != STATUS_OK || !found) {
        return status;
    }
    TRY(catalog__scan(cx, EVENT_TRIGGER_NAME_INDEX, NULL, 0, &scan));
    while ((status = catalog__scan_next(cx, &scan, &found)) == STATUS_OK && found) {
        *list_out = read_trigger(cx, catalog__scan_copy(cx, &scan));
        list_out = &(*list_out)->next;
    }
    catalog__scan_close(&scan);
    return status;
}

enum status
catalog_find_event_trigger(struct sql_context *cx, const char *name, uint32_t id,
                           struct event_trigger **trigger_out)
{
    struct event_trigger *one;
    TRY(catalog_event_triggers(cx, &one));
    while (one != NULL && (name != NULL ? strcmp(one->name, name) != 0 : one->id != id)) {
        one = one->next;
    }
    *trigger_out = one;
    return STATUS_OK;
}

enum status
catalog_require_event_triggers(struct sql_context *cx, const char *what)
{
    return catalog__require_table(cx, RUSTYDB_EVENT_TRIGGER_OID, RELEASE_NUMBER(0, 6, 1), what);
}

static enum status
delete_row(struct sql_context *cx, uint32_t id)
{
    const struct value key = value_oid(id);
    TRY(catalog__delete_where(cx, EVENT_TRIGGER_OID_INDEX, &key, 1));
    return catalog__finish_change(cx);
}

static enum status
add_owner(struct sql_context *cx, struct event_trigger *trigger)
{
    struct object_id id;
    TRY(object_id_next(cx->txn, &id, cx->diag));
    trigger->id = id.v;
    return securable_store(
        cx, &(struct securable){.ref = {ACL_EVENT_TRIGGER, id.v, 0}, .owner = sql_role(cx)});
}

enum status
catalog_put_event_trigger(struct sql_context *cx, struct event_trigger *trigger)
{
    TRY(trigger->id == 0 ? add_owner(cx, trigger) : delete_row(cx, trigger->id));
    const struct value row[] = {
        [COL_RUSTYDB_EVENT_TRIGGER_OID] = value_oid(trigger->id),
        [COL_RUSTYDB_EVENT_TRIGGER_EVTNAME] = value_text(trigger->name),
        [COL_RUSTYDB_EVENT_TRIGGER_EVTEVENT] = value_text(trigger->event),
        [COL_RUSTYDB_EVENT_TRIGGER_EVTFOID] = value_oid(trigger->function),
        [COL_RUSTYDB_EVENT_TRIGGER_EVTENABLED] = value_char((char)trigger->mode),
        [COL_RUSTYDB_EVENT_TRIGGER_EVTTAGS] = trigger->tags,
    };
    TRY(catalog__insert(cx, RUSTYDB_EVENT_TRIGGER_OID, row));
    return catalog__finish_change(cx);
}

enum status
catalog_drop_event_trigger(struct sql_context *cx, uint32_t id)
{
    TRY(catalog__drop_securable(cx, id));
    TRY(catalog__drop_comments(cx, id));
    return delete_row(cx, id);
}

/* pg_event_trigger is no query, because its table is missing until finalize. */
enum status
view_event_triggers(const struct table_def *table, struct sql_context *cx,
                    struct value **values_out, unsigned *row_count_out)
{
    struct view_rows rows;
    struct event_trigger *one;
    view_rows_init(&rows, table, cx);
    TRY(catalog_event_triggers(cx, &one));
    for (; one != NULL; one = one->next) {
        struct securable object;
        TRY(securable_load(cx, (struct object_ref){ACL_EVENT_TRIGGER, one->id, 0}, &object));
        struct value *v = view_rows_add(&rows);
        v[COL_PG_EVENT_TRIGGER_OID] = value_oid(one->id);
        v[COL_PG_EVENT_TRIGGER_EVTNAME] = value_text(one->name);
        v[COL_PG_EVENT_TRIGGER_EVTEVENT] = value_text(one->event);
        v[COL_PG_EVENT_TRIGGER_EVTOWNER] = value_oid(object.owner);
        v[COL_PG_EVENT_TRIGGER_EVTFOID] = value_oid(one->function);
        v[COL_PG_EVENT_TRIGGER_EVTENABLED] = value_char((char)one->mode);
        v[COL_PG_EVENT_TRIGGER_EVTTAGS] = one->tags;
    }
    return view_rows_give(&rows, values_out, row_count_out);
}

/* ---- command tags ---- */

static bool
is_listed(const char *list, const char *item)
{
    const size_t size = strlen(item);
    for (const char *at = list; size > 0 && (at = strstr(at, item)) != NULL; at++) {
        if (at[-1] == '|' && at[size] == '|') {
            return true;
        }
    }
    return false;
}

enum event_tag_kind
event_tag_kind(const char *tag)
{
    static const char *const verbs[] = {"CREATE ", "ALTER ", "DROP "};
    static const char objects[] =
        "|ACCESS METHOD|AGGREGATE|CAST|COLLATION|CONVERSION|DOMAIN|EXTENSION|"
        "FOREIGN DATA WRAPPER|FOREIGN TABLE|FUNCTION|INDEX|LANGUAGE|MATERIALIZED VIEW|OPERATOR|"
        "OPERATOR CLASS|OPERATOR FAMILY|POLICY|PROCEDURE|PUBLICATION|ROUTINE|RULE|SCHEMA|"
        "SEQUENCE|SERVER|STATISTICS|SUBSCRIPTION|TABLE|TEXT SEARCH CONFIGURATION|"
        "TEXT SEARCH DICTIONARY|TEXT SEARCH PARSER|TEXT SEARCH TEMPLATE|TRANSFORM|TRIGGER|TYPE|"
        "USER MAPPING|VIEW|";
    static const char others[] =
        "|ALTER DEFAULT PRIVILEGES|ALTER LARGE OBJECT|COMMENT|CREATE TABLE AS|DROP OWNED|GRANT|"
        "IMPORT FOREIGN SCHEMA|REFRESH MATERIALIZED VIEW|REVOKE|SECURITY LABEL|SELECT INTO|";
    static const char silent_objects[] = "|DATABASE|EVENT TRIGGER|ROLE|TABLESPACE|";
    static const char silent_others[] =
        "|ALTER SYSTEM|ANALYZE|BEGIN|CALL|CHECKPOINT|CLOSE|CLUSTER|COMMIT|COPY|DEALLOCATE|"
        "DECLARE CURSOR|DELETE|DISCARD|DO|EXECUTE|EXPLAIN|FETCH|GRANT ROLE|INSERT|LISTEN|LOAD|"
        "LOCK TABLE|MERGE|MOVE|NOTIFY|PREPARE|REASSIGN OWNED|REINDEX|RELEASE|RESET|REVOKE ROLE|"
        "ROLLBACK|SAVEPOINT|SELECT|SET|SHOW|TRUNCATE TABLE|UNLISTEN|UPDATE|VACUUM|";
    const char *object = "";
    if (strchr(tag, '|') != NULL) {
        return EVENT_TAG_UNKNOWN;
    }
    for (size_t i = 0; i < ARRAY_SIZE(verbs); i++) {
        object =
            strncmp(tag, verbs[i], strlen(verbs[i])) == 0 ? tag + strlen(verbs[i]) : object;
    }
    return is_listed(objects, object) || is_listed(others, tag) ? EVENT_TAG_FIRES
           : is_listed(silent_objects, object) || is_listed(silent_others, tag)
               ? EVENT_TAG_SILENT
               : EVENT_TAG_UNKNOWN;
}
