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
    struct request_columns requests = {0};
    run_execute(run, example.scenario, example.seed,
                &(struct run_options){.subscribe = strip_open,
                                      .context = strip,
                                      .requests = request_columns_watcher(&requests)});
    request_columns_finish(&requests, run->simulated_ns);
    enum drawn drawn = plot_draw(&(struct report){.run = run, .strip = strip, .brief = true},
                                 &requests, example.folder, example.name, error);
    const char *which = JOIN(" ", "A run", example.settings);
    web_figure(page,
               &(struct web_figure){example.folder, example.name,
                                    str("%s, seed %" PRIu64 ": the roles of the nodes over time",
                                        which, example.seed),
                                    str("%s that shows what the verdict is about.", which)});
    request_columns_close(&requests);
    strip_free(strip);
    run_free(run);
    return drawn;
}
