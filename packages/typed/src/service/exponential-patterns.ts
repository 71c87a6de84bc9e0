// SPDX-License-Identifier: Apache-2.0
/** Decides whether a regular expression can backtrack exponentially. */
import { type Concatenation, type Element, isDisjointWith, JS, NFA, type NoParent, visitAst } from 'refa';
import { analyse } from 'scslre';

type Sequence = readonly NoParent<Element>[];

/**
 * How often an ambiguous group may safely be repeated. Up to `always` repetitions are safe in any case. Up to `own` are
 * safe if the product of all nested repetition counts is at most `nested`. For example, `(\w+\s?){1,8}` is not safe,
 * and hangs on 200 characters.
 */
const HARMLESS_REPETITIONS = { always: 2, own: 8, nested: 32 };
/** A quantifier whose `max - min` exceeds this is treated as unbounded, because its automaton would be too large. */
const MAX_BOUNDED_RANGE = 256;
/** The node limit for one automaton. Unlike a timeout, it gives the same result on every machine. */
const MAX_NODES = 5000;
const MAX_CODE_POINT = 0x10ffff;

/** Whether the pattern can backtrack exponentially. Returns false if the libraries can't analyse it. */
export function isExponential(pattern: RegExp): boolean {
  try {
    if (analyse(pattern).reports.some(({ exponential }) => exponential)) {
      return true;
    }
    // The scslre library sees only repeated single characters, so it misses `(\w|\d)+` and `((ab)+)+`.
    const { expression, maxCharacter } = JS.Parser.fromLiteral(pattern).parse({ backreferences: 'unknown' });
    visitAst(expression, {
      onQuantifierEnter(quantifier) {
        if (quantifier.max - quantifier.min > MAX_BOUNDED_RANGE) {
          quantifier.max = Number.POSITIVE_INFINITY;
        }
      },
    });
    // With the flag `v`, the refa library reports a `maxCharacter` that is too small.
    const maxCodePoint = pattern.flags.includes('v') ? MAX_CODE_POINT : maxCharacter;
    return expression.alternatives.some(({ elements }) => hasAmbiguousLoop(elements, maxCodePoint));
  } catch {
    // The pattern is too large, or uses syntax that the libraries don't know. Accept it, since it may be harmless.
    return false;
  }
}

/** Whether a loop can match one string in two ways, so that n repetitions cause 2^n backtracking steps. */
function hasAmbiguousLoop(elements: Sequence, maxCharacter: number): boolean {
  return elements.some((element) => {
    if (!('alternatives' in element)) {
      return false;
    }
    if (element.alternatives.some((each) => hasAmbiguousLoop(each.elements, maxCharacter))) {
      return true;
    }
    if (element.type !== 'Quantifier' || isHarmless(element.max, repetitionsOf(element))) {
      return false;
    }
    const rest = { ...element, min: 0, max: Number.POSITIVE_INFINITY };
    // Treat a branch with an assertion as never matching, which avoids false positives.
    const options = { assertions: 'disable', unknowns: 'disable' } as const;
    const automaton = (sequence: Sequence): NFA => {
      const nfa = NFA.fromRegex(
        concatenation(sequence),
        { maxCharacter },
        options,
        new NFA.LimitedNodeFactory(MAX_NODES),
      );
      // A regular expression engine does not allow a loop iteration that matches the empty string.
      nfa.withoutEmptyWord();
      nfa.append(
        NFA.fromRegex(concatenation([rest]), { maxCharacter }, options, new NFA.LimitedNodeFactory(MAX_NODES)),
      );
      return nfa;
    };
    for (const [one, other] of choicesIn([{ type: 'Alternation', alternatives: element.alternatives }])) {
      if (!isDisjointWith(automaton(one), automaton(other))) {
        return true;
      }
    }
    return false;
  });
}

function isHarmless(ownCount: number, nestedCount: number): boolean {
  const { always, own, nested } = HARMLESS_REPETITIONS;
  return ownCount <= always || (ownCount <= own && nestedCount <= nested);
}

/** The maximum product of nested repetition counts in an element. */
function repetitionsOf(element: NoParent<Element>): number {
  const parts = 'alternatives' in element ? element.alternatives.flatMap(({ elements }) => elements) : [];
  const count = Math.max(1, ...parts.map(repetitionsOf));
  return element.type === 'Quantifier' ? Math.max(element.max, 1) * count : count;
}

/** For each point where the regex engine can branch within a sequence, yields one sequence for either branch. */
function* choicesIn(elements: Sequence): Generator<[Sequence, Sequence]> {
  for (const [index, element] of elements.entries()) {
    for (const [one, other] of choicesOf(element)) {
      const [before, after] = [elements.slice(0, index), elements.slice(index + 1)];
      yield [
        [...before, ...one, ...after],
        [...before, ...other, ...after],
      ];
    }
  }
}

function* choicesOf(element: NoParent<Element>): Generator<[Sequence, Sequence]> {
  if (element.type === 'Alternation') {
    for (const [index, { elements }] of element.alternatives.entries()) {
      yield [elements, [{ ...element, alternatives: element.alternatives.slice(index + 1) }]];
      yield* choicesIn(elements);
    }
  } else if (element.type === 'Quantifier' && element.max > 0) {
    const { min, max, alternatives } = element;
    if (min < max) {
      yield [[{ ...element, max: min }], [{ ...element, min: min + 1 }]];
    }
    const rest = { ...element, min: Math.max(0, min - 1), max: max - 1 };
    for (const [one, other] of choicesOf({ type: 'Alternation', alternatives })) {
      yield [
        [...one, rest],
        [...other, rest],
      ];
    }
  }
}

function concatenation(elements: Sequence): NoParent<Concatenation> {
  return { type: 'Concatenation', elements: [...elements] };
}
