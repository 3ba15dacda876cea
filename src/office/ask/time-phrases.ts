// People write a time in many ways. This file leaves one: "9:30", "90 minutes", and "20/11/2026"
// for a date, with 0 for a missing month or year.

const HOUR_WORDS = [
  ...["one|uma", "two|duas", "three|tr[eê]s", "four|quatro", "five|cinco", "six|seis"],
  ...["seven|sete", "eight|oito", "nine|nove", "ten|dez", "eleven|onze", "twelve|doze"],
];
const MONTH_WORDS = [
  ...["jan(?:uary|eiro)?", "feb(?:ruary)?|fev(?:ereiro)?", "mar(?:ch|[cç]o)?", "a[pb]r(?:il)?"],
  ...["may|maio", "jun(?:e|ho)?", "jul(?:y|ho)?", "aug(?:ust)?|agosto"],
  ...["sept?(?:ember)?|setembro", "oct(?:ober)?|outubro", "nov(?:ember|embro)?"],
  "dec(?:ember)?|dez(?:embro)?",
];

const HOUR = `(\\d\\d?|${HOUR_WORDS.join("|")})`;
const MONTH = `(${MONTH_WORDS.join("|")})`;
const DAY = "(\\d\\d?)(?:st|nd|rd|th)?";
const LENGTH = "\\w+ (?:minutes|mins|hours?|days?)";
const YEAR = "(?:,? (?:de )?(20[2-9]\\d))?";
const AT = "(at|around|since|before|after|until|till|[àa]s|pelas|das)";
const EARLY = "between 05:00 and 08:30";
/** Matches "was" or "were" earlier in the same clause. */
const WAS = "\\b(?:was|were)\\b[^,.?]*";
const DAYS = "\\b(?:week|weekend|month|days|semana|m[eê]s|dias)\\b";
/** Matches unless the question is about several days, because hours need one day. */
const ONE_DAY = `(?<!${DAYS}.*)(?!.*${DAYS})`;
/** What follows a time, and not "one" in "at one point". */
const END =
  "(?=\\s*(?:$|[?!,]|\\.(?!\\d))| (?:[ap]m|o.?clock|in|on|at|this|last|today|yesterday|and|to|" +
  "than|horas|hoje|ontem|d[ae]|n[ao]|e|[àa]s)(?!\\p{L}))";

type Replacement = (...parts: string[]) => string;

const PHRASES: readonly (readonly [string, Replacement])[] = [
  ["(?:an|one|1) hour and a half", () => "90 minutes"],
  ["(?:uma )?hora e meia", () => "90 minutos"],
  ["half (?:an )?hour", () => "30 minutes"],
  ["meia hora", () => "30 minutos"],
  ["(?:a )?couple (?:of )?(minutes|mins|hours|days|weeks)", (unit) => `2 ${unit}`],
  ["(?:a )?few (minutes|mins|hours|days|weeks)", (unit) => `3 ${unit}`],
  ["([uú]ltim[ao]s) (horas|dias)", (last, unit) => `${last} 3 ${unit}`],
  ["(?:during|in) (?:work|working|office|business) hours", () => "between 08:00 and 18:00"],
  [
    `(ha(?:s|ve) [^,.]* been [^,.]*) for (?:more than |over |at least )?${LENGTH}(?=\\W*$)`,
    (state) => `how long ${state}`,
  ],
  ["h[aá] mais de \\w+ (?:minutos|horas?|dias?)(?=\\W*$)", () => "há quanto tempo"],
  ["((?:[uú]ltimas|há) \\d+) ?h", (last) => `${last} horas`],
  ["(minutes|hours?|days?) back", (unit) => `${unit} ago`],
  [
    "(?:after|before|since|now that) (?:the window(?:.s| is| was| got| has been) open(?:ed)?|" +
      "(?:(?:we|i|they|someone|somebody) (?:opened|cracked)|opening) (?:the|a) windows?|" +
      "(?:we|i|they) aired(?: it)?(?: out)?|airing)",
    () => "since the airing",
  ],
  [
    "(?:desde que|depois que|depois de|antes de|agora que) (?:se )?" +
      "(?:abri(?:mos|ram|rem|rmos|u|r)? a janela|arej[aá](?:mos|ram|r))",
    () => "desde o arejamento",
  ],
  ["no hor[aá]rio de (?:expediente|trabalho)", () => "das 08:00 às 18:00"],
  [
    "(?<=(?:above|over|below|under) \\d+[^,.?]{0,20})all (morning|afternoon|night|week)",
    (time) => `the whole time ${time}`,
  ],
  ["(\\d+|last|past|an) ?hr", (count) => `${count} hour`],
  [
    "(?:after|since) (?:we|i|they) opened the ((?:\\w+ ){1,2})window",
    (room) => `since the airing ${room}`,
  ],
  ["early ((?:this|yesterday|(?:on )?\\w+day) morning)", (day) => `${EARLY} ${day}`],
  [`(?<=${WAS})early (yesterday|today|on \\w+day)`, (day) => `${EARLY} ${day}`],
  [`de manh[aã] cedo${ONE_DAY}`, () => "das 05:00 às 08:30"],
  [`(?<=${WAS})late (yesterday|on \\w+day)`, (day) => `${day} evening`],
  [`(?<=${WAS})after hours${ONE_DAY}`, () => "after 18:00"],
  ["(?<=(?:at[eé]|saiu|sa[ií]ram) )tarde(?= ontem| n[ao] )", () => "depois das 18:00"],
  [`(?:ao|no) fi(?:m|nal) d(?:a tarde|o dia)${ONE_DAY}`, () => "das 16:00 às 19:00"],
  [
    `(?<!(?:than|or|vs) )(?:during the day|in the daytime)${ONE_DAY}`,
    () => "between 08:00 and 18:00",
  ],
  [`(?<!(?:que|ou) )durante o dia(?! (?:todo|de|inteiro))${ONE_DAY}`, () => "das 08:00 às 18:00"],
  [`(?<=${WAS})just now`, () => "in the last 15 minutes"],
  [
    `(?<=\\b(?:was|has) any(?:one|body) (?:been|in|at|here|there) .*)recently`,
    () => "in the last hour",
  ],
  [
    "(?<=(?:highest|lowest) [^,?]*)ever(?: recorded| measured)?(?=\\W*$)",
    () => "in the last month",
  ],
  ["before lunch", () => "before noon"],
  ["antes d[eo] almo[cç]o", () => "antes do meio dia"],
  ["meia.noite", () => "0:00"],
  [`(?:half past|(?<=at )half) ${HOUR}`, (hour) => `${hourOf(hour)}:30`],
  [`quarter past ${HOUR}`, (hour) => `${hourOf(hour)}:15`],
  ["quarter to (?:12 ?pm|noon)", () => "11:45"],
  [`quarter to ${HOUR}`, (hour) => `${hourOf(hour) - 1 || 12}:45`],
  [`${AT} ${HOUR} e meia`, (at, hour) => `${at} ${hourOf(hour)}:30`],
  [`(between|from) ${HOUR} (and|to) ${HOUR}${END}`, (...words) => words.map(digits).join(" ")],
  [
    `(?!as |(?<!(?:antes|depois) )das duas(?! às))${AT} ${HOUR}${END}`,
    (at, hour) => `${at} ${digits(hour)}`,
  ],
  ["(\\d\\d?)h(\\d\\d)", (hour, minutes) => `${hour.padStart(2, "0")}:${minutes}`],
  [`(at|[àa]s|pelas|das) (\\d\\d?)(?: horas|(?<=at \\d+)h)`, (at, hour) => `${at} ${hour}:00`],
  [
    "(?<=(?:from|between|today|yesterday) )(\\d[\\d:]*(?:[ap]m)?) ?[-–] ?(\\d[\\d:]*)(?!-)",
    (from, to) => `${from} to ${to}`,
  ],
  [
    "(\\d[\\d:]*(?:[ap]m)?) ?[-–] ?(\\d[\\d:]* ?(?:[ap]m|today|yesterday))",
    (from, to) => `${from} to ${to}`,
  ],
  ["(20\\d\\d)-(\\d\\d)-(\\d\\d)", (year, month, day) => `${day}/${month}/${year}`],
  [`(?:dia )?${DAY} (?:of |de )?${MONTH}${YEAR}`, dateText],
  [`${MONTH} (?:the )?${DAY}${YEAR}`, (month, day, year) => dateText(day, month, year)],
  ["(?:dia|(on|em|since|desde)) (?!24/7)(\\d\\d?/\\d\\d?)", (on = "", date) => `${on} ${date}/0`],
  ["(?<=(?:no|o|desde) )dia (\\d\\d?)", (day) => `${day}/0/0`],
  // "How warm is it on the 3rd" is about a floor.
  [
    `(?<=\\b(?:was|were|did)\\b.* the )(\\d\\d?)(?:st|nd|rd|th)(?! \\w+day)${END}`,
    (day) => `${day}/0/0`,
  ],
];

/** Built with the first question, so that a node starts sooner. */
let rewrites: readonly ((text: string) => string)[] | undefined;

/** Functions that each write one kind of time or date in the form that the lexicon reads. */
export function timeRewrites(): readonly ((text: string) => string)[] {
  rewrites ??= PHRASES.map(([source, replacement]) => {
    const pattern = new RegExp(`(?<![\\p{L}\\d:/-])${source}(?![\\p{L}\\d:/])`, "giu");
    return (text) => text.replace(pattern, (_, ...found) => replacement(...found.slice(0, -2)));
  });
  return rewrites;
}

/** The place of a word in a list, from 1 on. 0 if it is not there. */
function placeIn(list: readonly string[], word: string): number {
  return 1 + list.findIndex((words) => new RegExp(`^(?:${words})$`, "iu").test(word));
}

function digits(word: string): string {
  return String(placeIn(HOUR_WORDS, word) || word);
}

function hourOf(word: string): number {
  return Number(digits(word));
}

function dateText(day: string, month: string, year = "0"): string {
  return `${day}/${placeIn(MONTH_WORDS, month)}/${year}`;
}
