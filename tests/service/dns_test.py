"""Runs the cases of dns_test.cpp that use glibc, in namespaces with only loopback: dns_test.py CLUSTER_TESTS"""

import subprocess
import sys
import tempfile
from pathlib import Path

SKIPPED = 4  # `skip_code` in tests/CMakeLists.txt
SET_UP = """ip link set lo up && mount --bind resolv.conf /etc/resolv.conf && mount --bind nsswitch.conf /etc/nsswitch.conf &&
mount --bind hosts /etc/hosts && exec "$0" '[glibc]'"""

# Root needs no user namespace, and Linux refuses to create one in a chroot.
unshare = next((command for command in (["unshare", "-mn"], ["unshare", "-rmn"])
                if subprocess.run([*command, "true"], check=False, stderr=subprocess.DEVNULL).returncode == 0), None)
if unshare is None:
    print("skipped: this machine does not permit network namespaces")
    sys.exit(SKIPPED)
with tempfile.TemporaryDirectory() as directory:
    Path(directory, "resolv.conf").write_text(
        "nameserver 127.0.0.1\nnameserver 127.0.0.2\nsearch example\noptions timeout:30 attempts:1\n")
    Path(directory, "nsswitch.conf").write_text("hosts: files dns\n")
    Path(directory, "hosts").write_text("127.0.0.1 localhost\n127.0.0.3\tother.test Listed.test # pods.test\n")
    done = subprocess.run([*unshare, "sh", "-c", SET_UP, sys.argv[1]], cwd=directory, check=False,
                          stdout=subprocess.PIPE, text=True)
print(done.stdout)
sys.exit(0 if done.returncode == 0 and "in 4 test cases" in done.stdout else 1)
