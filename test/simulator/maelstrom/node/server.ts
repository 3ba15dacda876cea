import type { Random } from "#base/random";
import { type Millis, SECOND_MS } from "#base/time/time";
import { LINK_TYPES } from "./links.ts";
import { Mesh } from "./mesh.ts";
import { areTexts, type Body, ERROR, parseEnvelope, RequestError } from "./protocol.ts";
import type { Setting } from "./settings.ts";
import type { Timing } from "./timing.ts";
import type { Workload } from "./workloads.ts";

/**
 * Pause after "init" before a node contacts the others. Maelstrom starts all processes in parallel,
 * and stops reading from a node that sends something to one that has not started yet.
 */
const START_MS: Millis = SECOND_MS;
/** "init" is answered when all nodes have connected, or after half of Maelstrom's time limit. */
const INIT_MS_MAX: Millis = 5 * SECOND_MS;
const INIT_CHECK_MS: Millis = 50;

export interface ServerOptions {
  readonly workload: Workload;
  readonly setting: Setting;
  readonly timing: Timing;
  readonly random: Random;
  /** Writes one line to standard output. */
  write(line: string): void;
}

/** A node that speaks Maelstrom's protocol. */
export class Server {
  private name = "";
  private mesh: Mesh | undefined;
  private readonly linkTypes = new Set(Object.values(LINK_TYPES));
  /** Number of invalid lines. */
  unread = 0;

  constructor(private readonly options: ServerOptions) {}

  line(text: string): void {
    const envelope = parseEnvelope(text);
    if (envelope === undefined) {
      this.unread += 1;
      return;
    }
    const { src, body } = envelope;
    if (this.linkTypes.has(body.type)) this.mesh?.receive(src, body);
    else if (body.in_reply_to === undefined) this.answer(src, body);
  }

  private answer(to: string, request: Body): void {
    const { msg_id: in_reply_to } = request;
    try {
      const reply = request.type === "init" ? this.init(request) : this.reply(request);
      const send = () => this.send(to, { type: `${request.type}_ok`, in_reply_to, ...reply });
      if (request.type === "init") this.whenConnected(send);
      else send();
    } catch (error) {
      if (!(error instanceof RequestError)) throw error;
      this.send(to, { type: "error", in_reply_to, code: error.code, text: error.message });
    }
  }

  private reply(request: Body): object {
    if (this.mesh === undefined) {
      throw new RequestError(ERROR.temporarilyUnavailable, '"init" must come first');
    }
    // HyParView chooses its own neighbours, so the suggested topology is not needed.
    if (request.type === "topology") return {};
    const reply = this.options.workload(this.mesh, request);
    if (reply !== undefined) return reply;
    throw new RequestError(ERROR.notSupported, `this workload has no request "${request.type}"`);
  }

  private init({ node_id: self, node_ids: nodes }: Body): object {
    if (this.mesh !== undefined) throw new RequestError(ERROR.abort, '"init" was already received');
    if (typeof self !== "string" || !areTexts(nodes)) {
      throw new RequestError(ERROR.malformedRequest, '"node_id" and "node_ids" are required');
    }
    const { setting, timing, random } = this.options;
    this.name = self;
    const send = (to: string, body: Body) => this.send(to, body);
    const mesh = new Mesh({ self, nodes, setting, timing, random, send });
    this.mesh = mesh;
    timing.after(START_MS, () => mesh.start());
    return {};
  }

  /** Waits until the nodes have connected, so that the test starts with a complete mesh. */
  private whenConnected(then: () => void): void {
    const { timing } = this.options;
    const untilMs = timing.nowMs() + INIT_MS_MAX;
    const check = () => {
      const done = this.mesh?.isWhole() === true || timing.nowMs() >= untilMs;
      if (done) then();
      else timing.after(INIT_CHECK_MS, check);
    };
    check();
  }

  private send(dest: string, body: Body): void {
    this.options.write(JSON.stringify({ src: this.name, dest, body }));
  }
}
