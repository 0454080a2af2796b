"""What only a real process can show, and TLS against Python and the command openssl: process_test.py SERVICE_SUBJECT"""

import resource
import signal
import socket
import ssl
import subprocess
import sys
import tempfile
import unittest
from functools import partial

SUBJECT = sys.argv.pop(1)


class ProcessTest(unittest.TestCase):
    def start(self, *words, **how):
        node = self.enterContext(
            subprocess.Popen([SUBJECT, *words], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True, **how))
        self.addCleanup(node.kill)
        return node

    def connect(self, port):
        return self.enterContext(socket.create_connection(("127.0.0.1", port)))

    def test_a_use_from_another_thread_stops_with_the_cure(self):
        for use in ("notify", "spawn", "close"):
            node = self.start("thread", use)
            self.assertRegex(node.communicate()[1], "another thread.*`Inbox`", use)
            self.assertEqual(node.returncode, -signal.SIGABRT)

    def test_a_task_that_holds_the_loop_is_named(self):
        log = self.start("hold").communicate()[1]
        self.assertRegex(log, r"held the event loop for \S+, in `\S*hold_loop`, `\S*compact_slowly` .*`offload`")

    def test_the_second_signal_ends_a_stuck_process(self):
        for where in ("loop", "worker"):
            node = self.start("stuck", where)
            self.assertEqual(node.stdout.readline(), "stuck\n")
            node.send_signal(signal.SIGINT)
            node.send_signal(signal.SIGTERM)
            self.assertIn(node.wait() - 128, (signal.SIGINT, signal.SIGTERM))

    def test_reloads_do_not_stop_a_program_that_asks_for_them_even_under_nohup(self):
        for action in (signal.SIG_DFL, signal.SIG_IGN):
            node = self.start("reloads", preexec_fn=partial(signal.signal, signal.SIGHUP, action))
            for number in [signal.SIGHUP] * 3 + [signal.SIGTERM]:
                self.assertEqual(node.stdout.readline(), "waiting\n")
                node.send_signal(number)
            self.assertEqual(node.wait(), 0)

    def test_a_worker_survives_a_closed_pipe_and_its_programs_get_signals(self):
        masks = dict(line.split() for line in self.start("program").communicate()[0].splitlines())
        self.assertEqual(int(masks["SigBlk:"], 16), 0)
        self.assertFalse(int(masks["SigIgn:"], 16) >> (signal.SIGPIPE - 1) & 1)

    def test_clients_leave_descriptors_for_files(self):
        for hard, admits_all in ((128, False), (512, True)):
            node = self.start("serve", preexec_fn=lambda hard=hard: resource.setrlimit(resource.RLIMIT_NOFILE, (128, hard)))
            port = int(node.stdout.readline())
            clients = [self.connect(port) for _ in range(140)]
            greetings = [each.recv(100) for each in clients]
            self.assertEqual(all(greetings), admits_all)
            clients[0].sendall(b"files\n")
            self.assertEqual(clients[0].recv(100), b"opened\n")

    def test_each_different_exception_is_logged_once(self):
        node = self.start("serve")
        port = int(node.stdout.readline())
        for text in (b"first", b"first", b"second\rforged"):
            with self.connect(port) as client:
                client.sendall(text + b"\n")
                while client.recv(100):
                    pass
        node.terminate()
        errors = [line for line in node.communicate()[1].splitlines() if "[error]" in line]
        self.assertEqual(len(errors), 2, errors)
        self.assertRegex(errors[1], r'A connection from \[127.0.0.1:\d+\] ended with an exception: "second\\rforged"')

    def self_signed(self, names):
        files = [f"{self.enterContext(tempfile.TemporaryDirectory())}/{name}" for name in ("crt", "key")]
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                        "-subj", "/O=test", "-addext", f"subjectAltName={names}", "-addext", "basicConstraints=CA:FALSE",
                        "-out", files[0], "-keyout", files[1]], check=True, capture_output=True)
        return files

    def test_tls_with_self_signed_certificates_and_options(self):
        names = "URI:spiffe://test/app,DNS:app"
        server, client, stranger = map(self.self_signed, ("DNS:localhost", names, names))
        node = self.start("serve", client[0], *server)
        port = int(node.stdout.readline())

        def greeting(files=client, protocols=("http/1.1", "h2"), ciphers=None):
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.load_verify_locations(server[0])
            context.load_cert_chain(*files)
            context.set_alpn_protocols(protocols)
            if ciphers:
                context.maximum_version = ssl.TLSVersion.TLSv1_2
                context.set_ciphers(ciphers)
            with context.wrap_socket(self.connect(port), server_hostname="localhost") as stream:
                return stream.recv(100).decode() + stream.cipher()[0]

        self.assertEqual(greeting(), "hello spiffe://test/app,app h2\nTLS_AES_128_GCM_SHA256")
        self.assertEqual(greeting(protocols=(), ciphers="HIGH"), "hello spiffe://test/app,app \nECDHE-ECDSA-CHACHA20-POLY1305")
        for refused in ({"files": stranger}, {"protocols": ["imap"]}, {"ciphers": "AESGCM"}):
            self.assertRaises(ssl.SSLError, greeting, **refused)
        node.terminate()
        log = node.communicate()[1]
        for cause in ("another CA", "OpenSSL: no application protocol", "OpenSSL: no shared cipher"):
            self.assertIn(cause, log)


if __name__ == "__main__":
    unittest.main()
