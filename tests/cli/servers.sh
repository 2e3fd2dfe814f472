# Tests what scripts/real/servers downloads, skips and leaves behind, using a fake micromamba.
. tests/cli/lib/claims.sh

mkdir "$folder/bin"
for tool in sh cut paste mkdir mktemp rm mv cp tail chmod; do
    ln -s "$(command -v "$tool")" "$folder/bin/"
done
# Runs scripts/real/servers with only $folder/bin in PATH, and saves its output.
run_servers_script() {
    PATH=$folder/bin scripts/real/servers "$folder/servers" "$@" >"$folder/out" 2>"$folder/err"
}
# Writes the fake micromamba. Arguments: the shell commands that it runs.
write_fake_micromamba() {
    printf '#!/bin/sh\n%s\n' "$1" >"$folder/bin/micromamba"
    chmod +x "$folder/bin/micromamba"
}

run_servers_script
holds "missing tools are no failure" [ $? -eq 0 ]
holds "each server without its tool is skipped aloud" [ "$(grep -c SKIPPED "$folder/err")" -eq 8 ]
run_servers_script nomad consul
holds "an unknown name is a usage error" [ $? -eq 2 ]

write_fake_micromamba 'mkdir -p root/bin; echo "echo damaged; exit 1" >root/bin/nomad; chmod +x root/bin/*'
run_servers_script nomad
holds "a server that does not run is a failure" [ $? -eq 1 ]
holds "its last lines are shown" grep -q damaged "$folder/err"
holds "nothing of it is left" [ -z "$(ls -A "$folder/servers")" ]

write_fake_micromamba 'mkdir -p root/bin; echo "echo Nomad" >root/bin/nomad; chmod +x root/bin/*'
run_servers_script nomad
holds "a server appears alone in its folder" [ "$(ls -A "$folder/servers")" = nomad ]
holds "with its program" [ -x "$folder/servers/nomad/nomad" ]
write_fake_micromamba 'exit 1'
run_servers_script nomad
holds "a server that is there is not fetched again" [ ! -s "$folder/out" ]
