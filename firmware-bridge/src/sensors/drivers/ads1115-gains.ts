// This is separate from the ADS1115 driver, so that the catalogue can use it without loading the
// driver.

/** The chip's full-scale ranges in volts, in the order of its PGA bits (datasheet, table 8-3). */
export const ADS1115_GAINS = [6.144, 4.096, 2.048, 1.024, 0.512, 0.256] as const;
