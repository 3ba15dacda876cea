// Explains why a connection to a Pi has failed. Commands, joining Pis and `doctor` share the texts.

import { isTailnetHost } from "./private-networks.ts";

/** The Pi that could not be reached. */
export interface Destination {
  /** A name, or an IP address without brackets. */
  readonly host: string;
  readonly port: number;
  /** Which of the Pi's ports was wanted: that of the dashboard, or that for other Pis. */
  readonly service: "api" | "mesh";
}

/** The Pi has refused a TLS connection, because it came from a public address. */
export const PUBLIC_ADDRESS = "PUBLIC_ADDRESS";
/** Something listens at the port, but it does not speak TLS. */
export const NOT_TLS = "NOT_TLS";
/** Something listens at the port, but its answer is not that of a Pi. */
export const OTHER_PROGRAM = "OTHER_PROGRAM";

const USUAL_PORTS = {
  api: "A Pi usually serves both HTTP and HTTPS on port 8080. Port 7946 is only for other Pis.",
  mesh: "Pis usually connect to each other on port 7946, not on the dashboard's port.",
};

/** Returns the code for a socket error: a system or Node.js code, or one of the constants above. */
export function failureCode({
  code,
  message,
}: Error & { readonly code?: string | undefined }): string {
  if (/alert access denied/.test(message)) return PUBLIC_ADDRESS;
  if (/wrong version number|packet length too long/.test(message)) return NOT_TLS;
  if (code?.startsWith("HPE_") || /Unexpected server response/.test(message)) return OTHER_PROGRAM;
  if (code === "ABORT_ERR" || /timed out/.test(message)) return "ETIMEDOUT";
  return code ?? message;
}

/** Explains in full sentences what a result of `failureCode` means, and what to do about it. */
export function explainFailure(code: string, destination: Destination): string {
  const { host, port, service } = destination;
  switch (code) {
    case "ECONNREFUSED":
      return (
        `The connection to port ${port} was refused. Check the port number. ` +
        'Then run "sudo watercooler doctor" on the Pi to check that Watercooler is ' +
        "running and that no firewall is blocking the port."
      );
    case "ETIMEDOUT":
      return `The connection timed out. ${unreachableAdvice(destination)}`;
    case "EHOSTUNREACH":
    case "EHOSTDOWN":
      return `That address is unreachable. ${unreachableAdvice(destination)}`;
    case "ENETUNREACH":
    case "EADDRNOTAVAIL":
      return "This computer has no route to that network. Connect to the office network or VPN.";
    case "EPERM":
    case "EACCES":
      return `A firewall blocked the connection. Allow this computer to use TCP port ${port}.`;
    case "ENOTFOUND":
    case "EAI_AGAIN":
      return `The host name ${host} couldn't be found. ${nameAdvice(host)}`;
    case "ECONNRESET":
    case "EPIPE":
      return (
        "The connection was closed without a response. The Pi may be busy or restarting, or the " +
        `port may be wrong. ${USUAL_PORTS[service]}`
      );
    case NOT_TLS:
      if (service === "api") return `Port ${port} does not use HTTPS. Use http:// in the address.`;
      return explainFailure(OTHER_PROGRAM, destination);
    case OTHER_PROGRAM:
      return `Another program is responding on port ${port}. ${USUAL_PORTS[service]}`;
    case PUBLIC_ADDRESS:
      return (
        "The Pi refused the connection, because it came from a public IP address. Connect " +
        "through a VPN, or add your network to accept_from in that Pi's configuration file."
      );
    default:
      return `The connection failed (${code}). Check the address.`;
  }
}

function unreachableAdvice({ host, port }: Destination): string {
  const doctor = 'Run "sudo watercooler doctor" on the Pi';
  const firewall = `${doctor} and check whether its firewall is blocking port ${port}.`;
  if (isTailnetHost(host)) {
    return (
      'Run "tailscale status" to check that both computers are online. Make sure that the ' +
      `access rules of your tailnet allow TCP port ${port}. ${firewall}`
    );
  }

  return (
    "Check that the address is correct, that the Pi is on, and that this computer is connected " +
    "to the office network or VPN. Guest Wi-Fi networks often block connections between hosts " +
    `("client isolation"). ${firewall}`
  );
}

function nameAdvice(host: string): string {
  const otherwise = "Check the spelling, or use the Pi's IP address.";
  if (isTailnetHost(host))
    return `This name only works with Tailscale and MagicDNS turned on. ${otherwise}`;
  if (!/\.local\.?$/i.test(host)) return otherwise;
  return `Names that end in .local only work within one subnet, and not over a VPN. ${otherwise}`;
}
