#include "sim/base/gzip.h"

#include <string.h>
#include <zlib.h>

enum { CHUNK = 1 << 16, GZIP_HEADER = 16 };

struct gzip {
    z_stream z;
    bool between; /* a gzip member has ended; another may follow */
    char chunk[CHUNK];
};

bool is_gzip(const struct byte_stream *stream)
{
    return stream->head_size >= 2 && memcmp(stream->head, "\x1f\x8b", 2) == 0;
}

static size_t fill_from_gzip(struct byte_stream *stream, char *bytes, size_t room)
{
    struct gzip *gzip = stream->state;
    z_stream *z = &gzip->z;
    const uInt wanted = (uInt)min_u64(room, 1 << 20);
    z->next_out = (Bytef *)bytes;
    z->avail_out = wanted;
    while (z->avail_out == wanted) {
        if (z->avail_in == 0) {
            z->next_in = (Bytef *)gzip->chunk;
            z->avail_in = (uInt)stream_read(stream->outer, gzip->chunk, CHUNK);
        }
        if (gzip->between && (z->avail_in == 0 || *z->next_in != 0x1f))
            break; /* ignore trailing padding, as the gzip tool does */
        int status = inflate(z, Z_NO_FLUSH);
        gzip->between = status == Z_STREAM_END;
        if (gzip->between) {
            inflateReset(z);
        } else if (status != Z_OK) {
            refuse(&stream->problem, "damaged or truncated gzip file (%s)",
                   z->msg ? z->msg : "unexpected end of file");
            break;
        }
    }
    return wanted - z->avail_out;
}

struct byte_stream gzip_open(struct byte_stream *packed)
{
    struct gzip *gzip = allocate(1, sizeof *gzip);
    struct byte_stream stream = stream_inside(packed, fill_from_gzip, gzip);
    if (inflateInit2(&gzip->z, MAX_WBITS + GZIP_HEADER) != Z_OK)
        refuse(&stream.problem, "out of memory");
    return stream;
}

void gzip_close(struct byte_stream *stream)
{
    struct gzip *gzip = stream->state;
    inflateEnd(&gzip->z);
    deallocate(gzip);
}
