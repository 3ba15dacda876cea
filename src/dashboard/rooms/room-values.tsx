import type { RoomDocument } from "#office/rooms/schemas";
import { Icon, isIcon } from "../parts/icon.tsx";
import { listRuleMessages, type ProblemList, useProblems } from "../problems/reader-problems.ts";
import { findDiscomfort, isSuggestion } from "../problems/room-look.ts";
import { type ReadingKind, roomName } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";
import { shownReadings } from "./room-card.tsx";

const DISCOMFORT_TONES = { stuffy: "warm", warm: "warm", cold: "cold" } as const;

type KindReading = ReturnType<typeof shownReadings>[number];

/** The readings of a room that have a tile and a chart, the main one first. */
export function chartedReadings(room: RoomDocument, problems: ProblemList): readonly KindReading[] {
  const { motion } = room.readings;
  const shown = shownReadings(room, problems);
  return motion === undefined ? shown : [...shown, { kind: "motion", reading: motion }];
}

interface Props {
  readonly room: RoomDocument;
  /** The kind that the chart shows. */
  readonly chosen: string;
  choose(kind: ReadingKind): void;
}

/** The present values of a room. Each one is a button that shows its chart. */
export function RoomValues({ room, chosen, choose }: Props) {
  const locale = useLocale();
  const { t } = locale;
  const problems = useProblems().inRoom(room.room);
  const suggested = listRuleMessages(problems.filter(isSuggestion), locale).join(" ");
  return (
    <section class="room-values" aria-label={roomName(room.room)}>
      {chartedReadings(room, problems).map((one) => (
        <button
          key={one.kind}
          type="button"
          class="tile"
          aria-pressed={one.kind === chosen}
          onClick={() => choose(one.kind)}
        >
          <TileContent {...one} room={room} />
        </button>
      ))}
      {Object.keys(room.readings).length === 0 && <p class="note">{t("noReadings")}</p>}
      {suggested && <p class="suggestion">{suggested}</p>}
    </section>
  );
}

function TileContent({ kind, reading, room }: KindReading & Pick<Props, "room">) {
  const { format } = useLocale();
  const tCommon = useTexts("common");
  const t = useTexts("room-page");
  const { value, unit, stale, age_s, mounted_on } = reading;
  const icon = kind === "temperature" ? "thermometer" : (mounted_on ?? kind);
  const discomfort = stale ? undefined : findDiscomfort(room, kind);
  const tone = stale ? "neutral" : discomfort && DISCOMFORT_TONES[discomfort];
  const shown = format.value(kind, value);
  return (
    <>
      <span class="tile-title">
        {isIcon(icon) && <Icon name={icon} />}{" "}
        {mounted_on ? tCommon(`contacts.${mounted_on}`) : tCommon(`${kind}.title`, { ns: "kinds" })}
      </span>{" "}
      <b class={tone && `tone-${tone}`} title={format.ago(age_s)}>
        {typeof value === "number" && shown}{" "}
        <small>{typeof value === "number" ? format.unit(unit) : shown}</small>
      </b>{" "}
      {stale && (
        <span class="why tone-warning">{tCommon("noUpdateFor", { span: format.age(age_s) })}</span>
      )}
      {discomfort && (
        <span class={`why tone-${tone}`}>
          <Icon name="problem" /> {t(`discomforts.${discomfort}`)}
        </span>
      )}
    </>
  );
}
