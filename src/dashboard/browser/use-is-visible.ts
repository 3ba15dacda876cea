// Lets a part of a long page wait with its requests until someone scrolls to it.

import { useEffect, useState } from "preact/hooks";

/** Returns whether an element is on screen. The element must exist from the first render. */
export function useIsVisible(element: { readonly current: HTMLElement | null }): boolean {
  const [isVisible, setVisible] = useState(false);
  useEffect(() => {
    const observer = new IntersectionObserver((entries) =>
      setVisible(entries.at(-1)?.isIntersecting === true),
    );
    if (element.current !== null) observer.observe(element.current);
    return () => observer.disconnect();
  }, []);
  return isVisible;
}
