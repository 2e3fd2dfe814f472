#include "sim/cluster/logs/log.h"

static const struct log_format *const formats[] = {
#define ROW(name) &log_##name,
#include "sim/cluster/logs/logs.def"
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
