# Tests scripts/setup with fake package managers and tools, so nothing is installed.
. tests/cli/lib/claims.sh

bin=$folder/bin
# Writes a fake command into $bin. Arguments: name, script text.
write_stub() { printf '#!/bin/sh\n%s\n' "$2" >"$bin/$1" && chmod +x "$bin/$1"; }
# Fills $bin with the commands of a fake system.
# Arguments: package manager, user id, the headers that its compiler finds.
make_fake_system()
{
    rm -rf "$bin" "$folder/calls" && mkdir "$bin"
    for tool in sh env awk sed tr dirname fold mktemp rm tail grep; do ln -s "$(command -v $tool)" "$bin"; done
    write_stub "$1" "echo \"\${THROUGH-}$1 \$*\" >>'$folder/calls'"
    write_stub id "echo $2"
    write_stub uname 'echo Linux'
    write_stub cc "echo $3"
    write_stub make ''
}
# Adds a fake sudo, which sets THROUGH and runs its command.
add_fake_sudo() { write_stub sudo 'shift; THROUGH="sudo " exec "$@"'; write_stub true ''; }
# Runs scripts/setup with only the fake commands in PATH.
run_setup() { PATH=$bin scripts/setup "$@"; }
# Succeeds if a line of the log of fake commands matches the pattern in full.
was_called() { grep -x -- "$1" "$folder/calls"; }
required='stdio.h cjson/cJSON.h xxhash.h sqlite3.h yaml.h expat.h zlib.h'
most=${required/ yaml.h/}

while read -r manager command; do
    make_fake_system "$manager" 0 "$most"
    expect "setup knows $manager" 0 run_setup </dev/null
    holds "  and installs what is missing, no more" was_called "$manager $command"
done <<'END'
apt-get install -y --no-install-recommends libyaml-dev gnuplot-nox fonts-dejavu-core libarchive-dev nettle-dev liblzma-dev libbz2-dev
dnf install -y libyaml-devel gnuplot-minimal dejavu-sans-fonts libarchive-devel
apk add yaml-dev gnuplot font-dejavu libarchive-dev
END

make_fake_system dnf 0 "$most"
write_stub dnf "echo \"\$*\" >>'$folder/calls'; printf '%s  Rocky Linux 9\n' crb crb-source devel"
expect "setup knows Rocky" 0 run_setup
holds "  and takes packages from its CRB repository" was_called "install -y --enablerepo=crb libyaml-devel .*"

make_fake_system apt-get 1000 "$most" && add_fake_sudo
expect "a user with sudo needs no root" 0 run_setup
holds "  the lists are updated through it" was_called "sudo apt-get update"
holds "  and the packages installed" was_called "sudo apt-get install .*"
write_stub sudo 'shift; exec env -i PATH="$PATH" "$@"'
write_stub apt-get "echo \"\$http_proxy\" >'$folder/calls'"
http_proxy="a 'proxy'" run_setup check >/dev/null
holds "  with the user's proxy, which sudo drops" was_called "a 'proxy'"
make_fake_system brew 501 "$most" && add_fake_sudo
expect "setup knows Homebrew" 0 run_setup
holds "  which must not run as root" was_called "brew install libyaml pkgconf gnuplot libarchive"

make_fake_system apt-get 1000 "$most"
expect "without root or sudo, a missing library is an error" 1 run_setup
holds "  with one command for root" complained "sh -c 'apt-get update && apt-get install .* libyaml-dev"
holds "  and nothing is tried" test ! -e "$folder/calls"
make_fake_system apt-get 1000 "$required"
expect "a missing gnuplot is not" 0 run_setup
holds "  but is named" complained gnuplot-nox

make_fake_system pacman 0 "$most"
expect "another package manager is an error only if the build needs it" 1 run_setup
holds "  and what is missing is named" complained libyaml-dev
make_fake_system apt-get 0 "$most"
write_stub apt-get 'echo "no network"; exit 100'
expect "an installation that fails is an error" 1 run_setup
holds "  with the manager's reason" complained "no network"
make_fake_system apt-get 0 "$required archive.h" && write_stub gnuplot '' && write_stub find 'echo DejaVuSans.ttf'
write_stub cc "case \$1 in -print-file-name=*) echo '$bin/cc' ;; *) echo $required archive.h ;; esac"
expect "a system that has everything" 0 run_setup
holds "  calls no package manager" test ! -e "$folder/calls"
expect "the outside crate needs more" 0 run_setup outside-crate
holds "  namely protoc" grep -q protobuf-compiler "$folder/calls"
expect "an unknown group is refused" 2 run_setup chek
