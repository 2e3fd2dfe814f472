#include "sim/observe/history/history.h"

/* How much of the log one client has been told of. */
struct history_session {
    uint32_t written, read;
};

/* A call that ended thousands of calls ago counts as ended before all that are still open. */
static void erase_ended(void *rows)
{
    struct history_call *calls = rows;
    for (size_t i = 0; i < PACKED_PAGE; i++)
        if (calls[i].answered || calls[i].refused || calls[i].given_up)
            calls[i] = (struct history_call){.called = 1,
                                             .answered = calls[i].answered > 0,
                                             .reads = calls[i].reads,
                                             .refused = calls[i].refused,
                                             .given_up = calls[i].given_up};
}

static const struct row_type call_rows = {sizeof(struct history_call), erase_ended, NULL};
static const struct row_type path_rows = {.size = sizeof(uint32_t)};

struct history_call *history_call_at(const struct history *history, uint64_t id)
{
    return packed_at(&history->calls, &call_rows, id - 1);
}

static uint32_t *path_at(const struct history *history, uint32_t length)
{
    return packed_at(&history->path, &path_rows, length - 1);
}

void history_open(struct history *history, const struct prefixes *prefixes)
{
    history->prefixes = prefixes;
    packed_clear(&history->calls);
    packed_clear(&history->path);
    history->order = 0;
    history->session_count = history->length = history->finished = 0;
}

void history_close(struct history *history)
{
    packed_close(&history->calls);
    deallocate(history->sessions);
    packed_close(&history->path);
    *history = (struct history){0};
}

static struct history_session *session_of(struct history *history, uint32_t client)
{
    history->sessions = make_room(history->sessions, &history->session_room, (size_t)client + 1,
                                  sizeof *history->sessions);
    for (; history->session_count <= client; history->session_count++)
        history->sessions[history->session_count] = (struct history_session){0};
    return &history->sessions[client];
}

/* NULL: nobody has sent it. */
static struct history_call *call_of(const struct history *history, uint64_t id)
{
    if (id == 0 || id > history->calls.count || history_call_at(history, id)->called == 0)
        return NULL;
    return history_call_at(history, id);
}

void history_called(struct history *history, uint64_t id, uint32_t client, bool reads)
{
    const struct history_session *session = session_of(history, client);
    must(id > history->calls.count);
    struct history_call *call = packed_at_or_grow(&history->calls, &call_rows, id - 1);
    *call = (struct history_call){.called = ++history->order,
                                  .client = client,
                                  .owed = history->finished,
                                  .own_written = session->written,
                                  .own_read = session->read,
                                  .reads = reads};
}

/* May the log show this command now? */
static bool is_phantom(const struct history *history, uint64_t command)
{
    const struct history_call *call = call_of(history, command);
    return !call || call->reads || call->refused;
}

/* The first fault of a log's commands behind its first `from`. */
static uint64_t find_phantom(const struct history *history, uint32_t prefix, uint32_t from)
{
    uint64_t phantom = 0;
    for (; prefix_length(history->prefixes, prefix) > from;
         prefix = prefix_at(history->prefixes, prefix).parent)
        if (is_phantom(history, prefix_at(history->prefixes, prefix).command))
            phantom = prefix_at(history->prefixes, prefix).command;
    return phantom;
}

static bool shows(const struct history *history, uint32_t prefix, uint32_t from, uint64_t command)
{
    for (; prefix_length(history->prefixes, prefix) > from;
         prefix = prefix_at(history->prefixes, prefix).parent)
        if (prefix_at(history->prefixes, prefix).command == command)
            return true;
    return false;
}

/* How far a log agrees with the longest that was shown. */
static uint32_t agreement(const struct history *history, uint32_t prefix)
{
    prefix = prefix_cut(history->prefixes, prefix, history->length);
    uint32_t length = prefix_length(history->prefixes, prefix);
    while (length > 0 && *path_at(history, length) != prefix) {
        prefix = prefix_at(history->prefixes, prefix).parent;
        length--;
    }
    return length;
}

/* A command that the others were shown behind `from`, and that was acknowledged before the call:
 * where is it in this log? */
static uint64_t find_lost(const struct history *history, const struct history_call *call,
                          uint32_t prefix, uint32_t from)
{
    for (uint32_t length = from + 1; length <= history->length; length++) {
        uint64_t command = prefix_at(history->prefixes, *path_at(history, length)).command;
        const struct history_call *other = call_of(history, command);
        if (other && other->answered && other->answered < call->called &&
            !shows(history, prefix, from, command))
            return command;
    }
    return 0;
}

static void lengthen(struct history *history, uint32_t prefix)
{
    uint32_t length = prefix_length(history->prefixes, prefix);
    if (length > history->length)
        packed_at_or_grow(&history->path, &path_rows, length - 1);
    for (uint32_t at = length; at > history->length; at--) {
        struct history_call *call = call_of(history, prefix_at(history->prefixes, prefix).command);
        if (call)
            call->shown = at;
        *path_at(history, at) = prefix;
        prefix = prefix_at(history->prefixes, prefix).parent;
    }
    if (length > history->length)
        history->length = length;
}

/* What an answer that agrees with all others owes is a length. A command must stand behind all
 * that was shown before it was sent, a read must show it all. */
static void judge_length(const struct history_call *call, struct history_fault *fault)
{
    uint32_t shown = fault->shown;
    fault->wanted = call->owed;
    if (!call->reads) {
        fault->disagrees = shown <= call->owed;
        return;
    }
    fault->stale = shown < call->owed;
    fault->went_back = shown < call->own_read;
    fault->forgot_own = shown < call->own_written;
}

static void remember(struct history *history, const struct history_call *call, uint32_t shown)
{
    struct history_session *session = session_of(history, call->client);
    uint32_t *own = call->reads ? &session->read : &session->written;
    if (shown > *own)
        *own = shown;
    if (shown > history->finished)
        history->finished = shown;
}

struct history_fault history_answered(struct history *history, uint64_t id, uint32_t prefix)
{
    struct history_call *kept = call_of(history, id);
    struct history_fault fault = {.shown = prefix_length(history->prefixes, prefix)};
    must(kept != NULL && !kept->answered);
    struct history_call copy = *kept, *call = &copy; /* the walks below may pack its page */
    uint32_t agreed = agreement(history, prefix);
    fault.phantom = find_phantom(history, prefix, agreed);
    if (!call->reads && (!prefix || prefix_at(history->prefixes, prefix).command != id))
        fault.lost = id;
    if (agreed < fault.shown && agreed < history->length) {
        fault.disagrees = true;
        fault.wanted = agreed + 1;
        if (!fault.lost)
            fault.lost = find_lost(history, call, prefix, agreed);
    } else {
        lengthen(history, prefix);
        judge_length(call, &fault);
        remember(history, call, fault.shown);
    }
    history_call_at(history, id)->answered = ++history->order;
    return fault;
}

void history_given_up(struct history *history, uint64_t id)
{
    history_call_at(history, id)->given_up = true;
}

struct history_fault history_refused(struct history *history, uint64_t id)
{
    struct history_call *call = call_of(history, id);
    struct history_fault fault = {0};
    must(call != NULL && !call->answered);
    ++history->order;
    call->refused = true;
    if (call->shown)
        fault.phantom = id;
    return fault;
}
