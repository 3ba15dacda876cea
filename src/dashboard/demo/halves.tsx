// During the demo's network partition, this lets the visitor set a different target for the same
// room in each half, and see which target wins when the network heals.

import { SecondaryButton } from "../parts/controls.tsx";
import { roomName } from "../texts/format.ts";
import { useLocale, useTexts } from "../texts/locale.ts";
import type { DemoControls } from "./use-demo.ts";

/** The targets to choose from in each half. */
const TARGETS_C = [20, 22, 24] as const;

/**
 * Shows each half with its Pis and the target that they currently know. A half's `page` is the
 * dashboard address of one of its Pis, or null if none is running. `ask` sends a request to the
 * demo's API.
 */
export function Halves({ demo: { state, ask } }: { demo: DemoControls }) {
  const t = useTexts("demo");
  const { format } = useLocale();
  const wholeDegrees = (degC: number) =>
    `${format.number(format.toUserUnit("temperature", degC), 0)}°`;
  return (
    <>
      <p class="demo-task">{t("chooseTargets", { room: roomName(state.room) })}</p>
      <ul class="demo-halves">
        {state.halves.map(({ node_names, page, target_c: target }, index) => (
          <li key={index}>
            <h3>{t("half", { number: index + 1 })}</h3>
            <p class="half-target">{target === null ? "–" : format.temperature(target)}</p>
            <p class="half-choices">
              {TARGETS_C.map((value) => (
                <SecondaryButton
                  key={value}
                  aria-pressed={value === target}
                  disabled={page === null}
                  onClick={() => ask("PUT", `halves/${index}/target`, { value })}
                >
                  {wholeDegrees(value)}
                </SecondaryButton>
              ))}
            </p>
            <p class="half-pis">
              {node_names.map((name) => (
                <span key={name}>{name}</span>
              ))}
            </p>
            {page !== null && (
              <a href={page} target="_blank" rel="noreferrer">
                {t("openHalf", { number: index + 1 })}
              </a>
            )}
          </li>
        ))}
      </ul>
    </>
  );
}
