#include "sim/base/share.h"
#include "tests/unit/unit.h"

static void expect_percent(double share, double limit, const char *wanted)
{
    const struct short_text got = short_share(share, SHARE_AS_PERCENT, limit);
    ck_assert_str_eq(got.text, wanted);
}

TEST(a_share_has_three_significant_digits)
{
    expect_percent(1.0 / 3, 0, "33.3 %");
    expect_percent(0.0123457, 0, "1.23 %");
    expect_percent(0.99937, 0, "99.94 %");
    const struct short_text fraction = short_share(0.0123457, SHARE_AS_FRACTION, 0);
    ck_assert_str_eq(fraction.text, "0.0123");
}

TEST(only_none_is_0_percent_and_only_all_is_100_percent)
{
    expect_percent(0, 0, "0 %");
    expect_percent(1, 0, "100 %");
    expect_percent(2e-9, 0, "0.0000002 %");
    expect_percent(0.9999996, 0, "99.99996 %");
}

TEST(a_share_is_never_rounded_to_or_across_its_limit)
{
    expect_percent(0.0100004, 0.01, "1.00004 %");
    expect_percent(0.998996, 99.9 / 100, "99.8996 %");
    expect_percent(0.12349, 0.1234, "12.35 %");
    expect_percent(0.999, 99.9 / 100, "99.9 %");
}
