/* crash_report.c: see crash_report.h.
 *
 * The handler runs in a process whose heap and locks cannot be trusted. So it allocates
 * nothing, writes to descriptors directly, and first sets a timer that kills the process if it
 * hangs.
 * SPDX-License-Identifier: Apache-2.0 */
#include "node/crash/crash_report.h"
#include "base/crash_context.h"
#include "base/hash.h"
#include "base/release.h"
#include "node/crash/crash_warning.h"
#include "node/services/services.h"
#include "sql/crash_key.h"

#include <execinfo.h>
#include <fcntl.h>
#include <limits.h>
#include <link.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

#define REPORT_SECONDS_MAX 5
#define FRAMES_MAX 64
#define SCRATCH_BYTES (4 * CRASH_TEXT_BYTES)

/* A signal handler gets no argument, and a process has one set of them. */
static struct {
    _Atomic(struct services *) services;
    atomic_flag is_reporting;
    atomic_uint warning_count; /* of threads that are warning their routers */
    bool is_installed;
    timer_t timer;
    uint64_t binary;
} reporter = {.is_reporting = ATOMIC_FLAG_INIT};

/* ---- the note ---- */

void
crashed_statement_write(const struct crashed_statement *crash, struct buf *out)
{
    buf_u64(out, crash->binary);
    buf_u64(out, crash->fingerprint);
    buf_u64(out, (uint64_t)crash->crashed_us);
    buf_append(out, crash->role, strlen(crash->role) + 1);
    buf_append(out, crash->node, strlen(crash->node) + 1);
    buf_append(out, crash->text, strlen(crash->text) + 1);
}

bool
crashed_statement_read(struct reader *in, struct crashed_statement *crash_out)
{
    *crash_out = (struct crashed_statement){0};
    crash_out->binary = read_u64(in);
    crash_out->fingerprint = read_u64(in);
    crash_out->crashed_us = (int64_t)read_u64(in);
    snprintf(crash_out->role, sizeof(crash_out->role), "%s", read_cstring(in));
    snprintf(crash_out->node, sizeof(crash_out->node), "%s", read_cstring(in));
    snprintf(crash_out->text, sizeof(crash_out->text), "%s", read_cstring(in));
    return !in->failed;
}

struct note_path {
    char text[PATH_MAX];
};

static struct note_path
note_path(const struct services *services)
{
    struct note_path path;
    snprintf(path.text, sizeof(path.text), "%s/last-crash", services->settings.paths_data_dir);
    return path;
}

bool
crash_note_read(const struct services *services, struct crashed_statement *crash_out)
{
    uint8_t bytes[SCRATCH_BYTES];
    int fd = open(note_path(services).text, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return false;
    }
    ssize_t size = read(fd, bytes, sizeof(bytes));
    close(fd);
    struct reader in = reader_make(slice_make(bytes, (size_t)MAX(size, 0)));
    return crashed_statement_read(&in, crash_out);
}

void
crash_note_remove(const struct services *services)
{
    (void)unlink(note_path(services).text);
}

/* The page cache outlives the process, so the note needs no sync. */
static bool
leave_note(const struct services *services, const struct crashed_statement *crash)
{
    uint8_t scratch[SCRATCH_BYTES];
    struct buf bytes = {.data = scratch, .capacity = sizeof(scratch)};
    crashed_statement_write(crash, &bytes);
    int fd = open(note_path(services).text, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    return fd >= 0 && write(fd, bytes.data, bytes.size) == (ssize_t)bytes.size;
}

/* ---- the binary ---- */

/* The first object is the program itself. Its notes contain the linker's build id. */
static int
hash_notes(struct dl_phdr_info *program, size_t size, void *hash_io)
{
    uint64_t *hash = hash_io;
    UNUSED(size);
    for (unsigned i = 0; i < program->dlpi_phnum; i++) {
        const ElfW(Phdr) *segment = &program->dlpi_phdr[i];
        if (segment->p_type == PT_NOTE) {
            const void *notes =
                (const void *)(program->dlpi_addr + segment->p_vaddr); /* NOLINT */
            *hash = hash64(slice_make(notes, segment->p_memsz), *hash);
        }
    }
    return 1;
}

uint64_t
crash_binary_id(void)
{
    uint64_t hash = 0;
    (void)dl_iterate_phdr(hash_notes, &hash);
    return hash;
}

/* ---- the handler ---- */

PRINTF_LIKE(2, 3)
static void
say(const struct services *services, const char *format, ...)
{
    char line[SCRATCH_BYTES];
    int used = snprintf(line, sizeof(line),
                        "%s ERROR %s crash: ", clock_wall_text(services->env.clock).text,
                        services->settings.instance_name);
    va_list args;
    va_start(args, format);
    vsnprintf(line + used, sizeof(line) - (size_t)used - 1, format, args);
    va_end(args);
    size_t size = strlen(line);
    for (size_t i = 0; i < size; i++) {
        line[i] = (char)((uint8_t)line[i] < ' ' ? ' ' : line[i]);
    }
    line[size++] = '\n';
    UNUSED(write(services->log.fd, line, size) < 0);
    UNUSED(write(STDERR_FILENO, line, size) < 0);
}

static void
describe(const struct services *services, const struct crash_context *context,
         struct crashed_statement *crash_out)
{
    uint8_t scratch[SCRATCH_BYTES];
    struct buf text = {.data = scratch, .capacity = sizeof(scratch)};
    *crash_out =
        (struct crashed_statement){.binary = reporter.binary,
                                   .fingerprint = sql_crash_fingerprint(context->statement),
                                   .crashed_us = clock_wall_us(services->env.clock)};
    sql_crash_text(context->statement, sizeof(crash_out->text), &text);
    memcpy(crash_out->text, text.data, text.size);
    snprintf(crash_out->role, sizeof(crash_out->role), "%s", context->role);
    snprintf(crash_out->node, sizeof(crash_out->node), "%s", services->settings.instance_name);
}

/* Each file is followed by the offsets in it. */
static void
say_backtrace(const struct services *services)
{
    void *frames[FRAMES_MAX];
    char text[SCRATCH_BYTES] = "";
    const void *file = NULL;
    for (int i = 0, count = backtrace(frames, FRAMES_MAX); i < count; i++) {
        Dl_info place = {.dli_fname = "?"};
        (void)dladdr(frames[i], &place);
        bool is_new = i == 0 || place.dli_fbase != file;
        size_t used = strlen(text);
        snprintf(text + used, sizeof(text) - used, " %s%s%#zx",
                 is_new ? basename(place.dli_fname) : "", is_new ? " " : "",
                 (size_t)((uintptr_t)frames[i] - (uintptr_t)place.dli_fbase));
        file = place.dli_fbase;
    }
    say(services, "backtrace:%s", text);
}

static void
report(const struct services *services, int signal_no, bool is_own)
{
    const struct crash_context *context = is_own ? crash_context_current() : NULL;
    struct crashed_statement crash = {0};
    if (context != NULL) {
        describe(services, context, &crash);
    }
    bool is_noted =
        crash.fingerprint != 0 && context->is_of_client && leave_note(services, &crash);
    char thread[16] = "";
    (void)pthread_getname_np(pthread_self(), thread, sizeof(thread));
    say(services, "RustyDB %s ends by SIG%s%s in thread \"%s\"",
        release_text(release_running()->version).text, sigabbrev_np(signal_no),
        is_own ? "" : ", which another process has sent,", thread);
    if (crash_assertion()[0] != '\0') {
        say(services, "assertion failed: %s", crash_assertion());
    }
    if (context != NULL) {
        say(services, "role \"%s\" was running%s: %s", crash.role,
            is_noted ? " this statement, which is refused after the restart" : "", crash.text);
    }
    say_backtrace(services);
}

static void
handle(int signal_no, siginfo_t *info, void *machine)
{
    UNUSED(machine);
    bool is_own = info->si_code > 0 || (info->si_code == SI_TKILL && info->si_pid == getpid());
    if (is_own) { /* also on a thread that is not the first to crash */
        atomic_fetch_add(&reporter.warning_count, 1);
        crash_warn_router();
        atomic_fetch_sub(&reporter.warning_count, 1);
    }
    while (atomic_flag_test_and_set(&reporter.is_reporting)) {
        pause(); /* another thread has crashed first, and ends the process */
    }
    (void)timer_settime(reporter.timer, 0,
                        &(struct itimerspec){.it_value.tv_sec = REPORT_SECONDS_MAX}, NULL);
    const struct services *services = atomic_load(&reporter.services);
    if (services != NULL) {
        report(services, signal_no, is_own);
    }
    while (atomic_load(&reporter.warning_count) > 0) {
        (void)poll(NULL, 0, 1);
    }
    (void)signal(signal_no, SIG_DFL);
    (void)raise(signal_no); /* it comes when the handler returns */
}

static void
install(void)
{
    const struct sigaction action = {.sa_sigaction = handle,
                                     .sa_flags = SA_SIGINFO | SA_ONSTACK};
    struct sigevent kill_event = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGKILL};
    void *frame;
    UNUSED(backtrace(&frame, 1)); /* its first call loads a library */
    reporter.binary = crash_binary_id();
    reporter.is_installed = timer_create(CLOCK_MONOTONIC, &kill_event, &reporter.timer) == 0;
    for (int signal_no = 1; reporter.is_installed && signal_no < SIGRTMIN; signal_no++) {
        if (thread_takes_signal(signal_no)) {
            (void)sigaction(signal_no, &action, NULL);
        }
    }
}

void
crash_report_begin(struct services *services)
{
    if (!reporter.is_installed) {
        install();
    }
    atomic_store(&reporter.services, services);
}

void
crash_report_end(const struct services *services)
{
    if (atomic_load(&reporter.services) == services) {
        atomic_store(&reporter.services, NULL);
    }
}
