#include "sim/cluster/fault_clock.h"

#include <stdlib.h>

void fault_clock_reset(struct fault_clock *clock)
{
    *clock = (struct fault_clock){.longest = clock->longest, .room = clock->room};
}

void fault_clock_close(struct fault_clock *clock)
{
    free(clock->longest);
}

uint64_t running_fault_clock_ns(const struct fault_clock *clock, uint64_t now_ns)
{
    enum { PARTS = 1024 }; /* the product of two times would overflow */
    const struct node_wait *wait = &clock->wait;
    uint64_t passed_ns = min_u64(now_ns, wait->until_ns) - clock->since_ns;
    if (wait->until_ns == NS_MAX)
        return clock->total_ns + passed_ns;
    must(wait->added_ns <= wait->length_ns);
    uint64_t parts = wait->added_ns / (wait->length_ns / PARTS + 1);
    return clock->total_ns + passed_ns / PARTS * parts + passed_ns % PARTS * parts / PARTS;
}

static struct past_wait wait_so_far(const struct fault_clock *clock, uint64_t now_ns)
{
    const struct node_wait *wait = &clock->wait;
    return (struct past_wait){wait->fault,
                              wait->until_ns == NS_MAX ? now_ns - clock->since_ns : wait->added_ns,
                              min_u64(now_ns, wait->until_ns)};
}

void fault_clock_set(struct fault_clock *clock, uint64_t now_ns, struct node_wait wait)
{
    if (wait.until_ns <= now_ns)
        wait = (struct node_wait){0};
    if (wait.fault == clock->wait.fault && wait.until_ns == clock->wait.until_ns)
        return;
    if (clock->wait.fault) {
        const struct past_wait past = wait_so_far(clock, now_ns);
        while (clock->count && clock->longest[clock->count - 1].added_ns <= past.added_ns)
            clock->count--;
        clock->longest =
            make_room(clock->longest, &clock->room, clock->count + 1, sizeof *clock->longest);
        clock->longest[clock->count++] = past;
    }
    clock->total_ns = fault_clock_read_ns(clock, now_ns);
    must(clock->total_ns <= now_ns);
    clock->since_ns = now_ns;
    clock->wait = wait;
}

static uint64_t added_since_ns(struct past_wait wait, uint64_t from_ns)
{
    return wait.fault && wait.to_ns > from_ns ? min_u64(wait.added_ns, wait.to_ns - from_ns) : 0;
}

uint32_t fault_clock_main_fault(const struct fault_clock *clock, uint64_t from_ns, uint64_t now_ns)
{
    struct past_wait most = wait_so_far(clock, now_ns);
    for (size_t i = clock->count; i-- > 0 && clock->longest[i].to_ns > from_ns;)
        if (added_since_ns(clock->longest[i], from_ns) > added_since_ns(most, from_ns))
            most = clock->longest[i];
    return most.fault;
}
