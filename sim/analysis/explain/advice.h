/* What would have helped: settings that were tried, and their results. */
#ifndef SIM_ANALYSIS_EXPLAIN_ADVICE_H
#define SIM_ANALYSIS_EXPLAIN_ADVICE_H

#include "sim/analysis/explain/trial.h"
#include "sim/analysis/explain/words.h"

enum { ADVICE_MAX = 64, ADVICE_SETS_MAX = 24, ADVICE_TEXT = 240 };

/* The result of trying a setting. */
enum advised { ADVISED_OTHER_FAULTS, ADVISED_NO_HELP, ADVISED_HELPS };

/* What a cure does, in the order in which cures are advised. */
enum remedy {
    REMEDY_REMOVES,      /* the cause of the outage */
    REMEDY_SOFTENS,      /* the cause stays, and does less harm */
    REMEDY_REBUILDS,     /* it softens, with more servers or other sites */
    REMEDY_RISKS_RECORDS /* it softens, and acknowledged records may be lost */
};

struct advice {
    char sets[ADVICE_SETS_MAX][ADVICE_TEXT]; /* PATH=VALUE */
    uint32_t set_count;
    char own[ADVICE_TEXT]; /* the same in the words of the preset's system; "": there are none */
    uint32_t idea, turn;   /* of which row, in which of its forms */
    char why[ADVICE_TEXT]; /* what it does */
    const char *price;     /* what it costs; NULL: nothing to speak of */
    enum remedy remedy;
    bool too_long;        /* its changes do not fit into `sets` */
    bool shortens;        /* a timeout after which a leader counts as lost */
    bool needs_delays;    /* it shortens another wait */
    bool by_command;      /* an operator transfers leadership; no setting does */
    bool moves_leader;    /* see `any_leader` of faults_differ */
    uint64_t election_ns; /* the least election timeout of most nodes, with it */
    enum advised advised;
    uint32_t differs;  /* ADVISED_OTHER_FAULTS: by faults_differ */
    struct score here; /* this seed */
    /* Other seeds: those that had the same faults with and without it, and an outage in either. */
    uint32_t seeds, better;
    uint32_t calm; /* left out for want of an outage */
    uint64_t median_ns, median_before_ns;
    struct score sum, sum_before;
    bool steadier; /* leaders change half as often, and outages are no longer */
    /* Safety broken: */
    uint32_t broken, cured; /* cured: trials that broke, and do not any more */
};

/* All settings that were tried. */
struct advices {
    struct aim aim;
    struct score here;
    uint32_t trials, broken; /* on which settings were checked; which broke a rule of safety */
    uint64_t moved_ns;       /* by how much faults were moved at most */
    bool invented;           /* the delays of the scenario are neither measured nor stated */
    bool withheld; /* shorter timeouts were left out: for that, or because leaders were deposed */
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
/* Reads the scenario with the changes that were asked for, and the advice's own (NULL: none) after
 * them. The caller closes it, whatever came of it. */
bool advice_read(const struct explain *explain, const struct advice *advice,
                 struct scenario *scenario);
/* Rows of the table that this scenario leaves room for, untried (ideas.c). */
void advices_list(const struct explain *explain, struct advices *advices);
/* A node with the options of most nodes: those that cluster.raft sets. */
const struct node_plan *usual_node(const struct scenario *scenario);

static inline const struct raft_options *usual_options(const struct scenario *scenario)
{
    return &usual_node(scenario)->options;
}

static inline uint64_t least_election_ns(const struct raft_options *options)
{
    return options->election_min * timer_unit_ns(options);
}

#endif
