/* The runs of other stores beside those of this one. */
#include <stdlib.h>

#include "sim/analysis/report/parts.h"

static void add_source(const struct study *study, const struct source *source, struct text *html)
{
    enum { TOLD = 3 }; /* p50, p90, p99 */
    struct text words = {0};
    struct drawn_samples samples = source_samples(source, study->compared.text);
    if (source == &study->own)
        text_add(&words, "this scenario");
    else
        plan_difference(&study->own.scenario, &source->scenario, &words);
    text_add(html, "<tr>");
    html_element(html, "th scope=\"row\"", text_of(&source->name));
    text_add(html, "<td>%s</td>", short_count(samples.all).text);
    struct samples all = {.count = (uint32_t)samples.count,
                          .unended = (uint32_t)(samples.all - samples.count),
                          .items = samples.items};
    for (size_t i = 0; i < TOLD; i++) {
        struct estimate estimate = estimate_of(&all, i);
        add_estimate(html, estimate.at, study_group(study, false) ? &estimate : NULL);
    }
    html_element(html, "td class=\"words\"", text_of(&words));
    text_add(html, "</tr>\n");
    free(samples.items);
    text_close(&words);
}

void part_compared(const struct leaf *leaf, struct text *html)
{
    const struct study *study = leaf->study;
    if (!study->compared.text[0])
        return;
    text_add(html, "<div class=\"scroll\"><table class=\"numbers\">\n<caption>Compared: ");
    html_words(html, study->compared_words);
    text_add(
        html,
        "</caption>\n<thead><tr><th scope=\"col\">ms</th><th scope=\"col\">n</th><th "
        "scope=\"col\">p50</th><th scope=\"col\">p90</th><th scope=\"col\">p99</th>"
        "<th scope=\"col\" class=\"words\">what it sets otherwise</th></tr></thead>\n<tbody>\n");
    add_source(study, &study->own, html);
    for (uint32_t i = 0; i < study->other_count; i++)
        add_source(study, &study->others[i], html);
    text_add(html, "</tbody></table></div>\n");
}
