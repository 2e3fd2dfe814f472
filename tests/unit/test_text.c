/* Tests escaping, shell quoting, safe file names and the display width of text. */
#include "sim/base/text.h"

#include <string.h>

#include "sim/base/sentence.h"
#include "sim/base/str.h"
#include "tests/unit/unit.h"

TEST(control_and_bidi_override_characters_are_escaped_only_once)
{
    static const struct {
        const char *words, *shown;
    } rows[] = {
        {"", ""},
        {"plain, \xc3\xa9lan, \xe2\x82\xac, \xf0\x9f\x98\x80",
         "plain, \xc3\xa9lan, \xe2\x82\xac, \xf0\x9f\x98\x80"},
        {"\033[31mred\x7f", "\\u001b[31mred\\u007f"},
        {"ok 1\n\tok 2\r", "ok 1\\u000a\\u0009ok 2\\u000d"},
        {"\xc2\x9b"
         "31m\xc2\xa0",
         "\\u009b31m\xc2\xa0"},
        {"\xe2\x80\xae"
         "fdp.exe\xe2\x81\xa6",
         "\\u202efdp.exe\\u2066"},
        {"\x9b \xc0\x9b \xe2\x82", "\\udc9b \\udcc0\\udc9b \\udce2\\udc82"},
        {"a literal \\u001b", "a literal \\u001b"},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct text once = {0}, twice = {0};
        text_escape(&once, rows[i].words);
        text_escape(&twice, text_of(&once));
        ck_assert_str_eq(text_of(&once), rows[i].shown);
        ck_assert_str_eq(text_of(&twice), rows[i].shown);
        text_close(&once);
        text_close(&twice);
    }
}

TEST(escaping_multiline_text_keeps_newlines_and_tabs)
{
    struct text text = {0};
    text_escape_lines(&text, "a\n\tb\033\n\n");
    ck_assert_str_eq(text_of(&text), "a\n\tb\\u001b\n\n");
    text_close(&text);
}

TEST(an_error_is_one_line_whatever_it_quotes)
{
    struct error error;
    char path[600];
    memset(path, '\n', sizeof path - 1);
    path[sizeof path - 1] = '\0';
    refuse(&error, "%s: no such file", "a\033[2J\n.json");
    ck_assert_str_eq(error.text, "a\\u001b[2J\\u000a.json: no such file");
    refuse(&error, "%s", path);
    ck_assert_str_eq(error.text + (sizeof error.text - sizeof " ...") / 6 * 6 - 6, "\\u000a ...");
}

TEST(a_shell_word_is_quoted_only_when_it_must_be)
{
    static const struct {
        const char *word, *quoted;
    } rows[] = {
        {"a/b-1.json", "a/b-1.json"},
        {"", "''"},
        {"two words", "'two words'"},
        {"it's `x`", "'it'\\''s `x`'"},
        {"it's\033 \xc3\xa9\\", "$'it\\047s\\033 \xc3\xa9\\134'"},
        {"\xe2\x80\xae\xff", "$'\\342\\200\\256\\377'"},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct text text = {0};
        text_shell(&text, rows[i].word);
        ck_assert_str_eq(text_of(&text), rows[i].quoted);
        text_close(&text);
    }
}

TEST(a_sanitised_file_name_cannot_leave_its_folder)
{
    static const struct {
        const char *name, *file;
    } rows[] = {
        {"split-vote_2.json", "split-vote_2.json"},
        {"..", "_."},
        {".", "_"},
        {"../../etc/x", "_.-..-etc-x"},
        {"/etc/x", "_etc-x"},
        {"-rf *", "_rf--"},
        {"\033x", "_x"},
    };
    for (size_t i = 0; i < countof(rows); i++) {
        struct text text = {0};
        text_file_name(&text, rows[i].name);
        ck_assert_str_eq(text_of(&text), rows[i].file);
        text_close(&text);
    }
}

TEST(a_wide_character_takes_two_columns_and_an_accent_none)
{
    static const char tokyo[] = "\xe6\x9d\xb1\xe4\xba\xac";
    ck_assert_uint_eq(text_width(tokyo), 4);
    ck_assert_uint_eq(text_width("e\xcc\x81lan \xf0\x9f\x98\x80"), 7);
    ck_assert_uint_eq(text_fitting(tokyo, 3), 3);
    ck_assert_uint_eq(text_fitting("e\xcc\x81lan", 1), 3);
    struct text name = {0};
    text_add(&name, "%s-%s%s", tokyo, tokyo, tokyo);
    for (size_t width = 3; width <= 9; width++) {
        size_t got = text_width(short_name(text_of(&name), width).text);
        ck_assert_msg(got <= width && got + 2 >= width, "%zu columns in %zu", got, width);
    }
    text_close(&name);
}

TEST(a_sentence_that_is_too_long_to_keep_loses_whole_words_and_shows_it)
{
    char kept[SENTENCE_SIZE];
    const char *name = str("%0*d", TOPIC_NAME_MAX, 7), *four = JOIN(" ", name, name, name, name);
    sentence_copy(kept, four);
    ck_assert_str_eq(kept, four);
    sentence_copy(kept, JOIN(" ", four, name));
    ck_assert_str_eq(kept, JOIN(" ", four, "..."));
}
