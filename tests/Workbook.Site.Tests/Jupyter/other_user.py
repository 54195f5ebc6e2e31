"""Subscribes to a kernel's output as its owner and as another user. KernelTests.cs runs this as root."""
import os
import socket

import jupyter_client

TIMEOUT = 300
ROOT, NOBODY = 0, 65534
# ZeroMQ's oldest protocol has no greeting. Each frame has a length and flags, and the first is a name.
EMPTY_FRAME, SUBSCRIPTION = b"\x01\x00", b"\x02\x00\x01"


def is_welcomed(user, family, host):
    """Whether a subscriber gets the kernel's first message, before the kernel hangs up."""
    os.seteuid(user)
    subscriber = socket.socket(family)
    os.seteuid(ROOT)
    with subscriber:
        subscriber.settimeout(TIMEOUT)
        subscriber.connect((host, kernel.iopub_port))
        subscriber.sendall(EMPTY_FRAME + EMPTY_FRAME + SUBSCRIPTION)
        received = b""
        while b"iopub_welcome" not in received and (part := subscriber.recv(4096)):
            received += part
        return b"<IDS|MSG>" in received


kernel, client = jupyter_client.manager.start_new_kernel(TIMEOUT, ".net-csharp")
try:
    addresses = [(socket.AF_INET, kernel.ip)]
    if socket.has_dualstack_ipv6():
        addresses.append((socket.AF_INET6, f"::ffff:{kernel.ip}"))
    for address in addresses:
        assert not is_welcomed(NOBODY, *address), address
        assert is_welcomed(ROOT, *address), address
    outputs = []
    client.execute_interactive("6 * 7", timeout=TIMEOUT, output_hook=outputs.append)
    assert any(output["msg_type"] == "execute_result" for output in outputs), outputs
finally:
    kernel.shutdown_kernel()
