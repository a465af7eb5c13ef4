"""A minimal iSCSI initiator (RFC 7143) for persistent reservations on LUN 0, which qemu-io cannot make.

Usage: iscsi-reserve.py ADDRESS TARGET [KEY]
With KEY, registers it and takes a Write Exclusive reservation. Always prints the key that holds the reservation.
"""
import itertools
import socket
import struct
import sys

CHECK_CONDITION = 2
address, target = sys.argv[1:3]
stream = socket.create_connection((address, 3260), timeout=30).makefile("rwb")
numbers = itertools.count(1)


def send(opcode, flags, rest, data=b""):
    header = struct.pack(">BBxxI", opcode, flags, len(data)) + rest
    stream.write(header.ljust(48, b"\0") + data + bytes(-len(data) % 4))
    stream.flush()


def receive():
    header = stream.read(48)
    length = int.from_bytes(header[5:8], "big")
    return header, stream.read(length + -length % 4)[:length]


def log_in():
    keys = f"InitiatorName=iqn.2026-01.test:holder\0TargetName={target}\0SessionType=Normal\0ImmediateData=Yes\0"
    send(0x43, 0x87, struct.pack(">6sHIII", b"\x80test1", 0, 0, 0, 1), keys.encode())
    header, _ = receive()
    if header[36] != 0:
        sys.exit(f"login failed with status {header[36:38].hex()}")


def command(cdb, data=b"", expected=0):
    """Returns the status and the data."""
    number = next(numbers)
    send(0x01, 0xA1 if data else 0xC1, struct.pack(">QIIII", 0, number, len(data) or expected, number, 0) + cdb, data)
    result = b""
    while True:
        header, payload = receive()
        is_data = header[0] & 0x3F == 0x25
        result += payload if is_data else b""
        if not is_data or header[1] & 1:
            return header[3], result


def run(cdb, data=b"", expected=0):
    for _ in range(4):  # The first commands of a session report unit attentions.
        status, result = command(cdb, data, expected)
        if status != CHECK_CONDITION:
            break
    if status != 0:
        sys.exit(f"command {cdb.hex()} failed with status {status}")
    return result


def reserve_out(action, kind, key, new_key, persist):
    run(struct.pack(">BBBxxIx", 0x5F, action, kind, 24), struct.pack(">QQ4xB3x", key, new_key, persist))


log_in()
if len(sys.argv) > 3:
    own_key = int(sys.argv[3])
    reserve_out(action=0, kind=0, key=0, new_key=own_key, persist=1)
    reserve_out(action=1, kind=1, key=own_key, new_key=0, persist=0)
print(int.from_bytes(run(struct.pack(">BB5xHx", 0x5E, 1, 24), expected=24)[8:16], "big"))
