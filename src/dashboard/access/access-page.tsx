// The Settings > Access page, with administrators, API tokens, join codes and the audit log.

import type { RenderableProps } from "preact";
import { useScrollTo } from "../browser/route.ts";
import { credential, forgetCredential } from "../connection/credential.ts";
import type { LiveOffice } from "../connection/office.ts";
import { useUser } from "../connection/user.ts";
import { Allowed } from "../forms/allowed.tsx";
import { SmallButton } from "../parts/controls.tsx";
import { Loading } from "../parts/layout.tsx";
import { useTexts } from "../texts/locale.ts";
import { Administrators } from "./administrators.tsx";
import { AuditLog } from "./audit-log.tsx";
import { FullAccessSection } from "./full-access.tsx";
import { JoinCodes } from "./join-codes.tsx";
import { Tokens } from "./tokens.tsx";

interface Props {
  readonly office: LiveOffice;
  /** The section to scroll to. */
  readonly part: string;
}

/** Shows all sections of the page. Pass the form with the visitors' settings as its children. */
export function AccessPage({ office, part, children }: RenderableProps<Props>) {
  const t = useTexts("access");
  const user = useUser();
  useScrollTo(part);
  if (user === undefined) return <Loading />;

  const { kind, name, id } = user.you;
  return (
    <div class="access">
      {kind === "token" && (
        <p>
          {t("usesToken", { name: name ?? "" })}{" "}
          <SmallButton onClick={() => credential.value && forgetCredential(credential.value)}>
            {t("forgetToken")}
          </SmallButton>
        </p>
      )}
      <Allowed to="administer">
        <Administrators ownId={id} />
        <Tokens office={office} />
        <JoinCodes />
        <FullAccessSection />
        {children}
        <AuditLog office={office} />
      </Allowed>
    </div>
  );
}
