/* Tests reading Prometheus histograms from the formats in which users export them. */
#include "sim/scenario/histogram.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/unit/quoted.h"
#include "tests/unit/unit.h"

/* Writes `text` to a temporary file and reads a histogram from it. On success, `buckets` receives
 * the buckets as JSON. On failure, it receives the error message and the result is false. */
static bool read_histogram_text(const char *text, const struct histogram_name *name,
                                struct text *buckets)
{
    char path[] = "/tmp/raftsim-XXXXXX";
    struct error error;
    int file = mkstemp(path);
    FILE *stream = file < 0 ? NULL : fdopen(file, "w");
    ck_assert_ptr_nonnull(stream);
    ck_assert_int_ge(fputs(text, stream), 0);
    ck_assert_int_eq(fclose(stream), 0);
    text_clear(buckets);
    bool ok = histogram_read(path, name, buckets, &error);
    if (!ok)
        text_add(buckets, "%s", error.text);
    ck_assert_int_eq(remove(path), 0);
    return ok;
}

#define PAGE                                                                                       \
    "# TYPE a_seconds histogram\n"                                                                 \
    "a_seconds_bucket{le=\"0.001\"} 5\n"                                                           \
    "a_seconds_bucket{le=\"+Inf\"} 7\n"                                                            \
    "a_seconds_sum 1.5\n"

#define ONE(name) name "_bucket{le=\"1\"} 1\n" name "_bucket{le=\"+Inf\"} 1\n"

TEST(a_metrics_page_an_api_response_and_promtool_output_give_the_same_buckets)
{
    static const char *const texts[] = {
        PAGE,
        "# a_seconds_bucket{le=\"0.001\"} 9\n" PAGE,
        "{\"a_seconds_bucket\", le=\"0.001\"} 5\n{\"a_seconds_bucket\", le=\"+Inf\"} 7\n",
        "HTTP/1.1 200 OK\r\n\r\n[{\"value\":[1,\"5\"],\"metric\":{\"le\":\"0.001\"}},"
        "{\"value\":[1,\"7\"],\"metric\":{\"le\":\"\\u002bInf\"}}]",
        "a_seconds_bucket{le=\"0.001\",} 5 1700000000000\r\na_seconds_bucket{le=\"+Inf\",} 7\r\n",
        "a_seconds_bucket{to=\"x } y\",le=\"1e-03\"} 3\na_seconds_bucket{to=\"x } y\",le=\"+Inf\"} "
        "4\n"
        "a_seconds_bucket{to=\"\\\"\",le=\"1e-03\"} 2\na_seconds_bucket{to=\"\\\"\",le=\"+Inf\"} "
        "3\n",
        "{le=\"+Inf\"} => 7 @[1700000000.123]\n{le=\"0.001\"} => 5 @[1700000000.123]\n",
        "{\"status\":\"success\",\"data\":{\"resultType\":\"vector\",\"result\":["
        "{\"metric\":{\"__name__\":\"a_seconds_bucket\",\"le\":\"0.001\"},\"value\":[17.1,\"5\"]},"
        "{\"metric\":{\"__name__\":\"a_seconds_bucket\",\"le\":\"+Inf\"},\"value\":[17.1,\"7\"]}]}"
        "}",
        "{\n  \"metric\": {\n    \"le\": \"0.001\"\n  },\n  \"value\": [\n    17.1,\n    \"5\"\n  "
        "]\n},"
        "{\n  \"metric\": {\n    \"le\": \"+Inf\"\n  },\n  \"value\": [\n    17.1,\n    \"7\"\n  "
        "]\n}",
    };
    struct text buckets = {0};
    for (size_t i = 0; i < countof(texts); i++) {
        ck_assert_msg(
            read_histogram_text(texts[i], &(struct histogram_name){NULL, false}, &buckets),
            "%zu: %s", i, text_of(&buckets));
        ck_assert_str_eq(text_of(&buckets), "{\"1ms\": 5, \"+Inf\": 7}");
    }
    text_close(&buckets);
}

TEST(bucket_rates_keep_their_fractions_and_never_decrease)
{
    struct text buckets = {0};
    ck_assert(
        read_histogram_text("{le=\"0.1\"} => 0.25 @[1]\n{le=\"0.30000000000000004\"} => 0.24 @[1]\n"
                            "{le=\"+Inf\"} => 1 @[1]\n",
                            &(struct histogram_name){NULL, false}, &buckets));
    ck_assert_str_eq(text_of(&buckets), "{\"100ms\": 0.250000, \"300ms\": 0.250000, \"+Inf\": 1}");
    text_close(&buckets);
}

TEST(a_histogram_is_read_only_if_the_choice_is_unambiguous)
{
    static const char two[] = PAGE ONE("b_seconds");
    static const struct {
        const char *text;
        struct histogram_name name;
        const char *expected;
    } rows[] = {
        {two, {"b_seconds", false}, "{\"1s\": 1, \"+Inf\": 1}"},
        {two, {"b_seconds", true}, "{\"1s\": 1, \"+Inf\": 1}"},
        {ONE("log_sync_seconds"), {HISTOGRAM_FSYNC, true}, "{\"1s\": 1,"},
        {ONE("log_sync_seconds"), {HISTOGRAM_RTT, true}, "to use it, write [FILE, NAME]"},
        {ONE(HISTOGRAM_RTT), {HISTOGRAM_FSYNC, true}, "only " HISTOGRAM_RTT},
        {ONE("etcd_disk_backend_commit_seconds"), {HISTOGRAM_FSYNC, true}, "only etcd_disk_back"},
        {"{To=\"a\",le=\"+Inf\"} 1\n", {HISTOGRAM_FSYNC, true}, "these are round-trip times"},
        {"{le=\"+Inf\"} 1\n", {HISTOGRAM_RTT, false}, "has no name, because increase()"},
        {PAGE ONE("b_seconds") PAGE, {NULL, false}, "has 2 histograms"},
        {PAGE, {"b_seconds", false}, "no histogram \"b_seconds\" found, only a_seconds"},
        {two,
         {"c_seconds", false},
         "no histogram \"c_seconds\" found; the file has a_seconds, b_seconds"},
        {two,
         {"c_seconds", true},
         "has 2 histograms; write [FILE, NAME], where NAME is one of a_seconds, b"},
        {two, {NULL, false}, "has 2 histograms"},
        {"a_total 5\n", {NULL, false}, "no histogram found; expected lines such as"},
        {"{\"cluster\": {\"nodes\": 3}}", {NULL, false}, "no histogram found"},
        {"a_bytes_bucket{le=\"1\"} 1\n",
         {NULL, false},
         "expected a histogram in seconds, got a_bytes"},
        {"{le=\"1\"} NaN\n", {NULL, false}, "expected a sample count for {le=\"1\"}"},
        {"{le=\"1\"} 0\n", {NULL, false}, "has no samples"},
        {"{le=\"1", {NULL, false}, "no histogram found"},
        {"", {NULL, false}, "no histogram found"},
    };
    struct text buckets = {0};
    for (size_t i = 0; i < countof(rows); i++) {
        bool ok = read_histogram_text(rows[i].text, &rows[i].name, &buckets);
        ck_assert_int_eq(ok, rows[i].expected[0] == '{');
        ck_assert_msg(strstr(text_of(&buckets), rows[i].expected) != NULL, "%zu: %s", i,
                      text_of(&buckets));
    }
    text_close(&buckets);
}

TEST(buckets_that_cannot_be_added_up_are_refused)
{
    static const char *const rows[][2] = {
        {PAGE ONE("a_seconds"), "only some series have a bucket at 1ms"},
        {"{le=\"+Inf\"} => 1 @[9]\n{le=\"+Inf\"} => 2 @[9]\n", "a series appears twice"},
        {"{le=\"1\"} 4\n{le=\"2\"} 5\n", "le=\"+Inf\" is missing"},
        {"{le=\"1\"} 90\n{le=\"+Inf\"} 10\n", "they decrease after 1s"},
        {"{le=\"+Inf\"} =>\n4 @[15]\n5 @[30]\n", "use an instant query"},
        {"[{\"metric\":{\"le\":\"+Inf\"},\"values\":[[15,\"4\"]]}]", "use an instant query"},
        {"{\"status\":\"error\",\"error\":\"timed out\"}", "returned an error: \"timed out\""},
        {"[{\"metric\":{\"le\":\"+Inf\"},\"value\":[15,\"4\"]},{\"met",
         "JSON is damaged or truncated"},
        {"[{\"metric\":{},\"histogram\":[15,{}]}]", "got a native histogram"},
    };
    struct text buckets = {0}, many = {0};
    for (size_t i = 0; i < countof(rows); i++) {
        ck_assert(
            !read_histogram_text(rows[i][0], &(struct histogram_name){NULL, false}, &buckets));
        ck_assert_msg(strstr(text_of(&buckets), rows[i][1]) != NULL, "%s", text_of(&buckets));
    }
    for (int bound = 1; bound <= 1001; bound++)
        text_add(&many, "{le=\"%d\"} 1\n", bound);
    ck_assert(!read_histogram_text(many.data, &(struct histogram_name){NULL, false}, &buckets));
    ck_assert_ptr_nonnull(strstr(text_of(&buckets), "at most 1000 buckets"));
    text_close(&many);
    text_close(&buckets);
}

TEST(times_are_spread_evenly_over_each_bucket)
{
    struct scenario scenario;
    struct error error;
    ck_assert_msg(quoted_read("{'cluster': {'nodes': 3}, 'network': {'rtt': {'histogram': "
                              "{'0.002': 50, '4ms': 50, '8ms': 90, '+Inf': 100}}}}",
                              &scenario, &error),
                  "%s", error.text);
    const struct distribution *latency = &scenario.classes[0].latency;
    ck_assert_uint_eq(distribution_sample(latency, 0), 0);
    ck_assert_uint_eq(distribution_sample(latency, UINT64_MAX / 4) / 1000, 500);
    ck_assert_uint_eq(distribution_sample(latency, UINT64_MAX / 10 * 7) / 1000, 3000);
    ck_assert_uint_eq(distribution_sample(latency, UINT64_MAX), 4000000);
    ck_assert_uint_eq(distribution_high(latency), 4000000);
    scenario_close(&scenario);
}
