/* Shows the read behind a failed check on "read.unknown". */
#ifndef SIM_SHOW_TERMINAL_LOST_READ_H
#define SIM_SHOW_TERMINAL_LOST_READ_H

#include "sim/show/terminal/page.h"

/* Returns when the first lost read was sent, to which node, and how far it came. Returns "" if no
 * such check failed, or the run has no library. */
const char *describe_lost_read(const struct run *run, const struct evidence *evidence);
/* Prints that, and the node's messages from then on. */
void page_lost_read(const struct page *page, const struct evidence *evidence);

#endif
