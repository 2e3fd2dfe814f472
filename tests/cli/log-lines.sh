# Tests how diagnose treats log lines that it does not recognise: it must quote errors and count every line.
. tests/cli/lib/claims.sh

for system in etcd kafka nomad; do
    tar -C "$folder" -xf "tests/logs/$system.tar.xz"
done
python3 tests/cli/lib/log_lines.py "$(realpath "$program")" "$folder/case" "$folder/history/nomad-json-5" ||
    echo "not ok the claims about unread lines are all tried"
