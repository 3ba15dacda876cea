// Protects the dashboard against clickjacking.
//
// Another website may show the wall screen or a door sign in a frame. It could open any view in
// that frame, hide the frame under its own buttons, and trick an administrator into clicking it.

/** Events whose default action must be cancelled, such as following a link or editing a field. */
const ACTIONS = ["click", "submit", "beforeinput", "drop"];
/** Events that keep their default action, so that people can scroll and tab out of the frame. */
const GESTURES = ["pointerdown", "pointerup", "keydown", "keyup", "input", "change"];

export function isFramed(): boolean {
  return window.top !== window;
}

/** Makes the page ignore all input if it is in a frame. */
export function ignoreInputIfFramed(): void {
  if (!isFramed()) return;

  const ignore = (event: Event) => {
    event.stopImmediatePropagation();
    if (ACTIONS.includes(event.type)) event.preventDefault();
  };
  for (const type of [...ACTIONS, ...GESTURES]) {
    window.addEventListener(type, ignore, { capture: true });
  }
}
