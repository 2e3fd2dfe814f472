#include "sim/show/epochs.h"

#include <string.h>

#include "sim/base/base.h"

static const struct {
    const char *raft, *kafka;
} phrases[] = {
    {"Term churn", "Term churn"}, /* the name of a result */
    {"a term", "an epoch"},
    {"A term", "An epoch"},
    {"term", "epoch"},
    {"terms", "epochs"},
    {"Term", "Epoch"},
    {"TERMS", "EPOCHS"},
    {"Terms", "Epochs"},
    {"heartbeats late or lost", "fetches late or lost"},
};

static bool ends_word(const char *at)
{
    return strchr(" ,;:)'", *at) || (*at == '.' && strchr(" ", at[1]));
}

/* The phrase that begins here; countof(phrases): none. */
static size_t phrase_at(const char *at)
{
    size_t i = 0;
    for (; i < countof(phrases); i++) {
        if (*at != phrases[i].raft[0])
            continue;
        size_t size = strlen(phrases[i].raft);
        if (strncmp(at, phrases[i].raft, size) == 0 && ends_word(at + size))
            break;
    }
    return i;
}

void say_epochs(struct text *text)
{
    struct text said = {0};
    for (const char *at = text_of(text); *at;) {
        size_t i = phrase_at(at);
        if (i < countof(phrases)) {
            text_add(&said, "%s", phrases[i].kafka);
            at += strlen(phrases[i].raft);
        }
        size_t size = strcspn(at, " (");
        size += at[size] != '\0';
        text_bytes(&said, at, size);
        at += size;
    }
    text_close(text);
    *text = said;
}
