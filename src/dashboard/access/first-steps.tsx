import { useEffect } from "preact/hooks";
import { lastingUrl } from "#office/status/shared/lasting-url";
import type { LiveOffice } from "../connection/office.ts";
import { showsFirstSteps, useUser } from "../connection/user.ts";
import { QrCode, useAccessTexts } from "../forms/forms.tsx";
import { SmallButton } from "../parts/controls.tsx";
import { useLocale } from "../texts/locale.ts";
import { AddPi } from "./join-codes.tsx";
import { RecoveryKey } from "./recovery-key.tsx";

/** The steps for the owner of a new office. The office's own data ticks them off. */
export function FirstSteps({ office }: { readonly office: LiveOffice }) {
  const { texts } = useLocale();
  const words = useAccessTexts();
  const user = useUser();
  const url = lastingUrl(location.origin, office.self.office_url);
  const steps = [
    { title: texts.addPi, isDone: office.nodes.size > 1, content: <AddPi office={office} /> },
    {
      title: words.addSensor,
      isDone: [...office.rooms.values()].some(({ readings }) => Object.keys(readings).length > 0),
      content: (
        <p>
          {words.addSensorHelp} <a href="#/devices">{texts.showConnected}</a>
        </p>
      ),
    },
    {
      title: words.registerYourPhone,
      isDone: office.people.size > 0,
      content: (
        <>
          <p>
            {words.phoneHelp(new URL(url).host)} <a href="#/people/register">{words.isMyPhone}</a>
          </p>
          <QrCode text={`${url}/#/people/register`} />
        </>
      ),
    },
    {
      title: words.saveKey,
      isDone: user?.recovery_key === "saved",
      content: user && <RecoveryKey user={user} />,
    },
  ];
  const areDone = steps.every(({ isDone }) => isDone);
  const hide = () => showsFirstSteps.set(false);
  useEffect(() => void (areDone && hide()), [areDone]);
  return (
    <section class="panel first-steps" aria-labelledby="steps-title">
      <h2 id="steps-title">{words.firstSteps}</h2>
      {steps.map(({ title, isDone, content }, at) => (
        <details key={at}>
          <summary>
            {title} {isDone && <b class="state">✓ {texts.done}</b>}
          </summary>
          {content}
        </details>
      ))}
      <SmallButton onClick={hide}>{words.hideSteps}</SmallButton>
    </section>
  );
}
