/* What would have helped: settings that were tried, and their results. */
#ifndef SIM_ANALYSIS_EXPLAIN_ADVICE_H
#define SIM_ANALYSIS_EXPLAIN_ADVICE_H

#include "sim/analysis/explain/trial.h"
#include "sim/analysis/explain/words.h"

enum { ADVICE_MAX = 40, ADVICE_SETS_MAX = 7, ADVICE_TEXT = 240 };

/* The result of trying a setting. */
enum advised { ADVISED_OTHER_FAULTS, ADVISED_NO_HELP, ADVISED_HELPS };

struct advice {
    char sets[ADVICE_SETS_MAX][ADVICE_TEXT]; /* PATH=VALUE */
    uint32_t set_count;
    char own[ADVICE_TEXT]; /* the same in the words of the preset's system; "": there are none */
    uint32_t idea, turn;   /* of which row, in which of its forms */
    const char *why;       /* what it does */
    const char *price;     /* what it costs; NULL: nothing to speak of */
    enum advised advised;
    uint32_t differs;  /* ADVISED_OTHER_FAULTS: by faults_differ */
    struct score here; /* this seed */
    /* Other seeds, those that had the same faults with and without it: */
    uint32_t seeds, better, unended, unended_before, terms;
    uint64_t median_ns, median_before_ns, episodes, episodes_before;
    uint64_t changes, changes_before;
    bool steadier; /* leaders change half as often, and outages are hardly longer */
    /* Safety broken: */
    uint32_t broken, cured; /* cured: trials that broke, and do not any more */
};

/* All settings that were tried. */
struct advices {
    struct aim aim;
    struct score here;
    uint32_t trials, broken; /* on which settings were checked; which broke a rule of safety */
    uint64_t moved_ns;       /* by how much faults were moved at most */
    bool lacks_delays;       /* shorter timeouts were left out, because the delays are invented */
    struct advice items[ADVICE_MAX];
    uint32_t count;
};

void advices_find(const struct explain *explain, struct advices *advices);
void advice_lines(const struct explain *explain, const struct advices *advices,
                  struct lines *lines);
/* Does a scenario whose links reorder messages hide that leaders are lost? */
void order_lines(const struct explain *explain, struct lines *lines);
/* What differs between two scenarios with Kafka's rules, in the words of server.properties; nothing
 * for other rules (partition_ideas.c). */
void kafka_settings_text(const struct scenario *from, const struct scenario *to, struct text *text);
/* Does it let acknowledged records be lost with fewer brokers? (partition_ideas.c) */
bool advice_risks_records(const struct advice *advice);
/* Rows of the table that this scenario leaves room for, untried (ideas.c). */
void advices_list(const struct explain *explain, struct advices *advices);
/* The options of most nodes: those that cluster.raft sets. */
const struct raft_options *usual_options(const struct scenario *scenario);

#endif
