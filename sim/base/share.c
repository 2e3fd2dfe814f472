#include "sim/base/share.h"

#include <math.h>
#include <stdio.h>

#include "sim/base/str.h"

enum { DECIMALS_MAX = 15 };

/* Returns -1, 0 or 1. A limit such as 99.9 % is not exact in binary, so the last bits are ignored.
 */
static int side_of(double share, double mark)
{
    return fabs(share - mark) <= 1e-15 * mark ? 0 : share < mark ? -1 : 1;
}

static bool rounding_misleads(double share, int decimals, double limit)
{
    double scale = pow(10, decimals), rounded = round(share * scale) / scale;
    return side_of(rounded, 1) != side_of(share, 1) ||
           side_of(rounded, limit) != side_of(share, limit);
}

struct short_text short_share(double share, enum share_notation notation, double limit)
{
    int decimals = share > 0.99 ? 4 : 3;
    while (decimals < DECIMALS_MAX &&
           (fabs(share) * pow(10, decimals) < 100 || rounding_misleads(share, decimals, limit)))
        decimals++;
    double scale = pow(10, decimals), rounded = round(share * scale) / scale;
    if (notation == SHARE_AS_FRACTION)
        return short_number(rounded, decimals);
    struct short_text percent;
    snprintf(percent.text, sizeof percent.text, "%.30s %%",
             short_number(100 * rounded, decimals - 2).text);
    return percent;
}

const char *str_percent(double share)
{
    return str("%s", short_share(share, SHARE_AS_PERCENT, 0).text);
}
