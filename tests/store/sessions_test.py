"""Transactions and subscriptions get the same replies and messages from the store and from Debian's Redis.

SEEDS=100 runs more seeds.
"""

import random
import unittest

import differential_test
from differential_test import SEEDS, Arguments

# Their replies do not depend on the time or on the order of keys.
DATA = """append copy decrby del exists expire get getdel getex getset incr mget mset msetnx persist pexpireat rename renamenx
          set setbit setex setnx setrange strlen unlink""".split()
IN_TRANSACTIONS = [
    *6 * ["MULTI", "EXEC", "WATCH a", "WATCH b c"], "DISCARD", "UNWATCH", "PING", "ECHO hello", "SELECT 0", "FLUSHALL", "NOSUCH",
    "GET", "WATCH", "MULTI now", "EXEC now", "DISCARD it", "CLIENT SETNAME me", "CLIENT GETNAME", "CLIENT NOSUCH", "CONFIG GET",
    "PUBLISH a b", "DBSIZE",
]  # fmt: skip
OF_SUBSCRIBERS = [
    "SUBSCRIBE n1", "SUBSCRIBE n2 n1 n2", "PSUBSCRIBE n[12]", "PSUBSCRIBE m\\**", "UNSUBSCRIBE n1", "UNSUBSCRIBE n2 other",
    "PUNSUBSCRIBE", "PUNSUBSCRIBE n[12]", "UNSUBSCRIBE", "PING", "PING x", "GET a", "SET a 1 NX XX", "SUBSCRIBE", "NOSUCH",
    "RESET", "HELLO 4",
]  # fmt: skip
OF_PUBLISHERS = [
    *3 * ["PUBLISH n1 one", "PUBLISH n2 two", "PUBLISH m*x three"], "PUBLISH n1", "PUBSUB NUMPAT", "PUBSUB NUMSUB n1 x",
    "PUBSUB CHANNELS *1", "PUBSUB CHANNELS a b", "PUBSUB NOSUCH", "MULTI", "EXEC", "EXEC",
]  # fmt: skip


def data_request(arguments):
    """Redis keeps a key that is set with a past deadline until something touches it, so none is."""
    while True:
        words = arguments.request()
        if words[0].lower() in DATA and not (words[0].lower() == "set" and {"EXAT", "PXAT"} & set(words)):
            return words


def replies_to(connection, *words):
    """Everything up to the reply to a PING after the command."""
    connection.socket.sendall(differential_test.request(*words) + differential_test.request("PING", "the end"))
    replies = []
    while "the end" not in repr(reply := connection.read()):
        replies.append(reply)
    return replies


class SessionsTest(differential_test.TwoServers):
    def test_transactions(self):
        for seed in range(SEEDS):
            with self.subTest(seed=seed):
                clients = [self.connect(2 + seed % 2) for _ in range(2)]
                arguments = Arguments(seed)
                outcomes = set()
                for _ in range(3000):
                    draw = arguments.draw
                    words = draw.choice(IN_TRANSACTIONS).split() if draw.random() < 0.5 else data_request(arguments)
                    store, redis = draw.choice(clients)
                    expected = redis.call(*words)
                    self.assertEqual(store.call(*words), expected, words)
                    if words == ["EXEC"]:
                        outcomes.add("done" if isinstance(expected[1], list) else (expected[1] or b"nil")[:3])
                self.assertEqual(outcomes, {"done", b"nil", b"EXE", b"ERR"})

    def test_subscriptions(self):
        for seed in range(SEEDS):
            with self.subTest(seed=seed):
                draw = random.Random(seed)
                publishers = self.connect(2)
                subscribers = [self.connect(protocol) for protocol in (2, 3)]
                for _ in range(1000):
                    if draw.random() < 0.5:
                        words = draw.choice(OF_PUBLISHERS).split()
                        self.assertEqual(*(each.call(*words) for each in publishers), words)
                        continue
                    words = draw.choice(OF_SUBSCRIBERS).split()
                    pair = draw.choice(subscribers)
                    if words == ["UNSUBSCRIBE"] or words == ["PUNSUBSCRIBE"]:  # in any order, unless only one is left
                        self.assertEqual(*(replies_to(each, *words, "n1", "n[12]") for each in pair))
                    self.assertEqual(*(replies_to(each, *words) for each in pair), words)
                for pair in subscribers:
                    self.assertEqual(*(replies_to(each, "RESET") for each in pair))

    def test_keyspace_events(self):
        for seed in range(SEEDS):
            with self.subTest(seed=seed):
                clients, subscribers = self.connect(2), self.connect(2 + seed % 2)
                for each in clients:
                    self.assertEqual(each.call("CONFIG", "SET", "notify-keyspace-events", "KEA"), ("+", b"OK"))
                self.assertEqual(*(each.call("CONFIG", "GET", "notify-*") for each in clients))
                self.assertEqual(*(each.call("PSUBSCRIBE", "__key*") for each in subscribers))
                arguments = Arguments(seed)
                events = 0
                for _ in range(1500):
                    words = data_request(arguments)
                    self.assertEqual(*(each.call(*words) for each in clients), words)
                    got, expected = (replies_to(each, "PING") for each in subscribers)
                    self.assertEqual(got, expected, words)
                    events += len(got) - 1
                self.assertGreater(events, 500)
                for each in subscribers:
                    each.call("RESET")

    def test_subscribing_in_a_transaction(self):
        pair = self.connect(3)
        for line in ["MULTI", "SET a 1", "SUBSCRIBE news", "GET a", "EXEC", "UNSUBSCRIBE", "MULTI", "RESET", "EXEC"]:
            self.assertEqual(*(each.call(*line.split()) for each in pair), line)

    def test_notifications_follow_their_filter(self):
        clients, subscribers = self.connect(2), self.connect(2)
        for each in subscribers:
            each.call("PSUBSCRIBE", "__key*")
        for flags in ["", "KA", "E$", "Kg", "KEh", "Ez", "Ex", "AKE"]:
            for line in [f"CONFIG,SET,notify-keyspace-events,{flags}", "CONFIG,GET,notify-keyspace-events", "SET,a,1,EX,9999",
                         "INCR,a", "HSET,h,f,1", "HDEL,h,f", "ZADD,z,1,m", "ZPOPMIN,z", "DEL,a"]:
                self.assertEqual(*(each.call(*line.split(",")) for each in clients), line)
                self.assertEqual(*(replies_to(each, "PING") for each in subscribers), (flags, line))
        store = clients[0]
        self.assertIn(b"no events of the classes", store.call("CONFIG", "SET", "notify-keyspace-events", "Em")[1])


if __name__ == "__main__":
    unittest.main(verbosity=2)
