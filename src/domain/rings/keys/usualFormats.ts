/** The logs that can be read without their proxy's configuration. */

import { isObject } from '../../../base/json';
import { encodeByteString } from '../placement/byteString';
import { mapValue, type RequestValue } from '../placement/requestValues';
import { dropControls, type LineParser, type LogFormat } from './logFormat';

/** `option tcplog`, and the start of `option httplog`. See section 8.2 of HAProxy's manual. */
const HAPROXY = '%ci:%cp [%t] %ft %b/%s ';

/** Each is tried after those that say more about the same line. */
export const USUAL_FORMATS: readonly LogFormat[] = [
  // `option httplog clf`
  {
    text: '%ci - - [%T] "%r" %ST %B "%CC" "%CS" %cp %ms "%ft" "%b" "%s" ',
    escape: 'haproxy',
    isOpen: true,
  },
  // The combined format, and most custom ones, add fields to this common format.
  { text: '$remote_addr $ident $user [$time] "$request" $status', escape: 'default', isOpen: true },
  { text: '$remote_addr $ident $user [$time] "$request"', escape: 'default', isOpen: true },
  { text: '$host_name $ident $user [$time] "$request"', escape: 'default', isOpen: true },
  // One variable stands for each group of numbers with slashes, such as `%rc` for the one that ends with it.
  { text: `${HAPROXY}%Ta %ST %B %CC %CS %tsc %rc %hrl "%r"`, escape: 'haproxy', isOpen: true },
  { text: `${HAPROXY}%hrl "%r"`, escape: 'haproxy', isOpen: true },
  { text: `${HAPROXY}%Tt %B %ts %rc`, escape: 'haproxy', isOpen: true },
  { text: `${HAPROXY}%Tw/`, escape: 'haproxy', isOpen: true },
  // Envoy's default.
  {
    text: '[$time] "$request" $code $flags $received $sent $duration $service_time "$forwarded_for" "$http_user_agent" "$id" "$http_host" "$upstream_addr"',
    escape: 'none',
    isOpen: true,
  },
];

/** A request line in quotes is evidence enough, whatever surrounds it. */
export const ANY_REQUEST: LogFormat = { text: '$rest"$request"', escape: 'default', isOpen: true };

/** Nearly every format has the status right after the request. */
export const ANY_REQUEST_WITH_STATUS: LogFormat = {
  ...ANY_REQUEST,
  text: '$rest"$request" $status $rest',
};

/** The usual names of each variable in a JSON log, in lowercase and without punctuation. */
const JSON_NAMES = new Map([
  ['request', ['request', 'httprequest', 'requestline']],
  ['request_uri', ['requesturi', 'requesturl', 'url']],
  ['either_uri', ['uri', 'path', 'requestpath']],
  ['args', ['args', 'querystring', 'query', 'requestquery']],
  ['remote_addr', ['remoteaddr', 'clientip', 'remoteip', 'clientaddr', 'client']],
  ['http_host', ['httphost', 'authority']],
  ['upstream_addr', ['upstreamaddr', 'upstreamhost']],
  ['proxy_host', ['upstreamcluster']],
  ['backend', ['backendname']],
  ['server', ['srvname']],
  ['time', ['timeiso8601', 'timelocal', 'time', 'timestamp', 'starttime', 'msec', 'ts', 'at']],
]);

/** Parses a line of bytes as a JSON object, whose strings are then byte strings too. */
export function parseJsonLine(line: string): Record<string, unknown> | undefined {
  // Unlike all other characters, an escape stands for text.
  const bytes = line.replace(/(?:\\u(?!00[0-7])[\da-f]{4})+|\\[^]/gi, (escapes) =>
    escapes.length === 2 ? escapes : encodeByteString(JSON.parse(`"${escapes}"`) as string),
  );
  try {
    const parsed: unknown = JSON.parse(bytes);
    return isObject(parsed) ? parsed : undefined;
  } catch {
    return undefined;
  }
}

/** Returns a field's name as `JSON_NAMES` has it. */
export const simplifyName = (name: string): string => name.toLowerCase().replace(/[\W_]/g, '');

/** Returns the line that Docker's `json-file` driver or Fluent Bit has wrapped. Other lines stay as they are. */
export function unwrapDocker(line: string): string {
  if (!line.startsWith('{') || !line.includes('"log":"')) return line;

  const { log, stream } = parseJsonLine(line) ?? {};
  return typeof log === 'string' && stream ? log.replace(/\r?\n$/, '') : line;
}

const MAX_REMEMBERED_NAMES = 1_000;

/** Reads JSON lines by the names of their fields. A line must have a URI or a client's address. */
export function createJsonParser(): LineParser {
  const variableOf = new Map<string, string>();
  const findVariable = (field: string): string => {
    let variable = variableOf.get(field);
    if (variable === undefined) {
      const name = simplifyName(field);
      variable = [...JSON_NAMES].find(([, names]) => names.includes(name))?.[0] ?? field;
      if (variableOf.size < MAX_REMEMBERED_NAMES) variableOf.set(field, variable);
    }

    return variable;
  };

  const values = new Map<string, string>();
  const parse = (line: string): boolean => {
    const start = line.indexOf('{');
    if (start < 0 || !line.trimEnd().endsWith('}')) return false;

    values.clear();
    for (const [field, value] of Object.entries(parseJsonLine(line.slice(start)) ?? {})) {
      // Envoy writes null for a missing value.
      if (value === null || value === '-') values.set(findVariable(field), '');
      else if (typeof value === 'string' || typeof value === 'number') {
        values.set(findVariable(field), String(value));
      }
    }

    // These names are also used for other things, such as a request's ID or a file.
    if (!/^[A-Z]+ \S/.test(values.get('request') ?? '')) values.delete('request');
    for (const name of ['request_uri', 'either_uri']) {
      if (!/^(?:\/|https?:)/.test(values.get(name) ?? '')) values.delete(name);
    }

    return ['request', 'request_uri', 'either_uri', 'remote_addr'].some((it) => values.has(it));
  };

  const variables = (name: string): RequestValue | undefined =>
    mapValue(() => values.get(name), dropControls);
  return { parse, variables };
}
