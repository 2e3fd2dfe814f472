/* A file that is written whole or not at all: beside its place first, then moved there. */
#ifndef SIM_BASE_FILE_H
#define SIM_BASE_FILE_H

#include <stdio.h>
#include <sys/stat.h>

#include "sim/base/base.h"

/* {0} is one that is not open. */
struct file_out {
    FILE *stream;
    char *path;   /* as it was given */
    char *place;  /* where its symbolic links lead: the file there is replaced, the links stay */
    char *beside; /* NULL: a device, a pipe or an open descriptor, written in place */
};

/* Opens for writing; false: `error` names the path and the reason. */
bool file_out_open(struct file_out *file, const char *path, struct error *error);
/* Everything is on the disk and in its place; or false, and nothing of it remains. Closes. */
bool file_out_keep(struct file_out *file, struct error *error);
/* Closes and leaves nothing. No effect when it is not open. */
void file_out_drop(struct file_out *file);
/* Opens, writes and keeps a file in one step. */
bool file_write(const char *path, const char *text, struct error *error);
/* Writes all bytes to a descriptor, continuing after signals and short writes. False: see errno. */
bool write_all(int to, const void *data, size_t size);

/* A whole file as text, terminated; NULL: it cannot be read. The caller frees it. */
char *file_text(const char *path);
/* Can the file be read, and does it begin with this text? */
bool file_starts_with(const char *path, const char *start);
/* The directory and those above it, as far as they do not exist. */
bool directories_make(const char *path, struct error *error);
/* Removes a directory with all that it holds, without following links. It need not exist. */
bool directory_remove(const char *path);

/* The type and permissions of a file, or of a symbolic link itself; 0 if there is neither. */
mode_t file_mode(const char *path);

#endif
