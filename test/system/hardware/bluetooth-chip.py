"""A Bluetooth chip for the virtual Pi: Bumble's controller, and senders around it.

Arguments: the socket of QEMU's serial port, and a JSON file with the senders, which may change.
Prints "off", "passive" or "active" whenever the chip's scanning changes.
"""

import asyncio
import json
import sys
from pathlib import Path

from bumble import hci
from bumble.controller import Controller
from bumble.transport import open_transport

ROUND_S = 2
CONNECTABLE, SCAN_RESPONSE = 0, 4
RANDOM_ADDRESS = 1
SIGNAL_DBM = -60


class Chip(Controller):
    # Like the chip of a Pi 3, it has no extended advertising.
    le_features = hci.LeFeatureMask.LE_ENCRYPTION

    def on_hci_reset_command(self, command):
        """A real chip stops scanning, but Bumble's does not."""
        self.le_scan_enable = False
        return super().on_hci_reset_command(command)


def report(kind, address, text):
    """An LE Advertising Report event (Bluetooth Core, volume 4, part E, 7.7.65.2)."""
    data = bytes.fromhex(text)
    sender = bytes.fromhex(address.replace(":", ""))[::-1]
    body = bytes([2, 1, kind, RANDOM_ADDRESS, *sender, len(data), *data, SIGNAL_DBM & 0xFF])
    return bytes([4, 0x3E, len(body), *body])


async def main(socket, senders):
    transport = await open_transport(f"unix-client:{socket}")
    chip = Chip("chip", transport.source, transport.sink, public_address="B8:27:EB:00:00:01")
    said = None
    while True:
        around = json.loads(Path(senders).read_text()) or [None]
        for sender in around:
            await asyncio.sleep(ROUND_S / len(around))
            state = ("active" if chip.le_scan_type else "passive") if chip.le_scan_enable else "off"
            if state != said:
                print(said := state, flush=True)
            if sender is None or state == "off":
                continue
            transport.sink.on_packet(report(CONNECTABLE, sender["address"], sender["data"]))
            if state == "active":
                response = sender.get("response", "")
                transport.sink.on_packet(report(SCAN_RESPONSE, sender["address"], response))


asyncio.run(main(*sys.argv[1:]))
