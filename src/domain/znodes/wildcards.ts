import { escape, Minimatch } from 'minimatch';
import { decodeName } from './visibleText';

/** A znode's name is no file name: a dot, `!` or `#` means nothing, on any system. */
const OPTIONS = {
  dot: true,
  nobrace: true,
  nocomment: true,
  nonegate: true,
  optimizationLevel: 0,
  platform: 'linux',
} as const;
const MAX_COMPILED = 100;

/** A search matches the same few patterns against every path. */
const compiled = new Map<string, Minimatch>();

/** Matches a glob in which only `*`, `**` and `?` are special, so that `hosts[0]` is a plain name. */
function matchesGlob(glob: string, text: string): boolean {
  if (compiled.size > MAX_COMPILED) compiled.clear();

  const matcher =
    compiled.get(glob) ??
    new Minimatch(
      glob.replace(/[^*?]+/g, (plain) => escape(plain)),
      OPTIONS,
    );
  compiled.set(glob, matcher);
  return matcher.match(text);
}

/** Makes any text one nonempty segment. A decoded name may be a URL, whose slashes `*` must match. */
const toSegment = (text: string): string => `_${text.replaceAll('/', '\0')}`;

/**
 * Compiles a case-insensitive name filter. A pattern with `*` or `?` must
 * match the whole name; any other pattern matches a substring. A name also passes if its
 * percent-decoded form matches.
 */
export function compileFilter(pattern: string): (name: string) => boolean {
  const wanted = pattern.toLowerCase();
  const matches = /[*?]/.test(wanted)
    ? (text: string) => matchesGlob(toSegment(wanted), toSegment(text.toLowerCase()))
    : (text: string) => text.toLowerCase().includes(wanted);
  return (name) => {
    if (matches(name)) return true;

    const decoded = decodeName(name);
    return decoded !== undefined && matches(decoded);
  };
}

/**
 * Whether a path matches a glob. `*` and `?` match within one segment, and a `**` segment matches
 * any number of segments. A pattern without a slash is matched against the last segment only, and a
 * leading slash is optional.
 */
export function matchesPath(pattern: string, path: string): boolean {
  if (!pattern.includes('/')) {
    return matchesGlob(toSegment(pattern), toSegment(path.slice(path.lastIndexOf('/') + 1)));
  }

  // With the final slash, `/app/**` also matches `/app` itself.
  return matchesGlob(pattern.replace(/^\/?/, '/'), path.replace(/\/?$/, '/'));
}
