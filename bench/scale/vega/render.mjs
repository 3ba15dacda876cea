// Reads a Vega-Lite specification from the standard input, and prints it as an SVG image.
import { json } from "node:stream/consumers";
import { parse, View } from "vega";
import { compile } from "vega-lite";

const { spec } = compile(await json(process.stdin));
console.log(await new View(parse(spec), { renderer: "none" }).toSVG());
