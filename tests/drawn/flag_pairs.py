"""Runs every command but `live` with pairs of its flags, on random scenarios.

usage: flag_pairs.py PROGRAM FOLDER FIRST_SEED LAST_SEED [--refusals]
Each seed is one test case: a command and two of the flags that its --help lists. Consecutive seeds go through all
pairs before they repeat one.

A case fails if raftsim dies of a signal, exits with an internal error (70) or an output error (74), or suggests a
command with an unknown flag. The files of a failed case stay in FOLDER/SEED. To repeat the case there, pipe the
scenario a.json, if there is one, to the printed command.

The test also fails if raftsim refuses too many cases as invalid; --refusals prints why."""
import os
import random
import re
import shlex
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from itertools import combinations
from pathlib import Path

from flag_values import Case, make_shared_files
from generator import Generator
from no_crash import REFUSED, VERDICTS

SECONDS = 600  # A slower command counts as hung. Some commands with a library need 30 CPU seconds.
LEAST_SHARE = 0.75  # At least this share of the cases must run without being refused.
# Detect crashes by these words too: a sanitizer exits with only 1, and some commands continue when a worker dies.
CRASH_WORDS = ("Sanitizer", "runtime error:", "assertion failed:", "raftsim crashed")


def flags_by_command(program):
    """Reads --help and returns {command: {flag: argument name}}. The name is "" for a flag without an argument."""
    def find_in_help(pattern, *words):
        return re.findall(pattern, subprocess.check_output([program, *words, "--help"], text=True), re.M)

    return {command: dict(find_in_help(r"^  (?!--help)(--?[a-z-]+) ?(\S*)", command))
            for command in find_in_help(r"^  ([a-z]+)  ")}


class Pairs:
    def __init__(self, program, folder):
        self.program, self.folder = os.path.abspath(program), Path(folder).resolve()
        self.generator, self.tables = Generator(self.program), flags_by_command(self.program)
        self.pairs = [(command, pair) for command, table in self.tables.items() if command != "live"
                      for pair in combinations(table, min(2, len(table)))]
        random.Random(1).shuffle(self.pairs)
        make_shared_files(self.folder / "shared")

    def flags_without_values(self):
        """Lists the flags that take an argument for which flag_values.py has no test value."""
        return sorted({f"{command} {flag}" for command, pair in self.pairs for flag in pair
                       if (argument := self.tables[command][flag])
                       and not Case(self.generator, 0, command, pair, None, None).values(flag, argument)})

    def unknown_suggested_flags(self, output):
        """Finds the raftsim commands that the output suggests, and lists their flags that --help does not have."""
        lines = re.findall(re.escape(self.program) + r" ([a-z]+)([^;&|\n]*)", output.replace("\\\n", " "))
        return [f"{command} {flag}" for command, rest in lines if command in self.tables
                for flag in re.findall(r" (--[a-z-]+=?)", rest) if flag not in self.tables[command]]

    def run(self, words, folder):
        """Runs raftsim and returns its exit status, its stderr, and a description of the failure or ""."""
        piped = (folder / "a.json").read_text() if (folder / "a.json").exists() else ""
        try:
            done = subprocess.run([self.program, *words], cwd=folder, input=piped, capture_output=True, text=True,
                                  errors="replace", timeout=SECONDS, check=False)
        except subprocess.TimeoutExpired:
            return None, "", f"no end within {SECONDS} s"
        said, wrong = done.stderr[-1500:].strip(), ""
        if done.returncode not in VERDICTS | {REFUSED} or any(one in done.stderr for one in CRASH_WORDS):
            wrong = f"exit status {done.returncode}: {said}"
        elif "the file is empty" in said:
            wrong = "a pipe was read twice"
        elif unknown := self.unknown_suggested_flags(done.stdout):
            wrong = f"it suggests {unknown[0]}"
        return done.returncode, said, wrong

    def try_seed(self, seed):
        """Runs one case. Returns its refusal message or "", and its failures, including those of setup commands."""
        command, pair = self.pairs[seed % len(self.pairs)]
        folder, failures, refusal = self.folder / str(seed), [], ""
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir()

        def run(words):
            nonlocal refusal
            status, said, wrong = self.run(words, folder)
            refusal = f"seed {seed}: {shlex.join(words)}: refused: {said}" if status == REFUSED else ""
            if wrong:
                failures.append(f"seed {seed}: {shlex.join(words)}: {wrong}")
            return status

        run(Case(self.generator, seed, command, pair, folder, run).command_line(self.tables[command]))
        if not failures:
            shutil.rmtree(folder)
        return refusal, failures


def main(program, folder, first, last, *flags):
    pairs, seeds = Pairs(program, folder), range(int(first), int(last) + 1)
    if missing := pairs.flags_without_values():
        print("flag_values.py has no value for:", ", ".join(missing))
        return 1
    ran, failed = 0, 0
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for refusal, failures in pool.map(pairs.try_seed, seeds):
            ran += not refusal
            failed += bool(failures)
            for line in failures + [refusal] * bool(refusal and "--refusals" in flags):
                print(line, flush=True)
    print(f"{len(seeds)} cases of {len(pairs.pairs)} pairs: {ran} ran ({ran / len(seeds):.0%}), "
          f"{len(seeds) - ran} were refused, {failed} failed")
    return 1 if failed or ran < LEAST_SHARE * len(seeds) else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
