/* Gives the verdict on all standard faults, and the reason that decided it. */
#include <ctype.h>
#include <inttypes.h>

#include "sim/analysis/standard/parts.h"
#include "sim/analysis/standard/print.h"
#include "sim/base/interrupt.h"
#include "sim/show/objectives.h"

enum judgement_word standard_verdict_word(enum standard_verdict verdict)
{
    static const enum judgement_word words[] = {[STANDARD_FAILED] = JUDGED_FAIL,
                                                [STANDARD_UNDECIDED] = JUDGED_UNDECIDED,
                                                [STANDARD_WEAKNESS] = JUDGED_WARN,
                                                [STANDARD_SURVIVED] = JUDGED_PASS};
    must(verdict < countof(words));
    return words[verdict];
}

static bool is_more_serious(const struct standard_row *row, const struct standard_row *other)
{
    if (row->verdict != other->verdict)
        return row->verdict < other->verdict;
    if (standard_row_gate(row) != standard_row_gate(other))
        return standard_row_gate(row) < standard_row_gate(other);
    return row->outcome.sweep.harms[HARM_data_lost].unexpected &&
           !other->outcome.sweep.harms[HARM_data_lost].unexpected;
}

const struct standard_row *deciding_row(const struct standard *standard)
{
    const struct standard_row *worst = standard->rows;
    for (const struct standard_row *row = worst; row < standard->end; row++)
        if (is_more_serious(row, worst))
            worst = row;
    bool doubt_decides = standard->doubt.reason.count && worst->verdict == STANDARD_WEAKNESS;
    return worst->verdict < STANDARD_SURVIVED && !doubt_decides ? worst : NULL;
}

void append_fault_title(const struct cluster_fault *fault, struct text *text)
{
    int first = text->count ? toupper((unsigned char)*fault->title) : *fault->title;
    text_add(begin_sentence(text), "%c%s: ", first, fault->title + 1);
}

static void describe_row_caveat(const struct standard_row *row, struct text *text)
{
    append_fault_title(&row->fault, text);
    if (!is_tested(row))
        text_add(text, "not tested, because %s", row->cause);
    else if (strands_client(row))
        text_add(text, "the client got no service, because it stayed with the faulty node");
    else
        text_add(text, "%s",
                 objective_reason_text(deciding_objective(&row->outcome.sweep.objectives)));
    text_add(text, ".");
}

void describe_why_not_green(const struct standard *standard, struct text *text)
{
    const struct standard_row *row = deciding_row(standard);
    if (row) {
        append_fault_title(&row->fault, text);
        text_add(text, "%s%s", text_of(&row->reason),
                 row->verdict == STANDARD_WEAKNESS ? " A default cluster does as badly." : "");
    } else if (standard->doubt.reason.count) {
        text_add(begin_sentence(text), "That may not be your cluster. %s",
                 text_of(&standard->doubt.reason));
    } else if (find_row_with_caveat(standard)) {
        describe_row_caveat(find_row_with_caveat(standard), text);
    }
}

/* Appends a phrase such as "3 voters", or "3 assumed voters" if `origin` says so. */
static void add_count_with_noun(struct text *text, uint64_t count, const char *noun,
                                struct spec_origin origin)
{
    text_add(text, "%" PRIu64 " %s%s%s", count, origin.kind == SPEC_ASSUMED ? "assumed " : "", noun,
             count == 1 ? "" : "s");
}

static void add_cluster_size(const struct cluster_spec *cluster, struct text *text)
{
    if (cluster->brokers) {
        add_count_with_noun(text, cluster->brokers, "broker", cluster->origins[SPEC_BROKERS]);
        text_add(text, ", ");
        add_count_with_noun(text, cluster->replicas, "replica", cluster->origins[SPEC_REPLICAS]);
        text_add(text, " and ");
    }
    add_count_with_noun(text, cluster->nodes, cluster->brokers ? "controller" : "voter",
                        cluster->origins[SPEC_VOTERS]);
    text_add(text, "%s", cluster->combined ? " on the brokers" : "");
}

static void add_counts_of_faults(const struct standard *standard, struct text *text)
{
    uint32_t tested = count_tested_faults(standard), left_out = 0;
    uint32_t failed = count_faults_with_verdict(standard, STANDARD_FAILED);
    uint32_t undecided = count_faults_with_verdict(standard, STANDARD_UNDECIDED);
    uint32_t weak = count_faults_with_verdict(standard, STANDARD_WEAKNESS);
    for (const struct standard_row *row = standard->rows; row < standard->end; row++)
        left_out += !is_tested(row) && !row->fault.why_not;
    if (failed)
        text_add(text, " failed under %u of ", failed);
    else if (undecided)
        text_add(text, " is undecided under %u of ", undecided);
    else if (weak)
        text_add(text, " has a weakness under %u of ", weak);
    else
        text_add(text, " survived %s", left_out ? "" : "all ");
    text_add(text, "%s", short_counted(tested, "fault").text);
    if (left_out)
        text_add(text, "; %u more %s not tested", left_out, left_out == 1 ? "was" : "were");
    text_add(text, ".");
}

struct judgement judge_incomplete_test(bool crashed)
{
    bool failed = crashed && !interrupt_signal();
    struct judgement judgement = {.word = failed ? JUDGED_FAIL : JUDGED_UNDECIDED};
    text_add(&judgement.reason, "raftsim %s before all faults were judged.",
             failed ? "crashed" : "was interrupted");
    return judgement;
}

struct judgement standard_faults_judgement(const struct standard *standard)
{
    struct judgement judgement = {
        .word = judgement_word_for(verdict_status(standard_faults_gate(standard)),
                                   standard_faults_traffic_light(standard))};
    struct text *text = &judgement.reason;
    if (interrupt_signal() || standard_faults_crashed(standard)) {
        judgement = judge_incomplete_test(standard_faults_crashed(standard));
    } else {
        if (!append_tested_code(standard, text))
            text_add(text, "%s", standard->cluster->preset->name);
        text_add(text, " with ");
        add_cluster_size(standard->cluster, text);
        add_counts_of_faults(standard, text);
    }
    describe_why_not_green(standard, text);
    const struct objective_answers *objectives = standard_faults_objectives(standard);
    for (uint32_t i = 0; judgement.word == JUDGED_PASS && i < objectives->count; i++) {
        text_add(text, "%s", i ? ", " : " It met ");
        text_add(text, "%s", objective_name_text(&objectives->items[i]));
        text_add(text, "%s", i + 1 < objectives->count ? "" : ".");
    }
    return judgement;
}
