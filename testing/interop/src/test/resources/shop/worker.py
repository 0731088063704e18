"""Puts goods into the store, again and again, as a store that is new has none."""
import time

import service

while True:
    try:
        service.store("put", "goods", "apples,pears")
    except OSError as failure:
        print(failure, flush=True)
    time.sleep(0.5)
