#include "sim/stored/origin.h"

#include <stdlib.h>
#include <string.h>

#include "sim/observe/measure/metric.h"

bool is_this_version(const char *version)
{
    return strcmp(version, RAFTSIM_VERSION) == 0;
}

bool release_is_before(const char *version, unsigned long major, unsigned long minor)
{
    char *rest;
    unsigned long own = strtoul(version, &rest, 10);
    return own < major || (own == major && strtoul(rest + (*rest == '.'), NULL, 10) < minor);
}

bool metric_was_redefined(const char *metric)
{
    return metric_list_contains("availability client.* clients.* request.* produce.latency_p99_ms "
                                "produce.stall* consume.stall*",
                                metric);
}
