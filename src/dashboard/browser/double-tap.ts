// Makes a double tap count once. A Pi often responds between the two taps, so the second tap would
// hit whatever has taken the place of the first button, such as Undo or the next row's button.

let hasTapActed = false;

/** Notes that the latest tap has sent a request, so that a tap that repeats it is ignored. */
export function noteAction(): void {
  hasTapActed = true;
}

/** Controls that people tap repeatedly on purpose must be inside an element with `data-repeats`. */
export function ignoreSecondTaps(): void {
  const check = (event: MouseEvent) => {
    // `detail` counts the taps that follow each other quickly in one place.
    if (event.detail <= 1) hasTapActed = false;

    const mayRepeat = event.target instanceof Element && event.target.closest("[data-repeats]");
    if (!hasTapActed || mayRepeat) return;

    event.preventDefault();
    event.stopImmediatePropagation();
  };
  window.addEventListener("click", check, { capture: true });
}
