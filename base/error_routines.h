/* error_routines.h: values of an error's field "routine", which tell refusals of a login apart
 * that share a SQLSTATE. Most name the function that reports the same error in PostgreSQL.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

#include "base/status.h"

#define ERROR_ROUTINE_AUTHENTICATION "auth_failed"
#define ERROR_ROUTINE_DATABASE_LOGIN "CheckMyDatabase"
#define ERROR_ROUTINE_ROLE_LOGIN "InitializeSessionUserId"
#define ERROR_ROUTINE_SHUTDOWN "check_serving" /* PostgreSQL has the same as for the startup */
#define ERROR_ROUTINE_STARTUP "ProcessStartupPacket"

/* Names the routine of the error just reported. `diag` may be NULL. */
static inline void
diag_routine(struct diag *diag, const char *routine)
{
    if (diag != NULL) {
        diag->routine = routine;
    }
}
