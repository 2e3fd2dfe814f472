/* Debian's static SQLite, libyaml and zlib call these functions of glibc, which musl lacks.
 * scripts/checks/portable links them in, so that it need not compile those libraries again. */
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Each function gets its symbol name from __asm__, because C reserves names that begin with
 * "__". */
void *checked_memcpy(void *to, const void *from, size_t size) __asm__("__memcpy_chk");
void *checked_memset(void *to, int byte, size_t size) __asm__("__memset_chk");
int checked_snprintf(char *to, size_t size, int flag, size_t room, const char *format,
                     ...) __asm__("__snprintf_chk");
int checked_sprintf(char *to, int flag, size_t room, const char *format,
                    ...) __asm__("__sprintf_chk");
void unused_vsnprintf(void) __asm__("__vsnprintf_chk");
int large_fcntl(int file, int command, void *argument) __asm__("fcntl64");

void *checked_memcpy(void *to, const void *from, size_t size)
{
    return memcpy(to, from, size);
}

void *checked_memset(void *to, int byte, size_t size)
{
    return memset(to, byte, size);
}

int checked_snprintf(char *to, size_t size, int flag, size_t room, const char *format, ...)
{
    va_list values;
    (void)flag, (void)room;
    va_start(values, format);
    int count = vsnprintf(to, size, format, values);
    va_end(values);
    return count;
}

int checked_sprintf(char *to, int flag, size_t room, const char *format, ...)
{
    va_list values;
    (void)flag;
    va_start(values, format);
    int count = vsnprintf(to, room < INT_MAX ? room : INT_MAX, format, values);
    va_end(values);
    return count;
}

/* Only zlib's gzprintf calls this function, and raftsim does not use gzprintf. */
void unused_vsnprintf(void)
{
    abort();
}

int large_fcntl(int file, int command, void *argument)
{
    return fcntl(file, command, argument);
}
