#include "sim/show/judgement.h"

#include "sim/base/object.h"
#include "sim/base/paths.h"
#include "sim/observe/run/run.h"

static const struct {
    const char *name;
    enum light light;
} words[] = {
    [JUDGED_PASS] = {"PASS", LIGHT_GREEN},     [JUDGED_WARN] = {"WARN", LIGHT_AMBER},
    [JUDGED_FAIL] = {"FAIL", LIGHT_RED},       [JUDGED_UNDECIDED] = {"UNDECIDED", LIGHT_RED},
    [JUDGED_BETTER] = {"BETTER", LIGHT_GREEN}, [JUDGED_SAME] = {"SAME", LIGHT_GREEN},
    [JUDGED_WORSE] = {"WORSE", LIGHT_RED},
};

enum judgement_word judgement_word_for(int exit_status, enum light light)
{
    enum { FIRST_STATUS_OF_SIGNAL = 128 };
    if (exit_status == verdict_status(VERDICT_PASS))
        return light == LIGHT_GREEN ? JUDGED_PASS : JUDGED_WARN;
    bool is_open =
        exit_status == verdict_status(VERDICT_UNDECIDED) || exit_status >= FIRST_STATUS_OF_SIGNAL;
    return is_open ? JUDGED_UNDECIDED : JUDGED_FAIL;
}

const char *judgement_word_name(enum judgement_word word)
{
    return words[word].name;
}

enum light judgement_word_light(enum judgement_word word)
{
    return words[word].light;
}

enum light judgement_light(const struct judgement *judgement)
{
    enum light light = judgement_word_light(judgement->word);
    return light == LIGHT_GREEN && judgement->has_warning ? LIGHT_AMBER : light;
}

struct judgement judgement_of(enum judgement_word word, const char *reason)
{
    return (struct judgement){.word = word, .reason = str("%s", reason)};
}

struct judgement judgement_about(struct subject subject, enum judgement_word word,
                                 const char *reason)
{
    return judgement_around((struct judgement){.subject = subject}, word, reason);
}

struct judgement judgement_around(struct judgement part, enum judgement_word word,
                                  const char *reason)
{
    return (struct judgement){
        .word = word, .reason = str("%s", reason), .subject = part.subject, .also = part.also};
}

void subjects_add(struct subjects *list, struct subject subject)
{
    list->items = str_scope_grow(list->items, list->count, sizeof subject);
    list->items[list->count++] = subject;
}

bool judgement_tells(const struct judgement *judgement, struct subject subject)
{
    for (size_t i = 0; i < judgement->also.count; i++)
        if (subjects_are_same(&judgement->also.items[i], &subject))
            return true;
    return subjects_are_same(&judgement->subject, &subject);
}

const char *with_full_stop(const char *reason)
{
    return ends_with(reason, ".") ? reason : str("%s.", reason);
}

const char *judgement_line(const struct judgement *judgement)
{
    return str("%s" JUDGEMENT_GAP "%s", words[judgement->word].name, judgement->reason);
}

cJSON *tree_of_judgement(struct judgement judgement)
{
    return OBJECT(KEY("word", words[judgement.word].name), KEY("reason", judgement.reason));
}
