/* answer_schemas.c: what the calls answer, as the `responses` of OpenAPI.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/rest/rest_internal.h"

#define JSON "application/json"
#define BYTES "application/octet-stream"
#define MESSAGE "message:string"
#define ROLE "role:string"
#define MEMBER                                                                                 \
    MESSAGE " name:string host:string peer_port:integer site:string votes:boolean "            \
            "voters:integer dry_run:boolean repeat_at:string details:string"

/* A shape is a type of JSON, "SHAPE[]" for an array, or "{NAME:SHAPE NAME:SHAPE}" for an object
 * with these fields. A question mark behind a shape allows null. */
static const struct answer {
    enum status (*handler)(struct rest_call *call, struct diag *diag);
    const char *media_type; /* NULL: the answer has no body */
    const char *shape;      /* of JSON */
    bool is_probe;          /* it answers the same with 503 */
} answers[] = {
    {rest__add_node, JSON, "{" MEMBER " invitation:object}", false},
    {rest__backup, JSON,
     "{backup_id:string status:string started_at:integer completed_at:integer? "
     "size_bytes:integer? location:string}",
     false},
    {rest__backup_begin, BYTES, NULL, false},
    {rest__backup_end, NULL, NULL, false},
    {rest__backup_read, BYTES, NULL, false},
    {rest__change_cluster_config, JSON, "{outcomes:object}", false},
    {rest__change_config, JSON, "{outcomes:object}", false},
    {rest__cluster_config, JSON,
     "{cluster_name:string sync_replication:boolean replication_factor:integer "
     "election_timeout_ms:integer heartbeat_interval_ms:integer}",
     false},
    {rest__config, JSON, "{settings:object version:string}", false},
    {rest__delete_node, JSON, "{" MEMBER "}", false},
    {rest__demote, JSON, "{" MEMBER "}", false},
    {rest__failover, JSON, "{" MESSAGE "}", false},
    {rest__finalize, JSON, "{" MESSAGE " cluster_version:string dry_run:boolean}", false},
    {rest__health, JSON, "{status:string version:string uptime_seconds:integer}", true},
    {rest__join, JSON,
     "{" MESSAGE " configuration:string key:string cluster_secret:string encrypted:boolean "
     "revocation_lists:string overrides:string}",
     false},
    {rest__liveness, JSON, "{" ROLE "}", true},
    {rest__logs, JSON, "string[]", false},
    {rest__maintenance, JSON, "{job_id:integer operation:string status:string}", false},
    {rest__maintenance_cancel, JSON, "{job_id:integer status:string}", false},
    {rest__maintenance_job, JSON, "{job_id:integer status:string nodes:object[]}", false},
    {rest__metrics, "text/plain", NULL, false},
    {rest__move_node, JSON, "{" MEMBER "}", false},
    {rest__openapi, JSON, "object", false},
    {rest__primary, JSON, "{" ROLE "}", true},
    {rest__promote, JSON, "{" MEMBER "}", false},
    {rest__query, JSON,
     "{success:boolean data:{columns:{name:string type:string?}[] rows:any[][] command:string "
     "notices:{severity:string message:string}[] rows_affected:integer "
     "execution_time_ms:number}}",
     false},
    {rest__readiness, JSON, "{" ROLE "}", true},
    {rest__recover, JSON,
     "{summary:string survivor:string survivor_site:string position:integer "
     "known_position:integer uncertain_commits:integer lost_positions:integer known:string "
     "uncertain:string lost:string}",
     false},
    {rest__reload, JSON, "{" MESSAGE " restart_needed_for:string[]}", false},
    {rest__remove_node, JSON, "{" MEMBER "}", false},
    {rest__replace, JSON, "{" MEMBER " invitation:object}", false},
    {rest__replica, JSON, "{" ROLE " lag_seconds:number?}", true},
    {rest__row, JSON, "object", false},
    {rest__rows, JSON, "object[]", false},
    {rest__scrub, JSON, "{" MESSAGE " nodes:string[]}", false},
    {rest__switchover, JSON, "{" MESSAGE "}", false},
    {rest__upgrade_node, JSON, "{" MESSAGE "}", false},
    {rest__web_file, "*/*", NULL, false},
};

static const char error_shape[] = "{code:string sqlstate:string message:string details:string? "
                                  "hint:string position:integer timestamp:integer}";

static bool
take(const char **at_io, const char *text)
{
    bool is_there = strncmp(*at_io, text, strlen(text)) == 0;
    *at_io += is_there ? strlen(text) : 0;
    return is_there;
}

static json_t *
take_word(const char **at_io)
{
    size_t size = strcspn(*at_io, ":[?} ");
    *at_io += size;
    return json_stringn(*at_io - size, size);
}

static json_t *
read_shape(const char **at_io)
{
    json_t *schema = NULL;
    if (take(at_io, "{")) {
        json_t *properties = json_object();
        do {
            json_t *name = take_word(at_io);
            *at_io += strlen(":");
            json_object_set_new(properties, json_string_value(name), read_shape(at_io));
            json_decref(name);
        } while (take(at_io, " "));
        *at_io += strlen("}");
        schema = json_pack("{s:s, s:o}", "type", "object", "properties", properties);
    } else {
        schema =
            take(at_io, "any") ? json_object() : json_pack("{s:o}", "type", take_word(at_io));
    }
    while (take(at_io, "[]")) {
        schema = json_pack("{s:s, s:o}", "type", "array", "items", schema);
    }
    if (take(at_io, "?")) {
        json_object_set_new(schema, "nullable", json_true());
    }
    return schema;
}

static json_t *
describe(const char *description, const struct answer *answer)
{
    const char *shape = answer->shape;
    if (answer->media_type == NULL) {
        return json_pack("{s:s}", "description", description);
    }
    return json_pack("{s:s, s:{s:{s:o}}}", "description", description, "content",
                     answer->media_type, "schema",
                     shape != NULL
                         ? read_shape(&shape)
                         : json_pack("{s:s, s:s}", "type", "string", "format", "binary"));
}

json_t *
rest__describe_error(void)
{
    return describe("An error.", &(struct answer){.media_type = JSON, .shape = error_shape});
}

json_t *
rest__describe_answers(const struct rest_route *route)
{
    json_t *responses =
        json_pack("{s:{s:s}}", "default", "$ref", "#/components/responses/error");
    for (size_t i = 0; i < ARRAY_SIZE(answers); i++) {
        if (answers[i].handler != route->handler) {
            continue;
        }
        json_object_set_new(responses, "2XX", describe("The result.", &answers[i]));
        if (answers[i].is_probe) {
            json_object_set_new(responses, "503",
                                describe("The probe has failed.", &answers[i]));
        }
    }
    return responses;
}
