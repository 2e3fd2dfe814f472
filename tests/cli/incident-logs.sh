# Tests the scenario that `diagnose` writes for each kind of advice, and the flag --settings, on small made-up logs.
. tests/cli/lib/claims.sh

program=$(realpath "$program")
cd "$folder" && mkdir deploy tests || exit
a=1111111111111111 b=2222222222222222 c=3333333333333333

# Appends a line in etcd 3.4's format. Arguments: member, seconds, text.
etcd_line() { printf '2026-12-17 20:24:%s I | %s\n' "$2" "$3" >>"$1.log"; }
# Arguments: winner, its id, voter, its id, whole seconds, term.
etcd_election()
{
    etcd_line "$1" "$5.100000" "raft: $2 became candidate at term $6"
    etcd_line "$3" "$5.103000" "raft: $4 [logterm: 1, index: 3, vote: 0] cast MsgVote for $2 [logterm: 1, index: 3] at term $6"
    etcd_line "$1" "$5.105100" "raft: $2 became leader at term $6"
    etcd_line "$3" "$5.110000" "raft: raft.node: $4 elected leader $2 at term $6"
}
# Starts the logs of three members, which state their timers but no version, and elect m1.
start_etcd_logs()
{
    rm -f m?.log
    for member in "m1:$a" "m2:$b" "m3:$c"; do
        for line in "embed: name = ${member%:*}" "embed: heartbeat = 100ms" "embed: election = 1000ms" \
            "raft: newRaft ${member#*:} [peers: [], term: 1, commit: 0, applied: 0, lastindex: 3, lastterm: 1]" \
            "raft: ${member#*:} switched to configuration voters=($((16#$a)) $((16#$b)) $((16#$c)))"; do
            etcd_line "${member%:*}" 00.000000 "$line"
        done
    done
    etcd_election m1 "$a" m2 "$b" 01 2
}
diagnose() { "$program" diagnose --runs 6 "$@" >out 2>err; }

# ---- no leader in the logs ----

for term in 1 2 3 4; do echo "Mar 04 10:00:0$((2 * term)).100 INFO became candidate at term 2$term"; done >candidate.log
diagnose candidate.log --scenario tests/never.json
tells "a cluster that never had a leader becomes a scenario" "asked for votes in terms 21 to 24" "Its faults are a guess"
expect "  which fails" 1 "$program" test tests/never.json
expect "  until its faults are repaired" 0 "$program" test tests/never.json --set 'timeline[0].skip=true'
expect "a scenario that cannot be written is an error" 74 "$program" diagnose candidate.log --scenario missing/never.json
tells "  but the diagnosis is still printed" "asked for votes in terms 21 to 24"

# ---- a member comes back with a higher term ----

start_etcd_logs
for term in 3 4 5; do etcd_line m3 "0$term.000000" "raft: $c became candidate at term $term"; done
etcd_line m1 05.500000 "raft: $a [term: 2] received a MsgAppResp message with higher term from $c [term: 5]"
etcd_election m2 "$b" m1 "$a" 07 6

printf 'name: m1\ndata-dir: /var/lib/etcd\n' >deploy/etcd.yaml
diagnose m?.log --settings deploy/etcd.yaml --scenario tests/night.json
tells "diagnose says what it measured" "The scenario requires elections.unnecessary <= 0" "With pre-vote = true, none did"
tells "logs without a version or pre-vote get the version whose default that is" "so etcd-3.4 is assumed"
holds "the output fits 80 columns" fits <(grep -vF "$program" out)
mkdir moved && cp -r deploy tests moved
expect "the incident is a red test" 1 "$program" test tests/night.json
echo 'pre-vote: true' >>moved/deploy/etcd.yaml
expect "  which a moved copy of the project passes with its corrected file" 0 "$program" test moved/tests/night.json

printf 'name: m1\npre-vote: true\nelection-timeout: 2000\ninitial-cluster: a=http://a:2380\n' >deploy/other.yaml
diagnose m?.log --settings deploy/other.yaml
tells "a file that disagrees with the logs is reported, also without a scenario" "deploy/other.yaml disagrees with the logs" \
    "pre-vote on in the file, off in the logs" "election timeout 2000 ms in the file, 1000 ms in the logs" \
    "voters 1 in the file, 3 in the logs"
tells "  and the advice is for the logged settings" "Start every member with --pre-vote"

refused "a missing settings file is refused" "cannot read nosuch.yaml" diagnose m?.log --settings nosuch.yaml --scenario no.json
printf 'name: m1\nelection-timeout: soon\n' >deploy/bad.yaml
refused "  as is an invalid one, with its line" "deploy/bad.yaml:2" diagnose m?.log --settings deploy/bad.yaml --scenario no.json
refused "  and a second one" "expected one file or folder" diagnose m?.log --settings deploy/etcd.yaml --settings deploy/other.yaml
refused "  and a pipe" "can be read again" diagnose m?.log --settings <(cat deploy/etcd.yaml) --scenario no.json
holds "  and no scenario is written" test ! -e no.json
refused "the scenario does not replace the settings file" "overwrite the input file" \
    diagnose m?.log --settings deploy/etcd.yaml --scenario deploy/etcd.yaml

beyond_sample || exit 0

diagnose m?.log --settings moved/deploy/etcd.yaml --scenario tests/late.json
tells "a file that was corrected since the incident gets the same objective" "requires elections.unnecessary <= 0" \
    "No run misses it with the settings file as it is now"
expect "  and passes" 0 "$program" test tests/late.json
diagnose m?.log --settings deploy/other.yaml --scenario tests/other.json
holds "a file that disagrees is not overridden" jq -e '.cluster.raft | keys == ["preset", "settings"]' tests/other.json
rm deploy/{bad,other}.yaml
diagnose m?.log --settings deploy/ --scenario deploy/night.json
expect "a scenario may lie in the folder that it follows" 1 "$program" test deploy/night.json
rm deploy/night.json
ln -s deploy/etcd.yaml 'a "link".yaml' && ln -s moved/tests linked
diagnose m?.log --settings 'a "link".yaml' --scenario linked/linked.json
expect "quotes and symbolic links do not break the path" 1 "$program" test linked/linked.json
ln -sf moved/deploy/etcd.yaml 'a "link".yaml'
expect "  and the scenario follows a link that changes" 0 "$program" test linked/linked.json

diagnose m?.log --scenario plain.json --format json
expect "without --settings the test is red too" 1 "$program" test plain.json
expect "  and green with the advice" 0 "$program" test plain.json --set pre-vote=true
expect "  or with a corrected file" 0 "$program" test plain.json --settings moved/deploy/etcd.yaml

# ---- a longer timeout ----

start_etcd_logs
etcd_election m2 "$b" m1 "$a" 08 3
etcd_line m1 08.150000 "wal: sync duration of 0.98s, expected less than 1s"
diagnose m?.log --settings deploy/etcd.yaml --scenario tests/disk.json --runs 60
tells "a longer timeout that helps gets an objective" "A longer timeout helps" "With election-timeout = 2000 ms, none did"
expect "  which the logged timeout misses" 1 "$program" test tests/disk.json
echo 'election-timeout: 2000' >>deploy/etcd.yaml
expect "  and the advised one meets" 0 "$program" test tests/disk.json
sed -i 's/of 0.98s/of 1.7s/; s/08.150000/08.600000/' m1.log
diagnose m?.log --scenario tests/disk.json
tells "one that does not help gets none" "A longer timeout does not help" "has no objective" "no setting is advised"

# ---- advice that changes nothing in the simulation ----

start_etcd_logs
etcd_line m3 20.000000 "raft: newRaft $c [peers: [], term: 2, commit: 7, applied: 0, lastindex: 8, lastterm: 2]"
etcd_line m3 20.200000 "raft: $c became candidate at term 3"
etcd_line m1 20.300000 "raft: $a [term: 2] received a MsgAppResp message with higher term from $c [term: 3]"
etcd_election m2 "$b" m1 "$a" 21 4
diagnose m?.log --scenario tests/start.json --runs 30
tells "diagnose says so if no objective separates the settings" "no limit clearly separates the logged settings from"
holds "  and writes none" jq -e 'has("objectives") | not' tests/start.json

# ---- hashicorp/raft, where pre-vote comes with a version ----

hashicorp_line() { printf '2026-12-17T09:20:%sZ [INFO]  %s %s\n' "$2" "$logger" "$3" >>"s$1.log"; } # server, seconds, text
hashicorp_campaign() { hashicorp_line "$1" "$2" "entering candidate state: node=\"Node at 10.0.0.$1:1 [Candidate]\" term=$3"; }
hashicorp_win() { hashicorp_campaign "$1" "$2.001" "$3" && hashicorp_line "$1" "$2.005" "entering leader state: leader=\"Node at 10.0.0.$1:1 [Leader]\""; }
while read -r system logger settings; do
    rm -f s?.log
    hashicorp_win 1 01 2
    for term in {3..14}; do hashicorp_campaign 3 "$((term * 2 + 8)).000" "$term"; done
    hashicorp_line 1 14.000 "failed to contact: server-id=x time=500.7ms"
    hashicorp_line 1 15.500 'failed to heartbeat to: peer=10.0.0.3:1 error="i/o timeout"'
    hashicorp_line 1 36.950 'peer has newer term, stopping replication: peer="{Voter x 10.0.0.3:1}"'
    hashicorp_win 2 39 15
    echo "${settings/N/3}" >"deploy/$system.hcl"
    diagnose s?.log --settings "deploy/$system.hcl"
    tells "$system: a multiplier that disagrees is reported" "election timeout 3000 ms in the file, 1000 ms in the logs"
    echo "${settings/N/1}" >"deploy/$system.hcl"
    diagnose s?.log --settings "deploy/$system.hcl" --scenario "tests/$system.json"
    tells "  the upgrade is measured" "Nothing in the logs contradicts" "Start every member with a version" "(the preset $system), none did"
    expect "  the old version fails" 1 "$program" test "tests/$system.json"
    expect "  and the new one passes" 0 "$program" test "tests/$system.json" --set "cluster.raft.preset=$system"
done <<'END'
nomad nomad.raft: server { raft_multiplier = N }
consul agent.server.raft: performance { raft_multiplier = N }
vault storage.raft: storage "raft" { performance_multiplier = N }
END
