/* url.c: see url.h; libpq parses the text. SPDX-License-Identifier: Apache-2.0 */
#include "cli/url.h"

#include <stdio.h>
#include <string.h>

static bool
take_part(const char *name, const char *value, struct connect_options *options)
{
    static const struct {
        const char *name;
        int option;
    } parts[] = {{"host", 'h'}, {"port", 'p'}, {"user", 'U'}, {"dbname", 'd'}};
    for (size_t i = 0; i < ARRAY_SIZE(parts); i++) {
        if (strcmp(name, parts[i].name) == 0) {
            return connect_option(options, parts[i].option, value);
        }
    }
    if (strcmp(name, "sslmode") == 0) {
        options->sslmode = value;
        return true;
    }
    fprintf(stderr, "--url does not take \"%s\": %s\n", name,
            strcmp(name, "password") == 0
                ? "use PGPASSWORD or ~/.pgpass, where `ps` does not show it"
                : "use libpq's environment variable for it");
    return false;
}

/* NULL: the URL has no scheme of ours. */
static const char *
behind_scheme(const char *url)
{
    static const char *const schemes[] = {"rustydb://", "postgresql://", "postgres://"};
    for (size_t i = 0; i < ARRAY_SIZE(schemes); i++) {
        if (strncmp(url, schemes[i], strlen(schemes[i])) == 0) {
            return url + strlen(schemes[i]);
        }
    }
    return NULL;
}

bool
url_read(const char *url, struct arena *arena, struct connect_options *options)
{
    const char *rest = behind_scheme(url);
    PQconninfoOption *parts =
        rest == NULL ? NULL : PQconninfoParse(arena_printf(arena, "postgres://%s", rest), NULL);
    if (parts == NULL) { /* the text is not repeated, for it may have a password */
        fprintf(stderr, "--url must be like rustydb://USER@HOST:PORT/DATABASE?sslmode=MODE\n");
        return false;
    }
    bool good = true;
    for (const PQconninfoOption *part = parts; good && part->keyword != NULL; part++) {
        good = part->val == NULL ||
               take_part(part->keyword, arena_strdup(arena, part->val), options);
    }
    PQconninfoFree(parts);
    return good;
}
