/* table_prefetch.c: the pages that an effect on a row will need; see table_apply.h.
 * A failed read needs no report here: damage latches the pages, and apply meets any other
 * failure again.
 * SPDX-License-Identifier: Apache-2.0 */
#include "storage/btree/key.h"
#include "storage/heap/index/keys.h"
#include "storage/heap/index/row_keys.h"
#include "storage/heap/long_value.h"
#include "storage/heap/row_map.h"
#include "storage/heap/walk.h"
#include "storage/store_shared.h"

static void
prefetch_version(const struct heap *heap, struct row_id row, struct diag *diag)
{
    struct version_at at;
    if (row_map_read(heap, row, NULL, &at, diag) == STATUS_OK && !version_at_none(at)) {
        page_read_ahead(heap->pages, heap->space, at.page);
    }
}

static void
prefetch_leaf(const struct heap *heap, const struct generation *index,
              const struct effect *effect, struct diag *diag)
{
    const struct index_definition *definition = index->index_def;
    struct key_source source = {0};
    struct slice tuple = effect->bytes;
    if (key_source_tuple(&source, heap, definition, &tuple)) { /* else a key is a long value */
        struct scratch key;
        scratch_init(&key, key_bound(heap, definition, tuple));
        if (key_of_version(&key.buf, definition, heap->definition, tuple) != KEY_ABSENT) {
            struct btree tree = btree_of(heap->store, index);
            struct btree_entry entry = {.key = buf_slice(&key.buf), .row = effect->row};
            btree_read_ahead(&tree, entry, diag);
        }
        scratch_deinit(&key);
    }
    key_source_deinit(&source);
}

/* Computed keys and terms would cost as much again as apply spends on them. */
static bool
has_plain_keys(const struct generation *index)
{
    return generation_index_state(index) == INDEX_COMPLETE &&
           index->index_def->program.size == 0 && !index_is_inverted(index->index_def);
}

static void
prefetch_leaves(const struct heap *heap, const struct table_view *view,
                const struct effect *effect, struct diag *diag)
{
    if (view->index_count == 0 || effect->bytes.size == 0 ||
        tuple_check(effect->bytes, heap->definition->kinds, heap->definition->column_count,
                    diag) != STATUS_OK) {
        return;
    }
    struct walk old;
    bool has_old = false;
    walk_init(&old, heap, effect->row, NULL);
    if (effect->kind == EFFECT_INSERT || walk_newest(&old, &has_old, diag) == STATUS_OK) {
        for (unsigned i = 0; i < view->index_count; i++) {
            const struct generation *index = view->indexes[i];
            if (has_plain_keys(index) &&
                !(has_old &&
                  keys_equal(heap, index->index_def, old.version.tuple, effect->bytes))) {
                prefetch_leaf(heap, index, effect, diag);
            }
        }
    }
    walk_end(&old);
}

void
table_prefetch(struct store *store, const struct effect *effect, enum prefetch_step step)
{
    if (effect->kind == EFFECT_INSERT && step != PREFETCH_LEAVES) {
        return; /* new rows go to pages that were used just before */
    }
    const struct table_view *view = objects_table_apply(store, (struct xid){0}, effect->object);
    if (view == NULL || view->table->kind != OBJECT_TABLE) {
        return;
    }
    struct heap heap = heap_of(store, view->table);
    struct diag diag;
    diag_clear(&diag);
    if (step == PREFETCH_ROW_MAP) {
        row_map_read_ahead(&heap, effect->row);
    } else if (step == PREFETCH_VERSION) {
        prefetch_version(&heap, effect->row, &diag);
    } else {
        prefetch_leaves(&heap, view, effect, &diag);
    }
}
