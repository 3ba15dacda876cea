// Corrects the humidity of a sensor that is warmer or colder than its room. For example, a sensor
// that is warmed by its Pi reads too low. The dew point doesn't depend on the temperature, so we
// can use it to calculate the true humidity.

/** The Magnus coefficients over water, valid from -45 to 60 °C (Sonntag 1990). */
const A = 17.62;
const B_DEGC = 243.12;

/** Converts a relative humidity, from 0 to 100 percent, from one air temperature to another. */
export function humidityAt(humidity: number, measuredDegC: number, trueDegC: number): number {
  const exponent =
    (A * measuredDegC) / (B_DEGC + measuredDegC) - (A * trueDegC) / (B_DEGC + trueDegC);
  return Math.min(100, Math.max(0, humidity * Math.exp(exponent)));
}
