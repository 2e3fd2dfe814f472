/* Parses sizes and bandwidths. bind.h declares the functions that read them from scenario keys. */
#ifndef SIM_SCENARIO_BIND_SIZE_H
#define SIM_SCENARIO_BIND_SIZE_H

#include "sim/base/base.h"

/* These return the bits in a size such as "64KiB", or the bits per second in a bandwidth such as
 * "100Mbit/s". They return 0 for invalid text. */
uint64_t parse_size_in_bits(const char *text);
uint64_t parse_bandwidth_in_bits(const char *text);

#endif
