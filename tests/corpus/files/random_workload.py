"""Names its random workload, which must differ between seeds. Like a real client, it first loads many modules."""

import random
import time
import urllib.request

urllib.request.Request("http://db")
print("workload", random.getrandbits(48), flush=True)
time.sleep(3)
