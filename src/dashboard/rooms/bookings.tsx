import type { BookingsDocument } from "#office/calendars/schemas";
import { useTimedText } from "../browser/use-now.ts";
import { useLocale, useTexts } from "../texts/locale.ts";
import { bookedUntil, isOutdated } from "./presence.ts";

interface Props {
  readonly calendar: BookingsDocument;
}

/** For example "Booked until 11:00". Nothing if the bookings are unknown. */
export function BookingLine({ calendar }: Props) {
  const { format } = useLocale();
  const t = useTexts("common");
  const text = useTimedText(() => {
    const until = bookedUntil(calendar);
    const from = calendar.bookings[0]?.from;
    if (until !== undefined) return t("bookings.until", { time: format.officeClock(until) });
    if (from && format.isOfficeToday(from))
      return t("bookings.from", { time: format.officeClock(from) });
    return isOutdated(calendar) ? "" : t("bookings.notBooked");
  });
  return text === "" ? null : <span class="booking">{text}</span>;
}

/** The present and coming bookings of today, or else the next one. */
export function BookingList({ calendar }: Props) {
  const { format } = useLocale();
  const t = useTexts("common");
  const present = bookedUntil(calendar) === undefined ? undefined : calendar.bookings[0];
  const today = calendar.bookings.filter(
    (one) => one === present || format.isOfficeToday(one.from),
  );
  const note = today.length > 0 ? undefined : t("bookings.noMore");
  return (
    <ul class="bookings">
      {isOutdated(calendar) ? <li>{t("bookings.outdated")}</li> : note && <li>{note}</li>}
      {(note ? calendar.bookings.slice(0, 1) : today).map((booking) => (
        <li key={booking.from + booking.to} aria-current={booking === present}>
          <b>
            {format.officeClock(booking.from)}–{format.officeClock(booking.to, booking.from)}
          </b>{" "}
          <span>{booking.title}</span>
        </li>
      ))}
    </ul>
  );
}
