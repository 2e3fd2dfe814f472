# Tests that XML settings files are read as ClickHouse Keeper's parser reads them.
. tests/cli/lib/claims.sh

lower=election_timeout_lower_bound_ms
# Writes keeper.xml, with $1 on its fourth line, and $2 before the top element.
write_keeper()
{
    printf '%s<clickhouse>\n<keeper_server>\n<coordination_settings>\n%b\n' "${2-}" "$1"
    printf '</coordination_settings>\n</keeper_server>\n</clickhouse>\n'
} >"$folder/keeper.xml"
keeper=(test --preset keeper --nodes 3 --only crash --runs 1 --settings "$folder/keeper.xml")
reads_timeout() { "$program" "${keeper[@]}" | tr -s ' \n' ' ' | grep -qF "$lower = 1300 (line $1)"; }

write_keeper "<$lower>1&#51;00</$lower>"
holds "a character reference is its character" reads_timeout 4
write_keeper "<$lower note='a > b'><![CDATA[1300]]></$lower>"
holds "an attribute may contain '>'" reads_timeout 4
write_keeper "<$lower>1300</$lower><!-- caf\\xe9 -->" '<?xml version="1.0" encoding="ISO-8859-1"?>'
holds "a comment may be in Latin-1" reads_timeout 4
write_keeper "<$lower>1300</$lower>" '<?xml version="1.0" encoding="UTF-16"?>'
iconv -t UTF-16 -o "$folder/wide" "$folder/keeper.xml" && mv "$folder/wide" "$folder/keeper.xml"
holds "a file may declare UTF-16" reads_timeout 4
dd conv=swab status=none <"$folder/keeper.xml" >"$folder/wide" && mv "$folder/wide" "$folder/keeper.xml"
holds "  in either byte order" reads_timeout 4
write_keeper "<$lower>1300</$lower><{{ cluster }} a='>' {{ more }}><n_\${N}>1</n_\${N}></{{ cluster }}>"
holds "a template may compute names and attributes" reads_timeout 4
printf '<force_sync>true</force_sync>\n<%s>1300</%s>\n' $lower $lower >"$folder/keeper.xml"
holds "a fragment may have several top elements" reads_timeout 2

write_keeper "<$lower>1300</election_timeout>"
refused "a wrong end tag is refused" "keeper.xml:4:40: invalid XML: this end tag does not match its start tag (line 4)" "${keeper[@]}"
write_keeper "<$lower 1300</$lower>"
refused "so is a tag without its '>'" "keeper.xml:4:34: invalid XML" "${keeper[@]}"
printf '<clickhouse>\n<keeper_server>\n</keeper_server>\n' >"$folder/keeper.xml"
refused "an element without an end is located" "keeper.xml:1:1: invalid XML: this element is not closed" "${keeper[@]}"
write_keeper "$(printf '<a>%.0s' {1..200})"
refused "deep nesting is refused" "nested too deeply" "${keeper[@]}"

for comment in '<!-- {{ ansible_managed }} -->' '# {{ ansible_managed }}' '#jinja2: trim_blocks: False'; do
    write_keeper "<$lower>1300</$lower>" "$comment"$'\n<?xml version="1.0"?>'
    holds "a template may have $comment before the declaration" reads_timeout 5
done
write_keeper "<$lower>1300</$lower>" $'<!-- note -->\n<?xml version="1.0"?>'
refused "a file that is no template may not" "keeper.xml:2:1: invalid XML" "${keeper[@]}"

write_keeper "<$lower>1300</election_timeout>"
{ printf 'kind: ConfigMap\nmetadata: {name: keeper}\ndata:\n  timers.xml: |\n' && sed 's/^/    /' "$folder/keeper.xml"; } >"$folder/map.yaml"
refused "broken XML in a ConfigMap gets its syntax error" "map.yaml:8:44: invalid XML: this end tag does not match" \
    new --preset keeper --nodes 3 --settings "$folder/map.yaml"
