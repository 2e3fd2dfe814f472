# What the tests of raftsim live share. It follows claims.sh.
: "${folder:?}"
scenario() # name, keys beside those of a cluster of three
{
    plan "$1" "{\"duration\": \"60s\", \"cluster\": {\"nodes\": 3, \"raft\": {\"preset\": \"paper\"}},
\"network\": {\"transport\": \"tcp\"},
$2}"
}
fake_etcd() # name, what the member with the id $id does once its Raft runs
{
    cat >"$folder/$1" <<SCRIPT
#!/bin/sh
[ "\$1" != --version ] || exec echo 'etcd Version: 3.6.18'
id=\${1#--name=n}
log() { printf '{"level":"info","ts":"2026-01-01T00:00:00.000Z","logger":"raft","msg":"%s"}\n' "\$1"; }
echo "\$id" >>"\$0.order"
log "newRaft a\$id [peers: [], term: 0, commit: 0, applied: 0, lastindex: 0, lastterm: 0]"
$2
SCRIPT
    chmod +x "$folder/$1"
}
