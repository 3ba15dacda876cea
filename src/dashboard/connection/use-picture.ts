// Loads pictures from the API. An `img` element can't send a token, so if visitors have no access,
// the picture is fetched with the user's credential and turned into a data URL.

import { apiFetch, blobOf, type WriteResult } from "./requests.ts";
import { apiUrl } from "./serving-pi.ts";
import { type Read, useRead } from "./use-read.ts";
import { useUser } from "./user.ts";

/**
 * Returns the `src` for the picture at an API path in `data`, which is undefined without a path.
 */
export function usePicture(path: string | undefined): Read<string> {
  const user = useUser();
  // `user.visitor` describes the access that this browser would have without signing in.
  const needsToken = user?.visitor.role === "none";
  const read = useRead(path ?? "", {
    isPaused: path === undefined || !needsToken,
    // A new picture gets a new path.
    everyMs: () => undefined,
    load: (signal) => loadDataUrl(apiFetch(path ?? "", { signal })),
  });

  // If no token is needed, nothing is fetched here, and the `img` loads the API's URL itself.
  return path && user && !needsToken ? { ...read, data: apiUrl(path) } : read;
}

/** Unlike a blob URL, a data URL doesn't share our origin, so an SVG can't act as the dashboard. */
async function loadDataUrl(request: Promise<Response>): Promise<WriteResult<string>> {
  const picture = await blobOf(request);
  if (!picture.ok) return picture;

  const reader = new FileReader();
  reader.readAsDataURL(picture.document);
  await new Promise((resolve) => reader.addEventListener("loadend", resolve));
  return { ok: true, document: String(reader.result) };
}
