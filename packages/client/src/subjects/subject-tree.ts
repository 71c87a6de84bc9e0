// SPDX-License-Identifier: Apache-2.0
/** A tree with one level for each token. Its keys are patterns or subjects, and a search finds the other kind. */

export class SubjectTree<Value> {
  /** The values of the key that ends here. */
  #values: Value[] = [];
  #children: Map<string, SubjectTree<Value>> | undefined;
  /** The children `*` and `>`, which each publish would otherwise look up. */
  #any: SubjectTree<Value> | undefined;
  #rest: SubjectTree<Value> | undefined;

  /** @returns the number of new nodes. */
  add(key: string, value: Value): number {
    let node: SubjectTree<Value> = this;
    let addedCount = 0;
    for (const token of key.split('.')) {
      addedCount += Number(node.#child(token) === undefined);
      node = node.#child(token) ?? node.#setChild(token, new SubjectTree());
    }
    if (node.#values.length === 0) {
      node.#values = [value]; // `push` would reserve room for 16 more
    } else {
      node.#values.push(value);
    }
    return addedCount;
  }

  /** @returns the number of removed nodes. */
  delete(key: string, value: Value): number {
    return this.#delete(key.split('.'), 0, value);
  }

  /** Adds the values of the patterns that match a subject to `found`. */
  matchPatterns(subject: string, found: Value[], start = 0): void {
    if (start > subject.length) {
      this.#collect(found);
      return;
    }
    const dot = subject.indexOf('.', start);
    const end = dot < 0 ? subject.length : dot;
    this.#children?.get(subject.slice(start, end))?.matchPatterns(subject, found, end + 1);
    this.#any?.matchPatterns(subject, found, end + 1);
    this.#rest?.matchPatterns(subject, found, subject.length + 1);
  }

  /** Adds the values of the subjects that match the tokens of a pattern to `found`. */
  matchSubjects(tokens: readonly string[], found: Value[], index = 0): void {
    const token = tokens[index];
    if (token === undefined) {
      this.#collect(found);
    } else if (token === '*' || token === '>') {
      for (const child of this.#children?.values() ?? []) {
        child.matchSubjects(tokens, found, index + 1);
        if (token === '>') {
          child.matchSubjects(tokens, found, index);
        }
      }
    } else {
      this.#children?.get(token)?.matchSubjects(tokens, found, index + 1);
    }
  }

  #collect(found: Value[]): void {
    for (const value of this.#values) {
      found.push(value);
    }
  }

  #child(token: string): SubjectTree<Value> | undefined {
    return token === '*' ? this.#any : token === '>' ? this.#rest : this.#children?.get(token);
  }

  #setChild<Child extends SubjectTree<Value> | undefined>(token: string, child: Child): Child {
    if (token === '*') {
      this.#any = child;
    } else if (token === '>') {
      this.#rest = child;
    } else if (child === undefined) {
      this.#children?.delete(token);
    } else {
      this.#children = (this.#children ?? new Map()).set(token, child);
    }
    return child;
  }

  #delete(tokens: readonly string[], index: number, value: Value): number {
    const token = tokens[index];
    if (token === undefined) {
      this.#values[this.#values.indexOf(value)] = this.#values.at(-1) as Value;
      this.#values.pop();
      return 0;
    }
    const child = this.#child(token) as SubjectTree<Value>;
    const removedCount = child.#delete(tokens, index + 1, value);
    if (child.#values.length > 0 || child.#children?.size || child.#any || child.#rest) {
      return removedCount;
    }
    this.#setChild(token, undefined);
    return removedCount + 1;
  }
}
