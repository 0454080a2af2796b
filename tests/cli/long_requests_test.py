"""Requests that pause by the real clock, which stands still in a simulation."""

import socket
import threading
from concurrent.futures import ThreadPoolExecutor

from store_support import StoreTest, redis
from support import PATIENCE, main

READERS = 4


class LongRequests(StoreTest):
    def test_a_script_gets_its_turn_between_reading_transactions(self):
        _, _, port = self.start_node()
        redis(port, "MSET", *[str(each // 2) for each in range(40_000)])
        reading, done = threading.Semaphore(0), threading.Event()

        def read():
            with socket.create_connection(("127.0.0.1", port), PATIENCE) as link, link.makefile("rb") as replies:
                while not done.is_set():
                    link.sendall(b"MULTI\r\n" + b"KEYS none*\r\n" * 3 + b"EXEC\r\n")
                    self.assertEqual([replies.readline() for _ in range(8)][4], b"*3\r\n")
                    reading.release()

        with ThreadPoolExecutor(READERS) as pool:
            readers = [pool.submit(read) for _ in range(READERS)]
            try:
                self.assertTrue(all(reading.acquire(timeout=PATIENCE) for _ in range(3 * READERS)))
                self.assertEqual(redis(port, "EVAL", "return redis.call('del', '1')", "0"), "1")
            finally:
                done.set()
        for each in readers:
            each.result()


if __name__ == "__main__":
    main()
