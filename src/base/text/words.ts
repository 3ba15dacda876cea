// Splits text that people have typed into normalised words, so that it can be matched against names
// and keywords.

import { canonicalMac } from "../mac.ts";
import { tidyName } from "./name.ts";

/**
 * Matches one word: a MAC address, an IP address, a time, a number, or a run of letters and digits.
 * A dash only counts as a minus after a space, because of names such as "lab-2".
 */
const WORD = new RegExp(
  [
    // The MAC addresses `3c:22:fb:01:02:03`, `3c22.fb01.0203` and `3c22fb010203`.
    /(?:[0-9a-f]{1,2}[:-]){5}[0-9a-f]{1,2}(?![0-9a-f])/,
    /(?:[0-9a-f]{4}[.-]){2}[0-9a-f]{4}(?![0-9a-f])/,
    /(?<![\p{L}\p{N}])[0-9a-f]{12}(?![\p{L}\p{N}])/u,
    // `192.168.1.5`, `9:30`, `-2,5` and any other word.
    /(?<![\d.])(?:\d{1,3}\.){3}\d{1,3}(?![\d.])/,
    /\d{1,2}:\d{2}(?!\d)/,
    /(?:(?<!\S)-)?\d+(?:[.,]\d+)?/,
    /[\p{L}\p{N}]+/u,
  ]
    .map(({ source }) => source)
    .join("|"),
  "gu",
);
/** The length of the shortest spelling of a MAC address, such as `0:0:0:0:0:1`. */
const MAC_LENGTH_MIN = 11;
const MAC = /^(?:[0-9a-f]{2}:){5}[0-9a-f]{2}$/;
const IP = /^(?:\d{1,3}\.){3}\d{1,3}$/;
const NUMBER = /^-?\d+(?:\.\d+)?$/;

/**
 * Splits a text into words, in lower case, without accents and punctuation. MAC addresses get their
 * standard form, and a decimal comma becomes a point.
 */
export function wordsOf(text: string): readonly string[] {
  const normalized = tidyName(text)
    .normalize("NFKD")
    .replace(/\p{M}|['’`´]/gu, "")
    .toLowerCase();
  return [...normalized.matchAll(WORD)].map(([word]) => {
    const mac = word.length < MAC_LENGTH_MIN ? undefined : canonicalMac(word);
    return mac ?? word.replace(",", ".");
  });
}

export function isMac(word: string): boolean {
  return MAC.test(word);
}

export function isIp(word: string): boolean {
  return IP.test(word);
}

export function isNumber(word: string): boolean {
  return NUMBER.test(word);
}

export type Words = readonly string[];
