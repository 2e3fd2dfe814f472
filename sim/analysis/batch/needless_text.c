#include <math.h>
#include <stdio.h>

#include "sim/analysis/batch/needless.h"
#include "sim/base/quantity.h"

/* Returns the name of a method of estimating needless elections, such as "sampled". */
const char *needless_method_name(enum needless_method method)
{
#define X(id, name) name,
    static const char *const names[] = {NEEDLESS_METHODS(X)};
#undef X
    return names[method];
}

struct short_text per_month(double a_day)
{
    double rate = a_day * DAYS_A_MONTH;
    if (rate >= 10)
        return short_count(round_near((uint64_t)fmin(rate + 0.5, 1e18), 2));
    return short_number(rate, rate >= 1 ? 1 : rate >= 0.1 ? 2 : 3);
}

/* Formats the upper bound as a monthly rate of at least 0.001, because "at most 0" would claim
 * too much. */
static struct short_text upper_bound_text(const struct needless *needless)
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

const char *needless_rate_text(const struct needless *needless)
{
    struct text *text = &(struct text){0};
    if (should_report_lower_bound(needless))
        text_add(text, "at least %s", per_month(needless->bounds.low).text);
    else if (needless->method == NEEDLESS_UNKNOWN)
        text_add(text, "unknown");
    else if (!needless_is_measured(needless) || is_rate_negligible(needless))
        text_add(text, "at most %s", upper_bound_text(needless).text);
    else
        text_add(text, "%s [%s, %s]", per_month(needless->rate).text,
                 per_month(needless->bounds.low).text, upper_bound_text(needless).text);
    return str_take(text);
}

const char *needless_text(const struct needless *needless, bool with_cause)
{
    struct text *text = &(struct text){0};
    if (should_report_lower_bound(needless)) {
        text_add(text, "causes at least %s needless elections per month.",
                 per_month(needless->bounds.low).text);
        return str_take(text);
    }
    if (needless->method == NEEDLESS_UNKNOWN) {
        text_add(text, "may cause needless elections. Their rate cannot be measured because %s.",
                 needless->obstacle);
        return str_take(text);
    }
    if (!needless_is_measured(needless) || is_rate_negligible(needless)) {
        bool of_loss = needless->method == NEEDLESS_LOSS_BOUND && !is_rate_negligible(needless);
        text_add(text, "causes at most %s needless elections per month%s",
                 upper_bound_text(needless).text,
                 of_loss ? " (an upper bound calculated from packet loss)" : "");
    } else {
        const char *cause = with_cause ? needless->cause : "";
        text_add(text, "causes %s needless elections per month (95 %% interval: %s to %s)%s%s",
                 per_month(needless->rate).text, per_month(needless->bounds.low).text,
                 upper_bound_text(needless).text, *cause ? ", mostly due to " : "", cause);
    }
    if (needless->left_out)
        text_add(text, ", not counting the scenario's \"%s\" fault", needless->left_out);
    text_add(text, ".");
    return str_take(text);
}
