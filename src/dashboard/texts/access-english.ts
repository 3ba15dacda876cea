/** The texts for administrators. They are loaded when somebody needs them. */
export const accessEnglish = {
  password: "Password",
  signInHelp: "For administrators. You stay signed in until you close or reload this page.",
  demoHelp: "This is a demo, so the name and the password are filled in.",
  wrongPassword: "The name or the password is wrong.",
  forgot: "Forgot your password?",
  getNewPassword: "Get a new password",
  askOwner:
    "For a new password, ask the owner. Under Setup, Access, she chooses “New password” " +
    "beside your name, and lets you type one.",
  ownerNeedsKey: "If you are the owner, enter the recovery key that you saved during the setup.",
  keyIsOnPi: "If you have not saved it, run this on the first Pi: sudo watercooler recovery-key",
  allStays: "All settings, links and Pis stay.",
  keyWarning:
    "Without HTTPS, a false page could steal this key. " +
    "It is safer to run this command with your name, on your computer or on a Pi:",
  keyCommand: "watercooler recovery-key --owner NAME",
  keyHasTypo: "The recovery key has a typo. It has eleven groups of five characters.",
  keyOfOtherOffice: "This recovery key belongs to another office.",
  ownerIsCalled: (name: string) => `The owner is called ${name}. Enter that name.`,
  noOwner:
    "This office has no administrator yet. " +
    "Open the link that “sudo watercooler status” shows on the first Pi.",
  setupTitle: "Set up your office",
  setupHelp: "You become the owner, the first administrator. Your colleagues see your name.",
  setUp: "Become the owner",
  wrongCode: "This setup link was not accepted. Check that the first Pi is on, and use its link.",
  passwordHelp: (length: number) =>
    `Write down these six words, or type a strong password of at least ${length} characters.`,
  weakPassword:
    "This password is too easy to guess. Use five or more unrelated words, or a password manager.",
  showPassword: "Show what I typed",

  firstSteps: "First steps",
  hideSteps: "Hide the steps",
  addPiHelp:
    "A join code lets new Pis into this office. You get one line to paste on each of them.",
  uses: "Number of Pis",
  createCode: "Create a join code",
  pasteLine: "Paste this line into a terminal on the new Pi. It is shown only now.",
  pasteUpdate: "Paste this line into a terminal on each Pi that you want to update.",
  takeFrom: "Take Watercooler from",
  theRelease: "The published release",
  choosePi: "Choose a Pi",
  chooseTrusted: "Choose a Pi that you trust: it gets root rights on the Pi that runs the line.",
  fromRelease: "The server in this line gets root rights on your Pi. Check its address.",
  getsRoot: (pi: string) =>
    `"${pi}" gets root rights on the Pi that runs this line. Go on only if you trust it.`,
  sourceSilent: (pi: string) => `"${pi}" does not answer this browser. Choose another Pi.`,
  noPackage: (pi: string) =>
    `"${pi}" has no package file to pass on. Choose another Pi, or install Watercooler as on ` +
    "the first Pi (docs/getting-started.md, step 3).",
  installedAlready: "If Watercooler is installed on the new Pi already:",
  waitingForPi: "Waiting for the new Pi …",
  hasJoined: "has joined.",
  copy: "Copy",
  copied: "Copied",
  addSensor: "Add a sensor",
  addSensorHelp:
    "Switch a Pi off, connect the sensor and switch it on. Most sensors then work by themselves.",
  registerYourPhone: "Register your phone",
  phoneHelp: (host: string) =>
    `On the office Wi-Fi, scan this code with your phone or open ${host}.`,
  isMyPhone: "This is my phone",
  saveKey: "Save the recovery key",

  titles: {
    administrators: "Administrators",
    links: "Links",
    "join-codes": "Join codes",
    "recovery-key": "Recovery key",
    log: "Who changed what",
  },
  helps: {
    administrators: "They can change everything. Only the owner adds and removes them.",
    links: "A link lets a colleague, a wall screen or a script do more, or work from elsewhere.",
    "join-codes": "A join code lets new Pis into this office.",
    "recovery-key": "It gives the owner a new password, or names a new owner.",
    log: "The newest change comes first.",
  },

  owner: "Owner",
  addAdministrator: "Add an administrator",
  newPassword: "New password",
  changePassword: "Change my password",
  passOn: "Pass the password on before you save, or let your colleague type one here.",
  canSignIn: (name: string) => `${name} can now sign in with this password.`,
  remove: "Remove",
  whatStays: (name: string) => `What ${name} has set stays. All join codes of ${name} end.`,
  linksStop: (name: string) => `${name} made these links. They stop, unless you tick them.`,
  addedPis: (name: string, pis: string) =>
    `${name} added these Pis: ${pis}. They stay, so remove those that you don't know.`,
  suspectPis: "These Pis share a code that was used too often. They leave, unless you tick them.",
  changeSecrets: (name: string, secrets: string) =>
    `Change these secrets, which ${name} may know: ${secrets}.`,
  calendarOf: (room: string) => `Address of the calendar of ${room}`,
  passwordOf: (device: string) => `Password of ${device}`,
  linksStopped: (links: string) => `These links have stopped: ${links}.`,
  changesLost: (count: number) => `This Pi was full. Changes that were lost: ${count}.`,
  endSsh: (name: string) => `If ${name} can log in to a Pi with ssh, end that too.`,
  isRemoved: (name: string) => `${name} is no longer an administrator.`,

  addLink: "Add a link",
  linkFor: "Who or what is it for?",
  role: "It allows",
  roles: { use: "Set targets and switch", view: "View", push: "Send readings" },
  place: "It can change",
  validFor: "Valid for",
  days: (days: number) => (days === 1 ? "1 day" : `${days} days`),
  noEnd: "No end",
  until: (date: string) => `Until ${date}`,
  ended: "Ended",
  madeBy: (name: string) => `Made by ${name}`,
  createLink: "Create link",
  shownOnce: "Pass this link on now. It is not shown again, and anybody who has it can use it.",
  revoke: "Revoke",
  revokeLink: (name: string) =>
    `Revoke the link “${name}”? It stops working at once. All that was set with it stays.`,
  usesLink: (name: string) => `This browser uses the link “${name}”.`,
  forgetLink: "Forget it",

  usedBy: (used: number, uses: number) => `${used} of ${uses} used`,
  codeStates: { "used-up": "Used up", expired: "Ended", revoked: "Revoked" },
  overused: "More Pis have joined than the code allows. A card may be stolen.",
  whichStay:
    "These Pis joined with that code or through that Pi. Tick those that you know. The others " +
    "lose their access until they join with a new code.",
  unseenGo: (ids: string) => `These Pis were admitted but never seen, and are removed: ${ids}`,
  revokeCode: "Revoke this join code? You choose which of its Pis stay.",

  keyIsUnsaved: "Without this key, a forgotten password locks the owner out. Only she can see it.",
  showKey: "Show the recovery key",
  keyOnPaper:
    "It belongs in the firm’s safe: it gives full control, and a copy works for ever. " +
    "To use it, choose “Forgot your password?” " +
    "when you sign in, or run: watercooler recovery-key --owner NAME",
  print: "Print",
  haveSaved: "I have printed it or written it down",
  deleteKey: "Delete it from the Pis",
  keyIsSaved: "The owner has saved the recovery key. No Pi has it any more.",

  through: (time: string, pi: string) => `${time}, through ${pi}`,
  showOlder: "Show older changes",
  notVerified: "Not verified: only this Pi says so",
};

export type AccessTexts = typeof accessEnglish;
