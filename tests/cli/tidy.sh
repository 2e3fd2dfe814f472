# `make tidy` on a copy of the tree with planted faults of structure.
. tests/cli/lib/claims.sh

tree=$folder/tree
mkdir "$tree"
cp -r raft sim tests scenarios scripts "$tree"
echo '#include "sim/cli/flags.h"' >>"$tree/sim/cluster/world/net.c"
echo '#include "sim/analysis/tune/tune.h"' >>"$tree/sim/analysis/explain/ideas.c"
mv "$tree/sim/cluster/actions" "$tree/sim/cluster/faults"
(cd "$tree" && scripts/tidy.py) >"$folder/out" 2>"$folder/err"
holds "tidy fails on them" [ $? -eq 1 ]
holds "an include of a later folder is named" said "net.c: sim/cli/flags.h is in a later layer"
holds "so is one of a later subfolder" said "ideas.c: sim/analysis/tune/tune.h is in a later layer"
holds "a pattern that matches no file is named" said "sim/cluster/actions matches no file"
holds "a folder that the list lacks is named" said "faults/crash.c: belongs to no layer"
