/* Stubs for lab.h on systems without Linux namespaces, where the private network for real servers
 * cannot be created. */
#include "sim/live/lab/linux.h"

#include "sim/live/lab/lab.h"

#ifndef LAB_LINUX
bool lab_is_supported(struct error *error)
{
#ifdef __linux__
    return refuse(error, "live needs a build with the Linux headers (linux-libc-dev)");
#else
    return refuse(error, "live needs Linux, because it runs servers in network namespaces");
#endif
}

struct lab *lab_open(const struct lab_plan *plan, struct error *error)
{
    (void)plan;
    lab_is_supported(error);
    return NULL;
}

void lab_close(struct lab *lab)
{
    (void)lab;
}

const char *lab_folder(const struct lab *lab, uint32_t host)
{
    (void)lab, (void)host;
    return "";
}

/* A stub for builds without the private network: sets `error` and returns false. */
bool lab_clear_folder(struct lab *lab, uint32_t host, struct error *error)
{
    (void)lab, (void)host;
    return lab_is_supported(error);
}

bool lab_set_links(struct lab *lab, const struct lab_link *links, struct error *error)
{
    (void)lab, (void)links;
    return lab_is_supported(error);
}

bool lab_start(struct lab *lab, uint32_t host, const struct lab_process *process,
               struct error *error)
{
    (void)lab, (void)host, (void)process;
    return lab_is_supported(error);
}

void lab_signal(struct lab *lab, uint32_t host, int signal)
{
    (void)lab, (void)host, (void)signal;
}

bool lab_send(struct lab *lab, uint32_t host, const void *bytes, size_t size)
{
    (void)lab, (void)host, (void)bytes, (void)size;
    return false;
}

bool lab_can_delay_syncs(struct error *error)
{
    return lab_is_supported(error);
}

void lab_resume_fsync(struct lab *lab, uint32_t host, uint64_t sync)
{
    (void)lab, (void)host, (void)sync;
}

struct lab_event lab_wait(struct lab *lab, uint64_t until_ns)
{
    (void)lab;
    return (struct lab_event){.kind = LAB_TIME, .at_ns = until_ns};
}

struct lab_event lab_wait_deferring_later_events(struct lab *lab, uint64_t until_ns)
{
    return lab_wait(lab, until_ns);
}

bool lab_pop_machine_stall(struct lab *lab, struct interval *stall)
{
    (void)lab, (void)stall;
    return false;
}

struct lateness lab_take_scheduling_delays(struct lab *lab)
{
    (void)lab;
    return (struct lateness){0};
}
#endif
