"""Prints a tar archive of this machine's Python, from which offline tests create an image."""

import os
import subprocess
import sys
import sysconfig
import tarfile

LEFT_OUT = {"test", "tests", "site-packages", "dist-packages", "idlelib", "ensurepip", "tkinter"}

program = os.path.realpath(sys.executable)
library = os.path.realpath(sysconfig.get_path("stdlib"))


def shared_objects(path):
    """Returns the shared libraries that a program or an extension module needs."""
    output = subprocess.run(["ldd", path], capture_output=True, text=True).stdout
    return [os.path.normpath(word) for word in output.split() if word.startswith("/")]


def wanted(member):
    member.uid = member.gid = 0
    member.mode |= 0o444 | (0o111 if member.isdir() else 0)
    return None if os.path.basename(member.name) in LEFT_OUT else member


modules = os.path.join(library, "lib-dynload")
needed = {
    file
    for path in [program, *(os.path.join(modules, name) for name in os.listdir(modules))]
    for file in shared_objects(path)
}
with tarfile.open(fileobj=sys.stdout.buffer, mode="w|", dereference=True) as root:
    for file in sorted({program, *needed}):
        root.add(file, filter=wanted)
    root.add(library, filter=wanted)
    link = tarfile.TarInfo("usr/local/bin/python3")
    link.type, link.linkname = tarfile.SYMTYPE, program
    root.addfile(link)
