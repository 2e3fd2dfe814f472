#include <inttypes.h>

#include "sim/show/output.h"

static const char *name_of(const struct report *report, uint32_t node)
{
    return node ? report->run->scenario->nodes[node].name : "nobody";
}

static void write_episodes(const struct report *report, FILE *out)
{
    static const char *const outcomes[] = {
        [OUTCOME_OPEN] = "open", [OUTCOME_ELECTED] = "elected", [OUTCOME_RESUMED] = "resumed"};
    const struct episode *episodes;
    uint32_t count = measures_episodes(report->run->measures, &episodes);
    for (uint32_t i = 0; i < count; i++) {
        const struct episode *episode = &episodes[i];
        fprintf(out, "%s %s, lost by %s: %s, %s", short_instant(episode->begin_ns).text,
                name_of(report, episode->lost), cause_name(episode->cause),
                outcomes[episode->outcome], name_of(report, episode->leader));
        if (episode->end_ns != UINT64_MAX)
            fprintf(out, " at %s", short_instant(episode->end_ns).text);
        fputc('\n', out);
    }
}

static void write_terms(const struct report *report, FILE *out)
{
    const struct term_begun *terms;
    uint32_t count = measures_terms(report->run->measures, &terms);
    for (uint32_t i = 0; i < count; i++) {
        const struct term_begun *term = &terms[i];
        fprintf(out, "term %" PRIu64 " at %s, candidates %u: ", term->term,
                short_instant(term->at_ns).text, term->candidates);
        if (term->leader)
            fprintf(out, "%s leads\n", name_of(report, term->leader));
        else
            fprintf(out, "%s\n", term->open ? "not ended" : failure_name(term->failure));
    }
}

static void write_golden(const struct report *report, FILE *out)
{
    const struct run *run = report->run;
    fprintf(out, "seed %" PRIu64 " trace %016" PRIx64 " hash %d raftsim " RAFTSIM_VERSION "\n",
            run->seed, run->trace_hash, TRACE_HASH_VERSION);
    fprintf(out, "%s, %" PRIu64 " events in %s\n", verdict_name(run->verdict), run->events,
            short_instant(run->duration_ns).text);
    if (run->cluster->stream->judge.broken)
        fprintf(out, "%s: %s\n", run->cluster->stream->judge.rule,
                run->cluster->stream->judge.detail);
    write_episodes(report, out);
    write_terms(report, out);
}

const struct output output_golden = {
    .name = "golden",
    .help = "the trace hash and a summary, as tests keep them",
    .write = write_golden,
};
