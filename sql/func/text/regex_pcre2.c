/* regex_pcre2.c: see regex_pcre2.h.
 *
 * regex_translate.c brings the pattern into PCRE2's spelling. Whether there is a match, PCRE2
 * tells as PostgreSQL does; where it ends, it does not: it takes the first alternative that
 * matches, PostgreSQL the longest match (or the shortest, by the pattern's first quantifier).
 * So PCRE2's other matcher, which finds all matches at a place, tells the end, and the common
 * one is then held to that end, for the groups. Patterns with back references, which the other
 * matcher does not know, keep PCRE2's choice.
 *
 * Time. PCRE2 tries one start after the other, and each may read on to the end: a*b on a
 * million a's. So a search gets a few starts. If they do not do, the other matcher reads the
 * text once for all starts together (`scan`: any characters, then the pattern), which tells
 * whether there is a match, and by the starts that it is allowed, where the first one begins:
 * linear, but for the logarithm of the distance. Back references have PCRE2's way and a limit.
 * From one start the other matcher may read all of a long text, and asks nobody meanwhile:
 * there it gets the pattern with a callout before each part (`patient`), so that the statement
 * can be ended.
 * SPDX-License-Identifier: Apache-2.0 */
#define PCRE2_CODE_UNIT_WIDTH 8
#include "sql/func/text/regex_pcre2.h"
#include "base/errors.h"
#include "sql/func/implement.h"
#include "sql/func/text/regex_translate.h"

#include <pcre2.h>
#include <stdlib.h>

#define MATCH_STEPS_MAX 5000000 /* from one start; beyond it 54000 */
#define MATCH_STEPS_FEW 4000    /* before another way is tried */
#define STARTS_FEW 16
#define START_STEPS 8
#define CALLOUTS_UNCHECKED 128U
#define UNWATCHED_WORK                                                                         \
    ((size_t)1 << 30) /* bytes of text times the square of the pattern's size */
#define WORKSPACE_MIN 1024
#define WORKSPACE_MAX (1 << 20)

/* In the statement's arena; PCRE2 allocates from there, too, so nothing has to be freed. */
struct pcre2_regex {
    pcre2_code *code;
    pcre2_match_data *match;
    pcre2_match_context *limits;
    struct arena *arena;
    struct slice pattern;
    struct regex_options options;
    bool by_length, shortest;
    size_t wanted_end;    /* SIZE_MAX: any */
    unsigned starts;      /* left to the search */
    pcre2_code *scans[2]; /* for short and for long texts, made when they are needed */
    size_t last_start;    /* that `scan` may take */
    pcre2_code *patient;  /* for long texts, made when it is needed */
    size_t long_bytes;    /* a text beyond this size is long for this pattern */
    unsigned callout_count;
};

/* What the numbers of callouts stand for; the last one is PCRE2's, of those it adds itself. */
enum { CALLOUT_END = 1, CALLOUT_START = 2, CALLOUT_SCAN = 3, CALLOUT_PART = 255 };

static void *
allocate(size_t size, void *arena)
{
    return arena_alloc(arena, size);
}
static void
release(void *memory, void *arena)
{
    UNUSED(memory);
    UNUSED(arena);
}

static enum status
bad_regex(struct func_call *call, const char *message)
{
    return diag_fail(call->diag, STATUS_INVALID, SQLSTATE_INVALID_REGULAR_EXPRESSION,
                     "invalid regular expression: %s", message);
}

static enum status
wait_for_finalize(struct func_call *call, const char *what)
{
    diag_fail(call->diag, STATUS_UNSUPPORTED, SQLSTATE_FEATURE_NOT_SUPPORTED,
              "%s in an index or partition key needs cluster version %s", what,
              release_text(OWN_MATCHER_SINCE).text);
    diag_hint(call->diag, "Run `rusty-db-cluster finalize`, after which indexes are rebuilt.");
    return STATUS_UNSUPPORTED;
}

/* What PostgreSQL calls those mistakes that are left to PCRE2. */
static const char *
message_of(int error)
{
    switch (error) {
    case PCRE2_ERROR_CLASS_RANGE_ORDER:
    case PCRE2_ERROR_CLASS_INVALID_RANGE:
        return "invalid character range";
    case PCRE2_ERROR_UNKNOWN_POSIX_CLASS:
        return "invalid character class";
    case PCRE2_ERROR_PATTERN_TOO_LARGE:
        return "regular expression is too complex";
    default:
        return NULL;
    }
}

/* PCRE2 asks this where a try begins, where the whole pattern has matched, and of each
 * character that a scan passes. 0: go on; above: not this way; below: give up. */
static int
answer_callout(pcre2_callout_block *block, void *data)
{
    struct pcre2_regex *regex = data;
    if (++regex->callout_count % CALLOUTS_UNCHECKED == 0) {
        waiter_check_soon();
    }
    if (waiter_work(START_STEPS)) {
        return PCRE2_ERROR_CALLOUT;
    }
    switch (block->callout_number) {
    case CALLOUT_START:
        return regex->starts-- == 0 ? PCRE2_ERROR_MATCHLIMIT : 0;
    case CALLOUT_SCAN:
        return block->current_position > regex->last_start;
    case CALLOUT_PART:
        return 0;
    default:
        return regex->wanted_end != SIZE_MAX && block->current_position != regex->wanted_end;
    }
}

static uint32_t
pcre2_options_of(const struct regex_options *options)
{
    uint32_t caseless = options->caseless ? PCRE2_CASELESS : 0;
    return PCRE2_UTF | PCRE2_NO_UTF_CHECK | PCRE2_UCP | PCRE2_NO_AUTO_POSSESS |
           caseless | /* answer_callout() makes it give digits back */
           (options->dot_excludes_newline ? 0 : PCRE2_DOTALL) |
           (options->multiline ? PCRE2_MULTILINE | PCRE2_ALT_CIRCUMFLEX : PCRE2_DOLLAR_ENDONLY);
}

static pcre2_code *
compile_text(struct arena *arena, const char *text, uint32_t options, int *error_out)
{
    PCRE2_SIZE at = 0;
    pcre2_general_context *memory = pcre2_general_context_create(allocate, release, arena);
    pcre2_compile_context *context = pcre2_compile_context_create(memory);
    (void)pcre2_set_newline(context, PCRE2_NEWLINE_LF);
    waiter_check_soon();
    return pcre2_compile((PCRE2_SPTR)text, strlen(text), options, error_out, &at, context);
}

static enum status
compile_source(struct func_call *call, struct arena *arena, const struct regex_source *source,
               struct pcre2_regex *out)
{
    if (source->unsupported != NULL) {
        return source->is_unbuilt ? func__unsupported(call, source->unsupported)
                                  : wait_for_finalize(call, source->unsupported);
    }
    if (source->fault != NULL) {
        return bad_regex(call, source->fault);
    }
    int error = 0;
    pcre2_general_context *memory = pcre2_general_context_create(allocate, release, arena);
    const char *text =
        arena_printf(arena, "(?C%d)(?:%.*s)(?C%d)", CALLOUT_START, (int)source->text.size,
                     source->text.size > 0 ? (const char *)source->text.data : "", CALLOUT_END);
    out->code = compile_text(arena, text, pcre2_options_of(&source->options), &error);
    if (out->code == NULL && error == PCRE2_ERROR_LOOKBEHIND_NOT_FIXED_LENGTH) {
        return wait_for_finalize(call, "a lookbehind of no fixed length");
    }
    if (out->code == NULL) {
        char message[128] = "";
        const char *known = message_of(error);
        (void)pcre2_get_error_message(error, (PCRE2_UCHAR *)message, sizeof message);
        return bad_regex(call, known != NULL ? known : message);
    }
    out->match = pcre2_match_data_create_from_pattern(out->code, memory);
    out->limits = pcre2_match_context_create(memory);
    (void)pcre2_set_callout(out->limits, answer_callout, out);
    size_t size = 0; /* the DFA matcher compares all its states with each other at each byte */
    (void)pcre2_pattern_info(out->code, PCRE2_INFO_SIZE, &size);
    size *= 1 + source->count_max / 8;
    out->long_bytes = UNWATCHED_WORK / (size * size);
    out->by_length = !source->has_backreference;
    out->shortest = source->shortest;
    out->wanted_end = SIZE_MAX;
    return STATUS_OK;
}

enum status
regex_pcre2__compile(struct func_call *call, struct arena *arena, struct slice pattern,
                     const struct regex_options *options, struct pcre2_regex **regex_out)
{
    struct pcre2_regex *out = *regex_out = arena_new(arena, struct pcre2_regex);
    out->arena = arena;
    if (options->syntax != REGEX_ADVANCED) {
        return wait_for_finalize(call, "a basic or extended regular expression (b, e)");
    }
    struct regex_source source;
    regex_translate(pattern, *options, &source);
    enum status status = compile_source(call, arena, &source, out);
    regex_source_deinit(&source);
    out->options = *options;
    out->pattern = pattern;
    return status;
}

static enum status
report_match(struct func_call *call, int rc, bool *found)
{
    *found = rc >= 0;
    TRY(waiter_report_work(call->diag));
    if (rc < 0 && rc != PCRE2_ERROR_NOMATCH) {
        return diag_fail(call->diag, STATUS_LIMIT, SQLSTATE_PROGRAM_LIMIT_EXCEEDED,
                         "regular expression failed: regular expression is too complex");
    }
    return STATUS_OK;
}

static const uint8_t *
subject_of(struct slice text)
{
    static const uint8_t empty[1] = {0};
    return text.data != NULL ? text.data : empty;
}

/* PCRE2's common matcher, from `from` on; `starts`: how many it may try. */
static int
match_once(struct pcre2_regex *regex, struct slice text, size_t from, uint32_t options,
           unsigned starts, uint32_t steps)
{
    regex->starts = starts;
    (void)pcre2_set_match_limit(regex->limits, steps);
    return pcre2_match(regex->code, subject_of(text), text.size, from,
                       PCRE2_NO_UTF_CHECK | options, regex->match, regex->limits);
}

/* Its other one, of which `code` may be the scan. */
static int
match_longest(struct func_call *call, struct pcre2_regex *regex, const pcre2_code *code,
              struct slice text, size_t from, uint32_t options, unsigned starts)
{
    int rc = PCRE2_ERROR_DFA_WSSIZE;
    regex->wanted_end = SIZE_MAX;
    (void)pcre2_set_match_limit(regex->limits, MATCH_STEPS_MAX);
    for (size_t size = WORKSPACE_MIN; rc == PCRE2_ERROR_DFA_WSSIZE && size <= WORKSPACE_MAX;
         size *= 4) {
        struct arena_mark mark = arena_mark(call->arena);
        int *workspace = arena_alloc(call->arena, sizeof(int) * size);
        regex->starts = starts;
        rc = pcre2_dfa_match(code, subject_of(text), text.size, from,
                             PCRE2_NO_UTF_CHECK | options, regex->match, regex->limits,
                             workspace, size);
        arena_rewind(call->arena, mark);
    }
    return rc;
}

/* The pattern once more, between other callouts. */
static enum status
compile_again(struct func_call *call, struct pcre2_regex *regex, const char *before,
              const char *behind, bool is_patient, pcre2_code **code_out)
{
    struct regex_source source;
    int error = 0;
    regex_translate(regex->pattern, regex->options, &source);
    struct arena *arena = regex->arena;
    const char *text =
        arena_printf(arena, "%s(?:%.*s)%s", before, (int)source.text.size,
                     source.text.size > 0 ? (const char *)source.text.data : "", behind);
    *code_out = compile_text(
        arena, text, pcre2_options_of(&source.options) | (is_patient ? PCRE2_AUTO_CALLOUT : 0),
        &error);
    regex_source_deinit(&source);
    return *code_out != NULL ? STATUS_OK : bad_regex(call, "regular expression is too complex");
}

/* Does a match begin in [from, last_start]? Its end, or that of another, in *end_out. */
static enum status
scan_for(struct func_call *call, struct pcre2_regex *regex, struct slice text, size_t from,
         size_t last_start, bool *found, size_t *end_out)
{
    bool is_long = text.size - from > regex->long_bytes;
    pcre2_code **scan = &regex->scans[is_long];
    if (*scan == NULL) {
        TRY(compile_again(call, regex, "(?:(?s:.)(?C3))*", "", is_long, scan));
    }
    regex->last_start = last_start;
    int rc =
        match_longest(call, regex, *scan, text, from, PCRE2_ANCHORED | PCRE2_DFA_SHORTEST, 0);
    if (rc >= 0) {
        *end_out = pcre2_get_ovector_pointer(regex->match)[1];
    }
    return report_match(call, rc, found);
}

/* The first place in [from, text.size] where a match begins: some way before its end. */
static enum status
find_start(struct func_call *call, struct pcre2_regex *regex, struct slice text, size_t from,
           bool *found, size_t *start_out)
{
    size_t end = text.size, ignored;
    TRY(scan_for(call, regex, text, from, text.size, found, &end));
    if (!*found) {
        return STATUS_OK;
    }
    size_t low = from, high = end; /* the first start is in [low, high] */
    for (size_t back = STARTS_FEW; low + back < high; back *= 8) {
        bool earlier = false;
        TRY(scan_for(call, regex, text, from, end - back, &earlier, &ignored));
        if (!earlier) {
            low = end - back + 1;
            break;
        }
        high = end - back;
        if (end - from <= back * 8) {
            break;
        }
    }
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        bool earlier = false;
        TRY(scan_for(call, regex, text, from, middle, &earlier, &ignored));
        if (earlier) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    *start_out = low;
    return STATUS_OK;
}

enum status
regex_pcre2__exists(struct func_call *call, struct pcre2_regex *regex, struct slice text,
                    bool *found)
{
    size_t end;
    regex->wanted_end = SIZE_MAX;
    if (!regex->by_length) {
        return report_match(call, match_once(regex, text, 0, 0, UINT32_MAX, MATCH_STEPS_MAX),
                            found);
    }
    int rc = match_once(regex, text, 0, 0, STARTS_FEW, MATCH_STEPS_FEW);
    return rc == PCRE2_ERROR_MATCHLIMIT ? scan_for(call, regex, text, 0, text.size, found, &end)
                                        : report_match(call, rc, found);
}

/* The pattern in the form that suits so much text. */
static enum status
choose_code(struct func_call *call, struct pcre2_regex *regex, size_t text_bytes,
            const pcre2_code **code_out)
{
    bool is_long = text_bytes > regex->long_bytes;
    if (is_long && regex->patient == NULL) {
        TRY(compile_again(call, regex, "(?C2)", "(?C1)", true, &regex->patient));
    }
    *code_out = is_long ? regex->patient : regex->code;
    return STATUS_OK;
}

/* The place of the match that PostgreSQL takes, in the first two of regex->match's offsets. */
static enum status
find_place(struct func_call *call, struct pcre2_regex *regex, struct slice text, size_t from,
           bool *found)
{
    uint32_t options = regex->shortest ? PCRE2_DFA_SHORTEST : 0;
    const pcre2_code *code = NULL;
    TRY(choose_code(call, regex, text.size - from, &code));
    int rc = match_longest(call, regex, code, text, from, options, STARTS_FEW);
    if (rc == PCRE2_ERROR_MATCHLIMIT) {
        size_t start = from;
        TRY(find_start(call, regex, text, from, found, &start));
        if (!*found) {
            return STATUS_OK;
        }
        rc = match_longest(call, regex, code, text, start, options | PCRE2_ANCHORED, 1);
    }
    return report_match(call, rc, found);
}

enum status
regex_pcre2__search(struct func_call *call, struct pcre2_regex *regex, struct slice text,
                    size_t from, bool with_groups, bool *found)
{
    uint32_t options = 0;
    regex->wanted_end = SIZE_MAX;
    if (regex->by_length) {
        TRY(find_place(call, regex, text, from, found));
        if (!*found || !with_groups) {
            return STATUS_OK;
        }
        const PCRE2_SIZE *spans = pcre2_get_ovector_pointer(regex->match);
        from = spans[0];
        regex->wanted_end = spans[1];
        options = PCRE2_ANCHORED;
    }
    return report_match(
        call, match_once(regex, text, from, options, UINT32_MAX, MATCH_STEPS_MAX), found);
}

unsigned
regex_pcre2__group_count(const struct pcre2_regex *regex)
{
    uint32_t count = 0;
    (void)pcre2_pattern_info(regex->code, PCRE2_INFO_CAPTURECOUNT, &count);
    return count;
}

bool
regex_pcre2__group(const struct pcre2_regex *regex, unsigned group, struct match_place *out)
{
    const PCRE2_SIZE *spans = pcre2_get_ovector_pointer(regex->match);
    bool is_there = group < pcre2_get_ovector_count(regex->match) &&
                    spans[2 * (size_t)group] != PCRE2_UNSET;
    *out = is_there
               ? (struct match_place){spans[2 * (size_t)group], spans[2 * (size_t)group + 1]}
               : (struct match_place){0};
    return is_there;
}
