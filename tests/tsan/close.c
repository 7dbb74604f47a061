/* close.c: lets ThreadSanitizer see the descriptors that libuv closes. Every program of a build
 * with ThreadSanitizer is linked with this file.
 *
 * libuv closes by syscall(SYS_close), which ThreadSanitizer does not intercept. When the kernel
 * gives the number out again, in any thread and by any call, the new descriptor would seem to
 * race with the old one. This syscall() takes the place of the C library's.
 * SPDX-License-Identifier: Apache-2.0 */
#include <dlfcn.h>
#include <stdarg.h>
#include <stddef.h>
#include <sys/syscall.h>
#include <unistd.h>

#define ARGUMENTS_MAX 6 /* of a system call; the C library passes on as many, too */

static long (*next_syscall)(long number, ...); /* set before main() */

__attribute__((constructor)) static void
find_next_syscall(void)
{
    *(void **)&next_syscall = dlsym(RTLD_NEXT, "syscall");
}

long
syscall(long number, ...)
{
    long words[ARGUMENTS_MAX];
    va_list arguments;
    va_start(arguments, number);
    for (size_t i = 0; i < ARGUMENTS_MAX; i++) {
        words[i] = va_arg(arguments, long);
    }
    va_end(arguments);
    if (number == SYS_close) {
        return close((int)words[0]);
    }
    return next_syscall(number, words[0], words[1], words[2], words[3], words[4], words[5]);
}
