#!/usr/bin/python3
"""A set in Garage (g-set), with an S3 object for each element. Each node has a replica, and fsyncs data and metadata."""
import hashlib
import hmac
import http.client
import json
import os
import re
import socket
import sys
import time
from contextlib import closing
from pathlib import Path
from typing import Any

sys.path.append(str(Path(__file__).resolve().parents[1] / "Servers"))
from server import OPTIONS, TIMEOUT, Adapter

S3_PORT, RPC_PORT, ADMIN_PORT = 3900, 3901, 3903
KEY_ID, SECRET = "GK" + "0" * 24, "0" * 64
CONTENT = bytes(4096)  # All objects share one data block. Garage would keep less than 3 KiB with the metadata.


class Garage(Adapter):
    def start(self) -> None:
        # Not in the data directory, where a power loss could damage it.
        settings = Path(f"{self.directory}.tmp/garage.toml")
        settings.write_text(f"""
            replication_factor = {len(self.names)}
            metadata_dir = "{self.directory}/meta"
            data_dir = "{self.directory}/data"
            db_engine = "{os.environ.get("ENGINE", "lmdb")}"
            lmdb_map_size = "16MiB"
            metadata_fsync = true
            data_fsync = true
            rpc_secret = "{SECRET}"
            rpc_bind_addr = "0.0.0.0:{RPC_PORT}"
            rpc_public_addr = "{socket.gethostbyname(self.name)}:{RPC_PORT}"
            s3_api = {{ api_bind_addr = "127.0.0.1:{S3_PORT}", s3_region = "garage" }}
            admin = {{ api_bind_addr = "0.0.0.0:{ADMIN_PORT}", admin_token = "{SECRET}" }}
            """)
        self.run("garage", "--config", str(settings), "server", *OPTIONS)

    def check(self) -> None:
        created = Path(f"{self.directory}.tmp/created")
        if self.name == self.names[0] and not created.exists():
            self.create_cluster()
            created.touch()
        s3("GET", "/set")

    def create_cluster(self) -> None:
        """Does what an earlier attempt has left to do."""
        ids = {name: next(iter(admin("GetNodeInfo?node=self", host=name)["success"])) for name in self.names}
        peers = [f"{ids[name]}@{socket.gethostbyname(name)}:{RPC_PORT}" for name in self.names if name != self.name]
        if not all(result["success"] for result in admin("ConnectClusterNodes", peers)):
            raise OSError("a node is unreachable")
        if admin("GetClusterLayout")["version"] == 0:
            admin("UpdateClusterLayout", {
                "roles": [{"id": ids[name], "zone": name, "capacity": 1 << 30, "tags": []} for name in self.names]})
            admin("ApplyClusterLayout", {"version": 1})
        if not admin("ListKeys"):
            admin("ImportKey", {"accessKeyId": KEY_ID, "secretAccessKey": SECRET})
        bucket = (admin("ListBuckets") or [admin("CreateBucket", {"globalAlias": "set"})])[0]
        admin("AllowBucketKey", {"bucketId": bucket["id"], "accessKeyId": KEY_ID, "permissions": {"read": True, "write": True}})

    def add(self, request: dict[str, Any]) -> None:
        s3("PUT", f"/set/{request['element']}", CONTENT)

    def read(self, request: dict[str, Any]) -> dict[str, list[int]]:
        """Lists up to 1,000 objects, without reading their data."""
        return {"value": [int(key) for key in re.findall(rb"<Key>(\d+)</Key>", s3("GET", "/set"))]}


def admin(endpoint: str, content: object = None, host: str = "127.0.0.1") -> Any:
    method, body = ("GET", b"") if content is None else ("POST", json.dumps(content).encode())
    return json.loads(call(host, ADMIN_PORT, method, f"/v2/{endpoint}", body, {"Authorization": f"Bearer {SECRET}"}))


def s3(method: str, path: str, body: bytes = b"") -> bytes:
    """Sends a request with AWS's signature version 4."""
    now, digest = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime()), hashlib.sha256(body).hexdigest()
    headers = {"host": "127.0.0.1", "x-amz-content-sha256": digest, "x-amz-date": now}
    names, scope = ";".join(headers), f"{now[:8]}/garage/s3/aws4_request"
    canonical = "\n".join([method, path, "", *(f"{name}:{value}" for name, value in headers.items()), "", names, digest])
    signature = f"AWS4{SECRET}".encode()
    for part in *scope.split("/"), f"AWS4-HMAC-SHA256\n{now}\n{scope}\n{hashlib.sha256(canonical.encode()).hexdigest()}":
        signature = hmac.digest(signature, part.encode(), "sha256")
    headers["Authorization"] = f"AWS4-HMAC-SHA256 Credential={KEY_ID}/{scope},SignedHeaders={names},Signature={signature.hex()}"
    return call("127.0.0.1", S3_PORT, method, path, body, headers)


def call(host: str, port: int, method: str, path: str, body: bytes, headers: dict[str, str]) -> bytes:
    with closing(http.client.HTTPConnection(host, port, timeout=TIMEOUT)) as connection:
        connection.request(method, path, body, headers)
        with connection.getresponse() as response:
            reply = response.read()
    if response.status != 200:
        raise OSError(f"status {response.status}: {reply.decode()}")
    return reply


if __name__ == "__main__":
    Garage().serve()
