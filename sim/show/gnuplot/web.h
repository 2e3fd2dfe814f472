/* A page for browsers with gnuplot's charts inline: the look that `report`, `compare` and `tune`
 * share (reports/page.*). It needs no network.
 *
 * Fill a document of DOC_HTML with the verdict, tiles, figures and sections, then call web_write.
 * Tables, paragraphs and commands come from document.h. All words are escaped. */
#ifndef SIM_SHOW_GNUPLOT_WEB_H
#define SIM_SHOW_GNUPLOT_WEB_H

#include "sim/show/document.h"
#include "sim/show/folder/writer.h"
#include "sim/show/table.h"

struct cJSON;

struct web_page {
    const char *path;
    const char *kind;               /* "report": for the browser's tab */
    const char *name, *description; /* the heading, and the line below it */
};
/* Writes the page around `body`, and frees what that holds. False: `error` names the file. */
bool web_write(const struct web_page *page, struct doc *body, struct error *error);
/* Tells the user on stdout where the page of this folder is. */
void web_print_path(const char *folder);

/* Writes results.csv and results.json into a page's folder, and frees the tree. */
bool web_write_table(const char *folder, const struct results_table *table, struct cJSON *tree,
                     struct error *error);
void web_declare_table(struct out_folder *folder);
/* A paragraph that links to these two. */
void web_table_links(struct doc *doc);

/* The banner: `word` in bold ("Passed."), then the rest. */
void web_verdict(struct doc *doc, enum light light, const char *word, const char *rest);
/* A heading that begins a section; `id` is its anchor. */
void web_section(struct doc *doc, const char *id, const char *title);

/* Tiles stand between doc_print(doc, "<div class=\"tiles\">") and "</div>". */
struct web_tile {
    const char *title;
    struct web_number {
        const char *value, *label; /* "1.09 s", "p50"; a NULL value ends them */
    } numbers[3];
    const char *note;
};
void web_tile(struct doc *doc, const struct web_tile *tile);

/* Figures stand side by side between doc_print(doc, "<div class=\"figures\">") and "</div>". */
struct web_figure {
    const char *folder, *name; /* as given to diagram_draw */
    const char *alt;           /* what it shows, for screen readers */
    const char *caption;       /* how to read it */
};
/* Adds the chart, its layout for phones if it has one, and links to its files; nothing if it was
 * not drawn. */
void web_figure(struct doc *doc, const struct web_figure *figure);

#endif
