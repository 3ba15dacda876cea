/** Questions that were once misunderstood, and how the answer of the firm's office begins. */
export const MISUNDERSTOOD: readonly (readonly [question: string, begin: string])[] = [
  ["somewhere cool that isn't the lab?", "Cold (1): reception (18.4 degrees)."],
  [
    "what's the gap between the warmest and coldest room",
    "Server room: 27.3 degrees.\nLab: 25.6 degrees.\nMeeting room:",
  ],
  [
    "kitchen humidity since monday pls",
    "Kitchen, since yesterday: 44 percent humidity to 52 percent",
  ],
  [
    "reception pi is sluggish, what's the load",
    "I don't know that, only whether a Pi works. For more, run",
  ],
  [
    "the heater of meeting room is open or closed?",
    "Meeting room: heating is off (since Saturday 09:30). The",
  ],
  ["is the meeting room co2 sensor broken?", "meeting-room-pi is online. Working sensors: 1."],
  [
    "been in the meeting room 2 hours, should we take a break for air?",
    "Yes, the air is stuffy in meeting room (1280 ppm of CO2).",
  ],
  [
    "quando foi que a cozinha esquentou assim",
    "Kitchen não esteve quente no último dia. O mais próximo foi",
  ],
  ["what time was the first movement in the kitchen today", "First motion: kitchen (09:00)."],
  ["kitchen humidity going up or down?", "Kitchen: 52 percent humidity, an hour ago 52 percent"],
  [
    "há mais co2 no open space ou na sala de reuniões",
    "Meeting room: 1280 ppm de CO2. Open space: 840 ppm de CO2.",
  ],
  [
    "how far did meeting room co2 rise in the past 30 min",
    "Meeting room, the last 30 minutes: 1280 ppm of CO2.",
  ],
  ["please tell me how is the air in room of meetings", "Meeting room: 1280 ppm of CO2, stuffy."],
  ["how warm was the kitchen two hours ago", "Kitchen, 13:30: 21.1 degrees."],
  ["worth cracking a window?", "Yes, the air is stuffy in meeting room (1280 ppm of CO2) and"],
  ["is the lab drier than the other rooms", "Server room: 30 percent humidity.\nLab: 35 percent"],
  [
    "kitchen min and max temp last 24h",
    "Kitchen, the last 24 hours: 18.5 degrees to 21.8 degrees.",
  ],
  [
    "tô derretendo, me indica um canto fresco",
    "Experimenta kitchen: deve estar livre, com 21,8 graus. Também",
  ],
  [
    "did reception drop below 17 degrees last night",
    "Yes. The lowest was 15.6 degrees in reception, yesterday",
  ],
  ["co2 in the library yesterday", 'I don\'t know "library". The rooms are kitchen, reception,'],
  ["meeting room windows are fogged up, what's the humidity", "Meeting room: 48 percent humidity."],
  ["where is all that noise coming from", "The noisiest room is meeting room: 57 decibels."],
  ["great, have a nice evening", "You're welcome!"],
  ["list rooms from warm to cold", "Server room: 27.3 degrees.\nLab: 25.6 degrees.\nMeeting room:"],
  ["how does this thing work", 'You can ask about rooms ("meeting room temperature", "warmest'],
  ["just came from the kitchen, is reception chilly too?", "Yes. Reception: 18.4 degrees."],
  [
    "we opened the door, is meeting room co2 dropping yet?",
    "Meeting room: 1280 ppm of CO2, an hour ago 1280 ppm of CO2.",
  ],
  [
    "is the garage colder than the lab",
    'I don\'t know "garage". The rooms are kitchen, reception,',
  ],
  [
    "can I close the window now, it's getting cold",
    "I am not sure that I understood you:\nKitchen: 21.8 degrees,",
  ],
  ["should we put the fan on in the kitchen", "I know of no fan in kitchen."],
  ["is the lab hotter than it's meant to be", "I don't know: there is no target for lab."],
  [
    "clients arriving in ten, how are things in the meeting room",
    "Meeting room: 24.2 degrees, 48 percent humidity, 1280 ppm of",
  ],
  ["courier's coming, is there someone at reception", "Yes. Reception: somebody is there."],
  [
    "why is reception so cold if the heating's on",
    "Reception: heating is on (since Saturday 09:30). The",
  ],
  ["kitchen numbers look frozen, is its pi alive?", "kitchen-pi is online. Working sensors: 1."],
  ["how hot is the pi in the lab", "I don't know that, only whether a Pi works. For more, run"],
  ["somebody has been in the kitchen before 7?", "No. There was no motion 00:00-07:00 in kitchen."],
  [
    "has the kitchen been loud for long?",
    "Kitchen was not noisy in the last day. The closest was 38",
  ],
  ["o aquecedor do lab tá funcionando", "Não conheço aquecimento em lab."],
  [
    "we're all yawning in the meeting room, is it the air?",
    "Meeting room: 1280 ppm of CO2, stuffy.",
  ],
  [
    "quantos dispositivos estão ligados à rede",
    "Dispositivos registados na rede: 7.\nDispositivos na rede que",
  ],
  ["since when is reception this cold", "Reception has been cold for more than a day. Now: 18.4"],
  ["any stale readings?", "attic-pi has been offline for 5 hours.\nThe other 7 Pis are"],
  ["does reception need more heating", "Yes. Reception: 18.4 degrees."],
  ["when did Priya leave", 'I don\'t know: no room or registered person is called "priya".'],
  [
    "ordering pizza, how many of us are here",
    "5 people in the office: Bruno, Carla, David, Sofia and",
  ],
  [
    "anyone still there? forgot my keys",
    "Yes. 5 people in the office: Bruno, Carla, David, Sofia and",
  ],
  ["which rooms are being heated now", "Reception: heating is on (since Saturday 09:30). The"],
  [
    "is anything using 192.168.1.50? need a static address",
    "I don't know: no registered device or Pi is called",
  ],
  ["tem alguém no banheiro?", 'Não conheço "banheiro". As salas são kitchen, reception,'],
  [
    "o co2 tá baixando na sala de reunião?",
    "Meeting room: 1280 ppm de CO2, há uma hora 1280 ppm de CO2.",
  ],
  ["tô com sono, o open space tá abafado?", "Sim. Open space: 840 ppm de CO2."],
  ["temp and humidity in the lab", "Lab: 25.6 degrees and 35 percent humidity."],
  ["desligaram o aquecimento da receção?", "Reception, aquecimento: ligado (desde sábado 09:30)."],
  ["wich has less co2, lab or meeting room", "Lab: 470 ppm of CO2. Meeting room: 1280 ppm of CO2."],
  ["is any room below target", "Reception: the target is 21.5 degrees, set by Carla. Now:"],
  ["reception temp half an hour ago", "Reception, 15:00: 18.4 degrees."],
  [
    "we're all sleepy in the open space, what should we do",
    "Yes, the air is stuffy in open space (840 ppm of CO2).",
  ],
  ["should I turn the heat up in reception", "Yes. Reception: 18.4 degrees."],
  ["can't ssh into the open space pi, is it up?", "open-space-pi is online. Working sensors: 1."],
  [
    "is there somebody else than David in office",
    "Yes. 4 people in the office: Bruno, Carla, Sofia and",
  ],
  ["sort rooms from quiet to loud", "Lab: 34 decibels.\nKitchen: 38 decibels.\nReception: 44"],
  [
    "quero um lugar fresquinho pra sentar",
    "Experimenta kitchen: deve estar livre, com 21,8 graus. Também",
  ],
  [
    "we've been in the meeting room for two hours, should we take a break and let some air in",
    "Yes, the air is stuffy in meeting room (1280 ppm of CO2).",
  ],
  [
    "When did the temperature drop in the open space?",
    "Open space was not cold in the last day. The closest was 19.5",
  ],
  [
    "quando foi que o co2 disparou no open space",
    "Open space está abafada desde 09:00. Agora: 840 ppm de CO2.",
  ],
  ["tô congelando, pra qual sala eu vou?", "A sala livre mais quente é lab: 25,6 graus."],
  [
    "has this week been colder than last week in the office",
    "All rooms on average: 23.4 degrees now, 22 degrees the last 7",
  ],
  ["how long did the heating run today", "I don't know: for this question, I only know the"],
  ["como estão as coisas na cozinha", "Kitchen: 21,8 graus, 52 por cento de humidade, 560 ppm de"],
  [
    "did we leave the meeting room heater on last night",
    "I don't know: for this question, I only know the",
  ],
  ["precisa ligar o umidificador no open space?", "Não. Open space: 44 por cento de humidade."],
  [
    "list rooms hottest to coldest",
    "Server room: 27.3 degrees.\nLab: 25.6 degrees.\nMeeting room:",
  ],
  [
    "do the windows need openning anywhere",
    "Yes, the air is stuffy in meeting room (1280 ppm of CO2) and",
  ],
  ["were is the air freshest", "The freshest room is lab: 470 ppm of CO2."],
  ["who arrived after 10", "In, by arrival: Bruno (08:30), Carla (08:42), David (08:54),"],
  [
    "workshop starts soon, should I ventilate the meeting room first",
    "Yes, the air is stuffy in meeting room (1280 ppm of CO2).",
  ],
  [
    "recommend a spot for reading, not too hot",
    "Try kitchen: it is probably free, with 21.8 degrees. Also",
  ],
  ["is the kitchen humid enough to worry about mould", "Kitchen: 52 percent humidity."],
  [
    "is anybody in the lab, kitchen or reception",
    "Lab: probably free, no motion for 6 hours.\nKitchen: probably",
  ],
  [
    "Finished soldering in the lab, can I lock up?",
    "No. 5 people in the office: Bruno, Carla, David, Sofia and",
  ],
  ["In the last 8 hours, has anybody been in the lab?", "Yes. Last motion: lab"],
  ["Tomorrow, is the lab free?", "I don't know the future. Now:\nLab: probably free, no motion"],
  [
    "was anybody in the lab later than 8 pm yesterday",
    "No. There was no motion yesterday 20:00-00:00 in",
  ],
  ["which rooms were used today", "Last motion: reception (15:25), meeting room (15:25), open"],
];
