#include "sim/base/packed.h"

#include "raft/varint.h"

enum {
    OPEN_MIN = 4,       /* cache at least this many unpacked pages; packed_at relies on it */
    CANDIDATES_MAX = 16 /* find_repetition tries at most this many earlier positions */
};

/* A page holds PACKED_PAGE consecutive rows. An open page is one that is decompressed. Its rows may
 * have been modified, so it is compressed again when it leaves the cache. */
struct page {
    void *bytes; /* the packed data, or the plain rows if the page is open */
    bool open;
};

struct packed_pages {
    struct page *items;
    size_t count, room;
    size_t *open; /* indexes of the open pages, oldest first */
    size_t open_count, open_room, open_max;
    size_t opened; /* pages opened since open_max changed or a page was added */
};

/* ---- the format ----
 *
 * Rows are read as 32-bit words, one column at a time, and each word is stored as its difference
 * from the previous row. A column is a sequence of varints. An even one encodes a difference. An
 * odd one encodes the length of a repetition, and the next varint says how far back that begins. */

/* Holds one column of a page during compression: the differences between consecutive rows, and hash
 * chains that find earlier rows with the same difference. */
struct column {
    uint32_t steps[PACKED_PAGE];
    uint16_t latest[256], earlier[PACKED_PAGE]; /* chain heads and links: position + 1, or 0 */
    size_t chained;                             /* positions before this one are in the chains */
};

/* Returns the hash table slot for the difference at `place`. The slot holds 1 + the latest chained
 * position with the same hash, or 0. */
static uint16_t *hash_chain_head(struct column *column, size_t place)
{
    return &column->latest[(uint32_t)(column->steps[place] * UINT32_C(2654435761)) >> 24];
}

/* Finds the longest earlier run of differences that repeats at `place`, as in LZ77. Returns its
 * length, and stores how far back it starts in `*distance`. */
static size_t find_repetition(struct column *column, size_t place, size_t *distance)
{
    for (; column->chained < place; column->chained++) {
        column->earlier[column->chained] = *hash_chain_head(column, column->chained);
        *hash_chain_head(column, column->chained) = (uint16_t)(column->chained + 1);
    }
    size_t longest = 0, from = *hash_chain_head(column, place);
    for (int tries = 0; from && tries < CANDIDATES_MAX && place + longest < PACKED_PAGE; tries++) {
        size_t length = 0;
        while (place + length < PACKED_PAGE &&
               column->steps[from - 1 + length] == column->steps[place + length])
            length++;
        if (length > longest) {
            longest = length;
            *distance = place + 1 - from;
        }
        from = column->earlier[from - 1];
    }
    return longest;
}

/* Compresses one 32-bit column of a page to `at`, and returns the end of the output. The column's
 * values begin at `words` and are `stride` bytes apart. */
static unsigned char *pack_column(unsigned char *at, const unsigned char *words, size_t stride)
{
    struct column column;
    uint32_t before = 0;
    memset(column.latest, 0, sizeof column.latest);
    column.chained = 0;
    for (size_t i = 0; i < PACKED_PAGE; i++) {
        uint32_t word;
        memcpy(&word, words + i * stride, sizeof word);
        column.steps[i] = word - before;
        before = word;
    }
    for (size_t i = 0; i < PACKED_PAGE;) {
        size_t distance = 0, length = find_repetition(&column, i, &distance);
        if (length > 2) {
            at = varint_put(varint_put(at, length * 2 + 1), distance);
            i += length;
        } else {
            uint32_t step = column.steps[i++];
            at = varint_put(at, (uint64_t)(step >> 31 ? ~step * 2 + 1 : step * 2) * 2);
        }
    }
    return at;
}

/* Decompresses one 32-bit column from `*at` into `words`, with values `stride` bytes apart. */
static void unpack_column(const unsigned char **at, unsigned char *words, size_t stride)
{
    uint32_t steps[PACKED_PAGE] = {0}, word = 0;
    for (size_t i = 0; i < PACKED_PAGE;) {
        uint64_t token = varint_read(at);
        uint32_t number = (uint32_t)(token / 2);
        if (token % 2 == 0) {
            steps[i++] = number % 2 ? ~(number / 2) : number / 2;
            continue;
        }
        for (size_t distance = (size_t)varint_read(at); number > 0; number--, i++)
            steps[i] = steps[i - distance];
    }
    for (size_t i = 0; i < PACKED_PAGE; i++) {
        word += steps[i];
        memcpy(words + i * stride, &word, sizeof word);
    }
}

/* Compresses one page of the array (PACKED_PAGE rows), and returns the result in new memory. The
 * scratch buffer fits the worst case, in which every 4 bytes of a row become a 5-byte varint. */
static void *pack_page(const struct row_type *type, void *rows)
{
    unsigned char *buffer = allocate(type->size / 4 * 5, PACKED_PAGE), *at = buffer;
    if (type->erase)
        type->erase(rows);
    for (size_t offset = 0; offset < type->size; offset += 4)
        at = pack_column(at, (unsigned char *)rows + offset, type->size);
    void *bytes = memcpy(allocate((size_t)(at - buffer), 1), buffer, (size_t)(at - buffer));
    deallocate(buffer);
    return bytes;
}

/* Decompresses one page of the array (PACKED_PAGE rows), and returns the rows in new memory. */
static void *unpack_page(const struct row_type *type, const unsigned char *bytes)
{
    unsigned char *rows = allocate(PACKED_PAGE, type->size);
    for (size_t offset = 0; offset < type->size; offset += 4)
        unpack_column(&bytes, rows + offset, type->size);
    if (type->restore)
        type->restore(rows);
    return rows;
}

/* ---- pages ---- */

/* Compresses the pages that have been unpacked longest, until only `count` are left unpacked. */
static void repack_oldest_pages(struct packed_pages *pages, const struct row_type *type,
                                size_t count)
{
    if (pages->open_count <= count)
        return;
    size_t closed = pages->open_count - count;
    for (size_t i = 0; i < closed; i++) {
        struct page *page = &pages->items[pages->open[i]];
        void *rows = page->bytes;
        *page = (struct page){.bytes = pack_page(type, rows)};
        deallocate(rows);
    }
    memmove(pages->open, pages->open + closed, count * sizeof *pages->open);
    pages->open_count = count;
}

/* Decompresses a page and caches it. Enlarges the cache (`open_max`) if a reader keeps cycling
 * through the same pages, as with a long backlog. Otherwise recompression would dominate the run
 * time. */
static void open_page(struct packed_pages *pages, const struct row_type *type, size_t number)
{
    if (++pages->opened > 2 * pages->count) {
        pages->open_max *= 4;
        pages->opened = 0;
    }
    repack_oldest_pages(pages, type, pages->open_max - 1);
    void *bytes = pages->items[number].bytes;
    pages->items[number] = (struct page){.bytes = unpack_page(type, bytes), .open = true};
    deallocate(bytes);
    pages->open =
        make_room(pages->open, &pages->open_room, pages->open_count + 1, sizeof *pages->open);
    pages->open[pages->open_count++] = number;
}

/* Moves a page that was just accessed to the back of the eviction queue, if the page is close to
 * being evicted (repacked). */
static void postpone_page_eviction(struct packed_pages *pages, size_t number)
{
    for (size_t i = 0; i < OPEN_MIN && i + 1 < pages->open_count; i++) {
        if (pages->open[i] != number)
            continue;
        memmove(pages->open + i, pages->open + i + 1,
                (pages->open_count - i - 1) * sizeof *pages->open);
        pages->open[pages->open_count - 1] = number;
        return;
    }
}

void *packed_access_compressed_row(const struct packed *array, const struct row_type *type,
                                   uint64_t index)
{
    struct packed_pages *pages = array->pages;
    size_t number = (size_t)(index / PACKED_PAGE);
    if (pages->items[number].open)
        postpone_page_eviction(pages, number);
    else
        IN_HEAP(heap_of(pages), open_page(pages, type, number));
    return (unsigned char *)pages->items[number].bytes + index % PACKED_PAGE * type->size;
}

/* Compresses the older half of the plain rows in array->recent into pages, and moves the newer half
 * to the front. Also halves an enlarged page cache if no page was opened recently. */
static void pack_older_half(struct packed *array, const struct row_type *type)
{
    const size_t half = array->room / 2;
    if (!array->pages) {
        array->pages = allocate(1, sizeof *array->pages);
        array->pages->open_max = OPEN_MIN;
    }
    struct packed_pages *pages = array->pages;
    pages->items = make_room(pages->items, &pages->room, pages->count + half / PACKED_PAGE,
                             sizeof *pages->items);
    for (size_t row = 0; row < half; row += PACKED_PAGE)
        pages->items[pages->count++] =
            (struct page){.bytes = pack_page(type, array->recent + row * type->size)};
    memmove(array->recent, array->recent + half * type->size, half * type->size);
    array->first += half;
    if (pages->opened == 0 && pages->open_max > OPEN_MIN)
        repack_oldest_pages(pages, type, pages->open_max /= 2);
    pages->opened = 0;
}

/* Frees space for another row, by compressing the older rows or by doubling the buffer. */
void packed_make_room(struct packed *array, const struct row_type *type)
{
    if (array->room >= PACKED_RECENT && array->room / 2 >= array->min_unpacked &&
        !array->keeps_all) {
        pack_older_half(array, type);
        return;
    }
    array->room = array->room ? array->room * 2 : PACKED_FIRST;
    size_t bytes = 0;
    /* Ask for half of the new size, because make_room allocates twice the requested size. */
    void *rows = make_room(array->is_in_arena ? NULL : array->recent, &bytes,
                           array->room * type->size / 2, 1);
    array->recent = array->is_in_arena ? memcpy(rows, array->recent, bytes / 2) : rows;
    array->is_in_arena = false;
}

/* Frees all pages except the first `count`. */
static void drop_pages_from(struct packed_pages *pages, size_t count)
{
    size_t kept = 0;
    for (size_t i = 0; i < pages->open_count; i++)
        if (pages->open[i] < count)
            pages->open[kept++] = pages->open[i];
    pages->open_count = kept;
    while (pages->count > count)
        deallocate(pages->items[--pages->count].bytes);
}

void packed_truncate(struct packed *array, const struct row_type *type, uint64_t count)
{
    must(count <= array->count);
    if (count < array->first) {
        uint64_t first = count - count % PACKED_PAGE;
        memcpy(array->recent, packed_access_compressed_row(array, type, first),
               PACKED_PAGE * type->size);
        drop_pages_from(array->pages, (size_t)(first / PACKED_PAGE));
        array->first = first;
    }
    array->count = count;
}

void packed_clear(struct packed *array)
{
    array->count = array->first = 0;
    if (!array->pages)
        return;
    drop_pages_from(array->pages, 0);
    deallocate(array->pages->items);
    deallocate(array->pages->open);
    deallocate(array->pages);
    array->pages = NULL;
}

void packed_close(struct packed *array)
{
    packed_clear(array);
    if (!array->is_in_arena)
        deallocate(array->recent);
    *array = (struct packed){0};
}
