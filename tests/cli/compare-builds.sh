# scripts/checks/compare-builds notices planted changes, and allows only the intended ones.
. tests/cli/lib/claims.sh
program=$(realpath "$program")

# Compares raftsim with a shell script that wraps it. Arguments: the script's command, flags.
compare_with()
{
    printf '#!/bin/bash\nreal() (exec -a raftsim %q "$@")\n%s\n' "$program" "$1" >"$folder/changed"
    chmod +x "$folder/changed"
    scripts/checks/compare-builds "$program" "$folder/changed" --cache "$folder/cache" "${@:2}"
}
if beyond_sample; then
    expect "a key planted in all JSON is a difference" 1 \
        compare_with "python3 '$PWD/tests/cli/lib/planted_output.py' '$program' \"\$@\"" --only '# sample' --lines 1000
    for format in $(grep -rhoE '"raftsim-[a-z-]+/[0-9]+"' sim | tr -d '"' | sort -u) \
        trace perfetto scenario json-schema list chart baseline-file; do
        { [ "$format" = raftsim-live/1 ] && grep '^skipped: ' "$folder/out"; } ||
            holds "  in $format" said ": $format [^ ]*planted: inserted"
    done
fi

printf 'raftsim sweep raft.json --runs 2 --format <<text|json|csv>>\n' >"$folder/commands"
# Compares a sweep with one whose output is edited. Arguments: sed script, flags.
edited() { compare_with "real \"\$@\" | $(command -v sed) -E '$1'" --commands "$folder/commands" "${@:2}"; }
# Claims that an edit is reported. Arguments: claim, sed script, part of the report, flags.
notices()
{
    expect "$1" 1 edited "$2" "${@:4}"
    tells "  and is described" "$3"
}
expect "elapsed times are ignored" 0 edited 's/("elapsed_s":\s*)[0-9.]+/\199/' --text
notices "another spelling of a number is a difference" 's/("runs":\s*2),/\1.0,/' '.runs: 2 -> 2.0'
notices "another order of keys is a difference" '/"schema"/{h;d};3G' ': moved' --only json
notices "a duplicate key is a difference" '/"schema"/p' '.schema (again): inserted'
notices "a changed cell of CSV is a difference" '3s/^2,/7,/' 'csv [1].seed: "2" -> "7"'
expect "text is ignored by default" 0 edited 's/^PASS/GOOD/'
notices "changed text is a difference with --text" 's/^PASS/GOOD/' '+GOOD' --text
expect "another exit status is a difference" 1 compare_with 'real "$@"; [ $# = 1 ]' --commands "$folder/commands"
tells "  and is described" 'status 1: exit 0 -> 1'

printf '[New fields]\ndifference = : appended$\n' >"$folder/intended"
intended=(--intended "$folder/intended")
append='s/^}/,"more":1}/; s/^(seed|[12]),[^\r]*/&,more/'
expect "an appended field and column are differences" 1 edited "$append"
tells "  and are described" 'raftsim-sweep/1 .more: appended' 'csv .more: appended'
expect "one entry allows both" 0 edited "$append" "${intended[@]}"
notices "that entry does not allow an inserted column" 's/^(seed|[12]),/&more,/' 'csv .more: inserted' "${intended[@]}"
grep '^#' tests/builds/intended.ini >"$folder/no-entries"
expect "a list without entries passes equal builds" 0 edited '' --intended "$folder/no-entries"
expect "  and allows no difference" 1 edited "$append" --intended "$folder/no-entries"
notices "an entry that matches nothing fails" '' 'no difference matches the entry [New fields]' "${intended[@]}"

printf '[Anything]\ndifference = .\n' >"$folder/intended"
remove='/^\t"scenario"/d'
warn='s/("word":\s*)"PASS"/\1"WARN"/'
expect "a pattern allows a changed figure" 0 edited 's/("runs":\s*)2,/\13,/' "${intended[@]}"
notices "no pattern allows a removed field" "$remove" '.scenario: removed' "${intended[@]}"
notices "no pattern allows a changed verdict" "$warn" '.judgement.word: "PASS" -> "WARN"' "${intended[@]}"
expect "no pattern allows another exit status" 1 \
    compare_with 'real "$@"; [ $# = 1 ]' --commands "$folder/commands" "${intended[@]}"
tells "  and it is described" 'status 1: exit 0 -> 1'
cat >"$folder/intended" <<'END'
[Named]
exactly = stdout 1: raftsim-sweep/1 .scenario: removed
    stdout 1: raftsim-sweep/1 .judgement.word: "PASS" -> "WARN"
END
expect "an entry that names a removal and a verdict allows them" 0 edited "$remove; $warn" "${intended[@]}"
notices "it allows no other verdict" "$remove; ${warn/WARN/FAIL}" '"PASS" -> "FAIL"' "${intended[@]}"
notices "each of its lines must match" "$warn" '[Named]: stdout 1: raftsim-sweep/1 .scenario: removed' "${intended[@]}"
printf '[Any row]\nexactly = stdout 1: csv [].seed: "2" -> "7"\n' >"$folder/intended"
expect "[] stands for any index" 0 edited '3s/^2,/7,/' "${intended[@]}"

echo 'raftsim run raft.json --format trace' >"$folder/commands"
printf '[Anything]\ndifference = .\n' >"$folder/intended"
notices "no pattern allows a trace to lose a kind of record" '/"record":"term"/d' 'trace records term: no longer written' "${intended[@]}"
printf '[New record]\ndifference = records more: newly written\n' >"$folder/intended"
expect "a new kind of record shifts no other" 0 edited '5a{"at_ns":0,"record":"more"}' "${intended[@]}"

echo 'raftsim run missing.json' >"$folder/commands"
expect "a command that both builds refuse fails" 1 compare_with 'real "$@"' --commands "$folder/commands"
tells "  and its error is shown" 'exit status 2:'
