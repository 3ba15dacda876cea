// Shows links as QR codes in the terminal, so that people can open them on a phone.

import { renderUnicodeCompact } from "uqr";

/** Draws a QR code with Unicode block characters. */
export function qr(text: string): string {
  return renderUnicodeCompact(text, { border: 2, ecc: "L" });
}

/** Returns the message that shows the setup link to the person who installed the first Pi. */
export function setupText(link: string): string {
  return (
    "Open this link to set up your office. You can only use it once:\n\n" +
    `    ${link}\n\n` +
    `${qr(link)}\n`
  );
}
