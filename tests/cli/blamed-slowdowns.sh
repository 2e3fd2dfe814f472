# Tests runs in which a mild slowdown is in effect while another fault stalls the leader.
. tests/cli/lib/claims.sh

# A run exits with 70 if it blames a slowdown that has held nothing up.
export RAFTSIM_CHECK_LAWS=1
for run in random-faults:948 random-faults:5150 random-brokers-fixed:139 random-brokers-kraft:711 random-kafka:524; do
    expect "no idle slowdown is blamed in $run" 0 "$program" run "scenarios/${run%:*}.json" --seed "${run#*:}"
done
