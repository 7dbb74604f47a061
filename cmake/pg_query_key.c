/* pg_query_key.c: linked into libpg_query in place of its calls of pthread_key_create().
 *
 * The library creates a new key in each thread that parses, and never deletes one. A process
 * has only 1,024 keys, and OpenSSL needs some of them later. All threads can share one key,
 * because the library gives each the same destructor.
 * SPDX-License-Identifier: Apache-2.0 */
#include <pthread.h>

int __real_pthread_key_create(pthread_key_t *key_out, void (*destructor)(void *));
int __wrap_pthread_key_create(pthread_key_t *key_out, void (*destructor)(void *));

int
__wrap_pthread_key_create(pthread_key_t *key_out, void (*destructor)(void *))
{
    static pthread_mutex_t mu = PTHREAD_MUTEX_INITIALIZER;
    static const pthread_key_t *created; /* the library's one variable for its key */
    pthread_mutex_lock(&mu);
    int error = created == key_out ? 0 : __real_pthread_key_create(key_out, destructor);
    created = error == 0 ? key_out : created;
    pthread_mutex_unlock(&mu);
    return error;
}
