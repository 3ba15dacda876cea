// The working hours of an office that hasn't set any.

import type { WrittenHours } from "#base/time/week";

const WORKDAY = "08:00-18:00";

export const DEFAULT_HOURS: WrittenHours = {
  monday: WORKDAY,
  tuesday: WORKDAY,
  wednesday: WORKDAY,
  thursday: WORKDAY,
  friday: WORKDAY,
  saturday: "closed",
  sunday: "closed",
};
