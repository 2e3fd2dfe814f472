/* Writes the head with which every judging command begins, in the terminal, in Markdown and on
 * pages: the verdict, what was run, what changed, the other findings and the next command.
 *
 * A command adds all that it found. The head leaves out the subjects that the judgement tells. */
#ifndef SIM_SHOW_HEAD_H
#define SIM_SHOW_HEAD_H

#include "sim/show/judgement.h"
#include "sim/show/objectives.h"

/* Harms and caveats. {0} is the empty list. It belongs to the scope of str.h. */
struct findings {
    struct finding {
        const char *words;
        struct subject subject; /* empty for a caveat, which no verdict tells */
    } * items;
    size_t count;
};
/* Both leave out NULL and "". */
void findings_add(struct findings *list, struct subject subject, const char *words);
void findings_add_caveat(struct findings *list, const char *words);

/* Only `judgement` is required. All strings belong to the scope of str.h. */
struct head {
    struct judgement judgement;
    const char *ran;                  /* the cluster and the seeds */
    const struct scenario *setup_of;  /* if set, it is the cluster, and `ran` has only the seeds */
    const struct scenario *faults_of; /* NULL if the first screen lists the faults anyway */
    struct strs changes;              /* such as "election-timeout: 1000 ms → 2000 ms" */
    const char *changes_title;        /* of their list in Markdown */
    struct objective_rows objectives;
    struct findings findings;
    /* What would settle an UNDECIDED, if neither the reason nor the command says it. */
    const char *decision;
    const char *command, *command_label;
    bool indented; /* in a terminal, because it is one entry of a list */
};

void head_print(const struct head *head, struct doc *doc);
/* Prints the head without its verdict, for a format that has the verdict elsewhere. */
void head_print_rows(const struct head *head, struct doc *doc);
/* Returns {verdict, judged, head: [{what, text}]}, for a page that a script lays out. */
struct cJSON *head_to_json(const struct head *head);

#endif
