#include "sim/scenario/epochs.h"

#include <stdio.h>
#include <string.h>

/* Maps Raft's words to Kafka's. The first match wins. */
static const struct {
    const char *raft, *kafka;
} phrases[] = {
    {"term churn", "term churn"}, /* a metric's name: it must not become "epoch churn" */
    {"a term", "an epoch"},
    {"term", "epoch"},
    {"terms", "epochs"},
};

/* Returns true if a word ends before `at`: at the end of the text, a space or closing punctuation.
 * A dot counts only at the end of a sentence. */
static bool is_word_boundary(const char *at)
{
    return strchr(" ,;:)'", *at) || (*at == '.' && strchr(" ", at[1]));
}

/* Returns the index of the phrase that begins at `at`, or countof(phrases) if there is none. */
static size_t find_phrase_at(const char *at)
{
    size_t i = 0;
    for (; i < countof(phrases); i++) {
        if (*at != phrases[i].raft[0])
            continue;
        size_t size = strlen(phrases[i].raft);
        if (strncmp(at, phrases[i].raft, size) == 0 && is_word_boundary(at + size))
            break;
    }
    return i;
}

struct wording translate_raft_terms(const struct scenario *scenario, const char *words)
{
    struct wording wording;
    struct text translated = {0};
    for (const char *at = words; *at && scenario_is_kraft(scenario);) {
        size_t i = find_phrase_at(at);
        if (i < countof(phrases)) {
            text_add(&translated, "%s", phrases[i].kafka);
            at += strlen(phrases[i].raft);
        }
        size_t size = strcspn(at, " (");
        size += at[size] != '\0';
        text_bytes(&translated, at, size);
        at += size;
    }
    int size = snprintf(wording.text, sizeof wording.text, "%s",
                        translated.count ? translated.data : words);
    must((size_t)size < sizeof wording.text);
    text_close(&translated);
    return wording;
}
