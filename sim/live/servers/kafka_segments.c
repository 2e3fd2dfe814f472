#include "sim/live/servers/kafka_segments.h"

#include <stdio.h>
#include <sys/stat.h>

#include "sim/base/paths.h"

/* Positions in a record batch of version 2; see "Message Format" in Kafka's documentation. */
enum { LENGTH_AT = 8, MAGIC_AT = 16, ATTRIBUTES_AT = 21, RECORDS_AT = 61 };

static uint32_t read_big_endian(FILE *file, long at, int bytes)
{
    uint32_t number = 0;
    fseek(file, at, SEEK_SET);
    while (bytes-- > 0)
        number = number << 8 | (uint8_t)getc(file);
    return number;
}

/* Reads a zigzag varint without its sign, so the length -1 of a missing key gives 0. */
static long read_varint(FILE *file)
{
    uint64_t number = 0;
    for (int shift = 0, byte = 0x80; byte >= 0x80 && shift < 64; shift += 7) {
        byte = getc(file);
        number |= (uint64_t)(byte & 0x7f) << shift;
    }
    return (long)(number >> 1 & INT32_MAX);
}

static bool read_segment(FILE *file, long size, struct write_ids *ids)
{
    for (long batch = 0, end; batch + RECORDS_AT <= size; batch = end) {
        end = batch + LENGTH_AT + 4 + (long)read_big_endian(file, batch + LENGTH_AT, 4);
        if (end > size)
            break;
        if (read_big_endian(file, batch + MAGIC_AT, 1) != 2 ||
            read_big_endian(file, batch + ATTRIBUTES_AT, 2) != 0)
            return false;
        for (long next = batch + RECORDS_AT; next < end;) {
            fseek(file, next, SEEK_SET);
            next = read_varint(file);
            next += ftell(file);
            /* Skip the attributes, the time, the offset, and the lengths of key and value. */
            for (int field = 0; field < 5; field++)
                read_varint(file);
            ids->items = make_room(ids->items, &ids->room, ids->count + 1, sizeof *ids->items);
            ids->items[ids->count++] = read_big_endian(file, ftell(file), 4);
        }
    }
    return !ferror(file);
}

bool kafka_read_segments(const char *folder, struct write_ids *ids, struct error *error)
{
    struct paths files = {0};
    bool ok = paths_add_entries(&files, folder, error);
    for (size_t i = 0; ok && i < files.count; i++) {
        if (!ends_with(files.items[i], ".log"))
            continue;
        struct stat status;
        FILE *file = fopen(files.items[i], "rb");
        ok = (file && fstat(fileno(file), &status) == 0 &&
              read_segment(file, (long)status.st_size, ids)) ||
             refuse(error, "cannot read Kafka's log segment %s", files.items[i]);
        if (file)
            fclose(file);
    }
    paths_close(&files);
    return ok;
}
