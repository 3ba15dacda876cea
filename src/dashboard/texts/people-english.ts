/** The texts of the page of people. They are loaded with it. */
export const peopleEnglish = {
  noPhones: "Nobody has registered a phone yet. Register yours below.",
  isIn: "In",
  isAway: "Away",
  since: (time: string) => `since ${time}`,
  lastSeen: (time: string) => `last seen ${time}`,
  sharedDevice: (mac: string) =>
    `${mac} does not count: several devices use it, for example behind a Wi-Fi repeater.`,
  myPhone: "My phone",
  staysRegistered: "How to stay registered",
  whyRegister:
    "Open this page on your phone, on the office Wi-Fi. Everybody on this network who can open " +
    "this page, and anybody with a link, then sees your name, your phone's address, whether you " +
    "are in, since when, and sometimes the room. Only administrators see when you were last " +
    "here, but others can keep their own record. You can remove your name any time.",
  findingDevice: "Looking for your device …",
  tryAgain: "Try again",
  thisDevice: "This device:",
  registeredTo: (name: string) => `registered to ${name}`,
  yourName: "Your name",
  nameKnown: (name: string) =>
    `${name} is registered already. If that is you, enter the code that your other device shows ` +
    "here, or ask an administrator. If not, add your last name.",
  deviceCode: "Code",
  anotherDevice: "Add another device",
  enterCode: (code: string) => `Open this page on it, and enter your name and the code ${code}.`,
  register: "Register",
  addressChanged: (name: string) => `This device has a new address. Are you still ${name}?`,
  areYou: (name: string) => `Are you ${name}?`,
  stillMe: (name: string) => `Yes, I am ${name}`,
  registered: (name: string) => `Done. ${name} is shown as in while this phone is in the office.`,
  removePhone: "Remove my phone",
  phoneRemoved: "Removed from all Pis.",
  privateAddress:
    "Your phone uses a private Wi-Fi address and may change it. You are then shown as away until " +
    "you open this page again. To keep the same address on the office Wi-Fi:",
  iphone: "Settings › Wi-Fi › ⓘ beside the office network › Private Wi-Fi Address › Fixed or Off",
  android: "Settings › Wi-Fi › the office network › ⚙ › Privacy › Use device MAC",
  renamed: (from: string, to: string) => `${from} is now called ${to}.`,
  unknown: (reason: string | undefined) => (reason ? `Unknown: ${reason}` : "Unknown"),
  remove: "Remove",
  confirmRemoval: (name: string) => `Remove ${name}? All Pis forget this name and its devices.`,
  removed: (name: string) => `${name} was removed.`,

  deviceProblems: {
    tooFar:
      "This Pi is in another network, and can't tell whose device this is. Use the browser in " +
      "which you registered, or open the page of a Pi in your network.",
    notSeen:
      "No Pi sees this device. Connect it to the office Wi-Fi, without a VPN, and try again.",
    shared:
      "Several devices share this address, for example behind a Wi-Fi repeater. Connect to the " +
      "office Wi-Fi directly, and try again.",
    noPi:
      "This device is in a network without a Pi, so no Pi can see when you are in. Use the " +
      "Pis' Wi-Fi, or ask an administrator to connect a Pi to this network.",
  },
  codeHelp: "The code has 8 digits.",
  wrongCode: (name: string) =>
    `The code was not accepted for ${name}. Check it and try again later, or ask an administrator.`,
  askAdministrator: "Ask an administrator",
  waiting: (name: string) =>
    `You have asked to be registered as ${name}. Tell an administrator to sign in and open People.`,
  requests: "Waiting for you",
  claims: (name: string) => `Somebody asks to register a device as ${name}.`,
  unchecked: (name: string) => `Nobody has checked this. Ask ${name} first.`,
  giveTo: (name: string) => `Give to ${name}`,
  confirmGiving: (name: string, mac: string) =>
    `Is ${mac} the device of ${name}? Its user can then act as ${name}.`,
};
