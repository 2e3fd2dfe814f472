#include "sim/analysis/remedy/ladder.h"

#include <string.h>

#include "sim/scenario/system_tools.h"

struct text *ladder_add(struct ladder *ladder, enum rung rung, const char *what)
{
    must(ladder->count < STEPS_MAX);
    ladder->steps[ladder->count] = (struct step){.rung = rung, .what = what};
    return &ladder->steps[ladder->count++].text;
}

/* Marks the last step as one that can lose data. */
static void warn(struct ladder *ladder, const char *loses)
{
    struct step *step = &ladder->steps[ladder->count - 1];
    step->loses = loses;
    text_add(&step->text, " %s", loses);
}

/* ---- the words of a system ---- */

/* For systems without words of their own. */
static const char *const general[HOW_COUNT] = {
    [HOW_PEERS] = "the peer list",
    [HOW_LISTEN] = "its listen address",
    [HOW_DATA] = "its configuration",
    [HOW_TLS] = "the TLS settings",
    [HOW_CERTIFIED] = "the address that the others dial",
    [HOW_MOVED] = "If a member's address has changed, change it back.",
    [HOW_LOGIN] = "Give all members the same credentials.",
    [HOW_IDS] = "Compare the members' cluster ids.",
    [HOW_LISTS] = "Compare the members' voter lists.",
    [HOW_REPLACE] = "Remove it from the cluster, and add it again as a new member.",
};

struct case_words {
    const struct trouble *trouble;
    const char *says[HOW_COUNT];
};

static void add_sentence(struct text *text, const char *sentence)
{
    if (sentence)
        text_add(text, "%s%s", text->count ? " " : "", sentence);
}

/* ---- steps that lose nothing ---- */

static void add_return(struct ladder *ladder, const struct trouble *trouble)
{
    uint32_t needed = trouble->voters / 2 + 1,
             present = trouble->voters - trouble->absent_count - trouble->erased_count;
    bool counts = trouble->voters && present < needed, is_cut = trouble->absence == ABSENT_CUT_OFF;
    bool is_down = trouble->absence == ABSENT_DOWN || trouble->absence == ABSENT_FAILED;
    struct text *text = ladder_add(ladder, is_cut ? RUNG_NETWORK : RUNG_START, "return");
    if (trouble->absence == ABSENT_FAILED)
        text_add(text, "Fix the error that made the process exit. ");
    text_add(text, is_down ? "Start " : is_cut ? "Reconnect " : "Bring back ");
    bool some = counts && needed - present < trouble->absent_count && trouble->is_simulated;
    if (some)
        text_add(text, "at least %s of %s",
                 needed - present == 1 ? "one" : short_count(needed - present).text,
                 trouble->absent);
    else
        text_add(text, "%s", trouble->absent);
    text_add(text, "%s", is_down ? " again" : "");
    if (!trouble->is_simulated)
        text_add(text, " with the existing data.");
    else if (trouble->voters == 1)
        text_add(text, ", because it is the only voter.");
    else
        text_add(text, ". A quorum is %u of the %u voters.", needed, trouble->voters);
}

/* Too few voters have data for a quorum, whichever of them return. */
static bool is_beyond_return(const struct trouble *trouble)
{
    return trouble->erased_count && trouble->voters - trouble->erased_count <= trouble->voters / 2;
}

static void add_erased(struct ladder *ladder, const struct trouble *trouble)
{
    bool one = trouble->erased_count == 1;
    struct text *text = ladder_add(ladder, RUNG_LOOK, "lost");
    text_add(text, "%s lost %s. ", trouble->erased, one ? "its disk" : "their disks");
    text_add(text,
             "Do not start %s without data under the old %s, because an empty voter can help elect "
             "a leader that lacks acknowledged writes.",
             one ? "it" : "them", one ? "identity" : "identities");
    if (is_beyond_return(trouble))
        text_add(text, " Too few voters still have their data to form a quorum.");
}

static void add_start(struct ladder *ladder, const struct case_words *words)
{
    const struct trouble *trouble = words->trouble;
    if (trouble->reason == REASON_DATA || trouble->damaged)
        text_add(ladder_add(ladder, RUNG_START, "volume"),
                 "The data may be intact elsewhere. Check the data path in %s, and use `findmnt -T "
                 "DIRECTORY` to check that the right volume is mounted. If either is wrong, fix "
                 "only that and start the member.",
                 words->says[HOW_DATA]);
    switch ((int)trouble->reason) {
    case REASON_OTHER:
        if (trouble->majority != MAJORITY_UNKNOWN && !trouble->absent_count)
            text_add(ladder_add(ladder, RUNG_START, "start"),
                     "Check that the unresponsive members are running and reachable. Start any "
                     "that are down, keeping their data.");
        break;
    case REASON_NAME:
        text_add(ladder_add(ladder, RUNG_START, "start"),
                 "Check that these members are running. A stopped container or pod has no "
                 "DNS entry. Start any that are down, keeping their data.");
        break;
    case REASON_REFUSED:
    case REASON_FAILED:
    case REASON_GONE:
    case REASON_NO_ROUTE:
    case REASON_SILENT:
    case REASON_TIMEOUT:
        text_add(ladder_add(ladder, RUNG_START, "start"),
                 "Check that the unreachable members and their hosts are running. Start any that "
                 "are down, keeping their data.");
        break;
    case REASON_DISK_FULL:
        text_add(ladder_add(ladder, RUNG_START, "disk"),
                 "Free space on that disk, but do not delete anything in the data directory. Then "
                 "start the member.");
        break;
    case REASON_PORT_TAKEN:
        text_add(ladder_add(ladder, RUNG_START, "port"),
                 "Run `ss -ltnp` to find the process that is using the port; it may be an old "
                 "instance of this member. Stop it, then start the member.");
        break;
    default:
        break;
    }
}

static void add_network(struct ladder *ladder, const struct case_words *words)
{
    const char *const *says = words->says;
    switch ((int)words->trouble->reason) {
    case REASON_NAME:
        text_add(ladder_add(ladder, RUNG_NETWORK, "names"),
                 "If the members are running, try `getent hosts HOST` on the host that cannot "
                 "reach them. Fix the DNS records or the names in %s.",
                 says[HOW_PEERS]);
        break;
    case REASON_REFUSED:
    case REASON_FAILED:
    case REASON_GONE:
        text_add(ladder_add(ladder, RUNG_NETWORK, "ports"),
                 "If the members are running, use `ss -ltn` to check that each listens on the "
                 "address and port that the others dial. Compare %s with %s. %s",
                 says[HOW_LISTEN], says[HOW_PEERS], says[HOW_MOVED]);
        break;
    case REASON_NO_ROUTE:
    case REASON_SILENT:
    case REASON_TIMEOUT:
        text_add(ladder_add(ladder, RUNG_NETWORK, "network"),
                 "If the members are running, try `nc -vz -w 3 HOST PORT` between them to see "
                 "whether a firewall blocks the port. %s",
                 says[HOW_MOVED]);
        break;
    case REASON_CERTIFICATE:
        text_add(ladder_add(ladder, RUNG_NETWORK, "TLS"),
                 "Each certificate must be unexpired, signed by a CA that the other members trust, "
                 "and valid for %s. Inspect it with `openssl x509 -noout -text -in CERTIFICATE`, "
                 "and check %s.",
                 says[HOW_CERTIFIED], says[HOW_TLS]);
        break;
    case REASON_PLAINTEXT:
        text_add(ladder_add(ladder, RUNG_NETWORK, "TLS"),
                 "Turn TLS on for all members or for none. Check %s.", says[HOW_TLS]);
        break;
    case REASON_LOGIN:
    case REASON_FORBIDDEN:
        add_sentence(ladder_add(ladder, RUNG_NETWORK, "login"), says[HOW_LOGIN]);
        break;
    default:
        break;
    }
}

/* ---- changes of members ---- */

static void add_replace(struct ladder *ladder, const struct case_words *words, const char *which)
{
    if (words->trouble->too_few_left) {
        text_add(ladder_add(ladder, RUNG_MEMBERS, "check"),
                 "Do not replace %s yet. It would need a leader to copy the data from, and too few "
                 "other voters are up to elect one. Start the voters that are down, then run "
                 "diagnose on the new logs.",
                 which);
        return;
    }
    text_add(
        ladder_add(ladder, RUNG_MEMBERS, "check"),
        "Continue only if the other members hold your data and have elected a leader without %s.",
        which);
    text_add(ladder_add(ladder, RUNG_MEMBERS, "replace"),
             "Stop only that member and move its data directory aside. %s",
             words->says[HOW_REPLACE]);
    warn(ladder, "This loses any data that exists only on this member.");
}

static void add_members(struct ladder *ladder, const struct case_words *words)
{
    const struct trouble *trouble = words->trouble;
    const char *const *says = words->says;
    if (trouble->reason == REASON_DATA && trouble->majority != MAJORITY_LOST) {
        add_replace(ladder, words, "the damaged member");
    } else if (trouble->reason == REASON_CLUSTER) {
        text_add(ladder_add(ladder, RUNG_MEMBERS, "compare"),
                 "%s If a member uses the wrong data directory or connects to another cluster, fix "
                 "only that.",
                 says[HOW_IDS]);
        add_replace(ladder, words, "the mismatched member");
        if (!trouble->has_leader && says[HOW_ANEW]) {
            text_add(ladder_add(ladder, RUNG_MEMBERS, "anew"),
                     "Use this alternative only if the cluster is new and has never stored "
                     "anything. Stop all members and move their data directories aside. %s",
                     says[HOW_ANEW]);
            warn(ladder, "This loses all data in the cluster.");
        }
    } else if (trouble->reason == REASON_STRANGER) {
        add_sentence(ladder_add(ladder, RUNG_MEMBERS, "compare"), says[HOW_LISTS]);
    }
    if (!trouble->stays_away || trouble->voters == 1 || is_beyond_return(trouble))
        return;
    struct text *text = ladder_add(ladder, RUNG_MEMBERS, "remove");
    const char *command = system_commands(trouble->system).remove;
    text_add(text, "Voters that are permanently gone still count towards the quorum size. Once "
                   "there is a leader, remove those voters");
    if (!says[HOW_REMOVE] && command)
        text_add(text, " with `%s`", command);
    text_add(text, ".");
    add_sentence(text, says[HOW_REMOVE]);
}

/* ---- a new cluster ---- */

/* No voter has data to go on with. A sole voter stays the cluster that it was. */
static void add_restore(struct ladder *ladder, const struct case_words *words)
{
    bool is_alone = words->trouble->voters == 1;
    enum rung rung = is_alone ? RUNG_MEMBERS : RUNG_FORCE;
    const char *how = words->says[HOW_RESTORE];
    text_add(ladder_add(ladder, rung, "check"), "%s",
             is_alone
                 ? "Continue only if this is the only voter and it cannot start with its data. "
                   "Copy what is left of its data directory, because no other member has the data."
                 : "Continue only if no voter can start with its data. Copy every data directory, "
                   "because even a damaged one may contain writes that no snapshot has.");
    text_add(ladder_add(ladder, rung, "restore"), "Restore the latest snapshot: %s",
             how ? how : "follow the procedure in your system's manual.");
    warn(ladder, "This loses all writes since the snapshot.");
}

static void add_force(struct ladder *ladder, const struct case_words *words)
{
    const char *const *says = words->says;
    const struct trouble *trouble = words->trouble;
    if (trouble->voters == 1 || trouble->damaged + trouble->erased_count >= trouble->voters) {
        if (!trouble->is_simulated || trouble->erased_count)
            add_restore(ladder, words);
        return;
    }
    if (!says[HOW_FORCE]) {
        text_add(ladder_add(ladder, RUNG_FORCE, "do not"),
                 "Do not replace a majority with empty members, because they can elect a leader "
                 "that has none of the data.");
        return;
    }
    text_add(
        ladder_add(ladder, RUNG_FORCE, "check"),
        "Continue only if no member has a leader and you cannot recover a majority of the voters "
        "with their data. Make sure that the missing members are stopped and stay stopped, or you "
        "will have two clusters. Copy every remaining data directory.%s",
        trouble->damaged ? " A damaged member counts as missing." : "");
    add_sentence(ladder_add(ladder, RUNG_FORCE, "force"), says[HOW_FORCE]);
    warn(ladder, "This can lose acknowledged writes. Any write that the remaining members have not "
                 "committed may be lost.");
    if (!says[HOW_RESTORE])
        return;
    text_add(ladder_add(ladder, RUNG_FORCE, "restore"),
             "Restore a snapshot only if no member's data is intact. To do so, %s",
             says[HOW_RESTORE]);
    warn(ladder, "This loses all writes since the snapshot.");
}

static void add_caution(struct ladder *ladder, const struct case_words *words)
{
    struct text *text = ladder_add(ladder, RUNG_FORCE, "not yet");
    const char *tool = words->says[HOW_FORCE_NAME];
    text_add(text, "Do not force a new cluster");
    if (tool)
        text_add(text, " (%s)", tool);
    text_add(text, " or empty a data directory. Either can lose acknowledged writes.");
    add_sentence(text, words->trouble->unsure);
}

void ladder_add_trouble(struct ladder *ladder, const struct trouble *trouble)
{
    struct case_words words = {.trouble = trouble};
    for (enum how how = 0; how < HOW_COUNT; how++) {
        const char *own = system_remedy(trouble->system, trouble->version, how);
        words.says[how] = own ? own : general[how];
    }
    bool is_well = trouble->has_leader && trouble->reason == REASON_OTHER && !trouble->absent_count;
    if (!trouble->is_simulated && !is_well && words.says[HOW_STATUS])
        text_add(ladder_add(ladder, RUNG_LOOK, "look"), "Check for a leader: %s",
                 words.says[HOW_STATUS]);
    else if (!is_well && trouble->product && !trouble->system)
        text_add(ladder_add(ladder, RUNG_LOOK, "look"),
                 "raftsim has no commands for %s, so see that product's manual.", trouble->product);
    if (trouble->erased_count)
        add_erased(ladder, trouble);
    else
        add_start(ladder, &words);
    if (trouble->absent_count && !is_beyond_return(trouble))
        add_return(ladder, trouble);
    add_network(ladder, &words);
    add_members(ladder, &words);
    if (trouble->majority == MAJORITY_LOST || is_beyond_return(trouble))
        add_force(ladder, &words);
    else if (trouble->majority == MAJORITY_MISSING || trouble->unsure)
        add_caution(ladder, &words);
}

/* ---- partitions ---- */

static void add_unclean(struct ladder *ladder, const struct offline_partitions *offline)
{
    struct text *text = ladder_add(ladder, RUNG_FORCE, "unclean");
    text_add(text, "%s %s %s, which %s not in sync",
             offline->in_sync_count ? "If that is not possible," : "Then",
             offline->others_run ? "use" : "start", offline->others,
             offline->other_count == 1 ? "was" : "were");
    if (offline->allows_unclean)
        text_add(text, ". The topic allows an unclean election.");
    else if (offline->topic)
        text_add(text,
                 ", and request an unclean election: `kafka-leader-election.sh --bootstrap-server "
                 "BROKER --election-type unclean --topic %s --partition %u`.",
                 offline->topic, offline->partition);
    else
        text_add(text, ", and request an unclean election.");
    warn(ladder, "This loses the acknowledged records that the new leader lacks, even if the other "
                 "replicas return later.");
}

void ladder_add_partitions(struct ladder *ladder, const struct offline_partitions *offline)
{
    if (offline->erased)
        text_add(
            ladder_add(ladder, RUNG_LOOK, "lost"),
            "The records on %s were lost with the disk, and a restart will not bring them back.",
            offline->erased);
    if (offline->in_sync_count)
        text_add(ladder_add(ladder, RUNG_START, "in sync"),
                 "For %s, first %s %s with %s intact. A clean election needs a replica that was "
                 "last in sync. %s",
                 offline->names, offline->in_sync_run ? "bring back" : "start", offline->in_sync,
                 offline->in_sync_count == 1 ? "its disk" : "their disks",
                 offline->lost_cache ? "This loses only the records that were still in the page "
                                       "cache when the power failed."
                                     : "This loses no records.");
    text_add(ladder_add(ladder, RUNG_FORCE, "check"),
             "Continue only if no replica that was in sync can return with its disk.");
    if (offline->other_count)
        add_unclean(ladder, offline);
    text_add(ladder_add(ladder, RUNG_FORCE, "empty"),
             "Do this only if every replica's disk is lost. Start a broker with an empty disk and "
             "a lost broker's id, and request an unclean election if it does not become leader.");
    warn(ladder, "This loses all records in the partition.");
}

/* ---- JSON ---- */

static cJSON *tree_of_commands(const char *text)
{
    cJSON *list = cJSON_CreateArray();
    const char *open, *close;
    for (; (open = strchr(text, '`')) && (close = strchr(open + 1, '`')); text = close + 1) {
        struct text command = {0};
        text_bytes(&command, open + 1, (size_t)(close - open - 1));
        cJSON_AddItemToArray(list, cJSON_CreateString(text_of(&command)));
        text_close(&command);
    }
    return list;
}

cJSON *tree_of_ladder(const struct ladder *ladder)
{
    static const char *const rungs[] = {[RUNG_LOOK] = "look",
                                        [RUNG_START] = "start",
                                        [RUNG_NETWORK] = "network",
                                        [RUNG_MEMBERS] = "members",
                                        [RUNG_FORCE] = "force"};
    cJSON *list = cJSON_CreateArray();
    for (const struct step *step = ladder->steps; step < ladder->steps + ladder->count; step++) {
        cJSON *item = cJSON_CreateObject();
        cJSON_AddStringToObject(item, "what", step->what);
        cJSON_AddStringToObject(item, "rung", rungs[step->rung]);
        cJSON_AddBoolToObject(item, "destructive", step->loses != NULL);
        cJSON_AddStringToObject(item, "text", text_of(&step->text));
        cJSON_AddItemToObject(item, "commands", tree_of_commands(text_of(&step->text)));
        cJSON_AddItemToArray(list, item);
    }
    return list;
}

void ladder_close(struct ladder *ladder)
{
    for (uint32_t i = 0; i < ladder->count; i++)
        text_close(&ladder->steps[i].text);
    ladder->count = 0;
}
