#include "sim/base/sentence.h"

#include <stdio.h>
#include <string.h>

void sentence_copy(char to[static SENTENCE_SIZE], const char *sentence)
{
    static const char mark[] = " ...";
    size_t size = strlen(sentence);
    if (size < SENTENCE_SIZE) {
        memcpy(to, sentence, size + 1);
        return;
    }
    size = SENTENCE_SIZE - sizeof mark;
    while (size > 0 && sentence[size] != ' ')
        size--;
    snprintf(to, SENTENCE_SIZE, "%.*s%s", (int)size, sentence, mark);
}
