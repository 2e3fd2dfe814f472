#include "sim/base/temporary.h"

#include <stdlib.h>
#include <unistd.h>

#include "sim/base/text.h"

FILE *open_temporary(void)
{
    /* Use mkstemp, because tmpfile() ignores TMPDIR. */
    const char *folder = getenv("TMPDIR");
    struct text path = {0};
    text_add(&path, "%s/raftsim-XXXXXX", folder && *folder ? folder : "/tmp");
    int descriptor = mkstemp(path.data);
    if (descriptor >= 0)
        unlink(path.data);
    text_close(&path);
    return descriptor < 0 ? NULL : fdopen(descriptor, "w+");
}
