import { useEffect, useState } from "preact/hooks";
import type { DemoDocument } from "../../node/demo/schemas.ts";
import { documentOf, errorText, send, type WriteResult } from "../connection/requests.ts";
import { piFetch } from "../connection/serving-pi.ts";
import { SecondaryButton } from "../shell/controls.tsx";
import { useInterval } from "../shell/use-now.ts";
import { roomName } from "../texts/format.ts";
import { useLocale } from "../texts/locale.ts";

/** How often to ask what each half knows. */
const REFRESH_MS = 1_000;
/** The targets to choose from in each half. */
const TARGETS_C = [20, 22, 24] as const;

type Half = DemoDocument["halves"][number];

/** Cuts the network of a demo in two, and shows both halves. Real Pis do not have this. */
export function DemoCut() {
  const { texts, format } = useLocale();
  const [demo, setDemo] = useState<DemoDocument | undefined>(undefined);
  const [view, setView] = useState<"closed" | "open">("closed");
  const [error, setError] = useState("");
  const look = async () => {
    const seen = await fetchDemo();
    if (seen === undefined) return;
    setDemo(seen);
    if (seen.cut) setView("open");
  };
  useEffect(() => void look(), []);
  useInterval(view === "open" ? REFRESH_MS : undefined, look);
  if (demo === undefined || demo.halves.some(({ rooms }) => rooms.length === 0)) return null;

  const show = (result: WriteResult) => {
    setError(result.ok ? "" : errorText(result, texts));
    if (!result.ok) return;
    setDemo(result.document as DemoDocument);
    setView("open");
  };
  const [target, ...others] = demo.halves.map(({ target_c }) => target_c);
  const isAgreed = typeof target === "number" && others.every((other) => other === target);
  const agreed = () =>
    isAgreed ? texts.halvesAgree(format.temperature(target)) : texts.halvesCompare;
  return (
    <section class={`demo-cut${demo.cut ? " cut" : ""}`} aria-labelledby="demo-title">
      <h2 id="demo-title">{texts.cutTitle}</h2>
      <p class="muted" role="status">
        {demo.cut ? texts.isSplit : view === "closed" ? texts.splitHelp : agreed()}
      </p>
      {view === "open" && (
        <ul class="halves">
          {demo.halves.map((half, at) => (
            <HalfCard
              key={at}
              half={half}
              setTarget={async (value) =>
                show(await send("PUT", `/v1/demo/halves/${at}/target`, { value }))
              }
            />
          ))}
        </ul>
      )}
      <p class="actions">
        <button
          type="button"
          onClick={async () => show(await send("POST", `/v1/demo/${demo.cut ? "heal" : "cut"}`))}
        >
          {demo.cut ? texts.joinHalves : texts.splitOffice}
        </button>
        {error !== "" && <span role="alert">{error}</span>}
      </p>
    </section>
  );
}

/** On the office page of a demo, leads to `DemoCut`. */
export function DemoLink() {
  const { texts } = useLocale();
  const [isDemo, setDemo] = useState(false);
  useEffect(() => void fetchDemo().then((demo) => setDemo(demo !== undefined)), []);
  return isDemo ? (
    <a class="demo-link" href="#/pis">
      {texts.cutTitle}
    </a>
  ) : null;
}

interface HalfProps {
  readonly half: Half;
  setTarget(targetC: number): Promise<void>;
}

/** One half of the office: the target for the open space that its Pis know. */
function HalfCard({ half, setTarget }: HalfProps) {
  const { texts, format } = useLocale();
  const { rooms, target_c: target, page } = half;
  const short = (degC: number) => `${format.number(format.toUserUnit("temperature", degC), 0)}°`;
  return (
    <li>
      <h3>{texts.half(rooms.length)}</h3>
      <p class="value">{target === null ? "–" : format.temperature(target)}</p>
      <p class="muted">{texts.halfTarget}</p>
      <p class="choices">
        {TARGETS_C.map((value) => (
          <SecondaryButton
            key={value}
            aria-pressed={value === target}
            onClick={() => void setTarget(value)}
          >
            {short(value)}
          </SecondaryButton>
        ))}
      </p>
      <p class="muted">{rooms.map(roomName).join(", ")}</p>
      {page !== null && (
        <a href={page} target="_blank" rel="noreferrer">
          {texts.openHalf}
        </a>
      )}
    </li>
  );
}

function fetchDemo(): Promise<DemoDocument | undefined> {
  return documentOf(piFetch("/v1/demo"));
}
