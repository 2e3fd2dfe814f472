#include "sim/base/last_output.h"

#include <stdio.h>
#include <string.h>

#include "sim/base/escape.h"

/* Keep as many as 20 lines, because Node.js and Go print an error above its stack trace. A shorter
 * tail would miss the error. */
enum { LINES_MAX = 20, LINE_SIZE = 240 };

void last_output_set(struct last_output *output, const char *raw)
{
    size_t used = 0, count = 0;
    output->text[0] = '\0';
    output->has_exited = false;
    for (size_t end = strlen(raw), begin; end > 0 && count < LINES_MAX; end = begin - (begin > 0)) {
        char line[2 * LINE_SIZE], shown[LINE_SIZE];
        for (begin = end; begin > 0 && raw[begin - 1] != '\n';)
            begin--;
        snprintf(line, sizeof line, "%.*s", (int)(end - begin), raw + begin);
        for (char *at = line; (at = strpbrk(at, "\t\r"));)
            *at = ' ';
        if (!line[strspn(line, " ")])
            continue;
        escape_into(shown, sizeof shown, line);
        size_t size = safe_prefix_length(shown); /* the cut may have split a character */
        if (used + size + 1 >= sizeof output->text)
            break;
        memmove(output->text + size + 1, output->text, used + 1);
        memcpy(output->text, shown, size);
        output->text[size] = '\n';
        used += size + 1;
        count++;
    }
}
