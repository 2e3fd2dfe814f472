/* Strings as values: a function returns a whole sentence, and its caller frees nothing.
 *
 * A string belongs to the innermost open scope, and is freed when that scope ends, as in
 * PostgreSQL's memory contexts. A command is one scope, and so is each job of workers.h. Any
 * other loop over seeds, scenarios, records or log lines that makes strings opens a scope for each
 * turn. To keep a string longer, copy it with copy_text or into a struct text. */
#ifndef SIM_BASE_STR_H
#define SIM_BASE_STR_H

#include "sim/base/text.h"

struct str_scope {
    size_t first; /* the number of blocks that belong to outer scopes */
};
struct str_scope str_scope_begin(void);
/* Ends the scopes inside it too. */
void str_scope_end(struct str_scope scope);
/* Returns an array of `count` items with room for one more, which is zero. The array belongs to the
 * scope. It must begin as NULL, and grow only through this function. */
void *str_scope_grow(void *items, size_t count, size_t size);

const char *str(const char *format, ...) __attribute__((format(printf, 1, 2), returns_nonnull));
/* Is "" unless the condition holds; only then are the arguments evaluated. */
#define IF(condition, ...) ((condition) ? str(__VA_ARGS__) : "")
/* Moves the text into the scope, and leaves it empty. */
const char *str_take(struct text *text);
/* Returns the words with a capital first letter. */
const char *str_capital(const char *words);
/* Returns the words with a lower-case first letter. */
const char *str_lower_initial(const char *words);

/* ---- lists ---- */

/* {0} is the empty list. A list must not grow inside a scope that ends before its last use. */
struct strs {
    const char **items;
    size_t count;
};
/* Leaves out NULL and "", so an optional part needs no test. Does not copy the item. */
void strs_add(struct strs *list, const char *item);
/* Also leaves out an item that the list has already. */
void strs_add_once(struct strs *list, const char *item);
bool strs_contain(struct strs list, const char *item);
struct strs strs_of(const char *const *items, size_t count);
#define STRS(...)                                                                                  \
    strs_of((const char *const[]){__VA_ARGS__}, countof(((const char *const[]){__VA_ARGS__})))
/* Returns the first `most` items, and "3 more" in place of the others. */
struct strs strs_first(struct strs list, size_t most);

const char *strs_join(struct strs list, const char *separator);
/* "a, b and c"; "a, b or c" */
const char *strs_and(struct strs list);
const char *strs_or(struct strs list);
#define JOIN(separator, ...) strs_join(STRS(__VA_ARGS__), separator)
#define SENTENCES(...) JOIN(" ", __VA_ARGS__)

/* ---- the formats of text.h, as strings ---- */

const char *str_count(uint64_t number);
const char *str_counted(uint64_t number, const char *noun);
const char *str_times(uint64_t count);
const char *str_number(double number, int decimals);
const char *str_span(uint64_t ns);
const char *str_span_ms(double ms);
const char *str_duration(uint64_t ns);
const char *str_at(uint64_t at_ns);
const char *str_escaped(const char *words);
const char *str_shell(const char *word);
const char *str_file_name(const char *name);
/* Has at most `width` columns: ".." stands for the middle of a longer text. */
const char *str_shortened(const char *words, size_t width);

#endif
