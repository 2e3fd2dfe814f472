#include "sim/show/gnuplot/process.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "sim/base/interrupt.h"

int gnuplot_run(const char *folder, const char *script)
{
    fflush(stdout);
    pid_t child = fork();
    if (child == 0) {
        /* Use a UTF-8 locale: in an ASCII locale, gnuplot's "set encoding utf8" prints a
         * warning. */
        setenv("LC_ALL", "C.UTF-8", 1);
        if (chdir(folder) == 0)
            execlp("gnuplot", "gnuplot", "-d", script, (char *)NULL);
        _exit(NO_GNUPLOT);
    }
    int status = 0;
    if (child < 0)
        return 1;
    while (waitpid(child, &status, 0) < 0) {
        if (errno != EINTR)
            return 1;
        if (interrupt_signal())
            kill(child, SIGKILL);
    }
    return WIFEXITED(status) ? WEXITSTATUS(status) : 1;
}
