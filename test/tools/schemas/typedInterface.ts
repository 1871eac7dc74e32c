import { join } from 'node:path';
import * as ast from 'typescript/ast';
import { API, type Checker, type Type, TypeFlags } from 'typescript/sync';

const ROOT = join(import.meta.dirname, '../../..');

/** Maps a name, such as the field `.findings[].rule`, to its possible values. */
type Table = Map<string, Set<string>>;

const add = (table: Table, name: string, value: string): void =>
  void table.set(name, (table.get(name) ?? new Set<string>()).add(value));

const toLines = (table: Table): string[] =>
  [...table].map(([name, values]) => `${name}: ${[...values].sort().join(' | ')}`);

const PRIMITIVES = [
  [TypeFlags.StringLike, 'string'],
  [TypeFlags.NumberLike, 'number'],
  [TypeFlags.BooleanLike, 'boolean'],
  [TypeFlags.Null, 'null'],
  [TypeFlags.Any | TypeFlags.Unknown | TypeFlags.NonPrimitive, 'UNTYPED'],
] as const;

/** Adds the fields that `JSON.stringify` can print for a value of this type. */
function addFields(checker: Checker, fields: Table, type: Type, at: string, outer: Type[]): void {
  const visit = (inner: Type | undefined, step: string): void => {
    if (inner) addFields(checker, fields, inner, at + step, [...outer, type]);
  };

  if (type.flags & (TypeFlags.Undefined | TypeFlags.Never)) return;
  if (type.isUnionType()) return type.getTypes().forEach((member) => visit(member, ''));
  if (type.isStringLiteralType()) return add(fields, at, JSON.stringify(type.value));

  // A branded string, such as a path, is an intersection.
  const parts = type.isIntersectionType() ? type.getTypes() : [type];
  const primitive = PRIMITIVES.find(([flags]) => parts.some((part) => part.flags & flags));
  if (primitive) return add(fields, at, primitive[1]);
  if (outer.includes(type)) return add(fields, at, 'recursive');

  const element = type.getNumberIndexType();
  if (element) return visit(element, '[]');
  visit(type.getStringIndexType(), '.*');
  for (const field of type.getProperties()) visit(checker.getTypeOfSymbol(field), `.${field.name}`);
}

/**
 * Asks the compiler which JSON fields a command can print, since they have no table at run time.
 * @param source the command's file, relative to the repository
 * @returns one line per field, such as `.findings[].rule: string`
 */
export function listJsonFields(source: string): string[] {
  const api = new API({ cwd: ROOT });
  try {
    const program = api.createProgram([join(ROOT, source)], {
      strict: true,
      exactOptionalPropertyTypes: true,
      noUncheckedIndexedAccess: true,
      types: ['node'],
    });
    const { checker } = program.getProject();
    const fields: Table = new Map();
    const visit = (node: ast.Node): void => {
      node.forEachChild(visit);
      if (!ast.isCallExpression(node)) return;

      const [value] = node.arguments;
      if (value && /^(JSON\.stringify|printJson)$/.test(node.expression.getText())) {
        addFields(checker, fields, checker.getTypeAtLocation(value), '', []);
      }
    };

    const file = program.getSourceFileNames().find((name) => name.endsWith(source));
    if (file) program.getSourceFile(file)?.forEachChild(visit);
    return toLines(fields);
  } finally {
    api.close();
  }
}
