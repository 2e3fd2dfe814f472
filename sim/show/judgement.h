/* A judgement is one word, and the reason that decided it. head.h prints it. */
#ifndef SIM_SHOW_JUDGEMENT_H
#define SIM_SHOW_JUDGEMENT_H

#include "sim/show/light.h"
#include "sim/show/subject.h"

struct cJSON;

#define JUDGEMENT_GAP "  " /* between the word and the reason */

enum judgement_word {
    JUDGED_PASS,
    JUDGED_WARN,
    JUDGED_FAIL,
    JUDGED_UNDECIDED,
    /* A comparison that is no gate says one of these, or that it is undecided. */
    JUDGED_BETTER,
    JUDGED_SAME,
    JUDGED_WORSE
};

/* {0} is the empty list. It belongs to the scope of str.h. */
struct subjects {
    struct subject *items;
    size_t count;
};
void subjects_add(struct subjects *list, struct subject subject);

struct judgement {
    enum judgement_word word;
    bool has_warning; /* BETTER and SAME say nothing about problems that A has too */
    /* Plain text, with the value and the limit: "failover took 8.4 s; the objective is 5 s". */
    const char *reason;
    struct subject subject; /* what decided it */
    struct subjects also;   /* what else the reason tells in full */
    /* If not 0, only this much of the reason decided, and the rest is a further finding. */
    size_t deciding_length;
};

/* Copies the reason into the scope of str.h. */
struct judgement judgement_of(enum judgement_word word, const char *reason);
struct judgement judgement_about(struct subject subject, enum judgement_word word,
                                 const char *reason);
/* Returns a judgement with the subjects of `part`, whose reason the new reason includes. */
struct judgement judgement_around(struct judgement part, enum judgement_word word,
                                  const char *reason);
/* Returns true if the reason tells this subject, so that it needs no second sentence. */
bool judgement_tells(const struct judgement *judgement, struct subject subject);
/* {word, reason} */
struct cJSON *tree_of_judgement(struct judgement judgement);

/* Returns the word for a command's exit status. `light` only tells PASS from WARN. */
enum judgement_word judgement_word_for(int exit_status, enum light light);
const char *judgement_word_name(enum judgement_word word);
enum light judgement_word_light(enum judgement_word word);
/* Returns the colour of the word, but amber instead of green if there is a warning. */
enum light judgement_light(const struct judgement *judgement);

/* A reason is a clause or whole sentences. Returns it with a full stop at its end. */
const char *with_full_stop(const char *reason);
/* Returns the judgement as one unwrapped line, as for a JUnit message. */
const char *judgement_line(const struct judgement *judgement);

#endif
