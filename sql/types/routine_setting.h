/* routine_setting.h: a SET clause of a routine, as the catalog gives it to the settings.
 * SPDX-License-Identifier: Apache-2.0 */
#pragma once

struct routine_setting {
    const char *name, *value;
};
