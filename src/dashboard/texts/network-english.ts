const plural = (count: number, one: string, many: string) => `${count} ${count === 1 ? one : many}`;

/** The texts of the network's page. They are loaded with it. */
export const networkEnglish = {
  counts: (all: number, here: number) => `${plural(all, "device", "devices")}, ${here} seen now`,
  searchHelp: "Name, address or maker",
  show: "Show",
  filters: { all: "All", here: "Seen now", unknown: "No name", newest: "Newest" },
  isNew: "New",
  firstSeen: (time: string) => `first seen ${time}`,
  found: (count: number) =>
    count === 0 ? "No device matches." : plural(count, "device matches.", "devices match."),
  noHosts: "No devices to show. The Pis have found none yet, or you may not see them from here.",
  showMore: "Show more",
  shown: (shown: number, all: number) => `${shown} of ${all}`,
  here: "Seen now",
  gone: "Not here",
  watched: "Watched",
  nameSources: {
    administrator: "Named by an administrator",
    device: "Name from Devices",
    mdns: "Name from the device itself (mDNS)",
    dns: "Name from the network (DNS)",
  },

  whatAdministratorsDo: "Administrators can name a device, watch it, or give it to a person.",
  edit: "Edit",
  hostName: "Name of the device",
  nameExample: "e.g. Printer",
  watch: "Watch it: alert when it is gone",
  owner: "Person",
  ownerHelp: "Choose, or type a new name",
  givingHelp: "Colleagues see this person as in while the device is here.",
  give: "Give to this person",
  belongsTo: (name: string) => `This device shows when ${name} is in, so it can't be watched.`,
  takeFrom: (name: string) => `Remove from ${name}`,
  confirmTaking: (name: string) =>
    `Remove this device from ${name}? Without any device, ${name} is removed too.`,

  coverage: (covered: number, all: number) =>
    covered === all
      ? `The Pis search ${plural(all, "subnet", "subnets")}`
      : `The Pis search ${covered} of ${plural(all, "subnet", "subnets")}`,
  /** `pis`: the Pi that searches the subnet, or else all Pis in it. */
  subnetStates: {
    searched: (pis: string) => `Searched by ${pis}.`,
    "first-sweep": (pis: string) =>
      `${pis} is searching it for the first time. Devices may be missing for a few minutes.`,
    starting: (pis: string) => `The search begins in a moment (${pis}).`,
    off: (pis: string) =>
      `Not searched, so silent devices are missing. Switch on “Look for devices” under Setup, ` +
      `Access, or set “neighbours.search: yes” in watercooler.yaml on one of its Pis (${pis}).`,
    public: (pis: string) =>
      "Not searched, because its addresses are public. If the subnet is yours, set " +
      `“neighbours.search: yes” in watercooler.yaml on one of its Pis (${pis}).`,
    unreadable: (pis: string) =>
      `${pis} can't look for devices. That needs Linux with a working “ip”: install iproute2.`,
    "no-pi": (pis: string) =>
      `Not searched, because no Pi works there. Check the power and network of ${pis}.`,
  },
  partly: "It is too large to search completely, so a silent device may be missing.",
  otherSubnets:
    "Devices in other subnets, such as a guest Wi-Fi, can't be seen. Connect a Pi there too. " +
    "One Pi can have its cable in one subnet and its Wi-Fi in another.",
};
