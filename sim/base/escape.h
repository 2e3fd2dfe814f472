/* Escapes untrusted text for display: a control character could move the cursor or change colours,
 * and a bidirectional override reorders the text around it.
 *
 * Escapes use JSON's notation, such as \u001b, or \udcff for a byte that is not UTF-8. So escaping
 * twice changes nothing more, and printed JSON can be escaped as a whole. */
#ifndef SIM_BASE_ESCAPE_H
#define SIM_BASE_ESCAPE_H

#include <stddef.h>
#include <stdint.h>

enum { ESCAPE_SIZE = 8 };

/* Decodes one character and returns its length in bytes. An invalid byte is decoded as a lone
 * surrogate (0xdc00 + byte), as Python does for file names. */
size_t utf8_decode(const char *text, uint32_t *code);

/* Returns the length in bytes of the longest prefix of `text` that needs no escaping. */
size_t safe_prefix_length(const char *text);
/* Writes the escape sequence for the first character of `text`. Returns that character's length in
 * bytes. */
size_t escape_first_char(const char *text, char escape[ESCAPE_SIZE]);
/* Escapes `text` into `shown`. If `room` is too small, the result is cut, but never inside an
 * escape. */
void escape_into(char *shown, size_t room, const char *text);

#endif
