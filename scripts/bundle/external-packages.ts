/**
 * Packages outside the bundle: those with native code. All others are in it, because Node.js loads
 * hundreds of small files about ten times more slowly than one large one.
 *
 * bme280-sensor must be in the bundle. The demo needs it, and npm leaves it out of an installation
 * if it can't compile i2c-bus.
 */
export const EXTERNAL = ["better-sqlite3", "@serialport/bindings-cpp", "i2c-bus", "onoff"];
