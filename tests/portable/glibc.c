/* Debian's static SQLite, libyaml and zlib call these functions of glibc, which musl lacks.
 * scripts/checks/portable links in these substitutes, so that it need not recompile those libraries
 * for musl. */
#include <fcntl.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Each function gets its symbol name from __asm__, because C reserves names that begin with
 * "__". */
void *glibc_memcpy_chk(void *to, const void *from, size_t size) __asm__("__memcpy_chk");
void *glibc_memset_chk(void *to, int byte, size_t size) __asm__("__memset_chk");
int glibc_snprintf_chk(char *to, size_t size, int flag, size_t room, const char *format,
                       ...) __asm__("__snprintf_chk");
int glibc_sprintf_chk(char *to, int flag, size_t room, const char *format,
                      ...) __asm__("__sprintf_chk");
void unused_vsnprintf(void) __asm__("__vsnprintf_chk");
int glibc_fcntl64(int file, int command, void *argument) __asm__("fcntl64");

/* Replaces glibc's fortified memcpy with a plain one, without the overflow check. */
void *glibc_memcpy_chk(void *to, const void *from, size_t size)
{
    return memcpy(to, from, size);
}

/* Replaces glibc's fortified memset with a plain one, without the overflow check. */
void *glibc_memset_chk(void *to, int byte, size_t size)
{
    return memset(to, byte, size);
}

/* Replaces glibc's fortified snprintf with a plain one, which ignores `flag` and `room`. */
int glibc_snprintf_chk(char *to, size_t size, int flag, size_t room, const char *format, ...)
{
    va_list values;
    (void)flag, (void)room;
    va_start(values, format);
    int count = vsnprintf(to, size, format, values);
    va_end(values);
    return count;
}

/* Replaces glibc's fortified sprintf. Truncates output that does not fit in `room` bytes. */
int glibc_sprintf_chk(char *to, int flag, size_t room, const char *format, ...)
{
    va_list values;
    (void)flag;
    va_start(values, format);
    int count = vsnprintf(to, room < INT_MAX ? room : INT_MAX, format, values);
    va_end(values);
    return count;
}

/* Exists only to satisfy the linker. Its sole caller is zlib's gzprintf, which raftsim does not
 * use. */
void unused_vsnprintf(void)
{
    abort();
}

int glibc_fcntl64(int file, int command, void *argument)
{
    return fcntl(file, command, argument);
}
