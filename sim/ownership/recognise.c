/* The patterns in this file must keep matching what released versions wrote, so add new patterns
 * but never change an existing one. */
#include "sim/ownership/recognise.h"

#include <ctype.h>
#include <fnmatch.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <zlib.h>

#include "sim/base/file.h"
#include "sim/base/paths.h"

/* The start of a file. */
struct file_head {
    struct text bytes;
    char *text; /* a copy of `bytes` without carriage returns, and with spaces for NUL bytes */
};

static struct file_head read_file_head(const char *path)
{
    enum { SIZE = 1 << 20 };
    struct file_head head = {.text = allocate(SIZE + 1, 1)};
    FILE *file = S_ISREG(file_mode(path)) ? fopen(path, "rb") : NULL;
    if (!file)
        return head;
    text_bytes(&head.bytes, head.text, fread(head.text, 1, SIZE, file));
    fclose(file);
    char *to = head.text;
    for (size_t i = 0; i < head.bytes.count; i++)
        if (!head.text[i])
            *to++ = ' ';
        else if (head.text[i] != '\r')
            *to++ = head.text[i];
    *to = '\0';
    return head;
}

static void free_file_head(struct file_head *head)
{
    text_close(&head->bytes);
    free(head->text);
}

/* ---- files that identify themselves ---- */

static const struct {
    const char *ending, *start; /* `start` is a shell pattern */
} signatures[] = {
    {".html", "<!doctype html>\n*content=\"default-src 'none';*\n<title>* - raftsim *</title>\n*"},
    {".gp", "# gnuplot, called with this file in this folder, *\nreset\nname = *"},
    {".gp", "# To redraw the chart from its .dat file, *\nreset\nname = *"},
    {".csv", "*,verdict,light,change,failover.cause,runs,convergence.p50_ms,*"},
    {".json", "{\n\t\"schema\":\t\"raftsim-study/1\",\n*"},
    {".json", "{\n\t\"schema\":\t\"raftsim-test/1\",\n*"},
    {".json", "{\n\t\"schema\":\t\"raftsim-faults/1\",\n*"},
    {".tsv", "unix_time\trun_time\tevent\taction\tnodes\tlinks\n*"},
};

static bool start_matches_pattern(const struct file_head *file, const char *pattern)
{
    char start[2048];
    snprintf(start, sizeof start, "%s", file->text);
    return fnmatch(pattern, start, 0) == 0;
}

struct short_text script_checksum_line(const char *commands)
{
    struct short_text line;
    snprintf(line.text, sizeof line.text, "# raftsim checksum %08lx\n",
             crc32(0, (const Bytef *)commands, (uInt)strlen(commands)));
    return line;
}

static bool has_valid_checksum(const char *script)
{
    const char *end = strchr(script, '\n');
    return end && starts_with(script, script_checksum_line(end + 1).text);
}

/* Returns true if the gnuplot script at `path`, say NAME.gp, has the line name = "NAME". If that
 * line gives another name, the file is a copy that the user made. */
static bool script_has_name(const char *path, const char *script)
{
    const char *name = path_basename(path);
    struct text line = {0};
    text_add(&line, "\nname = \"%.*s\"\n", (int)(strlen(name) - strlen(".gp")), name);
    bool found = strstr(script, text_of(&line)) != NULL;
    text_close(&line);
    return found;
}

/* Returns true if the file begins with text that only raftsim writes: a valid checksum line in a
 * gnuplot script, or one of the patterns in `signatures`. */
static bool has_raftsim_signature(const char *path, const struct file_head *file)
{
    if (ends_with(path, ".gp") && !script_has_name(path, file->text))
        return false;
    if (has_valid_checksum(file->text))
        return ends_with(path, ".gp");
    for (size_t i = 0; i < countof(signatures); i++)
        if (ends_with(path, signatures[i].ending) &&
            start_matches_pattern(file, signatures[i].start))
            return true;
    return false;
}

/* ---- files that are recognised through another raftsim file in the same folder ---- */

struct picture_size {
    double width, height;
};

/* Reads the two numbers after the first `mark`. Both are 0 if `mark` is missing. */
static struct picture_size parse_size_after(const char *text, const char *mark)
{
    const char *at = strstr(text, mark);
    if (!at)
        return (struct picture_size){0, 0};
    char *end;
    double width = strtod(at + strlen(mark), &end);
    return (struct picture_size){width, strtod(end + strspn(end, "in, "), NULL)};
}

/* Returns true if the script sets this gnuplot terminal to that size. The comparison is loose,
 * because cairo rounds a PDF down to whole points. */
static bool script_sets_size(const char *script, const char *terminal, struct picture_size size,
                             double scale)
{
    for (const char *at = script; (at = strstr(at, terminal)); at++) {
        struct picture_size set = parse_size_after(at, terminal);
        if (fabs(set.width * scale - size.width) < 2 && fabs(set.height * scale - size.height) < 2)
            return true;
    }
    return false;
}

/* Returns true if the file begins with the comment header of a chart's .dat file. */
static bool is_chart_data(const struct file_head *file, const char *script)
{
    (void)script;
    return start_matches_pattern(file, "# *\n# x: *; y: *") ||
           start_matches_pattern(file, "# *: from s, to s, *");
}

/* Returns true if gnuplot produced the SVG, and its size is one that `script` sets. */
static bool is_chart_svg(const struct file_head *file, const char *script)
{
    return start_matches_pattern(file, "<?xml*<desc>Produced by GNUPLOT*") &&
           script_sets_size(script, "terminal svg size ",
                            parse_size_after(file->text, "viewBox=\"0 0 "), 1);
}

/* Returns true if the file is a PNG whose size is one that the gnuplot `script` sets. */
static bool is_chart_png(const struct file_head *file, const char *script)
{
    enum { WIDTH_AT = 16, HEIGHT_AT = 20, HEADER_SIZE = 24 };
    if (file->bytes.count < HEADER_SIZE || !starts_with(file->text, "\x89PNG"))
        return false;
    struct picture_size size = {0, 0};
    for (size_t i = 0; i < sizeof(uint32_t); i++) {
        size.width = size.width * 256 + (uint8_t)file->bytes.data[WIDTH_AT + i];
        size.height = size.height * 256 + (uint8_t)file->bytes.data[HEIGHT_AT + i];
    }
    return script_sets_size(script, "terminal pngcairo size ", size, 1);
}

/* Recognises a PDF by the marker that cairo writes on its second line. The page size is checked
 * only if it is readable: cairo compresses it since version 1.18. */
static bool is_chart_pdf(const struct file_head *file, const char *script)
{
    enum { POINTS_PER_INCH = 72 };
    static const char terminal[] = "terminal pdfcairo size ";
    struct picture_size size = parse_size_after(file->text, "/MediaBox [ 0 0 ");
    return starts_with(file->text, "%PDF-") && strstr(file->text, "\n%\xb5\xed\xae\xfb\n") &&
           strstr(script, terminal) &&
           (size.width == 0 || script_sets_size(script, terminal, size, POINTS_PER_INCH));
}

/* Returns true if the file begins like the JSON Lines trace of `raftsim live`. */
static bool is_live_trace(const struct file_head *file, const char *faults)
{
    (void)faults;
    return start_matches_pattern(file, "{\"at_ns\":*,\"record\":*");
}

/* Recognises the log of a node from `raftsim live`. A built-in node's log begins with a
 * timestamp in seconds. A real server's log contains IP addresses of the test network. */
static bool is_live_log(const struct file_head *file, const char *faults)
{
    (void)faults;
    return start_matches_pattern(file, "[0-9]*.[0-9][0-9][0-9] s  *") ||
           strstr(file->text, "10.77.0.");
}

/* The kinds of file that have no signature of their own. Each is recognised through a companion: a
 * file in the same folder that has a signature. */
static const struct dependant {
    const char *ending;
    const char *companion; /* the companion's file name; NULL means NAME.gp for NAME.svg etc. */
    bool (*fits)(const struct file_head *file, const char *companion);
} dependants[] = {
    {".dat", NULL, is_chart_data},       {".narrow.svg", NULL, is_chart_svg},
    {".svg", NULL, is_chart_svg},        {".png", NULL, is_chart_png},
    {".pdf", NULL, is_chart_pdf},        {".jsonl", "faults.tsv", is_live_trace},
    {".log", "faults.tsv", is_live_log},
};

/* Recognises a file through its companion in the same folder: NAME.gp for the files of a chart, or
 * faults.tsv for those of a live run. Returns true if raftsim wrote the companion and the file's
 * content fits it. */
static bool matches_companion_file(const char *path, const struct file_head *file,
                                   const struct dependant *kind)
{
    struct text other = {0};
    text_bytes(&other, path,
               strlen(path) - strlen(kind->companion ? path_basename(path) : kind->ending));
    text_add(&other, "%s", kind->companion ? kind->companion : ".gp");
    struct file_head companion = read_file_head(text_of(&other));
    /* Accept an empty file too: an interrupted gnuplot or a node that never starts leaves one. */
    bool fits = has_raftsim_signature(text_of(&other), &companion) &&
                (file->bytes.count == 0 || kind->fits(file, companion.text));
    free_file_head(&companion);
    text_close(&other);
    return fits;
}

static bool is_recognised_by_content(const char *path)
{
    /* A file is recognised by its own signature, or by matching a signed file in the same
     * folder. */
    struct file_head file = read_file_head(path);
    bool own = has_raftsim_signature(path, &file);
    for (size_t i = 0; i < countof(dependants) && !own; i++)
        own = ends_with(path, dependants[i].ending) &&
              matches_companion_file(path, &file, &dependants[i]);
    free_file_head(&file);
    return own;
}

enum owner owner_of_file(const struct manifest *manifest, const char *folder, const char *name)
{
    const struct joined_path path = path_join(folder, name);
    if (!file_mode(path.text))
        return OWNER_NONE;
    if (!S_ISREG(file_mode(path.text)) || access(path.text, R_OK) != 0)
        return OWNER_USER;
    if (manifest_has_name(manifest, name))
        return manifest_matches_file(manifest, folder, name) ? OWNER_RAFTSIM : OWNER_EDITOR;
    return is_recognised_by_content(path.text) ? OWNER_RAFTSIM : OWNER_USER;
}

/* ---- output among scenarios ---- */

/* Returns true if the file begins like raftsim's output. Reads only the beginning, because results
 * can exceed the parser's size limit. */
static bool begins_like_raftsim_output(const char *path)
{
    static const char *const patterns[] = {
        "{\"schema\":\"raftsim-*",
        "{\"at_ns\":*,\"record\":*",                                   /* a trace file */
        "{\"displayTimeUnit\":\"ms\",\"otherData\":{\"scenario\":*",   /* a Perfetto trace */
        "{\"type\":\"object\",\"properties\":{\"$schema\":{*raftsim*", /* `raftsim schema` */
        "\\[{\"name\":\"*\",\"help\":*", /* output of `raftsim list` */
        "{\"name\":\"*\",\"help\":*",
    };
    char head[256] = "";
    size_t size = 0;
    FILE *file = fopen(path, "r");
    if (!file)
        return false;
    for (int byte; size + 1 < sizeof head && (byte = fgetc(file)) != EOF;)
        if (!isspace(byte))
            head[size++] = (char)byte;
    fclose(file);
    for (size_t i = 0; i < countof(patterns); i++)
        if (fnmatch(patterns[i], head, 0) == 0)
            return !strstr(head, "\"cluster\":{");
    return false;
}

/* A page keeps its scenarios in the subfolder "runs". They count only if the page itself is within
 * `folder`, so that a user can still test that subfolder by naming it. */
static bool belongs_to_page(const char *folder, const char *path)
{
    const struct joined_path name = path_join("runs", path_basename(path));
    if (!ends_with(path, name.text) || strlen(path) < strlen(folder) + strlen(name.text))
        return false;
    struct manifest manifest;
    char *page = copy_text(path);
    page[strlen(path) - strlen(name.text)] = '\0';
    bool belongs = manifest_read(&manifest, page) && ends_with(page, "/") &&
                   owner_of_file(&manifest, page, name.text) == OWNER_RAFTSIM;
    manifest_close(&manifest);
    free(page);
    return belongs;
}

static bool has_baseline(const char *path)
{
    struct text baseline = {0};
    text_add(&baseline, "%.*s.baseline", (int)(strlen(path) - strlen(".json")), path);
    bool exists = access(text_of(&baseline), F_OK) == 0;
    text_close(&baseline);
    return exists;
}

bool is_raftsim_output(const char *folder, const char *path, const cJSON *root)
{
    /* In the results of the standard faults, "cluster" is a list. */
    const cJSON *cluster = json_member(root, "cluster");
    if (cluster && !cJSON_IsArray(cluster))
        return belongs_to_page(folder, path) && !has_baseline(path);
    /* A file that stdout is redirected to may still be empty. */
    const char *schema = cJSON_GetStringValue(json_member(root, "schema"));
    return (schema && starts_with(schema, "raftsim-")) || begins_like_raftsim_output(path) ||
           path_is_same(path, "/dev/stdout");
}
