import { useEffect, useState } from "preact/hooks";
import { apiFetch } from "./requests.ts";
import { apiUrl } from "./serving-pi.ts";
import { useUser } from "./user.ts";

/**
 * A URL for the picture at a path of the API. Undefined while it loads. An `img` can't send a
 * token, so the picture of a closed office is fetched first.
 */
export function usePicture(path: string | undefined): string | undefined {
  const user = useUser();
  const needsToken = user?.visitor.role === "none";
  const [loaded, setLoaded] = useState<{ path: string; url: string }>();
  useEffect(() => {
    if (path === undefined || !needsToken || loaded?.path === path) return;
    const reader = new FileReader();
    // Unlike a blob's URL, a data URL lacks the page's origin, so an SVG can't act as the page.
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
