/** The texts of the report. They are loaded with it. */
export const reportEnglish = {
  titles: { week: "Weekly report", month: "Monthly report" },
  lengths: { week: "Week", month: "Month" },
  csv: "Download CSV",
  print: "Print",
  preparing: "The report is being prepared …",
  soFar: "so far",
  week: "Use by weekday and hour",
  busiest: (when: string) => `Busiest: ${when}`,
  legend: { empty: "empty", full: "always in use", gap: "no data" },
  room: "Room",
  when: "When",
  columns: {
    use: "Use",
    temperature_mean_degc: "Temperature",
    bad_air_h: "Bad air",
    too_warm_h: "Too warm",
    too_cold_h: "Too cold",
    heating_h: "Heating",
    cooling_h: "Cooling",
    energy_kwh: "Energy",
    booked_h: "Booked",
    data: "Data",
  },
  empty: (hours: string) => `${hours} empty`,
  method: (co2: string, warm: string, cold: string) =>
    "Use counts in working hours. " +
    `Bad air (CO₂ above ${co2}), too warm (above ${warm}) and too cold (below ${cold}) ` +
    "also count while a room is in use. A room’s own target or advice changes its limits. " +
    "“Temperature” is the mean of day and night, with the lowest and the highest below it. " +
    "“Empty” is the part with nobody in the room. The hours of " +
    "several rooms are added up, and their use is the mean. “Data” is the share of the time with " +
    "readings: a gap never counts as empty or fine. A dash means that no sensor could tell.",
};
