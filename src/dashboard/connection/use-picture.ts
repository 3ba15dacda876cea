// Loads pictures from the API. An `img` element can't send a token, so if visitors have no access,
// the picture is fetched with the user's credential and turned into a data URL.

import { useEffect, useState } from "preact/hooks";
import { apiFetch } from "./requests.ts";
import { apiUrl } from "./serving-pi.ts";
import { useUser } from "./user.ts";

/** Returns the `src` for the picture at an API path, or undefined until it is available. */
export function usePicture(path: string | undefined): string | undefined {
  const user = useUser();
  const needsToken = user?.visitor.role === "none";
  const [loaded, setLoaded] = useState<{ path: string; url: string }>();

  useEffect(() => {
    if (path === undefined || !needsToken || loaded?.path === path) return;

    const reader = new FileReader();
    // Unlike a blob URL, a data URL doesn't share our origin, so an SVG can't act as the dashboard.
    reader.onload = () => setLoaded({ path, url: String(reader.result) });
    apiFetch(path)
      .then(async (reply) => reply.ok && reader.readAsDataURL(await reply.blob()))
      .catch(() => {});
    return () => {
      reader.onload = null;
    };
  }, [path, user]);

  if (path === undefined || user === undefined) return undefined;
  if (!needsToken) return apiUrl(path);
  return loaded?.path === path ? loaded.url : undefined;
}
