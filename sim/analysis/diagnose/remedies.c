/* What to do about a cluster that has no leader, or a member that takes no part, in the words of
 * each system. */
#include "sim/analysis/diagnose/parts.h"
#include "sim/scenario/system_tools.h"

static const char *or_else(const char *own, const char *general)
{
    return own ? own : general;
}

static struct system_remedies remedies_of(const struct logs *logs)
{
    const struct system_logs *writer = system_logs(logs->format->name, logs->program->name);
    struct system_remedies remedies = system_remedies(writer->system);
    remedies.peers = or_else(remedies.peers, "the list of peers");
    remedies.listen = or_else(remedies.listen, "its listen address");
    remedies.tls = or_else(remedies.tls, "the TLS settings");
    return remedies;
}

static void add_remedy(const struct system_remedies *remedies, enum reason reason,
                       struct text *text)
{
    switch (reason) {
    case REASON_NAME:
        text_add(text,
                 "Run getent hosts NAME where the member runs. Correct the name server, or "
                 "the names in %s.",
                 remedies->peers);
        break;
    case REASON_REFUSED:
    case REASON_FAILED:
    case REASON_GONE:
        text_add(text,
                 "Check with ss -ltn that each member runs and listens at the address and "
                 "port that the others dial. Compare %s with %s.",
                 remedies->listen, remedies->peers);
        break;
    case REASON_NO_ROUTE:
    case REASON_SILENT:
    case REASON_TIMEOUT:
        text_add(text,
                 "Check that the machines are up, and that no firewall blocks the port: nc -vz "
                 "HOST PORT, from one member to another. If addresses have changed, correct %s.",
                 remedies->peers);
        break;
    case REASON_CERTIFICATE:
        text_add(text,
                 "Each certificate must be unexpired, name the address that the others dial, "
                 "and come from an authority that they trust: openssl x509 -noout -text -in "
                 "FILE shows it. See %s.",
                 remedies->tls);
        break;
    case REASON_PLAINTEXT:
        text_add(text, "Turn TLS on for all members or for none: see %s.", remedies->tls);
        break;
    case REASON_LOGIN:
        text_add(text, "%s", or_else(remedies->login, "Give all members the same credentials."));
        break;
    case REASON_CLUSTER:
        text_add(text, "%s",
                 or_else(remedies->cluster,
                         "Find out which cluster holds your data, and "
                         "let the other members join it with empty data directories."));
        break;
    case REASON_STRANGER:
        text_add(text, "%s", or_else(remedies->stranger, "Compare the members' lists of voters."));
        break;
    case REASON_DISK_FULL:
        text_add(text, "Free space on that disk, but delete nothing in the data directory. Then "
                       "start the member.");
        break;
    case REASON_DATA:
        text_add(
            text, "%s",
            or_else(remedies->replace,
                    "Once the other members have a leader, remove this one and add it again with "
                    "an empty data directory."));
        break;
    case REASON_PORT_TAKEN:
        text_add(text,
                 "Find the process that has the port with ss -ltnp, and stop it or change %s.",
                 remedies->listen);
        break;
    case REASON_OTHER:
    case REASON_COUNT:
        break;
    }
}

void remedy_text(const struct incident *incident, struct text *text)
{
    const struct system_remedies remedies = remedies_of(incident->logs);
    const struct obstacle obstacle = obstacle_of(incident);
    if (obstacle.kind == OBSTACLE_DOWN && obstacle.reason == REASON_OTHER) {
        text_add(text, "Start ");
        stance_names_text(incident, STANCE_DOWN, text);
        text_add(text, " again, with the data directory unchanged.");
    }
    add_remedy(&remedies, obstacle.reason, text);
    if (remedies.status && (text->count || incident->end.leading != LEADING_YES))
        text_add(text, "%s see who leads: %s", text->count ? " Then" : "To", remedies.status);
}

void warning_text(const struct incident *incident, struct text *text)
{
    enum reason reason = obstacle_of(incident).reason;
    if (reason == REASON_CLUSTER || reason == REASON_STRANGER || reason == REASON_DATA)
        text_add(text, "A member whose data directory you empty loses its data. Copy the directory "
                       "first, and make sure that the members that keep theirs hold your data.");
}

void last_resort_text(const struct incident *incident, struct text *text)
{
    const char *last_resort = remedies_of(incident->logs).last_resort;
    const struct obstacle obstacle = obstacle_of(incident);
    bool may_be_gone = obstacle.kind == OBSTACLE_DOWN || obstacle.reason == REASON_NO_ROUTE ||
                       obstacle.reason == REASON_TIMEOUT || obstacle.reason == REASON_SILENT;
    if (incident->end.leading == LEADING_YES || !may_be_gone || !incident->campaign_count ||
        (obstacle.kind == OBSTACLE_DOWN && !lacks_quorum(incident)))
        return;
    if (last_resort)
        text_add(text,
                 "Warning: forcing a smaller cluster can lose acknowledged writes, and gives two "
                 "leaders if the missing members still run. Only if they are gone for good: "
                 "copy every data directory, then %s.",
                 last_resort);
    else
        text_add(text, "Warning: do not replace a majority with empty members. They can elect a "
                       "leader that has none of the data.");
}
