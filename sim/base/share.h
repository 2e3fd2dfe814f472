/* Formats a measured share, from 0 to 1, for people. */
#ifndef SIM_BASE_SHARE_H
#define SIM_BASE_SHARE_H

#include "sim/base/text.h"

enum share_notation { SHARE_AS_FRACTION, SHARE_AS_PERCENT };

/* Returns "33.3 %" or "0.333": three significant digits, or four above 99 %. It adds digits until
 * the text is on the same side of 0, 1 and `limit` as the share. Pass 0 if there is no limit. */
struct short_text short_share(double share, enum share_notation notation, double limit);
/* Returns the percentage of a share that has no limit. It belongs to the scope of str.h. */
const char *str_percent(double share);

#endif
