#include "sim/live/member/reporter.h"

#include <errno.h>
#include <unistd.h>

/* Sends reporter->report, but only up to the address `end`, so that the unused rest of the struct
 * is not sent. */
static void send_report(struct reporter *reporter, enum member_report_kind kind, const void *end)
{
    struct member_report *report = &reporter->report;
    report->kind = (uint8_t)kind;
    while (write(STDOUT_FILENO, report, (size_t)((const char *)end - (char *)report)) < 0)
        if (errno != EINTR)
            _exit(1);
}

/* Reports the log from index `from` on. Sends at least one report, because a truncated log may have
 * no new entries. */
static void report_entries(struct reporter *reporter, uint64_t from)
{
    struct member_entries *entries = &reporter->report.entries;
    uint64_t last = raft_core.view(reporter->core)->last;
    do {
        entries->from = from;
        for (entries->count = 0; entries->count < MEMBER_ENTRIES_MAX && from <= last; from++)
            entries->items[entries->count++] = raft_core.entry(reporter->core, from);
        send_report(reporter, MEMBER_ENTRIES, entries->items + entries->count);
    } while (from <= last);
}

/* Sends the node's Raft state and the rest of `step` to raftsim, and remembers that state as
 * reported. */
static void report_raft_state(struct reporter *reporter, enum member_report_kind kind,
                              const struct member_step *step)
{
    reporter->report.step = *step;
    send_report(reporter, kind, &reporter->report.step + 1);
    reporter->reported = step->view;
    reporter->reported.changed_from = 0;
}

void reporter_init_and_send_state(struct reporter *reporter, const void *core)
{
    reporter->core = core;
    report_entries(reporter, 1);
    report_raft_state(reporter, MEMBER_OPENED,
                      &(struct member_step){.view = *raft_core.view(core)});
}

static bool is_same_raft_state(const struct raft_view *a, const struct raft_view *b)
{
    return a->role == b->role && a->vote == b->vote && a->lead == b->lead && a->term == b->term &&
           a->commit == b->commit && a->applied == b->applied && a->last == b->last &&
           a->changed_from == b->changed_from && a->timeout == b->timeout &&
           a->configured == b->configured && a->transferee == b->transferee;
}

void reporter_send_step(struct reporter *reporter, const struct raft_output *output)
{
    const struct raft_view *view = raft_core.view(reporter->core);
    struct member_step step = {.view = reporter->reported};
    /* Raft emits diagnostic notes, such as why a campaign began. A step that covers many ticks can
     * emit more notes than one report holds, so send the excess in extra reports first. These
     * repeat the previous Raft state, because the new state may refer to log entries that have not
     * been reported yet. */
    for (uint32_t i = 0; i < output->note_count; i++) {
        if (step.note_count == MEMBER_NOTES_MAX) {
            report_raft_state(reporter, MEMBER_STEPPED, &step);
            step.note_count = 0;
        }
        step.notes[step.note_count++] = output->notes[i];
    }
    step.view = *view;
    step.panicked = output->end == RAFT_PANICKED;
    step.has_write = output->has_write && !step.panicked;
    if (step.has_write)
        step.write = output->write;
    if (view->changed_from)
        report_entries(reporter, view->changed_from);
    if (step.note_count || step.panicked || step.has_write ||
        !is_same_raft_state(view, &reporter->reported))
        report_raft_state(reporter, MEMBER_STEPPED, &step);
}

void reporter_send_event(struct reporter *reporter, struct record record)
{
    reporter->report.record = record;
    send_report(reporter, MEMBER_RECORD, &reporter->report.record + 1);
}
