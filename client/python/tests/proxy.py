"""A proxy in front of a real node, which a test can make lose any part of the dialogue."""

import json
import re
import select
import socket
import socketserver
import sys
import threading
from contextlib import suppress
from urllib.parse import urlsplit


class Proxy(socketserver.ThreadingTCPServer):
    daemon_threads = True

    def __init__(self, url):
        super().__init__(("127.0.0.1", 0), Handler)
        self.target = (urlsplit(url).hostname, urlsplit(url).port)
        self.address = f"127.0.0.1:{self.server_address[1]}"

        self.respond = lambda op, request: self.forward(request)  # returns the bytes that the client receives
        self.budgets = []  # for each of the next websockets, the bytes after which it is cut
        self.heads = []  # the request line and the headers of each request

        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()

    def __exit__(self, *exception):
        self.shutdown()
        self.server_close()

    def forward(self, request):
        with socket.create_connection(self.target) as node, node.makefile("rb") as response:
            node.sendall(request.replace(b"\r\n", b"\r\nConnection: close\r\n", 1))  # the response repeats it
            return response.read()

    def once(self, op, respond):
        """Lets a function handle the next request of an operation."""
        previous = self.respond

        def intercept(current, request):
            if current != op:
                return previous(current, request)
            self.respond = previous
            return respond(request)

        self.respond = intercept


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        head = b""
        for line in self.rfile:
            head += line
            if line == b"\r\n":
                break

        self.server.heads.append(head)
        with suppress(OSError):
            if head.startswith(b"GET"):
                self.relay_websocket(head)
            else:
                body = self.rfile.read(int(re.search(rb"Content-Length: (\d+)", head)[1]))
                self.wfile.write(self.server.respond(json.loads(body)["op"], head + body))

    def relay_websocket(self, head):
        budget = self.server.budgets.pop(0) if self.server.budgets else sys.maxsize

        with socket.create_connection(self.server.target) as node:
            node.sendall(head)
            while budget:
                source = select.select([node, self.request], [], [])[0][0]
                data = source.recv(min(budget, 4096))
                if not data:
                    return

                (self.request if source is node else node).sendall(data)
                budget -= len(data)
