/* Defines a constant for each default in defaults.def, in the unit that its name ends with. */
#ifndef RAFT_DEFAULTS_H
#define RAFT_DEFAULTS_H

#include <stdint.h>

enum {
#define ELECTOR_SETTING(id, name, value, ...) DEFAULT_##id = (value),
#define FIXED(id, systems, name, value, ...) DEFAULT_##id = (value),
#define FIXED_TEXT(...)
#include "raft/defaults.def"
};

#define MS_TO_NS(ms) (UINT64_C(1000000) * (ms))
#define KRAFT_REQUEST_NS MS_TO_NS(DEFAULT_QUORUM_REQUEST_MS)

#endif
