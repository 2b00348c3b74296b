"""Asks Linux to keep this process from writing files and using TCP, whichever library tries it."""

from __future__ import annotations

import ctypes
import os
import struct
import sys
from typing import Final

_CREATE_RULESET, _ADD_RULE, _RESTRICT_SELF = 444, 445, 446
_NO_NEW_PRIVILEGES: Final = 38

_WRITE_FILE: Final = 1 << 1
_REMOVE_AND_MAKE: Final = sum(1 << bit for bit in range(4, 13))
_REPARENT: Final = 1 << 13
_TRUNCATE: Final = 1 << 14
_BIND_AND_CONNECT: Final = 0b11


def restrict_process(scratch: str) -> bool:
    """Allow writes only in one folder, for good. Return whether the system has Landlock."""
    if sys.platform != "linux":
        return False
    libc = ctypes.CDLL(None)

    def call(function: str, *given: int | bytes) -> int:
        return int(libc[function](*(ctypes.c_long(it) if type(it) is int else it for it in given)))

    if (version := call("syscall", _CREATE_RULESET, 0, 0, 1)) < 2:  # the first forbids all moves
        return False
    to_file = _WRITE_FILE | (_TRUNCATE if version >= 3 else 0)
    to_folder = to_file | _REMOVE_AND_MAKE | _REPARENT
    handled = struct.pack("=QQ", to_folder, _BIND_AND_CONNECT if version >= 4 else 0)
    if (rules := call("syscall", _CREATE_RULESET, handled, len(handled), 0)) < 0:
        return False
    for path, rights in ((scratch, to_folder), (os.devnull, to_file)):
        allowed = os.open(path, os.O_PATH)
        call("syscall", _ADD_RULE, rules, 1, struct.pack("=Qi", rights, allowed), 0)
        os.close(allowed)
    call("prctl", _NO_NEW_PRIVILEGES, 1, 0, 0, 0)
    is_restricted = call("syscall", _RESTRICT_SELF, rules, 0) == 0
    os.close(rules)
    return is_restricted
