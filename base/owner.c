/* owner.c: see owner.h. SPDX-License-Identifier: Apache-2.0 */
#include "base/owner.h"

#include <errno.h>
#include <grp.h>
#include <pwd.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

enum status
owner_become(const char *path, struct diag *diag)
{
    struct stat owner;
    if (geteuid() != 0 || stat(path, &owner) != 0 || owner.st_uid == 0) {
        return STATUS_OK;
    }
    int parent_death_signal = 0; /* a change of user clears it */
    (void)prctl(PR_GET_PDEATHSIG, &parent_death_signal);
    const struct passwd *user = getpwuid(owner.st_uid);
    return (user != NULL ? initgroups(user->pw_name, owner.st_gid) : setgroups(0, NULL)) == 0 &&
                   setgid(owner.st_gid) == 0 && setuid(owner.st_uid) == 0 &&
                   prctl(PR_SET_PDEATHSIG, parent_death_signal) == 0
               ? STATUS_OK
               : diag_errno(diag, errno, "act as the owner of \"%s\"", path);
}
