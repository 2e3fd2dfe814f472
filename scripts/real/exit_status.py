"""Describes how a run of raftsim ended, for the scripts that start real servers."""
import signal


def describe(status: int) -> str:
    """Returns a sentence for a `returncode` of subprocess, which is negative after a signal."""
    if status >= 0:
        return f"raftsim exited with status {status}"
    return f"raftsim died from signal {-status} ({signal.strsignal(-status)})"
