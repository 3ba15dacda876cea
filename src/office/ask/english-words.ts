import { ENGLISH_ADJECTIVES } from "./english-adjectives.ts";
import { ENGLISH_FILLERS } from "./english-fillers.ts";
import { ENGLISH_REQUESTS } from "./english-requests.ts";
import { ENGLISH_SYNONYMS } from "./english-synonyms.ts";
import type { Vocabulary } from "./language.ts";

export const ENGLISH_WORDS: Vocabulary = {
  ...ENGLISH_ADJECTIVES,
  more: { above: "more, most", below: "less, least" },
  counts: "one, two, three, four, five, six, seven, eight, nine, ten, eleven, twelve",
  endings: /(?:s|es|d|ed|ing)$/,
  most: {
    above: `
      highest, higher, most, maximum, max, peak, biggest, top, record high, all time high, record,
      how high, more, longest, high point, fastest, quickest, maximal, get up to, got up to
    `,
    below: `
      lowest, lower, least, minimum, min, smallest, record low, all time low, how low, less,
      low point, minimal, get down to, got down to
    `,
  },
  levels: { above: "high, elevated, too high", below: "low, too low" },
  limits: {
    above: `
      above, over, more than, higher than, exceed, reach, hit, beyond, go past, went past, pass,
      gone past, gone over
    `,
    below: `
      below, under, less than, lower than, drop below, dropped below, fall below, fell below,
      dip below, drop under
    `,
  },
  words: {
    ...ENGLISH_REQUESTS,
    rank: `
      second, third, two, three, 2 nd, 3 rd, rank, sort, top 3, top 5, top three, top five,
      order by, leaderboard, from warm to cold, from cold to warm, from hot to cold, ranking,
      worst first, warmest first, hottest first, coldest first, highest first, closest to,
      closer to, nearest to, from warmest to coldest, from coldest to warmest
    `,
    ideal: `
      meaning, meaning of, ideal, recommend, suggest, recommended, what does, acceptable,
      good level, normal level, healthy level, safe level, a good, a normal, a healthy, bad,
      dangerous, harmful, unhealthy, limit, threshold, supposed to mean, healthy, safe,
      within a healthy, within a safe, within safe, within a normal, within the normal
    `,
    be: "is, are, am i, isnt, arent, am, are there, is there, there is, there are",
    howTo: `
      how do i, how can i, how to, how do we, how can we, how do you, how could i, how would i,
      where do i, where can i change, where can i set
    `,
    within: "in, within",
    not: `
      not, no, isnt, arent, dont, doesnt, wasnt, hasnt, didnt, cant, without, w o, never, that isnt,
      that is not, thats not, which isnt, havent
    `,
    or: "or",
    stayed: "stay, remain, the whole time",
    lamp: `
      off, switched on, switched off, turned on, turned off, go out, went out, lit, forget, forgot
    `,
    how: "how, hows",
    why: "why, why is, why are, how come, y, what makes, reason",
    than: `
      than, vs, versus, compare, compared to, compared with, difference, different, same,
      difference between, gap, gap between, diff, diff between, similar, spread, spread between
    `,
    except: `
      except, except for, besides, apart from, other than, excluding, aside from, not counting,
      without counting, but not, but, instead of, rather than, ignoring, not, that isnt,
      that is not, thats not, which isnt, else than
    `,
    sinceOpening: "since the airing",
    ago: "ago",
    range: "from, between",
    order: "before, after, earlier, later than, earlier than, after lunch",
    every: "all, every, each, all rooms, all the rooms, every room, each room, everywhere",
    since: "since, after, after lunch, since lunch, compared to when, later than",
    at: "at, around, until, till, til",
    trend: `
      better, worse, improving, improved, getting, going up, going down, falling, dropping,
      increasing, decreasing, changing, heating up, cooling down, warming up, trend, climbing,
      go up, went up, rise, rose, changed, increase, up, heated up, warmed up, cooled down,
      cooled off, got warmer, got colder, got hotter, heats up, cool down, warm up, drop, dropped,
      went down, go down, change, rising, up or down, stable, steady, jump, spike, fell, fall,
      risen, fallen, dying down, settling down, calming down, gone up, gone down, coming down,
      come down, improve, start getting, started getting, grow, started to grow, start to rise,
      started to rise, shoot up, shot up, quieted down, quietened down, calmed down, calm down,
      bring down, fluctuate, died down, die down, quiet down, trending, leveling off, levelling off,
      level off, cool off, stopped heating up, stopped rising, stopped climbing, developed
    `,
    was: "was, were, did, has been, have been, got, ever been",
    which: `
      what, which, which floor, what floor, whats, list, what is, what are, wich, what rooms,
      which sensors, what sensors
    `,
    where: `
      where, wheres, where is, where are, have you seen, whereabouts, has anyone seen,
      has anybody seen, did anyone see, anyone seen, anybody seen, seen, where do i find,
      where would i find
    `,
    who: `
      who, whos, who is, who are, who all, whose, who else, who has, belong, belong to, belongs to,
      owner, owner of, owned by, owns
    `,
    when: `
      when, what time, since when, at what time, from when, since what time, at what hour,
      what hour, at which time, from which hour, what time of day, at what time of day,
      which time of day, how late
    `,
    howLong: `
      how long, how long ago, for how long, how much time, how many hours ago, how many days ago,
      for long, since how long, empty longest, empty the longest, free longest, free the longest,
      for how many minutes, for how many hours, how many minutes, vacant the longest, vacant longest
    `,
    last: `
      first, earliest, latest, last time, last seen, last activity, latest activity, most recent,
      last used, last occupied, last person out, last out, last to leave, last person to leave,
      first in, get going, got going
    `,
    howMany: `
      how many, number of, how much, many people, lots of people, a lot of people, so many people,
      headcount
    `,
    howOften: `
      how often, how many times, which days, on which days, what days, on what days, how many days,
      how many hours
    `,
    anyone: `
      last activity, latest activity, anyone, anybody, someone, somebody, people, any people,
      any one, any body, a person, anyone else, anybody else, besides me, except me, apart from me,
      other than me, person, humans, folks, still there, still working, left behind, colleagues,
      visitors, office open, building open, last person out, last out, last to leave,
      last person to leave, first in
    `,
    nobody: `
      nobody, no one, noone, alone, the last one, last one, last person, none, just me, only me,
      only one, only one here, we alone, clear, on her own, on his own, on their own, by herself,
      by himself, only, just, who else
    `,
    everyone: `
      all here, all in, we all, everyone, everybody, all people, the others, others, all of us,
      team, whole team, the whole team, all of the team, the rest
    `,
    free: `
      least busy, least crowded, less busy, emptiest, least people, not many people, space left,
      vacancy, is there space, any space, is there room, free, empty, available, vacant, unused,
      unoccupied, deserted, availability, avail, not in use, not taken, not occupied, not busy,
      nobodys using, nobody is using, no one is using, with nobody, nobody in it, no one in it,
      with no one, without people, spare, where is there nobody, unattended, empty longest,
      empty the longest, free longest, free the longest, vacant the longest, vacant longest
    `,
    taken: `
      busiest, busier, most crowded, most people, most busy, most used, taken, occupied, busy, used,
      in use, last used, last occupied, full, occupancy, usage, crowded, packed, being used, using,
      presence, queue, use, manned, staffed, fill up, filled up, a crowd, gets the most use,
      overcrowded
    `,
    gone: `
      last person out, last out, last to leave, last person to leave, gone, left, leave, gone home,
      went home, go home, out, away, home, closed up, locked up, closed the office, clear out,
      cleared out, head home, headed home, head off, left for the day, gone for the day, how late
    `,
    absent: `
      absent, missing, wfh, working from home, work from home, remote, working remotely, at home,
      off, out of office, ooo, sick, away
    `,
    lockUp: `
      good to go, lock up, lock the office, lock the door, lock the doors, lock the front door,
      lock the building, close the office, close up, lock, set the alarm, arm the alarm,
      shut the office, locking up, turn off all the lights, turn off everything,
      switch everything off, turn the alarm on
    `,
    here: `
      present, all here, all in, back, back yet, at lunch, back from lunch, on lunch, out for lunch,
      at their desk, at his desk, at her desk, in the building, at work, in office, here, in here,
      around, in, at the office, in the office, there, in yet, around for lunch, in for lunch,
      here for lunch, on site, on the wifi, on wifi, connected to the wifi, on the network,
      stuck here
    `,
    arrived: `
      arrive, come in, came in, get in, got in, got here, get here, arrival, arrival time,
      make it in, made it in, made it, come, came, come back, came back, opened up, open up,
      opens up, unlocked, opened the office, first one in, turn up, turned up, show up, showed up,
      through the door, through the doors, come through the door, came through the door, enter,
      in the longest, here the longest, in longest, here longest, went into, go into, gone into,
      came into, come into, walked into, get going, got going
    `,
    iam: `
      i am, im, my mac is, this is my mac, my device is, my phone is, me, my ip, my mac,
      my ip address, my mac address, my own, my phones ip, my laptops ip, ip do i have
    `,
    address: `
      ip of, ip, address of, address, mac, ip address, mac address, host name, ip adress, ip addr,
      my ip, my mac, my ip address, my mac address
    `,
    unowned: `
      unknown devices, unknown device, unregistered devices, strange devices, unknown phones,
      unrecognised devices, unrecognized devices, foreign devices
    `,
    device: `
      device, telephone, phone, cell, cellphone, mobile, smartphone, iphone, android, laptop,
      notebook, macbook, computer, pc, tablet, ipad, watch, machine, gadgets
    `,
    nodes: `
      node, pi, raspberry, raspberry pi, raspberries, mesh, sensor, raspi, network, system,
      dashboard, detector, thermometer sensor, measure, which sensors, what sensors
    `,
    broken: `
      offline, down, broken, wrong, problem, issue, fail, dead, not working, isnt working,
      arent working, faulty, stopped, stopped working, error, silent pi, missing, unreachable,
      disconnected, warnings, alerts, fault, crashed, unplugged, outdated, out of date,
      latest version, version, up to date, update, stuck, hung, hanging, died, frozen up, pi frozen,
      pis frozen, last sign of life, sign of life, signs of life, any sign of life, no data,
      no values, no readings, not sending, not updating, not reporting, needs attention, attention,
      not responding, doesnt work, dont work, outage, broke, not online, stale readings,
      stale reading, stale data, stale sensors, stale values, acting up, playing up, misbehaving,
      flaky, gone quiet, gone silent, dropped off, trouble, drop out, dropped out, maintenance,
      report to maintenance, needs fixing, been silent, readings stale, values stale, data stale,
      sensors stale, need fixing, need repair, needs repair, die, readings fresh, fresh or stale,
      trust, reliable, last hear, last hear from, last heard from, hear from, heard from,
      health report, needs a reboot, need a reboot, to flag, can i trust, can we trust, back yet,
      odd with, wrong with, data fresh, behaving, offline devices, fresh readings, fresh data,
      fresh values, looks frozen, seems frozen, dashboard frozen, arent responding, isnt responding,
      dont respond, doesnt respond, readings live, data live, getting data from,
      receiving data from, data fresh or stale, hasnt checked in, reading fresh, need attention,
      anything need attention
    `,
    works: `
      functioning, works, working, work, online, ok, okay, fine, alright, all right, good, healthy,
      running, alive, status, health, up, up and running, reachable, connected, in order,
      comfortable, normal, all good, responding, nominal, comfy, cosy, cozy, pleasant, presentable,
      reasonable, nice, nice to, decent, bearable, usable, any good, health check, reporting,
      back online, back up, most comfortable, come back online, came back online, comfortable range,
      outside the comfortable range, come back up, comfiest, nicest, most pleasant, sending,
      still sending
    `,
    all: `
      all, everything, anything, something, all of them, things, every, climate, conditions, stats,
      environment, all over, report
    `,
    room: `
      room, area, space, one, ones, what rooms, all rooms, all the rooms, every room, each room,
      corner
    `,
    rooms: `
      all rooms, list rooms, overview, which rooms are there, list of rooms, what rooms are there,
      what rooms do you know, which rooms do you know, all the rooms, what rooms do we have,
      which rooms do we have, room list, what rooms, show rooms, rooms do you cover,
      what rooms do you cover
    `,
    office: `
      office, building, house, everywhere, anywhere, place, overall, workplace, somewhere,
      whole office, premises, bureau
    `,
    otherRoom: `
      garage, library, gym, attic, rooftop, terrace, warehouse, auditorium, cafeteria, lounge,
      hallway, corridor, bathroom, restroom, studio, archive, garden, stairwell, balcony, patio,
      cellar, toilets
    `,
    hardware: `
      cpu, processor, load, memory, ram, disk, disk space, sd card, sd, uptime, rebooted, restarted,
      throttled, throttling, undervoltage, signal, wifi signal, firmware, last reboot, restarts,
      reboots, up the longest, up longest
    `,
    tips: `
      tips, advice, suggestions, what can we do, what can i do, what should we do, what should i do,
      what do you suggest, what do you recommend, what to do, anything i should do,
      should we do something, should i do something, recommendations, what would you do,
      what would you suggest, what can be done, any tips, what do we do, what do i do,
      anything i should fix, anything we should fix
    `,
    enough: `
      enough, suitable, good for, ok for, okay for, fine for, right for, comfortable for, adequate,
      sufficient
    `,
    self: `
      im, i am, i feel, we are, were, feeling, i feel so, its, it is, feels, my hands are,
      my feet are, im feeling, i find it, it feels, im always, i am always, i get
    `,
    floor: "floor, storey, which floor, what floor, on which floor",
    set: `
      set, change, set target, heat, adjust, turn it to, bring it to, turned the heating up,
      turned the heating down, turned up the heating, turned down the heating
    `,
    target: `
      target, set point, goal, supposed to be, thermostat, set to, set at, is set to, is set at,
      heated to, target temp, wished, desired, programmed, aiming for, aim for, aiming at, aimed at,
      heading for, meant to be, setpoint, off target, on target, reached its target,
      reached the target, reached target, should be, furthest off target, furthest from target,
      furthest from its target, miss their target, hitting the target, closest to its target,
      temperature wanted, wanted temperature, degrees over, degrees under, degrees off,
      degrees short, up to temperature yet
    `,
    future: `
      tomorrow, will, next week, forecast, later, next month, next hour, gonna, going to be,
      later today, this weekend, next monday, soon, how long till, how long until, how long before,
      how long to, coming in, coming back, coming today, coming, be back, come back later,
      be in later, expected, let me know when, let me know if, let me know once, notify me,
      alert me, warn me, ping me, tell me as soon as
    `,
    mean: `
      average, mean, typical, usually, normally, on average, avg, usual, typically, always,
      generally, tend to, tends to, median
    `,
    fahrenheit: "fahrenheit, f, in f, farenheit, degrees f, degrees fahrenheit",
    source: `
      when was the last reading, when was the last update, when was the last value, last report,
      the last reading, the last update, the last value, the latest reading, latest reading, source,
      which sensor, how old, how fresh, how recent, how current, measured, last measured,
      how do you know, last update, updated, last reading, where does that come from,
      when was that measured, what sensor, age, last sign of life, how up to date, last send,
      last sent, last send data, last check in, last checked in, last heard from, last hear from
    `,
  },
  times: {
    month: "month, this month, monthly",
    today: "today, so far today",
    yesterday: "yesterday",
    dayBefore: "day before yesterday, two days ago, the day before yesterday",
    morning: "morning, this morning, first thing",
    afternoon: "afternoon, this afternoon",
    evening: `
      evening, this evening, tonight, stay late, stayed late, work late, worked late, working late
    `,
    night: "night, last night, overnight, during the night, at night, yesterday night",
    earlyHours: "early hours, small hours",
    past: `
      last, past, previous, the last, the past, in the last, in the past, history, history of,
      graph, graph of, chart, chart of, over time, the trend, trends, all day, the whole day,
      earlier today, within last, in last, over last, high low, high and low
    `,
    minute: "minute, mins",
    hour: "hour, an hour",
    day: "day",
    week: "week, this week, weekly",
    lastWeek: "last week, previous week",
    weekend: "weekend, at the weekend, last weekend, on the weekend",
    noon: "noon, midday, lunchtime, lunch time, at lunch, after lunch, since lunch, around lunch",
    am: "am",
    pm: "pm",
    sun: "sunday",
    mon: "monday",
    tue: "tuesday",
    wed: "wednesday",
    thu: "thursday",
    fri: "friday",
    sat: "saturday",
  },
  fillers: ENGLISH_FILLERS,
  ...ENGLISH_SYNONYMS,
};
