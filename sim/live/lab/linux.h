/* The first include of each file here. Without LAB_LINUX, only unsupported.c has any code. */
#ifndef SIM_LIVE_LAB_LINUX_H
#define SIM_LIVE_LAB_LINUX_H

#if defined __linux__ && !defined RAFTSIM_POSIX && defined __has_include
#if __has_include(<linux/netfilter/nf_tables.h>)
#define LAB_LINUX
#define _GNU_SOURCE
#endif
#endif

#endif
