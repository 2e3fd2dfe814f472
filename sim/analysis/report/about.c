/* The plan, what it is compared with, and how to make the page again. */
#include <inttypes.h>

#include "sim/analysis/report/parts.h"
#include "sim/scenario/settings.h"
#include "sim/show/terminal/page.h"

struct settings_table {
    struct text rows;
    uint32_t count;
};

static void add_setting(void *context, const char *path, const char *value)
{
    struct settings_table *table = context;
    text_add(&table->rows, "<tr>");
    html_element(&table->rows, "th scope=\"row\"", path);
    html_element(&table->rows, "td", value);
    text_add(&table->rows, "</tr>\n");
    table->count++;
}

/* A long table is shown when it is asked for. */
void part_plan(const struct leaf *leaf, struct text *html)
{
    enum { SHORT = 12 };
    const struct source *own = &leaf->study->own;
    struct settings_table table = {.count = 0};
    struct text words = {0};
    settings_words(&own->scenario, &words);
    html_element(html, "p", text_of(&words));
    plan_settings(&own->scenario, add_setting, &table);
    text_add(html,
             "\n"
             "<details%s>\n"
             "<summary>%u settings of the scenario</summary>\n"
             "<table class=\"settings\">\n"
             "<tbody>\n"
             "%s</tbody></table>\n"
             "</details>",
             table.count <= SHORT ? " open" : "", table.count, text_of(&table.rows));
    text_close(&words);
    text_close(&table.rows);
}

/* ---- again ---- */

void part_again(const struct leaf *leaf, struct text *html)
{
    const struct study *study = leaf->study;
    text_add(html,
             "<p>The same scenario and seeds give the same runs and the same page on every "
             "machine. All runs together have the hash <code>%016" PRIx64
             "</code> (raftsim %s).</p>\n",
             study->sweep.hash, RAFTSIM_VERSION);
    add_box(study, "report", study->again, html);
    for (uint32_t i = 0; i < study->other_count; i++) {
        const struct source *other = &study->others[i];
        struct text command = {0};
        settings_add_command(&other->plan.settings, study->report.program, "sweep",
                             other->scenario.file, &command);
        text_add(&command, " --seeds %" PRIu64 "..%" PRIu64 " --store ", other->range.first,
                 other->range.last);
        text_shell(&command, other->path);
        text_add(html, "<p>Compared with what this made:</p>\n<pre><code>");
        html_words(html, text_of(&command));
        text_add(html, "</code></pre>\n");
        text_close(&command);
    }
    text_add(html, "<p>The charts are beside this page as SVG and PNG, with their data and gnuplot "
                   "scripts.</p>");
}
