# Tests what scripts/real/servers downloads, skips and leaves behind, using a fake micromamba.
. tests/cli/lib/claims.sh

mkdir "$folder/bin"
for tool in sh cut paste mkdir mktemp rm mv cp tail chmod; do
    ln -s "$(command -v "$tool")" "$folder/bin/"
done
servers() {
    PATH=$folder/bin scripts/real/servers "$folder/servers" "$@" >"$folder/out" 2>"$folder/err"
}
micromamba_does() {
    printf '#!/bin/sh\n%s\n' "$1" >"$folder/bin/micromamba"
    chmod +x "$folder/bin/micromamba"
}

servers
holds "missing tools are no failure" [ $? -eq 0 ]
holds "each server without its tool is skipped aloud" [ "$(grep -c SKIPPED "$folder/err")" -eq 6 ]
servers nomad consul
holds "an unknown name is a usage error" [ $? -eq 2 ]

micromamba_does 'mkdir -p root/bin; echo "echo damaged; exit 1" >root/bin/nomad; chmod +x root/bin/*'
servers nomad
holds "a server that does not run is a failure" [ $? -eq 1 ]
holds "its last lines are shown" grep -q damaged "$folder/err"
holds "nothing of it is left" [ -z "$(ls -A "$folder/servers")" ]

micromamba_does 'mkdir -p root/bin; echo "echo Nomad" >root/bin/nomad; chmod +x root/bin/*'
servers nomad
holds "a server appears alone in its folder" [ "$(ls -A "$folder/servers")" = nomad ]
holds "with its program" [ -x "$folder/servers/nomad/nomad" ]
micromamba_does 'exit 1'
servers nomad
holds "a server that is there is not fetched again" [ ! -s "$folder/out" ]
