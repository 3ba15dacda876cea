// The gain settings of the ADS1115 analogue-to-digital converter. They are separate from its
// driver, so that the catalogue of sensor platforms can use them without loading the driver.

/** The chip's full-scale ranges in volts, in the order of its PGA bits (datasheet, table 8-3). */
export const ADS1115_GAINS = [6.144, 4.096, 2.048, 1.024, 0.512, 0.256] as const;
