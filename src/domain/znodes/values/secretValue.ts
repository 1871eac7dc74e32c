import { decodeLeniently, decodeUtf8, encodeUtf8 } from '../../common/textCoding';
import { decodeText } from '../text';
import { decodeValue } from './decode';
import { limitCodecs, type Codecs } from './layers';
import { dropDatabaseSwitches } from './locators';
import {
  hasCredentials,
  hasLoginOption,
  hasUnnamedSecret,
  isSecretName,
  isSecretText,
} from './secrets';

/** `isSecretText` takes quadratic time, and would take almost any longer text for a secret. */
const MAX_SHORT_LENGTH = 1_000;
const MAX_COMMAND_LENGTH = 300;
/** A small compressed value can unpack to far more. */
const MAX_UNPACKED_BYTES = 8 << 20;
/**
 * Captures the name of a setting that has a value, in properties, YAML, JSON or an XML attribute.
 * The value may be a list or a map, and may start on the next line.
 */
const SETTING =
  /(?<![\p{L}\d_.-])([\p{L}\d_.-]{1,100})\\?["']?[ \t]{0,40}(?=[=:][ \t]{0,40}(?:["']?[^\s"'{[]|[{[]\s{0,100}[^\s}\]]|\r?\n[ \t-]))/gu;
/** Captures the name of an XML element that has text. Solr's `uniqueKey` only names a field. */
const ELEMENT = /<(?!uniqueKey>)([\w.:-]{1,100})>\s{0,100}(?:[^\s<]|<!\[CDATA)/g;
/** Captures the start of a line of a few words, as in the config files of Redis, HAProxy and nginx. */
const DIRECTIVE =
  /^[ \t]{0,40}((?:[a-z][\w.-]{0,100}[ \t]{1,40}){1,4})\S{1,200}(?: \S{1,200})?\r?$/gim;
/** Captures the name of an option that a space separates from its value, as in `--password x`. */
const OPTION = /[ \t]--([a-z][\w.-]{0,100}) [^\s-]/gi;
/** Captures the value of a field that names another, as in `"name": "DB_PASSWORD"` or `<name>`. */
const LABEL = /(?<![a-z])(?:name|key)["']?[ \t]{0,40}[=:>]\s{0,100}["']?([\p{L}\d_.-]{1,200})/giu;
/** A key in PEM form, a JSON Web Token, or a password in a URL or in an address for Go or Oracle. */
const KEY_OR_LOGIN =
  /PRIVATE KEY-----|\.eyJ[\w-]{8}|:\/\/[^\s:/@]{0,100}:[^\s/@]{1,200}@|\w:[^\s/@:]{1,200}@tcp\(|:(?:thin|oci):\w{1,100}\//;

/**
 * Whether a znode probably holds a credential, in its value or in its name. It takes linear time.
 * @param path the full path, including any chroot
 */
export function holdsLikelySecret(path: string, data: Uint8Array, codecs: Codecs): boolean {
  if (hasCredentials(path)) return true;
  if (data.length === 0) return false;
  if (isSecretName(path)) return true;

  const { bytes } = decodeValue(path, data, [], limitCodecs(codecs, MAX_UNPACKED_BYTES));
  const text = decodeUtf8(bytes);
  if (text !== undefined) return holdsSecretText(text);

  // The first keeps the ASCII of any legacy encoding, and the second finds Chinese names. Binary
  // data is left out, because it spells a short name such as `pw` by chance.
  return ['utf-8', 'gbk'].some((charset) => {
    const guess = decodeText(encodeUtf8(decodeLeniently(charset, bytes)));
    return guess !== undefined && holdsSecretText(guess);
  });
}

/** Whether a value's text probably holds a credential anywhere. It takes linear time. */
export function holdsSecretText(text: string): boolean {
  // Some forms, such as `user:password`, are recognized only if they stand alone.
  if (text.length <= MAX_SHORT_LENGTH) {
    return [...new Set([text, ...text.split('\n')])].some(isSecretText);
  }

  const rest = dropDatabaseSwitches(text);
  if (KEY_OR_LOGIN.test(rest.replaceAll('\\/', '/')) || hasUnnamedSecret(rest)) return true;
  if (rest.split('\n').some((line) => line.length <= MAX_COMMAND_LENGTH && hasLoginOption(line))) {
    return true;
  }

  return [SETTING, DIRECTIVE, OPTION, ELEMENT, LABEL].some((pattern) =>
    capturesSecretName(pattern, rest),
  );
}

/** Whether a secret's name is the value of a field, so that any other field may be the secret. */
export const hasSecretLabel = (text: string): boolean => capturesSecretName(LABEL, text);

function capturesSecretName(pattern: RegExp, text: string): boolean {
  const names = new Set<string>();
  for (const [, name = ''] of text.matchAll(pattern)) names.add(name);
  return [...names].some(isSecretName);
}
