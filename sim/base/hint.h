/* TERMINAL_HINT marks the part of a message that names a flag or a command. The playground
 * has no command line, so its build leaves that part out. */
#ifndef SIM_BASE_HINT_H
#define SIM_BASE_HINT_H

#ifdef __wasi__
#define HAS_COMMAND_LINE 0
#define TERMINAL_HINT(text) ""
#else
#define HAS_COMMAND_LINE 1
#define TERMINAL_HINT(text) text
#endif
/* For a hint that the playground words differently. Unlike TERMINAL_HINT, it takes any strings. */
#define TERMINAL_HINT_OR(text, in_browser) (HAS_COMMAND_LINE ? (text) : (in_browser))

#endif
