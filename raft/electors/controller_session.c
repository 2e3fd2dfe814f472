/* Which brokers are there: ClusterControlManager and BrokerHeartbeatManager of Kafka.
 *
 * Contact is soft state of the controller in office: it is in no log. */
#include "raft/electors/controller.h"

void controller_fence(struct controller *controller, uint32_t broker, enum metadata_reason reason)
{
    silence_forget(&controller->contact, broker);
    controller_leave(
        controller,
        (struct metadata_command){.kind = METADATA_FENCE, .reason = reason, .broker = broker},
        false);
}

/* Repeats the elections of the partitions that still list a fenced broker as in sync. With `lost`,
 * the broker also leaves every ELR. */
static void fence_again(struct controller *controller, uint32_t broker, bool lost)
{
    if (!lost && !controller->leaderless)
        return;
    controller_leave(controller,
                     (struct metadata_command){
                         .kind = METADATA_CHANGE, .reason = METADATA_FENCED, .broker = broker},
                     lost);
}

/* KIP-966: a broker that starts anew may have lost what it had acknowledged, unless it had closed
 * its logs. */
static void register_broker(struct controller *controller, uint32_t broker)
{
    struct metadata_command command = {.kind = METADATA_REGISTER,
                                       .reason = METADATA_REGISTERED,
                                       .broker = broker,
                                       .incarnation = controller->greetings[broker].incarnation};
    bool lost = controller->config.options.elr && !controller->greetings[broker].clean;
    silence_forget(&controller->contact, broker);
    if (controller->live[broker])
        controller_leave(controller,
                         (struct metadata_command){
                             .kind = METADATA_FENCE, .reason = METADATA_FENCED, .broker = broker},
                         lost);
    else if (lost || controller_follows(controller, KAFKA_REGISTRATION_ELECTS))
        fence_again(controller, broker, lost);
    controller->registering = true;
    controller_propose(controller, command, &(struct draft){0});
}

static bool may_have_session(const struct controller *controller, uint32_t broker)
{
    return controller->live[broker] || (controller->ahead.brokers[broker].epoch &&
                                        controller_follows(controller, KAFKA_FENCED_KEEPS_SESSION));
}

/* A session holds as long as last contact + timeout >= now. */
static uint64_t session_end(const struct controller *controller, uint32_t broker)
{
    return silence_since(&controller->contact, broker) + controller->config.options.timeout_ns + 1;
}

/* DUPLICATE_BROKER_REGISTRATION: a restarted broker waits until its old session has ended, but not
 * for the check that would find it so. */
static void on_stranger(struct controller *controller, uint32_t broker)
{
    if (silence_knows(&controller->contact, broker) && !controller->config.rules->takes_over) {
        if (controller->input->now_ns < session_end(controller, broker)) {
            const struct elector_note refusal = {ELECTOR_NOTE_OLD_SESSION, .broker = broker};
            controller_note(controller, refusal);
            return;
        }
        /* Kafka's next check only discards the old session, and is then repeated. */
        controller->check_due_ns = controller_fence_due(controller) + CONTROLLER_AGAIN_NS;
    }
    register_broker(controller, broker);
}

/* A fenced broker is let in once it has applied its own registration, and with it all before. */
static bool has_caught_up(const struct controller *controller, uint32_t broker)
{
    const struct metadata_broker *agreed = &controller->config.metadata->brokers[broker];
    const struct greeting *greeting = &controller->greetings[broker];
    return agreed->epoch && agreed->incarnation == greeting->incarnation &&
           greeting->applied >= agreed->epoch;
}

static void answer(struct controller *controller, uint32_t broker)
{
    const struct metadata_broker *is = &controller->ahead.brokers[broker];
    const struct greeting *greeting = &controller->greetings[broker];
    if (controller->stuck || greeting->stops)
        return;
    if (!is->epoch || greeting->incarnation > is->incarnation) {
        on_stranger(controller, broker);
    } else if (is->fenced && has_caught_up(controller, broker)) {
        silence_heard(&controller->contact, broker, 0, controller->input->now_ns);
        controller_return(controller, broker);
    }
}

/* A message of an earlier start of the broker tells nothing (STALE_BROKER_EPOCH). */
void controller_greet(struct controller *controller, uint32_t broker)
{
    const struct elector_input *input = controller->input;
    must(broker >= 1 && broker <= controller->config.metadata->layout->broker_count);
    if (input->incarnation < controller->greetings[broker].incarnation)
        return;
    controller->greetings[broker] = (struct greeting){.incarnation = input->incarnation,
                                                      .applied = input->applied,
                                                      .heard_ns = input->now_ns,
                                                      .heard = true,
                                                      .stops = input->stops,
                                                      .clean = input->clean};
}

/* A broker that is told to stop leads nothing from then on, and is in no ISR. Kafka keeps it
 * unfenced until its leaderships have moved (BrokerControlState.CONTROLLED_SHUTDOWN); here that is
 * one step.
 */
void controller_on_heartbeat(struct controller *controller, uint32_t broker)
{
    const struct elector_input *input = controller->input;
    must(broker >= 1 && broker <= controller->ahead.layout->broker_count);
    const struct metadata_broker *is = &controller->ahead.brokers[broker];
    if (is->epoch && input->incarnation < is->incarnation)
        return;
    controller_greet(controller, broker);
    bool registered = is->epoch && is->incarnation == input->incarnation;
    bool stops = registered && input->stops && !controller->stuck;
    if (stops && controller->live[broker])
        controller_fence(controller, broker, METADATA_SHUTDOWN);
    else if (stops)
        fence_again(controller, broker, false);
    else if (!registered || !controller->live[broker])
        answer(controller, broker);
    if (registered && may_have_session(controller, broker))
        silence_heard(&controller->contact, broker, 0, input->now_ns);
}

bool controller_heard(const struct controller *controller, uint32_t broker)
{
    const struct greeting *greeting = &controller->greetings[broker];
    return greeting->heard &&
           controller->input->now_ns - greeting->heard_ns <= controller->config.options.timeout_ns;
}

void controller_hear_again(struct controller *controller)
{
    for (uint32_t i = 0; i < controller->ahead.layout->broker_count; i++)
        if (controller_heard(controller, controller->order[i]))
            answer(controller, controller->order[i]);
}

void controller_open_sessions(struct controller *controller, bool also_fenced)
{
    for (uint32_t i = 0; i < controller->ahead.layout->broker_count; i++) {
        uint32_t broker = controller->order[i];
        if (!may_have_session(controller, broker))
            silence_forget(&controller->contact, broker);
        else if ((controller->live[broker] || also_fenced) &&
                 !silence_knows(&controller->contact, broker))
            silence_heard(&controller->contact, broker, 0, controller->input->now_ns);
    }
}

/* Without rounds of checks a timer fires when the session ends, as up to Kafka 3.9. Checks that
 * would find nothing need no timer. */
uint64_t controller_fence_due(const struct controller *controller)
{
    uint32_t oldest = silence_first(&controller->contact, 0);
    if (oldest == SILENCE_NONE)
        return CONTROLLER_NEVER;
    uint64_t end_ns = session_end(controller, oldest), first_ns = controller->check_due_ns;
    uint64_t period_ns = controller->config.options.check_ns;
    if (period_ns == 0)
        return end_ns;
    if (end_ns <= first_ns)
        return first_ns;
    return first_ns + (end_ns - first_ns + period_ns - 1) / period_ns * period_ns;
}

/* A timer fires for the oldest session, but Kafka's periodic check takes any that has expired
 * (BrokerHeartbeatTracker.maybeRemoveExpired). */
static uint32_t pick_expired(const struct controller *controller)
{
    if (!controller->config.options.check_ns || !controller->config.rules->shuffles_brokers)
        return silence_first(&controller->contact, 0);
    for (uint32_t i = 0;; i++) {
        must(i < controller->ahead.layout->broker_count);
        uint32_t broker = controller->order[i];
        if (silence_knows(&controller->contact, broker) &&
            session_end(controller, broker) <= controller->input->now_ns)
            return broker;
    }
}

/* KAFKA-13173: one an event. */
void controller_expire(struct controller *controller)
{
    if (controller_fence_due(controller) > controller->input->now_ns)
        return;
    controller->check_due_ns = controller->input->now_ns + CONTROLLER_AGAIN_NS;
    uint32_t broker = pick_expired(controller);
    silence_forget(&controller->contact, broker);
    if (controller->live[broker])
        controller_fence(controller, broker, METADATA_FENCED);
    else
        fence_again(controller, broker, false);
}
