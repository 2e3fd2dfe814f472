#include "sim/logs/log.h"

static const struct log_format *const formats[] = {
#define ROW(name) &log_##name,
#include "sim/logs/logs.def"
#undef ROW
};

size_t log_format_count(void)
{
    return countof(formats);
}

const struct log_format *log_format_at(size_t index)
{
    must(index < countof(formats));
    return formats[index];
}

const char *reason_name(enum reason reason)
{
    static const char *const names[] = {
#define X(id, name) name,
        REASONS(X)
#undef X
    };
    must(reason < REASON_COUNT);
    return names[reason];
}

bool is_repetitive_line(const struct fact *fact)
{
    return fact->kind == FACT_DISCONNECTED || fact->kind == FACT_CONNECTED ||
           fact->kind == FACT_DENIED || fact->kind == FACT_NO_LEADER ||
           fact->kind == FACT_HEARTBEAT_LATE || fact->kind == FACT_SYNC_SLOW ||
           fact->kind == FACT_UNANSWERED;
}
