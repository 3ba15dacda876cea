// Defines a diagnosis, which explains why a driver or an integration is failing. It travels as a
// code with values, so that each reader can see it in their own language.
//
// This file doesn't load the catalogues, so small processes can use it. `diagnoses.ts` writes and
// translates the texts.

/**
 * The translatable part of a diagnosis. Replicated records and API responses carry it next to the
 * English text.
 */
export interface DiagnosisCodes {
  /** A key in the translation catalogue, or a code that only another version knows. */
  readonly code: string;
  /**
   * The values of the text's placeholders. A value called `kind` is a kind of reading, such as
   * "co2".
   */
  readonly values: Readonly<Record<string, string | number>>;
  /** Another diagnosis that is part of the text, such as "connection refused". */
  readonly cause?: DiagnosisCodes;
}

export interface CodedDiagnosis extends DiagnosisCodes {
  /** The whole text in English, for logs and for readers who don't know one of the codes. */
  readonly text: string;
}

/** A plain string is a text that we can't translate, such as another program's error message. */
export type Diagnosis = CodedDiagnosis | string;

/** An error that carries a diagnosis. Its message is the English text. */
export class DiagnosisError extends Error {
  readonly diagnosis: Diagnosis;

  constructor(diagnosis: Diagnosis) {
    super(englishOf(diagnosis));
    this.diagnosis = diagnosis;
  }
}

export function englishOf(diagnosis: Diagnosis): string {
  return typeof diagnosis === "string" ? diagnosis : diagnosis.text;
}

/** Returns the translatable part of a diagnosis, or undefined for a plain text. */
export function codesOf(diagnosis: Diagnosis | undefined): DiagnosisCodes | undefined {
  if (typeof diagnosis !== "object") return undefined;

  const { text: _, ...codes } = diagnosis;
  return codes;
}

/** Returns the `diagnosis` field to spread into a record or a document. A plain text has none. */
export function diagnosisFields(source: Diagnosis | undefined): { diagnosis?: DiagnosisCodes } {
  const diagnosis = codesOf(source);
  return diagnosis === undefined ? {} : { diagnosis };
}

/** Joins the English text and the codes of a record or a document into a diagnosis again. */
export function withCodes(text: string, codes: DiagnosisCodes | undefined): Diagnosis {
  return codes === undefined ? text : { ...codes, text };
}

/** Replaces each text among the values of a diagnosis and its causes, for example to escape it. */
export function mapTexts(codes: DiagnosisCodes, replace: (text: string) => string): DiagnosisCodes {
  const values = Object.entries(codes.values).map(([name, value]) => [
    name,
    typeof value === "string" ? replace(value) : value,
  ]);
  const cause = codes.cause && mapTexts(codes.cause, replace);
  return { code: codes.code, values: Object.fromEntries(values), ...(cause && { cause }) };
}
