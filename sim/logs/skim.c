#include "sim/logs/skim.h"

#include <string.h>

#include "raft/chance.h"

/* Limits on how many errors and warnings are decoded. A file is read in blocks of 1 MiB. */
enum {
    EXACT_COUNT = 4000, /* this many errors and warnings per file are all decoded */
    BLOCK_COUNT = 48,   /* after those, at most this many per block and log level */
    HEAD_COUNT = 8,     /* per block, at most this many that begin with the same text */
    HEAD_SIZE = 112,    /* the length of that beginning, counted from the log level */
    SLOTS = 4096,
};

/* A cache entry for a message or its beginning: its hash, the latest 1 MiB block of the file in
 * which it was decoded, and how it was classified. */
struct seen {
    uint64_t key, block;
    uint32_t decoded; /* for a beginning: how many new messages with it were decoded in `block` */
    struct line_classification result;
};

struct skim {
    struct warning_table *unrecognised;
    uint64_t *line_counts;
    uint64_t block, exact;
    uint32_t decoded[LEVEL_FATAL + 1]; /* lines decoded in the current 1 MiB block, by log level */
    /* `marks` caches where in a line each log level (such as "WARN") was last found, since most
     * lines have the level at the same position. `mark_bytes` caches the first bytes there. */
    struct level_mark marks[LEVEL_FATAL + 1];
    uint32_t mark_bytes[LEVEL_FATAL + 1];
    bool previous_was_decoded; /* the previous line was decoded, or a block has just begun */
    bool in_trace;             /* the line before is an error or a warning, or a part of one */
    /* The entries of `lines` and `heads` for the latest decoded warning, or NULL. They get their
     * `result` once the warning's stack trace has ended. */
    struct seen *waiting[2];
    struct seen lines[SLOTS], heads[SLOTS];
};

struct skim *skim_new(struct warning_table *unrecognised, uint64_t *line_counts)
{
    struct skim *skim = allocate(1, sizeof *skim);
    skim->unrecognised = unrecognised;
    skim->line_counts = line_counts;
    return skim;
}

/* Starts the next 1 MiB block of the file. Resets the counts of decoded lines, which are limited
 * per block. */
void skim_next_block(struct skim *skim)
{
    skim->block++;
    skim->previous_was_decoded = true;
    memset(skim->decoded, 0, sizeof skim->decoded);
}

typedef uint16_t pairs __attribute__((vector_size(16)));

/* Hashes a message so that decimal and hexadecimal numbers do not affect the result. The hash
 * ignores digits, the letters a to f and most punctuation. It ignores positions too: the length of
 * a number then does not matter, and 16 bytes can be processed at once. */
static uint64_t hash_letters(const char *at, size_t size)
{
    pairs sums = {0}, squares = {0};
    for (size_t i = 0; i < size; i += sizeof(bytes16)) {
        bytes16 bytes = {0};
        if (size - i >= sizeof bytes)
            memcpy(&bytes, at + i, sizeof bytes);
        else
            memcpy(&bytes, at + i, size - i);
        pairs letters = (pairs)(bytes & ((bytes & 0x5f) > 'F'));
        pairs low = letters & 0xff, high = letters >> 8;
        sums += low + high;
        squares += low * low + high * high;
    }
    uint16_t sum = 0, square = 0;
    for (int i = 0; i < 8; i++) {
        sum = (uint16_t)(sum + sums[i]);
        square = (uint16_t)(square + squares[i]);
    }
    return chance_mix((uint64_t)sum << 16 | square) | 1;
}

/* Finds the line's log level, such as "WARN". First tries the positions where earlier lines had
 * it. */
static struct level_mark find_log_level_cached(struct skim *skim, const char *line, size_t size)
{
    const size_t width = sizeof *skim->mark_bytes;
    for (enum log_level level = LEVEL_INFO; level < LEVEL_FATAL; level++)
        if (skim->marks[level].level && skim->marks[level].at + width <= size &&
            memcmp(line + skim->marks[level].at, &skim->mark_bytes[level], width) == 0)
            return skim->marks[level];
    struct level_mark mark = level_find_in_line(line, size);
    if (mark.end > mark.at && mark.at + width <= size) {
        skim->marks[mark.level] = mark;
        memcpy(&skim->mark_bytes[mark.level], line + mark.at, width);
    }
    return mark;
}

/* Ends the latest decoded error or warning, and caches how it was classified, so that its repeats
 * can be counted without decoding. */
static void finish_and_cache_warning(struct skim *skim)
{
    const struct line_classification result = warning_table_flush_pending(skim->unrecognised);
    for (size_t i = 0; i < countof(skim->waiting); i++) {
        if (skim->waiting[i])
            skim->waiting[i]->result = result;
        skim->waiting[i] = NULL;
    }
    skim->previous_was_decoded = false;
}

void skim_prepare_forced_decode(struct skim *skim)
{
    /* Cache how the previous warning was classified, and let the following lines continue the new
     * line as a stack trace. */
    if (skim->waiting[0])
        finish_and_cache_warning(skim);
    skim->previous_was_decoded = skim->in_trace = true;
}

/* Counts a line in the category and message group given by `result`, usually those of an earlier,
 * similar line. Always returns false, meaning "do not decode". */
static bool count_without_decoding(struct skim *skim, struct line_classification result)
{
    skim->line_counts[result.fate]++;
    if (result.group_key)
        warning_table_count_repeat(skim->unrecognised, result.group_key);
    return false;
}

/* Hashes the Java exception that `line` names, or returns 0. The hash distinguishes equal messages
 * that are followed by different exceptions. */
static uint64_t hash_exception(const char *line, const char *limit)
{
    enum { NEAR = 200 };
    size_t size = min_u64((size_t)(limit - line), NEAR);
    const char *end = memchr(line, '\n', size);
    end = end ? end : line + size;
    for (const char *at = line; (at = memchr(at, 'E', (size_t)(end - at))) != NULL; at++)
        if (strncmp(at, "Exception", 9) == 0)
            return hash_letters(line, (size_t)(at - line));
    return 0;
}

/* Returns true if this error or warning should be decoded; otherwise counts it. A message is
 * decoded again in each 1 MiB block of the file, to find out when it last occurs, as far as the
 * limits HEAD_COUNT and BLOCK_COUNT allow. */
static bool should_decode_problem(struct skim *skim, const char *line, const char *end,
                                  const char *limit, enum log_level level)
{
    const size_t size = (size_t)(end - line);
    uint32_t *decoded = &skim->decoded[level];
    uint64_t head_key = hash_letters(line, min_u64(size, HEAD_SIZE));
    struct seen *head = &skim->heads[head_key / 2 % SLOTS];
    bool is_known = head->key == head_key, is_fresh = is_known && head->block == skim->block;
    if (is_fresh && head->decoded >= HEAD_COUNT)
        return count_without_decoding(skim, head->result);
    uint64_t key =
        (size > HEAD_SIZE ? hash_letters(line, size) : head_key) + hash_exception(end, limit);
    struct seen *same = &skim->lines[key / 2 % SLOTS];
    if (same->key == key && (same->block == skim->block || *decoded >= BLOCK_COUNT / 2))
        return count_without_decoding(skim, same->result);
    if (is_known && *decoded >= BLOCK_COUNT / 2)
        return count_without_decoding(skim, head->result);
    if (*decoded == BLOCK_COUNT)
        return count_without_decoding(skim, (struct line_classification){FATE_PROBLEM, 0});
    ++*decoded;
    uint32_t new_count = (is_fresh ? head->decoded : 0) + (same->key != key);
    *head = (struct seen){.key = head_key, .block = skim->block, .decoded = new_count};
    *same = (struct seen){.key = key, .block = skim->block};
    skim->waiting[0] = same;
    skim->waiting[1] = head;
    return true;
}

bool skim_should_decode(struct skim *skim, const char *line, const char *end, const char *limit)
{
    /* Only a sample of the errors and warnings is decoded, together with their stack traces. */
    size_t size = (size_t)(end - line);
    const struct level_mark mark = find_log_level_cached(skim, line, size);
    if (!mark.level && skim->previous_was_decoded &&
        warning_table_accepts_continuation(skim->unrecognised))
        return true;
    if (skim->previous_was_decoded)
        finish_and_cache_warning(skim);
    skim->in_trace = mark.level ? mark.level > LEVEL_INFO : skim->in_trace;
    if (mark.level <= LEVEL_INFO) {
        skim->line_counts[size > LINE_SIZE ? FATE_TOO_LONG
                          : skim->in_trace ? FATE_CONTINUED
                                           : FATE_UNKNOWN]++;
        return false;
    }
    skim->previous_was_decoded =
        skim->exact++ < EXACT_COUNT ||
        should_decode_problem(skim, line + mark.at, end, limit, mark.level);
    return skim->previous_was_decoded;
}
