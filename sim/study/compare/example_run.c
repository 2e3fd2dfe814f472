#include "sim/study/compare/example_run.h"

#include <inttypes.h>

#include "sim/base/interrupt.h"
#include "sim/show/gnuplot/web.h"
#include "sim/show/plot/plot.h"

enum drawn draw_example_run(struct example_run example, struct doc *page, struct error *error)
{
    if (interrupt_signal())
        return DRAWN;
    struct run *run = run_new();
    struct strip *strip = strip_new();
    run_execute(run, example.scenario, example.seed,
                &(struct run_options){.subscribe = strip_open, .context = strip});
    enum drawn drawn = plot_draw(&(struct report){.run = run, .strip = strip, .brief = true},
                                 example.folder, example.name, error);
    const char *which = JOIN(" ", "A run", example.settings);
    web_figure(page,
               &(struct web_figure){example.folder, example.name,
                                    str("%s, seed %" PRIu64 ": the roles of the nodes over time",
                                        which, example.seed),
                                    str("%s that shows what the verdict is about.", which)});
    strip_free(strip);
    run_free(run);
    return drawn;
}
