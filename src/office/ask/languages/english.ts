// The English vocabulary, command templates and suggested questions, with which Watercooler
// understands questions such as "is it warm in the lab". `language.ts` explains what each group of
// phrases is for.
//
// Each string in the vocabulary is a comma-separated list of phrases. `above` holds the words for a
// high value, and `below` those for a low one.

import type { CommandWords, Language, Vocabulary } from "./language.ts";

const VOCABULARY: Vocabulary = {
  kinds: {
    temperature: `
      temperature, temp, temps, temperatures, air temperature, degrees, celsius, thermometer,
      how warm, how hot, how cold, how cool
    `,
    humidity: "humidity, hum, humidities, moisture, rh, how humid, how dry",
    pressure: "pressure, barometer, air pressure, barometric pressure, hpa",
    co2: "CO2, c02, carbon dioxide, air, air quality, ppm, how is the air, hows the air",
    pm25: "fine dust, dust, pm25, particulates",
    voc: "VOC index, voc, vocs",
    sound: "noise, sound, sound level, noise level, loudness, decibel, decibels, db",
    light: "light, lights, brightness, lux, lx, how bright, how dark, light level",
    motion: "motion, movement, activity",
    contact: "window, windows, door, doors, contact",
    leak: "leak, leaks, water leak, leaking, flood, flooded",
    voltage: "voltage, volt, volts, battery, batteries",
    count: `
      count, headcount, how many people, people count, number of people, how many of us,
      how many are in, how many are here
    `,
  },
  qualities: {
    temperature: {
      above: "hot, warm, heat, boiling, roasting, sweating, melting, toasty, warm up, heat up",
      below: "cold, cool, chilly, freezing, icy, shivering, cool down",
    },
    humidity: {
      above: "humid, damp, muggy, moist, humid air, air humid, damp air",
      below: "dry, dry air, air dry, air is dry, air too dry",
    },
    co2: {
      above: "stuffy, stale, bad air, air bad, air is bad, stale air, air stale, airless",
      below: "fresh, fresh air, air fresh, well ventilated",
    },
    sound: {
      above: "noisy, loud",
      below: "quiet, silent, silence, calm, peaceful",
    },
    light: {
      above: "bright, sunny, well lit",
      below: "dark, dim, gloomy",
    },
    // A closed contact has the value 1, and an open one has 0.
    contact: {
      above: "closed, shut",
      below: "open, opened, left open, ajar",
    },
  },
  degrees: {
    temperature: {
      above: "warmest, hottest",
      below: "coldest, coolest",
    },
    humidity: {
      above: "most humid, dampest",
      below: "driest, least humid",
    },
    co2: {
      above: "stuffiest, worst air, air worst, air the worst, air is worst",
      below: "freshest, best air, freshest air, air best, air the best, air is best",
    },
    sound: {
      above: "noisiest, loudest",
      below: "quietest, calmest, least noisy",
    },
    light: {
      above: "brightest, lightest, sunniest",
      below: "darkest, dimmest",
    },
  },
  comparatives: {
    temperature: {
      above: "warmer, hotter",
      below: "colder, cooler, chillier",
    },
    humidity: {
      above: "more humid, damper",
      below: "drier, dryer, less humid",
    },
    co2: {
      above: "stuffier, worse air, air worse",
      below: "fresher, better air, air better",
    },
    sound: {
      above: "noisier, louder",
      below: "quieter, calmer",
    },
    light: {
      above: "brighter, lighter",
      below: "darker, dimmer",
    },
  },
  more: {
    above: "more, most",
    below: "less, least",
  },
  most: {
    above: "highest, higher, most, maximum, max, peak",
    below: "lowest, lower, least, minimum, min",
  },
  levels: {
    above: "high, elevated",
    below: "low",
  },
  limits: {
    above: "above, over, more than, higher than, exceed",
    below: "below, under, less than, lower than",
  },
  actuators: {
    heating: "heating, heater, heaters, radiator, radiators",
    cooling: "cooling, ac, a c, air con, aircon, air conditioning, air conditioner",
    ventilation: "fan, fans, ventilation, ventilator",
    light: "light, lights, lamp, lamps",
  },
  words: {
    filler: `
      a, an, the, it, its, on, at, of, for, to, with, from, by, about, and, but, also, so, then, if,
      whether, please, pls, now, right now, currently, current, at the moment, rn, atm, still, yet,
      already, again, i, me, my, we, us, our, you, your, they, he, she, this, that, these, those,
      any, some, other, another, else, do, does, can, could, would, have, has, be, being, get,
      got, getting, become, became, start, tell, show, give, check, see, know, look, doing, feel,
      like, too, very, really, quite, pretty, bit, little, much, many, just, actually, value,
      reading, level, data, c, inside, during, over, per, oclock, say, asap, quick, quickly,
      quick question, sorry, hmm, oh, well, btw, mate, guys, bot, watercooler, does anyone know,
      anyone know, i wonder, just wondering, i want to know, i need to know, id like to know
    `,
    help: `
      help, what can you do, what can i ask, what can i ask you, commands, usage, what do you know,
      how does this work, how do i use this, examples, what questions can i ask, help me,
      what do you do, i need help, need help, can you help, can you help me, can i ask you,
      how do you work, what can you tell me, who are you, what are you, what is this
    `,
    hello: `
      hello, hi, hey, hiya, yo, howdy, good morning, good afternoon, hey there, good evening,
      how are you, hows it going, whats up, sup, morning all, greetings, good day, hi there,
      hello there, how are you doing, heya, good morning everyone, hi everyone, hello everyone,
      hey everyone, hi all, hello all, hey all
    `,
    thanks: `
      thanks, thank you, thx, ty, cheers, thanks a lot, thank you very much, many thanks, great,
      perfect, awesome, nice one, cool thanks, well done, good bot
    `,
    be: "is, are, am, am i, isnt, arent, is there, are there, there is, there are",
    which: "what, which, whats, what is, what are, list",
    how: "how, hows",
    howMany: "how many, number of, how much",
    howLong: "how long, how long ago, for how long, since how long, how many hours",
    why: "why, how come",
    where: `
      where, wheres, where is, where are, have you seen, has anyone seen, has anybody seen, seen
    `,
    who: `
      who, whos, who is, who are, whose, who has, who is left, whos left, belong to, belongs to,
      owner of, owns
    `,
    when: "when, what time, at what time, since when",
    should: `
      should, shall, can i, can we, may i, do i need to, do we need to, is it ok to, is it safe to,
      is it time to, time to, worth
    `,
    not: "not, no, isnt, arent, dont, doesnt, wasnt, hasnt, havent, didnt, wont",
    or: "or",
    than: "than, vs, versus, compare, compared to, compared with, difference, difference between",
    except: "except, except for, besides, apart from, other than, excluding, not counting, but not",
    self: "im, i am, i feel, we are, feeling, its, it is, it feels",
    act: `
      set, change, make, put, turn, turn on, turn off, switch, switch on, switch off, stop,
      open the, open a, close the, shut the, raise, increase, decrease, reduce, dim the, heat the,
      cool the, lower the, open the window, open a window, close the window, book, reserve, order,
      play, send, buy, remind, restart, reboot, unlock, delete
    `,
    was: "was, were, wasnt, did it get, history",
    did: "did, been, had, ever",
    future: `
      will, wont be, going to, gonna, tomorrow, later, soon, next, forecast, how long until,
      how long till
    `,
    at: "at, around",
    since: "since, after",
    before: "before, until, till",
    ago: "ago",
    from: "from, between",
    to: "to, and, until, till",
    first: "first, earliest",
    last: "last, latest, last time, last seen, most recent",
    mean: "average, mean, avg",
    room: "room, area, space, one, ones",
    office: `
      office, building, everywhere, anywhere, somewhere, place, spot, whole office, overall,
      overview
    `,
    all: "all, every, each, everything, anything, something, things",
    here: `
      here, there, in, around, present, back, at work, at the office, in the office,
      in the building, on site
    `,
    // A word such as "1st" is split into "1" and "st".
    floor: "floor, storey, st floor, nd floor, rd floor, th floor",
    upstairs: "upstairs, upper floor",
    downstairs: "downstairs, lower floor",
    anyone: "anyone, anybody, someone, somebody, people, person, colleagues",
    nobody: "nobody, no one, noone, alone, the last one, the only one, just me, only me",
    everyone: "everyone, everybody, all people, the others, all of us, team, whole team",
    free: "free, empty, available, vacant, unused, unoccupied, deserted",
    taken: "taken, occupied, busy, used, use, using, in use, occupancy",
    booked: "booked, reserved, booking, bookings, next booking, next meeting, calendar",
    arrived: `
      arrive, arrival, come, came, come in, came in, get in, got in, get here, got here, show up
    `,
    gone: "gone, left, leave, gone home, went home, go home, out, away",
    absent: "absent, missing, away, wfh, working from home, at home, remote, out of office",
    lockUp: `
      lock up, locking up, close up, lock the office, lock the door, close the office, set the alarm
    `,
    find: `
      find, need, want, looking for, suggest, recommend, where can i, where can we, where should i,
      where should we, where do i go, best room, good place
    `,
    purpose: `
      work, call, phone call, video call, take a call, make a call, meeting, meet, talk, chat,
      focus, concentrate, interview, workshop, sit, use
    `,
    airing: `
      open a window, open the window, open the windows, ventilate, air the, air out, airing,
      need fresh air, need air, let some air in
    `,
    closing: "close the window, close the windows, shut the window",
    target: "target, set point, setpoint, thermostat, set to, set at, supposed to be",
    state: `
      on, off, running, turn, turned, switch, switched, turn on, turn off, switch on, switch off,
      stay on
    `,
    nodes: "node, pi, raspberry, raspberry pi, raspberries, mesh, sensor, network, system",
    works: `
      works, working, work, online, ok, okay, fine, alright, all right, good, healthy, running,
      alive, status, health, up, reachable, connected, responding, comfortable, normal, enough
    `,
    broken: `
      offline, down, broken, wrong, problem, issue, fail, dead, faulty, stopped, error, unreachable,
      disconnected, warnings, alerts, crashed, needs attention
    `,
    new: "new, newest",
    stranger: "unknown, unregistered, unnamed, unidentified, unrecognized, unrecognised, strange",
    energy: `
      energy, electricity, power, kwh, kilowatt hours, consumption, consume, energy usage,
      power usage, electricity usage
    `,
    battery: "battery, batteries",
    subnet: "subnet, covered, coverage, searched",
    address: "ip, address, ip address, mac, mac address",
    device: `
      device, telephone, phone, cell, cellphone, mobile, smartphone, iphone, android, laptop,
      notebook, macbook, computer, pc, tablet, ipad, watch, machine, gadgets, host
    `,
    fahrenheit: "fahrenheit, f, in f, farenheit, degrees f, degrees fahrenheit",
    source: "source, which sensor, how old, how recent, measured, last reading, last update",
  },
  times: {
    today: "today, so far today, all day",
    yesterday: "yesterday",
    dayBefore: "day before yesterday",
    morning: "morning, this morning",
    afternoon: "afternoon, this afternoon",
    evening: "evening, this evening, tonight",
    night: "night, last night, overnight",
    past: "last, past",
    minute: "minute, min, mins",
    hour: "hour, h, hr, hrs",
    day: "day",
    week: "week",
    month: "month",
    thisWeek: "this week",
    lastWeek: "last week",
    weekend: "weekend",
    noon: "noon, midday, lunchtime, lunch",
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
  counts: "one, two, three, four, five, six, seven, eight, nine, ten, eleven, twelve",
  ordinals: "ground, first, second, third, fourth, fifth, sixth, seventh, eighth, ninth",
  spellings: {
    "30 minutes": "half an hour",
    "1 hour": "an hour",
    "0:00": "midnight",
    people: "ppl",
    are: "r",
    you: "u",
    meeting: "mtg",
    room: "rm",
    yesterday: "yday",
    tomorrow: "tmrw, tmr",
    please: "plz",
    temperature: "tmp",
    pi: "rpi",
    // If "scanned" were in the vocabulary itself, "scanner" would be treated as a typo of it.
    searched: "scanned",
  },
  endings: /(?:s|es|d|ed|ing)$/,
  rooms: {
    kitchen: "kitchenette, canteen, pantry",
    lab: "laboratory",
    "meeting room": `
      conference room, boardroom, meetingroom, room of meetings, room of meeting, meetings room,
      conf room
    `,
    "open space": "open plan, open office, main room, main office",
    reception: "lobby, front desk, entrance",
    entrance: "lobby, reception, foyer",
    lobby: "entrance, reception, foyer",
    hallway: "corridor",
    corridor: "hallway",
    storage: "storage room, storeroom, store room",
    "server room": "data center, servers, srv room",
  },
};

/**
 * In a template, `[a]` is optional, `(a|b)` is a choice, and `{slot}` stands for a name, a number
 * or a phrase.
 */
const COMMANDS: CommandWords = {
  templates: {
    "set-target": [
      "(set|change|put|make) [the] {room} [{kind}] [to|at] {number} [{unit}]",
      "(set|change|put) [the] {kind} [in|of|for] [the] {room} [to|at] {number} [{unit}]",
      "(set|change|put) [the] {kind} (to|at) {number} [{unit}] [in [the] {room}]",
      "{job} [down|up] [the] {room} [down|up] to {number} [{unit}]",
      "(set|put|turn) [the] [{room}] {actuator} (to|at) {number} [{unit}]",
      "(set|put|turn) [the] {actuator} in [the] {room} (to|at) {number} [{unit}]",
    ],
    switch: [
      "(turn|switch) {state} [the] {room} {actuator} [for {number} {length}]",
      "(turn|switch) {state} [the] {actuator} [in [the] {room}] [for {number} {length}]",
      "(turn|switch|put) [the] {room} {actuator} {state} [for {number} {length}]",
      "(turn|switch|put) [the] {actuator} {state} [in [the] {room}] [for {number} {length}]",
      "(turn|switch|put) [the] {actuator} in [the] {room} {state} [for {number} {length}]",
      "{verb} [the] {actuator} [in [the] {room}] [for {number} {length}]",
    ],
    iam: ["(i am|im|my (phone|device|mac) is) {mac}"],
  },
  before: "[hey|hi] [(can|could|would) you] [please]",
  after: "[now] [please|thanks]",
  targets: {
    temperature: {
      names: "temperature, temp, target, target temperature, thermostat, heating",
      units: "degrees, degree",
    },
    humidity: { names: "humidity, target humidity", units: "percent" },
    co2: { names: "co2", units: "ppm" },
  },
  scales: {
    C: "c, celsius, degrees c, degrees celsius",
    F: "f, fahrenheit, degrees f, degrees fahrenheit",
  },
  states: { on: "on", off: "off" },
  verbs: { on: "start", off: "stop" },
  jobs: { heating: "heat, warm", cooling: "cool" },
  lengths: { minute: "minute, minutes, min, mins", hour: "hour, hours, h" },
};

const SUGGESTIONS = [
  "who is in",
  "which rooms are free",
  "warmest room",
  "{kind} in {room}",
  "how is {room}",
  "is {room} free",
  "who is in {room}",
  "target in {room}",
  "{kind} in {room} yesterday",
  "{kind} in all rooms",
  "highest {kind} today",
  "lowest {kind} today",
  "where is {person}",
  "when did {person} arrive",
  "IP of {person}'s phone",
  "find me a quiet room",
  "is anybody still here",
  "who is away",
  "coldest room",
  "should I open a window",
  "is the heating on",
  "is everything working",
  "help",
];

export const ENGLISH: Language = {
  name: "en",
  vocabulary: VOCABULARY,
  commands: COMMANDS,
  suggestions: SUGGESTIONS,
};
