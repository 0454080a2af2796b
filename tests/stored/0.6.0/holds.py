"""holds.py FILE EXPRESSION: fails unless the Python expression is true of the JSON in the file, which it calls `j`."""

import json
import sys
from pathlib import Path

result = json.loads(Path(sys.argv[1]).read_text())
sys.exit(0 if eval(sys.argv[2], {"j": result, "json": json}) else f"not true of {sys.argv[1]}")
