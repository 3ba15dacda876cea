import type { ProblemType } from "./problem-types.ts";

/** Each says what is wrong, then what to do. The parts in braces are figures. */
export const ENGLISH_SENTENCES: Readonly<Record<ProblemType, string>> = {
  "pi-lost": "lost contact: check its power and network",
  "pi-stopped": "it was stopped: start it again, or remove it",
  "pi-restarting": "it is restarting as planned: wait a few minutes",
  "pi-cut-off":
    "it reaches {reached} of {others} other Pis: check the network, and the power of the " +
    "others",
  "pi-outdated": "{version} is older than {newest} on other Pis: update it",
  "update-went-back":
    "{version} failed on it, so the update has stopped: see why under Pis, and resume it there",
  "update-vanished":
    "it went offline while it tried {version}, so the update has stopped: check it, or resume " +
    "under Pis",
  "update-stuck":
    "the update to {version} has waited an hour for it: check it, or resume under Pis",
  "update-not-installed":
    "it could not install {version}, and tries again every hour: see why under Pis",
  "update-source-lost":
    "it can't read the source of releases: check its Internet access and the proxy of apt, or " +
    "turn off automatic updates under Pis",
  "pi-needs-restart": "updates of its system wait for a restart: restart it under Pis",
  "data-unreadable": "it can't read some data of {pi}: update it",
  "recovery-key-unsaved":
    "the recovery key is still on a Pi: the owner has to save it and confirm that",
  "store-failing": "it can't write ({reason}): check the disk",
  "store-full":
    "it has {entries} entries, the most allowed, so it stores no new devices or readings: " +
    "clear old targets, or set them through another Pi",
  "history-failing": "its history is not stored ({reason}): check the disk",
  "discovery-failing": "mDNS does not work ({detail}): check its network",
  "machine-failing": "{detail}",
  "pi-removed":
    "it was removed from the office: run sudo watercooler join CODE --leave with a new join " +
    "code",
  "pi-refused":
    "the other Pis refuse this one, because it or its join code was removed: run sudo " +
    "watercooler join CODE --leave with a new join code",
  "card-copied": "another Pi has a copy of this card: run sudo watercooler join CODE --leave there",
  "memory-exceeded":
    "it restarted because it used too much memory: if this happens again, update Watercooler " +
    'or report it with the output of "journalctl -u watercooler"',
  "disk-low": '{free_mb} MB free: free some space, for example with "sudo apt-get clean"',
  "history-full":
    "its history has no more space, so old readings go early: free space on its card, or keep " +
    "them for less long under Setup, Connections",
  "file-damaged": "a damaged file was moved to {file}: replace the card if this happens again",
  "clock-unset": "its clock is not set, it says {time}: run sudo timedatectl set-ntp true",
  "clock-wrong":
    "its clock says {time}, the others {office_time}: run sudo timedatectl set-ntp true",
  "configuration-refused":
    "the new file has a mistake, so the old one is used: fix it and reload. For the line, run " +
    "systemctl status watercooler",
  "certificate-expiring":
    'the certificate expires on {day}: renew it, then run "sudo systemctl reload watercooler"',
  "certificate-expired":
    'the certificate expired on {day}: renew it, then run "sudo systemctl reload watercooler"',
  "public-address-refused":
    "refused the public address {ip}: block it in your firewall. If it is in your office, add " +
    "it to access.networks",
  "neighbours-unreadable": "it can't see who is on the network: {detail}",
  "too-many-problems": 'it has {count} more problems: run "watercooler status" on this Pi',
  "too-many-pages": "more than {most} pages are open here: open some on another Pi",
  "too-many-hosts":
    "a subnet has more than {most} hosts, so only the registered ones are sure to be listed: " +
    "set neighbours.record to registered",
  "too-many-finds": "it lists only {most} new devices: adopt some",
  "too-many-announced-devices":
    "the MQTT broker announces too many devices: remove old ones from the broker",
  "answer-too-long":
    "{address} announces a device, but sends far more than a real one, and is ignored: check " +
    "that machine",
  "link-share-full":
    "a link has stored as much here as it may: find it in the log, and revoke it under Setup, " +
    "Access",
  "visitor-share-full":
    "visitors have stored as much here as they may: remove phones that nobody knows, or use " +
    "another Pi",
  "too-many-outputs":
    "it switches {count} devices, and can keep only the last {kept} changes of each: move " +
    "some to other Pis",
  "too-many-rules": "{device} follows only {most} rules: remove some",
  "too-many-rooms": "it can't keep the name of {room}: name it on the page",
  "too-many-doors": "a Pi counts at {most} doors at most: move {device} to another Pi",
  "too-many-door-counters":
    "more than {most} Pis count in {room}, so its count can't be reset: use fewer Pis there",
  "too-many-series":
    "the history of {device} is not stored, because there are too many: remove devices, or " +
    "move them to another Pi",
  "history-deleted":
    "the history of {device} from before a move or removal was deleted, to make room for new " +
    "devices: move some to another Pi",
  "history-has-gaps":
    "the history of {device} has gaps, because its Pi's clock jumps or this Pi's disk fails: " +
    "check both",
  "history-flooded":
    "the history of {device} has gaps, because its Pi sends too many readings: give its " +
    "sensors a longer interval",
  "settings-lost":
    "it has no space for {count} settings that another Pi stored: check devices and rules",
  "clocks-differ":
    "the clocks of {pi} and {other_pi} differ: on the wrong one, run sudo timedatectl set-ntp " +
    "true",
  "identity-shared":
    "two Pis use the identity of {pi}: stop the one with the copied card, then restart the " +
    "other",
  "pi-flooding": "{pi} writes more than one Pi may: check that Pi",
  "pi-blocked": "{pi} sent invalid messages and is blocked for a while: check that Pi",
  "change-forged": "{pi} forged a change, which no Pi applies: it may be hacked, so remove it",
  "office-name-taken":
    "{address} answers to {host} and is no Pi of this office. Enter no password there. Remove " +
    "that machine, or change api.office_name",
  "other-office":
    "another office is on this network. To move its Pi here, make a join code, and run there " +
    "({address}): sudo watercooler join CODE --leave",
  "administrators-change-lost":
    "a change of the administrators was lost while the office was cut, so a new one may be " +
    "missing: the owner has to add her again",
  "too-many-pis":
    "it has no room for more Pis, and ignores {count}: remove a Pi that was stolen, revoke its " +
    "join code, and remove the Pis that you don't know or use",
  "join-code-overused":
    "{used} Pis have joined with a code for {uses}, so a card was stolen or the office was " +
    "cut: revoke the code, and keep only the Pis that you know",
  "settings-refused": "not applied: {keys}. Administrators see why under Setup",
  "time-zone-unknown":
    "the Pis use UTC, as they don't know the office's zone: set office.time_zone",
  "rule-ignored":
    "a rule for \"{device}\" is ignored, because rules don't heat or cool: use the room's " +
    "thermostat",
  "rule-without-device":
    'a rule switches "{device}", but finds no such device: give the rule its id or kind ' +
    "under Setup, Rules",
  "integrations-failing": "integrations are off ({detail}): install Watercooler again",
  "influx-failing":
    "can't write to InfluxDB at {host} ({reason}): check it under Setup, Connections",
  "chat-failing": "can't connect to {service} ({reason}): check it under Setup, Connections",
  "destination-failing": "can't send to {destination} ({reason}): check it under Setup, Alerts",
  "pi-without-broker":
    "can't use the MQTT broker ({reason}), but other Pis can: check this Pi's network",
  "broker-unreachable": "can't use the MQTT broker ({reason}): check it under Setup, Connections",
  "device-failing": "{detail}",
  "device-without-broker":
    "can't use the MQTT broker ({reason}): check it under Setup, Connections",
  "device-needs-broker": "the office has no MQTT broker: add one under Setup, Connections",
  "device-offline": "it is offline: check its power, and its gateway such as Zigbee2MQTT",
  "device-unannounced":
    "the broker does not announce it: turn on discovery, or restart Zigbee2MQTT",
  "device-unreachable": "no answer from {address} ({reason}): check its power and its address",
  "device-hanging": "the device does not answer: check its power and its address",
  "device-address-taken": "another device has the address {address} now: enter the new address",
  "device-password-wrong": "the device refuses the login: check its password",
  "board-key-missing": "it needs its encryption key: enter that as its password",
  "board-key-unused": "it does not use this encryption key: check or remove its password",
  "bluetooth-key-missing": "it encrypts its values: enter its key in its settings",
  "bluetooth-key-wrong":
    "its key is wrong: enter the 32 digits and letters from its app in its settings",
  "bluetooth-key-unused":
    "it does not encrypt its values: turn that on in its app, or remove its key",
  "bluetooth-format-unknown":
    "its format can't be read: install pvvx's firmware if it fits, and set that to BTHome",
  "bluetooth-values-off": 'it sends no values: turn on "Smart Home integrations" in its app',
  "sensor-silent":
    "it has been silent for over {silent_s}: check its battery or power, and its range",
  "sensor-without-values":
    "no values for over {silent_s}: check what sends them, or set update_interval to the " +
    "time between two",
  "sensor-awaited": "it has not reported since it is reachable again: wait, or press its button",
  "sensor-stuck":
    "{kind} has been exactly {value} for over {stuck_s}: it is stuck, so the value is not " +
    "used: unplug it for a moment, or replace it",
  "sensor-channel-unchosen":
    "it is unclear which of its values counts ({names}): choose one on the page of the device",
  "sensor-chatty": "it sends too often and is slowed down: check its settings and its battery",
  "plug-tripped":
    "its protection has switched it off ({protection}): check the load, then switch it on",
  "plug-disobeying": "the device answers, but does not switch: check its own settings",
  "plug-silent": "it does not confirm commands: check its power and its range, or unplug it",
  "plug-setting-wrong": 'it is reached, but gives no answer: enter "{command}" in its console',
  "plug-unsafe-at-start":
    'a power cut ends its timer: set "power on" to {state} on the plug\'s own page',
  "relay-stuck": "it is off, but still draws power: its relay sticks, so unplug and replace it",
  "unit-unconfirmed":
    "the air conditioner does not confirm its mode and setpoint: check its power and connection",
  "valve-unconfirmed": "the valve does not confirm its setpoint: check its battery and its range",
  "valve-off":
    "the valve is switched off: turn its knob, or set regulates_in to the mode in which it " +
    'keeps a temperature. Look up the model, because some stay fully open in "heat"',
  "valve-mode-unknown":
    "its mode is unknown: on the valve itself, choose the mode in which it keeps a " +
    "temperature, then set regulates_in to that mode",
  "valve-mode-auto":
    'in "auto" it may follow its own schedule: set regulates_in to the mode in which it keeps ' +
    'a temperature. Look up the model, because some stay fully open in "heat"',
  "valve-preset":
    'its own preset "{preset}" works against the thermostat: choose another on the device, ' +
    'such as "manual"',
  "valve-room-cold":
    "its room stays far below the target: check the boiler, the windows, and that the valve opens",
  "valve-room-warm":
    "its room stays far above the target: if the radiator is warm, check the valve's fit and " +
    'its mode, because some stay fully open in "heat"',
  "heating-without-effect":
    "it has run for {run_s}, but {room} is no warmer: check its own switch and " +
    "thermostat, windows, and the sensor",
  "heating-limited":
    "its longest run did not warm the room, so it now runs only part of the time: check the " +
    'heater, windows and the sensor, then choose "Heat fully again" or run "watercooler ' +
    'outputs confirm"',
  "cooling-without-effect":
    "it has run for {run_s}, but {room} is no cooler: check its own switch and " +
    "thermostat, windows, and the sensor",
  "sharing-impossible": "only heating and cooling can be shared by rooms: remove for_rooms",
  "shared-room-unknown": 'there is no room "{room}": correct for_rooms',
  "device-without-pi": "its Pi was removed: choose another Pi for it, or remove it",
  "device-without-room": "its Pi was removed: choose a room for it",
  "device-left-on": "its Pi is offline, and it may still be on: switch it off by hand",
  "battery-low": "its battery is low ({percent} %): replace it",
  "request-lost":
    "the last request to switch it came too late, or has ended early: switch it again",
  "request-waiting":
    "the last request to switch it is stored, and waits until its Pi is back: check that Pi",
  "calendar-failing": "can't read its calendar, because {reason}",
  "host-missing": "it does not answer on the network: check its power and its cable",
  "host-unwatched": "no Pi can see it, so it is not watched: the page Network says why",
  "thermostat-paused":
    "its thermostat is paused, because the room has no fresh temperature: check its " +
    "thermometer, or add one",
  "room-silent": "it has no fresh values: check its sensors and their Pi",
  "value-old": "a value of {device} is old: check that sensor",
  "room-stuffy": "the air has {ppm} ppm of CO2: open a window",
  "room-warm":
    "it has {temperature_c}, which is over {limit_c}: check its heating, cooling and blinds",
  "room-cold": "it has {temperature_c}, which is under {limit_c}: check its heating and windows",
};
