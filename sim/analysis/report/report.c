#include "sim/analysis/report/report.h"

#include <string.h>

#include "sim/analysis/report/parts.h"
#include "sim/base/file.h"

/* From reports/, by scripts/embed. */
extern const char report_template[], report_style[];

static void part_name(const struct leaf *leaf, struct doc *doc)
{
    html_words(doc_text(doc), leaf->study->own.scenario.name);
}

static void part_description(const struct leaf *leaf, struct doc *doc)
{
    html_words(doc_text(doc), leaf->study->own.scenario.description);
}

static void part_style(const struct leaf *leaf, struct doc *doc)
{
    (void)leaf;
    doc_print(doc, "%s", report_style);
}

static const struct part {
    const char *name; /* {{name}} in the template */
    void (*add)(const struct leaf *leaf, struct doc *doc);
} parts[] = {
    {"name", part_name},         {"description", part_description},
    {"style", part_style},       {"verdict", part_verdict},
    {"lead", part_lead},         {"answer", part_answer},
    {"plan", part_plan},         {"expected", part_expected},
    {"failures", part_failures}, {"times", part_times},
    {"compared", part_compared}, {"charts", part_charts},
    {"terms", part_terms},       {"worst", part_worst},
    {"again", part_again},
};

static const struct part *find_part(const char *name, size_t size)
{
    for (size_t i = 0; i < countof(parts); i++)
        if (strlen(parts[i].name) == size && memcmp(parts[i].name, name, size) == 0)
            return &parts[i];
    return NULL;
}

static void fill_template(const struct leaf *leaf, struct doc *doc)
{
    const char *at = report_template;
    for (const char *mark; (mark = strstr(at, "{{")); at = strstr(mark, "}}") + 2) {
        const struct part *part = find_part(mark + 2, strcspn(mark + 2, "}"));
        must(part != NULL);
        text_bytes(doc_text(doc), at, (size_t)(mark - at));
        part->add(leaf, doc);
    }
    doc_print(doc, "%s", at);
}

static bool write_page(const struct leaf *leaf, struct error *error)
{
    struct text path = {0};
    struct file_out file = {0};
    text_add(&path, "%s/index.html", leaf->study->folder);
    bool ok = file_out_open(&file, text_of(&path), error);
    if (ok) {
        struct doc doc = {.format = DOC_HTML};
        fill_template(leaf, &doc);
        doc_write(&doc, file.stream);
        ok = file_out_keep(&file, error);
    }
    text_close(&path);
    return ok;
}

/* Did every store answer all that it was asked? */
static bool all_read(const struct study *study, struct error *error)
{
    const char *why = store_error(study->own.store);
    for (uint32_t i = 0; i < study->other_count && !*why; i++)
        why = store_error(study->others[i].store);
    return !*why || refuse(error, "%s", why);
}

enum drawn report_write(const struct study *study, struct error *error)
{
    struct pictures pictures;
    struct run_pages runs = {.count = 0};
    enum drawn drawn = pictures_draw(&pictures, study, error);
    if (drawn != DRAWN_FAILED && (!run_pages_write(&runs, study, error) ||
                                  !write_page(&(struct leaf){study, &pictures, &runs}, error)))
        drawn = DRAWN_FAILED;
    if (drawn != DRAWN_FAILED && !all_read(study, error))
        drawn = DRAWN_FAILED;
    pictures_close(&pictures);
    run_pages_close(&runs);
    return drawn;
}
