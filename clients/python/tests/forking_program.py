"""Forks workers while a flag changes continuously. Prints the number of evaluations of another flag."""

import os
import subprocess
import sys
import time

from flags_mesh import FlagsClient
from flags_mesh._client import _open_clients

WORKERS = 25
WRITER = """
import itertools, json, sys, time, urllib.request
for number in itertools.count(1):
    flag = {"enabled": True, "variations": {"now": number}, "fallthrough": {"variation": "now"}}
    headers = {"content-type": "application/json"}
    urllib.request.urlopen(urllib.request.Request(sys.argv[1], json.dumps(flag).encode(), headers, method="PUT")).read()
    time.sleep(0.005)
"""

url, mode, counted, folder = sys.argv[1:]
changing = f"{counted}-changing"
flags = FlagsClient.connect([url], cache=f"{folder}/flags.json", timeout=60, report_interval=0.05)


def fork_as_uwsgi() -> int:
    """Hides the client from the hooks, which uWSGI does not call.

    A fork through ctypes can hang: the child runs bytecode before it has reset the lock of the interpreter.
    """
    clients = set(_open_clients)
    _open_clients.clear()
    pid = os.fork()
    _open_clients.update(clients)
    return pid


def await_change() -> None:
    first, deadline = flags.get_int(changing, None, 0), time.monotonic() + 60
    while flags.get_int(changing, None, 0) == first:
        assert time.monotonic() < deadline, flags.status
        time.sleep(0.002)


writer = subprocess.Popen([sys.executable, "-c", WRITER, f"{url}/flags/{changing}"])
parent = os.getpid()
try:
    for _ in range(WORKERS):
        await_change()
        assert flags.is_enabled(counted)
        if (pid := fork_as_uwsgi() if mode == "without-hooks" else os.fork()) == 0:
            await_change()
            assert flags.is_enabled(counted)
            # A normal exit sends the reports, and frees the objects of the parent.
            sys.exit()
        assert os.waitpid(pid, 0)[1] == 0
finally:
    if os.getpid() == parent:
        writer.kill()
print(2 * WORKERS)
