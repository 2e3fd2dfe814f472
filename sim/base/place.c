#include "sim/base/place.h"

#include <stdio.h>
#include <string.h>

bool refuse_place(struct error *error, const char *file, const struct place *place,
                  const char *format, va_list arguments)
{
    char sentence[sizeof error->text];
    vsnprintf(sentence, sizeof sentence, format, arguments);
    struct error location = {0}, prefix;
    if (place->line)
        refuse(&location, "%.120s:%u:%u: ", file, place->line, place->column);
    refuse(&prefix, "%s: ", place->path);
    refuse(error, "%s%s%s", location.text, prefix.text, sentence);
    size_t size = strlen(error->text), path_at = strlen(location.text);
    error->path_at = (uint16_t)min_u64(path_at, size);
    error->reason_at = (uint16_t)min_u64(path_at + strlen(prefix.text), size);
    return false;
}
