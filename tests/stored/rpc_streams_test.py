"""rpc_streams_test.py RPC_NODE: rpc_node.cpp exchanges the bytes of streams with a client and a server of 0.5.0."""

import signal
import socket
import sys
import unittest

from rpc_wire import CREDIT, DATA, END, ERROR, GOODBYE, OPEN, REPLY, REQUEST, TIMEOUT, WireTest, frame, get_page, request

NODE = sys.argv[1]
METRICS = ['reloads_total{why="a \\"signal\\""} 1', "# TYPE reloads_total counter", "# TYPE is_up gauge", "is_up 1",
           "job_seconds_count 3", 'job_seconds_bucket{le="+Inf"} 3', "rpc_server_connections 1", "rpc_server_open_streams 1",
           "rpc_server_open_requests 0", 'rpc_server_calls_total{request="Who"} 1',
           'rpc_server_sent_messages_total{request="Count"} 3']


class StreamsTest(WireTest):
    def test_an_old_client(self):
        server = self.start([NODE, "streams", "serve"])
        port = int(server.stdout.readline())
        self.greet(socket.create_connection(("127.0.0.1", port)), 0)
        self.send(request(OPEN, 1, "Count", "81 02"))
        self.expect(1, "00000001 01 00000001 02", END)
        parts = ["0000", "0001 07 00000002 18", "64"]  # the numbers 7 and 100
        self.send(request(OPEN, 2, "Sum", "81 05"), *(frame(DATA, 2, each) for each in parts), frame(END, 2))
        self.expect(2, "00000002 1870", END)
        self.send(request(OPEN, 3, "Sum", "80"), frame(DATA, 3, "00000001 20"))
        self.expect(3, "", ERROR, "01 000d")
        self.send(frame(DATA, 3, "00000001 01"), request(OPEN, 4, "None", "80"))  # data for a closed stream is ignored
        self.expect(4, "", ERROR, "00 0001")

        self.send(request(OPEN, 5, "Fill", "81 19 4e20"))
        self.assertIsNone(self.receive(lambda: len(self.data[5]) >= 16384))
        self.send(request(REQUEST, 6, "Who", "80"))
        self.expect(6, "", REPLY, "40")
        self.assertEqual(len(self.data[5]), 16384, "the first credit")
        self.send(frame(CREDIT, 5, "00001000"))
        self.expect(5, "00004e23 59 4e20" + "78" * 20000, END)

        self.send(request(OPEN, 7, "Count", "81 20"))
        self.assertIsNone(self.receive(lambda: len(self.data[7]) >= 5))
        server.send_signal(signal.SIGHUP)
        self.assertEqual(server.stdout.readline(), b"reloaded\n")
        code, page = get_page("127.0.0.2", port, "/metrics")
        self.assertEqual((code, set(METRICS) - set(page.split("\n"))), (200, set()))
        self.assertEqual(get_page("127.0.0.2", port, "/livez")[0], 200)
        server.terminate()
        self.assertEqual({self.receive(), self.receive()}, {frame(GOODBYE, 7), frame(ERROR, 7, "00 000d")})
        self.connection.shutdown(socket.SHUT_RDWR)
        self.assertEqual(server.wait(TIMEOUT), 0)

    def accept(self, mode, features):
        with socket.create_server(("127.0.0.1", 0)) as listener:
            listener.settimeout(TIMEOUT)
            client = self.start([NODE, "streams", mode, str(listener.getsockname()[1])])
            self.greet(listener.accept()[0], 128, features)
        return client

    def test_an_old_server(self):
        client = self.accept("call", "01")
        opened = self.receive()
        self.assertRegex(opened, f"^07.{{24}}03{b'Sum'.hex()}8105$")
        number = int(opened[2:18], 16)
        self.expect(number, "00000001 07", END)
        parts = ["00000001 0c 00", "000003 19", "03e8"]  # the numbers 12 and 1000
        self.send(*(frame(DATA, number, each) for each in parts), frame(GOODBYE, number), frame(ERROR, number, "00 000d"))
        self.assertEqual(client.wait(TIMEOUT), 0)

    def test_a_server_without_streams(self):
        self.assertEqual(self.accept("call-old", "").wait(TIMEOUT), 0)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
