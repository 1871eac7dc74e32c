/**
 * Parses what Java's `ObjectOutputStream` writes (Java Object Serialization Specification, section
 * 6.4). The stream describes its own classes, so no class is loaded and no code runs.
 */

import { decodeModifiedUtf8, isJavaSerialized } from './javaString';

/** A `Uint8Array` is a `byte[]`, or raw data that a class wrote itself. A `long` is a `bigint`. */
export type JavaValue = null | boolean | number | bigint | string | Uint8Array | JavaObject;

export interface JavaObject {
  /** The name of its class. An array's starts with `[`. */
  readonly type: string;
  /** The data of each class in its hierarchy, superclasses first. */
  readonly parts: JavaPart[];
}

export interface JavaPart {
  readonly type: string;
  readonly fields: (readonly [name: string, value: JavaValue])[];
  /** An array's elements, or whatever the class's `writeObject` or `writeExternal` has added. */
  readonly items: JavaValue[];
}

/** Every enum constant is an object of this class, with the field `name`. */
export const JAVA_ENUM = 'java.lang.Enum';

/** The work is linear in the size, so this bounds it. It is twice the default limit of a value. */
const MAX_BYTES = 2 << 20;
/** Limits the nesting of objects, and the length of a class hierarchy. */
export const MAX_JAVA_DEPTH = 100;

const Tag = {
  Null: 0x70,
  Reference: 0x71,
  ClassDescription: 0x72,
  Object: 0x73,
  String: 0x74,
  Array: 0x75,
  Class: 0x76,
  Block: 0x77,
  EndOfBlocks: 0x78,
  LongBlock: 0x7a,
  LongString: 0x7c,
  Enum: 0x7e,
} as const;
const FIRST_HANDLE = 0x7e0000;
const HAS_WRITE_METHOD = 0x01;
const IS_EXTERNALIZABLE = 0x04;
const HAS_BLOCKS = 0x08;

class JavaClass {
  readonly fields: (readonly [code: string, name: string])[] = [];
  /** The classes whose data an instance holds, superclasses first. Set once it is fully read. */
  hierarchy: readonly JavaClass[] | undefined;

  constructor(
    readonly name: string,
    readonly flags: number,
  ) {}
}

/**
 * Returns the one value that the bytes hold, whose objects may form cycles. Never throws.
 * @returns undefined if they are damaged, too large or too deep, or use a dynamic proxy
 */
export function parseJavaStream(bytes: Uint8Array): JavaValue | undefined {
  if (!isJavaSerialized(bytes) || bytes.length > MAX_BYTES) return undefined;
  try {
    const stream = new JavaStream(bytes);
    const value = stream.readValue(0);
    return stream.isAtEnd ? value : undefined;
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

/** Its methods throw a `RangeError` for anything that they can't read, as `DataView` does. */
class JavaStream {
  private readonly view: DataView;
  private readonly handles: (JavaValue | JavaClass)[] = [];
  /** Starts after the magic number and the version. */
  private at = 4;

  constructor(private readonly bytes: Uint8Array) {
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  get isAtEnd(): boolean {
    return this.at === this.bytes.length;
  }

  readValue(depth: number): JavaValue {
    const value = this.readContent(depth);
    return value instanceof JavaClass ? value.name : value;
  }

  private readContent(depth: number): JavaValue | JavaClass {
    if (depth > MAX_JAVA_DEPTH) throw new RangeError('too deep');
    switch (this.readByte()) {
      case Tag.Null:
        return null;
      case Tag.Reference:
        return this.readReference();
      case Tag.ClassDescription:
        return this.readClassDescription(depth + 1);
      case Tag.Object:
        return this.readObject(depth + 1);
      case Tag.String:
        return this.remember(this.readText());
      case Tag.LongString:
        return this.remember(this.readText(Number(this.readLong())));
      case Tag.Array:
        return this.readArray(depth + 1);
      case Tag.Class:
        return this.remember(this.readClass(depth + 1).name);
      case Tag.Enum:
        return this.readEnum(depth + 1);
      default:
        throw new RangeError('unknown tag');
    }
  }

  private readReference(): JavaValue | JavaClass {
    const target = this.handles[this.readInt() - FIRST_HANDLE];
    if (target === undefined) throw new RangeError('unknown handle');
    return target;
  }

  private readClass(depth: number): JavaClass {
    const type = this.readContent(depth);
    if (!(type instanceof JavaClass) || !type.hierarchy) throw new RangeError('not a class');
    return type;
  }

  private readClassDescription(depth: number): JavaClass {
    const name = this.readText();
    this.readLong(); // serialVersionUID
    const type = this.remember(new JavaClass(name, this.readByte()));
    for (let count = this.view.getUint16(this.skip(2)); count > 0; count--) {
      const code = String.fromCharCode(this.readByte());
      type.fields.push([code, this.readText()]);
      if (code === 'L' || code === '[') this.readValue(depth); // the field's declared type
    }

    this.readItems([], depth); // annotations, such as a code base
    const hasParent = this.bytes[this.at] !== Tag.Null;
    const inherited = hasParent ? (this.readClass(depth).hierarchy ?? []) : [];
    if (!hasParent) this.skip(1);
    if (inherited.length >= MAX_JAVA_DEPTH) throw new RangeError('too deep');

    // A class without data is left out, so that each part of an object takes at least a byte.
    const hasData = type.fields.length > 0 || (type.flags & HAS_WRITE_METHOD) !== 0;
    if (type.flags & IS_EXTERNALIZABLE) type.hierarchy = [type];
    else type.hierarchy = hasData ? [...inherited, type] : inherited;
    return type;
  }

  private readObject(depth: number): JavaObject {
    const { name, hierarchy = [] } = this.readClass(depth);
    const object = this.remember<JavaObject>({ type: name, parts: [] });
    for (const { name: type, flags, fields } of hierarchy) {
      // Before Java 1.2, external data had no framing, so only its class could find its end.
      if (flags & IS_EXTERNALIZABLE && !(flags & HAS_BLOCKS)) throw new RangeError('no framing');

      const part: JavaPart = { type, fields: [], items: [] };
      object.parts.push(part);
      for (const [code, field] of fields) part.fields.push([field, this.readField(code, depth)]);
      if (flags & (HAS_WRITE_METHOD | IS_EXTERNALIZABLE)) this.readItems(part.items, depth);
    }

    return object;
  }

  private readArray(depth: number): JavaValue {
    const { name: type } = this.readClass(depth);
    const length = this.readInt();
    const code = type.charAt(1);
    if (length < 0 || !type.startsWith('[')) throw new RangeError('not an array');
    if (code === 'B') return this.remember(this.take(length));

    const items: JavaValue[] = [];
    const array = this.remember({ type, parts: [{ type, fields: [], items }] });
    while (items.length < length) items.push(this.readField(code, depth));
    return array;
  }

  private readEnum(depth: number): JavaObject {
    const part: JavaPart = { type: JAVA_ENUM, fields: [], items: [] };
    const constant = this.remember({ type: this.readClass(depth).name, parts: [part] });
    part.fields.push(['name', this.readValue(depth)]);
    return constant;
  }

  /** Reads objects and blocks of raw data, up to their end marker. */
  private readItems(items: JavaValue[], depth: number): void {
    for (let tag; (tag = this.readByte()) !== Tag.EndOfBlocks;) {
      if (tag === Tag.Block) items.push(new RawBlock(this.take(this.readByte())));
      else if (tag === Tag.LongBlock) items.push(new RawBlock(this.take(this.readInt())));
      else {
        this.at--;
        items.push(this.readValue(depth));
      }
    }
  }

  /** @param code the letter for the type in a JVM descriptor */
  private readField(code: string, depth: number): JavaValue {
    const { view } = this;
    switch (code) {
      case 'B':
        return view.getInt8(this.skip(1));
      case 'C':
        return String.fromCharCode(view.getUint16(this.skip(2)));
      case 'D':
        return view.getFloat64(this.skip(8));
      case 'F':
        return toShortestFloat(view.getFloat32(this.skip(4)));
      case 'I':
        return this.readInt();
      case 'J':
        return this.readLong();
      case 'S':
        return view.getInt16(this.skip(2));
      case 'Z':
        return this.readByte() !== 0;
      case 'L':
      case '[':
        return this.readValue(depth);
      default:
        throw new RangeError('unknown type');
    }
  }

  private remember<T extends JavaValue | JavaClass>(value: T): T {
    this.handles.push(value);
    return value;
  }

  /** Returns the position, and moves past `length` bytes. */
  private skip(length: number): number {
    if (length < 0 || length > this.bytes.length - this.at) throw new RangeError('truncated');
    this.at += length;
    return this.at - length;
  }

  private take(length: number): Uint8Array {
    return this.bytes.subarray(this.skip(length), this.at);
  }

  private readByte(): number {
    return this.view.getUint8(this.skip(1));
  }

  private readInt(): number {
    return this.view.getInt32(this.skip(4));
  }

  private readLong(): bigint {
    return this.view.getBigInt64(this.skip(8));
  }

  private readText(length = this.view.getUint16(this.skip(2))): string {
    return decodeModifiedUtf8(this.take(length));
  }
}

/** Data that a class wrote itself, such as a map's capacity. Unlike a `byte[]`, it is no element. */
export class RawBlock extends Uint8Array {}

/** Returns 0.1 for the float nearest to it, and not 0.10000000149011612. */
function toShortestFloat(value: number): number {
  for (let digits = 1; digits <= 9; digits++) {
    const rounded = Number(value.toPrecision(digits));
    if (Math.fround(rounded) === value) return rounded;
  }

  return value;
}
