/* Defines LAB_LINUX if this build supports the private network (lab.h). Each C file in this folder
 * includes this header first. Without LAB_LINUX, the stubs in unsupported.c are compiled
 * instead. */
#ifndef SIM_LIVE_LAB_LINUX_H
#define SIM_LIVE_LAB_LINUX_H

#if defined __linux__ && !defined RAFTSIM_POSIX && defined __has_include
#if __has_include(<linux/netfilter/nf_tables.h>)
#define LAB_LINUX
#define _GNU_SOURCE
#endif
#endif

#endif
