// SPDX-License-Identifier: Apache-2.0
/** One standard word for each thing. Refuses the words that it has replaced, in file names, code and comments. */
import type { Finding, Rule, SourceFile } from '../source-files.ts';

/** The patterns see lower-case words with spaces between them: `onHandOver` is `on hand over`. */
const RETIRED_WORDS: readonly (readonly [retired: RegExp, standard: string])[] = [
  [/(?<!object\.)\b(un)?seal(s|ed|er|ing)?\b/, 'checksum, commit file, frozen copy or encrypt'],
  [
    /\b(hand(s|ed|ing)? ?overs?|g[ia]v(e|es|en|ing) way|resign(s|ed|ation)?|(?<!quick )succession)\b/,
    'leadership transfer, or "step down" if the leader chooses no other',
  ],
  [/\bdut(y(?![\s*/]*cycle)|ies)\b/, 'job. Only a "duty cycle" keeps the word'],
  [/\bdoor ?bells?\b/, 'wake pipe'],
  [/\bberths?\b/, 'claimed slot'],
  [/\bpumps?\b/, 'session runner'],
  [/\b((wake|data|counter|log) topics?|topic\.(arm|signal))\b/, 'wait queue'],
  [
    /\b(history (ids?|changed)|(another|new|old|own|stored) history)\b/,
    'incarnation, or log. Only the record of calls that a checker reads is a history',
  ],
  [/\bfound(ers?|ing|ed|s)\b/, 'initial member, or bootstrap'],
  [/\brosters?\b/, 'membership'],
  [/\bsurvey(s|ed)?\b/, 'recovery probe, or scan'],
  [/\bpieces?\b(?![\s*/]+of[\s*/]+(work|advice))/, 'block of a file, chunk or batch'],
  [/\bmend(s|ed|er|ing)?\b/, 'repair'],
  [/\blacking\b/, 'missing, or incomplete'],
  [/\bunfit\b/, 'degraded'],
  [/\bpacers?\b/, 'coalescer, or throttle'],
  [/\b(removal note|note removal)\b/, 'removal marker'],
  [/(?<!time )\bstamp(s|ed|ing)?\b/, 'format header, or timestamp'],
  [
    /\b((table|key|answer|held) memory|(event|topic|letter) disk|storage reserve|snapshot[. ]log|behind)[. ]length\b/,
    'bytes. Only names from Aeron end in Length',
  ],
  [/\bdoors?\b/, 'entry point'],
  [/\b(wiring|surroundings)\b/, 'dependencies'],
  [/\bfacts\b/, 'info, or details'],
  [/\b(callback|raw|plain) services?\b/, 'clustered service'],
  [/\b(engine|hold|release) levels?\b/, 'feature level, which an operator can hold or finalize'],
  [
    // "A message of the reference" is allowed, because that text is part of the captured bytes in tests/golden.
    /(?<!a message of |remove )\bthe reference\b(?![\s*/]+(pages?|ids?|counts?|to)\b)|\breference (implementation|peer|member|version)s?\b/,
    'Java Aeron, or Aeron for its protocol, names and formats',
  ],
  [
    /\b(holdings of|with holdings|topics\.holdings|consumer shares|new shares\b|pool (names|row))\b/,
    'quota, resource or usage',
  ],
  [/\b((stream|nonce) ledger|ledger bounds)\b/, 'quotas, or model. Only the sample service is a ledger'],
  [/\b(log quota|quota end)\b/, 'booking, or booked position'],
  [/\b(suspects|(is|as) suspect|suspect (count|file))\b/, 'possible poison message, or unverified file'],
  [/\boutline[sd]?\b(?!:| offset)/, 'message index, or schema hash'],
  [/\b(leader('s)? notes?|note (queue|subject))\b/, 'leader entry'],
  [/\b(worker|waits for|has|have) news\b/, 'answer, or long poll'],
  [/\b(screen(ed|ing)|junk)\b/, 'validation, rejected, or invalid request'],
  [/\b(feed (options|step)|feeder|topic\.feed)\b/, 'sink. Only `aeron.readFeed` and its kin have feeds'],
  [/\bis stage\b/, 'stream processor'],
  [/\baccess lists?\b/, 'ACL'],
  [/\bcaller (ids?|forgotten)\b/, 'client id'],
];

/** A type that picks parts of the `Platform` ends in `Platform`. */
const RETIRED_SUFFIX =
  /^(?:export )?(?:(?:interface|class|type) (\w*(?:Services|Parts|Context))|(?:interface|type) (\w*(?<!And)Ports?))\b/;

/** These types are not records of dependencies. */
const OTHER_MEANINGS = new Set([
  'Context', // what a handler of a typed service receives
  'QueryContext',
  'CallerContext',
  'ServiceContext', // `Cluster.context()` of Java Aeron
  'ThreadContext', // a thread, seen from inside
  'SimulatedThreadContext',
  'MessageParts',
  'TerminateServices', // an effect on the services of a cluster
  'ReplyPort', // a UDP port
]);

export const words: Rule = (files) =>
  files
    .filter(({ path }) => !path.startsWith('tools/tidy/'))
    .flatMap((file) => [...retiredWords(file), ...retiredSuffixes(file)]);

function retiredWords({ path, text }: SourceFile): Finding[] {
  const plain = `${path} ${text}`
    .replace(/([a-z\d])([A-Z])/g, '$1 $2')
    .replace(/[-_]/g, ' ')
    .toLowerCase();
  return RETIRED_WORDS.flatMap(([retired, standard]) => {
    const match = retired.exec(plain);
    if (match === null) {
      return [];
    }
    const line = plain.slice(0, match.index).split('\n').length;
    return [{ path, line, rule: 'words', message: `instead of "${match[0]}", say ${standard}` }];
  });
}

/** Tests are left out: they have types for UDP ports and for the services of containers. */
function retiredSuffixes({ isTest, path, text }: SourceFile): Finding[] {
  return (isTest ? [] : text.split('\n')).flatMap((line, index) => {
    const match = RETIRED_SUFFIX.exec(line);
    const name = match?.[1] ?? match?.[2];
    return name === undefined || OTHER_MEANINGS.has(name)
      ? []
      : [{ path, line: index + 1, rule: 'words', message: `a record of dependencies ends in Dependencies: ${name}` }];
  });
}
