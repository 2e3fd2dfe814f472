#include "sim/cli/one_sweep.h"

#include "sim/show/notes.h"

struct study_table table_of_sweep(const struct sweep_report *report,
                                  const struct output_flags *given)
{
    const struct sweep *sweep = report->sweep;
    struct doc notes = {.format = DOC_MARKDOWN};
    notes_print(sweep->scenario, NULL, &notes);
    struct study_table table = {
        sweep->scenario->name, {.judgement = sweep_judgement(report)}, "sweep", report->file,
        report->settings,      .remarks = str_take(doc_text(&notes))};
    if (given->summary || given->junit)
        table.head = sweep_head(report);
    enum grade grade = grade_of_status(sweep_status(sweep));
    bool is_cut_short = report->signal_status && grade == GRADE_PASSED;
    TABLE_CELL(&table, sweep->scenario->name, is_cut_short ? GRADE_UNDECIDED : grade,
               table.head.judgement, .command = table.head.command, .sweep = sweep);
    return table;
}

int deliver_sweep(struct outputs *delivery, const struct sweep_report *report)
{
    const struct result_forms forms = {report, sweep_print_text, .json = sweep_to_json,
                                       .csv = sweep_print_csv};
    int status = deliver_table(delivery, &forms, table_of_sweep(report, delivery->given));
    if (report->sweep->lacking_starts && delivery->given->format != SWEEP_CSV)
        fprintf(stderr, "note: partition[start] is left out: a report stored %s without it\n",
                str_counted(report->sweep->lacking_starts, "run"));
    return status;
}
