// SPDX-License-Identifier: Apache-2.0
/**
 * Lists everything in the API reports of client, driver, archive and cluster that takes an argument. The reports name
 * the exports. The compiler adds what a report only refers to, such as inherited methods and the options of a type.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { isPublic, programOf } from '../../support/public-exports.ts';

const ROOT = join(__dirname, '..', '..', '..');
const REPORTS = join(ROOT, 'tools', 'api', 'reports');
const REPORT_NAME = /^(client|driver|archive|cluster)(?:-(.+))?\.api\.md$/;
/** These have no methods of their own, but a caller passes on what it has got. */
const PASSED_ON = [
  'Platform',
  'ArchiveClientConfig',
  'ClusterClientConfig',
  'OpenedSession',
  'CountersSource',
  'NewLeader',
];
const { TypeFlags, SymbolFlags } = ts;

/** A parameter, or an option inside one. */
export interface Slot {
  readonly name: string;
  readonly isOptional: boolean;
  /** The results of `typeof` that its type allows, and `null`. */
  readonly types: ReadonlySet<string>;
  /** Not empty if the slot takes an object of options. */
  readonly options: readonly Slot[];
}

/** One overload of a function, method, constructor or setter. */
export interface EntryPoint {
  /** The class or constant. A function is its own owner. */
  readonly owner: string;
  readonly member: string;
  readonly kind: 'function' | 'constructor' | 'static' | 'method' | 'setter';
  /** Such as `Aeron.addPublication`. */
  readonly name: string;
  /** The entry point that exports the owner, such as `@aeron/client/low-level`. */
  readonly entry: string;
  readonly parameters: readonly Slot[];
  readonly returnsPromise: boolean;
}

export function publicEntryPoints(): EntryPoint[] {
  const entries = readdirSync(REPORTS).flatMap((report) => {
    const [, name, entryPoint] = REPORT_NAME.exec(report) ?? [];
    return name === undefined
      ? []
      : {
          entry: `@aeron/${name}${entryPoint === undefined ? '' : `/${entryPoint}`}`,
          path: join(ROOT, 'packages', name, 'src', `${entryPoint ?? 'index'}.ts`),
          names: readFileSync(join(REPORTS, report), 'utf8').match(/(?<=^export (?:abstract )?\w+ )\w+/gm) ?? [],
        };
  });
  const program = programOf(ROOT, Object.fromEntries(entries.map(({ path }) => [path, readFileSync(path, 'utf8')])));
  const checker = program.getTypeChecker();
  const seen = new Set<ts.Symbol>();
  return entries.flatMap(({ entry, path, names }) => {
    const module = checker.getSymbolAtLocation(program.getSourceFile(path) as ts.SourceFile) as ts.Symbol;
    return checker.getExportsOfModule(module).flatMap((exported) => {
      const symbol = exported.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      if (!(names as string[]).includes(exported.name) || seen.has(symbol)) {
        return [];
      }
      seen.add(symbol);
      return entryPointsOf(checker, symbol, exported.name, entry);
    });
  });
}

function entryPointsOf(checker: ts.TypeChecker, symbol: ts.Symbol, owner: string, entry: string): EntryPoint[] {
  const overloads = (kind: EntryPoint['kind'], member: string, signatures: readonly ts.Signature[]): EntryPoint[] =>
    signatures
      .filter(({ declaration, parameters }) => parameters.length > 0 && declaration && isPublic(declaration))
      .map((signature) => ({
        owner,
        member,
        kind,
        name: kind === 'function' ? owner : `${owner}.${member}`,
        entry,
        parameters: signature.parameters.filter(isOurs).map((parameter) => slotOf(checker, parameter)),
        returnsPromise: signature.getReturnType().getSymbol()?.name === 'Promise',
      }));
  const members = (kind: 'static' | 'method', type: ts.Type): EntryPoint[] =>
    type
      .getProperties()
      .filter((member) => isOurs(member) && (kind === 'static' || !holdsCallback(member)))
      .flatMap((member) => {
        const setter = member.declarations?.find(ts.isSetAccessor);
        return setter === undefined
          ? overloads(kind, member.name, checker.getTypeOfSymbol(member).getNonNullableType().getCallSignatures())
          : overloads('setter', member.name, [checker.getSignatureFromDeclaration(setter) as ts.Signature]);
      });
  const value = symbol.flags & SymbolFlags.Value ? checker.getTypeOfSymbol(symbol) : undefined;
  const hasInstances = symbol.flags & (SymbolFlags.Class | SymbolFlags.Interface);
  return [
    ...overloads('function', '', value?.getCallSignatures() ?? []),
    ...overloads('constructor', 'constructor', value?.getConstructSignatures() ?? []),
    ...(value === undefined ? [] : members('static', value)),
    ...(hasInstances ? members('method', checker.getDeclaredTypeOfSymbol(symbol)) : []),
  ];
}

/** A property that holds a function is one that the application has passed, or that a poll calls for each fragment. */
function holdsCallback({ declarations = [] }: ts.Symbol): boolean {
  return declarations.some((each) => ts.isPropertySignature(each) || ts.isPropertyDeclaration(each));
}

/** A member of a mapped type may have no declaration. */
function isOurs({ declarations = [] }: ts.Symbol): boolean {
  return declarations.every((each) => !each.getSourceFile().fileName.includes('node_modules')) && isShown(declarations);
}

function isShown(declarations: readonly ts.Declaration[]): boolean {
  const isPrivate = (each: ts.Declaration): boolean => {
    const name = ts.getNameOfDeclaration(each);
    return !isPublic(each) || (name !== undefined && ts.isPrivateIdentifier(name));
  };
  return declarations.length === 0 || !declarations.every(isPrivate);
}

function slotOf(checker: ts.TypeChecker, symbol: ts.Symbol): Slot {
  const declared = checker.getTypeOfSymbol(symbol);
  const parameter = symbol.declarations?.find(ts.isParameter);
  const type = parameter?.dotDotDotToken === undefined ? declared : (declared.getNumberIndexType() ?? declared);
  const constraint = checker.getBaseConstraintOfType(type) ?? type;
  const alternatives = constraint.isUnion() ? constraint.types : [constraint];
  const types = new Set(alternatives.map(typeofOf));
  const isPassedOn = PASSED_ON.includes(declared.aliasSymbol?.name ?? '');
  const properties = (isPassedOn ? undefined : alternatives.find(isPlainData))?.getProperties().filter(isOurs) ?? [];
  return {
    name: symbol.name.startsWith('__') ? 'options' : symbol.name,
    isOptional:
      types.has('undefined') ||
      (symbol.flags & SymbolFlags.Optional) !== 0 ||
      (parameter !== undefined && checker.isOptionalParameter(parameter)),
    types,
    options: properties.map((property) => slotOf(checker, property)),
  };
}

function typeofOf(type: ts.Type): string {
  const rows = [
    [TypeFlags.Any | TypeFlags.Unknown, 'unknown'],
    [TypeFlags.Undefined, 'undefined'],
    [TypeFlags.Null, 'null'],
    [TypeFlags.String, 'string'],
    [TypeFlags.StringLiteral, 'word'],
    [TypeFlags.NumberLike, 'number'],
    [TypeFlags.BigIntLike, 'bigint'],
    [TypeFlags.BooleanLike, 'boolean'],
  ] as const;
  return (
    rows.find(([flags]) => type.flags & flags)?.[1] ?? (type.getCallSignatures().length > 0 ? 'function' : 'object')
  );
}

/** Whether a caller writes a value of this type as a literal, as opposed to passing an object that it has got. */
function isPlainData(type: ts.Type): boolean {
  const properties = type.flags & (TypeFlags.Object | TypeFlags.Intersection) ? type.getProperties() : [];
  const isRequiredMethod = ({ flags }: ts.Symbol): boolean =>
    (flags & (SymbolFlags.Method | SymbolFlags.Accessor)) !== 0 && (flags & SymbolFlags.Optional) === 0;
  const [picked] = type.aliasSymbol?.name === 'Pick' ? (type.aliasTypeArguments ?? []) : [];
  if (picked !== undefined) {
    return isPlainData(picked);
  }
  const name = (type.aliasSymbol ?? type.getSymbol())?.name ?? '';
  return properties.length > 0 && !properties.some(isRequiredMethod) && !PASSED_ON.includes(name);
}
