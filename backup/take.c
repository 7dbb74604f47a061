/* take.c: see take.h. The SQL connection finds the node and logs in; the pages come over the
 * node's REST port, with the same credentials (cli/http.h).
 * SPDX-License-Identifier: Apache-2.0 */
#include "backup/take.h"
#include "backup/chain.h"
#include "base/errors.h"
#include "base/thread.h"
#include "cli/http.h"
#include "storage/page/pages_stream.h"

#include <inttypes.h>
#include <openssl/crypto.h>
#include <stdlib.h>
#include <sys/stat.h>

#define ANSWER_SECONDS 600 /* a backup begins with a checkpoint */
#define MISSING_BASE_HINT                                                                      \
    "If that backup is lost, take a full one, or name another base with --base-backup."

struct taking {
    struct tool *tool;
    const struct take_options *options;
    PGconn *session;
    int api_port;
    struct buf answer;
    struct new_file output;
    uint64_t base_id;           /* of --base-backup; 0: the node chooses */
    uint64_t old_id;            /* of the backup at --output; 0: none that can be read */
    struct backup_head head;    /* id 0: the node has not begun */
    struct master_keys masters; /* of --key-file */
    struct backup_key key;
    uint64_t size_bytes;
};

/* ---- the backups that are there ---- */

static enum status
read_head(struct taking *taking, const char *path, struct backup_head *head_out,
          struct diag *diag)
{
    struct backup_reader reader;
    enum status status = backup_reader_open(&reader, taking->tool->env.vfs, path, diag);
    *head_out = status == STATUS_OK ? reader.head : (struct backup_head){0};
    backup_reader_close(&reader);
    return status;
}

/* A file in the folder of --output that builds on the old backup; NULL: none. With
 * `accepts_copy`, there is none if the old backup is there under some name. */
static enum status
find_needer(struct taking *taking, bool accepts_copy, const char **path_out, struct diag *diag)
{
    struct listing listing;
    const char *dir = tool_parent(taking->tool, taking->options->output);
    enum status status = listing_read(taking->tool, dir, "", &listing, diag);
    *path_out = NULL;
    for (size_t i = 0; i < listing.count; i++) {
        const struct listed_file *file = &listing.files[i];
        if (accepts_copy && file->head.id == taking->old_id) {
            *path_out = NULL;
            break;
        }
        *path_out = file->head.base_id == taking->old_id ? file->path : *path_out;
    }
    free(listing.files);
    return status;
}

/* The node does not know all: its data directory may have been put back to an older copy. */
static enum status
refuse_replacing_base(struct taking *taking, struct diag *diag)
{
    const char *path = NULL;
    TRY(find_needer(taking, false, &path, diag));
    if (path == NULL && taking->base_id != taking->old_id) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_DUPLICATE_OBJECT,
              "\"%s\" cannot be replaced, because %s builds on it", taking->options->output,
              path != NULL ? arena_printf(&taking->tool->arena, "\"%s\"", path)
                           : "the new backup");
    diag_hint(diag, "Choose another --output.");
    return STATUS_CONFLICT;
}

/* A full backup replaces any full one, because a job with fixed names begins each chain so. */
static void
warn_of_lost_base(struct taking *taking)
{
    const char *path = NULL;
    if (find_needer(taking, true, &path, NULL) == STATUS_OK && path != NULL) {
        fflush(stdout);
        fprintf(stderr,
                "WARNING: \"%s\" builds on the replaced backup, and cannot be restored without "
                "it\nHINT: To keep older chains, give each full backup a name of its own.\n",
                path);
    }
}

/* A killed run may have left a whole backup at --output, so it can be replaced. But a fixed
 * name in a nightly job must not destroy one that is needed. See ADR 0089. */
static enum status
read_old_files(struct taking *taking, struct diag *diag)
{
    const struct take_options *options = taking->options;
    struct backup_head base, old;
    struct stat there;
    if (options->base != NULL) {
        TRY(read_head(taking, options->base, &base, diag));
        taking->base_id = base.id;
    }
    if (stat(options->output, &there) != 0 || there.st_size == 0) {
        return STATUS_OK;
    }
    struct diag why = {0};
    enum status status = read_head(taking, options->output, &old, &why);
    taking->old_id = old.id;
    if (options->type == BACKUP_FULL && (status != STATUS_OK || old.type == BACKUP_FULL)) {
        return STATUS_OK;
    }
    if (status != STATUS_OK) {
        diag_fail(diag, STATUS_CONFLICT, SQLSTATE_DUPLICATE_OBJECT,
                  "\"%s\" is a backup, which others may build on", options->output);
        diag_detail(diag, "It cannot be read: %s.", why.message);
        diag_hint(diag, "Choose another --output.");
        return STATUS_CONFLICT;
    }
    return refuse_replacing_base(taking, diag);
}

/* Reads the files of `chain`, from number `first` on, that `other` does not have. */
static enum status
check_unshared(struct chain *chain, size_t first, const struct chain *other, struct diag *diag)
{
    for (size_t i = first; i < chain->count; i++) {
        bool is_shared = false;
        for (size_t k = 0; k < other->count; k++) {
            is_shared |= other->files[k].head.id == chain->files[i].head.id;
        }
        TRY(is_shared ? STATUS_OK : backup_reader_check(&chain->files[i], diag));
    }
    return STATUS_OK;
}

/* Damage in a base of both backups is no reason to keep the old one, so that base is not
 * read. */
static bool
is_old_chain_better(struct taking *taking, struct diag *why)
{
    struct chain old, new = {0};
    bool is_better = false;
    if (chain_open(taking->tool, taking->output.path, &old, NULL) == STATUS_OK) {
        enum status status = chain_open(taking->tool, taking->output.partial_path, &new, why);
        status = status == STATUS_OK ? check_unshared(&new, 1, &old, why) : status;
        is_better = status != STATUS_OK && check_unshared(&old, 0, &new, NULL) == STATUS_OK;
    }
    chain_close(&old);
    chain_close(&new);
    return is_better;
}

/* The node chooses its newest backup as the base, which somebody may have written elsewhere,
 * deleted or damaged. Such a file does not take the place of one that can be restored. */
static enum status
refuse_losing_chain(struct taking *taking, struct diag *diag)
{
    struct diag why = {0};
    if (taking->old_id == 0 || !is_old_chain_better(taking, &why)) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_CONFLICT, SQLSTATE_DUPLICATE_OBJECT,
              "\"%s\" is not replaced, because the new backup could not be restored there",
              taking->output.path);
    diag_detail(diag, "%s.", why.message);
    diag_hint(diag, MISSING_BASE_HINT);
    return STATUS_CONFLICT;
}

/* Otherwise it is only a warning, because backups are also moved to other storage. */
static void
warn_of_missing_base(struct taking *taking)
{
    struct diag why = {0};
    struct chain chain;
    if (chain_open(taking->tool, taking->output.path, &chain, &why) != STATUS_OK) {
        fflush(stdout);
        fprintf(stderr, "WARNING: %s\nHINT: " MISSING_BASE_HINT "\n", why.message);
    }
    chain_close(&chain);
}

/* ---- the node ---- */

static enum status
connect_node(struct taking *taking, struct diag *diag)
{
    TRY(tool_connect(taking->tool, &taking->session, diag));
    taking->api_port = connect_api_port(taking->session);
    if (taking->api_port != 0) {
        return STATUS_OK;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_CONNECTION_FAILURE,
              "the server does not tell its REST port");
    diag_detail(diag, "%s", PQerrorMessage(taking->session));
    diag_hint(diag, "--host and --port must name a node of RustyDB.");
    return STATUS_INVALID;
}

/* Takes `fields`. The answer is in taking->answer. */
static enum status
call(struct taking *taking, const char *path, json_t *fields, struct diag *diag)
{
    char *text = json_dumps(fields, 0);
    ASSERT(text != NULL);
    struct http_request request = {
        .port = taking->api_port, .patience_s = ANSWER_SECONDS, .path = path, .json = text};
    int code = http_post_for_bytes(taking->session, &request, &taking->answer);
    json_decref(fields);
    free(text);
    if (code == 200) {
        return STATUS_OK;
    }
    json_t *error =
        code == 0 ? NULL
                  : json_loadb((const char *)taking->answer.data, taking->answer.size, 0, NULL);
    if (error == NULL) {
        diag_fail(diag, STATUS_IO, SQLSTATE_CONNECTION_FAILURE,
                  "the node does not answer on its REST port %d", taking->api_port);
        diag_hint(diag, "See that the node runs and this port is open, and repeat the backup.");
        return STATUS_IO;
    }
    diag_fail(diag, STATUS_INVALID, SQLSTATE_OBJECT_NOT_IN_PREREQUISITE_STATE, "%s",
              verb_text(error, "message"));
    diag_detail(diag, "%s", verb_text(error, "details"));
    diag_hint(diag, "%s",
              code == 401 || code == 403 ? "Name a superuser with --user."
                                         : verb_text(error, "hint"));
    json_decref(error);
    return STATUS_INVALID;
}

static enum status
begin(struct taking *taking, struct diag *diag)
{
    const struct take_options *options = taking->options;
    size_t size = 0;
    uint64_t replaces_id = options->type == BACKUP_FULL ? 0 : taking->old_id;
    struct hex_text base = backup_id_text(taking->base_id), old = backup_id_text(replaces_id);
    TRY(call(taking, "/api/v1/backups/begin",
             json_pack("{s:s, s:s*, s:s*, s:i}", "type", backup_type_name(options->type),
                       "base_id", taking->base_id != 0 ? base.text : NULL, "replaces_id",
                       replaces_id != 0 ? old.text : NULL, "rate_mb", (int)options->rate_mb),
             diag));
    TRY(backup_head_decode(buf_slice(&taking->answer), &taking->head, &size, diag));
    memcpy(taking->key.bytes, taking->answer.data + size,
           MIN(taking->answer.size - size, (size_t)BACKUP_KEY_BYTES));
    taking->head.is_compressed = options->compress;
    return STATUS_OK;
}

/* The node is told in any case; the first error stays in `diag`. */
static enum status
report(struct taking *taking, enum status status, struct diag *diag)
{
    struct diag own = {0};
    json_t *fields = json_pack("{s:s}", "id", backup_id_text(taking->head.id).text);
    if (status != STATUS_OK) {
        json_t *failure = json_string(diag->message); /* NULL if it is not UTF-8 */
        json_object_set_new(fields, "failure",
                            failure != NULL ? failure : json_string("unknown"));
    } else {
        char *location = realpath(taking->options->output, NULL);
        json_object_set_new(fields, "location", json_string(location));
        json_object_set_new(fields, "size_bytes", json_integer((json_int_t)taking->size_bytes));
        json_object_set_new(fields, "verified", json_boolean(taking->options->scratch != NULL));
        free(location);
    }
    if (call(taking, "/api/v1/backups/end", fields, &own) != STATUS_OK && status == STATUS_OK) {
        fprintf(stderr,
                "WARNING: the backup is good, but v$backup_history does not say so: %s\n"
                "HINT: Repeat it if later backups are to build on it.\n",
                own.message);
    }
    return status;
}

/* ---- the file ---- */

/* An encrypted node has given a key already; --key-file goes before it. */
static enum status
choose_key(struct taking *taking, struct diag *diag)
{
    if (taking->masters.count > 0) {
        backup_head_encrypt(&taking->head, &taking->masters, &taking->key);
    }
    if (taking->options->encrypt && !taking->head.is_encrypted) {
        return keys_refuse("--encrypt needs a key, and this node is not encrypted",
                           "Give --key-file; `openssl rand -hex 32` makes a key.", diag);
    }
    return STATUS_OK;
}

/* A piece of the backup that one thread writes while the node reads the next. */
struct piece {
    struct backup_writer *writer;
    struct buf bytes;
    enum status status;
    struct diag diag;
};

static void
write_piece(void *arg)
{
    struct piece *piece = arg;
    piece->status = backup_writer_write(piece->writer, buf_slice(&piece->bytes), &piece->diag);
}

/* Writes the piece, and replaces it with the next one. That is empty at the end. */
static enum status
pass_piece(struct taking *taking, struct piece *piece, struct diag *diag)
{
    struct thread thread;
    TRY(thread_start(&thread, THREAD_BACKGROUND, "backup", write_piece, piece, diag));
    enum status status =
        call(taking, "/api/v1/backups/read",
             json_pack("{s:s}", "id", backup_id_text(taking->head.id).text), diag);
    thread_join(&thread);
    if (piece->status != STATUS_OK) {
        *diag = piece->diag;
        return piece->status;
    }
    struct buf spare = piece->bytes;
    piece->bytes = taking->answer;
    taking->answer = spare;
    return status;
}

static enum status
write_pages(struct taking *taking, struct diag *diag)
{
    size_t record_bytes = stream_record_bytes(taking->head.page_size);
    struct backup_writer writer = {.file = taking->output.file,
                                   .frame_bytes =
                                       BACKUP_FRAME_BYTES_MAX / record_bytes * record_bytes,
                                   .thread_count = taking->options->thread_count};
    TRY(backup_writer_begin(&writer, &taking->head, &taking->key, diag));
    struct piece piece = {.writer = &writer};
    enum status status;
    do {
        status = pass_piece(taking, &piece, diag);
    } while (status == STATUS_OK && piece.bytes.size > 0);
    buf_deinit(&piece.bytes);
    TRY(status);
    TRY(backup_writer_end(&writer, diag));
    taking->size_bytes = writer.size_bytes;
    return STATUS_OK;
}

static enum status
verify(struct taking *taking, struct diag *diag)
{
    const struct take_options *options = taking->options;
    struct chain chain;
    enum status status = chain_open(taking->tool, taking->output.partial_path, &chain, diag);
    if (status == STATUS_OK) {
        chain.thread_count = options->thread_count;
        backup_reader_set_key(&chain.files[0], &taking->key);
        status = chain_unlock(taking->tool, &chain, options->key_file, options->home, diag);
    }
    if (status == STATUS_OK) {
        status = chain_verify(taking->tool, &chain, options->scratch, diag);
    }
    chain_close(&chain);
    return status;
}

static enum status
make_file(struct taking *taking, struct diag *diag)
{
    const struct backup_head *head = &taking->head;
    bool verifies = taking->options->scratch != NULL;
    TRY(choose_key(taking, diag));
    enum status status = write_pages(taking, diag);
    if (status == STATUS_LIMIT) {
        diag_hint(diag, "Make room for the file, add --compress, or choose another --output.");
    }
    TRY(status);
    TRY(verifies ? verify(taking, diag) : STATUS_OK);
    TRY(refuse_losing_chain(taking, diag));
    TRY(new_file_publish(taking->tool, &taking->output, diag));
    printf("%s backup %s of node %s is in %s: %" PRIu64 " bytes%s%s\n",
           backup_type_name(head->type), backup_id_text(head->id).text, head->node_name,
           taking->output.path, taking->size_bytes, head->is_encrypted ? ", encrypted" : "",
           verifies ? ", verified" : "");
    printf("log position %" PRIu64 ", state hash %s\n", head->position,
           backup_hash_text(head->state_hash).text);
    if (taking->old_id != 0) {
        printf("it replaces backup %s\n", backup_id_text(taking->old_id).text);
        warn_of_lost_base(taking);
    }
    if (head->base_id != 0) {
        printf("a restore also needs backup %s\n", backup_id_text(head->base_id).text);
        warn_of_missing_base(taking);
    }
    return STATUS_OK;
}

enum status
take_backup(struct tool *tool, const struct take_options *options, struct diag *diag)
{
    struct taking taking = {.tool = tool, .options = options};
    enum status status = new_file_open(tool, options->output, NEW_BACKUP, &taking.output, diag);
    status = status == STATUS_OK ? read_old_files(&taking, diag) : status;
    /* The keys come first: a backup that has begun keeps its base from being replaced. */
    if (status == STATUS_OK) {
        status = tool_read_keys(tool, options->key_file, NULL, &taking.masters, diag);
    }
    status = status == STATUS_OK ? connect_node(&taking, diag) : status;
    status = status == STATUS_OK ? begin(&taking, diag) : status;
    if (status == STATUS_OK) {
        status = report(&taking, make_file(&taking, diag), diag);
    }
    new_file_close(&taking.output);
    PQfinish(taking.session);
    buf_deinit(&taking.answer);
    master_keys_wipe(&taking.masters);
    OPENSSL_cleanse(&taking.key, sizeof(taking.key));
    return status;
}
