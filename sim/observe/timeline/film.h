/* The records of a run that pictures show, and what led to each: an observer that keeps them. */
#ifndef SIM_OBSERVE_TIMELINE_FILM_H
#define SIM_OBSERVE_TIMELINE_FILM_H

#include "sim/base/map.h"
#include "sim/observe/run/run.h"

enum shot_flag {
    SHOT_REJECT = 1,
    SHOT_PREVOTE = 2,
    SHOT_ARROW = 4,    /* drawn as an arrow: about votes, or its arrival changed something */
    SHOT_EVIDENCE = 8, /* contradicts the broken rule */
};

/* A record that is kept. Causes are 1 + positions of earlier ones; 0: none that is kept. */
struct shot {
    struct record record;
    uint64_t event;          /* records of one event, or of one node's step in it, share it */
    uint32_t cause, besides; /* what led to it: a lost message has been sent, and a link was cut */
    uint8_t flags;           /* enum shot_flag */
    bool dropped;            /* is left out next */
};

/* What became of a partition: its leader and replicas in sync, as first applied, or a broker that
 * began or ceased to lead it. */
struct partition_move {
    uint64_t at_ns;
    uint32_t partition;
    uint16_t node; /* 0: none */
    uint16_t isr;  /* bits of positions among its replicas; of RECORD_PARTITION_CHANGED */
    uint8_t kind;  /* enum record_kind */
};

struct film_excerpt {
    uint64_t from_ns, to_ns;
};

enum { EXCERPTS_MAX = 50 };

struct excerpts {
    struct film_excerpt items[EXCERPTS_MAX];
    uint32_t count, most;
};

struct film {
    const struct run *run;
    struct shot *shots;
    size_t count, room;
    size_t full;   /* as many as may be kept before traffic is left out */
    uint64_t seen; /* records in all */
    uint64_t popped, event;
    uint64_t whole_from_ns;   /* before it, traffic is left out ... */
    struct excerpts excerpts; /* ... except in these */
    struct partition_move *moves;
    size_t move_count, move_room;
    struct map sent; /* for film_causes, which keeps its memory for the next call */
};

/* Subscribes; the signature is that of run_options.subscribe. */
void film_open(void *film, const struct cluster_state *cluster);
/* The run is over: marks the evidence, leaves out what the page has no room for, finds causes. */
void film_finish(struct film *film, const struct record *evidence, size_t count);
/* Has it kept all heartbeats and data of that time so far? */
bool film_is_whole(const struct film *film, uint64_t at_ns);
void film_close(struct film *film);
/* Sets cause and besides of every shot. */
void film_causes(struct film *film);

#endif
