"""Runs raftsim, and adds the key "planted" to the first object of each JSON that it prints or writes.

Usage: planted_output.py PROGRAM ARGUMENT..."""
import base64
import re
import subprocess
import sys
import zlib
from pathlib import Path


def plant(text: bytes) -> bytes:
    return re.sub(rb'\{(?=\s*")', b'{"planted":1,', text, count=1)


def plant_in_page(page: bytes) -> bytes:
    page = re.sub(rb"data-chart='[^']*", lambda found: plant(found[0]), page)
    return re.sub(rb'(?<=id="data">)[^<]+',
                  lambda found: base64.b64encode(zlib.compress(plant(zlib.decompress(base64.b64decode(found[0]))))), page)


if sys.argv[2] == "--version":  # This is the only command that does not run in a folder of its own.
    sys.exit(subprocess.call(sys.argv[1:]))
inputs = set(Path().iterdir())
done = subprocess.run(["raftsim", *sys.argv[2:]], executable=sys.argv[1], stdout=subprocess.PIPE, check=False)
sys.stdout.buffer.write(plant(done.stdout))
for written in set(Path().iterdir()) - inputs:
    for path in filter(Path.is_file, [written, *written.rglob("*")]):
        path.write_bytes((plant_in_page if path.suffix == ".html" else plant)(path.read_bytes()))
sys.exit(done.returncode)
