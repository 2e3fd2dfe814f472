/* Keeps a sentence in a struct that outlives the sentence's scope, or that a worker sends as bytes.
 * All other sentences are scoped strings (str.h). */
#ifndef SIM_BASE_SENTENCE_H
#define SIM_BASE_SENTENCE_H

enum {
    TOPIC_NAME_MAX = 249, /* Kafka's limit, which raftsim also applies to groups */
    SENTENCE_SIZE = 1024  /* two such names, and as many bytes again for nodes and words */
};

/* Copies the sentence. If it does not fit, " ..." replaces its last words, so no name is cut. */
void sentence_copy(char to[static SENTENCE_SIZE], const char *sentence);

#endif
