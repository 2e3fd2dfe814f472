#include "sim/show/gnuplot/terms.h"

#include <string.h>

#include "sim/base/html.h"
#include "sim/observe/run/expectation.h"

static const struct term {
    unsigned group; /* 0: every page uses it */
    enum { FOR_ALL, FOR_RAFT, FOR_TOPICS } system;
    const char *name, *meaning;
} terms[] = {
    {0, FOR_ALL, "run, seed",
     "One simulation of the cluster and its faults. Runs differ only in their random choices, "
     "which the seed fixes."},
    {0, FOR_ALL, "p50, p99", "The value that 50 % or 99 % of the samples do not exceed."},
    {0, FOR_ALL, "failover", "The time from the loss of a leader until a new one works."},
    {TERMS_RESULTS, FOR_ALL, "convergence",
     "The time until every reachable node follows the new leader."},
    {TERMS_RESULTS, FOR_RAFT, "term churn",
     "The number of Raft terms in a run. Each attempt to elect a leader begins one."},
    {TERMS_RESULTS, FOR_TOPICS, "term churn",
     "How often partitions changed their leader, and how many elections the controllers began."},
    {TERMS_RESULTS, FOR_ALL, "wait",
     "The longest time in a run for which a client was not served."},
    {TERMS_RESULTS, FOR_ALL, "harm",
     "A bad outcome that every run is checked for, such as lost data or an outage that is longer "
     "than an ordinary failover."},
    {TERMS_RESULTS, FOR_RAFT, "ordinary failover",
     "One that takes at most three times the longest election timeout."},
    {TERMS_RESULTS, FOR_TOPICS, "ordinary failover",
     "One within the time that the timeouts of the controllers and the brokers allow."},
    {TERMS_PHASES, FOR_ALL, "detect, prevote, vote, commit",
     "The phases of a Raft failover: noticing that the leader is gone, asking whether an election "
     "could succeed, the election, and the new leader's first commit."},
    {TERMS_PHASES, FOR_TOPICS, "detect, elect, take over",
     "The phases of a partition's failover: noticing that its leader is gone, choosing another, "
     "and telling that broker."},
    {TERMS_TIMEOUTS, FOR_ALL, "needless election", "An election that replaces a healthy leader."},
    {TERMS_TIMEOUTS, FOR_ALL, "split vote", "An election in which no candidate gets a majority."},
};

const char *metric_meaning(const struct metric *metric)
{
    return str("%.*s", (int)strcspn(metric->help, ".;"), metric->help);
}

static const char *definition(const char *name, const char *meaning)
{
    return str("<dt>%s</dt><dd>%s</dd>\n", str_html(name), str_html(meaning));
}

static void add_metrics(const struct expectations *limits, struct strs *definitions)
{
    for (const struct expectation *one = limits->items; one < limits->items + limits->count;
         one++) {
        struct metric_ref ref;
        const char *statistic;
        if (!one->word && expectation_resolve(one, &ref, &statistic))
            strs_add_once(
                definitions,
                definition(one->metric, str("%s.", str_capital(metric_meaning(ref.metric)))));
    }
}

void web_terms(unsigned groups, const struct scenario *scenario, struct doc *doc)
{
    bool has_topics = scenario && scenario->layout.partition_count;
    struct strs definitions = {0};
    for (const struct term *term = terms; term < terms + countof(terms); term++)
        if ((!term->group || term->group & groups) &&
            term->system != (has_topics ? FOR_RAFT : FOR_TOPICS))
            strs_add(&definitions, definition(term->name, term->meaning));
    if (scenario) {
        add_metrics(&scenario->objectives, &definitions);
        add_metrics(&scenario->sweep_expect, &definitions);
    }
    DOC_SECTION(doc, "How to read this page", .anchor = "glossary");
    DOC_SAY(doc, "These figures come from raftsim, a simulator of leader elections. They were not "
                 "measured on a real cluster.");
    doc_print(doc, "<dl class=\"glossary\">\n%s</dl>\n", strs_join(definitions, ""));
}
