#include "sim/cli/junit_times.h"

#include <time.h>

#include "sim/base/stopwatch.h"

struct junit_times junit_times_since(double began_s)
{
    struct junit_times times = {.elapsed_s = wall_s() - began_s};
    struct tm date;
    time_t began = (time_t)date_s() - (time_t)times.elapsed_s;
    strftime(times.timestamp, sizeof times.timestamp, "%Y-%m-%dT%H:%M:%S", gmtime_r(&began, &date));
    return times;
}
