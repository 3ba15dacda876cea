import "./first-steps.css";
import { useEffect } from "preact/hooks";
import { lastingUrl } from "#office/status/shared/lasting-url";
import type { LiveOffice } from "../connection/office.ts";
import { showsFirstSteps } from "../connection/user.ts";
import { QrCode } from "../forms/forms.tsx";
import { SmallButton } from "../parts/controls.tsx";
import { useTexts } from "../texts/locale.ts";
import { AddPi } from "./join-codes.tsx";

/** The steps for the first administrator of a new office. The office's own data ticks them off. */
export function FirstSteps({ office }: { readonly office: LiveOffice }) {
  const tCommon = useTexts("common");
  const t = useTexts("access");
  const url = lastingUrl(location.origin, office.self);
  const steps = [
    { title: tCommon("addPi"), isDone: office.nodes.size > 1, content: <AddPi office={office} /> },
    {
      title: t("addSensor"),
      isDone: [...office.rooms.values()].some(({ readings }) => Object.keys(readings).length > 0),
      content: (
        <p>
          {t("addSensorHelp")} <a href="#/devices">{tCommon("showConnected")}</a>
        </p>
      ),
    },
    {
      title: t("registerYourPhone"),
      isDone: office.people.size > 0,
      content: (
        <>
          <p>
            {t("phoneHelp", { host: new URL(url).host })}{" "}
            <a href="#/people/register">{t("isMyPhone")}</a>
          </p>
          <QrCode text={`${url}/#/people/register`} />
        </>
      ),
    },
  ];
  const areDone = steps.every(({ isDone }) => isDone);
  const hide = () => showsFirstSteps.set(false);
  useEffect(() => void (areDone && hide()), [areDone]);
  return (
    <section class="panel first-steps" aria-labelledby="steps-title">
      <div class="steps-heading">
        <h2 id="steps-title">{t("firstSteps")}</h2>
        <SmallButton onClick={hide}>{t("hideSteps")}</SmallButton>
      </div>
      {steps.map(({ title, isDone, content }, at) => (
        <details key={at}>
          <summary>
            {title} {isDone && <b class="tone-good">✓ {tCommon("done")}</b>}
          </summary>
          {content}
        </details>
      ))}
    </section>
  );
}
