import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { DeviceDocument } from "../../office/devices/schemas.ts";
import type { LiveOffice } from "../connection/office.ts";
import { usePolled } from "../connection/use-polled.ts";
import { sortedHosts } from "../network/hosts.ts";
import { useProblems } from "../problems/reader-problems.ts";
import { SecondaryButton } from "../shell/controls.tsx";
import { Icon } from "../shell/icon.tsx";
import { useLocale } from "../texts/locale.ts";
import { findables, search, searchHosts } from "./find.ts";

/** As many as a small laptop shows without scrolling. */
const SHOWN_MAX = 8;
/** Longer than a search takes. */
const DEVICES_MS = 600_000;

/** Finds rooms, people, Pis and devices by name, and hosts by address. The key "/" opens it. */
export function Search({ office }: { office: LiveOffice }) {
  const { texts } = useLocale();
  const [isOpen, setOpen] = useState(false);
  const opener = useRef<HTMLButtonElement>(null);
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      const { target } = event;
      const isWriting = target instanceof HTMLElement && target.matches("input, textarea, select");
      if (event.key !== "/" || isWriting || event.ctrlKey || event.metaKey || event.altKey) return;
      event.preventDefault();
      setOpen(true);
    };
    document.addEventListener("keydown", onKey);
    return () => document.removeEventListener("keydown", onKey);
  }, []);
  const close = () => {
    setOpen(false);
    opener.current?.focus();
  };
  return (
    <div class="search">
      <SecondaryButton ref={opener} aria-label={texts.search} onClick={() => setOpen(true)}>
        <Icon name="search" />
        <span>{texts.search}</span>
        <span class="key" aria-hidden="true">
          /
        </span>
      </SecondaryButton>
      {isOpen && <SearchPanel office={office} close={close} />}
    </div>
  );
}

function SearchPanel({ office, close }: { office: LiveOffice; close: () => void }) {
  const locale = useLocale();
  const { texts } = locale;
  const problems = useProblems();
  const [text, setText] = useState("");
  const [chosen, setChosen] = useState(0);
  const input = useRef<HTMLInputElement>(null);
  const [devices] = usePolled<DeviceDocument[]>("/v1/devices", DEVICES_MS, []);
  // Not updated with each change of the office while somebody reads the list.
  const all = useMemo(() => findables(office, locale, problems, devices), [devices]);
  const hosts = useMemo(() => sortedHosts(office.network.values()), []);
  const found = useMemo(
    () => [...search(text, all), ...searchHosts(text, hosts, texts)],
    [text, all],
  );
  const shown = found.slice(0, SHOWN_MAX);
  // Before the panel is painted, or the first letter of a fast typist would be lost.
  useLayoutEffect(() => input.current?.focus(), []);

  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === "Escape") close();
    else if (event.key === "ArrowDown") setChosen(Math.min(chosen + 1, shown.length - 1));
    else if (event.key === "ArrowUp") setChosen(Math.max(chosen - 1, 0));
    else if (event.key === "Enter" && shown[chosen] !== undefined) {
      location.hash = shown[chosen].href;
      close();
    } else return;
    event.preventDefault();
  };

  return (
    <div class="search-panel" role="dialog" aria-modal="true" aria-label={texts.search}>
      <button
        type="button"
        class="backdrop"
        tabindex={-1}
        aria-label={texts.done}
        onClick={close}
      />
      <div class="box">
        <input
          ref={input}
          type="text"
          role="combobox"
          aria-expanded="true"
          aria-controls="search-results"
          aria-activedescendant={shown.length > 0 ? `found-${chosen}` : undefined}
          aria-label={texts.searchHelp}
          placeholder={texts.searchHelp}
          autocomplete="off"
          value={text}
          onInput={({ currentTarget }) => {
            setText(currentTarget.value);
            setChosen(0);
          }}
          onKeyDown={onKeyDown}
        />
        <div id="search-results" role="listbox" aria-label={texts.search}>
          {shown.map(({ type, name, note, href, isFaulty }, at) => (
            <a
              key={`${type} ${href} ${name}`}
              id={`found-${at}`}
              role="option"
              aria-selected={at === chosen}
              class={isFaulty ? "faulty" : undefined}
              href={href}
              onClick={close}
            >
              <b>{name}</b>
              <span class="note">{note}</span>
              <span class="type">{texts.found[type]}</span>
            </a>
          ))}
        </div>
        {found.length > shown.length && (
          <p class="muted">{texts.moreFound(found.length - shown.length)}</p>
        )}
        {found.length === 0 && <p role="status">{texts.nothingFound(text)}</p>}
      </div>
    </div>
  );
}
