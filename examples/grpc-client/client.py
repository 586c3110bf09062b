"""A client program for etcd's gRPC API (docs/test/client-program.md)."""

import json
import sys

import grpc

messages, services = grpc.protos_and_services("kv.proto")
options = [
    ("grpc.enable_retries", 0),  # A write that is sent twice may be applied twice.
    ("grpc.enable_http_proxy", 0),
    ("grpc.use_local_subchannel_pool", 1),
]
channel = None

print(json.dumps({"ready": True}), flush=True)
for line in sys.stdin:
    request = json.loads(line)
    key, timeout = request["key"].encode(), request["timeoutMs"] / 1000
    response = {"id": request["id"], "ok": True}
    channel = channel or grpc.insecure_channel(request["address"], options)
    kv = services.KVStub(channel)
    try:
        if request["op"] == "read":
            found = kv.Range(messages.RangeRequest(key=key), timeout).kvs
            response["value"] = found[0].value.decode() if found else None
        else:
            kv.Put(messages.PutRequest(key=key, value=request["value"].encode()), timeout)
    except grpc.RpcError as error:
        response.update(ok=False, error=error.details())
        # A new channel connects at once, without gRPC's backoff.
        channel.close()
        channel = None
    print(json.dumps(response), flush=True)
