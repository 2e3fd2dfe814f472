#include <math.h>

#include "sim/base/quantity.h"
#include "sim/study/needless/needless.h"

/* Returns the name of a method of estimating needless elections, such as "sampled". */
const char *needless_method_name(enum needless_method method)
{
#define X(id, name) name,
    static const char *const names[] = {NEEDLESS_METHODS(X)};
#undef X
    return names[method];
}

const char *per_month(double a_day)
{
    double rate = a_day * DAYS_A_MONTH;
    if (rate >= 10)
        return str_count(round_near((uint64_t)fmin(rate + 0.5, 1e18), 2));
    return str_number(rate, rate >= 1 ? 1 : rate >= 0.1 ? 2 : 3);
}

/* Formats the upper bound as a monthly rate of at least 0.001, because "at most 0" would claim
 * too much. */
static const char *upper_bound_text(const struct needless *needless)
{
    return per_month(fmax(needless->bounds.high, 0.001 / DAYS_A_MONTH));
}

static bool is_rate_negligible(const struct needless *needless)
{
    return needless->bounds.high * DAYS_A_MONTH < 0.01;
}

/* Returns true if the estimate has no rate, but its lower bound exceeds the default limit. */
static bool should_report_lower_bound(const struct needless *needless)
{
    return !needless_is_measured(needless) && needless->bounds.low > NEEDLESS_PER_DAY;
}

bool needless_has_rate(const struct needless *needless)
{
    return needless->method != NEEDLESS_UNKNOWN && needless_is_measured(needless) &&
           !is_rate_negligible(needless);
}

const char *needless_rate_text(const struct needless *needless, bool with_interval)
{
    if (should_report_lower_bound(needless))
        return str("at least %s", per_month(needless->bounds.low));
    if (needless->method == NEEDLESS_UNKNOWN)
        return "unknown";
    if (!needless_has_rate(needless))
        return str("at most %s", upper_bound_text(needless));
    return str("%s%s", per_month(needless->rate),
               IF(with_interval, " [%s, %s]", per_month(needless->bounds.low),
                  upper_bound_text(needless)));
}

const char *needless_text(const struct needless *needless, bool with_cause)
{
    if (should_report_lower_bound(needless))
        return str("causes at least %s needless elections per month.",
                   per_month(needless->bounds.low));
    if (needless->method == NEEDLESS_UNKNOWN)
        return str("may cause needless elections. Their rate cannot be measured because %s.",
                   needless->obstacle);
    const char *left_out =
        IF(needless->left_out, ", not counting the scenario's \"%s\" fault", needless->left_out);
    bool of_loss = needless->method == NEEDLESS_LOSS_BOUND && !is_rate_negligible(needless);
    if (!needless_is_measured(needless) || is_rate_negligible(needless))
        return str("causes at most %s needless elections per month%s%s.",
                   upper_bound_text(needless),
                   IF(of_loss, " (an upper bound calculated from packet loss)"), left_out);
    return str("causes %s needless elections per month (95 %% interval: %s to %s)%s%s.",
               per_month(needless->rate), per_month(needless->bounds.low),
               upper_bound_text(needless),
               IF(with_cause && *needless->cause, ", mostly due to %s", needless->cause), left_out);
}
