"""The code of the manual's pages, and the libraries that it needs."""

import re
import shutil
import subprocess
import sys
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]
sys.path.append(str(ROOT / "examples/gallery"))

from packages import Packages  # noqa: E402


def blocks(page, fence):
    """The code blocks whose first line, after the backticks, matches this pattern."""
    return re.findall(rf"```{fence}\n(.*?)```", (ROOT / "docs/store" / page).read_text(encoding="utf-8"), re.DOTALL)


def install_npm():
    """Returns the directory with `node_modules`."""
    prefix = ROOT / "build/store_clients"
    lock = prefix / "package-lock.json"
    if not (prefix / "installed").exists() or lock.read_bytes() != (HERE / lock.name).read_bytes():
        shutil.rmtree(prefix, ignore_errors=True)
        prefix.mkdir(parents=True)
        for name in ("package.json", lock.name):
            shutil.copy(HERE / name, prefix)
        subprocess.run(["npm", "ci", "--no-audit", "--no-fund", "--ignore-scripts"], cwd=prefix, check=True)
        (prefix / "installed").touch()
    return prefix


def provide(directory):
    """Adds redis_py.py, recipes.py, ioredis.mjs, node-redis.mjs and recipes.mjs, and links `pkg` and `node_modules`."""
    for page, name in (("recipes.md", "recipes.py"), ("clients.md", "redis_py.py")):
        (directory / name).write_text("\n".join(blocks(page, f"python (?:file|append)={name}")), encoding="utf-8")
    for name, code in zip(("ioredis", "node-redis", "recipes"), blocks("clients.md", "js"), strict=True):
        (directory / f"{name}.mjs").write_text(code, encoding="utf-8")
    (directory / "node_modules").symlink_to(install_npm() / "node_modules")
    Packages(conda=["python=3.13", "redis-py=7.4.0"]).provide(directory)
