#include "sim/base/terminal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "sim/base/stopwatch.h"
#include "sim/base/text.h"

/* Returns true if the descriptor is a terminal, and TERM is not "dumb". */
static bool is_smart_terminal(int descriptor)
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
    return is_smart_terminal(STDOUT_FILENO) && !(no && *no);
}

bool terminal_can_rewrite_line(void)
{
    return is_smart_terminal(STDERR_FILENO);
}

/* ---- progress ---- */

struct progress progress_begin(const char *what)
{
    return (struct progress){
        .what = what, .since_s = wall_s(), .rewrites = terminal_can_rewrite_line()};
}

bool progress_has_just_begun(const struct progress *progress)
{
    return wall_s() <= progress->since_s + 1;
}

static bool is_progress_update_due(const struct progress *progress)
{
    enum { LOG_EVERY_S = 15 };
    if (progress->rewrites)
        return wall_s() >= progress->shown_s + 0.25;
    return wall_s() >=
           (progress->shown_s > 0 ? progress->shown_s : progress->since_s) + LOG_EVERY_S;
}

void progress_line(struct progress *progress, const char *format, ...)
{
    if (!is_progress_update_due(progress))
        return;
    va_list arguments;
    progress->shown_s = wall_s();
    fputs(progress->rewrites ? "\r" : "raftsim: ", stderr);
    va_start(arguments, format);
    vfprintf(stderr, format, arguments);
    va_end(arguments);
    fputs(progress->rewrites ? " \033[K" : "\n", stderr);
}

void progress_show(struct progress *progress, uint64_t done, uint64_t all)
{
    if (!is_progress_update_due(progress))
        return;
    double passed_s = wall_s() - progress->since_s;
    struct text rest = {0};
    if (passed_s > 0 && (double)done >= 100 * passed_s)
        text_add(&rest, ", %s per second", short_count((uint64_t)((double)done / passed_s)).text);
    if (done > 0)
        text_add(
            &rest, ", %s left",
            short_span((uint64_t)(passed_s * (double)(all - done) / (double)done + 1) * NS_PER_S)
                .text);
    progress_line(progress, "%s of %s %s%s", short_count(done).text, short_count(all).text,
                  progress->what, text_of(&rest));
    text_close(&rest);
}

void progress_end(struct progress *progress)
{
    if (!progress->rewrites || progress->shown_s <= 0)
        return;
    fputs("\r\033[K", stderr);
    progress->shown_s = 0;
}
