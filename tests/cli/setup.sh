# Tests scripts/setup with fake package managers and tools, so nothing is installed.
. tests/cli/lib/claims.sh

bin=$folder/bin
# Writes a fake command into $bin. Arguments: name, script text.
stand_in() { printf '#!/bin/sh\n%s\n' "$2" >"$bin/$1" && chmod +x "$bin/$1"; }
# Fills $bin with the commands of a fake system.
# Arguments: package manager, user id, the headers that its compiler finds.
system()
{
    rm -rf "$bin" "$folder/calls" && mkdir "$bin"
    for tool in sh env awk sed tr dirname fold mktemp rm tail grep; do ln -s "$(command -v $tool)" "$bin"; done
    stand_in "$1" "echo \"\${THROUGH-}$1 \$*\" >>'$folder/calls'"
    stand_in id "echo $2"
    stand_in uname 'echo Linux'
    stand_in cc "echo $3"
    stand_in make ''
}
with_sudo() { stand_in sudo 'shift; THROUGH="sudo " exec "$@"'; stand_in true ''; }
setup() { PATH=$bin scripts/setup "$@"; }
called() { grep -x -- "$1" "$folder/calls"; }
required='stdio.h cjson/cJSON.h xxhash.h sqlite3.h yaml.h zlib.h'
most=${required/ yaml.h/}

while read -r manager command; do
    system "$manager" 0 "$most"
    expect "setup knows $manager" 0 setup </dev/null
    holds "  and installs what is missing, no more" called "$manager $command"
done <<'END'
apt-get install -y --no-install-recommends libyaml-dev gnuplot-nox fonts-dejavu-core libarchive-dev
dnf install -y libyaml-devel gnuplot-minimal dejavu-sans-fonts libarchive-devel
apk add yaml-dev gnuplot font-dejavu libarchive-dev
END

system dnf 0 "$most"
stand_in dnf "echo \"\$*\" >>'$folder/calls'; printf '%s  Rocky Linux 9\n' crb crb-source devel"
expect "setup knows Rocky" 0 setup
holds "  and takes packages from its CRB repository" called "install -y --enablerepo=crb libyaml-devel .*"

system apt-get 1000 "$most" && with_sudo
expect "a user with sudo needs no root" 0 setup
holds "  the lists are updated through it" called "sudo apt-get update"
holds "  and the packages installed" called "sudo apt-get install .*"
stand_in sudo 'shift; exec env -i PATH="$PATH" "$@"'
stand_in apt-get "echo \"\$http_proxy\" >'$folder/calls'"
http_proxy="a 'proxy'" setup check >/dev/null
holds "  with the user's proxy, which sudo drops" called "a 'proxy'"
system brew 501 "$most" && with_sudo
expect "setup knows Homebrew" 0 setup
holds "  which must not run as root" called "brew install libyaml pkgconf gnuplot libarchive"

system apt-get 1000 "$most"
expect "without root or sudo, a missing library is an error" 1 setup
holds "  with one command for root" complained "sh -c 'apt-get update && apt-get install .* libyaml-dev"
holds "  and nothing is tried" test ! -e "$folder/calls"
system apt-get 1000 "$required"
expect "a missing gnuplot is not" 0 setup
holds "  but is named" complained gnuplot-nox

system pacman 0 "$most"
expect "another package manager is an error only if the build needs it" 1 setup
holds "  and what is missing is named" complained libyaml-dev
system apt-get 0 "$most"
stand_in apt-get 'echo "no network"; exit 100'
expect "an installation that fails is an error" 1 setup
holds "  with the manager's reason" complained "no network"
system apt-get 0 "$required archive.h" && stand_in gnuplot '' && stand_in find 'echo DejaVuSans.ttf'
expect "a system that has everything" 0 setup
holds "  calls no package manager" test ! -e "$folder/calls"
expect "an unknown group is refused" 2 setup chek
