#include "sim/show/judgement.h"

#include <string.h>

#include "sim/base/html.h"
#include "sim/base/markdown.h"
#include "sim/base/object.h"
#include "sim/observe/run/run.h"

#define GAP "  "

static const struct {
    const char *name;
    enum light light;
} words[] = {
    [JUDGED_PASS] = {"PASS", LIGHT_GREEN},     [JUDGED_WARN] = {"WARN", LIGHT_AMBER},
    [JUDGED_FAIL] = {"FAIL", LIGHT_RED},       [JUDGED_UNDECIDED] = {"UNDECIDED", LIGHT_RED},
    [JUDGED_BETTER] = {"BETTER", LIGHT_GREEN}, [JUDGED_SAME] = {"SAME", LIGHT_GREEN},
    [JUDGED_WORSE] = {"WORSE", LIGHT_RED},
};

enum judgement_word judgement_word_for(int exit_status, enum light light)
{
    enum { FIRST_STATUS_OF_SIGNAL = 128 };
    if (exit_status == verdict_status(VERDICT_PASS))
        return light == LIGHT_GREEN ? JUDGED_PASS : JUDGED_WARN;
    bool is_open =
        exit_status == verdict_status(VERDICT_UNDECIDED) || exit_status >= FIRST_STATUS_OF_SIGNAL;
    return is_open ? JUDGED_UNDECIDED : JUDGED_FAIL;
}

const char *judgement_word_name(enum judgement_word word)
{
    return words[word].name;
}

enum light judgement_word_light(enum judgement_word word)
{
    return words[word].light;
}

static void print_banner(const struct judgement *judgement, struct doc *doc)
{
    static const char *const classes[] = {
        [LIGHT_GREEN] = "held", [LIGHT_AMBER] = "warned", [LIGHT_RED] = "missed"};
    doc_print(doc, "<p class=\"verdict %s\">", classes[words[judgement->word].light]);
    html_element(doc_text(doc), "strong", words[judgement->word].name);
    doc_print(doc, " ");
    html_element(doc_text(doc), "span", text_of(&judgement->reason));
    doc_print(doc, "</p>\n");
}

void judgement_print(const struct judgement *judgement, struct doc *doc)
{
    const char *name = words[judgement->word].name, *reason = text_of(&judgement->reason);
    must(*reason);
    if (doc->format == DOC_HTML) {
        print_banner(judgement, doc);
    } else if (doc->format == DOC_MARKDOWN) {
        doc_print(doc, "**%s** ", name);
        markdown_escape_inline(doc_text(doc), reason);
        doc_print(doc, "\n");
    } else if (doc->format == DOC_TEXT) { /* JSON has the member "judgement" */
        doc_print(doc, "%s%s%s", doc_colour(doc, light_paint(words[judgement->word].light)), name,
                  doc_colour(doc, PAINT_NONE));
        text_add(doc_paragraph(doc, GAP, strlen(name) + strlen(GAP)), "%s", reason);
    }
}

const char *judgement_line(const struct judgement *judgement)
{
    struct text *text = &(struct text){0};
    text_add(text, "%s" GAP "%s", words[judgement->word].name, text_of(&judgement->reason));
    return str_take(text);
}

void judgement_add_json(const struct judgement *judgement, cJSON *object)
{
    cJSON *member = cJSON_AddObjectToObject(object, "judgement");
    cJSON_AddStringToObject(member, "word", words[judgement->word].name);
    cJSON_AddStringToObject(member, "reason", text_of(&judgement->reason));
}

void judgement_close(struct judgement *judgement)
{
    str_take(&judgement->reason);
}

struct judgement judgement_of(enum judgement_word word, const char *reason)
{
    struct judgement judgement = {.word = word};
    text_add(&judgement.reason, "%s", reason);
    return judgement;
}

const char *judgement_reason(const struct judgement *judgement)
{
    return text_of(&judgement->reason);
}

cJSON *tree_of_judgement(struct judgement judgement)
{
    return OBJECT(KEY("word", words[judgement.word].name),
                  KEY("reason", judgement_reason(&judgement)));
}
