/* switchover.c: rusty-db-cluster switchover. SPDX-License-Identifier: Apache-2.0 */
#include "cli/verb.h"

int
switchover_main(int argc, char **argv)
{
    struct verb verb;
    const char *from = "", *to = "", *drain = "5";
    bool dry_run = false, allows_older = false;
    const struct verb_option options[] = {
        {"from", .text = &from},           {"to", .text = &to},
        {"drain-timeout", .text = &drain}, {"allow-older", .flag = &allows_older},
        {"dry-run", .flag = &dry_run},     {0}};
    verb_parse(&verb, argc, argv, options);
    verb.is_relayed = true; /* a primary whose disk hangs may not finish a login */
    return verb_post(&verb, NULL, "/api/v1/cluster/switchover",
                     json_pack("{s:s, s:s, s:f, s:b, s:b}", "from", from, "to", to,
                               "drain_seconds", verb_number("drain-timeout", drain, 0, 60),
                               "allow_older", allows_older, "dry_run", dry_run));
}
