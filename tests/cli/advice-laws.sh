# Tests the laws of explain's table of reruns, on random incidents with and without topics.
. tests/cli/lib/claims.sh

seeds=(62 63)
! at_full_speed || ! beyond_sample || seeds=(1 "$(few_or_all 20 200)")
holds "run and sweep reproduce each row; the first change worsens nothing; an objective, other targets or a harmless fault remove no cure, and add no cause" \
    python3 -B tests/drawn/advice_laws.py "$program" "$folder/laws" "${seeds[@]}"
