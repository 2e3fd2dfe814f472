/* Names the real system that a preset stands for. */
#ifndef SIM_SCENARIO_SYSTEM_TITLE_H
#define SIM_SCENARIO_SYSTEM_TITLE_H

/* Returns a name such as "ClickHouse Keeper" or "etcd 3.5". `preset` may be an alias, or NULL. */
const char *system_title(const char *preset);

#endif
