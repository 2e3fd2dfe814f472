/* Runs gnuplot as a child process. */
#ifndef SIM_SHOW_GNUPLOT_PROCESS_H
#define SIM_SHOW_GNUPLOT_PROCESS_H

enum { NO_GNUPLOT = 125 }; /* not 127: gnuplot exits with that if a shared library is missing */

/* Runs the script in the folder, without the user's own gnuplot settings, and kills gnuplot if
 * raftsim is interrupted. Returns gnuplot's exit status, NO_GNUPLOT if it is not installed or
 * cannot be executed, or 1 for any other failure. */
int gnuplot_run(const char *folder, const char *script);

#endif
