#!/usr/bin/env python3
"""Imitates a Vault server for live runs. It serves init, join, unseal and writes, and prints a few Raft log lines."""

import json
import os
import re
import socket
import sys
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

if sys.argv[1] == "version":
    print("Vault v1.21.4")
    sys.exit(0)
ADDRESS = re.findall(r'address = "([0-9.]+):', Path("vault.hcl").read_text())[0]
voters = [ADDRESS]


def log(words: str) -> None:
    os.write(1, f"2026-01-01T00:00:00.000Z [INFO]  storage.raft: {words}\n".encode())


def record_cluster_entry(how: str) -> None:
    """Saves and logs how this server entered the cluster: "initialised" or "joined". The file survives a restart."""
    Path("data").write_text(how)
    log(how)


def was_initialised_here() -> bool:
    return os.path.exists("data") and Path("data").read_text() == "initialised"


def unseal() -> None:
    """Logs the lines that Vault prints when it is unsealed. The server that was initialised also logs an election
    win."""
    log("using larger timeouts for raft at startup")
    log("initial configuration: index=1 servers=[]")
    log("reloaded raft config to set lower timeouts")
    if was_initialised_here():
        log("election won: term=3 tally=1")


class Api(BaseHTTPRequestHandler):
    def send_json(self, status: int, body: object = None) -> None:
        version = self.request_version
        text = "" if status == 204 else json.dumps(body, separators=(",", ":"))
        self.wfile.write(f"{version} {status} X\r\nConnection: close\r\n\r\n{text}".encode())

    def do_GET(self) -> None:
        """Reports whether this server is initialised. A request for /challenge comes from a joining peer: it adds that
        peer as a voter, or gets status 503 if the cluster was not initialised here."""
        if self.path.startswith("/challenge"):
            if not was_initialised_here():
                self.send_json(503)
                return
            voters.append(self.client_address[0])
            log("updating configuration: " + "{Suffrage:Voter ID:x}" * len(set(voters)))
        self.send_json(200, {"initialized": os.path.exists("data")})

    def do_PUT(self) -> None:
        """Serves Vault's init, join and unseal requests. Any other request gets status 204 if it carries the root
        token, and 403 if not."""
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if self.path == "/v1/sys/init":
            record_cluster_entry("initialised")
            self.send_json(200, {"keys": ["the-key"], "root_token": "the-token"})
        elif self.path == "/v1/sys/storage/raft/join":
            self.handle_join(body["leader_api_addr"])
        elif self.path == "/v1/sys/unseal" and body["key"] == "the-key":
            unseal()
            self.send_json(200)
        else:
            self.send_json(204 if self.headers["X-Vault-Token"] == "the-token" else 403)

    def handle_join(self, peer: str) -> None:
        try:
            urllib.request.urlopen(peer + "/challenge", timeout=20).close()
        except OSError:
            self.send_json(500)
            return
        record_cluster_entry("joined")
        self.send_json(200)


class Server(ThreadingHTTPServer):
    def server_bind(self) -> None:
        """Binds without looking up the host's own name, because the isolated test network has no DNS."""
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.socket.bind(self.server_address)


Server((ADDRESS, 8200), Api).serve_forever()
