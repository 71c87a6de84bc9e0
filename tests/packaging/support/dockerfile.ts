// SPDX-License-Identifier: Apache-2.0
/** Parses a Dockerfile into stages and instructions. Knows only the instructions that we use. */
import { DockerfileParser, ModifiableInstruction } from 'dockerfile-ast';

export interface Instruction {
  readonly name: string;
  /** The rest of the instruction, with its lines joined. */
  readonly text: string;
}

export interface Fixture {
  readonly name: string;
  /** Name of an image or of an earlier stage. */
  readonly base: string;
  readonly instructions: readonly Instruction[];
}

const STAGE = /^(\S+) AS (\S+)$/;

/** @throws Error for a stage without a name, or an unknown instruction. */
export function parseDockerfile(text: string): Fixture[] {
  const stages: { name: string; base: string; instructions: Instruction[] }[] = [];
  for (const instruction of instructionsOf(text)) {
    if (instruction.name === 'FROM') {
      const [, base = '', name = ''] = STAGE.exec(instruction.text) ?? [];
      if (name === '') {
        throw new Error(`a stage without a name: FROM ${instruction.text}`);
      }
      stages.push({ base, name, instructions: [] });
    } else if (instruction.name !== 'ARG') {
      stages.at(-1)?.instructions.push(instruction);
    }
  }
  return stages;
}

function instructionsOf(text: string): Instruction[] {
  return DockerfileParser.parse(text)
    .getInstructions()
    .map((instruction) => {
      const name = instruction.getKeyword();
      const flags = instruction instanceof ModifiableInstruction ? instruction.getFlags() : [];
      const rest = [
        ...flags.map((flag) => flag.toString()),
        ...instruction.getArguments().map((word) => word.getValue()),
      ].join(' ');
      if (!['FROM', 'ARG', 'WORKDIR', 'COPY', 'RUN', 'ENV', 'USER', 'HEALTHCHECK', 'ENTRYPOINT'].includes(name)) {
        throw new Error(`unknown instruction: ${name} ${rest}`);
      }
      return { name, text: rest };
    });
}

/** `NAME=value NAME=value` of all ENV instructions of a stage. */
export function environmentOf({ instructions }: Fixture): Record<string, string> {
  const pairs = instructions
    .filter(({ name }) => name === 'ENV')
    .flatMap(({ text }) => text.split(/\s+/))
    .map((pair) => [pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)] as const);
  return Object.fromEntries(pairs);
}

/** The words of an instruction in its JSON form. */
export function wordsOf(fixture: Fixture, name: string): string[] {
  const text = fixture.instructions.find((instruction) => instruction.name === name)?.text ?? '';
  return JSON.parse(text.slice(text.indexOf('['))) as string[];
}
