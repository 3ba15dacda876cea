import type { SendMailOptions } from "nodemailer";
import { cutToBytes } from "#base/bytes/bytes";
import { visibleText } from "#base/text/visible-text";
import type { EmailSettings } from "#config/integrations/email";
import { isUrgent, type Notification, textOf } from "../notifier.ts";

const SUBJECT_BYTES_MAX = 120;
/** A large outage has hundreds of causes, and servers limit the size of a header. */
const REFERENCES_MAX = 10;

/** Turns notifications into plain-text e-mails, with each all-clear in the thread of its alert. */
export class Composer {
  /** The Message-ID of the open alert in each thread. */
  private readonly alerts = new Map<string, string>();

  constructor(
    private readonly settings: Pick<EmailSettings, "from" | "recipients">,
    private readonly idOf: (...words: readonly string[]) => string,
  ) {}

  /** Each attempt to send a notification gets the same Message-ID. */
  mail(message: Notification): SendMailOptions {
    const { from, recipients } = this.settings;
    const text = message.room === undefined ? message.text : textOf(message);
    const to = message.recipient === undefined ? recipients : [message.recipient];
    return {
      from: { name: "Watercooler", address: from },
      to: to.map((address) => ({ name: "", address })),
      subject: `[Watercooler] ${subjectOf(message.type, text)}`,
      text: `${text}\n`,
      messageId: this.messageId(message.id),
      ...this.threadOf(message),
      ...(isUrgent(message) && { priority: "high" }),
      // These keep out-of-office replies away. Exchange has its own header for that.
      headers: { "Auto-Submitted": "auto-generated", "X-Auto-Response-Suppress": "All" },
    };
  }

  /**
   * An alert and its all-clear both refer to an id that is derived from their cause. That joins
   * them even if the all-clear comes from another Pi, which does not know the alert's Message-ID.
   */
  private threadOf({ type, id, causes = [], recipient = "" }: Notification): SendMailOptions {
    const threads = causes
      .toSorted()
      .slice(0, REFERENCES_MAX)
      .map((cause) => this.messageId(this.idOf("thread", recipient, cause)));
    if (type === "alert") {
      for (const thread of threads) this.alerts.set(thread, this.messageId(id));
      return { references: threads };
    }

    const alerts = new Set(threads.flatMap((thread) => this.alerts.get(thread) ?? []));
    const references = [...threads, ...alerts];
    const inReplyTo = references.at(-1);
    return inReplyTo === undefined ? {} : { references, inReplyTo };
  }

  private messageId(id: string): string {
    return `<${id}@${this.settings.from.split("@")[1]}>`;
  }
}

/** One line without control characters, so that no name can add a header. */
function subjectOf(type: Notification["type"], text: string): string {
  const [first = "", ...rest] = text.split("\n");
  const summary = type === "report" ? first.replace(/:$/, "") : `${first} ${rest.join("; ")}`;
  const line = visibleText(summary).trim();
  const cut = cutToBytes(line, SUBJECT_BYTES_MAX);
  return cut === line ? line : `${cut}…`;
}
