// Shows the rooms on a picture of each floor. Each room is a label, called a "pin", whose position
// is stored as a share of the plan's width and height. In edit mode, the user can move the pins and
// upload a picture.

import "./plan.css";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { ComfortSettings } from "#config/shared/comfort-range";
import type { PlanDocument, PlanPlace, RoomDocument } from "#office/rooms/schemas";
import { PICTURE_BYTES_MAX, PICTURES_MAX } from "#office/rooms/shared/plan-limits";
import type { SettingsDocument } from "#office/settings/schemas";
import { roomHref } from "../browser/route.ts";
import { ReadFailure, ReadStatus } from "../connection/read-status.tsx";
import { errorText, send } from "../connection/requests.ts";
import { usePicture } from "../connection/use-picture.ts";
import { useRead } from "../connection/use-read.ts";
import type { Floor } from "../floors/floors.tsx";
import { findShade, sideOf, type ValueRange } from "../parts/colour-scale.ts";
import { SmallButton } from "../parts/controls.tsx";
import { Icon } from "../parts/icon.tsx";
import { ARROWS, ScaleLegend } from "../parts/scale-legend.tsx";
import { type ProblemList, useProblems } from "../problems/reader-problems.ts";
import {
  canWait,
  decideRoomLook,
  findDiscomfort,
  isCritical,
  isSerious,
} from "../problems/room-look.ts";
import { roomName } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";
import { findOfficeRange, findTemperatureRange } from "./comfort-range.ts";
import { currentTemperature, PresenceTag } from "./room-card.tsx";

/** How often to reload the plan, because other people may be editing it too. */
const REFRESH_MS = 10_000;
const CONFLICT = 409;

/** How far an arrow key moves a room, as a share of the plan's size. */
const KEY_STEP = 0.02;
/** How far a room stays from the edges, as a share of the plan's size. */
const EDGE_MARGIN = 0.02;
/** An uploaded picture is scaled to each of these widths in turn, until it is small enough. */
const WIDTHS_PX = [1_600, 1_200, 800, 500] as const;
const PICTURE_QUALITY = 0.8;

/** The plan's aspect ratio until its picture has loaded. */
const DEFAULT_RATIO = 1.8;
/** The maximum number of passes for moving labels apart. Any overlap that remains is accepted. */
const SPREAD_ROUNDS = 40;
/** Space between two labels, in pixels. */
const LABEL_GAP = 8;

type PlanMode = "view" | "edit";

interface PlanViewProps {
  readonly floors: readonly Floor[];
  /** The keys of the rooms to show. A floor without any of them is left out. */
  readonly shown: ReadonlySet<string>;
}

/** The plans of the floors, one below the other. */
export function PlanView({ floors, shown }: PlanViewProps) {
  const read = useRead<PlanDocument>("/v1/plan", { everyMs: REFRESH_MS });
  const { data: plan, reload } = read;
  const settings = useRead<SettingsDocument>("/v1/settings");
  const comfort = settings.data && findOfficeRange(settings.data);
  return (
    <>
      <ReadStatus read={read} what="plan" />
      <ReadFailure read={settings} what="settings" />
      {plan &&
        floors
          .filter(({ rooms }) => rooms.some(({ room }) => shown.has(room)))
          .map((floor) => (
            <FloorPlan
              key={floor.key}
              floor={floor}
              shown={shown}
              plan={plan}
              comfort={comfort}
              refresh={reload}
            />
          ))}
    </>
  );
}

interface FloorPlanProps extends Pick<PlanViewProps, "shown"> {
  readonly floor: Floor;
  readonly plan: PlanDocument;
  /** The office's comfort range. The rooms have no colour until it has loaded. */
  readonly comfort: ComfortSettings | undefined;
  refresh(): unknown;
}

/** Shows the rooms of one floor on its plan, and lets the user edit that plan. */
function FloorPlan(props: FloorPlanProps) {
  const { shown, plan, comfort, refresh } = props;
  const { key: floor, title, rooms } = props.floor;
  const t = useTexts("common");
  /** The positions of the rooms that are being dragged or saved. They override the stored ones. */
  const [moved, setMoved] = useState<Readonly<Record<string, PlanPlace>>>({});
  const [mode, setMode] = useState<PlanMode>("view");
  const [ratio, setRatio] = useState(DEFAULT_RATIO);
  const [error, setError] = useState("");
  const planElement = useRef<HTMLDivElement>(null);
  const shownPicture = plan.pictures.find((picture) => picture.floor === floor);
  const pictureRead = usePicture(shownPicture && `/v1/plan/pictures/${shownPicture.id}`);
  const pictureUrl = pictureRead.data;
  const shownRatio = shownPicture ? ratio : DEFAULT_RATIO;
  const ranges = comfort && rooms.map((room) => findTemperatureRange(room, comfort));
  // Every temperature has its colour, but the Pi only reports a room while its comfort matters.
  const hasUnusedOutlier = rooms.some((room, index) => {
    const degC = currentTemperature(room.readings.temperature);
    const range = ranges?.[index];
    if (degC === undefined || range === undefined || !shown.has(room.room)) return false;
    return sideOf(degC, range) !== "within" && !findDiscomfort(room, "temperature");
  });

  useSpreadLabels(planElement, mode);

  const savePosition = async (room: string, position: PlanPlace) => {
    setMoved((before) => ({ ...before, [room]: position }));
    const result = await send("PUT", `/v1/plan/places/${room}`, position);
    if (!result.ok) setError(errorText(result, t));
    await refresh();
    setMoved(({ [room]: _, ...rest }) => rest);
  };

  const uploadPicture = async (file: File | undefined) => {
    if (file === undefined) return;

    const picture = await preparePicture(file);
    if (picture === undefined) return setError(t("badPicture"));

    const data = btoa(String.fromCharCode(...new Uint8Array(await picture.arrayBuffer())));
    const result = await send("POST", "/v1/plan/pictures", { floor, type: picture.type, data });
    if (result.ok) setError("");
    else if (result.status === CONFLICT) setError(t("tooManyPictures", { max: PICTURES_MAX }));
    else setError(errorText(result, t));
  };

  return (
    <section class="surface floor-plan">
      <div class="control-row plan-title">
        <h3>{title || t("floorPlan")}</h3>
        {ranges && <ScaleLegend kind="temperature" ranges={ranges} />}
        {mode === "edit" && (
          <label class="file-button small">
            {t("choosePicture")}
            <input
              type="file"
              class="visually-hidden"
              accept="image/svg+xml,image/png,image/webp,image/jpeg"
              onChange={(event) => void uploadPicture(event.currentTarget.files?.[0])}
            />
          </label>
        )}
        <SmallButton onClick={() => setMode(mode === "edit" ? "view" : "edit")}>
          {mode === "edit" ? t("done") : t("editPlan")}
        </SmallButton>
      </div>
      {mode === "edit" && <p class="note">{t("planHelp")}</p>}
      <ReadFailure read={pictureRead} what="plan" />
      <p class="message" role="status">
        {error}
      </p>
      <p class="note plan-hint">{t("planScrolls")}</p>
      <div class="plan-frame">
        <div
          class={`plan ${mode}`}
          ref={planElement}
          style={{ "--ratio": shownRatio, "--columns": Math.sqrt(rooms.length * shownRatio) }}
        >
          {pictureUrl !== undefined && (
            <img
              src={pictureUrl}
              crossOrigin="anonymous"
              alt={t("floorPlan")}
              onLoad={({ currentTarget: { naturalWidth, naturalHeight } }) =>
                setRatio(naturalHeight > 0 ? naturalWidth / naturalHeight : DEFAULT_RATIO)
              }
            />
          )}
          {rooms.map(
            (room, index) =>
              shown.has(room.room) && (
                <Pin
                  key={room.room}
                  room={room}
                  range={ranges?.[index]}
                  position={
                    moved[room.room] ?? plan.places[room.room] ?? gridPlace(index, rooms.length)
                  }
                  mode={mode}
                  planBox={() => planElement.current?.getBoundingClientRect()}
                  onMove={(position) =>
                    setMoved((before) => ({ ...before, [room.room]: position }))
                  }
                  onDrop={(position) => void savePosition(room.room, position)}
                />
              ),
          )}
        </div>
      </div>
      {hasUnusedOutlier && <p class="note">{t("planUnused")}</p>}
      {shownPicture === undefined && (
        <p class="muted no-picture">
          {t("noPicture")} {mode === "view" && t("addPicture")}
        </p>
      )}
    </section>
  );
}

/**
 * Moves labels apart that would cover each other. In edit mode they stay in place. Also marks the
 * plan's frame if it has to scroll, because phones don't show a scrollbar.
 */
function useSpreadLabels(plan: { readonly current: HTMLElement | null }, mode: PlanMode): void {
  useLayoutEffect(() => {
    const element = plan.current;
    const frame = element?.parentElement;
    if (!element || !frame) return;

    const spread = () => {
      spreadLabels(element, mode);
      frame.toggleAttribute("data-scrolls", frame.scrollWidth > frame.clientWidth);
    };
    spread();
    const observer = new ResizeObserver(spread);
    observer.observe(element);
    observer.observe(frame);
    return () => observer.disconnect();
  });
}

/**
 * Pushes each pair of overlapping labels apart along the axis on which they overlap least, and
 * keeps them inside the plan. The resulting offsets are stored in CSS variables.
 */
function spreadLabels(plan: HTMLElement, mode: PlanMode): void {
  const { clientWidth, clientHeight } = plan;
  const labels = [...plan.querySelectorAll<HTMLElement>(".pin")].map((element) => ({
    element,
    x: element.offsetLeft,
    y: element.offsetTop,
    halfWidth: element.offsetWidth / 2 + LABEL_GAP / 2,
    halfHeight: element.offsetHeight / 2 + LABEL_GAP / 2,
  }));
  const keepInside = (value: number, half: number, size: number) =>
    Math.min(Math.max(value, half), Math.max(half, size - half));

  for (let round = 0; round < SPREAD_ROUNDS && mode === "view"; round++) {
    let moved = 0;
    for (const [index, label] of labels.entries()) {
      for (const other of labels.slice(index + 1)) {
        const overlapX = label.halfWidth + other.halfWidth - Math.abs(label.x - other.x);
        const overlapY = label.halfHeight + other.halfHeight - Math.abs(label.y - other.y);
        if (overlapX <= 0 || overlapY <= 0) continue;

        moved += 1;
        const axis = overlapX < overlapY ? "x" : "y";
        // Each label moves by half of the overlap, plus half a pixel.
        const push = Math.min(overlapX, overlapY) / 2 + 0.5;
        const direction = label[axis] <= other[axis] ? -1 : 1;
        label[axis] += push * direction;
        other[axis] -= push * direction;
      }
      label.x = keepInside(label.x, label.halfWidth, clientWidth);
      label.y = keepInside(label.y, label.halfHeight, clientHeight);
    }
    if (moved === 0) break;
  }

  for (const { element, x, y } of labels) {
    element.style.setProperty("--move-x", `${x - element.offsetLeft}px`);
    element.style.setProperty("--move-y", `${y - element.offsetTop}px`);
  }
}

interface PinProps {
  readonly room: RoomDocument;
  /** The room's comfortable temperatures. */
  readonly range: ValueRange | undefined;
  readonly position: PlanPlace;
  readonly mode: PlanMode;
  planBox(): DOMRect | undefined;
  onMove(position: PlanPlace): void;
  onDrop(position: PlanPlace): void;
}

const ARROW_KEYS: Readonly<Record<string, PlanPlace>> = {
  ArrowLeft: { x: -KEY_STEP, y: 0 },
  ArrowRight: { x: KEY_STEP, y: 0 },
  ArrowUp: { x: 0, y: -KEY_STEP },
  ArrowDown: { x: 0, y: KEY_STEP },
};

/**
 * Returns a short category for a room's worst problem, because a pin only has space for two words.
 * Returns undefined if the room is fine.
 */
function classifyTrouble(room: RoomDocument, problems: ProblemList) {
  if (problems.some(isCritical)) return "critical";

  // The look is "silent" if no readings arrive, or says how the room is outside its comfort range.
  const look = decideRoomLook(room, problems);
  if (look !== "other") return look;

  // "other" stands for any other serious alert. `canWait` is only true for a low battery, so if all
  // serious alerts can wait, they are about batteries.
  const urgent = problems.find((problem) => isSerious(problem) && !canWait(problem));
  if (urgent === undefined) return "battery";

  const { kind } = urgent.subject;
  return kind === "device" || kind === "pi" ? kind : look;
}

/** A room on the plan. It is a link, or in edit mode a button that can be moved. */
function Pin({ room, range, position, mode, planBox, onMove, onDrop }: PinProps) {
  const { t, format } = useLocale();
  const { temperature } = room.readings;
  const trouble = classifyTrouble(room, useProblems().inRoom(room.room));

  const reportPosition = (event: PointerEvent, report: (position: PlanPlace) => void) => {
    const box = planBox();
    if (box === undefined) return;

    const x = (event.clientX - box.left) / box.width;
    const y = (event.clientY - box.top) / box.height;
    report(clamp({ x, y }));
  };

  // A stale temperature has no colour, so that it doesn't look current.
  const degC = temperature?.stale ? undefined : temperature?.value;
  const isShaded = range !== undefined && typeof degC === "number";
  const side = isShaded ? sideOf(degC, range) : "within";
  const shade = isShaded ? findShade("temperature", degC, range) : "var(--surface)";

  const critical = trouble === "critical" ? " critical" : "";
  const className = `surface pin ${side}${trouble ? " trouble" : ""}${critical}`;
  const text = (
    <>
      <span class="name">{roomName(room.room)}</span>
      {temperature !== undefined && (
        <span class={`value${temperature.stale ? " stale" : ""}`}>
          {side !== "within" && <Icon name={ARROWS[side]} />}
          {format.value("temperature", temperature.value)}°
        </span>
      )}
      {temperature?.stale && <span class="name">{t("stale")}</span>}
      {room.window_open && <span class="name">{t("thermostatBadges.window")}</span>}
      {trouble !== "silent" && <PresenceTag room={room} />}
      {trouble && <span class="reason">{t(`roomLooks.${trouble}`)}</span>}
    </>
  );
  const style = { left: `${position.x * 100}%`, top: `${position.y * 100}%`, "--shade": shade };

  if (mode === "view") {
    return (
      <a class={className} href={roomHref(room.room)} style={style}>
        {text}
      </a>
    );
  }

  return (
    <button
      type="button"
      class={className}
      style={style}
      title={t("moveRoom", { room: roomName(room.room) })}
      onPointerDown={(event) => event.currentTarget.setPointerCapture(event.pointerId)}
      onPointerMove={(event) => {
        if (event.currentTarget.hasPointerCapture(event.pointerId)) reportPosition(event, onMove);
      }}
      onPointerUp={(event) => reportPosition(event, onDrop)}
      onKeyDown={(event) => {
        const step = ARROW_KEYS[event.key];
        if (step === undefined) return;
        event.preventDefault();
        onDrop(clamp({ x: position.x + step.x, y: position.y + step.y }));
      }}
    >
      {text}
    </button>
  );
}

/**
 * Returns the default position of a room that hasn't been placed yet. The positions form a grid
 * over the whole plan, because a phone has little space.
 */
function gridPlace(index: number, count: number): PlanPlace {
  const columns = Math.ceil(Math.sqrt(count));
  const rows = Math.ceil(count / columns);
  return { x: ((index % columns) + 0.5) / columns, y: (Math.floor(index / columns) + 0.5) / rows };
}

/** Keeps a position inside the plan. */
function clamp({ x, y }: PlanPlace): PlanPlace {
  const inside = (share: number) => Math.min(1 - EDGE_MARGIN, Math.max(EDGE_MARGIN, share));
  return { x: inside(x), y: inside(y) };
}

/**
 * Prepares a picture for upload. An SVG is left unchanged, and other pictures are scaled down and
 * compressed. Returns undefined if that fails, or if the result is too large.
 */
async function preparePicture(file: File): Promise<Blob | undefined> {
  if (file.type === "image/svg+xml") return file.size > PICTURE_BYTES_MAX ? undefined : file;

  const bitmap = await createImageBitmap(file).catch(() => undefined);
  if (bitmap === undefined) return undefined;

  for (const width of WIDTHS_PX) {
    const blob = await compress(resize(bitmap, Math.min(width, bitmap.width)));
    if (blob !== null && blob.size <= PICTURE_BYTES_MAX) return blob;
  }
  return undefined;
}

function resize(bitmap: ImageBitmap, width: number): HTMLCanvasElement {
  const canvas = document.createElement("canvas");
  canvas.width = width;
  canvas.height = Math.round((bitmap.height * width) / bitmap.width);
  canvas.getContext("2d")?.drawImage(bitmap, 0, 0, canvas.width, canvas.height);
  return canvas;
}

/** Encodes a picture as WebP, or as JPEG in browsers that can't write WebP, such as Safari. */
async function compress(canvas: HTMLCanvasElement): Promise<Blob | null> {
  const encode = (type: string) =>
    new Promise<Blob | null>((resolve) => canvas.toBlob(resolve, type, PICTURE_QUALITY));

  const webp = await encode("image/webp");
  if (webp?.type === "image/webp") return webp;

  const context = canvas.getContext("2d");
  if (context === null) return null;

  // Without a background, the transparent parts would become black in a JPEG.
  context.globalCompositeOperation = "destination-over";
  context.fillStyle = "white";
  context.fillRect(0, 0, canvas.width, canvas.height);
  return encode("image/jpeg");
}
