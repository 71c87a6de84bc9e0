// SPDX-License-Identifier: Apache-2.0
/**
 * The properties of a program: from the command line, and from properties files. A file is given as a path, as a
 * `file://` or `http://` URL, or as the name of a preset that comes with the package.
 *
 * @source aeron-client/aeron_properties_util
 */
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { basename } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ConfigurationError, withFields } from '@aeron/base/internal';
import { type PropertyLine, parsePropertyLines } from '../config/properties.ts';
import { environmentNameOf } from '../config/settings.ts';
import { decodeTextFile } from '../config/text-file.ts';

const HTTP_TIMEOUT_MS = 10_000;
const MAX_REDIRECTS = 1;
const CONTENT_LENGTH_MAX = 1024 * 1024;

/** Sources for `resolveSettings`. */
export interface ProgramSettings {
  readonly environment: Record<string, string | undefined>;
  readonly properties: Record<string, string | undefined>;
}

/**
 * Sets a property. Also sets the matching environment variable, which would otherwise take precedence over the
 * property. An empty value unsets both. `name` can be the name of the property or of the variable.
 */
export function setProperty(settings: ProgramSettings, name: string, value: string): void {
  settings.environment[environmentNameOf(name)] = value === '' ? undefined : value;
  settings.properties[name] = value === '' ? undefined : value;
}

/**
 * Sets all properties of a file, and returns its lines.
 *
 * @param presets directory of the presets, if there are any.
 * @throws ConfigurationError if the file can't be read or has a malformed line.
 */
export async function loadProperties(
  settings: ProgramSettings,
  source: string,
  presets?: URL,
): Promise<PropertyLine[]> {
  const lines = parsePropertyLines(decodeTextFile(await readSource(source, presets), source), source);
  for (const { name, value } of lines) {
    setProperty(settings, name, value);
  }
  return lines;
}

async function readSource(source: string, presets: URL | undefined): Promise<Uint8Array> {
  try {
    if (source.startsWith('http://')) {
      return await readHttp(source, MAX_REDIRECTS);
    }
    return await (source.startsWith('file://') ? readFile(fileURLToPath(source)) : readFileOrPreset(source, presets));
  } catch (cause) {
    throw new ConfigurationError(withFields`failed to load properties: source=${source}: ${reasonOf(cause)}`, {
      cause,
    });
  }
}

/** Reads a properties file, or the preset of that name if the file can't be read. */
async function readFileOrPreset(path: string, presets: URL | undefined): Promise<Uint8Array> {
  try {
    return await readFile(path);
  } catch (error) {
    const preset = presets === undefined || basename(path) !== path ? undefined : new URL(path, presets);
    if (preset === undefined || !existsSync(preset)) {
      throw error;
    }
    return await readFile(preset);
  }
}

/** Returns the OS error code, or else a message. For a failed connection, the code is in the error's `cause`. */
function reasonOf(error: unknown): string {
  const { code, cause, message } = error as NodeJS.ErrnoException & { cause?: NodeJS.ErrnoException };
  return String(code ?? cause?.code ?? cause?.message ?? message);
}

async function readHttp(url: string, redirectsLeft: number): Promise<Uint8Array> {
  const response = await fetch(url, { redirect: 'manual', signal: AbortSignal.timeout(HTTP_TIMEOUT_MS) });
  if (response.status === 301 || response.status === 302) {
    const location = response.headers.get('location');
    if (location === null || redirectsLeft === 0) {
      throw new Error(location === null ? 'redirected without a location' : 'too many redirects');
    }
    return readHttp(new URL(location, url).href, redirectsLeft - 1);
  }
  if (response.status !== 200) {
    throw new Error(`status ${response.status}`);
  }
  const content = new Uint8Array(await response.arrayBuffer());
  if (content.length > CONTENT_LENGTH_MAX) {
    throw new Error(`the response has more than ${CONTENT_LENGTH_MAX} bytes`);
  }
  return content;
}
