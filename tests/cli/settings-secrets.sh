# Tests that no output contains a password from a settings file.
. tests/cli/lib/claims.sh

holds "no command prints or stores a password, wherever a random settings file has it" \
    python3 -B tests/drawn/secrets_law.py "$program" "$folder" 0 "$(few_or_all 15 319)"

# Arguments: claim, preset, file name, its lines.
hides()
{
    printf '%s\n' "${@:4}" >"$folder/$3"
    "$program" test --preset "$2" --only crash --runs 1 --jobs 1 --settings "$folder/$3" >"$folder/out" 2>&1
    holds "$1" lacks hunter2
}
hides "an invalid value is cut before another setting" kraft a.properties 'min.insync.replicas=2 ssl.key.password=hunter2'
hides "  and before a login" etcd a.sh "etcd --election-timeout=\$(curl -u root:hunter2 http://h/t)"
hides "a repeated address lacks its query" etcd a.yml 'initial-cluster: a=http://a:1?token=hunter2,b=http://a:1?token=hunter2'
hides "a comma does not make an address of a password" etcd a.yml 'initial-cluster: a=http://u:hunter2,x@a:1,b=http://u:hunter2,x@b:1'
hides "an open XML element is not named" keeper a.xml '<clickhouse><password>a<hunter2>b'
