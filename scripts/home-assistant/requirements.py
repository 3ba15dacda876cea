"""Prints the arguments that install the packages of Home Assistant's built-in integrations, and
of those on the command line. Otherwise Home Assistant downloads them when it starts."""

import json
import sys
from pathlib import Path

from homeassistant import bootstrap

root = Path(bootstrap.__file__).parent
waiting = {*bootstrap.CORE_INTEGRATIONS, *bootstrap.DEFAULT_INTEGRATIONS, *sys.argv[1:]}
seen = set()
packages = set()
while waiting:
    name = waiting.pop()
    seen.add(name)
    manifest = json.loads((root / "components" / name / "manifest.json").read_text())
    packages.update(manifest.get("requirements", []))
    waiting |= {*manifest.get("dependencies", []), *manifest.get("after_dependencies", [])} - seen

print("--constraint", root / "package_constraints.txt", *sorted(packages), sep="\n")
