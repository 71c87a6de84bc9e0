// SPDX-License-Identifier: Apache-2.0
/** Asks the TypeScript compiler what the public entries of our packages export. */
import { join } from 'node:path';
import ts from 'typescript';

/** A program that sees the sources of our packages, and that has the given files without their being on the disk. */
export function programOf(root: string, files: Readonly<Record<string, string>>): ts.Program {
  const { config } = ts.readConfigFile(join(root, 'tsconfig.json'), ts.sys.readFile);
  const { options } = ts.parseJsonConfigFileContent({ ...config, include: [] }, ts.sys, root);
  const host = ts.createCompilerHost(options);
  host.readFile = (path) => files[path] ?? ts.sys.readFile(path);
  host.fileExists = (path) => path in files || ts.sys.fileExists(path);
  return ts.createProgram(
    Object.keys(files),
    { ...options, noUnusedLocals: false, noUnusedParameters: false, verbatimModuleSyntax: false },
    host,
  );
}

/** The exports of the modules that one file of a program imports. */
export class OurExports {
  readonly #checker: ts.TypeChecker;
  readonly #entries = new Map<string, ts.Symbol[]>();

  constructor(program: ts.Program, path: string) {
    this.#checker = program.getTypeChecker();
    for (const { moduleSpecifier } of program.getSourceFile(path)?.statements.filter(ts.isImportDeclaration) ?? []) {
      const module = this.#checker.getSymbolAtLocation(moduleSpecifier) as ts.Symbol;
      this.#entries.set((moduleSpecifier as ts.StringLiteral).text, this.#checker.getExportsOfModule(module));
    }
  }

  /** Finds `name` or `name.member` in an entry such as `@aeron/client`. A member that users can't see is not found. */
  find(entry: string, path: string): ts.Symbol | undefined {
    const [name, member] = path.split('.');
    const exported = this.#entries.get(entry)?.find((symbol) => symbol.name === name);
    const symbol =
      exported !== undefined && exported.flags & ts.SymbolFlags.Alias
        ? this.#checker.getAliasedSymbol(exported)
        : exported;
    if (symbol === undefined || member === undefined) {
      return symbol;
    }
    return [this.#checker.getDeclaredTypeOfSymbol(symbol), this.#checker.getTypeOfSymbol(symbol)]
      .map((type) => type.getProperty(member))
      .find((found) => found !== undefined && (found.declarations?.some(isPublic) ?? true));
  }

  /** Whether a member is called, as opposed to read. */
  isMethod(symbol: ts.Symbol | undefined): boolean {
    return ((symbol?.flags ?? 0) & ts.SymbolFlags.Method) !== 0;
  }
}

export function isPublic(declaration: ts.Declaration): boolean {
  return (
    (ts.getCombinedModifierFlags(declaration) & ts.ModifierFlags.NonPublicAccessibilityModifier) === 0 &&
    !ts.getJSDocTags(declaration).some(({ tagName }) => tagName.text === 'internal')
  );
}
