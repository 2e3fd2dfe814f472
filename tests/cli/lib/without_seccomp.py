"""Runs a command as on a kernel without seccomp's user notification: without_seccomp.py COMMAND ...

A filter on this process makes each later seccomp(2) fail with EINVAL. Exits with 77 if it cannot be installed."""
import ctypes
import errno
import os
import platform
import struct
import sys

SECCOMP_CALL = {"x86_64": 317, "aarch64": 277}
LOAD, JUMP_IF_EQUAL, RETURN = 0x20, 0x15, 0x06
FAIL, ALLOW = 0x00050000, 0x7FFF0000
SET_NO_NEW_PRIVS, SET_SECCOMP, MODE_FILTER = 38, 22, 2

if platform.machine() not in SECCOMP_CALL:
    sys.exit(77)
steps = [(LOAD, 0, 0, 0), (JUMP_IF_EQUAL, 0, 1, SECCOMP_CALL[platform.machine()]),
         (RETURN, 0, 0, FAIL | errno.EINVAL), (RETURN, 0, 0, ALLOW)]
code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
prctl = ctypes.CDLL(None).prctl
if prctl(SET_NO_NEW_PRIVS, *map(ctypes.c_ulong, (1, 0, 0, 0))) or \
        prctl(SET_SECCOMP, ctypes.c_ulong(MODE_FILTER), struct.pack("HP", len(steps), ctypes.addressof(code))):
    sys.exit(77)
os.execvp(sys.argv[1], sys.argv[1:])
