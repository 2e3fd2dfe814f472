# Plants one mistake in the example of an elector: with_mistake NAME prints the file's path.
with_mistake()
{
    local edit
    case $1 in
    no-epoch) edit='s/not old or leader != old\["leader"\]/False/' ;;
    any-replica) edit='s/next(filter(self.is_live, others), 0)/next(filter(self.is_live, self.replicas[partition]), 0)/
        s/others or \[broker\]/others or [leader or broker]/' ;;
    elects-dead) edit='s/self.change(partition, leader, others or \[broker\])/self.change(partition, old["isr"][0], old["isr"])/' ;;
    fenced-joins) edit='s/ and all(map(self.is_live, call\["isr"\]))//' ;;
    empty-isr) edit='s/others or \[broker\]/others/' ;;
    no-return) edit='s/if not old\["leader"\] and broker in old\["isr"\]/if False/' ;;
    no-sessions) edit='s/dict.fromkeys(self.brokers, now)/{}/' ;;
    stale-isr) edit='s/if is_current and /if /' ;;
    never-shrinks) edit='s/if is_current and /if is_current and len(call["isr"]) >= len(old["isr"]) and /' ;;
    ignores-stops) edit='s/call\["stops"\]/False/' ;;
    esac
    sed "$edit" examples/own-elector/elector.py >"${folder:?}/$1.py"
    chmod +x "$folder/$1.py"
    echo "$folder/$1.py"
}
