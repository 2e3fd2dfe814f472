# Tests what explain tells of a Kafka controller that resumes after the brokers' sessions have ended.
. tests/cli/lib/claims.sh

COLUMNS=80 "$program" explain tests/live/kafka/paused-controller.json --seed 2 --runs 1 --jobs 1 >"$folder/out" 2>"$folder/err"
holds "a dead broker is elected because its waiting heartbeat unfenced it" \
    says_like "n2 crashed .* fenced n2.* A heartbeat from before n2 went down unfenced it.* n2 was elected, although it was down"
holds "  and the live broker is unfenced too" says_like "fenced n1.* n1's heartbeat unfenced it"
