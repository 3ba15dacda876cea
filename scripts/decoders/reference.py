"""Reads a packet from each line, and writes what the reference decoder finds in it.

An answer has a list of values for each of our kinds, and for "battery". null is an error code.
If a packet has the signs of a spare pin, "withoutOpenings" has its other contacts.
"""

import json
import logging
import sys

from aranet4.client import Aranet4Advertisement
from bleak.backends.device import BLEDevice
from bleak.backends.scanner import AdvertisementData
from bleparser import BleParser
from bleparser.atc import parse_atc
from bthome_ble import BTHomeBluetoothDeviceData
from govee_ble import GoveeBluetoothDeviceData
from habluetooth import BluetoothServiceInfoBleak
from inkbird_ble import INKBIRDBluetoothDeviceData
from qingping_ble import QingpingBluetoothDeviceData
from ruuvitag_ble import RuuvitagBluetoothDeviceData
from switchbot import parse_advertisement_data
from thermopro_ble import ThermoProBluetoothDeviceData

SAME_NAMES = ["temperature", "humidity", "pressure", "pm25", "power", "energy", "battery"]
KINDS = {name: name for name in SAME_NAMES} | {
    "carbon_dioxide": "co2",
    "illuminance": "light",
    "voc_index": "voc",
    "sound_pressure": "sound",
}


def from_update(update):
    found = {}
    without_openings = []
    classes = {item.device_class for item in update.entity_descriptions.values()}
    binary_classes = {item.device_class for item in update.binary_entity_descriptions.values()}
    for key, sensor in update.entity_values.items():
        device_class = update.entity_descriptions[key].device_class
        if kind := KINDS.get(key.key) or KINDS.get(device_class):
            value = sensor.native_value
            found.setdefault(kind, []).append(None if value == "error" else value)
    for key, sensor in update.binary_entity_values.items():
        device_class = update.binary_entity_descriptions[key].device_class
        if device_class in ("motion", "occupancy", "presence"):
            found.setdefault("motion", []).append(int(sensor.native_value))
        if device_class == "moisture":
            found.setdefault("leak", []).append(int(sensor.native_value))
        if device_class in ("door", "window", "opening"):
            found.setdefault("contact", []).append(int(not sensor.native_value))
        if device_class in ("door", "window"):
            without_openings.append(int(not sensor.native_value))
    if "power" in binary_classes or "count" in classes:
        found["withoutOpenings"] = without_openings
    return found


def decode(packet):
    name = packet.get("name")
    device = BLEDevice(packet["address"].upper(), name, None)
    ad = AdvertisementData(
        local_name=name,
        manufacturer_data={company: bytes.fromhex(data) for company, data in packet["company"]},
        service_data={
            f"0000{uuid:04x}-0000-1000-8000-00805f9b34fb": bytes.fromhex(data)
            for uuid, data in packet["service"]
        },
        service_uuids=[],
        tx_power=None,
        rssi=-60,
        platform_data=(),
    )
    if packet["format"] == "aranet":
        readings = Aranet4Advertisement(device, ad).readings
        kinds = ["co2", "temperature", "pressure", "humidity", "battery"] if readings else []
        values = {kind: getattr(readings, kind) for kind in kinds}
        return {kind: [None if value == -1 else value] for kind, value in values.items()}
    if packet["format"] == "switchbot":
        parsed = parse_advertisement_data(device, ad)
        values = parsed.data["data"] if parsed else {}
        kinds = ["temperature", "humidity", "co2", "battery"]
        return {kind: [values[kind]] for kind in kinds if values.get(kind) is not None}
    if packet["format"] == "pvvx":
        data = bytes.fromhex(packet["service"][0][1])
        field = bytes([len(data) + 3, 0x16, 0x1A, 0x18]) + data
        values = parse_atc(BleParser(), field, bytes.fromhex(device.address.replace(":", "")), -60)
        return {kind: [values[kind]] for kind in ["temperature", "humidity", "battery"]}
    key = bytes.fromhex(packet["key"]) if "key" in packet else None
    decoder = {
        "bthome": lambda: BTHomeBluetoothDeviceData(bindkey=key),
        "govee": GoveeBluetoothDeviceData,
        "inkbird": INKBIRDBluetoothDeviceData,
        "qingping": QingpingBluetoothDeviceData,
        "ruuvi": RuuvitagBluetoothDeviceData,
        "thermopro": ThermoProBluetoothDeviceData,
    }[packet["format"]]()
    info = BluetoothServiceInfoBleak.from_device_and_advertisement_data(device, ad, "", 0.0, False)
    return from_update(decoder.update(info))


logging.disable(logging.CRITICAL)
for line in sys.stdin:
    print(json.dumps(decode(json.loads(line))))
