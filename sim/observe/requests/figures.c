#include "sim/observe/requests/figures.h"

static struct time_counts emptied(const struct time_counts *times)
{
    return (struct time_counts){.counts = times->counts, .room = times->room};
}

void figures_reset(struct figures *figures, uint32_t window_count)
{
    if (figures->period_count != window_count + 1) {
        figures_close(figures);
        figures->periods = allocate(window_count + 1, sizeof *figures->periods);
    }
    *figures = (struct figures){.periods = figures->periods, .period_count = window_count + 1};
    for (uint32_t i = 0; i < figures->period_count; i++) {
        struct period_figures *period = &figures->periods[i];
        *period = (struct period_figures){.bounds = {0, NS_MAX},
                                          .latencies = emptied(&period->latencies),
                                          .of_records = emptied(&period->of_records)};
    }
}

void figures_close(struct figures *figures)
{
    for (uint32_t i = 0; i < figures->period_count; i++) {
        deallocate(figures->periods[i].latencies.counts);
        deallocate(figures->periods[i].of_records.counts);
    }
    deallocate(figures->periods);
}

static inline void add_to_period(struct period_figures *period,
                                 const struct client_request *request, bool counted)
{
    uint64_t took_ns = request_latency_ns(request);
    if (request->outcome == REQUEST_OK && took_ns > request_latency_ns(&period->slowest))
        period->slowest = *request;
    if (!counted)
        return;
    time_counts_add(&period->latencies, request_failed(request) ? NS_MAX : took_ns, 1);
    if (request->partition && request->outcome != REQUEST_LOST)
        time_counts_add(&period->of_records, took_ns, 1);
}

void figures_add_request(struct figures *figures, const struct client_request *request,
                         bool counted)
{
    if (request->is_cold)
        return;
    /* A request that is under way at the end counts only if it is slow already. */
    counted &= request->outcome != REQUEST_UNDER_WAY || request_latency_ns(request) > LONG_WAIT_NS;
    figures->counts[request->outcome] += counted;
    for (uint32_t i = 0; i < figures->period_count; i++) {
        struct period_figures *period = &figures->periods[i];
        if (request->sent_ns >= period->bounds.from_ns && request->sent_ns < period->bounds.to_ns)
            add_to_period(period, request, counted);
    }
}

void figures_add_wait(struct figures *figures, unsigned column, struct wait wait,
                      struct longest_wait who)
{
    for (uint32_t i = 0; i < figures->period_count; i++) {
        struct longest_wait *longest = &figures->periods[i].longest[column];
        who.time = wait_without_pause(wait_within(wait, figures->periods[i].bounds));
        if (interval_length_ns(who.time) > interval_length_ns(longest->time))
            *longest = who;
    }
}
