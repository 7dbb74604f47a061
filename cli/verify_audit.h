/* verify_audit.h: checks the hash chain of audit logs (docs/ops/audit.md).
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

/* `rusty-db-cluster verify-audit ...`, without the verb. Returns the exit status. */
int verify_audit_main(int argc, char **argv);
