import type { Result } from "../result.ts";
import { attempt, ByteReader, ByteWriter, Malformed } from "./byte-stream.ts";
import { utf8 } from "./bytes.ts";

// Records of numbered fields in the wire format of Protocol Buffers (only the types varint and
// length-delimited). Readers skip unknown fields, so that different versions can share a mesh. Each
// length has a limit, and a record that exceeds one is rejected.

type Arity = "one" | "optional" | "many";

export interface Field<T, A extends Arity> {
  readonly id: number;
  readonly wire: 0 | 2;
  readonly arity: A;
  readonly countMax: number;
  put(writer: ByteWriter, value: T): void;
  get(reader: ByteReader): T;
}

interface AnyField extends Omit<Field<unknown, Arity>, "put"> {
  put(writer: ByteWriter, value: never): void;
}

type ValueOf<F> =
  F extends Field<infer T, infer A>
    ? A extends "many"
      ? readonly T[]
      : A extends "optional"
        ? T | undefined
        : T
    : never;
type OptionalKeys<S> = {
  [K in keyof S]: S[K] extends Field<infer _, "optional"> ? K : never;
}[keyof S];
export type RecordOf<S> = {
  readonly [K in Exclude<keyof S, OptionalKeys<S>>]: ValueOf<S[K]>;
} & { readonly [K in OptionalKeys<S>]?: ValueOf<S[K]> };

export interface RecordCodec<T> {
  encode(value: T): Uint8Array;
  decode(bytes: Uint8Array): Result<T>;
  put(writer: ByteWriter, value: T): void;
  get(reader: ByteReader): T;
}

/** Converts all floating point numbers. A buffer for each would be allocated outside the heap. */
const REAL_BYTES = new Uint8Array(8);
const REAL = new DataView(REAL_BYTES.buffer);

function field<T>(
  id: number,
  wire: 0 | 2,
  put: (writer: ByteWriter, value: T) => void,
  get: (reader: ByteReader) => T,
): Field<T, "one"> {
  return { id, wire, arity: "one", countMax: 1, put, get };
}

/** A whole number in [0, max]. */
export function uint(id: number, max = Number.MAX_SAFE_INTEGER): Field<number, "one"> {
  return field(
    id,
    0,
    (writer, value) => writer.varint(value),
    (reader) => reader.varint(max),
  );
}

/** Bytes, `min` to `max` long. */
export function bytes(id: number, max: number, min = 0): Field<Uint8Array, "one"> {
  return field(
    id,
    2,
    (writer, value) => writer.block(value),
    (reader) => reader.copy(min, max),
  );
}

/** A finite 64-bit floating point number, little-endian. */
export function real(id: number): Field<number, "one"> {
  return mapped(
    bytes(id, 8, 8),
    (value: number) => {
      REAL.setFloat64(0, value, true);
      return REAL_BYTES;
    },
    (raw) => {
      REAL_BYTES.set(raw);
      const value = REAL.getFloat64(0, true);
      return Number.isFinite(value) ? value : undefined;
    },
  );
}

/** UTF-8 text of at most `max` bytes. */
export function text(id: number, max: number): Field<string, "one"> {
  return field(
    id,
    2,
    (writer, value) => writer.block(utf8(value)),
    (reader) => reader.text(max),
  );
}

export function nested<T>(id: number, codec: RecordCodec<T>): Field<T, "one"> {
  return field(
    id,
    2,
    (writer, value) => writer.nested((inner) => codec.put(inner, value)),
    (reader) => reader.nested(codec.get),
  );
}

/** A field converted to another type. `from` returns undefined for an invalid value. */
export function mapped<Raw, T>(
  raw: Field<Raw, "one">,
  to: (value: T) => Raw,
  from: (value: Raw) => T | undefined,
): Field<T, "one"> {
  return field(
    raw.id,
    raw.wire,
    (writer, value) => raw.put(writer, to(value)),
    (reader) => {
      const value = from(raw.get(reader));
      if (value === undefined) throw new Malformed(`field ${raw.id}'s value`);
      return value;
    },
  );
}

export function optional<T>(inner: Field<T, "one">): Field<T, "optional"> {
  return { ...inner, arity: "optional" };
}

export function many<T>(inner: Field<T, "one">, countMax: number): Field<T, "many"> {
  return { ...inner, arity: "many", countMax };
}

/** A record of named fields. The encoding only contains their numbers. */
export function record<S extends Readonly<Record<string, AnyField>>>(
  shape: S,
): RecordCodec<RecordOf<S>> {
  const fields = Object.entries(shape) as unknown as [string, Field<unknown, Arity>][];
  const places = new Map(fields.map(([, { id, wire }], at) => [id * 8 + wire, at]));

  const put = (writer: ByteWriter, value: RecordOf<S>) => {
    for (const [name, spec] of fields) {
      const content = (value as Record<string, unknown>)[name];
      const items = spec.arity === "many" ? (content as unknown[]) : [content];
      for (const item of items) {
        if (item === undefined) continue;
        writer.varint(spec.id * 8 + spec.wire);
        spec.put(writer, item);
      }
    }
  };
  const get = (reader: ByteReader) => readFields<RecordOf<S>>(reader, fields, places);
  return {
    put,
    get,
    encode: (value) => {
      const writer = new ByteWriter();
      put(writer, value);
      return writer.finish();
    },
    decode: (input) => attempt(() => get(new ByteReader(input))),
  };
}

/** Builds the object at the end, because changing one by computed names is slow. */
function readFields<T>(
  reader: ByteReader,
  fields: readonly [string, Field<unknown, Arity>][],
  places: ReadonlyMap<number, number>,
): T {
  const values = new Array<unknown>(fields.length);
  while (!reader.done) {
    const tag = reader.varint();
    const place = places.get(tag);
    if (place === undefined) {
      reader.skip(tag % 8);
      continue;
    }
    const spec = (fields[place] as [string, Field<unknown, Arity>])[1];
    if (spec.arity !== "many") values[place] = spec.get(reader);
    else {
      values[place] ??= [];
      const items = values[place] as unknown[];
      if (items.length >= spec.countMax) throw new Malformed(`field ${spec.id} too often`);
      items.push(spec.get(reader));
    }
  }
  const value: Record<string, unknown> = {};
  for (let at = 0; at < fields.length; at++) {
    const [name, { arity, id }] = fields[at] as [string, Field<unknown, Arity>];
    if (arity === "one" && values[at] === undefined) throw new Malformed(`field ${id} is missing`);
    value[name] = arity === "many" ? (values[at] ?? []) : values[at];
  }
  return value as T;
}

/** One of a few words, stored as its index in the list. */
export function oneOf<T extends string>(id: number, words: readonly T[]) {
  const indexOf = (word: T) => words.indexOf(word);
  return mapped(uint(id, words.length - 1), indexOf, (index) => words[index]);
}
