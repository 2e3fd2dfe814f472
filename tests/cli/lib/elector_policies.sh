# Provides write_elector_with_policy, which makes an example elector choose other leaders.

# Writes a correct elector, and prints its path. Arguments: example (elector or stream), policy.
write_elector_with_policy()
{
    local choice path=${folder:?}/$1-$2.py
    local leaders='[one["leader"] for one in self.partitions.values()]'
    [ "$1" = elector ] || leaders='[*{**self.leaders, **self.pending}.values()]'
    case $2 in
    balanced) choice="min(reversed(brokers), key=$leaders.count)" ;;
    last-replica) choice='brokers[-1]' ;;
    highest-id) choice='max(brokers)' ;;
    lowest-id) choice='min(brokers)' ;;
    esac
    # The heartbeat example must also wait for all brokers before it creates a partition, or it would have no choice.
    sed "s/^    def repair(.*/    def choose(self, brokers):\n        return $choice if brokers else 0\n\n&/
        s/partition, replicas\[0\], replicas/partition, self.choose(replicas), replicas/
        s/next(iter(isr), 0)/self.choose(isr)/
        s/ or spec\[\"replicas\"\]\[0\] == broker//
        s/= alive\[0\]/= self.choose(alive)/" "examples/own-elector/$1.py" >"$path"
    grep -q 'self.choose(' "$path" || echo "not ok the policy $2 changes nothing" >&2
    chmod +x "$path"
    echo "$path"
}
