#include "sim/config/lookup/words.h"

#include <ctype.h>
#include <string.h>

#include "sim/base/json.h"
#include "sim/base/paths.h"
#include "sim/base/str.h"

bool is_flag(const char *word)
{
    return word[0] == '-' && isalpha((unsigned char)word[1 + (word[1] == '-')]);
}

bool is_assignment(const char *word)
{
    return name_size(word) && word[name_size(word)] == '=';
}

const char *word_of(const struct entry *item)
{
    return item && item->kind == ENTRY_TEXT ? item->value.text : "";
}

bool is_prose_key(const char *key)
{
    return is_one_of("annotations labels managedFields description documentation comment comments "
                     "help summary message msg notes status nodeSelector matchLabels",
                     key);
}

bool is_enabled(const struct entry *section)
{
    return is_one_of("true", entry_text(section, "enabled"));
}

const char *flag_value(const struct entry *words, const char *flags)
{
    for (const struct entry *item = words->first; item; item = item->next) {
        const char *word = word_of(item);
        size_t size = strcspn(word, "=");
        if (is_among(flags, word, size))
            return word[size] ? word + size + 1 : word_of(item->next);
    }
    return NULL;
}

const struct entry *program_word(struct program_table programs, const struct program *system,
                                 const struct entry *words)
{
    static const char wrappers[] =
        "exec env sudo nohup setsid nice ionice chrt taskset numactl timeout time tini dumb-init "
        "sh bash ash dash if then else do ! { - export declare readonly local set ENV CMD "
        "CMD-SHELL ENTRYPOINT RUN";
    const struct entry *item = words->first;
    for (bool wrapped = false; item; item = item->next) {
        const char *word = word_of(item);
        if (is_one_of(wrappers, path_basename(word)))
            wrapped = true;
        else if (wrapped && is_one_of("-u -g", word) && item->next)
            item = item->next;
        else if (is_flag(word) && !wrapped)
            return NULL;
        else if (*word != '-' && !isdigit((unsigned char)*word) && !is_assignment(word))
            break;
    }
    const char *word = word_of(item);
    if (!*word || strpbrk(word, " \t\n$[") || word[strlen(word) - 1] == ':')
        return NULL;
    bool launcher =
        is_one_of("java gosu su-exec chroot", path_basename(word)) ||
        (is_one_of("docker podman nerdctl", path_basename(word)) && flag_value(words, "run"));
    const struct entry *program = item;
    for (const struct entry *later = item; launcher && later; later = later->next)
        if (*word_of(later) != '-' && !strpbrk(word_of(later), "= ") &&
            classify_program_path(programs, system, word_of(later)) == NAME_OF_SYSTEM)
            program = later;
    return program;
}

const char *without_login(const char *address)
{
    const char *host = strrchr(address, '@');
    host = host ? host + 1 : address;
    return str("%.*s", (int)strcspn(host, "?"), host);
}

const char *value_shown(const char *value)
{
    int size = (int)strcspn(value, "=:");
    return str("%s", text_shown(str("%.*s%s", size, value, IF(value[size], "..."))).text);
}
