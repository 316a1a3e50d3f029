#!/usr/bin/env python3
"""Runs a command as a container does that forbids some system calls: forbid.py NUMBER,NUMBER… COMMAND…"""
import ctypes, errno, os, struct, sys

def instruction(code, value, if_equal=0, otherwise=0):
    return struct.pack("HBBI", code, if_equal, otherwise, value)

LOAD, COMPARE, RETURN, FAIL, ALLOW = 0x20, 0x15, 0x06, 0x50000, 0x7FFF0000
code = instruction(LOAD, 0)
for number in sys.argv[1].split(","):
    code += instruction(COMPARE, int(number), otherwise=1) + instruction(RETURN, FAIL | errno.EPERM)
code += instruction(RETURN, ALLOW)
memory = ctypes.create_string_buffer(code)
libc = ctypes.CDLL(None)
NO_NEW_PRIVILEGES, SECCOMP, FILTER = 38, 22, 2
assert libc.prctl(NO_NEW_PRIVILEGES, 1, 0, 0, 0) == 0
assert libc.prctl(SECCOMP, FILTER, struct.pack("HP", len(code) // 8, ctypes.addressof(memory))) == 0
os.execv(sys.argv[2], sys.argv[2:])
