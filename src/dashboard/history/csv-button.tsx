import { useState } from "preact/hooks";
import { signedFetch } from "../connection/requests.ts";
import { SmallButton } from "../shell/controls.tsx";
import { useLocale } from "../texts/locale.ts";

/** Saves the answer to `path` as a file. `name` has no ending. */
export function CsvButton({ path, name, text }: { path: string; name: string; text: string }) {
  const { texts } = useLocale();
  const [failed, setFailed] = useState(false);
  const save = async () => {
    const reply = await signedFetch(path, { method: "GET", accept: "text/csv" }).catch(
      () => undefined,
    );
    const file = reply?.ok && (await reply.blob().catch(() => undefined));
    setFailed(!file);
    if (!file) return;
    const link = document.createElement("a");
    link.href = URL.createObjectURL(file);
    link.download = `${name}.csv`;
    link.click();
    URL.revokeObjectURL(link.href);
  };
  return <SmallButton onClick={() => void save()}>{failed ? texts.noAnswer : text}</SmallButton>;
}
