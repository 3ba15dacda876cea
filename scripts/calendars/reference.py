"""Prints the bookings that recurring-ical-events finds in calendars, as JSON.

Usage: reference.py ZONE FILE...
It reads each year in which an event starts, the year after the last, and 2027.
"""

import datetime
import json
import re
import sys
import zoneinfo

import icalendar
import recurring_ical_events

ZONE = zoneinfo.ZoneInfo(sys.argv[1])


def milliseconds(time):
    if not isinstance(time, datetime.datetime):
        time = datetime.datetime(time.year, time.month, time.day)
    return round((time if time.tzinfo else time.replace(tzinfo=ZONE)).timestamp() * 1000)


def is_free(event):
    shown_as = event.get("X-MICROSOFT-CDO-BUSYSTATUS")
    if shown_as in ("FREE", "BUSY", "TENTATIVE", "OOF"):
        return shown_as == "FREE"
    return event.get("TRANSP") == "TRANSPARENT"


def bookings(calendar, start, end):
    margin = datetime.timedelta(days=2)
    for event in recurring_ical_events.of(calendar).between(start - margin, end + margin):
        if event.get("STATUS") == "CANCELLED" or is_free(event):
            continue
        first, last = milliseconds(event["DTSTART"].dt), milliseconds(event["DTEND"].dt)
        if last > max(first, milliseconds(start)) and first < milliseconds(end):
            yield [first, last]


def cases(text):
    events = "".join(re.findall(r"(?s)BEGIN:VEVENT.*?END:VEVENT", text))
    years = {int(year) for year in re.findall(r"(?m)^DTSTART.*:(\d{4})\d{4}", events)} or {2020}
    calendar = None
    for year in sorted(years | {max(years) + 1, 2027}):
        start, end = (datetime.datetime(one, 1, 1, tzinfo=ZONE) for one in (year, year + 1))
        case = {"fromMs": milliseconds(start), "toMs": milliseconds(end)}
        try:
            calendar = calendar or icalendar.Calendar.from_ical(text)
            yield case | {"bookings": list(bookings(calendar, start, end))}
        except Exception as error:
            yield case | {"error": repr(error)}


def read(path):
    with open(path, encoding="utf-8", errors="replace") as file:
        return list(cases(file.read()))


json.dump({path: read(path) for path in sys.argv[2:]}, sys.stdout)
