import type { LiveOffice } from "../connection/office.ts";
import { DeviceList } from "./device-list.tsx";
import { FoundDevices } from "./found-devices.tsx";

/** The devices that a Pi reaches but nobody uses yet, then all others. */
export function DevicesView({ office }: { office: LiveOffice }) {
  return (
    <>
      <FoundDevices office={office} />
      <DeviceList office={office} />
    </>
  );
}
