import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import test from "node:test";
import { reasonOf } from "#base/http-request";
import { textsIn } from "#base/language/translate";
import {
  DIAGNOSIS_BYTES_MAX,
  type DiagnosisCode,
  diagnose,
  diagnosisIn,
  recogniseDiagnosis,
} from "#base/problems/diagnoses";
import { fault } from "#base/problems/fault";
import { diagnosis } from "#base/problems/fault-error";
import { problemSentence } from "#base/problems/sentence";
import { faultOfRecord, recordOfFault } from "#office/nodes/fault-record";
import { catalogueTexts } from "../support/catalogue-texts.ts";

const ENGLISH = catalogueTexts("en/diagnoses.json") as ReadonlyMap<DiagnosisCode, string>;
const PORTUGUESE = catalogueTexts("pt-PT/diagnoses.json");
const placeholdersOf = (text = "") => text.match(/(?<=\{\{)\w+/g) ?? [];

/** The source files in a folder, without their comments. */
function sourcesIn(folder: string): (readonly [string, string])[] {
  const root = new URL(`../../${folder}/`, import.meta.url);
  return readdirSync(root, { recursive: true, encoding: "utf8" })
    .filter((path) => path.endsWith(".ts"))
    .map((path) => {
      const source = readFileSync(new URL(path, root), "utf8");
      return [path, source.replace(/^\s*(?:\/\/|\/?\*).*$/gm, "")];
    });
}

test("every diagnosis is recognised by its English text, and has a Portuguese one", () => {
  for (const [code, text] of ENGLISH) {
    const figures = Object.fromEntries(placeholdersOf(text).map((name) => [name, `<${name}>`]));
    const english = diagnose(code, figures);

    assert.deepEqual(recogniseDiagnosis(english), { code, figures });
    assert.equal(diagnosisIn("en", english), english);
    assert.equal(
      diagnosisIn("pt", english),
      PORTUGUESE.get(code)?.replace(/\{\{(\w+)\}\}/g, "<$1>"),
    );
  }
});

test("a long value is shortened, so that another Pi can still translate the diagnosis", () => {
  const detail = diagnose("shelly-rejected", { error: "é".repeat(500) });
  const received = faultOfRecord(recordOfFault(diagnosis(detail)), ["device"]);

  assert.ok(received && Buffer.byteLength(detail) <= DIAGNOSIS_BYTES_MAX);
  assert.match(problemSentence(received, "pt"), /é…\)\. Verifique as suas definições/);
});

test("texts from a third party or from another version are left untranslated", () => {
  for (const text of ["EIO", "", "The flux sensor is cold. Warm it up.", "$t(no-answer) {{x}}"]) {
    assert.equal(diagnosisIn("pt", text), text);
  }
});

test("a diagnosis within a diagnosis is translated too, and so is the kind of a reading", () => {
  const reason = diagnose("value-jumps", { kind: "air pressure" });
  const text = diagnosisIn("pt", diagnose("value-of-part", { part: "out", reason }));
  const kind = textsIn("pt", "kinds")("pressure.name");

  assert.ok(text.startsWith(`Sensor "out": As leituras de ${kind} `), text);
});

test("an abort or a timeout counts as no answer, and a numeric code is never a reason", () => {
  for (const name of ["AbortError", "TimeoutError"]) {
    assert.equal(reasonOf(new DOMException("The operation has ended.", name)), "no answer");
  }
  assert.equal(reasonOf(new DOMException("It is closed.", "InvalidStateError")), "It is closed.");
});

test("the reasons of a failed connection are translated", () => {
  const codes = `
    ECONNREFUSED EHOSTUNREACH EHOSTDOWN ETIMEDOUT ENOTFOUND ETIMEOUT ECONNRESET EPIPE ECONNECTION
    UND_ERR_SOCKET PEER_CLOSED HPE_INVALID_CONSTANT ERR_SSL_WRONG_VERSION_NUMBER EPROTO EPERM
    SELF_SIGNED_CERT_IN_CHAIN DEPTH_ZERO_SELF_SIGNED_CERT CERT_HAS_EXPIRED
    ERR_TLS_CERT_ALTNAME_INVALID`;
  for (const code of codes.trim().split(/\s+/)) {
    assert.ok(recogniseDiagnosis(reasonOf({ code })), code);
  }

  const found = fault("device-unreachable", { address: "192.0.2.5", reason: "no answer in 4 s" });
  assert.match(problemSentence(found, "pt"), /sem resposta em 4 s/);
});

test("each call of diagnose() passes a value for every placeholder", () => {
  const sources = [...sourcesIn("firmware-bridge/src"), ...sourcesIn("src")];
  const calls = sources.flatMap(([, source]) => [
    ...source.matchAll(/diagnose\("([\w-]+)"(?:\)|, (\{[\s\S]*?\})\))/g),
  ]);

  assert.ok(calls.length > 100);
  for (const [, code, figures = ""] of calls) {
    if (figures.includes("...")) continue;
    for (const name of placeholdersOf(ENGLISH.get(code as DiagnosisCode))) {
      assert.match(figures, new RegExp(`[{,]\\s+${name}\\b`), `${code} needs ${name}`);
    }
  }
});

test("no driver hard-codes a sentence, which could not be translated", () => {
  /** These files are exempt, because their texts describe settings or answer API requests. */
  const exemptFiles =
    /(catalogue|platforms?|settings|filter-spec|push|plausibility|other-chips|-codes)\.ts$/;
  const start = /(?:(?:Error|TooLong|fails?|closed|diagnosis)\(|detail:|reason:|what:|return|=>?)/;
  const sentence = /\s*["'`][^"'`\n]*\b[A-Za-z']+ [a-z']+ [a-z']+\b.*/;
  const hardCodedSentence = new RegExp(start.source + sentence.source, "g");

  const found = sourcesIn("firmware-bridge/src")
    .filter(([path]) => !exemptFiles.test(path))
    .flatMap(([path, source]) =>
      (source.match(hardCodedSentence) ?? []).map((line) => `${path}: ${line}`),
    )
    .filter((line) => !/\.split\(" "\)|= `sudo /.test(line));

  assert.deepEqual(found, [], "Add the text to diagnoses.json, and use diagnose()");
});
