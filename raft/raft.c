#include "raft/raft.h"

#include <string.h>

#include "raft/chance.h"
#include "raft/heap.h"
#include "raft/minmax.h"

uint32_t raft_set_count(const struct raft_set *set)
{
    uint32_t count = 0;
    for (size_t i = 0; i < sizeof set->bits / sizeof *set->bits; i++)
        for (uint64_t bits = set->bits[i]; bits; bits &= bits - 1)
            count++;
    return count;
}

uint32_t raft_set_after(const struct raft_set *set, size_t word)
{
    const size_t words = sizeof set->bits / sizeof *set->bits;
    if (raft_set_is_small(set))
        return RAFT_NONE;
    while (++word < words)
        if (set->bits[word])
            return (uint32_t)(word * 64 + (uint32_t)__builtin_ctzll(set->bits[word]));
    return RAFT_NONE;
}

const char *raft_role_name(enum raft_role role)
{
#define X(id, name) name,
    static const char *const names[] = {RAFT_ROLES(X)};
#undef X
    return names[role];
}

const char *raft_message_name(enum raft_message_kind kind)
{
#define X(id, name, receiver, proof) name,
    static const char *const names[] = {RAFT_MESSAGES(X)};
#undef X
    return names[kind];
}

const char *raft_note_name(enum raft_note_kind kind)
{
#define X(id, name) name,
    static const char *const names[] = {RAFT_NOTES(X)};
#undef X
    return names[kind];
}

/* Room grows by doubling and is kept for the next run; without memory there is nothing to do. */
static void *grow(void *array, size_t *room, size_t need, size_t size)
{
    if (need <= *room)
        return array;
    *room = need * 2 < 16 ? 16 : need * 2;
    return reallocate(array, *room, size);
}

struct raft_message *raft_output_message(struct raft_output *output, uint32_t body_size)
{
    size_t padded = ((size_t)body_size + 7) / 8 * 8;
    output->messages = grow(output->messages, &output->message_room, output->message_count + 1u,
                            sizeof *output->messages);
    struct raft_message *message = &output->messages[output->message_count++];
    *message = (struct raft_message){.body = output->body_count, .body_size = (uint32_t)padded};
    if (padded) {
        output->bodies = grow(output->bodies, &output->body_room, output->body_count + padded, 1);
        memset(output->bodies + output->body_count, 0, padded);
        output->body_count += padded;
    }
    return message;
}

void raft_output_reserve(struct raft_output *output, uint32_t count)
{
    output->messages = grow(output->messages, &output->message_room,
                            (size_t)output->message_count + count, sizeof *output->messages);
}

void raft_output_note(struct raft_output *output, struct raft_note note)
{
    output->notes =
        grow(output->notes, &output->note_room, output->note_count + 1u, sizeof *output->notes);
    output->notes[output->note_count++] = note;
}

void raft_output_read(struct raft_output *output, struct raft_read read)
{
    output->reads =
        grow(output->reads, &output->read_room, output->read_count + 1u, sizeof *output->reads);
    output->reads[output->read_count++] = read;
}

void raft_output_close(struct raft_output *output)
{
    deallocate(output->messages);
    deallocate(output->bodies);
    deallocate(output->notes);
    deallocate(output->reads);
    *output = (struct raft_output){0};
}

uint64_t raft_candidate_span(const struct raft_options *options, uint32_t attempts, uint64_t *low)
{
    const uint64_t most = (UINT64_C(1) << 62) / (options->tick_ns ? options->tick_ns : 1);
    bool own = options->candidate_max != 0;
    *low = own ? options->candidate_min : options->election_min;
    uint64_t span = (own ? options->candidate_max : options->election_max) - *low;
    for (uint32_t n = 1; n < attempts && n <= options->backoff; n++)
        span = span * 2 < most ? span * 2 : span;
    return span;
}

uint64_t raft_append_wait(const struct raft_options *options, uint64_t random_bits)
{
    uint64_t third = options->heartbeat / 3;
    return chance_between(random_bits, options->heartbeat - third, options->heartbeat + third);
}

uint64_t raft_stale_log_wait(const struct raft_options *options)
{
    uint64_t low, span = raft_candidate_span(options, 1, &low);
    return options->stale_log_waits ? 2 * (low + span) : 0;
}

/* Rounds up, so that a timeout lasts at least one tick. */
static struct raft_range to_units(const struct raft_options *options, struct raft_range ns)
{
    uint64_t unit = timer_unit_ns(options);
    return (struct raft_range){(ns.min + unit - 1) / unit, (ns.max + unit - 1) / unit};
}

struct raft_range raft_vote_timeout(const struct raft_options *options, bool retry)
{
    struct raft_range range = to_units(options, options->vote_timeout_ns);
    uint64_t pre_vote = options->candidate_max ? options->candidate_min : options->election_min;
    if (retry && range.max)
        range.max = max_u64(range.max, range.min + pre_vote);
    return range;
}

struct raft_range raft_newer_log_timeout(const struct raft_options *options)
{
    return to_units(options, options->newer_log_timeout_ns);
}

uint64_t raft_longest_timeout(const struct raft_options *options)
{
    uint64_t low, span = raft_candidate_span(options, UINT32_MAX, &low);
    uint64_t wait = max_u64(raft_longest_wait(options), raft_newer_log_timeout(options).max);
    uint64_t retry = max_u64(low + span, raft_vote_timeout(options, true).max);
    return max_u64(wait, retry + raft_stale_log_wait(options)) + options->grain / 2;
}
