/* Text that anybody may have written, made safe to show: a control character could move the cursor
 * or change colours, and a bidirectional override reorders what stands beside it.
 *
 * An escape is what JSON has for the character, such as \u001b; for a byte that is not UTF-8,
 * \udcff. So escaping twice changes nothing more, and printed JSON can be escaped as a whole. */
#ifndef SIM_BASE_ESCAPE_H
#define SIM_BASE_ESCAPE_H

#include <stddef.h>
#include <stdint.h>

enum { ESCAPE_SIZE = 8 };

/* Decodes one character and says how many bytes it has. A byte that begins none counts as the lone
 * surrogate of its value, as Python has it for names of files. */
size_t utf8_decode(const char *text, uint32_t *code);

/* How many bytes `text` has before the first character that must be escaped, or in all. */
size_t escape_none(const char *text);
/* The escape of the character that `text` begins with; returns how many bytes it has. */
size_t escape_one(const char *text, char escape[ESCAPE_SIZE]);
/* Escapes all of `text` into `shown`, which ends after the last whole escape that it has room for.
 */
void escape_into(char *shown, size_t room, const char *text);

#endif
