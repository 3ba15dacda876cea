import type { RequestTag, Vocabulary } from "./language.ts";

/** Manners, requests, and things that no sensor measures. */
export const ENGLISH_REQUESTS: Pick<Vocabulary["words"], RequestTag> = {
  help: `
    help, what can you do, what can i ask, what can i ask you, commands, usage, what do you know,
    how does this work, how do i use this, examples, what questions can i ask, help me,
    what do you do, what else can you do, what else do you know, do you speak portuguese,
    can you speak portuguese, do you speak english, what languages do you speak, i need help,
    need help, can you help, can you help me, can i ask you stuff, can i ask you,
    what else can i ask, how does this thing work, how do you work, what can you tell me,
    what can you actually do, what can you really do
  `,
  hello: `
    hello, hi, hey, hiya, yo, howdy, good morning, good afternoon, hey there, good evening,
    how are you, hows it going, whats up, sup, morning all, greetings, good day, hi there,
    hello there, how are you doing, heya, heyo, hullo, good morning everyone, hi everyone,
    hello everyone, hey everyone, hi all, hello all, hey all, bonjour, salut, hola,
    hope youre doing well
  `,
  thanks: `
    thanks, thank you, thx, ty, cheers, thanks a lot, thank you very much, tnx, great, perfect,
    awesome, nice one, good bot, well done, many thanks, nice, thanks so much, much appreciated, ta,
    lovely, ok cool, very good, super, nice thanks, youre great, youre the best, youre awesome,
    love you, good job, great job, youre welcome, legend, youre a star, gracias, merci, danke,
    very useful, very helpful, that helps
  `,
  bye: `
    bye, goodbye, see you, see you tomorrow, see you later, see you monday, have a nice evening,
    have a good evening, have a nice day, have a good day, have a good weekend, have a nice weekend,
    good night, good night everyone, cya, ciao, goodnight, thats all, that is all,
    thats all for now, have a good one, take care, night bot, night all, im off,
    have a lovely evening
  `,
  about: `
    who are you, what are you, whats your name, what is your name, are you a bot, are you human,
    are you real, are you a robot, are you an ai, who made you, are you there, what is this,
    what is watercooler, what is a watercooler, who built you, who wrote you, who made this,
    who built this, are you chatgpt, are you alexa, are you siri, you there,
    do you record what people say, do you record what we say, are you listening,
    where do your numbers come from, how far back does your history go,
    how far back does your data go
  `,
  understood: `
    ok, okay, k, kk, okey, got it, i see, understood, alright, haha, lol, nvm, never mind,
    no worries, sorry, my mistake, my bad, ignore that, oops, brb, wrong channel
  `,
  news: `
    summary, summary of today, recap, digest, news, whats new, what happened, what has happened,
    what did i miss, anything happen, anything happened, anything weird, anything strange,
    anything unusual, anything odd, anything interesting, anything going on, whats going on,
    what is going on, update me, rundown, status report, anything new, anything special,
    anything i should know, what happened while i was away, while i was away, anything to know,
    anything i need to know, hows the office, how is the office, hows the office looking,
    how is the office looking, hows the office doing, how is the office doing, hows it looking,
    how are things looking, how do things look, hows everything, how are things,
    how are things in the office, how was the office, anything i should worry about,
    anything i should be worried about, office status, status of the office, anything alarming,
    anything worrying, summarise, summarize, sum up, anything out of the ordinary
  `,
  complaint: `
    youre wrong, you are wrong, thats wrong, thats not right, thats not true, wrong answer, useless,
    bad bot, stupid bot, thats not what i asked, you suck, that cant be right, that cant be true,
    i dont believe you, you misunderstood, you misunderstood me, not very helpful, not helpful
  `,
  passes: `
    door count, door counter, people counter, footfall, foot traffic, how many entries,
    door entries, through the door, through the doors, come through the door, came through the door,
    went through the door, walked through the door
  `,
  whichDay: `
    which day, what day, which weekday, which day of the week, busiest day, quietest day
  `,
  leftOn: `
    did i forget anything, did we forget anything, forget anything, forgot anything,
    left anything on, left anything open, leave anything on, leave anything open, anything still on,
    anything still open, is anything on, is anything open, anything left on, anything left open,
    everything off, everything closed, everything shut, close everything, everything switched off,
    everything turned off, wasting energy, waste energy, wasting power, wasting electricity,
    save energy, lights on in empty rooms, light in empty rooms, heating empty rooms,
    heating any empty rooms, whats still open, what is still open, which lights can i switch off,
    which lights can i turn off, wasting heat, closing checklist, closing round,
    anything i should close, windows i should close, anything open that shouldnt be, close anything,
    switch anything off, turn anything off, which actuators are running, which outputs are on,
    what is switched on, whats switched on, energy being wasted, energy wasted
  `,
  find: `
    find, can i get, can we get, find me, i need, need, we need, i want, looking for, where can i,
    where can we, where i can, where we can, suggest, recommend, best, good room, best room,
    good place, where should i, where should we, where to, want, nice place, somewhere to,
    where could i, where could we, get me, search, a place to, place to, better room, id like,
    i would like, id love, a good place, a good room, a good spot, where do i go, where do we go
  `,
  purpose: `
    work, call, phone call, take a call, meeting, meet, talk, focus, zoom, concentrate, interview,
    video call, make a call, have a meeting, 1on1, chat, one on one, phone, sit, to work,
    work in peace, read, think, hold a meeting, standup, conference, private, teams call, zoom call,
    have a call, get some work done, do a call, nap, rest, brainstorm, workshop, discuss,
    call somebody, call someone, use, record, podcast, record a podcast, webinar, presentation,
    present, demo, training, eat, party, meeting with, pair, study, quiet time, retro, 121, 1:1,
    grab, borrow, occupy, take my laptop, take your laptop, take ur laptop, take the laptop,
    hang out, settle, good to work, catch, speak, speak to, talk to, ask for, have a word,
    have a word with, make an interview, focus session
  `,
  should: `
    possible, should, should i, should we, do i need, do we need, do we have to, is it safe to,
    safe to, ok to, is it ok to, allowed to, need to, is it time to, time to, worth, is it worth,
    would it help, better to, do i have to, shall i, shall we, ought, can i, can we, may i, must i,
    would you, would u, would it be ok, worth going, good idea, is it necessary, it is necessary,
    necessary, you recommend to, would you recommend, need more, must, i must, would it make sense,
    does it make sense, make sense to
  `,
  window: `
    need fresh air, needs fresh air, need air, needs air, need ventilation, needs ventilation,
    need to be aired, open a window, open the window, open windows, open the windows, ventilate,
    air the room, air out, let some air in, ventilation, open a door, air it out, opening a window,
    opening the window, fresh air in, airing, get some fresh air, get some air, air the,
    do we need fresh air, do we need air, do i need fresh air, do we need ventilation,
    crack a window, cracking a window, crack the window, break for air, ventilating,
    windows need opening, window needs opening, opening the door, let some fresh air in,
    let fresh air in, airing out, need some fresh air, needs some fresh air, need some air,
    needs some air, need airing, needs airing, aerate, air it
  `,
  heating: `
    heating, turn the heating on, heater, turn the heating up, turn on the heat, jacket, sweater,
    jumper, put on a jumper, bring a jacket, wear a jacket, bring a sweater, radiator, coat,
    turn up the heat, turn the heat up, turn the heat on, being heated, turned the heating up,
    turned the heating down, turned up the heating, turned down the heating, cardigan
  `,
  act: `
    make, put, turn, turn on, turn off, switch, switch on, switch off, start, stop, play, order,
    unlock, open, close, shut, send, print, remind, remind me, buy, bring me, bring, schedule,
    restart, reboot, delete, make me, make coffee, message, email, lower, raise, increase, decrease,
    dim the, activate, deactivate, enable, disable, power, sing, reset, add, can you turn,
    could you turn, can you open, can you switch, tell ana, please turn, please switch, please open,
    call me, open a window, open the window, open windows, open the windows, cool down the,
    warm up the, heat up the, heat the, cool the, crank, crank up, crank the, whack, reduce, bump
  `,
  book: `
    meeting over, meeting finished, meeting done, meeting ended, next meeting, meetings,
    meeting still going, meeting start, book, bookings, reserve, reservation, cancel, move my,
    reschedule, postpone
  `,
  topic: `
    hvac, ac, aircon, air con, air conditioning, air conditioner, fan, wifi, wi fi, wlan, internet,
    vpn, printer, scanner, projector, coffee, coffee machine, coffee maker, milk, lunch, dinner,
    breakfast, food, snacks, fruit, menu, pizza, beer, cake, weather, rain, snow, outside, outdoors,
    parking spot, car, bike, train, bus, traffic, password, calendar, agenda, schedule, boss,
    manager, ceo, salary, payroll, holiday, vacation, invoice, email, emails, email address,
    phone number, number of the, news, joke, football, in charge, toilet paper, mail, post, package,
    parcel, delivery, keys, what time is it, what day is it, what date is it, slack, dishwasher,
    fridge, microwave, elevator, lift, website, leak, flood, alarm, smoke, smoke detector, fire,
    electricity, power cut, water, carbon monoxide, toilet, desk, hot desk, seat, chair,
    standing desk, whats for lunch, what is for lunch, whats for dinner, smell smoke, smell, smelly,
    stink, locked, unlocked, park, parking space, taxi, bus stop, charged, charging, charger,
    wheres my phone, where is my phone, wheres my laptop, where is my laptop, my charger, my mug,
    my wallet, my bag, sunscreen, umbrella, sunglasses, the freezer, the oven, go for lunch,
    go for dinner, go for drinks, gaps, serviced, how long is the queue, whos right, who is right,
    spending on, spend on, heating bill, heating costs
  `,
  register: `
    register, sign up, add my phone, remove my phone, unregister, forget me, remove me,
    delete me, add myself, add me, deregister, track me, tracking me, tracked, enroll
  `,
};
