"""Sends a signal to a command once it is busy, and exits with its status. Usage: interrupt.py HOW COMMAND...

HOW is ctrl-c, timeout (SIGTERM as timeout(1) sends it) or kill-worker. Work is measured in CPU time,
so the command gets equally far on a busy machine."""

import os
import signal
import subprocess
import sys
import time
from pathlib import Path

WORK_TICKS = os.sysconf("SC_CLK_TCK") * (6 if os.environ.get("SANITIZED") else 0.5)


def child_pids(pid: int) -> list[int]:
    return [int(child) for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split()]


def cpu_ticks(pid: int) -> int:
    """Returns the CPU time of a process and its descendants, in clock ticks."""
    try:
        fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
        return sum(map(int, fields[11:15])) + sum(map(cpu_ticks, child_pids(pid)))
    except (FileNotFoundError, ProcessLookupError):
        assert pid != command.pid, "/proc does not list children"
        return 0


how = sys.argv[1]
command = subprocess.Popen(sys.argv[2:], start_new_session=how == "timeout")
while cpu_ticks(command.pid) < WORK_TICKS:
    if command.poll() is not None:
        sys.exit(f"the command ended before the signal, with status {command.returncode}")
    time.sleep(0.02)
if how == "kill-worker":
    os.kill(child_pids(command.pid)[0], signal.SIGKILL)
elif how == "timeout":
    command.terminate()
    os.killpg(command.pid, signal.SIGTERM)
else:
    command.send_signal(signal.SIGINT)
sys.exit(command.wait())
