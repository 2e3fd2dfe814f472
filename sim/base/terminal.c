#include "sim/base/terminal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "sim/base/stopwatch.h"
#include "sim/base/text.h"

static bool is_terminal(int descriptor)
{
    const char *name = getenv("TERM");
    return isatty(descriptor) == 1 && !(name && strcmp(name, "dumb") == 0);
}

size_t terminal_columns(void)
{
    struct winsize size = {0};
    if (isatty(STDOUT_FILENO) != 1 || ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) != 0 ||
        size.ws_col == 0)
        return COLUMNS_USUAL;
    return size.ws_col < COLUMNS_LEAST  ? COLUMNS_LEAST
           : size.ws_col > COLUMNS_MOST ? COLUMNS_MOST
                                        : size.ws_col;
}

bool terminal_has_colours(void)
{
    const char *no = getenv("NO_COLOR");
    return is_terminal(STDOUT_FILENO) && !(no && *no);
}

bool terminal_rewrites(void)
{
    return is_terminal(STDERR_FILENO);
}

/* ---- progress ---- */

struct progress progress_begin(const char *what)
{
    return (struct progress){.what = what, .since_s = wall_s(), .shows = terminal_rewrites()};
}

void progress_show(struct progress *progress, uint64_t done, uint64_t all)
{
    double now_s = progress->shows ? wall_s() : 0, passed_s = now_s - progress->since_s;
    if (!progress->shows || now_s - progress->shown_s < 0.25)
        return;
    progress->shown_s = now_s;
    fprintf(stderr, "\r%s of %s %s", short_count(done).text, short_count(all).text, progress->what);
    if (passed_s > 0 && (double)done >= 100 * passed_s)
        fprintf(stderr, ", %s a second", short_count((uint64_t)((double)done / passed_s)).text);
    if (done > 0)
        fprintf(stderr, ", %s left",
                short_duration((uint64_t)(passed_s * (double)(all - done) / (double)done + 1) *
                               NS_PER_S)
                    .text);
    fputs(" \033[K", stderr);
}

void progress_end(struct progress *progress)
{
    if (progress->shown_s > 0)
        fputs("\r\033[K", stderr);
    progress->shown_s = 0;
}
